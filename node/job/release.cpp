#include "node/job/release.h"

#include "node/base/ascii.h"
#include "node/base/utf8.h"
#include "node/job/port_range.h"
#include "node/job/shares.h"
#include "node/job/spec.h"

#include <algorithm>
#include <cstddef>
#include <string>

namespace shoal::job {
namespace {

Result<void> validate_policy(const UpdatePolicy& policy, const std::string& name) {
    if (set_or(policy.parallelism, 0) > kReplicasMax) {
        return fail(Errc::Malformed, name + ".parallelism: expected 0 (all replicas) to 10000");
    }
    if (set_or(policy.delay_ms, 0) > kReleaseSpanMax) {
        return fail(Errc::Malformed, name + ".delay_ms: expected at most 24h, such as 10s");
    }
    if (set_or(policy.monitor_ms, 0) > kReleaseSpanMax) {
        return fail(Errc::Malformed, name + ".monitor_ms: expected at most 24h, such as 30s");
    }
    if (set_or(policy.max_failure_ratio, 0) > kRatioOne) {
        return fail(Errc::Malformed, name + ".max_failure_ratio: expected 0 to 1, such as 0.25");
    }
    return {};
}

bool is_short_text_line(const std::string& text, std::size_t size_max) {
    const auto is_control = [](char c) { return static_cast<unsigned char>(c) < 0x20U; };
    return text.size() <= size_max && is_utf8(text) &&
           std::none_of(text.begin(), text.end(), is_control);
}

}  // namespace

std::optional<std::uint32_t> parse_ratio(std::string_view text) {
    constexpr std::size_t kDecimals = 6;
    const auto dot = text.find('.');
    const auto whole = text.substr(0, dot);
    std::string decimals{dot == std::string_view::npos ? std::string_view{} : text.substr(dot + 1)};
    if (whole.empty() && decimals.empty()) return std::nullopt;
    if (decimals.find_first_not_of("0123456789") != std::string::npos) return std::nullopt;
    decimals.resize(kDecimals, '0');
    const auto ratio = parse_number<std::uint32_t>(std::string{whole} + decimals);
    if (!ratio || *ratio > kRatioOne) return std::nullopt;
    return ratio;
}

Result<void> validate(const ReleaseInfo& release) {
    constexpr std::uint64_t kNumberMax = std::uint64_t{1} << 62U;
    if (!is_short_text_line(release.message, kReleaseMessageMax)) {
        return fail(Errc::Malformed, "message: expected one line of at most 200 bytes of UTF-8");
    }
    if (!is_short_text_line(release.user, kReleaseUserMax)) {
        return fail(Errc::Malformed, "user: expected one line of at most 80 bytes of UTF-8");
    }
    if (release.number > kNumberMax)
        return fail(Errc::TooLarge, "release: its number is too large");
    return {};
}

Result<void> validate(const UpdatePolicy& update, const RollbackPolicy& rollback) {
    if (rollback.settings.failure_action == FailureAction::Rollback) {
        return fail(Errc::Malformed, "rollback.failure_action: expected pause or continue");
    }
    if (auto good = validate_policy(update, "update"); !good) return good;
    return validate_policy(rollback.settings, "rollback");
}

Result<void> validate(const Hold& hold) {
    if (hold.canary > kReplicasMax) {
        return fail(Errc::Malformed, "hold.canary: expected at most 10000 replicas, such as 1");
    }
    if (hold.weight > kCanaryWeightMax) {
        return fail(Errc::Malformed, "hold.weight: expected a percentage from 1 to 99, such as 10");
    }
    if (hold.weight != 0 && hold.canary == 0) {
        return fail(Errc::Malformed, "hold.weight: it needs canaries; set hold.canary too");
    }
    return {};
}

std::string exclusive_resource(const Template& container) {
    if (!volumes_of(container.mounts, 0).empty()) return "volume";
    const bool on_host = container.publish == Publish::Host || container.process.host_network;
    const auto& ports = container.ports;
    const bool has_port = std::any_of(ports.begin(), ports.end(), [&](const PortWish& port) {
        return names_host_port(port) && (on_host || !port.host_ip.empty());
    });
    return has_port ? "host port" : "";
}

std::string canary_obstacle(const Spec& spec) {
    if (is_batch(spec)) return "a batch or scheduled job cannot have canaries";
    if (spec.global) return "a global job has one replica on each node, and cannot have canaries";
    if (spec.update.order == UpdateOrder::StopFirst) {
        return "a canary runs beside the old replica, which 'order: stop-first' forbids";
    }
    if (spec.update.order == UpdateOrder::Default && has_writable_share(spec.container.mounts)) {
        return "a canary would write to the share beside the old replica, which requires 'order: "
               "start-first'";
    }
    const auto resource = exclusive_resource(spec.container);
    if (resource.empty()) return {};
    return "a canary runs beside the old replica, but both would need the same " + resource;
}

void request_restart(Spec& spec, const Spec& current) {
    spec.template_gen = current.template_gen + 1;
    if (spec.on_change.reloads())
        spec.on_change.min_generation = current.on_change.min_generation + 1;
    spec.hold.paused = false;
}

}  // namespace shoal::job
