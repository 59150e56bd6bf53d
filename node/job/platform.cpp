#include "node/job/platform.h"

#include "node/base/ascii.h"
#include "node/job/spec.h"

#include <algorithm>
#include <utility>

namespace shoal::job {

std::string architecture_name(std::string_view text) {
    auto name = lower(text);
    if (name.empty() || name == "x86_64") return std::string{kAmd64};
    return name == "aarch64" ? std::string{kArm64} : name;
}

std::string architecture_of_platform(std::string_view platform) {
    constexpr std::string_view kLinux = "linux/";
    if (platform.starts_with(kLinux)) platform.remove_prefix(kLinux.size());
    if (platform.empty()) return {};
    auto name = architecture_name(platform == "arm64/v8" ? kArm64 : platform);
    return std::ranges::count(kArchitectures, name) == 0 ? std::string{} : name;
}

Architectures or_amd64(Architectures stored) {
    if (stored.empty()) stored.emplace_back(kAmd64);
    return stored;
}

bool has_architecture(const Architectures& stored, std::string_view architecture) {
    if (architecture.empty()) architecture = kAmd64;
    return stored.empty() ? architecture == kAmd64 : std::ranges::count(stored, architecture) != 0;
}

void add_architecture(Architectures& list, std::string_view architecture) {
    auto name = architecture_name(architecture);
    const auto place = std::lower_bound(list.begin(), list.end(), name);
    if (place == list.end() || *place != name) list.insert(place, std::move(name));
}

bool selects_architecture(const Constraint& constraint) {
    return constraint.attribute == kArchitectureAttribute;
}

bool allows_architecture(const Constraint& constraint, std::string_view architecture) {
    if (constraint.op == Constraint::Op::Exists) return true;
    const bool is_equal = architecture_name(constraint.value) == architecture_name(architecture);
    return is_equal == (constraint.op == Constraint::Op::Equals);
}

Architectures allowed_architectures(const std::vector<Constraint>& constraints,
                                    Architectures list) {
    for (const Constraint& constraint : constraints) {
        if (!selects_architecture(constraint)) continue;
        std::erase_if(list, [&](const auto& one) { return !allows_architecture(constraint, one); });
    }
    return list;
}

std::string platform_name(std::string_view architecture) {
    if (architecture.find('/') != std::string_view::npos) return std::string{architecture};
    return std::string{"linux/"}.append(architecture_name(architecture));
}

std::vector<std::string> platform_names(const Architectures& stored) {
    auto out = or_amd64(stored);
    std::ranges::transform(out, out.begin(), platform_name);
    return out;
}

std::string show_platforms(const Architectures& stored) {
    return join(platform_names(stored), " and ");
}

}  // namespace shoal::job
