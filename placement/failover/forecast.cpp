#include "placement/failover/forecast.h"

#include "node/job/pod.h"
#include "placement/coordinator/brake.h"
#include "placement/failover/volume_outlook.h"
#include "placement/model/ledger.h"
#include "placement/rules/batch.h"
#include "placement/rules/copy_groups.h"
#include "placement/rules/hooks/hook_data.h"
#include "placement/rules/occupancy.h"
#include "placement/rules/pins.h"
#include "placement/rules/release_rules.h"
#include "placement/rules/room/precedence.h"
#include "placement/rules/room/queued_work.h"
#include "placement/rules/run_rules.h"
#include "placement/rules/slots.h"
#include "placement/rules/upkeep.h"
#include "placement/rules/waiting.h"

#include <algorithm>
#include <tuple>
#include <utility>

namespace shoal::placement {
namespace {

// The view of a remaining member once it has reached its verdict.
View view_after(View view, const NodeLoss& loss) {
    view.unsynced = {};
    if (loss.node == view.self) {
        const auto next = std::ranges::find_if(
            view.peers, [](const auto& peer) { return present(peer.second.standing); });
        if (next == view.peers.end()) return view;
        view.self = next->first;
        view.peers.erase(next);
        view.peers.try_emplace(loss.node);
    }
    view.see(loss.now, PeerChanged{loss.node, loss.verdict});
    return view;
}

// When the brake will have given every replica of the silent nodes its turn.
Instant end_of_braking(const View& view, Instant now) {
    std::multimap<Instant, NodeId> silent;
    for (const auto& [node, peer] : view.peers) {
        if (peer.standing == Standing::Dead || peer.standing == Standing::Unreachable)
            silent.emplace(peer.since, node);
    }
    Brake brake;
    for (const auto& [since, node] : silent) {
        brake.lost(since, node, view.members());
    }
    std::size_t slots = 0;
    for (const auto& [slot, claims] : view.claims) {
        for (const auto& [owner, claim] : claims) {
            if (is_live(claim.state) && brake.is_lost(owner.first)) ++slots;
        }
    }
    for (std::size_t done = 0; done < slots && brake.holds(now); done += Brake::each_turn(slots)) {
        now = brake.next_turn(now);
    }
    return now;
}

const job::Spec& replacement_of(const View& view, const SlotId& slot) {
    const job::Spec& spec = *view.spec(slot.job);
    const bool is_held = rollout_rules(view, spec).held || waits_with_fallback(view, spec) ||
                         (needs_upkeep(view, spec) && is_kept_up(view, spec, slot.index));
    return is_held ? held_template(view, spec, slot.index) : spec;
}

bool is_plain_batch(const job::Spec& spec) {
    return job::is_batch(spec) && work_class(spec) == WorkClass::Batch;
}

// The lower key gets room first.
using TurnAfterLoss = std::tuple<std::int64_t, decltype(Precedence{}.key())>;

TurnAfterLoss turn_after_loss(const View& view, const job::Spec& spec, std::uint32_t index) {
    Precedence precedence = precedence_of(view, spec);
    if (standby_options(view, volumes_of(spec.container.mounts, index)).copies != 0)
        precedence.hold = 0;
    return {-std::int64_t{precedence.priority}, precedence.key()};
}

// By the time of the failure, the batch's backlog or its next run may have taken the free room.
void add_coming_tasks(const View& view, const NodeLoss& loss, job::Spec spec,
                      Occupancy& occupancy) {
    // The next run has another ID, so the results of the last one do not count for it.
    if (!spec.schedule.empty() && !spec.run.in_progress) ++spec.run.time_ms;
    const auto fills_slot = [&](const auto& item) {
        return is_live(item.second.state) || !is_of_other_run(item.second, spec);
    };
    const CoordinatorConfig config;
    const Pins pins{view, config};
    auto slots = spec.schedule.empty() ? wanted_slots(view, spec) : slots_when_running(view, spec);
    for (const WantedSlot& slot : admitted_slots(view, spec, std::move(slots))) {
        if (std::ranges::any_of(view.claims_at({spec.name, slot.index}), fills_slot)) continue;
        const auto only = slot.node ? slot.node : pins.of(loss.now, spec, slot.index).only;
        auto nodes = nodes_with_facts(view, only);
        std::ranges::sort(nodes, {}, [&](const NodeId& node) {
            return std::tuple{occupancy.replicas(node, spec.name), node == loss.node, node};
        });
        if (const auto room = occupancy.find_room(nodes, spec, Preemption::None)) {
            occupancy.take(*room, spec);
        } else if (!only) {
            return;
        }
    }
}

bool is_forecast(const job::Spec* spec) {
    return spec != nullptr &&
           (!job::is_batch(*spec) || (is_plain_batch(*spec) && !is_never_repeated(*spec)));
}

// The fullest node wins a bid, unless the bid of another job takes its room at that moment.
enum class Packing : std::uint8_t { Fullest, Emptiest };

std::int64_t change_of_replicas(const std::map<std::string, JobForecast>& jobs) {
    std::int64_t out = 0;
    for (const auto& [name, job] : jobs) {
        out += std::int64_t{job.replaced} - job.lost - job.preempted;
    }
    return out;
}

class Forecaster {
public:
    Forecaster(const View& view, const NodeLoss& loss, Packing packing)
        : before_(view),
          loss_(loss),
          packing_(packing),
          after_(view_after(view, loss)),
          occupancy_(view),
          braked_until_(end_of_braking(after_, loss.now)) {
        for (const auto& [node, facts] : view.facts) {
            const bool stays = !facts.draining && facts.availability.departure == Departure::None;
            if (node != loss.node && view.is_present(node) && facts.runtime && stays)
                survivors_.push_back(node);
        }
        for (const auto& [name, known] : view.jobs) {
            if (known.spec && is_plain_batch(*known.spec))
                add_coming_tasks(view, loss, *known.spec, occupancy_);
        }
    }

    [[nodiscard]] std::map<std::string, JobForecast> forecast() {
        auto waiting = waiting_replicas();
        for (const auto& [turn, slot] : count_replicas()) {
            while (!waiting.empty() && waiting.begin()->first <= turn) {
                keep_room(waiting.extract(waiting.begin()).value().second);
            }
            JobForecast& job = jobs_[slot.job];
            ++job.lost;
            if (!replace(replacement_of(before_, slot), slot.index, job)) job.fate = Fate::Waits;
        }
        for (const auto& [turn, slot] : waiting) {
            const job::Spec& spec = *before_.spec(slot.job);
            if (!job::is_hook(spec)) follow_takeover(spec, slot.index);
        }
        follow_takeovers_with_hooks();
        for (const Stopped& victim : std::exchange(stopped_, {})) {
            replace_victim(victim);
        }
        std::erase_if(jobs_,
                      [&](const auto& job) { return job::is_batch(*before_.spec(job.first)); });
        for (auto& [name, job] : jobs_) {
            if (job.is_down()) {
                mark_dependents(name);
            } else if (job.fate != Fate::StartsEmpty && job.remaining + job.replaced > job.queued) {
                job.weaknesses.clear();
            }
            if (job.crowded_standby) add_weakness(job, *job.crowded_standby);
            if (job.stale_standby) add_weakness(job, *job.stale_standby);
        }
        std::erase_if(jobs_, [](const auto& job) {
            return job.second.lost + job.second.preempted == 0 && job.second.waits_for.empty();
        });
        return std::move(jobs_);
    }

private:
    // A replica of a service that is preempted.
    struct Stopped {
        const job::Spec* spec = nullptr;
        NodeId node{};
        Instant at{};
    };

    // Returns the lost slots, in the order in which they get room.
    std::set<std::pair<TurnAfterLoss, SlotId>> count_replicas() {
        std::set<std::pair<TurnAfterLoss, SlotId>> lost;
        for (const auto& [slot, claims] : before_.claims) {
            const job::Spec* spec = before_.spec(slot.job);
            if (!is_forecast(spec)) continue;
            for (const auto& [owner, claim] : claims) {
                if (!is_live(claim.state) || claim.canary) continue;
                if (owner.first == loss_.node) {
                    lost.emplace(turn_after_loss(after_, *spec, slot.index), slot);
                } else if (claim.state == ClaimState::Healthy && before_.is_present(owner.first)) {
                    ++jobs_[slot.job].remaining;
                }
            }
        }
        return lost;
    }

    // Returns the slots of services that have no replica now, in the order in which they get room.
    [[nodiscard]] std::set<std::pair<TurnAfterLoss, SlotId>> waiting_replicas() const {
        std::set<std::pair<TurnAfterLoss, SlotId>> out;
        for (const auto& [name, known] : before_.jobs) {
            if (!known.spec || known.spec->global || is_plain_batch(*known.spec)) continue;
            for (const WantedSlot& slot : unplaced_slots(before_, *known.spec, loss_.now)) {
                out.emplace(turn_after_loss(before_, *known.spec, slot.index),
                            SlotId{name, slot.index});
            }
        }
        return out;
    }

    // A node keeps its free room for a replica that is queued behind its tasks.
    void keep_room(const SlotId& slot) {
        const job::Spec& spec = *before_.spec(slot.job);
        if (!job::is_hook(spec) && follow_takeover(spec, slot.index)) return;
        auto nodes = survivors_;
        std::erase_if(nodes, [&](const NodeId& node) {
            return is_bound_elsewhere(before_, spec, {.index = slot.index}, node);
        });
        const auto room = occupancy_.find_room(nodes, spec, Preemption::None);
        if (room && !room->awaited.empty()) occupancy_.take(*room, spec);
    }

    // A replica that is not lost, because it waits or is a hook, still takes its room where a
    // standby takes over the service's volumes. Returns whether one does.
    bool follow_takeover(const job::Spec& spec, std::uint32_t index) {
        const job::Spec* service =
            job::is_hook(spec) ? before_.spec(job::service_of_hook(spec)) : &spec;
        if (service == nullptr) return false;
        JobForecast unreported;
        std::optional<NodeId> standby;
        const Instant at = await_volumes({before_, after_, loss_, survivors_, occupancy_}, *service,
                                         index, standby, unreported);
        if (!standby) return false;
        if (const auto room = occupancy_.find_room({*standby}, spec, Preemption::Any))
            occupy(*room, spec, at);
        return true;
    }

    // A hook runs where its service takes over if it waits, if it runs on the lost node, or if the
    // standby lacks its writes.
    void follow_takeovers_with_hooks() {
        const auto is_lost = [&](const auto& item) {
            return item.first.first == loss_.node && is_live(item.second.state);
        };
        for (const auto& [name, known] : before_.jobs) {
            if (!known.spec || !job::is_hook(*known.spec)) continue;
            const HookData data = judge_hook(before_, *known.spec).data;
            if (data == HookData::Uncopied || data == HookData::StandbyAbsent ||
                std::ranges::any_of(before_.claims_at({name, 0}), is_lost) ||
                !unplaced_slots(before_, *known.spec, loss_.now).empty())
                follow_takeover(*known.spec, 0);
        }
    }

    // Returns false if the replica waits. All that holds it back is reported, not only the first.
    bool replace(const job::Spec& spec, std::uint32_t index, JobForecast& job) {
        if (survivors_.empty()) {
            add_weakness(job,
                         too_few_nodes("no-other-node", "no other node runs containers", before_));
            return false;
        }
        Instant at = lost_at(after_, config_.delays, loss_.node, spec);
        if (at != kNever)
            at = std::max(braked_until_, at + replacement_lag(after_, config_.delays, spec));
        if (at == kNever && !spec.global) {
            add_weakness(job, {"on-partition-keep",
                               "it must not run twice, and no other node could confirm the failure",
                               "x-shoal: {on_partition: replace}"});
        }
        if (auto reason = waits_for(before_, spec)) {
            add_weakness(job, {"dependency", std::move(*reason), "shoal rollback " + spec.name});
            at = kNever;
        }
        std::optional<NodeId> only;
        at = spec.global
                 ? kNever
                 : std::max(at, await_volumes({before_, after_, loss_, survivors_, occupancy_},
                                              spec, index, only, job));
        // Beside a replica that may still run, a job preempts only for its first replica.
        const bool preempts = loss_.verdict == Standing::Dead || job.remaining + job.replaced == 0;
        return place(spec, only ? std::vector{*only} : survivors_,
                     preempts ? Preemption::Any : Preemption::None, at);
    }

    // A victim gets the room that all lost replicas have left.
    void replace_victim(const Stopped& victim) {
        const job::Spec& spec = *victim.spec;
        const bool stays = !volumes_of(spec.container.mounts, 0).empty();
        if (!place(spec, stays ? std::vector{victim.node} : survivors_, Preemption::None,
                   victim.at))
            jobs_[spec.name].fate = Fate::Waits;
    }

    bool place(const job::Spec& spec, const std::vector<NodeId>& nodes, Preemption scope,
               Instant at) {
        JobForecast& job = jobs_[spec.name];
        const auto room = choose_room(spec, nodes, scope, job);
        if (at == kNever || !room) return false;
        occupy(*room, spec, at);
        for (const Occupant& victim : room->victims) {
            job.victims.insert(victim.id.slot.job);
        }
        if (!room->awaited.empty()) {
            ++job.queued;
            job.awaited.insert(room->awaited.begin(), room->awaited.end());
            add_weakness(job, behind_batches(before_, room->node, spec, room->awaited));
        }
        const bool is_certain = nodes.size() == 1 && (job.replaced == 0 || job.to == room->node);
        job.to = is_certain ? std::optional{room->node} : std::nullopt;
        job.after = std::max(job.after, at - loss_.now);
        ++job.replaced;
        return true;
    }

    void occupy(const RoomFound& room, const job::Spec& spec, Instant at) {
        occupancy_.take(room, spec);
        for (const Occupant& victim : room.victims) {
            count_victim({before_.spec(victim.id.slot.job), room.node, at});
        }
    }

    void count_victim(const Stopped& victim) {
        if (job::is_batch(*victim.spec)) return;
        JobForecast& job = jobs_[victim.spec->name];
        if (job.remaining == 0 && job.replaced != 0) {
            // A hook comes last, so its victim may be a replacement.
            job.queued = std::min(job.queued, --job.replaced);
        } else {
            if (job.remaining != 0) --job.remaining;
            ++job.preempted;
        }
        stopped_.push_back(victim);
    }

    [[nodiscard]] std::optional<Reason> lasting_objection(const NodeId& node,
                                                          const job::Spec& spec) const {
        if (auto reason = occupancy_.objection(node, spec, Headroom::Eventual)) return reason;
        for (const auto& image : job::pod_images(spec.container)) {
            if (loss_.can_fetch(image, node)) continue;
            return Reason{
                Filter::Image, 0, 0,
                "can neither fetch nor pull the image " + image.substr(0, image.find('@'))};
        }
        return std::nullopt;
    }

    // As with bids, a job's replicas spread out, and otherwise the packing decides. If all
    // decline, the advice is about the node that needs the fewest changes.
    std::optional<RoomFound> choose_room(const job::Spec& spec, std::vector<NodeId> nodes,
                                         Preemption scope, JobForecast& job) const {
        std::ranges::sort(nodes, {}, [&](const NodeId& node) {
            const auto load = occupancy_.load(node);
            return std::tuple{occupancy_.replicas(node, spec.name),
                              packing_ == Packing::Fullest ? ~load : load, node};
        });
        auto able = nodes;
        std::erase_if(
            able, [&](const NodeId& node) { return lasting_objection(node, spec).has_value(); });
        if (auto room = occupancy_.find_room(able, spec, scope)) return room;
        const NodeId nearest = std::ranges::min(nodes, {}, [&](const NodeId& node) {
            return unfit_by_facts(before_, node, spec).size();
        });
        auto reason = lasting_objection(nearest, spec);
        if (!reason) reason = occupancy_.objection(nearest, spec);
        add_weakness(job, declined_by(before_, nearest, spec, reason.value_or(Reason{})));
        return std::nullopt;
    }

    // Placement replaces such jobs as usual, but they cannot work without the job that is down.
    void mark_dependents(const std::string& down) {
        const auto dependents = before_.dependents.find(down);
        if (dependents == before_.dependents.end()) return;
        const auto needs_it = [&](const After& after) {
            return after.job == down && after.required &&
                   after.condition != After::Condition::Complete;
        };
        for (const auto& name : dependents->second) {
            const auto job = jobs_.find(name);
            if (job == jobs_.end() || !job->second.waits_for.empty()) continue;
            if (std::ranges::none_of(before_.spec(name)->after, needs_it)) continue;
            job->second.waits_for = down;
            mark_dependents(name);
        }
    }

    const View& before_;
    const NodeLoss& loss_;
    Packing packing_;
    CoordinatorConfig config_{};
    View after_;
    Occupancy occupancy_;  // It includes the replacements so far.
    Instant braked_until_;
    std::vector<NodeId> survivors_;
    std::map<std::string, JobForecast> jobs_;
    std::vector<Stopped> stopped_;
};

}  // namespace

std::map<std::string, JobForecast> forecast_loss(const View& view, const NodeLoss& loss) {
    auto likely = Forecaster{view, loss, Packing::Fullest}.forecast();
    if (likely.size() < 2) return likely;
    auto possible = Forecaster{view, loss, Packing::Emptiest}.forecast();
    if (change_of_replicas(possible) < change_of_replicas(likely)) return possible;
    return likely;
}

}  // namespace shoal::placement
