#include "chaos/scenarios/scenarios.h"

namespace shoal::chaos {
namespace {

template <ReleaseStory Story>
std::optional<Violation> run_release_story(const ScenarioOptions& options) {
    return run_release(Story, options);
}

template <VolumeFaults Level>
std::optional<Violation> run_volume_level(const ScenarioOptions& options) {
    return run_volume_faults(Level, options);
}

template <ScheduleStory Story>
std::optional<Violation> run_schedule_story(const ScenarioOptions& options) {
    return run_schedules(Story, options);
}

}  // namespace

const std::vector<NamedScenario>& all_scenarios() {
    static const std::vector<NamedScenario> kAll{
        {"addresses", run_addresses, 7},
        {"address-providers", run_provider_addresses, 4},
        {"alerts", run_alerts, 6},
        {"backlog", run_backlog, 15},
        {"full-failover", run_full_failover, 8},
        {"volume-room", run_volume_room, 3},
        {"spreading", run_spreading, 10},
        {"priorities", run_priorities, 8},
        {"batches", run_batches, 16},
        {"large-batch", run_large_batch, 2},
        {"connected-volumes", run_connected_volumes, 60},
        {"expiry", run_expiry, 6},
        {"image-groups", run_image_groups, 6},
        {"shares", run_shares, 30},
        {"callers", run_callers, 4},
        {"stalls", run_stalls, 7},
        {"missed-news", run_missed_news, 5},
        {"nat", run_nat, 12},
        {"late-return", run_late_return, 6},
        {"platforms", run_platforms, 30},
        {"history", run_history, 4},
        {"hooks", run_hooks, 6},
        {"maintenance", run_maintenance, 6},
        {"older-node", run_beside_older_node, 8},
        {"pods", run_pods, 8},
        {"dependencies", run_dependencies, 6},
        {"project-releases", run_project_releases, 32},
        {"safe-defaults", run_safe_defaults, 20},
        {"reloads", run_reloads, 8},
        {"secrets", run_secrets, 4},
        {"release-rollback", run_release_story<ReleaseStory::RollsBack>, 6},
        {"release-two-bad", run_release_story<ReleaseStory::TwoBadInARow>, 6},
        {"release-lost-node", run_release_story<ReleaseStory::LosesANode>, 6},
        {"release-partition", run_release_story<ReleaseStory::FailsOnOneSide>, 6},
        {"release-volume", run_release_story<ReleaseStory::OpensAVolume>, 6},
        {"release-stop-first", run_release_story<ReleaseStory::StopsFirst>, 6},
        {"release-lost-coordinator", run_release_story<ReleaseStory::LosesTheJudge>, 6},
        {"release-migration", run_release_story<ReleaseStory::WaitsForMigration>, 6},
        {"release-never-ready", run_release_story<ReleaseStory::NeverGetsReady>, 6},
        {"canary-promotion", run_release_story<ReleaseStory::PromotesCanaries>, 6},
        {"canary-end", run_release_story<ReleaseStory::EndsCanaries>, 6},
        {"schedule-agent-kills", run_schedule_story<ScheduleStory::AgentKills>, 2},
        {"schedule-host-kills", run_schedule_story<ScheduleStory::HostKills>, 3},
        {"schedule-partitions", run_schedule_story<ScheduleStory::Partitions>, 3},
        {"schedule-keep", run_schedule_story<ScheduleStory::KeptPartitions>, 3},
        {"schedule-stand-in", run_schedule_story<ScheduleStory::UnreachableCoordinator>, 3},
        {"schedule-clock-change", run_schedule_story<ScheduleStory::ClocksGoBack>, 1},
        {"resumed-chains", run_resumed_chains, 6},
        {"tree", run_tree, 1},
        {"trust-absence", run_trust_absence, 4},
        {"trust-recovery", run_trust_recovery, 4},
        {"trust-thief", run_trust_thief, 4},
        {"trust-tokens", run_trust_tokens, 4},
        {"volume-moves", run_volume_level<VolumeFaults::Moves>, 16},
        {"volume-conflicts", run_volume_level<VolumeFaults::Takeovers>, 16},
        {"volume-disks", run_volume_level<VolumeFaults::Disks>, 16},
        {"volume-takeovers", run_volume_takeovers, 52},
        {"volume-identity", run_volume_identity, 20},
        {"volume-dependents", run_volume_dependents, 8},
    };
    return kAll;
}

const NamedScenario* find_scenario(std::string_view name) {
    for (const NamedScenario& scenario : all_scenarios()) {
        if (name == scenario.name) return &scenario;
    }
    return nullptr;
}

}  // namespace shoal::chaos
