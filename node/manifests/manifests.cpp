#include "node/manifests/manifests.h"

#include "node/api/encoding.h"
#include "node/base/ascii.h"
#include "node/compose/render.h"
#include "node/compose/routes.h"
#include "node/compose/yaml/yaml.h"
#include "node/job/stored_files.h"
#include "node/manifests/helm.h"
#include "node/manifests/ingress.h"
#include "node/manifests/network_policy.h"
#include "node/manifests/scheduling.h"

#include <algorithm>
#include <filesystem>
#include <ranges>
#include <set>
#include <tuple>
#include <utility>

namespace shoal::manifests {
namespace {

bool has_top_level_key(std::string_view text, const std::string& key) {
    return std::ranges::any_of(split(text, '\n'), [&](std::string_view line) {
        return line.starts_with(key + ":") || trim(line, " \t{").starts_with("\"" + key + "\"");
    });
}

void set_file_names(auto& list, const Report& report) {
    for (auto& one : list) {
        const auto file = static_cast<std::size_t>(one.mark.file);
        if (file < report.files.size()) one.file = report.files[file];
    }
}

std::unexpected<std::vector<compose::Problem>> problems_of(Report& report) {
    auto problems = report.problems.take();
    set_file_names(problems, report);
    return std::unexpected{std::move(problems)};
}

compose::Named name_project(const Source& source, const std::string& name_space, Report& report) {
    if (source.project.empty() && name_space != "default")
        return {name_space, compose::NamedBy::File};
    auto folder = std::filesystem::path{source.directory};
    if (!folder.has_filename()) folder = folder.parent_path();
    while (is_listed(folder.filename().string(), "k8s kubernetes manifests deploy") &&
           folder.parent_path().has_filename()) {
        folder = folder.parent_path();
    }
    // The rules for names are those of a Compose file that has no `name`.
    const auto named = compose::load_name({.text = "{}",
                                           .folder = folder.filename().string(),
                                           .project = source.project,
                                           .read = [](const std::string&) -> Result<std::string> {
                                               return fail(Errc::NotFound, {});
                                           }});
    if (named) return *named;
    report.problems.add({}, source.project.empty()
                                ? "the project has no name; set a namespace, or use -p NAME"
                                : named.error().front().what);
    return {};
}

std::vector<Workload> read_workloads(const Objects& objects, const Inventory& inventory) {
    std::vector<Workload> out;
    std::map<std::string, const Object*> jobs;
    std::set<std::string> controllers;
    for (const Object& object : objects.all) {
        if (is_listed(object.kind, "Deployment StatefulSet DaemonSet"))
            controllers.insert(object.name);
    }
    for (const Object& object : objects.all) {
        if (!is_listed(object.kind, kWorkloadKinds)) continue;
        out.push_back(read_workload(object, inventory));
        read_helm_hook(out.back());
        auto& name = out.back().service.name;
        if (is_listed(object.kind, "Pod Job CronJob") && controllers.contains(name)) {
            name.append("-").append(lower(object.kind));
            object.root.remark("another workload has its name, so its job is " + shown(name));
        }
        const auto [other, is_new] =
            jobs.try_emplace(compose::job_name(inventory.project, name), &object);
        if (is_new) continue;
        object.root.error("it would be the same job as the " + other->second->kind + " " +
                          shown(other->second->name) + "; rename one of them");
    }
    return out;
}

void report_anti_affinity(const Workload& workload, const LabelIndex& index) {
    for (const Field& term : anti_affinity_terms(workload.pod)) {
        if (index.find(read_selector(term["labelSelector"]), term).size() > 1) {
            term.warn("shoal keeps only the replicas of one workload apart");
        }
    }
}

// Otherwise `up` would remove all jobs of the project.
void report_no_workload(const Objects& objects, Report& report) {
    if (std::ranges::any_of(report.findings, compose::is_refused)) return;
    const bool has_hooks =
        !objects.helm_tests.empty() || std::ranges::any_of(report.findings, is_skipped_hook);
    const std::string hooks = has_hooks ? " apart from Helm hooks that 'up' does not run" : "";
    report.problems.add({}, "the manifests have no workload" + hooks +
                                "; expected a Deployment, a StatefulSet, "
                                "a DaemonSet, a Job, a CronJob or a Pod");
}

void add_services(std::vector<Workload>& workloads, Report& report, compose::Project& out) {
    for (Workload& workload : workloads) {
        const auto valid = job::validate_submitted(compose::spec_of(out, workload.service, {}));
        if (!valid) workload.object->root.error(valid.error().detail);
        set_file_names(workload.service.privileges, report);
        out.deadline_ms = std::max(out.deadline_ms, workload.deadline_ms);
        out.services.push_back(std::move(workload.service));
    }
}

void add_report(Report& report, compose::Project& out) {
    std::ranges::stable_sort(report.findings, {}, [](const compose::Finding& finding) {
        return std::tuple{finding.mark.file, finding.mark.line, finding.mark.column};
    });
    compose::sort_by_place(report.remarks);
    set_file_names(report.findings, report);
    set_file_names(report.remarks, report);
    out.findings = std::move(report.findings);
    out.remarks = std::move(report.remarks);
    out.files = report.files;
}

}  // namespace

bool is_manifest(std::string_view text) {
    const auto plain = api::plain_text(text);
    if (plain.find("apiVersion") == std::string::npos) return false;
    const auto roots = compose::parse_yaml_stream(plain, kDocumentsMax);
    if (!roots) return has_top_level_key(plain, "apiVersion") && has_top_level_key(plain, "kind");
    return std::ranges::any_of(*roots, [](const Value& root) {
        return is_said(at(root, "apiVersion")) && is_said(at(root, "kind"));
    });
}

std::expected<compose::Project, std::vector<compose::Problem>> load(const Source& source) {
    Report report;
    report.ignored = source.ignored;
    const Documents documents{source, report};
    const Objects objects = read_objects(documents, report);
    if (!report.problems.empty()) return problems_of(report);
    const auto named = name_project(source, objects.name_space, report);
    const Inventory inventory = read_inventory(objects, named.name, source.priority_classes);
    auto workloads = read_workloads(objects, inventory);
    LabelIndex index;
    for (const Workload& workload : workloads) {
        TextMap labels = workload.labels;
        labels.insert(workload.own_labels.begin(), workload.own_labels.end());
        index.add(std::move(labels));
    }
    for (const Workload& workload : workloads) {
        report_anti_affinity(workload, index);
    }
    const auto services = read_services(objects, named.name, index, workloads);
    for (const Object& object : objects.all) {
        if (object.kind == "Ingress") read_ingress(object, inventory, services);
        if (object.kind == "NetworkPolicy") report_network_policy(object, index, workloads);
    }
    report.report_unknown_keys();
    if (workloads.empty()) report_no_workload(objects, report);
    compose::Project out{.name = named.name, .named_by = named.named_by};
    if (report.problems.empty()) add_services(workloads, report, out);
    if (!report.problems.empty()) return problems_of(report);
    compose::keep_guards_apart(out.services, out.services |
                                                 std::views::transform(&compose::Service::name) |
                                                 std::ranges::to<std::set>());
    add_helm_tests(objects, inventory, out);
    add_report(report, out);
    return out;
}

bool is_skipped_hook(const compose::Finding& finding) {
    return finding.why.starts_with(kSkippedHook);
}

std::expected<compose::Named, std::vector<compose::Problem>> load_name(const Source& source) {
    Report report;
    std::string name_space;
    if (source.project.empty())
        name_space = read_objects(Documents{source, report}, report).name_space;
    auto named = name_project(source, name_space, report);
    if (!report.problems.empty()) return problems_of(report);
    return named;
}

}  // namespace shoal::manifests
