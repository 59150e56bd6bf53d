#include "node/compose/templates.h"

#include "node/base/ascii.h"
#include "node/compose/project.h"
#include "node/job/templates.h"

#include <algorithm>
#include <array>

namespace shoal::compose {
namespace {

// Each field has a word of its own, so that different templates name different volumes.
std::string word_for_field(const std::string& field) {
    if (field == ".Task.Slot") return "slot";
    if (field.starts_with(".Replica.")) return lower(field.substr(field.rfind('.') + 1));
    if (field == ".Task.ID") return "taskid";
    if (field == ".Task.Name") return "taskname";
    if (field == ".Node.ID") return "nodeid";
    if (field == ".Node.Platform.OS") return "os";
    return field == ".Node.Platform.Architecture" ? "arch" : "node";
}

// Each replica has a volume of its own, NAME.INDEX, and placement needs NAME before it chooses a
// node. So a field of the replica or its node becomes a fixed word: "data-slot".
void name_volumes(Service& service, const std::string& project, std::vector<Problem>& remarks) {
    auto labels = service.deploy_labels;
    labels.insert(service.job.container.labels.begin(), service.job.container.labels.end());
    for (auto& mount : service.job.container.mounts) {
        if (mount.kind != job::MountKind::Volume || !job::has_fields(mount.source)) continue;
        bool is_of_replica = false;
        mount.source = job::replace_fields(mount.source, [&](const std::string& field) {
            auto value = job::service_field(job_name(project, service.name), labels, field);
            is_of_replica = is_of_replica || !value;
            return value.value_or(word_for_field(field));
        });
        if (!is_of_replica || !service.replica_volumes.insert(mount.source).second) continue;
        service.separate_volumes.insert(mount.source);
        std::string text = "services." + service.name;
        text += ": each replica has a volume " + shown(mount.source);
        remarks.push_back({service.mark, text + " of its own, in place of the template's name"});
    }
}

}  // namespace

bool has_template(std::string_view text) {
    constexpr auto kFields = std::to_array<std::string_view>(
        {".Service.ID", ".Service.Name", ".Service.Labels", ".Node.ID", ".Node.Hostname",
         ".Node.Platform", ".Task.ID", ".Task.Name", ".Task.Slot"});
    for (;;) {
        const auto open = text.find("{{");
        const auto close = text.find("}}", open);
        if (close == std::string_view::npos) return false;
        const auto action = text.substr(open, close - open);
        const auto is_used = [&](std::string_view field) {
            return action.find(field) != std::string_view::npos;
        };
        if (std::any_of(kFields.begin(), kFields.end(), is_used)) return true;
        text.remove_prefix(close);
    }
}

bool has_unsupported_template(std::string_view text) {
    return has_template(
        job::replace_fields(text, [](const std::string& /*field*/) { return std::string{"x"}; }));
}

bool can_name_volume(std::string_view name, bool is_external) {
    return !has_template(job::replace_fields(name, [&](const std::string& field) {
        const bool is_filled = !is_external || field.starts_with(".Service.");
        return is_filled ? std::optional<std::string>{"x"} : std::nullopt;
    }));
}

void apply_templates(Service& service, const std::string& project, std::vector<Problem>& remarks) {
    auto& container = service.job.container;
    container.templates =
        job::has_fields(container.process.hostname) ||
        std::any_of(container.environment.begin(), container.environment.end(),
                    [](const auto& variable) { return job::has_fields(variable.second); });
    name_volumes(service, project, remarks);
}

}  // namespace shoal::compose
