// The state of a container's output when a client reads all of it (node/api/attached.h).
//
// A marker file beside the logs holds the id of the run, and its name is the state. The agent
// creates "stdout.open". The log writer renames it to "stdout.complete" after its last byte, or to
// "stdout.damaged" when it loses output.
#pragma once

#include "node/base/result.h"

#include <optional>
#include <string>

namespace shoal::host::logs {

struct Attachment {
    std::string run{};
    std::string state{};  // "open", "complete" or "damaged"
};

// `folder` is a container's, with a '/' at its end.
[[nodiscard]] std::optional<Attachment> attachment_of(const std::string& folder);

// Prepares the folder before the container starts. Logs of an earlier job with the same name are
// removed. If this run has written output before, it is starting again, and its output is damaged.
[[nodiscard]] Result<void> attach(const std::string& folder, const std::string& run);

}  // namespace shoal::host::logs
