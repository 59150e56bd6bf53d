// The errors and hints of a wait that ends before its jobs are healthy.
#pragma once

#include "cli/frame/context.h"
#include "cli/jobs/reasons.h"
#include "cli/jobs/settling.h"
#include "cli/jobs/wait.h"

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

namespace shoal::cli {

// It refers to the arguments of its constructor. The three lists have one entry for each job:
// `jobs` as a node reported them, and `ahead` as they are to become.
class WaitMessages {
public:
    WaitMessages(const std::vector<Awaited>& awaited, Ending ending, const std::vector<Job>& jobs,
                 const std::vector<Job>& ahead, const Reasons& reasons)
        : awaited_(awaited), ending_(ending), jobs_(jobs), ahead_(ahead), reasons_(reasons) {}

    [[nodiscard]] std::vector<std::string> names() const;

    // "get web, db healthy", or "complete report" for batches.
    [[nodiscard]] std::string wanted() const;

    // The error for the replica `name`, which has failed or keeps crashing. It includes the
    // replica's last output, which is requested from the node.
    [[nodiscard]] Failure crashing(Context& context, const std::string& name) const;

    // The error for replicas that are not placed, are unhealthy or are late, as `exit` specifies.
    [[nodiscard]] Failure not_settled(Exit exit, bool rolls_back) const;

    // The line to print when the user interrupts the wait.
    [[nodiscard]] std::string interrupted() const;

private:
    [[nodiscard]] const std::string& lacking() const;
    [[nodiscard]] std::string removal() const;
    [[nodiscard]] std::uint64_t still_serving() const;
    [[nodiscard]] std::string hint() const;
    void add_problems(std::size_t index, std::vector<std::string>& lines) const;
    [[nodiscard]] Failure stuck_update(Exit exit, const std::string& headline,
                                       const std::string& command) const;
    [[nodiscard]] std::string state_of_things() const;
    [[nodiscard]] api::Slot slot_named(const std::string& name) const;

    const std::vector<Awaited>& awaited_;
    Ending ending_;
    const std::vector<Job>& jobs_;
    const std::vector<Job>& ahead_;
    const Reasons& reasons_;
};

}  // namespace shoal::cli
