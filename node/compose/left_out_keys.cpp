#include "node/compose/left_out_keys.h"

#include "node/compose/fields/process.h"
#include "node/job/platform.h"

#include <algorithm>
#include <string>
#include <utility>

namespace shoal::compose {

std::optional<Finding> left_out_as_before(const Path& path, Mark mark,
                                          const std::vector<Path>& areas) {
    if (!left_out_on_request(path, mark, areas)) return std::nullopt;
    return Finding{path, mark, Treatment::Warned,
                   "skipped because of --allow-ignored, although this version supports it"};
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
