#include "placement/rules/member_progress.h"

#include "node/base/cause.h"
#include "placement/rules/pace.h"
#include "placement/rules/release_report.h"
#include "placement/rules/run_result.h"
#include "placement/rules/slots.h"

#include <algorithm>
#include <array>
#include <utility>

namespace shoal::placement {
namespace {

constexpr std::uint32_t kCrashesOfFailure = 5;

bool has_running_replica(const View& view, const job::Spec& spec) {
    for (const auto& [slot, claims] : view.claims_of_job(spec.name)) {
        for (const auto& [owner, claim] : claims) {
            if (claim.state == ClaimState::Healthy && view.is_present(owner.first)) return true;
        }
    }
    return false;
}

bool has_given_up(const Claim& claim, const job::Spec& spec) {
    if (claim.state == ClaimState::Failed) return !claim.of_node;
    if (claim.detail_code.cause == Cause::CompanionFailed) return true;
    if (claim.state == ClaimState::Backoff) return claim.restarts >= kCrashesOfFailure;
    // While another container of a pod backs off, the main one runs and the replica is not ready.
    // The claim has only the sum of their restarts, so the limit grows with their number.
    const bool is_unready =
        claim.state == ClaimState::Starting || claim.state == ClaimState::Unhealthy;
    const auto others = std::ranges::count_if(spec.container.containers, [](const auto& other) {
        return other.role != job::ContainerRole::Init;
    });
    return is_unready && others > 0 &&
           std::cmp_greater(claim.restarts, (kCrashesOfFailure - 1) * others);
}

// Judges a new template that has no last good one, and so gets no verdict.
void judge_by_claims(const View& view, const job::Spec& spec, MemberProgress& out) {
    for (const auto& [slot, claims] : view.claims_of_job(spec.name)) {
        for (const auto& [owner, claim] : claims) {
            if (!is_of(claim, spec) || claim.state == ClaimState::Complete) continue;
            out.starts += claim.epoch + claim.restarts;
            out.monitor = update_pace(spec).monitor;
            if (out.state == MemberState::Ready || !has_given_up(claim, spec)) continue;
            out.state = MemberState::Failed;
            out.failure = failed_verdict(view, spec, {owner.first, claim}, status_of(claim));
        }
    }
}

void judge_batch(const View& view, const job::Spec& spec, MemberProgress& out) {
    if (const auto failure = earliest_batch_failure(view, spec)) {
        out.state = MemberState::Failed;
        out.failure = failed_verdict(view, spec, *failure, status_of(failure->claim));
    }
}

// Only first attempts count, because an image that is missing would be tried without end.
std::string state_of_downloads(const View& view, const job::Spec& spec) {
    std::string out;
    for (const auto& [slot, claims] : view.claims_of_job(spec.name)) {
        for (const auto& [owner, claim] : claims) {
            if (claim.state == ClaimState::Pulling && claim.restarts == 0 && is_of(claim, spec))
                out += claim.detail;
        }
    }
    return out;
}

MemberProgress progress_of_job(const View& view, const job::Spec& spec, bool has_new_template) {
    MemberProgress out{.downloads = state_of_downloads(view, spec)};
    for (const WantedSlot& slot : wanted_slots(view, spec)) {
        ++out.wanted;
        if (has_proven_replica(view, spec, slot.index)) ++out.ready;
    }
    const ReleaseReport report = report_release(view, spec);
    const bool awaits_promotion = report.canary && report.canary->ready >= report.canary->wanted;
    if (report.failure) {
        out.state = MemberState::Failed;
        out.failure = *report.failure;
    } else if (report.state == ReleaseState::Paused || awaits_promotion) {
        out.state = MemberState::Held;
    } else if (out.ready == out.wanted && !report.awaits_verdict) {
        out.state = MemberState::Ready;
    }
    if (job::is_batch(spec)) {
        judge_batch(view, spec, out);
    } else if (has_new_template && view.release(spec.name).phase == ReleasePhase::None) {
        judge_by_claims(view, spec, out);
    }
    return out;
}

}  // namespace

std::string_view to_string(MemberState state) {
    constexpr std::array kNames{"rolling", "running", "held", "ready", "failed", "replaced"};
    return kNames.at(static_cast<std::size_t>(state));
}

MemberProgress member_progress(const View& view, const std::string& release,
                               const ReleaseMember& member) {
    const auto known = view.jobs.find(member.job);
    if (known == view.jobs.end() || known->second.gen < member.gen) return {};
    const job::Spec* marked = view.marked(member.job);
    const bool is_ours = marked != nullptr && release_name(*marked) == release;
    if (member.gen != 0 && !is_ours) return {MemberState::Replaced};
    const job::Spec* spec = view.spec(member.job);
    if (spec == nullptr || job::has_trigger(*spec)) return {MemberState::Ready};
    if (is_ours && marked->marks->ends_job()) return {MemberState::Ready};
    const bool is_added = is_ours && marked->marks->role == job::MemberRole::Added;
    auto out = progress_of_job(view, *spec, is_added || spec->template_gen >= member.gen);
    const bool runs_to_end = marked != nullptr && marked->marks->role == job::MemberRole::Task;
    if (runs_to_end && out.state != MemberState::Failed && has_running_replica(view, *spec)) {
        out.state = MemberState::Running;
    }
    return out;
}

bool has_proven_replica(const View& view, const job::Spec& spec, std::uint32_t index) {
    const auto& claims = view.claims_at({spec.name, index});
    return std::any_of(claims.begin(), claims.end(), [&](const auto& item) {
        const Claim& claim = item.second;
        const bool has_passed =
            stands(claim) && !claim.watched && view.is_present(item.first.first);
        return is_of(claim, spec) && (has_passed || claim.state == ClaimState::Complete);
    });
}

ReleaseVerdict failed_verdict(const View& view, const job::Spec& spec, const StatusText& why) {
    return {.generation = spec.template_gen,
            .hash = spec.template_hash,
            .sees = members_seen(view),
            .why = why.text.substr(0, kVerdictReasonMax),
            .node = view.self,
            .why_code = why.code};
}

ReleaseVerdict failed_verdict(const View& view, const job::Spec& spec, const Held& replica,
                              const StatusText& why) {
    const SlotId& slot = replica.claim.slot;
    const bool is_of_hook = slot.job != spec.name || job::is_hook(spec);
    std::string subject = spec.global ? spec.name : to_string(slot);
    if (is_of_hook) subject = "hook " + slot.job;
    auto out = failed_verdict(
        view, spec, own_words(subject + " on " + view.name_of(replica.node) + ": ") + why);
    out.index = slot.index;
    out.epoch = replica.claim.epoch;
    out.node = replica.node;
    if (is_of_hook) out.hook = slot.job;
    return out;
}

}  // namespace shoal::placement
