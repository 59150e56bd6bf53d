// Passes this process's standard input to a job's only replica (docs/reference/api.md, "Attached
// input").
#pragma once

#include "cli/frame/context.h"
#include "cli/jobs/exec_door.h"

#include <future>
#include <optional>
#include <string>

namespace shoal::cli {

inline constexpr const char* kInteractiveHelp =
    "pass standard input to the command, and fail if it cannot be delivered";

// Warns if bytes wait on standard input, which a command without -i never gets.
void warn_of_waiting_input(Context& context);

class AttachedInput {
public:
    AttachedInput(Context& context, std::string job);
    // Closes the connection. If the input is not complete, the command gets SIGHUP.
    ~AttachedInput();
    AttachedInput(const AttachedInput&) = delete;
    AttachedInput& operator=(const AttachedInput&) = delete;

    // Connects as soon as the container of `slot` waits for its input. A thread then copies it.
    // Fails if the input cannot reach the command.
    Outcome<void> advance(const api::Slot& slot);

    // Call it when the command has exited. Fails if the command never had the connection, and
    // warns if it has left input unread.
    Outcome<void> finish();

private:
    Outcome<void> connect(const api::Slot& slot);
    [[nodiscard]] std::string wanted() const;

    Context& context_;
    std::string job_;
    std::optional<ExecLine> line_{};
    std::uint64_t epoch_ = 0;                   // of the container that `line_` leads to
    std::shared_future<Outcome<Exit>> copy_{};  // Ok: the command got all of the input
};

}  // namespace shoal::cli
