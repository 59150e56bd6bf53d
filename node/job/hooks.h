// Lifecycle hooks: commands that run in a job's containers, and jobs that run once for each release
// of a service. See docs/decisions/hooks.md.
#pragma once

#include "node/base/fields.h"
#include "node/base/rest.h"
#include "node/base/result.h"

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <tuple>
#include <vector>

namespace shoal::job {

struct Spec;

inline constexpr std::uint32_t kHooksMax = 16;  // of each kind
inline constexpr std::uint32_t kDefaultHookTimeoutMs = 30'000;
inline constexpr std::uint32_t kHookTimeoutMaxMs = 24U * 3'600'000U;

// A post_start or pre_stop hook. An empty field keeps the container's own value.
struct ExecHook {
    std::vector<std::string> command{};
    std::string user{};
    std::string working_dir{};
    std::map<std::string, std::string> environment{};
    std::uint32_t timeout_ms = kDefaultHookTimeoutMs;
    std::string container{};  // of a pod; empty: the main container
    Rest rest{};
    friend bool operator==(const ExecHook&, const ExecHook&) = default;
};

auto fields(Is<ExecHook> auto& v) {
    return std::tie(v.command, v.user, v.working_dir, v.environment, v.timeout_ms, v.container,
                    v.rest);
}

enum class HookKind : std::uint8_t { None = 0, PreStart = 1, Verify = 2 };

[[nodiscard]] constexpr bool valid(HookKind kind) {
    return kind <= HookKind::Verify;
}

// Ties a service to its hook jobs, which are named SERVICE/NAME. A hook job runs, and its result
// counts, only while it has the same revision as its service.
struct ReleaseHooks {
    HookKind kind = HookKind::None;  // of a hook job
    std::uint64_t revision = 0;      // 0: the job is no hook job and has none
    bool verify = false;             // the service's release waits for SERVICE/verify
    Rest rest{};
    friend bool operator==(const ReleaseHooks&, const ReleaseHooks&) = default;
};

auto fields(Is<ReleaseHooks> auto& v) {
    return std::tie(v.kind, v.revision, v.verify, v.rest);
}

[[nodiscard]] bool is_hook(const Spec& spec);

// Returns "shop/web" for the hook job "shop/web/pre-1", and an empty string for any other job.
[[nodiscard]] std::string service_of_hook(const Spec& spec);

// Whether `other` is the name of a hook job of the same service as `spec`, which is the service
// itself or one of its hook jobs.
[[nodiscard]] bool is_own_hook(const Spec& spec, const std::string& other);

[[nodiscard]] std::string verify_job_of(const std::string& service);

// Whether the job is a service that waits for pre_start jobs.
[[nodiscard]] bool has_pre_start(const Spec& spec);

// Makes a service independent of its hook jobs: it waits for none of them, and none of them starts.
void detach_hooks(Spec& service);

[[nodiscard]] std::size_t text_size(const std::vector<ExecHook>& hooks);

[[nodiscard]] Result<void> validate_hooks(const Spec& spec);

}  // namespace shoal::job
