// Copies the output of a job's only replica to this process's streams, byte for byte, and knows
// whether that copy is exact (docs/api.md, "Attached output").
#pragma once

#include "cli/context.h"

#include <cstdint>
#include <optional>
#include <string>

namespace shoal::cli {

class AttachedOutput {
public:
    enum class Progress : std::uint8_t {
        Copied,    // There was output, and there may be more.
        Idle,      // There was none, and the node does not say whether more can come.
        Open,      // There was none, and more can come.
        Complete,  // The last byte is copied.
        NoAnswer,
    };

    // `run` is the value of the job's label (node/api/attached.h).
    AttachedOutput(Context& context, std::string job, std::string run);

    // Copies the next page of the output of the container that `slot` describes.
    Progress copy_page(const Json& slot);

    // Why standard output is not what the command wrote. It is empty while the copy is exact.
    [[nodiscard]] const std::string& problem() const { return problem_; }

private:
    void follow(const Json& slot);
    void check(const Json& page, const Json& container);
    void write(const Json& line);
    void report(std::string problem);

    Context& context_;
    std::string job_;
    std::string run_;
    std::string node_{};
    std::uint64_t epoch_ = 0;
    std::optional<std::string> cursor_{};
    bool expects_more_ = false;
    std::uint64_t copied_ = 0;  // bytes of standard output
    std::string problem_{};
};

}  // namespace shoal::cli
