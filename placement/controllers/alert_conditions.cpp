#include "placement/controllers/alert_conditions.h"

#include "node/base/mutant.h"
#include "node/job/one_off.h"
#include "placement/rules/address_status.h"
#include "placement/rules/defaults/cut_off.h"
#include "placement/rules/release_report.h"
#include "placement/rules/run_result.h"
#include "placement/rules/slots.h"
#include "placement/rules/state_export.h"

#include <algorithm>
#include <utility>

namespace shoal::placement {
namespace {

// Including this node.
std::uint32_t count_present_members(const View& view) {
    const auto others = std::count_if(view.peers.begin(), view.peers.end(), [](const auto& peer) {
        return present(peer.second.standing);
    });
    return static_cast<std::uint32_t>(others) + 1;
}

struct ReplicaTally {
    std::size_t wanted = 0;
    std::size_t available = 0;  // healthy, or completed
};

ReplicaTally tally_replicas(const View& view, const job::Spec& spec) {
    ReplicaTally out;
    for (const WantedSlot& slot : wanted_slots(view, spec)) {
        const auto& claims = view.claims_at({spec.name, slot.index});
        const auto is_available = [&](const auto& item) {
            const Claim& claim = item.second;
            return (claim.state == ClaimState::Healthy && view.is_present(item.first.first)) ||
                   (claim.state == ClaimState::Complete && is_over(claim, spec));
        };
        ++out.wanted;
        if (std::any_of(claims.begin(), claims.end(), is_available)) ++out.available;
    }
    return out;
}

std::string describe_tally(const ReplicaTally& tally) {
    if (tally.wanted == 0) return "it is stopped";
    return std::to_string(tally.available) + " of " + std::to_string(tally.wanted) +
           " replicas healthy";
}

Duration tolerated_absence(const View& view, const NodeId& node) {
    const auto facts = view.facts.find(node);
    if (facts != view.facts.end() && facts->second.availability.departure != Departure::None) {
        return kShutdownDownAfter;
    }
    const auto peer = view.peers.find(node);
    return peer != view.peers.end() && peer->second.announced ? kRestartDownAfter : kNodeDownAfter;
}

std::optional<Incident> run_incident(const View& view, const job::Spec& spec, const Note& note,
                                     AlertKind kind) {
    const bool missed = kind == AlertKind::RunMissed;
    const auto run = std::find_if(note.runs.begin(), note.runs.end(), [&](const RunRecord& one) {
        return missed ? one.state == RunState::Missed : has_failed(one);
    });
    if (run == note.runs.end() || run->time_ms <= 0) return std::nullopt;
    // The majority may have started the run. Its record arrives when the partition ends.
    if (missed && is_in_minority(view) && !SHOAL_MUTANT(MinorityMissesRuns)) return std::nullopt;
    const auto time = format_run_time(run->for_ms, run->utc_offset);
    Incident out{kind, static_cast<std::uint64_t>(run->time_ms),
                 spec.name + ": run " + time + (missed ? " was missed" : " failed")};
    if (!run->why.empty()) out.message += ": " + run->why;
    const bool is_superseded = std::any_of(note.runs.begin(), run, has_succeeded);
    if (is_superseded) out.relevant_until = WallTime{run->time_ms};
    return out;
}

// A batch without a trigger has no records of runs. The time of its first failure identifies the
// incident, so further replicas that fail raise no further alert. A hook job fails its release.
std::optional<Incident> batch_incident(const View& view, const job::Spec& spec) {
    if (!job::is_batch(spec) || job::has_trigger(spec) || job::is_hook(spec)) return std::nullopt;
    if (job::is_one_off(spec.name)) return std::nullopt;  // Its user sees the exit code.
    const auto failure = earliest_batch_failure(view, spec);
    if (!failure) return std::nullopt;
    const Claim& claim = failure->claim;
    const std::string replica = spec.global ? spec.name : to_string(claim.slot);
    Incident out{
        AlertKind::RunFailed, static_cast<std::uint64_t>(std::max<std::int64_t>(claim.since.ms, 1)),
        spec.name + ": the batch failed: " + replica + " on " + view.name_of(failure->node)};
    if (!claim.detail.empty()) out.message += ": " + claim.detail;
    return out;
}

// `shoal rollback` and `up --rollback` undo a failed release with a release of their own.
std::optional<Incident> requested_rollback_incident(const View& view, const job::Spec& spec,
                                                    const Note& note) {
    if (spec.release.restores == 0) return std::nullopt;
    // The last good version gets its old generation back, and an earlier version gets a new one.
    const auto& before = view.wish(spec.name)->before;
    const bool has_new_generation = before && view.jobs.at(spec.name).gen == spec.template_gen;
    const std::uint64_t last_good = has_new_generation ? before->template_gen : spec.template_gen;
    const auto verdict = std::find_if(
        note.verdicts.begin(), note.verdicts.end(),
        [&](const ReleaseVerdict& one) { return one.generation != spec.template_gen; });
    if (verdict == note.verdicts.end() || verdict->proven || verdict->generation <= last_good) {
        return std::nullopt;
    }
    return Incident{AlertKind::ReleaseRolledBack, verdict->generation,
                    spec.name + ": rolled back to the version of release " +
                        std::to_string(spec.release.restores) +
                        " after a failed release: " + verdict->why,
                    spec.release.at};
}

}  // namespace

bool is_in_minority(const View& view) {
    return std::size_t{count_present_members(view)} * 2 < view.members();
}

// After a network partition the other nodes return one by one. The time that this node has spent in
// a minority says nothing about those that are still absent, so it starts counting again.
OutageReading OutageMonitor::read(const View& view, bool failing, Duration down_after,
                                  Instant now) {
    const bool was_in_minority = std::exchange(fails_in_minority_, failing && is_in_minority(view));
    const bool has_rejoined =
        was_in_minority && !fails_in_minority_ && !SHOAL_MUTANT(MinorityTimeCounts);
    if (failing_ != failing || has_rejoined) since_ = now;
    failing_ = failing;
    const Instant decided_at = since_ + (failing ? down_after : kRecoveredAfter);
    if (now < decided_at) return {.changes_at = decided_at};
    return {.state = failing ? OutageReading::State::Down : OutageReading::State::Up};
}

// Claims only count their restarts, so those that precede the first sight of a claim have no time
// and are ignored. A new template begins without any.
void OutageMonitor::count_restarts(const View& view, const job::Spec& spec, Instant now) {
    if (std::exchange(template_gen_, spec.template_gen) != spec.template_gen) restarted_at_.clear();
    const auto before = std::exchange(restarts_, {});
    std::size_t added = 0;
    for (const auto& [slot, claims] : view.claims_of_job(spec.name)) {
        for (const auto& [owner, claim] : claims) {
            if (view.is_obsolete(claim)) continue;
            const auto replica = std::make_tuple(slot.index, owner.first, owner.second);
            restarts_[replica] = claim.restarts;
            const auto known = before.find(replica);
            if (known == before.end()) continue;
            added += claim.restarts - std::min(claim.restarts, known->second);
        }
    }
    restarted_at_.insert(restarted_at_.end(), std::min(added, kCrashLoopRestarts), now);
    while (restarted_at_.size() > kCrashLoopRestarts ||
           (!restarted_at_.empty() && restarted_at_.front() + kCrashLoopWindow <= now)) {
        restarted_at_.pop_front();
    }
}

OutageReading OutageMonitor::check_job(const View& view, const job::Spec& spec, Instant now) {
    // Batches, which include hook jobs and jobs with a trigger, are not meant to stay up.
    const ReplicaTally tally = job::is_batch(spec) ? ReplicaTally{} : tally_replicas(view, spec);
    if (tally.wanted == 0) {
        restarted_at_.clear();
    } else {
        count_restarts(view, spec, now);
    }
    const bool crashes = restarted_at_.size() == kCrashLoopRestarts;
    const bool lacks_replicas = tally.available < tally.wanted;
    auto out = read(view, crashes || lacks_replicas, crashes ? Duration{} : kJobDownAfter, now);
    out.message = spec.name + (out.state == OutageReading::State::Down ? " is down: " : " is up: ");
    if (tally.wanted == 0) out.message = spec.name + " is no longer down: ";
    if (crashes) {
        out.message = spec.name + " keeps restarting: at least 3 restarts in 10 minutes, ";
        out.changes_at = restarted_at_.front() + kCrashLoopWindow;
    }
    out.message += describe_tally(tally);
    return out;
}

OutageReading OutageMonitor::check_node(const View& view, const NodeId& node, Instant now) {
    const bool absent = !view.is_present(node);
    auto out = read(view, absent, tolerated_absence(view, node), now);
    if (absent && view.drained.contains(node) && !SHOAL_MUTANT(DrainedNodeAlerts)) return {};
    out.message = "node " + view.name_of(node) + (absent ? " is down" : " is up");
    if (const auto peer = view.peers.find(node); absent && peer != view.peers.end()) {
        out.message.append(": its status is ").append(to_string(peer->second.standing));
    }
    return out;
}

OutageReading OutageMonitor::check_disks(const View& view, const NodeFacts& facts, Instant now) {
    const bool is_filling = !facts.disk_warning.empty();
    auto out = read(view, is_filling, kVolumeAlertAfter, now);
    out.message =
        "node " + facts.name +
        (is_filling ? " is " + facts.disk_warning : " has enough room on its disks again");
    return out;
}

OutageReading OutageMonitor::check_address(const View& view, const std::string& name,
                                           AlertKind kind, Instant now) {
    const FloatingAddress& address = view.addresses.at(name);
    const auto status = address_status(view, address);
    if (kind == AlertKind::AddressDown) {
        // A node that has lost its own link knows nothing about the address.
        const bool is_cut_off = !status.holder && status.fit.empty() && !view.reaches_majority();
        const Duration patience = address.spec.value().uses_arp() ? kNodeDownAfter : kJobDownAfter;
        auto out = read(view, !status.holder && !is_cut_off, patience, now);
        if (is_cut_off) return {};
        out.message = "address " + name +
                      (status.holder ? " is up on " + view.name_of(*status.holder)
                                     : " is down: no node holds it");
        return out;
    }
    const auto conflict = address_conflict(view, status);
    auto out = read(view, !conflict.empty(), kNodeDownAfter, now);
    out.message = "address " + name +
                  (conflict.empty() ? " no longer has a conflict" : " has a conflict: " + conflict);
    return out;
}

OutageReading OutageMonitor::check_volumes(const View& view, const job::Spec& spec, AlertKind kind,
                                           const std::optional<VolumeProblem>& problem,
                                           Instant now) {
    auto out = read(view, problem.has_value(), problem ? problem->tolerated : Duration{}, now);
    out.message =
        spec.name + ": " + (problem ? problem->message : volume_recovery_text(spec, kind));
    return out;
}

OutageReading OutageMonitor::check_certificates(const View& view, const job::Spec& spec,
                                                WallTime wall, Instant now) {
    std::string problem;
    for (const job::Route& route : spec.routes) {
        const auto status = view.certificates.find(route.host);
        const bool is_tracked =
            route.tls == job::RouteTls::Auto || route.tls == job::RouteTls::Custom;
        if (!problem.empty() || !is_tracked || status == view.certificates.end()) continue;
        problem = certificate_problem(route.host, status->second, wall);
    }
    auto out = read(view, !problem.empty(), kVolumeAlertAfter, now);
    out.message = spec.name + ": " +
                  (problem.empty() ? "no certificate is missing or expiring any more" : problem);
    // A certificate expires without any change of the view.
    out.changes_at = std::min(out.changes_at, now + std::chrono::hours{1});
    return out;
}

OutageReading OutageMonitor::check_export(const View& view, const NodeId& node, WallTime wall,
                                          Instant now) {
    const auto status = export_status(view, wall);
    const auto problem = export_problem(view, status, wall);
    auto out = read(view, !problem.empty(), kVolumeAlertAfter, now);
    if (!problem.empty() && export_alert_subject(view, status) != node) out = {};
    out.message = problem.empty()
                      ? "the backup of jobs, values and secrets is no longer failing or overdue"
                      : problem;
    // Neither the passing of time nor the success of another node changes this subject.
    const Duration interval = problem.empty() ? std::chrono::minutes{10} : kVolumeAlertAfter;
    out.changes_at = std::min(out.changes_at, now + interval);
    return out;
}

void DisputeDamper::apply(OutageReading& reading, const Alert* last, Instant now) {
    constexpr Duration kPauseMax = std::chrono::minutes{5};
    if (last == nullptr) return;
    const bool is_new = std::exchange(last_number_, last->number) != last->number;
    using State = OutageReading::State;
    if (reading.state != (is_outage(last->kind) ? State::Up : State::Down)) return;
    if (is_new) {
        if (now > quiet_until_ + 2 * kPauseMax) pause_ = {};
        pause_ = std::clamp(pause_ * 2, kRecoveredAfter, kPauseMax);
        quiet_until_ = now + pause_;
    }
    if (now < quiet_until_) reading = {.changes_at = quiet_until_};
}

std::vector<Incident> incidents_of(const View& view, const job::Spec& spec, const Note& note) {
    std::vector<Incident> out;
    const ReleasePhase phase = view.release(spec.name).phase;
    if (phase == ReleasePhase::Failed || phase == ReleasePhase::RolledBack) {
        const ReleaseReport report = report_release(view, spec);
        out.push_back(
            {AlertKind::ReleaseFailed, report.generation, spec.name + ": " + report.reason.text});
        if (phase == ReleasePhase::RolledBack) {
            out.push_back({AlertKind::ReleaseRolledBack, report.generation,
                           spec.name + ": " + release_summary(report, spec).text});
        }
    } else if (auto rollback = requested_rollback_incident(view, spec, note)) {
        out.push_back(std::move(*rollback));
    }
    if (auto text = stall_report(view, spec); !text.empty()) {
        out.push_back({AlertKind::ReleaseStalled, note.stalled, std::move(text)});
    }
    for (const AlertKind kind : {AlertKind::RunFailed, AlertKind::RunMissed}) {
        if (auto incident = run_incident(view, spec, note, kind)) {
            out.push_back(std::move(*incident));
        }
    }
    if (const auto blockage = run_blockage(view, spec, note.runs)) {
        out.push_back({AlertKind::RunMissed, static_cast<std::uint64_t>(blockage->time_ms),
                       spec.name + ": " + blockage->message});
    }
    if (auto incident = batch_incident(view, spec)) out.push_back(std::move(*incident));
    return out;
}

Alert new_alert(const View& view, AlertKind kind, std::string message, WallTime wall) {
    Alert out{.kind = kind,
              .at = wall,
              .node = view.name_of(view.self),
              .sees = count_present_members(view),
              .members = static_cast<std::uint32_t>(view.members()),
              .message = std::move(message)};
    if (out.is_from_minority()) {
        const bool explains = kind == AlertKind::NodeDown && view.is_cut_off();
        out.message += " (" + describe_reach(view) + (explains ? effects_of_isolation() : "") + ")";
    }
    return out;
}

}  // namespace shoal::placement
