// The logs of several jobs as one, as those of a project are.
#pragma once

#include "cli/jobs/log_nodes.h"

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace shoal::cli {

class LogJobs {
public:
    LogJobs(Context& context, const std::vector<LogWish>& wishes, Until until);

    // The functions of LogNodes, for all jobs together.
    Outcome<void> discover();
    void ask_all(std::chrono::milliseconds wait = {});
    [[nodiscard]] bool has_waited() const;
    std::optional<LogLine> take();
    [[nodiscard]] bool misses_a_node() const;
    [[nodiscard]] std::optional<Failure> denial() const;

    // True if any node has ever had a container of this job, or of this replica of it.
    [[nodiscard]] bool anything_of(const std::string& job, std::optional<std::uint64_t> slot) const;

private:
    struct Source {
        LogWish wish;
        LogNodes nodes;
        std::optional<LogLine> next{};  // taken from there, and later than what others have
    };

    std::vector<Source> sources_{};
};

}  // namespace shoal::cli
