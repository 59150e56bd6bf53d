#include "node/host/features/jobs/room_remarks.h"

#include "node/base/ascii.h"
#include "placement/rules/coordinator_config.h"
#include "placement/rules/room/release_room.h"

#include <fmt/format.h>

namespace shoal::host::jobs {
namespace {

using placement::RoomTrouble;

std::pair<const char*, std::string> describe_room(RoomTrouble trouble, const std::string& others) {
    using std::chrono::minutes;
    constexpr auto kWait = std::chrono::ceil<minutes>(placement::CoordinatorConfig{}.room_wait);
    switch (trouble) {
        case RoomTrouble::StopsFirst:
            return {"stops-first",
                    "no node has room for a new replica beside the old one, so the update has to "
                    "stop the old one first"};
        case RoomTrouble::UpdateWaits:
            return {"update-waits",
                    fmt::format("the update waits up to {} minutes for the room of the tasks of "
                                "{}, and then stops the old replica first",
                                kWait.count(), others)};
        case RoomTrouble::Waits:
            return {"waits", "it waits for the room of the tasks of " + others};
        case RoomTrouble::Preempts:
            break;
    }
    return {"preempts", "it preempts replicas of " + others};
}

}  // namespace

std::vector<api::RoomRemark> room_remarks(const Member& member, const ReleaseRequest& request) {
    std::vector<job::Spec> specs;
    for (const agent::ClientJob& one : request.release.jobs) {
        // The write refuses such a release, and says why.
        if (!job::validate(one.spec)) return {};
        specs.push_back(one.spec);
    }
    std::vector<api::RoomRemark> out;
    for (const auto& [subject, others] : placement::forecast_release(
             member.cluster().view(), member.sight().now, specs, request.release.removals)) {
        std::vector<std::string> visible;
        for (const auto& name : others) {
            if (request.caller.grant.covers_job(name)) visible.push_back(name);
        }
        auto named = visible;
        if (visible.size() < others.size()) named.emplace_back("other projects");
        auto [code, detail] = describe_room(subject.second, join(named, ", "));
        out.push_back({subject.first, code, std::move(detail), std::move(visible)});
    }
    return out;
}

}  // namespace shoal::host::jobs
