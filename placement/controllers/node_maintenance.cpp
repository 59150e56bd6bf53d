#include "placement/controllers/node_maintenance.h"

#include "node/base/mutant.h"
#include "node/base/utf8.h"
#include "placement/model/copy_index.h"
#include "placement/rules/address_status.h"
#include "placement/rules/drain_status.h"

#include <algorithm>
#include <cstdint>
#include <utility>

namespace shoal::placement {
namespace {

constexpr Duration kDepartureCheckEvery = std::chrono::milliseconds{100};

constexpr std::uint64_t kDrainDeadlineMaxMs = 365ULL * 24 * 60 * 60 * 1000;

bool has_open_peer(const View& view) {
    return std::any_of(view.facts.begin(), view.facts.end(), [&](const auto& item) {
        return item.first != view.self && accepts_replicas(view, item.first);
    });
}

// The target installs a group that is transferred, also without this node.
bool has_group_with_standby(const View& view) {
    return !view.excluded && view.members() > 1 &&
           std::ranges::any_of(copy_index(view).groups(), [&](const auto& item) {
               const auto& [key, group] = item;
               return key.second == view.self && group.phase <= GroupPhase::Sealed &&
                      (group.options.copies != 0 || group.move.active);
           });
}

}  // namespace

Result<void> check_labels(const LabelSettings& labels) {
    if (labels.set.size() > kNodeLabelsMax || labels.removed.size() > kNodeLabelsMax) {
        return fail(Errc::TooLarge,
                    "at most " + std::to_string(kNodeLabelsMax) + " labels can be set on a node");
    }
    const auto is_bad_key = [](const std::string& key) {
        return key.empty() || key.size() > kNodeLabelKeyMax || !is_utf8(key) ||
               key.find('=') != std::string::npos;
    };
    const auto has_bad_key = [&](const auto& label) { return is_bad_key(label.first); };
    if (std::any_of(labels.set.begin(), labels.set.end(), has_bad_key) ||
        std::any_of(labels.removed.begin(), labels.removed.end(), is_bad_key)) {
        return fail(Errc::Malformed, "the key of a label must have 1 to " +
                                         std::to_string(kNodeLabelKeyMax) +
                                         " bytes of UTF-8, without '='");
    }
    const auto bad = std::find_if(labels.set.begin(), labels.set.end(), [](const auto& label) {
        return label.second.size() > kNodeLabelValueMax || !is_utf8(label.second);
    });
    if (bad == labels.set.end()) return {};
    return fail(Errc::Malformed, "the value of label '" + bad->first + "' must have at most " +
                                     std::to_string(kNodeLabelValueMax) + " bytes of UTF-8");
}

std::map<std::string, std::string> with_overrides(std::map<std::string, std::string> labels,
                                                  const LabelSettings& overrides) {
    for (const auto& key : overrides.removed) {
        labels.erase(key);
    }
    for (const auto& [key, value] : overrides.set) {
        labels[key] = value;
    }
    return labels;
}

void NodeMaintenance::start(Instant now, WallTime wall, NodeSettings stored) {
    settings_.move = stored.move;
    apply(now, wall, std::move(stored));
    if (SHOAL_MUTANT(ForgetCordon)) state_.mode = NodeMode::Open;
    changed_ = false;
}

void NodeMaintenance::apply(Instant now, WallTime wall, NodeSettings settings) {
    if (settings == settings_) return;
    if (settings.mode != settings_.mode) {
        const ModeSetting& mode = settings.mode;
        const bool evicts = mode.value == NodeMode::Drained && mode.deadline.has_value();
        // The wall clock is read only here, so a later step of it does not move the deadline.
        const Instant deadline =
            evicts ? now + time_until(*mode.deadline, wall, kDrainDeadlineMaxMs) : kNever;
        state_.mode = mode.value;
        state_.moves_all_volumes = mode.value == NodeMode::Drained && mode.moves_all_volumes;
        state_.evicting = deadline <= now;
        evict_at_ = state_.evicting ? kNever : deadline;
    }
    if (settings.move != settings_.move) {
        state_.move = settings.move;
        move_expires_at_ = settings.move ? now + kMoveExpiresAfter : kNever;
    }
    settings_ = std::move(settings);
    changed_ = true;
}

void NodeMaintenance::depart(Instant now, Duration limit, bool awaits_volumes) {
    changed_ = true;
    awaits_volumes_ = awaits_volumes;
    if (check_at_ != kNever) return;
    state_.departure = Departure::Announced;
    check_at_ = now;
    moves_from_ = now + kAnnounceFor;
    depart_by_ = now + limit;
}

Departure NodeMaintenance::next_phase(Instant now, const View& view) const {
    const bool hands_over = has_address_to_hand_over(view, view.self);
    const bool moves_replicas = has_open_peer(view);
    const bool has_volumes = awaits_volumes_ && has_group_with_standby(view);
    if (!has_volumes && (now >= depart_by_ || (!moves_replicas && !hands_over)))
        return Departure::Finished;
    if (now < moves_from_) return Departure::Announced;
    if (hands_over || has_volumes) return Departure::Moving;
    const auto may_still_move = [](const RemainingReplica& replica) {
        return replica.state <= DrainState::Pending;
    };
    return std::ranges::any_of(drain_status(view, view.self), may_still_move) ? Departure::Moving
                                                                              : Departure::Finished;
}

void NodeMaintenance::rebalance(Instant now, RebalanceContext context) {
    context.may_move = context.may_move && !state_.move;
    if (rebalancer_.advance(now, context)) changed_ = true;
}

bool NodeMaintenance::advance(Instant now, const View& view) {
    if (evict_at_ <= now) {
        evict_at_ = kNever;
        state_.evicting = changed_ = true;
    }
    if (move_expires_at_ <= now) {
        move_expires_at_ = kNever;
        state_.move.reset();
        changed_ = true;
    }
    if (check_at_ <= now) {
        const Departure phase = next_phase(now, view);
        if (std::exchange(state_.departure, phase) != phase) changed_ = true;
        check_at_ = phase == Departure::Finished ? kNever : now + kDepartureCheckEvery;
    }
    return std::exchange(changed_, false);
}

Instant NodeMaintenance::wakeup() const {
    return std::min({evict_at_, move_expires_at_, check_at_, rebalancer_.wakeup()});
}

Instant NodeMaintenance::runs_end_at() const {
    if (state_.departure != Departure::Moving) return kNever;
    return moves_from_ + (depart_by_ - moves_from_) / 2;
}

NodeFacts NodeMaintenance::applied_to(NodeFacts configured) const {
    configured.labels = with_overrides(std::move(configured.labels), settings_.labels);
    configured.availability = state_;
    if (!state_.move) configured.availability.move = rebalancer_.move();
    return configured;
}

}  // namespace shoal::placement
