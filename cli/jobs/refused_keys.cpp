#include "cli/jobs/refused_keys.h"

#include "cli/text/text.h"
#include "node/manifests/manifests.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <map>
#include <utility>
#include <vector>

namespace shoal::cli {
namespace {

// Without these options a volume is local and empty, which is harmless only in place of a tmpfs.
bool locates_data(const ComposeFile& file, const compose::Finding& finding) {
    using compose::at;
    if (!compose::lies_within(finding.path, {"volumes", "*", "driver_opts"})) return false;
    const auto& volume = at(at(file.project.root, "volumes"), finding.path[1]);
    return at(at(volume, "driver_opts"), "type").text != "tmpfs";
}

std::string line_of(const ComposeFile& file, const compose::Finding& finding,
                    const std::string& verdict) {
    const bool becomes_local = verdict == "ignored" && locates_data(file, finding);
    return fmt::format(
        "{}: {}: {}: {}{}",
        compose::place(finding.file.empty() ? file.file : finding.file, finding.mark), verdict,
        compose::to_string(finding.path), finding.why,
        becomes_local ? "; the volume is a local directory instead" : "");
}

// A key of several services is "services.*.KEY".
compose::Path for_all_services(compose::Path path) {
    if (path.size() > 2 && path.front() == "services") path[1] = "*";
    // A field of several Kubernetes objects is "*.spec.FIELD".
    if (path.size() > 1 && path.front().find('/') != std::string::npos) path[0] = "*";
    return path;
}

// Keys that an earlier release refused or ignored: scripts still name them.
bool was_once_needed(const compose::Path& area) {
    return compose::lies_within(area, {"services", "*", "networks"}) ||
           compose::lies_within(area, {"services", "*", "ports", "*", "mode"}) ||
           compose::lies_within(area, {"networks"});
}

// This includes the fields of manifests.
bool was_once_needed(const compose::Path& area, const compose::Project& project) {
    if (was_once_needed(area)) return true;
    return std::ranges::any_of(project.services, [&](const compose::Service& service) {
        if (service.kind != "Deployment" && service.kind != "CronJob") return false;
        const char* key =
            service.kind == "CronJob" ? "concurrencyPolicy" : "progressDeadlineSeconds";
        return compose::lies_within({path_in_file(service), "spec", key}, area);
    });
}

// Scripts still name the fields of a Helm hook that earlier releases deployed.
bool is_named_by(const compose::Finding& finding, compose::Path area) {
    if (manifests::is_skipped_hook(finding)) area.resize(1);
    return compose::lies_within(finding.path, area);
}

// These paths merge the networks of a project, or give them external access.
void ignore_networks(const compose::Path& area, compose::Project& project) {
    if (area.size() != 3) return;
    const bool as_one = compose::lies_within(area, {"services", "*", "networks"});
    for (auto& service : project.services) {
        auto& naming = service.job.naming;
        if (compose::lies_within(area, {"networks", "*", "internal"})) naming.internal = false;
        if (!as_one) continue;
        naming.isolated = false;
        for (const auto& own : compose::at(project.root, "networks").members) {
            if (own.value.find("name") == nullptr)
                std::erase(naming.networks, project.name + "_" + own.key);
        }
    }
}

}  // namespace

Outcome<void> judge_keys(ComposeFile& file, const ComposeWords& words) {
    std::vector<std::pair<compose::Path, bool>> allowed;  // and whether it was of any use
    for (const auto& text : words.allowed) {
        auto path = compose::parse_path(text);
        if (!path) {
            return failed({Exit::Usage,
                           {},
                           "--allow-ignored '" + text + "': not a valid key path",
                           "--allow-ignored services.web.volumes"});
        }
        allowed.emplace_back(*path, was_once_needed(*path, file.project));
        ignore_networks(*path, file.project);
    }
    for (auto& finding : file.project.findings) {
        bool is_allowed = false;
        for (auto& [area, used] : allowed) {
            if (is_named_by(finding, area)) is_allowed = used = true;
        }
        const bool refused = (is_refused(finding) || words.strict) && !is_allowed;
        (refused ? file.refused : file.ignored).push_back(finding);
    }
    // An image may also be there already.
    for (auto& service : file.project.services) {
        for (auto& [area, used] : allowed) {
            if (!service.build || area.size() != 3) continue;
            if (!compose::lies_within({"services", service.name, "build"}, area)) continue;
            service.build.reset();
            used = true;
        }
    }
    for (std::size_t i = 0; i < allowed.size(); ++i) {
        if (allowed[i].second) continue;
        return failed({Exit::Usage,
                       {},
                       "--allow-ignored " + words.allowed[i] +
                           ": no key at this path is unsupported or ignored",
                       "shoal config " + typed_again(words) + " lists such keys"});
    }
    return {};
}

void tell_what_is_ignored(Context& context, const ComposeFile& file) {
    std::vector<std::string> lines;
    for (const auto& remark : file.project.remarks) {
        lines.push_back(compose::to_string(file.file, remark));
    }
    for (const auto& finding : file.ignored) {
        if (finding.treatment == compose::Treatment::Warned) continue;
        lines.push_back(line_of(file, finding, "ignored"));
    }
    for (const auto& line : lines) {
        context.world.err << printable(line) << '\n';
    }
}

void warn_of_ignored_keys(Context& context, const ComposeFile& file) {
    for (const auto& finding : file.ignored) {
        if (finding.treatment != compose::Treatment::Warned) continue;
        warn(context, line_of(file, finding, "ignored"));
    }
}

std::string lines_of_refused(const ComposeFile& file) {
    std::vector<std::string> lines;
    for (const auto& finding : file.refused) {
        const bool later = finding.treatment == compose::Treatment::NotYet;
        lines.push_back(line_of(file, finding, later ? "not supported yet" : "unsupported"));
    }
    return join(lines, "\n");
}

std::string advice_for_refused(const ComposeFile& file, const std::string& lead) {
    std::map<compose::Path, std::size_t> having;
    for (const auto& finding : file.refused) {
        ++having[for_all_services(finding.path)];
    }
    std::vector<std::string> words;
    std::vector<std::string> lines;
    for (const auto& finding : file.refused) {
        if (locates_data(file, finding)) {
            lines.push_back("correct " + compose::to_string(finding.path) + " in the file");
            continue;
        }
        const auto common = for_all_services(finding.path);
        const auto path = compose::to_string(having[common] > 1 ? common : finding.path);
        if (std::find(words.begin(), words.end(), path) != words.end()) continue;
        words.insert(words.end(), {"--allow-ignored", path});
    }
    if (!words.empty()) lines.push_back(lead + shell_line(words));
    return join(lines, "; ");
}

}  // namespace shoal::cli
