#include "node/compose/placement.h"

#include "node/base/ascii.h"
#include "node/compose/left_out_keys.h"
#include "node/job/platform.h"
#include "node/job/text.h"

#include <optional>
#include <string_view>
#include <utility>

namespace shoal::compose {
namespace {

constexpr std::uint64_t kPerNodeMax = 10'000;

}  // namespace

std::optional<std::string> node_attribute(const std::string& text) {
    const auto name = lower(text);
    if (name == "node.hostname" || name == "node.name" || name == "node.id") return "node.name";
    if (name == "node.zone" || name == job::kArchitectureAttribute) return name;
    for (const std::string_view prefix : {"node.labels.", "engine.labels."}) {
        if (name.starts_with(prefix) && name.size() > prefix.size()) {
            return "node.labels." + text.substr(prefix.size());
        }
    }
    return std::nullopt;
}

std::optional<ConstraintVerdict> judge_constraint(const job::Constraint& constraint) {
    if (constraint.op == job::Constraint::Op::Exists) return std::nullopt;
    const auto name = lower(constraint.attribute);
    const auto value = lower(constraint.value);
    if (name == "node.role") {
        return ConstraintVerdict{
            Treatment::Warned, "nodes have no roles, so any node may run it; use node.labels.KEY"};
    }
    if (name == "node.ip") {
        return ConstraintVerdict{Treatment::NotYet,
                                 "nodes cannot be selected by address; use node.hostname"};
    }
    const bool is_architecture = name == job::kArchitectureAttribute;
    if (is_architecture ? !job::architecture_of_platform(value).empty()
                        : name != "node.platform.os")
        return std::nullopt;
    const bool is_ours = !is_architecture && value == "linux";
    if (is_ours == (constraint.op == job::Constraint::Op::Equals)) {
        return ConstraintVerdict{Treatment::Harmless,
                                 "every node matches: all nodes are Linux on x86_64 or aarch64"};
    }
    return ConstraintVerdict{Treatment::Refused,
                             "no node matches: all nodes are Linux on x86_64 or aarch64"};
}

job::Constraint platform_constraint(const std::string& architecture) {
    return {std::string{job::kArchitectureAttribute}, job::Constraint::Op::Equals, architecture};
}

namespace {

// Both releases refused what excludes amd64, and ignored a constraint that allows it. A path of
// --allow-ignored that covers such a key still leaves it out.
bool is_left_out(const Path& path, Mark mark, const Surroundings& around, Service& out) {
    auto finding = left_out_as_before(path, mark, around.ignored);
    if (finding) out.findings.push_back(*finding);
    return finding.has_value();
}

struct ConstraintItem {
    const Value& value;
    std::size_t index;
};

void read_constraint(const ConstraintItem& listed, const Surroundings& around, Service& out,
                     Problems& problems, std::vector<Problem>& remarks) {
    const auto& [item, index] = listed;
    const auto text = read_text(item, "constraints", problems);
    if (!text) return;
    auto constraint = job::parse_constraint(*text);
    // Releases accepted a single '=' after this attribute.
    if (!constraint && text->starts_with("node.role")) {
        constraint = job::parse_constraint(std::string{*text}.insert(text->find('='), "="));
    }
    const Path path{"services",    out.name,
                    "deploy",      "placement",
                    "constraints", std::string{"["}.append(std::to_string(index)).append("]")};
    if (const auto verdict = constraint ? judge_constraint(*constraint) : std::nullopt) {
        out.findings.push_back({path, item.mark, verdict->treatment, verdict->why});
        return;
    }
    const bool is_word =
        constraint && constraint->attribute.find_first_of(" =!") == std::string::npos;
    const auto attribute = is_word ? node_attribute(constraint->attribute) : std::nullopt;
    if (!attribute) {
        problems.unfit(item, "constraints",
                       "node.hostname, node.name, node.id, node.zone, node.platform.arch or "
                       "node.labels.KEY, alone or "
                       "with '== VALUE' or '!= VALUE'");
        return;
    }
    const auto name = lower(constraint->attribute);
    if (name == job::kArchitectureAttribute && is_left_out(path, item.mark, around, out)) return;
    if (name == "node.id") {
        out.constraints_by_id.push_back(out.job.constraints.size());
        remarks.push_back({item.mark,
                           "constraints: node.id is the ID or the name of a node of this cluster "
                           "('shoal node ls'), not a Swarm node ID"});
    } else if (name.starts_with("engine.")) {
        remarks.push_back({item.mark,
                           "constraints: there are no engine labels; this one is read "
                           "as " +
                               shown(*attribute)});
    }
    constraint->attribute = *attribute;
    out.job.constraints.push_back(std::move(*constraint));
}

void read_preference(const Value& item, job::Spec& out, Problems& problems) {
    const auto& spread = at(item, "spread");
    const auto& place = is_said(spread) ? spread : item;
    const auto attribute = spread.is_scalar() ? node_attribute(spread.text) : std::nullopt;
    if (attribute && *attribute != job::kArchitectureAttribute) {
        out.spread.push_back(*attribute);
    } else {
        problems.unfit(
            place, "preferences",
            "{spread: node.labels.KEY}, or node.zone, node.name, node.hostname, node.id");
    }
}

}  // namespace

void read_platform(const Value& platform, const Surroundings& around, Service& out) {
    const auto architecture =
        platform.is_scalar() ? job::architecture_of_platform(platform.text) : std::string{};
    if (architecture.empty()) return;  // The table of keys reports other platforms.
    const Path path{"services", out.name, "platform"};
    if (platform.text != "linux/amd64" && is_left_out(path, platform.mark, around, out)) return;
    out.job.constraints.push_back(platform_constraint(architecture));
}

void read_placement(const Value& placement, const Surroundings& around, Service& out,
                    Problems& problems, std::vector<Problem>& remarks) {
    const auto& most = at(placement, "max_replicas_per_node");
    if (is_said(most)) {
        const auto number = read_number(most, "max_replicas_per_node", kPerNodeMax, problems);
        out.job.per_node_max = static_cast<std::uint32_t>(number.value_or(0));
    }
    const auto& constraints = at(placement, "constraints");
    const auto& preferences = at(placement, "preferences");
    for (const auto* list : {&constraints, &preferences}) {
        if (!is_said(*list) || list->kind == Value::Kind::List) continue;
        problems.unfit(*list, list == &constraints ? "constraints" : "preferences", "a list");
    }
    for (std::size_t i = 0; i < constraints.items.size(); ++i) {
        read_constraint({constraints.items[i], i}, around, out, problems, remarks);
    }
    for (const auto& item : preferences.items) {
        read_preference(item, out.job, problems);
    }
}

}  // namespace shoal::compose
