#include "node/host/features/nodes/auto_rebalance.h"

#include "node/agent/node_settings.h"
#include "node/host/core/node_names.h"
#include "node/host/features/nodes/feature.h"
#include "node/host/router/requests.h"
#include "placement/failover/shared_replicas.h"
#include "placement/rules/older_nodes.h"

#include <fmt/format.h>

#include <string>
#include <utility>

namespace shoal::host {
namespace {

using placement::RebalanceSetting;

// Stored versions have this ID, so it must never change.
constexpr SubmissionId kFoundingSubmission{0, 1};
constexpr RebalanceSetting kFoundingSetting{.is_automatic = true};

// A request can arrive before the founder's write is on disk.
RebalanceSetting current_rebalance_setting(const Call& call) {
    if (call.features.get<NodesFeature>().is_storing_defaults()) return kFoundingSetting;
    return agent::read_rebalance_setting(call.member().cluster().store());
}

Result<RebalanceSetting> changed_rebalance_setting(RebalanceSetting setting,
                                                   const api::RebalanceChange& change) {
    if (!change.automatic && !change.after_ms) {
        return fail(Errc::Malformed,
                    R"(expected {"automatic": true or false}, {"after_ms": DURATION} or both)");
    }
    const std::int64_t after_ms = change.after_ms.value_or(setting.quiet_ms);
    if (after_ms < placement::kQuietMsMin || after_ms > placement::kQuietMsMax) {
        return fail(Errc::Malformed, "after_ms: expected a duration from 1s to 7d");
    }
    return RebalanceSetting{change.automatic.value_or(setting.is_automatic),
                            static_cast<std::uint32_t>(after_ms)};
}

struct SpreadOutlook {
    std::string text{};
    std::string fix{};
};

SpreadOutlook spread_outlook(const ClusterView& cluster, const placement::SharedReplicas& shared,
                             const SpreadOutlook& automatic) {
    const auto command = "shoal rebalance " + shared.job;
    if (shared.remedy == placement::SpreadRemedy::Blocked) {
        const auto target = display_name(cluster, shared.target);
        const bool is_too_old = placement::is_too_old(cluster.view(), shared.target, shared.job);
        return {fmt::format("node {} cannot take one, because it {}", target, shared.obstacle),
                is_too_old ? "shoal cluster upgrade" : "shoal node inspect " + target};
    }
    if (shared.remedy == placement::SpreadRemedy::Manual) {
        return {"they do not spread by themselves, because the job " + shared.obstacle, command};
    }
    if (!automatic.fix.empty()) return automatic;
    if (shared.obstacle.empty()) return {automatic.text, command};
    return {fmt::format("{}, but batch tasks on node {} have to end first", automatic.text,
                        display_name(cluster, shared.target)),
            "shoal explain " + shared.job};
}

// Describes what happens to the jobs that qualify for automatic moves. The fix is empty unless one
// command helps all of them.
SpreadOutlook automatic_outlook(const ClusterView& cluster) {
    const auto setting = agent::read_rebalance_setting(cluster.store());
    if (!setting.is_automatic) return {"automatic rebalancing is off", "shoal rebalance --auto on"};
    return {fmt::format("they spread by themselves once the nodes have been stable for {}s",
                        setting.quiet_ms / 1000)};
}

}  // namespace

void show_rebalance_settings(const CallOf<api::kShowRebalanceSettings>& call) {
    const auto setting = current_rebalance_setting(call);
    call.reply({setting.is_automatic, setting.quiet_ms});
}

void set_rebalance_settings(const CallOf<api::kSetRebalanceSettings>& call) {
    const auto body = call.read_body();
    if (!body) return call.respond(error(body.error()));
    const auto options = write_options_of(call.request);
    if (!options) return call.respond(error(options.error()));
    const auto setting = changed_rebalance_setting(current_rebalance_setting(call), *body);
    if (!setting) return call.respond(error(setting.error()));
    const auto& cluster = call.member().cluster();
    auto done = call.reply.after_write({.settings = {setting->is_automatic, setting->quiet_ms}});
    call.member().write(
        {.key = std::string{placement::kRebalanceKey},
         .body = Blob{placement::encode_rebalance_setting(*setting)},
         .submission = options->submission,
         .wall = call.clock().wall(),
         .acks = options->acks},
        completing(cluster, options->submission, "the rebalance setting", std::move(done)));
}

agent::ClientWrite founding_rebalance_write(WallTime now) {
    return {.key = std::string{placement::kRebalanceKey},
            .body = Blob{placement::encode_rebalance_setting(kFoundingSetting)},
            .submission = kFoundingSubmission,
            .wall = now,
            .acks = 1,
            .only_if_absent = true};
}

bool is_rebalance_setting_chosen(const ClusterView& cluster) {
    const auto* version = cluster.store().find(std::string{placement::kRebalanceKey});
    return version != nullptr && version->submission != kFoundingSubmission;
}

std::vector<api::Weakness> shared_replica_advice(const Member& member) {
    const auto& cluster = member.cluster();
    const auto automatic = automatic_outlook(cluster);
    std::vector<api::Weakness> out;
    for (const auto& shared : placement::shared_replicas(cluster.view())) {
        const auto outlook = spread_outlook(cluster, shared, automatic);
        out.push_back({api::kSharedReplicasAdvice, shared.job,
                       fmt::format("{} of {} replicas share node {}; {}", shared.count,
                                   shared.total, display_name(cluster, shared.node), outlook.text),
                       outlook.fix});
    }
    return out;
}

}  // namespace shoal::host
