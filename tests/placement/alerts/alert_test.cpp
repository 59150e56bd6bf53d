// Which alerts are raised, who sends them, and how they are retried.
#include "placement/controllers/alert_controller.h"
#include "placement/model/copy_index.h"
#include "placement/model/state_backup.h"
#include "placement/rules/state_export.h"
#include "tests/placement/alerts/alerting.h"

#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

namespace shoal::placement {
namespace {

TEST_F(Alerting, NeedsNoWakeupWithoutAWebhook) {
    learns(job());
    EXPECT_EQ(waits(seconds{1}), AlertKinds{});
    view.webhooks.clear();
    changes.webhooks = true;
    settle();
    EXPECT_EQ(controller.wakeup(), kNever);
}

TEST_F(Alerting, ReportsAMissingReplicaOnceAndThenItsRecovery) {
    learns(job(2));
    sees(claim_of(job(2), 0, 1));
    EXPECT_EQ(waits(seconds{29}), AlertKinds{});
    ASSERT_EQ(waits(minutes{10}), AlertKinds{AlertKind::JobDown});
    EXPECT_EQ(requests[0].alert.message, "web is down: 1 of 2 replicas healthy");
    EXPECT_EQ(requests[0].id, "job.down/web/1.1");

    adds("later", {.id = 2});
    adds("elsewhere", {.id = 3, .project = "shop"});
    ASSERT_EQ(waits(seconds{1}), AlertKinds{AlertKind::JobDown});
    EXPECT_EQ(requests[0].name, "later");
    sees(claim_of(job(2), 1, 1));
    EXPECT_EQ(waits(minutes{1}), AlertKinds(2, AlertKind::JobUp));
}

TEST_F(Alerting, ReportsThreeRestartsUntilTheyAreTenMinutesOld) {
    learns(job());
    auto claim = claim_of(job(), 0, 1);
    for (claim.restarts = 5; claim.restarts < 8; ++claim.restarts) {
        sees(claim);
        EXPECT_EQ(waits(minutes{1}), AlertKinds{});
    }
    sees(claim);
    ASSERT_EQ(waits(minutes{7}), AlertKinds{AlertKind::JobDown});
    EXPECT_EQ(requests[0].alert.message,
              "web keeps restarting: at least 3 restarts in 10 minutes, 1 of 1 replicas healthy");
    EXPECT_EQ(waits(minutes{2}), AlertKinds{AlertKind::JobUp});
}

TEST_F(Alerting, IgnoresAJobThatHasCompleted) {
    auto spec = job();
    spec.restart = RestartPolicy::Never;
    learns(spec);
    sees(claim_of(spec, 0, 1, ClaimState::Complete));
    EXPECT_EQ(waits(minutes{10}), AlertKinds{});
}

TEST_F(Alerting, ReportsABatchOnceForEachTimeThatItFails) {
    auto spec = job(2);
    spec.restart = RestartPolicy::Never;
    spec.batch.retries = 1;
    const auto exits = [&](std::uint32_t index, ClaimState state, std::int64_t at_ms) {
        auto claim = claim_of(spec, index, spec.template_gen, state);
        claim.exit_code = 3;
        claim.since = WallTime{at_ms};
        claim.detail = "exit code 3";
        sees(claim);
        return waits(minutes{10});
    };
    learns(spec);
    EXPECT_EQ(exits(1, ClaimState::Backoff, 1000), AlertKinds{});
    ASSERT_EQ(exits(1, ClaimState::Failed, 2000), AlertKinds{AlertKind::RunFailed});
    EXPECT_EQ(requests[0].alert.message,
              "web: the batch failed: web.1 on " + view.name_of(kSelf) + ": exit code 3");
    EXPECT_EQ(exits(0, ClaimState::Failed, 3000), AlertKinds{});
    spec.template_gen = 2;
    learns(spec);
    EXPECT_EQ(exits(0, ClaimState::Failed, 4000), AlertKinds{AlertKind::RunFailed});
}

TEST_F(Alerting, ToleratesAShortRestartAndADrainedNode) {
    meets(kAnn, Standing::AgentDown, true);
    EXPECT_EQ(waits(seconds{59}), AlertKinds{});
    view.drained.insert(kAnn);
    EXPECT_EQ(waits(minutes{10}), AlertKinds{});
    view.drained.clear();
    changes.jobs.insert(node_note(kAnn));
    EXPECT_EQ(waits(seconds{1}), AlertKinds{AlertKind::NodeDown});
}

TEST_F(Alerting, WaitsLongerEachTimeThatAnotherNodeContradictsIt) {
    meets(kAnn, Standing::Unreachable);
    EXPECT_EQ(waits(minutes{1}), AlertKinds{AlertKind::NodeDown});
    std::uint64_t number = 0;
    for (const seconds pause : {seconds{5}, seconds{10}, seconds{20}}) {
        number += 2;
        Note note;
        note.alerts.push_back({.kind = AlertKind::NodeUp, .number = number});
        view.see(NoteSeen{kAnn, node_note(kAnn), note});
        changes.jobs.insert(node_note(kAnn));
        EXPECT_EQ(waits(pause - seconds{1}), AlertKinds{});
        EXPECT_EQ(waits(seconds{2}), AlertKinds{AlertKind::NodeDown});
    }
}

TEST_F(Alerting, CountsAnAbsenceAgainAfterItRejoinsAMajority) {
    meets(kAnn, Standing::Unreachable);
    meets(kBob, Standing::Unreachable);
    OutageMonitor monitor;
    const auto state_after = [&](seconds time) {
        return monitor.check_node(view, kBob, now + time).state;
    };
    EXPECT_EQ(state_after(seconds{0}), OutageReading::State::Undecided);
    EXPECT_EQ(state_after(seconds{45}), OutageReading::State::Down);
    meets(kAnn, Standing::Alive);
    EXPECT_EQ(state_after(seconds{46}), OutageReading::State::Undecided);
    EXPECT_EQ(state_after(seconds{56}), OutageReading::State::Down);
}

TEST_F(Alerting, RetriesOnlyEveryFiveMinutesInAMinority) {
    const auto others_are = [&](Standing standing) {
        meets(kAnn, standing);
        meets(kBob, standing);
        return waits(minutes{2});
    };
    response = "timed out";
    EXPECT_EQ(others_are(Standing::Unreachable), AlertKinds{AlertKind::NodeDown});
    response.clear();  // The webhook is reachable before the other nodes are.
    EXPECT_EQ(waits(minutes{2}), AlertKinds{});
    EXPECT_EQ(others_are(Standing::Alive), AlertKinds{});
    // The last surviving node still reports the others.
    response = "timed out";
    EXPECT_EQ(others_are(Standing::Unreachable), AlertKinds{AlertKind::NodeDown});
    response.clear();
    EXPECT_EQ(waits(minutes{4}), AlertKinds(2, AlertKind::NodeDown));
}

TEST_F(Alerting, RetriesANodeOutageInAClusterOfTwo) {
    response = "timed out";
    meets(kAnn, Standing::Unreachable);
    EXPECT_FALSE(waits(minutes{1}).empty());
    response.clear();
    EXPECT_EQ(waits(minutes{2}), AlertKinds{AlertKind::NodeDown});
}

TEST_F(Alerting, ReportsNoMissedRunFromAMinority) {
    Note note;
    note.runs.push_back({.time_ms = 60'000, .state = RunState::Missed});
    meets(kAnn, Standing::Unreachable);
    meets(kBob, Standing::Unreachable);
    EXPECT_TRUE(incidents_of(view, job(), note).empty());
    meets(kAnn, Standing::Alive);
    EXPECT_EQ(incidents_of(view, job(), note).size(), 1U);
}

TEST_F(Alerting, DropsAnAlertAboutARunThatHasCompletedElsewhere) {
    learns(job(0));
    const auto notes = [&](RunState state) {
        Note note;
        note.runs.push_back({.time_ms = 1, .state = state});
        view.see(NoteSeen{kAnn, "web", note});
        changes.jobs.insert("web");
    };
    response = "HTTP 500";
    notes(RunState::Lost);
    EXPECT_FALSE(waits(seconds{5}).empty());
    notes(RunState::Complete);
    EXPECT_EQ(waits(minutes{5}), AlertKinds{});
}

TEST_F(Alerting, TakesOverWithTheSameId) {
    const auto name = name_with_rank(1, {kAnn});
    meets(kAnn, Standing::Alive);
    learns(job(1, 9, name));
    Note note;
    note.alerts.push_back({.kind = AlertKind::JobDown, .number = 3, .generation = 4});
    note.alerts.back().webhooks.push_back(1);
    view.see(NoteSeen{kAnn, name, note});
    EXPECT_EQ(waits(minutes{1}), AlertKinds{});
    meets(kAnn, Standing::Dead);
    ASSERT_EQ(waits(seconds{1}), AlertKinds{AlertKind::JobDown});
    EXPECT_EQ(requests[0].id, "job.down/" + name + "/4.3");
}

TEST_F(Alerting, RetriesALastingOutageForeverAndOtherAlertsForAnHour) {
    response = "HTTP 500";
    learns(job());
    EXPECT_FALSE(waits(minutes{90}).empty());
    EXPECT_EQ(waits(minutes{5}), AlertKinds(5, AlertKind::JobDown));
    ASSERT_NE(webhook_failure(view, "ops"), nullptr);
    EXPECT_EQ(webhook_failure(view, "ops")->error, "HTTP 500");
    sees(claim_of(job(), 0, 1));
    EXPECT_FALSE(waits(minutes{70}).empty());
    EXPECT_EQ(waits(minutes{10}), AlertKinds{});

    changes.sent_alerts.push_back({0, "ops", ""});
    settle();
    EXPECT_EQ(webhook_failure(view, "ops"), nullptr);
}

TEST_F(Alerting, RenewsAnOutageAtAlertmanagerAndResolvesIt) {
    adds("ops",
         {.id = 1, .format = WebhookFormat::Alertmanager, .kinds = AlertKinds{AlertKind::JobDown}});
    learns(job());
    EXPECT_EQ(waits(minutes{3}), AlertKinds(3, AlertKind::JobDown));
    sees(claim_of(job(), 0, 1));
    EXPECT_EQ(waits(minutes{10}), AlertKinds{AlertKind::JobUp});
}

TEST_F(Alerting, SendsHeartbeatsOnlyToTheWebhookThatAsksForThem) {
    adds("pulse", {.id = 2, .heartbeat_ms = 60'000});
    EXPECT_EQ(waits(seconds{150}), AlertKinds(3, AlertKind::Heartbeat));
}

TEST_F(Alerting, FindsTheNewestFailedAndMissedRuns) {
    Note note;
    note.runs.push_back({.time_ms = 180'000,
                         .state = RunState::Failed,
                         .why = "exit code 1",
                         .for_ms = 180'000,
                         .utc_offset = 8 * 3600});
    note.runs.push_back({.time_ms = 120'000, .state = RunState::Complete});
    note.runs.push_back({.time_ms = 60'000, .state = RunState::Missed});
    const auto incidents = incidents_of(view, job(), note);
    ASSERT_EQ(incidents.size(), 2U);
    EXPECT_EQ(incidents[0].message, "web: run 1970-01-01T08:03:00+08:00 failed: exit code 1");
    EXPECT_GT(incidents[0].relevant_until.ms, 180'000);
    EXPECT_EQ(incidents[1].kind, AlertKind::RunMissed);
    EXPECT_EQ(incidents[1].relevant_until.ms, 60'000);
}

TEST(AlertJoin, UnitesWhoWasToldAndKeepsTheNewestAlerts) {
    const Alert lone{.kind = AlertKind::NodeDown, .number = 3, .sees = 1, .members = 3};
    std::vector<Alert> a(1, lone);
    std::vector<Alert> b(1, lone);
    a[0].told.push_back(1);
    b[0].told.push_back(2);
    b[0].sees = 2;
    b.push_back({.kind = AlertKind::NodeDown, .number = 1});
    b.push_back({.kind = AlertKind::NodeUp, .number = 2});
    const auto joined = join_alerts(a, b);
    EXPECT_EQ(joined, join_alerts(b, a));
    EXPECT_EQ(joined, join_alerts(joined, b));
    ASSERT_EQ(joined.size(), kAlertsKept);
    EXPECT_EQ(joined[1].sees, 2U);
    EXPECT_EQ(joined[1].told.size(), 2U);
}

// A healthy job with a ready standby and a backup, both made at midnight.
struct VolumeAlerting : Alerting {
    static constexpr std::int64_t kHourMs = 3'600'000;

    VolumeAlerting() {
        view.copies = &index;
        wall = copy.as_of;
        spec.container.mounts = {{.source = "data", .target = "/data"}};
        spec.standby.copies = 1;
        spec.backup.enabled = true;
        view.volumes[volume.id][kSelf] = volume.record;
        sees(claim_of(spec, 0, 1));
    }

    AlertKinds publishes(Duration duration = seconds{30}) {
        index.see({kSelf, group_key(group.history), Blob{encode_group(group)}});
        index.see({other, copy_key(copy.id), Blob{encode_copy(copy)}});
        index.see({kSelf, backup_key(volume.id), Blob{encode_backup(backup)}});
        learns(spec);
        return waits(duration);
    }

    job::Spec spec = job();
    CopyIndex index;
    NodeId other{7, 7};
    GroupVolume volume{{"data", 0}, {.used = true}};
    GroupRecord group{.history = 1,
                      .volumes = {volume},
                      .standbys = {other},
                      .options = {.copies = 1}};
    CopyRecord copy{.id = 1,
                    .volumes = {volume},
                    .history = 1,
                    .round = 1,
                    .as_of = {2400 * kHourMs}};
    BackupRecord backup{.snapshot = "s", .time = copy.as_of};
};

TEST_F(VolumeAlerting, NoticesALateStandbyWithoutAChangeOfTheView) {
    EXPECT_EQ(publishes(), AlertKinds{});
    wall.ms += kHourMs;
    EXPECT_EQ(waits(minutes{5}), AlertKinds{AlertKind::StandbyLate});
    copy.as_of = wall;
    EXPECT_EQ(publishes(), AlertKinds{AlertKind::StandbyReady});
}

TEST_F(VolumeAlerting, GivesAFirstCopyAnHour) {
    copy.round = 0;
    EXPECT_EQ(publishes(minutes{59}), AlertKinds{});
    EXPECT_EQ(waits(minutes{2}), AlertKinds{AlertKind::StandbyLate});
}

TEST_F(VolumeAlerting, DoesNotTakeAnotherAttemptForARecovery) {
    copy.round = 0;
    copy.error = "the disk is full";
    EXPECT_EQ(publishes(), AlertKinds{AlertKind::StandbyLate});
    copy.error.clear();
    EXPECT_EQ(publishes(), AlertKinds{});
    spec.standby.exclude = {"data"};
    EXPECT_EQ(publishes(), AlertKinds{AlertKind::StandbyReady});
}

TEST_F(VolumeAlerting, ReportsAKeptCopyUntilItIsRemoved) {
    spec.standby = {};
    spec.backup = {};
    copy.state = CopyState::Kept;
    EXPECT_EQ(publishes(), AlertKinds{AlertKind::CopyKept});
    copy.state = CopyState::Deleting;
    EXPECT_EQ(publishes(), AlertKinds{AlertKind::CopyCleared});
    EXPECT_EQ(controller.wakeup(), kNever);
}

TEST_F(VolumeAlerting, ReportsABackupThatIsSixHoursOverdue) {
    spec.standby = {};
    wall.ms += 9 * kHourMs;
    EXPECT_EQ(publishes(), AlertKinds{});
    wall.ms += kHourMs;
    spec.backup.timezone = "Asia/Tokyo";
    EXPECT_EQ(publishes(), AlertKinds{});
    spec.backup.timezone = "UTC";
    ASSERT_EQ(publishes(), AlertKinds{AlertKind::BackupFailed});
    EXPECT_EQ(requests[0].alert.message, "web: volume data.0: its backup is overdue");
    backup.time = wall;
    EXPECT_EQ(publishes(), AlertKinds{AlertKind::BackupOk});
}

TEST_F(VolumeAlerting, RenewsEachProblemOfAJobAtAlertmanager) {
    adds("ops", {.id = 1, .format = WebhookFormat::Alertmanager});
    group.standbys.clear();
    group.shortage = "there is no other node";
    backup.error = "there is no target";
    const AlertKinds both{AlertKind::StandbyLate, AlertKind::BackupFailed};
    EXPECT_EQ(publishes(), both);
    EXPECT_EQ(waits(minutes{1}), both);
}

struct StateExport : Alerting {
    StateExport() {
        view.copies = &index;
        view.secrets.see({kBackupTargetSecret, SecretScope{"target"}});
        wall = hour(100);
    }

    static WallTime hour(std::int64_t count) { return {count * 3'600'000}; }

    void reports(const NodeId& node, WallTime saved, const std::string& error = {}) {
        const BackupRecord record{.time = saved, .error = error, .target = "target"};
        index.see({node, kStateBackupKey, Blob{encode_backup(record)}});
        changes.jobs.insert(node_note(node));
    }

    CopyIndex index;
};

TEST_F(StateExport, IsDueAfterAnHourAndThenDaily) {
    EXPECT_FALSE(should_export(view, wall, {hour(101).ms - 1}));
    EXPECT_TRUE(should_export(view, wall, hour(101)));
    reports(kAnn, hour(101));
    EXPECT_FALSE(should_export(view, wall, hour(124)));
    EXPECT_TRUE(should_export(view, wall, hour(125)));
}

TEST_F(StateExport, NeedsHalfOfTheMembers) {
    meets(kAnn, Standing::Unreachable);
    EXPECT_TRUE(should_export(view, {}, wall));
    meets(kBob, Standing::Unreachable);
    EXPECT_FALSE(should_export(view, {}, wall));
}

TEST_F(StateExport, RaisesOneAlertHoweverManyNodesFail) {
    adds("shop", {.id = 2, .project = "shop"});
    meets(kAnn, Standing::Dead);
    view.drained.insert(kAnn);
    reports(std::max(kSelf, kAnn), {}, "the target is full");
    ASSERT_EQ(waits(minutes{1}), AlertKinds{AlertKind::BackupFailed});
    EXPECT_TRUE(requests[0].alert.message.ends_with("the target is full"));
    reports(std::min(kSelf, kAnn), {}, "the target is full");
    EXPECT_EQ(waits(minutes{1}), AlertKinds{});
    reports(std::min(kSelf, kAnn), wall);
    EXPECT_EQ(waits(minutes{1}), AlertKinds{AlertKind::BackupOk});
}

TEST_F(StateExport, RaisesAnAlertWhenItIsSixHoursOverdue) {
    reports(kSelf, hour(70));
    EXPECT_EQ(waits(minutes{11}), AlertKinds{});
    wall = hour(101);
    EXPECT_EQ(waits(minutes{11}), AlertKinds{AlertKind::BackupFailed});
}

}  // namespace
}  // namespace shoal::placement
