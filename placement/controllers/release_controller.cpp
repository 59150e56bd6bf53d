#include "placement/controllers/release_controller.h"

#include "placement/rules/hooks/hook_jobs.h"
#include "placement/rules/member_progress.h"
#include "placement/rules/pace.h"
#include "placement/rules/release_report.h"
#include "placement/rules/slots.h"

#include <algorithm>
#include <utility>

namespace shoal::placement {
namespace {

bool is_proven(const View& view, const job::Spec& spec) {
    if (spec.hold.canary != 0) return false;
    const auto slots = wanted_slots(view, spec);
    return !slots.empty() && std::all_of(slots.begin(), slots.end(), [&](const WantedSlot& slot) {
        return has_proven_replica(view, spec, slot.index);
    });
}

}  // namespace

std::optional<ReleaseVerdict> judge_release(const View& view, const job::Spec& spec) {
    const Stumbles stumbles = stumbles_of(view, spec, update_pace(spec));
    if (stumbles.too_many) {
        const Claim& claim = stumbles.first->claim;
        return failed_verdict(view, spec, *stumbles.first, {claim.stumbled, claim.stumbled_code});
    }
    if (const auto hook = failed_hook(view, spec)) {
        return failed_verdict(view, spec, *hook, status_of(hook->claim));
    }
    if (!is_proven(view, spec) || !is_verified(view, spec)) return std::nullopt;
    return ReleaseVerdict{.generation = spec.template_gen,
                          .hash = spec.template_hash,
                          .sees = members_seen(view),
                          .proven = true};
}

void ReleaseController::step(Instant now, WallTime /*wall*/, const ViewChanges& changes,
                             Effects& out) {
    for (const auto& name : changes.jobs) {
        follow(name, out);
        const job::Spec* spec = view_.spec(name);
        const std::string service = spec == nullptr ? std::string{} : job::service_of_hook(*spec);
        if (unproven_.contains(service)) to_judge_.insert(service);
    }
    if (changes.nodes) {
        for (const auto& [name, rank] : unproven_) {
            to_judge_.insert(name);
        }
    }
    if (to_judge_.empty() || notes_.synced_at() > now) return;
    for (const auto& name : std::exchange(to_judge_, {})) {
        judge(name, unproven_.at(name), out);
    }
}

void ReleaseController::follow(const std::string& name, Effects& out) {
    const job::Spec* spec = view_.spec(name);
    const ReleasePhase phase = view_.release(name).phase;
    if (phase == ReleasePhase::Unproven) {
        unproven_.try_emplace(name);
        to_judge_.insert(name);
    } else {
        unproven_.erase(name);
        to_judge_.erase(name);
    }
    if (spec == nullptr || (phase == ReleasePhase::None && !spec->hold.paused)) {
        reported_.erase(name);
        return;
    }
    const Release release{view_.wish(name)->template_gen, phase, spec->hold.paused,
                          spec->hold.canary != 0};
    const auto [known, is_new] = reported_.try_emplace(name, release);
    if (!is_new && std::exchange(known->second, release) == release) return;
    // A release that had ended before this node first saw it is no event.
    if (is_new && phase != ReleasePhase::Unproven && !release.paused) return;
    const ReleaseReport report = report_release(view_, *spec);
    if (report.state == ReleaseState::Current && phase != ReleasePhase::Proven) return;
    const auto [text, code] = release_summary(report, *spec);
    out.push_back(SlotDecided{{name, 0}, SlotDecided::What::Release, {}, text, code});
}

void ReleaseController::judge(const std::string& name, Rank& rank, Effects& out) {
    const job::Spec& spec = *view_.spec(name);
    if (!notes_.is_author(name, rank)) return;
    const Note latest = notes_.latest(name);
    if (verdict_on(spec, latest) != nullptr) return;
    if (auto verdict = judge_release(view_, spec)) {
        Note addition;
        addition.verdicts.push_back(std::move(*verdict));
        notes_.add(name, addition, out);
    }
}

}  // namespace shoal::placement
