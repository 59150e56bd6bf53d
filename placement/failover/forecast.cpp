#include "placement/failover/forecast.h"

#include "node/job/pod.h"
#include "placement/coordinator/brake.h"
#include "placement/model/ledger.h"
#include "placement/rules/batch.h"
#include "placement/rules/copy_groups.h"
#include "placement/rules/copy_rules.h"
#include "placement/rules/implied.h"
#include "placement/rules/occupancy.h"
#include "placement/rules/pins.h"
#include "placement/rules/release_rules.h"
#include "placement/rules/room/group_room.h"
#include "placement/rules/room/precedence.h"
#include "placement/rules/room/queued_work.h"
#include "placement/rules/run_rules.h"
#include "placement/rules/slots.h"
#include "placement/rules/takeover.h"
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

void add_weakness(JobForecast& job, Weakness weakness) {
    if (std::ranges::count(job.weaknesses, weakness.fix, &Weakness::fix) == 0)
        job.weaknesses.push_back(std::move(weakness));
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

class Forecaster {
public:
    Forecaster(const View& view, const NodeLoss& loss)
        : before_(view),
          loss_(loss),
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
    struct Takeover {
        Instant at = kNever;
        NodeId standby{};
        Duration data_loss{};
        bool needs_gateway = false;
        std::optional<Weakness> staleness{};
    };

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
        auto nodes = survivors_;
        std::erase_if(nodes, [&](const NodeId& node) {
            return is_bound_elsewhere(before_, spec, {.index = slot.index}, node);
        });
        const auto room = occupancy_.find_room(nodes, spec, Preemption::None);
        if (room && !room->awaited.empty()) occupancy_.take(*room, spec);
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
        at = spec.global ? kNever : std::max(at, await_volumes(spec, index, only, job));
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
        occupancy_.take(*room, spec);
        for (const Occupant& victim : room->victims) {
            job.victims.insert(victim.id.slot.job);
            count_victim({before_.spec(victim.id.slot.job), room->node, at});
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

    void count_victim(const Stopped& victim) {
        if (job::is_batch(*victim.spec)) return;
        JobForecast& job = jobs_[victim.spec->name];
        if (job.remaining != 0) --job.remaining;
        ++job.preempted;
        stopped_.push_back(victim);
    }

    // Returns when the slot's volumes let it start, and sets `only` if they decide on its node.
    Instant await_volumes(const job::Spec& spec, std::uint32_t index, std::optional<NodeId>& only,
                          JobForecast& job) const {
        const auto volumes = volumes_of(spec.container.mounts, index);
        if (volumes.empty()) return loss_.now;
        if (const GroupRecord* group = copy_index(after_).group_at(loss_.node, volumes.front())) {
            if (const auto takeover = first_takeover(*group, job); takeover.at != kNever) {
                only = takeover.standby;
                job.fate = std::max(job.fate, Fate::TakesOver);
                job.data_loss = std::max(job.data_loss, takeover.data_loss);
                job.needs_gateway = takeover.needs_gateway;
                if (takeover.staleness) job.stale_standby = takeover.staleness;
                return takeover.at;
            }
        }
        const Pins pins{after_, config_};
        Instant at = lost_at(after_, config_.delays, loss_.node, spec);
        while (at != kNever && !pins.of(at, spec, index).waits.empty()) {
            at = pins.until(at, spec, index);
        }
        if (at != kNever) job.fate = std::max(job.fate, Fate::StartsEmpty);
        if (at == kNever || !may_recreate(after_, spec, volumes.front()))
            explain_volumes(spec, volumes, job);
        return at;
    }

    Takeover first_takeover(const GroupRecord& group, JobForecast& job) const {
        using std::chrono::milliseconds;
        if (auto crowded = crowded_standby(before_, group))
            job.crowded_standby = std::move(crowded);
        Takeover first;
        for (const NodeId& node : survivors_) {
            const CopyRecord* copy = copy_index(after_).standby_at(node, group);
            if (copy == nullptr) continue;
            const Duration age = time_until(loss_.wall, copy->as_of, UINT32_MAX);
            const auto verdict = judge_takeover(
                after_, node, *copy, StandbyObservations{loss_.now, loss_.wall, loss_.now - age});
            if (!verdict.obstacle.empty()) explain_refusal(node, group, verdict, job);
            if (!verdict.is_expected()) continue;
            const Instant at = verdict.delay_begins() + takeover_delay(after_, *copy, verdict);
            if (at >= first.at) continue;
            const auto round =
                round_interval(group.options, copy->pause_ms) + milliseconds{copy->took_ms};
            first = {at, node, std::max(age, round), verdict.needs_gateway,
                     stale_standby(before_, group, {node, copy}, loss_.wall)};
        }
        return first;
    }

    void explain_refusal(const NodeId& standby, const GroupRecord& group,
                         const TakeoverVerdict& verdict, JobForecast& job) const {
        if (verdict.lacks_witnesses) return add_weakness(job, without_witness(before_));
        const auto volumes = ids_of(group.volumes);
        if (obstacle_for_group(after_, standby, volumes).empty()) {
            return add_weakness(job, {"standby-not-ready", verdict.obstacle,
                                      "shoal volume sync " + to_string(volumes.front())});
        }
        Occupancy occupancy = occupancy_;
        for (const auto& [spec, index] : replicas_needing_room(before_, volumes)) {
            if (const auto reason = occupancy.objection(standby, *spec, Headroom::Eventual))
                return add_weakness(job, declined_by(before_, standby, *spec, *reason));
            occupancy.add(standby, spec->name, reserved(*spec));
        }
        add_weakness(job, {"mount", verdict.obstacle, "mount directories that do not overlap"});
    }

    // A round helps only if some node is eligible for a standby, and none has a complete copy.
    [[nodiscard]] Weakness missing_standby(const VolumeId& volume, bool has_absent_copy) const {
        const auto name = to_string(volume);
        auto out = too_few_nodes("standby-not-ready",
                                 "no other running node has a complete copy of " + name, before_);
        const GroupRecord* group = copy_index(before_).group_at(loss_.node, volume);
        if (group != nullptr && group->standbys.empty() && !group->shortage.empty()) {
            out.detail += ": " + group->shortage;
        } else if (!has_absent_copy) {
            out.fix = "shoal volume sync " + name;
        }
        return out;
    }

    // Names the settings and the copy that an automatic takeover still lacks.
    void explain_volumes(const job::Spec& spec, const std::vector<VolumeId>& volumes,
                         JobForecast& job) const {
        const auto is_excluded = [&](const VolumeId& id) {
            return std::ranges::count(spec.standby.exclude, id.name) != 0;
        };
        if (std::ranges::all_of(volumes, is_excluded))
            return add_weakness(job, never_copied(before_, spec.name, volumes.front()));
        const auto group = group_around(before_, loss_.node, volumes.front());
        const auto options = standby_options(before_, group);
        auto standbys = usable_copies(after_, volumes.front());
        std::erase_if(standbys, [](const auto& copy) { return copy->state != CopyState::Standby; });
        const bool is_copied = std::ranges::any_of(
            standbys, [&](const auto& copy) { return after_.is_present(copy.node); });
        if (options.copies == 0) {
            add_weakness(job, without_standby(spec));
        } else if (!wants_takeover(before_, group)) {
            add_weakness(job, {"manual-takeover", "its standby waits for 'shoal volume use'",
                               kAutomaticTakeover});
        } else if (!is_copied) {
            add_weakness(job, missing_standby(volumes.front(), !standbys.empty()));
        }
        if (loss_.verdict != Standing::Dead && !(options.unwitnessed && after_.members() == 2))
            add_weakness(job, without_witness(before_));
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

    // As with bids, a job's replicas spread out, and otherwise the fullest node wins. If all
    // decline, the advice is about the node that needs the fewest changes.
    std::optional<RoomFound> choose_room(const job::Spec& spec, std::vector<NodeId> nodes,
                                         Preemption scope, JobForecast& job) const {
        std::ranges::sort(nodes, {}, [&](const NodeId& node) {
            return std::tuple{occupancy_.replicas(node, spec.name), ~occupancy_.load(node), node};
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
    return Forecaster{view, loss}.forecast();
}

}  // namespace shoal::placement
