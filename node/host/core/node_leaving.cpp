// Takes a node out of its cluster: leave, reset, and a stop that membership demands.
#include "node/base/ascii.h"
#include "node/base/cause.h"
#include "node/host/core/leave_deadline.h"
#include "node/host/core/node.h"
#include "node/host/core/peers.h"
#include "node/platform/identity/unfinished.h"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <chrono>
#include <utility>

namespace shoal::host {
namespace {

constexpr std::chrono::seconds kLeaveAgain{1};
// An excluded node can neither hand its work over nor remove jobs.
constexpr const char* kExcludedNodeRemedy =
    "it is not a member of its cluster. Run 'shoal join --again ADDR' and then 'shoal leave'; or "
    "detach it with 'shoal cluster recover', stop its replicas with 'shoal node drain NAME "
    "--deadline 1s', and run 'shoal reset'";

constexpr std::string_view kAbandonsVolumes = " without volumes";

// `how` is what the data directory records of a leave: "now", "default", or a deadline in
// milliseconds. kAbandonsVolumes may follow the last two.
void begin_leaving(Member& member, std::string_view how, std::uint32_t drain_ms) {
    constexpr std::uint32_t kDefaultGraceMs = 30'000;
    const auto deadline_ms = parse_number<std::uint32_t>(how.substr(0, how.find(' ')));
    member.leave({.now = how == "now",
                  .deadline = std::chrono::milliseconds{deadline_ms.value_or(kDefaultGraceMs)},
                  .drain_ms = std::min(drain_ms, deadline_ms.value_or(drain_ms)),
                  .awaits_volumes = !how.ends_with(kAbandonsVolumes)});
}

}  // namespace

// Removes the shared ports and the tunnel, which no agent will maintain any more. Unless
// containers remain, all other rules and interfaces end with the runtime.
void Node::leave_network() {
    if (!member_ || member_->runtime() == nullptr) return;
    member_->runtime()->serve({.has_left = promised().empty()});
}

Result<std::vector<std::string>> Node::reset() {
    if (const auto count = member_ ? member_->cluster().ledger().all().size() : 0; count > 0) {
        const bool is_excluded = member_->peers().trust().is_excluded();
        const std::string remedy =
            is_excluded ? kExcludedNodeRemedy
                        : "run 'shoal leave' to move its work to other nodes, or remove the jobs";
        return fail(Errc::Conflict,
                    "this node runs " + std::to_string(count) +
                        (count == 1 ? " replica; " : " replicas; ") + remedy,
                    is_excluded ? Cause::NodeExcluded : Cause::Other);
    }
    leave_network();
    drop_member();
    leaving_ = false;
    return clear();
}

// Leaving deletes all that this node holds of the cluster, so another node has to stay that holds
// it, too.
Result<void> Node::leave(bool now, Duration deadline, bool abandons_volumes) {
    if (!member_) return fail(Errc::Conflict, "this node is in no cluster");
    if (member_->peers().trust().is_excluded()) {
        const std::string remedy = member_->cluster().ledger().all().empty()
                                       ? "it is not a member of its cluster. Run 'shoal reset'"
                                       : kExcludedNodeRemedy;
        return fail(Errc::Conflict, "this node cannot leave: " + remedy);
    }
    if (member_->cluster().is_last()) {
        return fail(Errc::Conflict,
                    "no other node would remain to keep the cluster's jobs and values; start one "
                    "that is down, or delete them with `shoal reset` once nothing runs");
    }
    leaving_ = true;
    const auto grace = std::chrono::duration_cast<std::chrono::milliseconds>(deadline).count();
    const std::string limit = deadline == kNoLeaveDeadline ? "default" : std::to_string(grace);
    const std::string how =
        now ? "now" : limit + std::string{abandons_volumes ? kAbandonsVolumes : ""};
    const auto noted = note_doing(data_.path(), Doing::Leaving, how);
    if (!noted)
        spdlog::warn("a restart would forget that this node leaves: {}", noted.error().detail);
    begin_leaving(*member_, how, options_.drain_on_shutdown_ms);
    return {};
}

// An earlier process had begun to leave and did not finish. Waits for other members, since what is
// held here has to be handed over to them.
void Node::go_on_leaving() {
    const auto how = was_doing(data_.path(), Doing::Leaving);
    if (!how || !member_) return;
    if (!std::exchange(leaving_, true)) {
        spdlog::warn(
            "the agent exited while this node was leaving the cluster; it continues to leave");
    }
    leave_again_.set_in(kLeaveAgain, [this, how = *how] {
        if (!member_) return;
        if (member_->cluster().is_alone()) return go_on_leaving();
        begin_leaving(*member_, how, options_.drain_on_shutdown_ms);
    });
}

Result<std::vector<std::string>> Node::clear() {
    logs_.reset();
    auto gone = data_.reset();
    keep_logs();
    return gone;
}

// All containers that may run here: each has a promise in the ledger until it is gone.
logs::Containers Node::promised() const {
    logs::Containers out;
    if (!member_) return out;
    for (const auto& [id, promise] : member_->cluster().ledger().all()) {
        out.insert(id);
    }
    return out;
}

void Node::ended(const membership::MustStop& why) {
    if (member_ && !why.twin && !promised().empty()) {
        spdlog::warn(
            "left the cluster although {} containers still run here: the runtime did not stop them",
            promised().size());
    }
    if (why.twin) {
        events_.end(
            1, "another process uses this node's identity, at " + to_string(why.other) +
                   "; that process keeps running, and this one stops. Was the disk cloned? "
                   "Delete identity.key on one of the two, and run 'shoal join --again' there");
        return;
    }
    leave_network();
    // All nodes are leaving at once, or the others have gone down meanwhile.
    if (member_->cluster().is_last()) {
        const auto stays = forget_doing(data_.path(), Doing::Leaving);
        if (!stays) spdlog::warn("the next start will leave again: {}", stays.error().detail);
        events_.end(1,
                    "left, but no other node of the cluster stayed: its jobs and values are kept "
                    "here, and the next start continues with them");
        return;
    }
    drop_member();
    const auto gone = clear();
    events_.end(gone ? 0 : 1, gone ? "" : gone.error().detail);
}

}  // namespace shoal::host
