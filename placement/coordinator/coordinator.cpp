#include "placement/coordinator/coordinator.h"

#include "node/base/mutant.h"
#include "placement/model/routine_start.h"
#include "placement/rules/hooks/hook_jobs.h"
#include "placement/rules/ordered_start.h"
#include "placement/rules/reload_rules.h"
#include "placement/rules/room/precedence.h"
#include "placement/rules/run_rules.h"
#include "placement/rules/slots.h"
#include "placement/rules/waiting.h"

#include <algorithm>
#include <bit>
#include <utility>

namespace shoal::placement {
namespace {

// How many times the usual time a stand-in waits for an answer. In a large cluster, it may learn of
// a job before the first node does, and of the claims only later (model/routine_start.h).
int stand_in_patience(const View& view, const job::Spec& spec) {
    constexpr int kForRun = 15;
    constexpr int kInLargeCluster = 5;
    if (spec.run.time_ms != 0) return kForRun;
    return view.present_peers >= kLargeClusterPeers ? kInLargeCluster : 1;
}

}  // namespace

Coordinator::Coordinator(const View& view, const CoordinatorConfig& config, Random random)
    : view_(view), config_(config), random_(random), pins_(view_, config_) {}

Coordinator::~Coordinator() = default;

Instant Coordinator::Job::due() const {
    Instant next = look_at;
    if (round && !SHOAL_MUTANT(MissDeadlines)) {
        next = round->asked.empty() ? Instant{} : std::min(next, round->deadline);
    }
    for (const auto& [request, open] : awards) {
        next = std::min({next, open.resend_at, open.expires});
    }
    return next;
}

void Coordinator::wake(const std::string& job) {
    const auto current = view_.jobs.find(job);
    if (current == view_.jobs.end()) return;
    Job& changed = jobs_.change(job);
    const auto before = std::exchange(changed.known, current->second.spec);
    if (may_change_priorities(view_, before.get(), changed.known.get())) priorities_changed();
    changed.look_at = Instant{};
    changed.stood_down = std::min(changed.stood_down, 1U);
    if (SHOAL_MUTANT(MissDependents)) return;
    const auto wake_if_waiting = [&](const std::string& name) {
        const Job* other = jobs_.find(name);
        if (other != nullptr && other->waits) jobs_.change(name).look_at = Instant{};
    };
    std::ranges::for_each(sibling_hooks(view_, job), wake_if_waiting);
    const auto dependents = view_.dependents.find(job);
    if (dependents == view_.dependents.end()) return;
    for (const auto& name : dependents->second) {
        wake_if_waiting(name);
        // The later hooks of a service wait for the dependencies of the first one, too.
        const job::Spec* dependent = view_.spec(name);
        if (dependent != nullptr && job::is_hook(*dependent))
            std::ranges::for_each(sibling_hooks(view_, name), wake_if_waiting);
    }
}

void Coordinator::wake_all() {
    jobs_.change_all([](Job& job) {
        job.look_at = Instant{};
        job.stood_down = std::min(job.stood_down, 1U);
    });
}

void Coordinator::settled() {
    settled_ = true;
    wake_all();
}

Instant Coordinator::wakeup() const {
    return settled_ && !view_.excluded ? std::min(jobs_.next(), room_.due()) : kNever;
}

void Coordinator::run(Instant now, Effects& out) {
    if (!settled_ || view_.excluded) return;
    lined_up_ = false;
    if (room_.due() <= now) tell_of_room(now);
    auto due = jobs_.due(now);
    // After the loss of a node, the jobs that are asked for first get the room that is left.
    if (due.size() > 1 && view_.present_peers < view_.staying) sort_by_precedence(view_, due);
    for (const auto& name : due) {
        ++looks_;
        Job& job = jobs_.change(name);
        tend_awards(now, job, out);
        const job::Spec* spec = view_.spec(name);
        if (job.round && spec != nullptr &&
            (job.round->deadline <= now || job.round->asked.empty())) {
            clear(now, *spec, job, out);
        }
        if (job.look_at > now) continue;
        if (spec == nullptr) {
            drop(name);
        } else if (!consider(now, name, job, out)) {
            job.places.leave_all(name, out);
        }
    }
}

void Coordinator::drop(const std::string& name) {
    Job& job = jobs_.change(name);
    if (job.round) rounds_.erase(job.round->request);
    wake_from_rest(name, job);
    forget_failures(name, 0);
    jobs_.erase(name);
}

// ---- who acts

// The first acts. The second and third ask those above and act if none of them answers.
bool Coordinator::may_act(Instant now, const std::string& name, Job& job, Effects& out) {
    job.rank.refresh(view_, name);
    if (job.rank.is_first()) {
        job.status_request = 0;  // An earlier silence says nothing about a node that returns.
        return true;
    }
    // A stand-in beside a first node that is only slow would start a run twice.
    const job::Spec& spec = *view_.spec(name);
    if (!job.rank.is_first_or_stand_in() ||
        (is_never_repeated(spec) && !SHOAL_MUTANT(StandInStartsRuns))) {
        job.look_at = kNever;
        return false;
    }
    if (const Instant until = stands_down_until(job); now < until) {
        job.look_at = until;
        return false;
    }
    const bool is_new = job.status_request == 0;
    if (is_new) {
        job.status_request = ++last_request_;
        job.status_deadline = now + config_.rank_answer * stand_in_patience(view_, spec);
    }
    const bool acts = job.status_deadline <= now;
    // A stand-in keeps asking, or it would place the rest of a batch beside a node that is back.
    if (is_new || acts) {
        for (const NodeId& above : job.rank.above()) {
            out.push_back(Send{above, StatusRequest{job.status_request, name}});
        }
    }
    if (!acts) job.look_at = job.status_deadline;
    return acts;
}

void Coordinator::hear(Instant /*now*/, NodeId from, const StatusRequest& asked,
                       Effects& out) const {
    const bool looks_after = settled_ && view_.spec(asked.job) != nullptr;
    out.push_back(Send{from, Status{asked.request, asked.job, looks_after}});
}

void Coordinator::hear(Instant now, NodeId from, const Status& answer) {
    if (!answer.settled || jobs_.find(answer.job) == nullptr) return;
    Job& job = jobs_.change(answer.job);
    if (job.status_request == 0 || job.status_request != answer.request) return;
    const auto& above = job.rank.above();
    if (std::find(above.begin(), above.end(), from) == above.end()) return;
    job.status_request = 0;
    job.stood_down_at = now;
    ++job.stood_down;
    job.look_at = stands_down_until(job);
}

// Until when this node leaves the job to one that ranks higher. The time doubles as long as nothing
// changes: if the other node goes, this one hears of it. With many jobs it doubles more often, so
// that the rate of questions stays about the same.
Instant Coordinator::stands_down_until(const Job& job) const {
    constexpr std::uint32_t kDoublings = 5;
    constexpr std::size_t kFewJobs = 128;
    if (job.stood_down == 0) return Instant{};
    const auto more = static_cast<std::uint32_t>(std::bit_width(jobs_.all().size() / kFewJobs));
    const auto times = std::uint32_t{1} << std::min(job.stood_down - 1, kDoublings + more);
    return job.stood_down_at + config_.stand_down * times;
}

// ---- what is to be done

// Whether the jobs that this one comes after are far enough. If not, the job is looked at again
// whenever one of them changes.
bool Coordinator::may_begin(const job::Spec& spec, Job& job, Effects& out) const {
    auto reason = waits_for(view_, spec);
    // The last good template is placed while the one in force may still wait.
    job.waits = reason.has_value() || &spec != view_.spec(spec.name);
    if (!reason || SHOAL_MUTANT(IgnoreOrder)) return true;
    job.rank.refresh(view_, spec.name);
    if (job.rank.is_first()) say_missing(spec, job, std::move(*reason), out);
    return false;
}

bool Coordinator::consider(Instant now, const std::string& name, Job& job, Effects& out) {
    const job::Spec& spec = *view_.spec(name);
    job.look_at = kNever;
    job.placed_slots = count_placed_slots(view_, spec, job.placed_slots);
    if (job.round) return true;
    // Enough nodes rank higher than this one, so one of them will act; any change of the roster
    // wakes the job again. The exception: if this node coordinated the job before and said that
    // something is missing, it has to take that back once it is no longer true.
    job.rank.refresh(view_, name);
    if (!job.rank.is_first_or_stand_in() && job.sentence.empty()) return false;
    // The job has changed, so earlier rounds in vain say nothing of it.
    const std::uint64_t gen = view_.jobs.at(name).gen;
    const bool has_other_template =
        std::exchange(job.template_gen, spec.template_gen) != spec.template_gen;
    if (has_other_template) job.held_for_runs = kNever;
    if (std::exchange(job.gen, gen) != gen || has_other_template) {
        job.failures = 0;
        job.gathers_until = kNever;
        wake_from_rest(name, job);
    }
    line_up(now);
    Instant again = kNever;
    const auto missing = needs(now, spec, job, again);
    job.look_at = again;
    if (missing.empty()) {
        wake_from_rest(name, job);
        job.waits = false;
        job.failures = 0;
        job.status_request = 0;
        tell_waiting(name, spec, job, out);
        return false;
    }
    const job::Spec& to_place = spec_to_place(view_, name, missing);
    if (!may_begin(to_place, job, out)) return false;
    if (!may_act(now, name, job, out)) {
        job.look_at = std::min(job.look_at, again);
        return false;
    }
    if (has_reloads(missing)) {  // A reload needs no bids. Replacements wait for the next batch.
        request_reloads(spec, missing, out);
        job.look_at = std::min(again, now + config_.award_resend);
        return false;
    }
    if (rests(now, job, missing)) {
        job.look_at = std::min(again, job.rest->until);
        return true;
    }
    solicit(now, to_place, job, missing, out);
    return true;
}

}  // namespace shoal::placement
