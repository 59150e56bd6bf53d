// Copies the output of a job's only replica to this process's streams, byte for byte, and knows
// whether that copy is exact (docs/reference/api.md, "Attached output").
#pragma once

#include "cli/deploy/keep_alive.h"
#include "cli/frame/context.h"
#include "cli/jobs/log_line.h"
#include "node/api/endpoints/logs.h"

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

namespace shoal::cli {

// True if `line` is the runtime's own message that it cannot start the container of `slot`. The
// slot's detail reports that failure, so `run --rm` does not show the line.
[[nodiscard]] bool is_runtime_error(const api::Slot& slot, const LogLine& line);

class AttachedOutput {
public:
    enum class Progress : std::uint8_t {
        Copied,    // There was output, and there may be more.
        Idle,      // There was none, and the node does not say whether more can come.
        Open,      // There was none, and more can come.
        Complete,  // The last byte is copied.
        NoAnswer,
    };

    // `run` is the value of the job's label (node/api/attached.h). While a write here is blocked,
    // the node is told at each `keep_alive` that its reader is still there.
    AttachedOutput(Context& context, std::string job, std::string run,
                   std::chrono::milliseconds keep_alive = std::chrono::seconds{10});

    // Copies the next page of the output of the container that `slot` describes.
    Progress copy_page(const api::Slot& slot);

    // Why standard output is not what the command wrote. It is empty while the copy is exact.
    [[nodiscard]] const std::string& problem() const { return problem_; }

private:
    [[nodiscard]] Request next_request() const;
    void follow(const api::Slot& slot);
    void check(const api::LogPage& page, const std::optional<api::LoggedContainer>& container);
    void write(const api::LogLine& line);
    void report(std::string problem);

    Context& context_;
    std::string job_;
    std::string run_;
    KeepAlive keep_alive_;
    std::string node_{};
    std::uint64_t epoch_ = 0;
    std::optional<std::string> cursor_{};
    bool expects_more_ = false;
    std::uint64_t copied_ = 0;  // bytes of standard output
    std::string problem_{};
};

}  // namespace shoal::cli
