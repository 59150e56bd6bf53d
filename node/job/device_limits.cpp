#include "node/job/device_limits.h"

#include "node/base/ascii.h"
#include "node/job/mounts.h"

#include <algorithm>

namespace shoal::job {

std::optional<DeviceRule> parse_device_rule(std::string_view text) {
    const auto colon = text.find(':');
    const auto space = text.rfind(' ');
    if (text.find(' ') != 1 || colon < 2 || colon > space) return std::nullopt;
    const auto major = text.substr(2, colon - 2);
    const auto minor = text.substr(colon + 1, space - colon - 1);
    DeviceRule rule{text.front(), parse_number<std::uint32_t>(major),
                    parse_number<std::uint32_t>(minor), std::string{text.substr(space + 1)}};
    if ((!rule.major && major != "*") || (!rule.minor && minor != "*")) return std::nullopt;
    const auto& access = rule.access;
    if (access.empty() || access.size() > 3 || access.find_first_not_of("rwm") != std::string::npos)
        return std::nullopt;
    // The kernel ignores the rest of a rule of type 'a', so a narrower one would allow everything.
    const bool allows_all =
        text.starts_with("a *:* ") && std::ranges::is_permutation(access, std::string_view{"rwm"});
    if (rule.type != 'b' && rule.type != 'c' && !allows_all) return std::nullopt;
    return rule;
}

std::optional<DiskLimit> parse_disk_limit(const DiskSetting& setting, std::string_view text) {
    const auto colon = text.rfind(':');
    const auto path = text.substr(0, colon);
    if (path == text || !path.starts_with("/dev/") || !is_plain_path(path)) return std::nullopt;
    const auto number = parse_number<std::uint64_t>(text.substr(colon + 1)).value_or(0);
    if (number < setting.min || number > setting.max) return std::nullopt;
    return DiskLimit{std::string{path}, number};
}

std::vector<std::string> limited_disks(const ProcessWish& wish) {
    std::vector<std::string> out;
    for (const DiskSetting& setting : kDiskSettings) {
        for (const std::string& text : wish.*setting.list) {
            out.push_back(text.substr(0, text.rfind(':')));
        }
    }
    return out;
}

}  // namespace shoal::job
