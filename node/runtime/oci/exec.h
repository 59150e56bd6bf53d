// A command that a person runs in a container which runs already: what differs from the container's
// own program.
#pragma once

#include "node/api/exec_frame.h"
#include "node/base/result.h"
#include "node/job/hooks.h"
#include "node/runtime/oci/user.h"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::host::oci {

struct ExecChanges {
    std::vector<std::string> command{};
    std::optional<User> user{};
    std::string directory{};
    std::vector<std::string> environment{};       // NAME=value, instead of the container's
    std::optional<api::TerminalSize> terminal{};  // nothing: none
};

// Its process spec, made from the runtime spec of the container.
[[nodiscard]] Result<std::string> exec_process(std::string_view spec, const ExecChanges& changes);

// The runtime spec keeps a container's pre_stop hooks, for a shutdown at which no agent runs.
inline constexpr const char* kPreStopAnnotation = "shoal.pre-stop";
[[nodiscard]] std::string pre_stop_annotation(const std::vector<job::ExecHook>& hooks);
[[nodiscard]] std::vector<job::ExecHook> pre_stop_in_spec(std::string_view spec);

// Why runc did not start it, without the steps through which it heard that. NotFound: the container
// has no such program.
[[nodiscard]] Error why_not_started(const Error& error, const std::string& program);

}  // namespace shoal::host::oci
