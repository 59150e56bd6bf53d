#include "node/host/features/jobs/ending_view.h"

#include "node/host/core/node_names.h"
#include "node/platform/sys/clock.h"
#include "node/runtime/network_news.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>

namespace shoal::host {
namespace {

using placement::ClaimState;

// Its ports, memory and volumes are not free yet.
bool holds_something(ClaimState state) {
    return is_live(state) || state == ClaimState::Draining;
}

bool is_wanted(const job::Spec& spec, const placement::SlotId& slot) {
    if (job::has_trigger(spec)) return !job::is_suspended(spec);
    return spec.global || slot.index < spec.replicas;
}

}  // namespace

std::vector<api::EndingSlot> view_ending(const ClusterView& cluster) {
    std::vector<api::EndingSlot> out;
    const auto& view = cluster.view();
    for (const auto& [slot, claims] : view.claims) {
        const auto job = view.jobs.find(slot.job);
        if (job == view.jobs.end()) continue;
        if (job->second.spec && is_wanted(*job->second.spec, slot)) continue;
        for (const auto& [owner, claim] : claims) {
            if (!holds_something(claim.state)) continue;
            const auto& node = owner.first;
            api::EndingSlot one;
            one.job = slot.job;
            one.index = slot.index;
            one.node = display_name(cluster, node);
            one.standing = to_string(standing_of(cluster, node));
            one.reachable = view.is_present(node);
            one.state = to_string(claim.state);
            one.since = show_time(claim.since);
            one.detail = status_of(claim);
            if (slot.index >= job::kReplicasMax) one.of = one.node;
            out.push_back(std::move(one));
        }
    }
    return out;
}

bool is_releasing_ports(const Sight& sight) {
    if (sight.network == nullptr) return false;
    const auto& ledger = sight.cluster.ledger();
    const auto has_ended = [&](const auto& item) { return ledger.find(item.first) == nullptr; };
    const auto is_unwanted = [&](const PortNews& one) {
        const job::Spec* spec = sight.cluster.view().spec(one.job);
        return (spec == nullptr || (spec->replicas == 0 && !spec->global)) &&
               ledger.at_ports(job::span_of(one.port.protocol, one.port.number)).empty();
    };
    return std::ranges::any_of(sight.network->addresses, has_ended) ||
           std::ranges::any_of(sight.network->ports, is_unwanted);
}

api::Warnings unknown_job_warnings(const placement::View& view, WallTime now) {
    constexpr std::int64_t kGraceMs = 60'000;
    constexpr std::size_t kWarningsMax = 10;
    api::Warnings out;
    std::string last;  // the job of the last warning
    for (const auto& [slot, claims] : view.claims) {
        if (view.spec(slot.job) != nullptr) continue;
        const auto removed = view.jobs.find(slot.job);
        for (const auto& [owner, claim] : claims) {
            // The removal of a job stops the replicas of its generation and of earlier ones.
            const bool will_stop =
                removed != view.jobs.end() && removed->second.gen >= claim.template_gen;
            if (slot.job == last || will_stop || !is_live(claim.state) ||
                !view.is_present(owner.first) || claim.since.ms > now.ms - kGraceMs) {
                continue;
            }
            last = slot.job;
            out.push_back(
                {.kind = "unknown-job",
                 .text = fmt::format(
                     "{} runs a replica of '{}', but the cluster has no such job; to stop it, "
                     "create "
                     "the job without replicas: shoal run -d --name JOB --replicas 0 IMAGE",
                     view.name_of(owner.first), slot.job),
                 .job = slot.job});
            if (out.size() == kWarningsMax) return out;
        }
    }
    return out;
}

}  // namespace shoal::host
