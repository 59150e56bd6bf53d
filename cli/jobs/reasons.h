// Why slots wait for a node, asked now and then while somebody waits with them.
#pragma once

#include "cli/frame/context.h"
#include "cli/jobs/explain.h"

#include <chrono>
#include <map>
#include <string>
#include <utility>
#include <vector>

namespace shoal::cli {

class Reasons {
public:
    explicit Reasons(Context& context) : context_(context) {}

    // Asks for each of `jobs` (as the API shows them) that has a pending or outdated slot.
    void ask(const std::vector<Job>& jobs);

    // ask(), unless that was done a moment ago.
    void refresh(const std::vector<Job>& jobs);

    void forget() { known_.clear(); }

    // The sentence for a slot; empty if nobody knows one.
    [[nodiscard]] std::string sentence(const std::string& job, const api::Slot& slot) const;

    // True if some job needs an external volume that is missing, or has no bidder among all nodes
    // and is neither queued nor preempted.
    [[nodiscard]] bool nobody_bids() const;

    // A line for each job that was found to be queued or preempted. Each is returned only once.
    [[nodiscard]] std::vector<std::string> take_news() { return std::exchange(news_, {}); }

    // All known reasons, as a table for each job.
    [[nodiscard]] std::string tables() const;

private:
    Context& context_;
    std::map<std::string, Explanation> known_{};  // by job
    std::chrono::milliseconds again_{};
    std::chrono::milliseconds asked_at_{};
    std::map<std::string, std::chrono::milliseconds> queued_at_{};  // when each was last seen so
    std::vector<std::string> news_{};
};

}  // namespace shoal::cli
