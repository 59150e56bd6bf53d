#include "node/host/features/jobs/slow_starts.h"

#include "placement/rules/member_marks.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <string>

namespace shoal::host {
namespace {

std::string length_of_start(std::int64_t ms) {
    const auto seconds = std::max<std::int64_t>(0, ms / 1000);
    return seconds < 120 ? fmt::format("{} s", seconds) : fmt::format("{} minutes", seconds / 60);
}

const char* limit_of_start(const placement::View& view, const std::string& job) {
    const job::Spec* marked = view.marked(job);
    const bool may_be_undone = marked != nullptr && marked->marks->reverts &&
                               placement::may_roll_back(view, placement::release_name(*marked));
    return may_be_undone ? " until its release is rolled back at the deadline" : "";
}

}  // namespace

api::Warnings slow_start_warnings(const placement::View& view, WallTime now) {
    api::Warnings out;
    for (const auto& [slot, claims] : view.claims) {
        for (const auto& [owner, claim] : claims) {
            if (claim.state != placement::ClaimState::Starting || claim.check_failures == 0 ||
                !view.is_present(owner.first) || (!out.empty() && out.back().job == slot.job)) {
                continue;
            }
            const job::Spec* spec = view.spec(slot.job);
            if (spec == nullptr || std::ranges::none_of(spec->container.mounts, job::keeps_writes))
                continue;
            out.push_back(
                {.kind = "slow-start",
                 .text = fmt::format("{} has been starting for {}, and its health check fails; it "
                                     "keeps running{}, because it may be recovering its data: "
                                     "shoal logs {}",
                                     to_string(slot), length_of_start(now.ms - claim.since.ms),
                                     limit_of_start(view, slot.job), slot.job),
                 .job = slot.job});
        }
    }
    return out;
}

}  // namespace shoal::host
