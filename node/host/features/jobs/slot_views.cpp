#include "node/host/features/jobs/slot_views.h"

#include "node/base/cause.h"
#include "node/host/core/network_views.h"
#include "node/host/core/node_names.h"
#include "node/host/features/jobs/batch_views.h"
#include "node/host/features/jobs/job_json.h"
#include "node/host/features/jobs/release_view.h"
#include "node/host/features/jobs/volume_remarks.h"
#include "node/job/port_range.h"
#include "node/platform/sys/clock.h"
#include "placement/model/claim.h"
#include "placement/rules/hooks/hook_jobs.h"
#include "placement/rules/implied.h"
#include "placement/rules/reload_rules.h"
#include "placement/rules/slots.h"
#include "placement/rules/waiting.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <tuple>
#include <utility>
#include <vector>

namespace shoal::host {
namespace {

using placement::ClaimState;
using placement::Held;

// The claim that says most about a slot: a healthy one, else a live one, else what went wrong; on
// present nodes first.
const Held* speaking_claim(const ClusterView& agent, const std::vector<Held>& claims) {
    const auto weight = [&](const Held& held) {
        const bool here = agent.view().is_present(held.node);
        const bool healthy = held.claim.state == ClaimState::Healthy;
        return std::make_tuple(here && healthy, here && is_live(held.claim.state), here,
                               !held.claim.canary, held.claim.epoch);
    };
    const Held* best = nullptr;
    for (const Held& held : claims) {
        if (best == nullptr || weight(held) > weight(*best)) best = &held;
    }
    return best;
}

// Lists every published host port. If they are too many, a range is represented by its first port.
std::vector<std::uint64_t> view_ports(const placement::Claim& claim) {
    std::vector<std::uint64_t> out;
    for (const auto& span : published_spans(claim)) {
        if (out.size() + span.size() > job::kPortsMax)
            return {claim.host_ports.begin(), claim.host_ports.end()};
        for (std::uint32_t port = span.first; port <= span.last; ++port) {
            out.push_back(port);
        }
    }
    return out;
}

// Has one text for each item of the job's "ports".
std::vector<std::string> view_port_ranges(const placement::Claim& claim, const job::Spec* spec) {
    const bool one_by_one = spec != nullptr && lists_single_ports(*spec);
    std::vector<std::string> out;
    for (const auto& span : published_spans(claim)) {
        if (!one_by_one || span.size() > job::kPortsMax) {
            out.push_back(numbers_of(span));
            continue;
        }
        for (std::uint32_t port = span.first; port <= span.last; ++port) {
            out.push_back(std::to_string(port));
        }
    }
    return out;
}

api::Replica view_claim(const ClusterView& agent, const job::Spec* spec, const Held& held) {
    const auto& claim = held.claim;
    api::Replica out;
    out.state = to_string(claim.state);
    out.node = display_name(agent, held.node);
    out.epoch = claim.epoch;
    out.restarts = claim.restarts;
    out.since = show_time(claim.since);
    out.detail = with_code(status_of(claim));
    out.ports = view_ports(claim);
    out.address = view_address(agent, held);
    out.health = to_word(claim.health);
    out.check_failures = claim.check_failures;
    out.check_output = claim.check_output;
    if (!claim.host_port_counts.empty()) out.port_ranges = view_port_ranges(claim, spec);
    const bool ended = claim.state == ClaimState::Complete || claim.state == ClaimState::Failed;
    if (ended) out.exit_code = claim.exit_code;
    out.canary = claim.canary;
    return out;
}

std::string progress_of_successor(ClaimState state) {
    if (state == ClaimState::Backoff) return "keeps crashing";
    if (state == ClaimState::Failed) return "has failed";
    return "is " + std::string{to_string(state)};
}

bool is_proving_itself(const placement::Claim& claim) {
    return claim.on_trial && !claim.canary && claim.detail_code.cause != Cause::Registering;
}

// If the running replica is outdated, says so, and how far its successor is or what it waits for.
void tell_successor(const ClusterView& agent, const job::Spec& spec, std::vector<Held> claims,
                    api::Slot& slot) {
    slot.outdated = true;
    std::string detail = "runs the previous version of the job";
    StatusText reason;
    const auto& view = agent.view();
    std::erase_if(claims, [&](const Held& held) { return view.is_outdated(held.claim); });
    const Held* next = speaking_claim(agent, claims);
    if (next != nullptr && view.is_present(next->node)) {
        slot.successor = view_claim(agent, &spec, *next);
        detail += next->claim.canary ? "; its canary on " : "; its replacement on ";
        detail += display_name(agent, next->node) + " " + progress_of_successor(next->claim.state);
        if (is_proving_itself(next->claim)) detail += " and must stay so for a short time";
        reason = status_of(next->claim);
    } else if (const auto hook = placement::waits_for_earlier_hook(view, spec)) {
        detail = "the next run is " + *hook;
    } else if (const auto waits =
                   update_obstacle(view, spec, static_cast<std::uint32_t>(slot.index));
               !waits.empty()) {
        detail += "; its replacement waits for " + waits;
    }
    // A problem of the running replica takes precedence, but an agent restart is not a problem.
    if (slot.detail.empty() || slot.detail.code.cause == Cause::Adopted) {
        slot.detail = with_reason(own_words(detail), reason);
    }
}

// A replica that waits for its predecessor hides that one, which may be waiting too.
void describe_predecessor(const std::vector<Held>& claims, api::Slot& slot) {
    const auto old = std::ranges::find_if(
        claims, [](const Held& held) { return held.claim.state == ClaimState::Draining; });
    if (slot.state != to_string(ClaimState::Awarded) || slot.detail.empty() || old == claims.end())
        return;
    slot.detail = with_reason(slot.detail, with_code(status_of(old->claim)));
}

void describe_lingering(const ClusterView& cluster, const std::vector<Held>& claims,
                        api::Slot& slot) {
    if (!slot.detail.empty() && slot.detail.code.cause != Cause::Adopted) return;
    for (const Held& held : claims) {
        if (!is_lingering(held.claim) || !cluster.view().is_present(held.node)) continue;
        slot.detail = own_words("the previous replica lingers on " +
                                    display_name(cluster, held.node) + " for its callers",
                                Cause::Lingering);
    }
}

void describe_reload(const placement::Claim& claim, const job::Spec& spec, api::Slot& slot) {
    const StatusText detail{claim.reload.detail, claim.reload.code};
    if (placement::is_reloading(claim)) {
        slot.detail = with_reason(own_words("is reloading its files"), detail);
    } else if (placement::has_failed_reload(claim, spec)) {
        slot.detail = detail;
    }
}

// Whether a volume that does not go along keeps a replica where it is.
bool has_to_stay(const placement::View& view, const job::Spec& spec, const Held& held) {
    const auto& mounts = spec.container.mounts;
    return std::any_of(mounts.begin(), mounts.end(), [&](const job::Mount& mount) {
        if (mount.kind != job::MountKind::Volume) return false;
        const auto index = mount.shared ? 0 : held.claim.slot.index;
        return view.holder({mount.source, index}) == held.node &&
               !placement::may_leave_behind(view, spec, held.node, {mount.source, index},
                                            mount.implied);
    });
}

// How many replicas of a job each node has, of those looked at so far.
using Beside = std::map<NodeId, std::uint32_t>;

// Why its job does not want a replica where it runs; empty if it does, or if it has to stay there.
std::string out_of_place(const ClusterView& agent, const job::Spec& spec, const Held& held,
                         Beside& beside) {
    if (!is_live(held.claim.state)) return {};
    const auto& view = agent.view();
    auto wrong = placement::out_of_place_at(view, spec, held.node, beside[held.node]++);
    if (!wrong.empty() && has_to_stay(view, spec, held)) wrong.clear();
    return wrong;
}

// Describes a replica whose node is not present. `waits`: which volume it waits for, if any.
void describe_absent(const ClusterView& cluster, const Held& held, const std::string& waits,
                     api::Slot& out) {
    const auto name = display_name(cluster, held.node);
    const auto standing = standing_of(cluster, held.node);
    out.epoch = held.claim.epoch;
    out.restarts = held.claim.restarts;
    out.since = show_time(held.claim.since);
    if (standing != Standing::Left) out.last_node = name;
    auto was = "was on " + name + ", which is " + std::string{to_string(standing)};
    if (has_shut_down(cluster, held.node)) {
        was = "was on " + name + ", which has shut down";
    } else if (standing == Standing::AgentDown && is_live(held.claim.state)) {
        was += "; the container may still be running";
    }
    out.detail = own_words(waits.empty() ? was : waits);
}

api::Slot view_slot(const ClusterView& agent, const std::string& job, std::uint32_t index,
                    Beside& beside) {
    api::Slot out;
    out.index = index;
    out.state = "pending";
    out.health = "none";
    const auto& view = agent.view();
    const auto* spec = view.spec(job);
    auto claims = view.claims_of({job, index});
    std::erase_if(claims, [&](const Held& one) {
        return spec != nullptr && placement::is_of_other_run(one.claim, *spec);
    });
    const Held* held = speaking_claim(agent, claims);
    if (held == nullptr) {
        const auto reason = spec == nullptr ? std::nullopt : placement::waits_for(view, *spec);
        if (reason) {
            out.state = "waiting";
            out.detail = own_words(*reason);
        } else {
            out.detail = own_words(volume_away(agent, job, index));
        }
        const auto victim = view.preempted.find({job, index});
        if (out.detail.empty() && victim != view.preempted.end())
            out.detail = status_of(victim->second);
        return out;
    }
    const auto& claim = held->claim;
    const bool over = spec != nullptr && placement::is_over(claim, *spec);
    if (!over && !view.is_present(held->node)) {
        const bool is_final =
            spec != nullptr && job::runs_at_most_once(*spec) && is_live(claim.state);
        describe_absent(agent, *held, is_final ? "" : volume_away(agent, job, index), out);
        if (is_final) {
            out.detail =
                own_words(out.detail.text + "; it is not started again", Cause::OutcomeUnknown);
        }
        return out;
    }
    out = {view_claim(agent, spec, *held), index};
    describe_predecessor(claims, out);
    if (spec != nullptr && view.is_outdated(claim)) tell_successor(agent, *spec, claims, out);
    if (spec != nullptr) describe_reload(claim, *spec, out);
    describe_lingering(agent, claims, out);
    const auto wrong = spec == nullptr ? std::string{} : out_of_place(agent, *spec, *held, beside);
    if (!wrong.empty()) {
        out.outdated = true;
        out.detail = own_words("will move to another node: " + out.node + " " + wrong);
    }
    return out;
}

}  // namespace

std::vector<api::Slot> slots_of(const ClusterView& agent, const std::string& name,
                                const job::Spec& spec) {
    std::vector<api::Slot> out;
    Beside beside;
    for (const auto& [index, node] : placement::wanted_slots(agent.view(), spec)) {
        auto slot = view_slot(agent, name, index, beside);
        if (node) slot.of = display_name(agent, *node);
        out.push_back(std::move(slot));
    }
    add_batch_progress(agent.view(), spec, out);
    add_release_to_slots(agent.view(), spec, out);
    return out;
}

}  // namespace shoal::host
