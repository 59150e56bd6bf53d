#include "cli/deploy/project_selection.h"

#include "cli/jobs/compose_place.h"
#include "cli/jobs/manifest_files.h"
#include "cli/text/text.h"
#include "node/compose/pods.h"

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

std::string why_no_service(const ComposeFile& file, const std::string& name) {
    std::string advice = ", and no Compose file has that name";
    if (file.is_from_manifests()) advice.clear();
    if (!manifest_files(name).empty()) advice = "; for the manifests, write -f " + name + "/";
    if (!is_service_argument(name)) advice = "; each additional file needs its own -f";
    return (file.is_from_manifests() ? "it is not a workload of " : "it is not a service of ") +
           file.file + advice + similar_service(file.project, name);
}

void deactivate_others(ComposeFile& file, const std::set<std::string>& selected) {
    auto& project = file.project;
    std::set<std::string> workloads;
    for (const auto& service : project.services) {
        if (selected.contains(service.name)) continue;
        project.inactive.push_back(service.name);
        workloads.insert(path_in_file(service));
    }
    std::erase_if(project.services, [&](const auto& one) { return !selected.contains(one.name); });
    const auto is_of_another = [&](const compose::Finding& finding) {
        if (file.is_from_manifests()) return workloads.contains(finding.path.front());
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

ComposeWords with_service_arguments(const Context& context, const ComposeWords& words) {
    if (words.files.empty() || !is_service_argument(words.files.front())) return words;
    auto out = words;
    out.services.insert(out.services.begin(), out.files.front());
    out.files.erase(out.files.begin());
    out.has_file = !out.files.empty();
    if (manifest_files(words.files.front()).empty()) return out;
    // The service of a Compose file may have the name of a directory with manifests.
    const auto others = find_compose_files(context, out);
    return others && std::ranges::none_of(others->files, is_manifest_file) ? out : words;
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
            return failed({Exit::Failed, "find '" + name + "'", why_no_service(*file, name),
                           "shoal config --services"});
        }
        for (const auto& dependency : service->after) {
            pending.push_back(dependency.service);
        }
        if (!service->verify.empty()) pending.push_back(service->verify);
        for (const auto& other : file->project.services) {  // They are one job.
            if (pod_name(other) == pod_name(*service)) pending.push_back(other.name);
        }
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
        if (!service->companion_of.empty()) {
            return invalid("it runs in each replica of " + service->companion_of + "; scale that");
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
    const auto nodes = fetch_nodes(context.client);
    if (!nodes) return failed(nodes.error());
    for (auto* constraint : constraints) {
        for (const auto& node : *nodes) {
            if (node.id == constraint->value) constraint->value = node.name;
        }
    }
    return {};
}

}  // namespace shoal::cli
