#include "node/host/features/jobs/room_advice.h"

#include "node/base/ascii.h"
#include "node/base/cause.h"
#include "node/host/core/node_names.h"
#include "placement/model/ledger.h"
#include "placement/rules/copy_groups.h"
#include "placement/rules/occupancy.h"
#include "placement/rules/rebalance.h"
#include "placement/rules/room/precedence.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace shoal::host {
namespace {

// The ways to start a replica of `spec`, whose volume is on `holder`.
class RoomAdvice {
public:
    RoomAdvice(const ClusterView& cluster, const job::Spec& spec, const NodeId& holder)
        : cluster_(cluster),
          view_(cluster.view()),
          spec_(spec),
          holder_(holder),
          occupancy_(view_),
          others_(placement::nodes_with_facts(view_)) {
        std::erase(others_, holder);
    }

    [[nodiscard]] bool is_holder_full() const {
        const auto reason = occupancy_.objection(holder_, spec_, placement::Headroom::Preemptible);
        return reason && (reason->filter == placement::Filter::Cpu ||
                          reason->filter == placement::Filter::Memory);
    }

    [[nodiscard]] std::vector<std::string> commands(const job::VolumeId& volume,
                                                    const access::Grant& grant) {
        std::vector<std::string> out;
        const job::Spec* rival = movable_rival(grant);
        if (rival != nullptr && does_rebalance_help(*rival))
            out.push_back("'shoal rebalance " + rival->name + "'");
        if (const auto target = target_for(volume)) {
            out.push_back(fmt::format("'shoal volume mv {} {}'", to_string(volume),
                                      display_name(cluster_, *target)));
        }
        // A rebalance does not move a replica that would fill its new node just as much.
        if (out.empty() && rival != nullptr) {
            out.push_back(fmt::format("'shoal node drain {0}' and then 'shoal node uncordon {0}'",
                                      display_name(cluster_, holder_)));
        }
        return out;
    }

private:
    [[nodiscard]] bool fits_without(const job::Spec& rival, std::uint32_t replicas) {
        const auto need = placement::reserved(rival);
        for (std::uint32_t done = 0; done < replicas; ++done) {
            occupancy_.remove(holder_, rival.name, need);
        }
        const bool fits = !occupancy_.objection(holder_, spec_);
        for (std::uint32_t done = 0; done < replicas; ++done) {
            occupancy_.add(holder_, rival.name, need);
        }
        return fits;
    }

    // A service with a higher priority that holds the room, and that another node could run.
    [[nodiscard]] const job::Spec* movable_rival(const access::Grant& grant) {
        const auto own = placement::effective_priority(view_, spec_);
        for (const auto& [name, known] : view_.jobs) {
            const auto replicas = occupancy_.replicas(holder_, name);
            if (replicas == 0 || !known.spec || !grant.covers_job(name)) continue;
            const job::Spec& rival = *known.spec;
            const auto has_room = [&](const NodeId& node) {
                return !occupancy_.objection(node, rival);
            };
            if (placement::effective_priority(view_, rival) > own &&
                placement::rebalance_obstacle(view_, rival).empty() &&
                fits_without(rival, replicas) && std::ranges::any_of(others_, has_room))
                return &rival;
        }
        return nullptr;
    }

    [[nodiscard]] bool does_rebalance_help(const job::Spec& rival) {
        const auto moves = placement::plan_rebalance(view_, {rival.name}).moves;
        const auto leaving = std::ranges::count(moves, holder_, &placement::PlannedMove::from);
        return fits_without(rival, static_cast<std::uint32_t>(leaving));
    }

    [[nodiscard]] std::optional<NodeId> target_for(const job::VolumeId& volume) const {
        const auto group = placement::group_around(view_, holder_, volume);
        // A replica that is queued on its own node gains nothing by waiting for other tasks.
        const bool is_queued = !occupancy_.objection(holder_, spec_, placement::Headroom::Eventual);
        for (const auto room : {placement::Headroom::Free, placement::Headroom::Eventual}) {
            if (is_queued && room != placement::Headroom::Free) break;
            const auto found = std::ranges::find_if(others_, [&](const NodeId& node) {
                // The first test spares the costly second one on most nodes.
                return !occupancy_.objection(node, spec_, room) &&
                       placement::obstacle_for_group(view_, node, group, room).empty();
            });
            if (found != others_.end()) return *found;
        }
        return std::nullopt;
    }

    ClusterView cluster_;
    const placement::View& view_;
    const job::Spec& spec_;
    NodeId holder_;
    placement::Occupancy occupancy_;
    std::vector<NodeId> others_;
};

}  // namespace

void add_room_advice(const ClusterView& cluster, const access::Grant& grant,
                     api::Explanation& explanation) {
    const auto& view = cluster.view();
    const job::Spec& spec = *view.spec(explanation.name);
    if (spec.global) return;
    for (api::Pending& pending : explanation.pending) {
        const auto volumes =
            job::volumes_of(spec.container.mounts, static_cast<std::uint32_t>(pending.index));
        const auto holder = volumes.empty() ? std::nullopt : view.holder(volumes.front());
        const bool has_other_cause = pending.sentence.code.cause == Cause::VolumeUnavailable ||
                                     pending.sentence.code.cause == Cause::TakeoverPending;
        if (!holder || has_other_cause || placement::nodes_with_facts(view, holder).empty())
            continue;
        RoomAdvice advice{cluster, spec, *holder};
        if (!advice.is_holder_full()) return;
        const auto commands = advice.commands(volumes.front(), grant);
        if (commands.empty()) return;
        const auto text = fmt::format("{}its volume keeps it on {}; to make it start, run {}",
                                      pending.sentence.empty() ? "" : "; ",
                                      display_name(cluster, *holder), join(commands, " or "));
        pending.sentence = pending.sentence + own_words(text);
        return;
    }
}

}  // namespace shoal::host
