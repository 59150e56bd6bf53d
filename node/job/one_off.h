// One-off jobs, which run a command with the settings and the volumes of a service. They are
// recognized by their names, PROJECT/SERVICE/run-ID, which every list of jobs has.
#pragma once

#include <string>
#include <string_view>

namespace shoal::job {

inline constexpr std::string_view kOneOffInfix = "/run-";
inline constexpr std::size_t kOneOffDigits = 8;

// Returns "shop/web" for "shop/web/run-1f0c9a37", and an empty string for any other job.
[[nodiscard]] inline std::string service_of_one_off(std::string_view name) {
    const auto at = name.rfind(kOneOffInfix);
    if (at == std::string_view::npos || at == name.find('/')) return {};
    const auto id = name.substr(at + kOneOffInfix.size());
    const bool is_id = id.size() == kOneOffDigits &&
                       id.find_first_not_of("0123456789abcdef") == std::string_view::npos;
    return is_id ? std::string{name.substr(0, at)} : std::string{};
}

[[nodiscard]] inline bool is_one_off(std::string_view name) {
    return !service_of_one_off(name).empty();
}

// `run --rm` sets this label. With it, no replica is started a second time, whatever has become of
// its node. It is a label, so that older nodes accept the job.
inline constexpr const char* kAtMostOnceLabel = "shoal.at-most-once";

}  // namespace shoal::job
