#include "node/compose/first_release.h"

#include "node/compose/fields/process.h"
#include "node/job/platform.h"

#include <algorithm>
#include <string>
#include <utility>

namespace shoal::compose {
namespace {

const std::vector<Path>& removed_keys() {
    static const std::vector<Path> kAll{
        {"include"},
        {"volumes", "*", "driver_opts"},
        {"services", "*", "extends"},
        {"services", "*", "pull_policy"},
        {"services", "*", "devices"},
        {"services", "*", "gpus"},
        {"services", "*", "deploy", "resources", "reservations", "devices"},
        {"services", "*", "network_mode"}};
    return kAll;
}

// Items of these lists are left out where they are read, so that the others keep their numbers.
const std::vector<Path>& filtered_lists() {
    static const std::vector<Path> kAll{{"services", "*", "volumes"},
                                        {"services", "*", "security_opt"}};
    return kAll;
}

bool touches(const Path& area, const Path& pattern) {
    for (std::size_t i = 0; i < std::min(area.size(), pattern.size()); ++i) {
        if (area[i] != "*" && pattern[i] != "*" && area[i] != pattern[i]) return false;
    }
    return true;
}

bool is_of_first_release(const Path& area, const Project* project) {
    const auto is_touched = [&](const Path& key) { return touches(area, key); };
    const auto is_named = [&](const Path& key) {
        return key.size() == area.size() && touches(area, key);
    };
    if (project == nullptr) return std::ranges::any_of(removed_keys(), is_named);
    const auto is_covered = [&](const Finding& one) { return lies_within(one.path, area); };
    return std::ranges::none_of(project->findings, is_covered) &&
           (std::ranges::any_of(removed_keys(), is_touched) ||
            std::ranges::any_of(filtered_lists(), is_touched));
}

// `path` leads to `value`, and matches the beginning of `pattern`.
void remove_below(Value& value, const Path& path, const Path& pattern,
                  const std::vector<Path>& areas, std::vector<Finding>& findings) {
    const std::string& wanted = pattern[path.size()];
    for (auto member = value.members.begin(); member != value.members.end(); ++member) {
        if (wanted != "*" && wanted != member->key) continue;
        Path inner = path;
        inner.push_back(member->key);
        if (inner.size() < pattern.size()) {
            remove_below(member->value, inner, pattern, areas, findings);
        } else if (auto finding = left_out_as_before(inner, member->mark, areas)) {
            findings.push_back(std::move(*finding));
            value.members.erase(member);
            return;
        }
    }
}

void revert_service(Service& service, const Value& written, const std::vector<Path>& areas,
                    std::vector<Finding>& findings) {
    const auto leaves_out = [&](const Value& value, const Path& key) {
        Path path{"services", service.name};
        path.insert(path.end(), key.begin(), key.end());
        auto finding = is_said(value) ? left_out_as_before(path, value.mark, areas) : std::nullopt;
        if (finding) findings.push_back(*finding);
        return finding.has_value();
    };
    if (leaves_out(at(written, "build"), {"build"})) service.build.reset();
    (void)leaves_out(at(written, "networks"), {"networks"});
    const auto& options = at(written, "security_opt").items;
    for (std::size_t i = 0; i < options.size(); ++i) {
        const Path key{"security_opt", std::string{"["}.append(std::to_string(i)).append("]")};
        if (!options[i].text.starts_with("seccomp") || !leaves_out(options[i], key)) continue;
        service.job.container.process.unfiltered = false;
        std::erase_if(service.privileges, [](const Problem& privilege) {
            return privilege.what.find(".security_opt: ") != std::string::npos;
        });
    }
}

}  // namespace

std::optional<Finding> left_out_as_before(const Path& path, Mark mark,
                                          const std::vector<Path>& areas) {
    if (!left_out_on_request(path, mark, areas)) return std::nullopt;
    return Finding{path, mark, Treatment::Warned, std::string{kLeftOutAsBefore}};
}

std::vector<Path> first_release_paths(const std::vector<Path>& areas, const Project* project) {
    std::vector<Path> out;
    for (const Path& area : areas) {
        if (is_of_first_release(area, project)) out.push_back(area);
    }
    return out;
}

void remove_first_release_keys(Value& root, const std::vector<Path>& areas,
                               std::vector<Finding>& findings) {
    if (areas.empty()) return;
    for (const Path& pattern : removed_keys()) {
        remove_below(root, {}, pattern, areas, findings);
    }
}

void revert_first_release_keys(Project& project, const std::vector<Path>& areas) {
    if (areas.empty()) return;
    for (Service& service : project.services) {
        const auto& written = at(at(project.root, "services"), service.name);
        revert_service(service, written, areas, project.findings);
    }
}

void leave_out_apparmor_profiles(Project& project, const std::vector<Path>& ignored) {
    for (Service& service : project.services) {
        const auto& written = at(at(project.root, "services"), service.name);
        const auto& options = at(written, "security_opt").items;
        auto& apparmor = service.job.container.process.apparmor;
        for (std::size_t i = 0; i < options.size(); ++i) {
            const auto profile = apparmor_profile_in(options[i].text);
            if (!profile || *profile == job::kUnconfined) continue;
            const Path path{"services", service.name, "security_opt",
                            std::string{"["}.append(std::to_string(i)).append("]")};
            auto finding = left_out_on_request(path, options[i].mark, ignored);
            if (!finding) continue;
            project.findings.push_back(std::move(*finding));
            if (apparmor == *profile) apparmor.clear();
        }
    }
}

void leave_out_build_platforms(Project& project, const std::vector<Path>& ignored) {
    for (Service& service : project.services) {
        const auto& written = at(at(project.root, "services"), service.name);
        const auto& platforms = at(at(written, "build"), "platforms").items;
        for (std::size_t i = 0; service.build && i < platforms.size(); ++i) {
            const auto architecture = job::architecture_of_platform(platforms[i].text);
            if (architecture.empty() || platforms[i].text == "linux/amd64") continue;
            const Path path{"services", service.name, "build", "platforms",
                            std::string{"["}.append(std::to_string(i)).append("]")};
            auto finding = left_out_as_before(path, platforms[i].mark, ignored);
            if (!finding) continue;
            project.findings.push_back(std::move(*finding));
            std::erase(service.build->architectures, architecture);
        }
    }
}

}  // namespace shoal::compose
