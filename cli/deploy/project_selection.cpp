#include "cli/deploy/project_selection.h"

#include "cli/jobs/compose_place.h"
#include "cli/text/text.h"

#include <algorithm>
#include <set>
#include <string_view>
#include <utility>

namespace shoal::cli {
namespace {

compose::Service* service_named(compose::Project& project, std::string_view name) {
    for (auto& service : project.services) {
        if (service.name == name) return &service;
    }
    return nullptr;
}

std::string similar_service(const compose::Project& project, std::string_view name) {
    std::vector<std::string_view> known;
    for (const auto& service : project.services) {
        known.push_back(service.name);
    }
    return compose::suggestion(name, known);
}

void deactivate_others(ComposeFile& file, const std::set<std::string>& selected) {
    auto& project = file.project;
    for (const auto& service : project.services) {
        if (!selected.contains(service.name)) project.inactive.push_back(service.name);
    }
    std::erase_if(project.services, [&](const auto& one) { return !selected.contains(one.name); });
    const auto is_of_another = [&](const compose::Finding& finding) {
        return is_of_a_service(finding) && !selected.contains(finding.path[1]);
    };
    std::erase_if(file.refused, is_of_another);
    std::erase_if(file.ignored, is_of_another);
}

}  // namespace

void add_service_arguments(Command& command, ComposeWords& words) {
    command.add_option("SERVICE", words.services,
                       "select only these services and their dependencies (default: all services)");
}

ComposeWords with_service_arguments(ComposeWords words) {
    if (words.files.empty() || !is_service_argument(words.files.front())) return words;
    words.services.insert(words.services.begin(), words.files.front());
    words.files.erase(words.files.begin());
    words.has_file = !words.files.empty();
    return words;
}

Outcome<ComposeFile> load_selected_services(Context& context, const ComposeWords& words) {
    auto file = load_compose_file(context, words);
    if (!file || words.services.empty()) return file;
    std::set<std::string> selected;
    for (auto pending = words.services; !pending.empty();) {
        const auto name = std::move(pending.back());
        pending.pop_back();
        if (!selected.insert(name).second) continue;
        const auto* service = service_named(file->project, name);
        if (service == nullptr) {
            return failed(
                {Exit::Failed, "find '" + name + "'",
                 "it is not a service of " + file->file +
                     (is_service_argument(name) ? ", and no Compose file has that name"
                                                : "; each additional file needs its own -f") +
                     similar_service(file->project, name),
                 "shoal config --services"});
        }
        for (const auto& dependency : service->after) {
            pending.push_back(dependency.service);
        }
        if (!service->verify.empty()) pending.push_back(service->verify);
    }
    deactivate_others(*file, selected);
    return file;
}

Outcome<void> scale_services(ComposeFile& file, const std::vector<std::string>& values) {
    for (const auto& value : values) {
        const auto invalid = [&](const std::string& why) {
            return failed(
                {Exit::Usage, {}, ("--scale " + value).append(": ").append(why), "--scale web=3"});
        };
        const auto parts = split(value, '=');
        const auto replicas = parts.size() == 2 ? parse_number(parts[1]) : std::nullopt;
        if (!replicas || *replicas > job::kReplicasMax) {
            return invalid("expected SERVICE=N, with N from 0 to 10000");
        }
        auto* service = service_named(file.project, parts[0]);
        if (service == nullptr) {
            return invalid("no such service is selected" + similar_service(file.project, parts[0]));
        }
        if (service->job.global) return invalid("a global service has one replica on each node");
        service->job.replicas = static_cast<std::uint32_t>(*replicas);
        service->says_replicas = true;
    }
    return {};
}

Outcome<void> resolve_node_ids(Context& context, compose::Project& project) {
    std::vector<job::Constraint*> constraints;
    for (auto& service : project.services) {
        for (const auto index : service.constraints_by_id) {
            constraints.push_back(&service.job.constraints.at(index));
        }
    }
    return resolve_node_ids(context, constraints);
}

Outcome<void> resolve_node_ids(Context& context, const std::vector<job::Constraint*>& constraints) {
    if (constraints.empty()) return {};
    const auto nodes = context.client.call({.wanted = "list the nodes", .path = "/v1/nodes"});
    if (!nodes) return failed(nodes.error());
    for (auto* constraint : constraints) {
        for (const auto& node : nodes->body) {
            if (text_at(node, "id") == constraint->value) constraint->value = text_at(node, "name");
        }
    }
    return {};
}

}  // namespace shoal::cli
