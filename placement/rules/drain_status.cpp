#include "placement/rules/drain_status.h"

#include "node/base/ascii.h"
#include "placement/rules/copy_queries.h"
#include "placement/rules/copy_rules.h"
#include "placement/rules/hooks/dependencies.h"
#include "placement/rules/moves/member_moves.h"
#include "placement/rules/moves/wanted_moves.h"
#include "placement/rules/occupancy.h"
#include "placement/rules/release_report.h"
#include "placement/rules/room/group_room.h"
#include "placement/rules/slots.h"
#include "placement/rules/upkeep.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <map>
#include <utility>

namespace shoal::placement {
namespace {

constexpr std::size_t kObstaclesShown = 8;

// Classifies the replicas of one node. What is the same for all replicas of a job is computed once.
class DrainSurvey {
public:
    DrainSurvey(const View& view, const NodeId& node)
        : view_(view),
          node_(node),
          others_(nodes_with_facts(view)),
          occupancy_(view),
          moves_(departing_groups(view, node)) {
        std::erase(others_, node);
    }

    [[nodiscard]] RemainingReplica classify(const Claim& claim) {
        const job::Spec* spec = view_.spec(claim.slot.job);
        const auto stopping = is_lingering(claim) ? "it " + claim.detail : "it is stopping";
        auto [state, detail, awaited] = spec == nullptr || claim.state == ClaimState::Draining
                                            ? Finding{DrainState::Stopping, stopping}
                                            : of_replica(*spec, claim);
        return {claim.slot,        claim.epoch,  state,
                std::move(detail), claim.canary, std::move(awaited)};
    }

    // A group that is on its way holds up the drain also while none of its replicas runs.
    void add_moving_groups(std::vector<RemainingReplica>& out) const {
        for (const DepartingGroup& move : moves_) {
            const GroupRecord& group = move.group;
            const auto replicas = replicas_mounting(view_, ids_of(group.volumes));
            const VolumeId& volume = group.volumes.front().id;
            const SlotId slot = replicas.empty()
                                    ? SlotId{volume.name, volume.index}
                                    : SlotId{replicas.front().spec->name, replicas.front().index};
            auto [state, detail, awaited] = of_move(move);
            const bool is_listed =
                std::any_of(out.begin(), out.end(),
                            [&](const RemainingReplica& one) { return one.slot == slot; });
            if (!is_listed)
                out.push_back({slot, 0, state, std::move(detail), false, std::move(awaited)});
        }
    }

private:
    struct Finding {
        DrainState state = DrainState::Pending;
        std::string detail{};
        std::set<std::string> awaited{};
    };

    [[nodiscard]] bool is_elsewhere(const NodeId& other) const {
        return other != node_ && view_.is_present(other);
    }

    [[nodiscard]] std::optional<std::string> awaited_run(
        const std::vector<const job::Spec*>& jobs) const {
        return waits_for_runs(view_, node_) ? running_dependent(view_, jobs) : std::nullopt;
    }

    // Names the release if `awaited` is one of its replicas that has yet to be healthy.
    [[nodiscard]] std::string release_remark(const Claim& awaited) const {
        if (!is_untried(view_, awaited)) return {};
        const job::Spec& wish = *view_.wish(awaited.slot.job);
        return "; it waits for release " +
               std::to_string(release_number(wish.release, wish.template_gen)) +
               " to be healthy, or for 'shoal rollback " + wish.name + "'";
    }

    // Describes the latest replacement on another node. Returns an empty text if there is none.
    [[nodiscard]] std::string of_replacement(const Claim& claim) const {
        std::string out;
        Epoch latest = 0;
        for (const auto& [owner, other] : view_.claims_at(claim.slot)) {
            if (!is_elsewhere(owner.first) || other.state > ClaimState::Healthy ||
                other.canary != claim.canary || other.epoch < latest) {
                continue;
            }
            latest = other.epoch;
            out = "its replacement is starting on " + view_.name_of(owner.first) +
                  release_remark(is_untried(view_, claim) ? claim : other);
        }
        return out;
    }

    [[nodiscard]] Finding of_replica(const job::Spec& spec, const Claim& claim) {
        if (spec.global && job::is_batch(spec))
            return {DrainState::Running, "it runs to completion"};
        if (spec.global) return {DrainState::Global, "it runs on every node"};
        if (auto detail = of_replacement(claim); !detail.empty()) {
            return {DrainState::Moving, std::move(detail)};
        }
        if (!is_movable(view_, spec)) return {DrainState::Running, "it runs to completion"};
        const auto volumes = job::volumes_of(spec.container.mounts, claim.slot.index);
        if (!volumes.empty()) return of_volumes(volumes);
        const auto [known, is_new] = jobs_.try_emplace(spec.name);
        if (is_new) known->second = of_job(spec);
        return known->second;
    }

    [[nodiscard]] std::string move_condition(const GroupRecord& group) const {
        if (group.phase != GroupPhase::Open) return {};
        const auto volumes = ids_of(group.volumes);
        if (const auto run = awaited_run(jobs_mounting(view_, volumes)))
            return " once " + *run + " has finished";
        const CopyRecord* copy = copy_index(view_).standby_at(group.move.to, group);
        if (copy == nullptr || copy->attempt < group.move.first_round ||
            is_room_granted(view_, group, *copy)) {
            return {};
        }
        const bool waits_for_tasks =
            !obstacle_for_group(view_, group.move.to, volumes, Headroom::Preemptible).empty();
        return waits_for_tasks ? " once batch tasks there have ended" : " once there is room";
    }

    [[nodiscard]] std::set<std::string> victims_of_move(const GroupRecord& group) const {
        std::set<std::string> out;
        if (view_.prioritized.empty() || !view_.facts.contains(group.move.to)) return out;
        for (const GroupReplica& replica : replicas_needing_room(view_, ids_of(group.volumes))) {
            if (occupancy_.replicas(group.move.to, replica.spec->name) != 0) continue;
            for (const Occupant& victim :
                 occupancy_.victims(group.move.to, *replica.spec).victims) {
                out.insert(victim.id.slot.job);
            }
        }
        return out;
    }

    [[nodiscard]] Finding of_volumes(const std::vector<VolumeId>& volumes) const {
        const auto move = std::ranges::find_if(moves_, [&](const DepartingGroup& one) {
            return overlaps(one.group.volumes, volumes);
        });
        if (move != moves_.end()) return of_move(*move);
        return {DrainState::Volume, "its volume is on " + view_.name_of(node_)};
    }

    [[nodiscard]] Finding of_move(const DepartingGroup& planned) const {
        const GroupRecord& group = planned.group;
        if (group.move.active) {
            Finding out{
                view_.is_present(group.move.to) ? DrainState::Moving : DrainState::Pending,
                "its volume is moving to " + view_.name_of(group.move.to) + move_condition(group),
                victims_of_move(group)};
            if (!out.awaited.empty())
                out.detail += ", where it preempts replicas of a lower priority";
            return out;
        }
        if (!planned.target) return {DrainState::NoPlace, planned.target.error().detail};
        if (const auto member = starting_member(view_, node_, ids_of(group.volumes))) {
            const bool is_placed =
                std::ranges::any_of(view_.claims_at(*member),
                                    [](const auto& item) { return is_live(item.second.state); });
            return {is_placed ? DrainState::Moving : DrainState::Pending,
                    "its volume moves once " + to_string(*member) + " has started"};
        }
        if (!has_move_failed(group))
            return {DrainState::Moving, "its volume waits for its turn to move"};
        return {DrainState::Pending, "the last move of its volume has failed: " + group.move.error};
    }

    [[nodiscard]] Finding of_job(const job::Spec& spec) const {
        const auto room = occupancy_.find_room(others_, spec, Preemption::Any);
        if (!room) return {DrainState::NoPlace, obstacles_to(spec)};
        if (const auto run = awaited_run({&spec}))
            return {DrainState::Moving, "it moves once " + *run + " has finished"};
        Finding out = awaiting(*room);
        for (const auto& [slot, claims] : view_.claims_of_job(spec.name)) {
            for (const auto& [owner, claim] : claims) {
                if (!is_elsewhere(owner.first) || !is_live(claim.state) || stands(claim)) continue;
                if (claim.canary) continue;  // Moves do not wait for it.
                if (claim.state <= ClaimState::Healthy) {
                    return {DrainState::Moving,
                            "other replicas of the job are starting first" + release_remark(claim)};
                }
                out = {DrainState::Pending, to_string(claim.slot)};
                out.detail.append(" is not healthy on ").append(view_.name_of(owner.first));
                out.detail += release_remark(claim);
            }
        }
        return out;
    }

    [[nodiscard]] Finding awaiting(const RoomFound& room) const {
        Finding out{DrainState::Pending, "no other node has taken it", room.awaited};
        for (const Occupant& victim : room.victims) {
            out.awaited.insert(victim.id.slot.job);
        }
        if (out.awaited.empty()) return out;
        out.detail = room.victims.empty() ? "it waits for the room of batch tasks on "
                                          : "it preempts replicas of a lower priority on ";
        out.detail += view_.name_of(room.node);
        return out;
    }

    // Why each other node would decline the job.
    [[nodiscard]] std::string obstacles_to(const job::Spec& spec) const {
        std::vector<std::string> all;
        for (const NodeId& other : others_) {
            const auto obstacle = occupancy_.obstacle(other, spec);
            all.push_back(view_.name_of(other).append(" ").append(obstacle));
        }
        if (all.empty()) return "no other node is available";
        std::sort(all.begin(), all.end());
        if (all.size() > kObstaclesShown) {
            all.resize(kObstaclesShown);
            all.emplace_back("and others");
        }
        return shoal::join(all, "; ");
    }

    const View& view_;
    NodeId node_;
    std::vector<NodeId> others_;
    Occupancy occupancy_;
    std::vector<DepartingGroup> moves_;
    std::map<std::string, Finding> jobs_;
};

}  // namespace

std::string_view to_string(DrainState state) {
    constexpr std::array<std::string_view, 7> kNames{"moving",   "stopping", "running", "pending",
                                                     "no-place", "volume",   "global"};
    return kNames.at(static_cast<std::size_t>(state));
}

std::vector<RemainingReplica> drain_status(const View& view, const NodeId& node) {
    DrainSurvey survey{view, node};
    std::vector<RemainingReplica> out;
    for (const auto& [slot, claims] : view.claims) {
        for (const auto& [owner, claim] : claims) {
            const bool remains = is_live(claim.state) || claim.state == ClaimState::Draining;
            if (owner.first == node && remains) out.push_back(survey.classify(claim));
        }
    }
    survey.add_moving_groups(out);
    return out;
}

bool accepts_replicas(const View& view, const NodeId& node) {
    const auto found = view.facts.find(node);
    if (found == view.facts.end() || !view.is_present(node)) return false;
    const NodeFacts& facts = found->second;
    return facts.runtime && !facts.draining && facts.availability.is_open();
}

}  // namespace shoal::placement
