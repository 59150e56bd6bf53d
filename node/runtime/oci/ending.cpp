#include "node/runtime/oci/ending.h"

#include "node/runtime/oci/exec.h"

#include <fmt/format.h>

#include <csignal>
#include <nlohmann/json.hpp>

namespace shoal::host::oci {
namespace {

constexpr std::int32_t kBySignal = 128;
constexpr std::int32_t kSignals = 64;
constexpr double kMebibyte = 1U << 20U;

std::string about_limit(const Shortage& shortage) {
    if (shortage.limit == 0 || shortage.stayed_below_limit) return "the node had no memory left";
    return fmt::format("its limit is {:.6g} MiB", static_cast<double>(shortage.limit) / kMebibyte);
}

}  // namespace

bool is_out_of_memory(std::int32_t code, const Shortage& shortage) {
    return shortage.killed && code == kBySignal + SIGKILL;
}

std::string describe_exit(std::int32_t code, const Shortage& shortage) {
    const bool by_signal = code > kBySignal && code <= kBySignal + kSignals;
    const auto how = by_signal ? fmt::format("killed by signal {}", code - kBySignal)
                               : fmt::format("exited with status {}", code);
    if (!shortage.killed) return how;
    if (is_out_of_memory(code, shortage)) {
        return "out of memory: " + how + "; " + about_limit(shortage);
    }
    return how + "; before that, " + describe(shortage);
}

std::string describe(const Shortage& shortage) {
    return "one of its processes was killed, out of memory: " + about_limit(shortage);
}

std::string describe_start_failure(const std::string& error) {
    constexpr std::string_view kBefore = "unable to start container process: exec: \"";
    const auto at = error.find(kBefore);
    if (at == std::string::npos) return error;
    const auto from = at + kBefore.size();
    const auto program = error.substr(from, error.find("\": ", from) - from);
    const auto why = why_not_started({Errc::Refused, error}, program);
    return why.code == Errc::NotFound
               ? "the program '" + program + "' was not found in the container"
               : why.detail;
}

std::uint64_t memory_limit_in(std::string_view spec) {
    const auto json = nlohmann::json::parse(spec, nullptr, false);
    const nlohmann::json::json_pointer place{"/linux/resources/memory/limit"};
    if (!json.is_object() || !json.contains(place)) return 0;
    const auto& limit = json.at(place);
    return limit.is_number_unsigned() ? limit.get<std::uint64_t>() : 0;
}

}  // namespace shoal::host::oci
