#include "cli/jobs/manifest_files.h"

#include "cli/text/files.h"
#include "node/compose/yaml/yaml.h"
#include "node/manifests/manifests.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <string_view>
#include <system_error>

namespace shoal::cli {
namespace {

constexpr auto kKustomizationNames =
    std::to_array<std::string_view>({"kustomization.yaml", "kustomization.yml", "Kustomization"});

// A kustomization file needs neither `apiVersion` nor `kind`.
bool is_kustomization_path(const std::string& path) {
    const auto name = std::filesystem::path{path}.filename().string();
    return std::ranges::count(kKustomizationNames, name) > 0;
}

bool is_manifest_text(const compose::NamedText& file) {
    return is_kustomization_path(file.name) || manifests::is_manifest(file.text);
}

bool is_compose_text(const compose::NamedText& file) {
    if (is_manifest_text(file)) return false;
    const auto roots = compose::parse_yaml_documents(file.text);
    return roots && std::ranges::any_of(*roots, [](const compose::Value& root) {
               return root.find("services") != nullptr || root.find("include") != nullptr;
           });
}

manifests::Source as_manifests(const compose::Source& source) {
    manifests::Source out;
    out.files.push_back({source.name, source.text});
    out.files.insert(out.files.end(), source.overrides.begin(), source.overrides.end());
    out.project = source.project;
    out.directory = source.directory;
    out.read = [](const std::string& path) { return read_file(path, compose::kStreamMax); };
    out.ignored = source.ignored;
    out.priority_classes = source.priority_classes;
    return out;
}

const char* flag_for_compose_only(const ComposeWords& words) {
    if (!words.profiles.empty()) return "--profile: Kubernetes manifests have no profiles";
    if (!words.env_files.empty()) return "--env-file: Kubernetes manifests have no variables";
    if (!words.env_kv.empty()) return "--env-kv: Kubernetes manifests have no variables";
    return words.routes_from_labels ? "--routes-from-labels: in manifests, an Ingress makes routes"
                                    : nullptr;
}

}  // namespace

std::vector<std::string> manifest_files(const std::string& directory) {
    std::vector<std::string> out;
    std::error_code error;
    std::filesystem::directory_iterator entry{directory, error};
    for (; !error && entry != std::filesystem::directory_iterator{}; entry.increment(error)) {
        const auto name = entry->path().filename().string();
        const bool is_text = name.ends_with(".yaml") || name.ends_with(".yml") ||
                             name.ends_with(".json") || is_kustomization_path(name);
        std::error_code ignored;
        // A broken link is listed, so that reading it fails and its objects are not removed.
        if (!is_text || name.starts_with('.') || entry->is_directory(ignored) ||
            entry->is_other(ignored)) {
            continue;
        }
        out.push_back(directory == "." ? name : entry->path().string());
    }
    std::ranges::sort(out);
    const auto kustomization = std::ranges::find_if(out, is_kustomization_path);
    if (kustomization != out.end()) return {*kustomization};
    if (error || std::ranges::none_of(out, is_manifest_file)) out.clear();
    return out;
}

bool is_manifest_file(const std::string& path) {
    std::error_code ignored;
    if (!std::filesystem::is_regular_file(path, ignored)) return false;
    const auto text = read_file(path, compose::kStreamMax);
    // Reading it as a manifest then reports its size.
    if (!text && text.error().code == Errc::TooLarge)
        return path.ends_with(".yaml") || path.ends_with(".yml");
    return text && is_manifest_text({path, *text});
}

bool has_manifests(const compose::Source& source) {
    return is_manifest_text({source.name, source.text}) ||
           std::ranges::any_of(source.overrides, is_manifest_text);
}

Outcome<void> check_manifest_use(const ComposeWords& words, const ComposePlace& place,
                                 const compose::Source& source) {
    const auto wanted = "read " + place.shown();
    if (!has_manifests(source)) {
        if (!words.priority_classes) return {};
        return failed({Exit::Usage, wanted,
                       "--priority-classes: a Compose file has no such classes",
                       "leave out the flag, and set 'x-shoal.priority'"});
    }
    if (const char* problem = flag_for_compose_only(words)) {
        return failed({Exit::Usage, wanted, problem, "leave out the flag"});
    }
    const auto files = as_manifests(source).files;
    for (const auto& file : files) {
        // The reader skips other files in a directory of manifests, and reports that.
        if (std::ranges::count(place.names, file.name) == 0 || !is_compose_text(file)) continue;
        return failed({Exit::Usage, wanted,
                       fmt::format("{} is a Compose file and {} is a Kubernetes manifest, and a "
                                   "project has only one format",
                                   file.name, std::ranges::find_if(files, is_manifest_text)->name),
                       "bring them up as two projects, each with its own -p NAME"});
    }
    return {};
}

std::expected<compose::Project, std::vector<compose::Problem>> load_project(
    const compose::Source& source) {
    return has_manifests(source) ? manifests::load(as_manifests(source)) : compose::load(source);
}

std::expected<compose::Named, std::vector<compose::Problem>> load_project_name(
    const compose::Source& source) {
    return has_manifests(source) ? manifests::load_name(as_manifests(source))
                                 : compose::load_name(source);
}

}  // namespace shoal::cli
