// What the coordinator has to do for a job: which slots have no replica, and which replicas have to
// be replaced because the job has changed or no longer wants them where they are.
#include "node/base/cause.h"
#include "node/base/mutant.h"
#include "node/base/rendezvous.h"
#include "placement/coordinator/coordinator.h"
#include "placement/coordinator/preemption.h"
#include "placement/coordinator/running_dependents.h"
#include "placement/coordinator/turns.h"
#include "placement/rules/batch.h"
#include "placement/rules/canary.h"
#include "placement/rules/cordon.h"
#include "placement/rules/older_nodes.h"
#include "placement/rules/ordered_start.h"
#include "placement/rules/reload_rules.h"
#include "placement/rules/room/precedence.h"
#include "placement/rules/run_rules.h"
#include "placement/rules/slots.h"
#include "placement/rules/upkeep.h"
#include "placement/rules/waiting.h"

#include <algorithm>
#include <tuple>
#include <utility>

namespace shoal::placement {
namespace {

// A round of bids is about one template. If slots need different ones, these take turns.
std::vector<Need> of_one_template(std::vector<Need> needs, std::uint32_t rounds_in_vain) {
    const bool fallback = rounds_in_vain % 2 == 0;
    const auto is_other = [&](const Need& need) { return need.fallback != fallback; };
    if (!std::all_of(needs.begin(), needs.end(), is_other)) std::erase_if(needs, is_other);
    return needs;
}

// Canaries that wait for other jobs do not hold up the old replicas that are needed.
void add_canaries(const View& view, const job::Spec& spec, const std::vector<Need>& canaries,
                  std::vector<Need>& needs) {
    if (canaries.empty() || (!needs.empty() && waits_for(view, spec))) return;
    needs.insert(needs.end(), canaries.begin(), canaries.end());
}

std::optional<Need> reload_of(const Due& due, ReloadDecision decision) {
    if (decision == ReloadDecision::Wait) return std::nullopt;
    return Need{.index = due.index,
                .replaces = Replaces{due.old.node, due.old.claim.epoch, ReplaceKind::Moved},
                .reload = true};
}

// How a slot has ended, given one more of its claims. A completion stays.
std::optional<ClaimState> end_with(std::optional<ClaimState> known, const Claim& claim,
                                   const job::Spec& spec, const job::Spec& next) {
    const bool ends =
        is_over(claim, next) || (claim.state == ClaimState::Complete && is_over(claim, spec));
    return ends && known != ClaimState::Complete ? claim.state : known;
}

// A replica does not wait for a node that restarts if its volumes were taken over meanwhile.
Instant replica_lost_at(const View& view, Delays delays, const NodeId& node, const job::Spec& spec,
                        std::uint32_t index) {
    if (is_never_repeated(spec) || leaves_runs_to_others(view, spec)) return kNever;
    const auto is_elsewhere = [&](const VolumeId& id) {
        const auto holder = view.holder(id);
        return holder && *holder != node && view.volumes.at(id).at(*holder).promoted;
    };
    if (!view.is_present(node) &&
        std::ranges::any_of(volumes_of(spec.container.mounts, index), is_elsewhere)) {
        delays.announced_restart = delays.agent_down;
    }
    const Instant lost = lost_at(view, delays, node, spec);
    return lost == kNever || view.has_left(node) ? lost
                                                 : lost + replacement_lag(view, delays, spec);
}

// A task never runs twice at once, so a preempted one is placed again only when it has stopped.
bool is_preempted_task(const View& view, const job::Spec& spec, std::uint32_t index) {
    return work_class(spec) == WorkClass::Batch &&
           std::ranges::any_of(view.claims_at({spec.name, index}), [&](const auto& item) {
               return item.second.state == ClaimState::Draining &&
                      view.is_present(item.first.first) &&
                      item.second.detail_code.cause == Cause::Preempted;
           });
}

// A replica on an absent node cannot be stopped, and is replaced once it is lost. One that still
// waits for its predecessor would end at once, and its successor would start beside that one.
bool can_stop_first(const View& view, const Held& old) {
    return view.is_present(old.node) && !old.claim.waits_for_stop &&
           !is_being_vacated(view, old.claim.slot);
}

// A canary does not fill its slot. For the upkeep, neither does a new replica that is not healthy.
bool is_additional(const View& view, const job::Spec& spec, const RolloutRules& rules,
                   const NodeId& node, const Claim& claim) {
    return (claim.canary && spec.hold.canary != 0) ||
           (rules.upkeep && view.is_present(node) && is_untried(view, claim));
}

std::vector<WantedSlot> slots_to_keep_up(const View& view, const job::Spec& spec,
                                         std::vector<WantedSlot> slots) {
    std::erase_if(slots, [&](const auto& slot) { return !is_kept_up(view, spec, slot.index); });
    return slots;
}

// If the last good version finds no place, it takes turns with the release.
std::vector<Need> upkeep_first(std::vector<Need> upkeep, std::vector<Need> release,
                               std::uint32_t rounds_in_vain) {
    if (upkeep.empty() || (!release.empty() && rounds_in_vain % 2 == 1)) return release;
    return upkeep;
}

// Until when slots without any claim have to wait after a coordinator was lost: awards of the lost
// one may still be on their way, and its tickets have to expire first.
Instant takeover_at(const View& view, const job::Spec& spec, Duration wait) {
    const std::string& job = spec.name;
    const auto key = view.order_key(job);
    auto first = std::make_tuple(rendezvous_score(key, view.self), view.self);
    Instant lost{};
    for (const auto& [node, peer] : view.peers) {
        if (peer.standing == Standing::Left) continue;
        const auto score = std::make_tuple(rendezvous_score(key, node), node);
        if (score <= first || is_too_old(view, node, job)) continue;
        first = score;
        // As in run_placeable_at().
        const Instant since = is_never_repeated(spec) ? peer.since : peer.steady_since;
        lost = present(peer.standing) ? Instant{} : since;
    }
    return lost == Instant{} ? lost : lost + wait;
}

}  // namespace

// Remembers that a template failed on a node. Each failed replica counts once, however often its
// claim is seen.
void Coordinator::note_failure(Instant now, const NodeId& node, const Claim& claim,
                               const job::Spec& spec) const {
    const bool counts = claim.state == ClaimState::Failed && !claim.of_node && is_of(claim, spec);
    // The exit code of a batch is the result of its work, and says nothing about the node.
    const bool is_result = job::is_batch(spec) && is_over(claim, spec);
    if (!counts || is_result || !view_.is_present(node)) return;
    Failures& failures = failed_on_[{spec.name, spec.template_gen, node}];
    Epoch& known = failures.known[claim.slot.index];
    if (claim.epoch <= known) return;
    known = claim.epoch;
    failures.until = now + config_.failed_node_backoff;
}

// True if a node has accepted the slot and its claim has not come yet. Older claims of the slot say
// nothing then.
bool Coordinator::is_on_its_way(std::uint32_t index, Survey& survey) {
    const auto taken = survey.job.accepted.find(index);
    if (taken == survey.job.accepted.end()) return false;
    survey.again = std::min(survey.again, taken->second.until);
    return true;
}

// Which of its claims says how a slot stands.
Coordinator::Holding Coordinator::holding_of(std::uint32_t index, Survey& survey) const {
    const Instant now = survey.now;
    const job::Spec& spec = survey.spec;
    const job::Spec& next = survey.spec_for(view_, index);
    Holding out;
    const JobView& known = view_.jobs.at(spec.name);
    std::tuple<bool, bool, Epoch> most{};  // is held, is current, epoch
    for (const auto& [key, claim] : view_.claims_at({spec.name, index})) {
        const NodeId& node = key.first;
        if (is_additional(view_, spec, survey.rules, node, claim)) {
            note_failure(now, node, claim, spec);
            continue;
        }
        out.end = end_with(out.end, claim, spec, next);
        note_failure(now, node, claim, next);
        if (!is_live(claim.state) || is_of_other_run(claim, spec)) continue;
        const Instant lost = replica_lost_at(view_, config_.delays, node, spec, index);
        const bool held = lost > now;
        if (held) survey.again = std::min(survey.again, lost);
        // A replica on a lost node does not count if an older one still runs.
        const bool is_current = survey.rules.held || !View::is_outdated(known, claim);
        const auto weight = std::make_tuple(held, is_current, claim.epoch);
        if (out.claim == nullptr || weight > most) {
            out.claim = &claim;
            out.node = &node;
            most = weight;
        }
    }
    out.is_held = std::get<0>(most);
    out.is_current = std::get<1>(most);
    return out;
}

// Whether its volumes keep a slot from running anywhere now.
bool Coordinator::waits_for_volume(std::uint32_t index, Pins::Pin& pin, Survey& survey) const {
    if (pin.waits.empty()) return false;
    survey.job.waiting[index] = std::move(pin.waits);
    survey.again = std::min(survey.again, pins_.until(survey.now, survey.spec, index));
    return true;
}

// Whether awards of a former coordinator may still be on their way.
bool Coordinator::waits_for_takeover(Survey& survey) const {
    // The same for all slots, and not cheap.
    if (!survey.takeover) {
        survey.takeover = std::max(takeover_at(view_, survey.spec, config_.takeover_wait),
                                   run_placeable_at(view_, survey.spec));
    }
    if (*survey.takeover <= survey.now) return false;
    survey.again = std::min(survey.again, *survey.takeover);
    return true;
}

// A slot that nobody runs is missing, or has to wait.
void Coordinator::miss(const WantedSlot& slot, const Holding& holding, Survey& survey) const {
    const Instant now = survey.now;
    const job::Spec& spec = survey.spec_for(view_, slot.index);
    if ((survey.rules.pace.stop_first && is_being_vacated(view_, {spec.name, slot.index})) ||
        is_preempted_task(view_, spec, slot.index)) {
        ++survey.starting;
        return;
    }
    if (const auto lower = survey.first_unready;
        lower && *lower < slot.index && slot.index >= survey.job.placed_slots) {
        survey.job.waiting[slot.index] =
            shown(view_, spec, *lower) + " to be healthy (ordered start)";
        return;
    }
    if (holding.claim == nullptr && waits_for_takeover(survey)) return;
    auto pin = pins_.of(now, spec, slot.index);
    if (waits_for_volume(slot.index, pin, survey)) {
        survey.lacks_volume = true;
        if (spec.on_volume_loss == OnVolumeLoss::Recreate) {
            survey.again = std::min(survey.again, now + config_.retry_max / 5);
        }
        return;
    }
    Need need{.index = slot.index,
              .only = slot.node ? slot.node : pin.only,
              .fallback = &spec != &survey.spec};
    if (holding.claim != nullptr) {
        need.replaces = Replaces{*holding.node, holding.claim->epoch, ReplaceKind::PresumedLost};
        const SlotId id{spec.name, slot.index};
        if (waits_for_turn(now, id, *holding.node, survey.job, survey.again)) {
            survey.slowed = true;
            return;
        }
    }
    survey.missing.push_back(need);
}

// Whether a replica has to move because its job does not want it where it is. A replica whose
// volume is there stays, and so does one that runs once.
bool Coordinator::is_to_move(const Holding& holding, Survey& survey) const {
    const NodeId& node = *holding.node;
    const std::uint32_t index = holding.claim->slot.index;
    const auto wrong = out_of_place_at(view_, survey.spec, node, survey.beside[node]++);
    const auto facts = view_.facts.find(node);
    if (wrong.empty() && holding.is_current && !survey.spec.global && view_.is_present(node) &&
        facts != view_.facts.end() && !holds_all(survey.spec.constraints, facts->second)) {
        survey.job.staying[index] = " stays on " + view_.name_of(node) +
                                    ", which its constraints exclude: it would run twice";
    }
    if (wrong.empty() || !holding.is_current) return !wrong.empty();
    const auto pin = pins_.of(survey.now, survey.spec, index);
    if (pin.only != node) return true;
    survey.job.staying[index] =
        " stays on " + view_.name_of(node) + ", which " + wrong + ": " + pin.why;
    return false;
}

// Says so if a replica keeps its slot although its agent is away for longer than a restart takes.
void Coordinator::tell_unseen(const Holding& holding, Survey& survey) const {
    const auto peer = view_.peers.find(*holding.node);
    if (peer == view_.peers.end()) return;
    const PeerView& away = peer->second;
    if (!may_run_unseen(view_, away.standing, survey.spec)) return;
    const Instant missed =
        away.since + delay_of(config_.delays, Standing::AgentDown, away.announced, 0);
    if (missed > survey.now) {
        survey.again = std::min(survey.again, missed);
        return;
    }
    survey.job.staying[holding.claim->slot.index] =
        " may still run on " + view_.name_of(*holding.node) +
        ", whose agent is down, so no replacement starts yet: start that agent, or forget the node "
        "(shoal node forget)";
}

// The slot has a replica on a node that is there, or may be. Does it run the job's present
// template, and where the job wants it?
void Coordinator::look_at(const Holding& holding, Survey& survey) const {
    const Claim& claim = *holding.claim;
    const bool moves = is_to_move(holding, survey) || move_target(view_, *holding.node, claim);
    // The successor of a replica that is preparing would start beside that one's predecessor.
    if (is_reloading(claim) || claim.detail_code.cause == Cause::Preparing) {
        ++survey.starting;
    } else if (!holding.is_current || moves) {
        const auto facts = view_.facts.find(*holding.node);
        const bool may_stay =
            !holding.is_current && (facts == view_.facts.end() ||
                                    is_meant(view_, survey.spec, *holding.node, facts->second));
        const bool is_retry = survey.rules.tolerates && has_failed(survey.spec, claim.slot.index);
        survey.due.push_back({claim.slot.index, {*holding.node, claim}, may_stay, is_retry});
    } else if (claim.state != ClaimState::Healthy) {
        if (claim.stumbled.empty() || !survey.rules.tolerates) ++survey.starting;
    } else if (claim.on_trial) {
        ++survey.on_trial;
    }
    if (claim.slot.index < survey.rules.canaries) {
        const auto canary =
            canary_need(view_, config_.delays, {*holding.node, claim}, survey.now, survey.again);
        if (canary) survey.canaries.push_back(*canary);
    }
    tell_unseen(holding, survey);
}

void Coordinator::look_at(const WantedSlot& slot, Survey& survey) const {
    if (is_on_its_way(slot.index, survey)) {
        ++survey.starting;
        return;
    }
    const Holding holding = holding_of(slot.index, survey);
    if (holding.end) {
        // If an updated replica failed for good, the update stops: the others go on as they are.
        if (holding.end == ClaimState::Failed && !survey.rules.tolerates) ++survey.starting;
    } else if (holding.is_held) {
        look_at(holding, survey);
    } else {
        miss(slot, holding, survey);
    }
}

// Whether the missing replicas have found no place for so long that an update of the others no
// longer waits for them. If the update itself failed for them, it does wait. Also true if none is
// missing.
bool Coordinator::is_in_vain(const job::Spec& spec, const Job& job,
                             const std::vector<Need>& missing) const {
    if (missing.empty()) return true;
    return job.failures >= config_.patience && job.change_next &&
           !SHOAL_MUTANT(UpdateTheWholeOnly) &&
           std::none_of(missing.begin(), missing.end(),
                        [&](const Need& need) { return has_failed(spec, need.index); });
}

std::vector<Need> Coordinator::needs(Instant now, const job::Spec& spec, Job& job,
                                     Instant& again) const {
    std::set<std::uint32_t> open;
    for (const auto& [request, award] : job.awards) {
        for (const AwardedSlot& slot : award.award.slots) {
            open.insert(slot.index);
        }
    }
    std::erase_if(job.accepted, [&](const auto& item) {
        const auto& [index, taken] = item;
        return taken.until <= now || view_.highest_epoch({spec.name, index}) >= taken.epoch;
    });
    const auto wanted = wanted_slots(view_, spec);
    const auto admitted = admitted_slots(view_, spec, wanted);
    const auto needs_under = [&](const RolloutRules& rules, const std::vector<WantedSlot>& slots) {
        Survey survey{.now = now,
                      .spec = spec,
                      .job = job,
                      .starting = open.size(),
                      .rules = rules,
                      .first_unready = first_unready_slot(view_, spec)};
        job.waiting.clear();
        job.staying.clear();
        for (const WantedSlot& slot : slots) {
            if (!open.contains(slot.index)) look_at(slot, survey);
        }
        if (survey.missing.empty()) job.not_placed.clear();
        if (survey.due.empty() && survey.canaries.empty()) job.not_changed.clear();
        auto changes = changes_of(survey, wanted.size());
        if (!changes.empty()) survey.missing = std::move(changes);
        add_canaries(view_, spec, survey.canaries, survey.missing);
        allow_preemption(view_, spec, job.failures, !open.empty() || !job.accepted.empty(),
                         survey.missing);
        again = std::min(again, survey.again);
        if (const Instant until = job.places.awaits_room_until(config_.room_wait); until > now)
            again = std::min(again, until);
        return of_one_template(std::move(survey.missing), job.failures);
    };
    RolloutRules usual = rollout_rules(view_, spec);
    usual.held |= !failed_partner(view_, spec).empty();
    if (!usual.held && waits_with_fallback(view_, spec)) {
        auto upkeep = needs_under(RolloutRules{.pace = usual.pace, .held = true}, admitted);
        if (!upkeep.empty()) return upkeep;
    }
    if (usual.held || !needs_upkeep(view_, spec)) return needs_under(usual, admitted);
    // The second survey decides which explanations remain.
    const auto explanations = std::pair{job.not_placed, job.not_changed};
    auto upkeep = needs_under({.pace = usual.pace, .held = true, .upkeep = true},
                              slots_to_keep_up(view_, spec, admitted));
    std::tie(job.not_placed, job.not_changed) = explanations;
    return upkeep_first(std::move(upkeep), needs_under(usual, admitted), job.failures);
}

std::vector<Need> Coordinator::changes_of(Survey& survey, std::size_t slots) const {
    if (survey.rules.halted) return {};
    std::erase_if(survey.due, [&](const Due& due) {
        return survey.rules.upkeep && !is_being_drained(view_, due.old.node);
    });
    hold_back_for_partners(survey);
    const Replacing job{survey.spec, survey.rules.held, survey.now, survey.job.held_for_runs};
    std::erase_if(survey.due, [&](const Due& due) {
        const auto run = awaited_dependent(view_, job, due);
        if (run.empty()) return false;
        survey.job.staying[due.index] = " is not replaced yet: it waits for " + run + " to finish";
        survey.again = std::min(survey.again, survey.now + kDependentsCheckEvery);
        return true;
    });
    const Progress progress{.slots = slots,
                            .under_way = survey.starting > 0,
                            .slowed = survey.slowed,
                            .has_gaps = !is_in_vain(survey.spec, survey.job, survey.missing),
                            .on_trial = survey.on_trial,
                            .starting = survey.starting,
                            .batch = survey.rules.pace.batch,
                            .descends = has_numbered_members(survey.spec)};
    const auto successor = [&](const Due& due) -> std::optional<Need> {
        const auto decision = decide_reload(view_, survey.spec, due.old);
        if (due.may_stay && decision != ReloadDecision::Replace) return reload_of(due, decision);
        const SlotId slot{survey.spec.name, due.index};
        if (waits_for_turn(survey.now, slot, due.old.node, survey.job, survey.again)) {
            return std::nullopt;
        }
        auto pin = pins_.of(survey.now, survey.spec, due.index);
        if (waits_for_volume(due.index, pin, survey)) return std::nullopt;
        if (survey.rules.pace.stop_first && !can_stop_first(view_, due.old)) return std::nullopt;
        return update_of(survey, due);
    };
    return next_changes(progress, std::move(survey.due), successor);
}

}  // namespace shoal::placement
