#include "placement/controllers/release_controller.h"

#include "placement/rules/hook_jobs.h"
#include "placement/rules/pace.h"
#include "placement/rules/release_report.h"
#include "placement/rules/slots.h"

#include <algorithm>
#include <utility>

namespace shoal::placement {
namespace {

// Whether the slot has a replica of the new template that has passed its trial and its monitor
// period, or has completed.
bool has_proven_replica(const View& view, const job::Spec& spec, std::uint32_t index) {
    const auto& claims = view.claims_at({spec.name, index});
    return std::any_of(claims.begin(), claims.end(), [&](const auto& item) {
        const Claim& claim = item.second;
        const bool has_passed =
            stands(claim) && !claim.watched && view.is_present(item.first.first);
        return is_of(claim, spec) && (has_passed || claim.state == ClaimState::Complete);
    });
}

bool is_proven(const View& view, const job::Spec& spec) {
    if (spec.hold.canary != 0) return false;
    const auto slots = wanted_slots(view, spec);
    return !slots.empty() && std::all_of(slots.begin(), slots.end(), [&](const WantedSlot& slot) {
        return has_proven_replica(view, spec, slot.index);
    });
}

std::uint32_t present_members(const View& view) {
    const auto others = std::count_if(view.peers.begin(), view.peers.end(), [](const auto& peer) {
        return present(peer.second.standing);
    });
    return static_cast<std::uint32_t>(others) + 1;
}

}  // namespace

std::optional<ReleaseVerdict> judge_release(const View& view, const job::Spec& spec) {
    const Stumbles stumbles = stumbles_of(view, spec, update_pace(spec));
    const std::optional<Held> hook = stumbles.too_many ? std::nullopt : failed_hook(view, spec);
    const bool has_failed = stumbles.too_many || hook.has_value();
    if (!has_failed && !(is_proven(view, spec) && is_verified(view, spec))) return std::nullopt;
    ReleaseVerdict out{.generation = spec.template_gen,
                       .hash = spec.template_hash,
                       .sees = present_members(view),
                       .proven = !has_failed};
    if (out.proven) return out;
    const Held& failed = hook ? *hook : *stumbles.first;
    const Claim& claim = failed.claim;
    out.index = claim.slot.index;
    out.epoch = claim.epoch;
    out.node = failed.node;
    if (hook) out.hook = claim.slot.job;
    const std::string replica = spec.global ? spec.name : to_string(claim.slot);
    const auto why =
        own_words((hook ? "hook " + out.hook : replica) + " on " + view.name_of(out.node) + ": ") +
        (hook ? status_of(claim) : StatusText{claim.stumbled, claim.stumbled_code});
    out.why = why.text;
    out.why_code = why.code;
    return out;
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
