// Pods and probes, as the executor runs them.
#include "node/base/cause.h"
#include "node/job/pod.h"
#include "placement/rules/slots.h"
#include "tests/placement/lone_executor.h"

#include <gtest/gtest.h>

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace shoal::placement {
namespace {

using job::ContainerRole;
using job::ProbeType;
using Requests = std::vector<std::string>;

const ContainerId kPod{{"web", 0}, 1};

ContainerId in_pod(const std::string& name) {
    return {kPod.slot, kPod.epoch, name};
}

job::Spec pod_job(RestartPolicy restart = RestartPolicy::Always) {
    auto out = job();
    out.restart = restart;
    out.container.containers = {{.name = "logs", .role = ContainerRole::Companion, .image = "l"},
                                {.name = "proxy", .role = ContainerRole::Sidecar, .image = "p"},
                                {.name = "setup", .role = ContainerRole::Init, .image = "s"}};
    return out;
}

// Every 10 seconds, with 3 retries. The test is the key of `failing` below.
job::Spec with_probe(job::Spec spec, ProbeType type, const std::string& test,
                     const std::string& container = {}) {
    job::Probe probe{.type = type, .container = container};
    probe.check.kind = HealthCheck::Kind::Program;
    probe.check.test = {test};
    spec.container.probes.push_back(probe);
    return spec;
}

// An executor whose checks are answered at once. Starts and stops are answered by the test.
struct PodsAndProbes : testing::Test {
    PodsAndProbes() { (void)lone.starts(); }

    // Returns the starts and stops since the last call: "+proxy", "-main", and "release".
    Requests requests() { return std::exchange(asked, {}); }

    void note(const Effect& effect, Effects& answers) {
        const auto name = [](const ContainerId& id) { return id.name.empty() ? "main" : id.name; };
        if (const auto* start = std::get_if<StartContainer>(&effect)) {
            asked.push_back("+" + name(start->id));
            started[name(start->id)] = *start;
        } else if (const auto* stop = std::get_if<StopContainer>(&effect)) {
            asked.push_back(stop->keeps_network ? "-" + name(stop->id) : "release");
            grace_ms = stop->grace_ms;
        } else if (const auto* published = std::get_if<PublishClaim>(&effect)) {
            claim = published->claim.value_or(Claim{.state = ClaimState::Stopped});
        } else if (const auto* persist = std::get_if<Persist>(&effect)) {
            lone.disk().write(persist->batch);
        } else if (const auto* check = std::get_if<CheckContainer>(&effect)) {
            const std::string& test = check->check.test.front();
            checks[test].push_back(name(check->id));
            const auto outcome =
                failing.contains(test) ? CheckOutcome::Failed : CheckOutcome::Passed;
            LoneExecutor::append(answers, lone.checks({check->id, check->number, outcome, "503"}));
        }
    }

    void take(Effects effects) {
        while (!effects.empty()) {
            for (const Effect& effect : std::exchange(effects, {})) {
                note(effect, effects);
            }
        }
    }

    void pass(int count) {
        take(lone.waits({}));
        for (int i = 0; i < count; ++i) {
            take(lone.waits(seconds{1}));
        }
    }

    void report(const std::string& name, ContainerState state, std::int32_t code = 0) {
        take(lone.reports(ContainerReport{in_pod(name), state, code}));
        pass(0);
    }

    void place(const job::Spec& spec) {
        (void)lone.learns(spec);
        take(lone.takes(spec, {{0, 1, {}}}));
    }

    void run_all(const job::Spec& spec) {
        place(spec);
        if (job::is_pod(spec.container)) {
            report("proxy", ContainerState::Running);
            report("setup", ContainerState::Exited);
        }
        report("", ContainerState::Running);
        if (job::is_pod(spec.container)) report("logs", ContainerState::Running);
        (void)requests();
    }

    void restart_agent(const job::Spec& spec, const Requests& running, bool keeps_disk = true) {
        lone = LoneExecutor{keeps_disk ? lone.disk() : tests::Disk{}};
        lone.view().see(JobChanged{spec.name, 1, spec});
        if (keeps_disk) lone.view().see(ClaimSeen{kSelf, kPod.slot, kPod.epoch, claim});
        std::vector<ContainerReport> found;
        for (const std::string& name : running) {
            found.push_back({.id = in_pod(name)});
        }
        (void)requests();
        take(lone.starts(facts_of("self"), found));
        pass(0);
    }

    bool is_promised() { return lone.machine().ledger().find(kPod) != nullptr; }

    LoneExecutor lone;
    Requests asked;
    std::map<std::string, StartContainer> started;
    std::map<std::string, Requests> checks;
    std::set<std::string> failing;
    std::uint32_t grace_ms = 0;
    Claim claim;
};

job::Spec with_companions(std::vector<job::PodContainer> companions) {
    auto out = job();
    out.container.container_name = "vpn";
    out.container.containers = std::move(companions);
    return out;
}

TEST_F(PodsAndProbes, ACompanionWaitsForTheCheckOfTheMainContainerAtEachStart) {
    auto spec = with_companions({{.name = "app", .image = "a", .after = {"vpn"}}});
    spec.container.health = {.kind = HealthCheck::Kind::Program,
                             .test = {"tunnel"},
                             .interval_ms = 1000,
                             .retries = 100};
    failing = {"tunnel"};
    place(spec);
    report("", ContainerState::Running);
    pass(20);
    EXPECT_EQ(requests(), Requests{"+main"});
    failing.clear();
    pass(6);
    EXPECT_EQ(requests(), Requests{"+app"});
    report("app", ContainerState::Running);
    EXPECT_EQ(claim.state, ClaimState::Healthy);
    failing = {"tunnel"};
    report("", ContainerState::Exited, 1);
    report("app", ContainerState::Exited, 1);
    pass(1);
    report("", ContainerState::Running);
    pass(20);
    EXPECT_EQ(requests(), Requests{"+main"});
}

TEST_F(PodsAndProbes, ACompanionThatMustCompleteRunsOnceAndHoldsBackTheOthers) {
    const auto spec = with_companions({{.name = "seed",
                                        .image = "s",
                                        .restart = job::CompanionRestart::OnFailure,
                                        .must_complete = true},
                                       {.name = "app", .image = "a", .after = {"seed"}}});
    place(spec);
    report("", ContainerState::Running);
    report("seed", ContainerState::Running);
    EXPECT_EQ(claim.detail, "running; container seed: has not completed yet");
    report("seed", ContainerState::Exited, 1);
    pass(1);
    EXPECT_EQ(requests(), (Requests{"+main", "+seed", "+seed"}));
    report("seed", ContainerState::Exited);
    EXPECT_EQ(requests(), Requests{"+app"});
    report("app", ContainerState::Running);
    restart_agent(spec, {"", "app"});
    pass(10);
    EXPECT_EQ(requests(), Requests{});
    EXPECT_EQ(claim.state, ClaimState::Healthy);
}

TEST_F(PodsAndProbes, ACompanionInheritsTheDependenciesOfACompletedCompanion) {
    auto spec = with_companions({{.name = "seed",
                                  .image = "s",
                                  .restart = job::CompanionRestart::Never,
                                  .after = {"vpn"},
                                  .must_complete = true},
                                 {.name = "app", .image = "a", .after = {"seed"}}});
    spec.container.health = {.kind = HealthCheck::Kind::Program,
                             .test = {"tunnel"},
                             .interval_ms = 1000,
                             .retries = 100};
    spec.restart = RestartPolicy::Always;
    place(spec);
    report("", ContainerState::Running);
    pass(6);
    report("seed", ContainerState::Running);
    report("seed", ContainerState::Exited);
    EXPECT_EQ(requests(), (Requests{"+main", "+seed", "+app"}));
    failing = {"tunnel"};
    restart_agent(spec, {});
    pass(2);
    report("", ContainerState::Running);
    pass(20);
    EXPECT_EQ(requests(), Requests{"+main"});
    failing.clear();
    pass(6);
    EXPECT_EQ(requests(), Requests{"+app"});
}

TEST_F(PodsAndProbes, AFailedCompanionThatIsNeverRestartedKeepsTheReplicaUnready) {
    const auto spec =
        with_companions({{.name = "seed", .image = "s", .restart = job::CompanionRestart::Never}});
    place(spec);
    report("", ContainerState::Running);
    report("seed", ContainerState::Exited, 3);
    for (int agent = 0; agent < 2; ++agent) {
        (void)requests();
        pass(10);
        EXPECT_EQ(claim.detail, "running; container seed: exited with status 3");
        EXPECT_EQ(claim.detail_code.cause, Cause::CompanionFailed);
        restart_agent(spec, {""});
        EXPECT_EQ(requests(), Requests{});
    }
}

TEST_F(PodsAndProbes, ACompanionThatHasCompletedWithoutAnAgentDoesNotRunAgain) {
    place(
        with_companions({{.name = "seed", .image = "s", .restart = job::CompanionRestart::Never}}));
    report("", ContainerState::Running);
    report("seed", ContainerState::Running);
    (void)requests();
    lone = LoneExecutor{lone.disk()};
    take(lone.starts(facts_of("self"), {{.id = kPod}, {in_pod("seed"), ContainerState::Exited}}));
    pass(10);
    EXPECT_EQ(requests(), Requests{});
    EXPECT_EQ(claim.state, ClaimState::Healthy);
}

TEST_F(PodsAndProbes, AVolumeIsUsedOnlyOnceAContainerThatMountsItHasRun) {
    auto spec = pod_job();
    spec.container.mounts = {{.source = "of-setup", .target = "/a", .container = "setup"},
                             {.source = "of-main", .target = "/b"},
                             {.source = "of-logs", .target = "/c", .container = "logs"}};
    const auto used = [&] {
        Requests names;
        for (const auto& [id, record] : lone.machine().volumes().all()) {
            if (record.used) names.push_back(id.name);
        }
        return names;
    };
    place(spec);
    report("proxy", ContainerState::Running);
    EXPECT_EQ(used(), Requests{});
    report("setup", ContainerState::Exited);
    EXPECT_EQ(used(), Requests{"of-setup"});
    report("", ContainerState::Running);
    EXPECT_EQ(used(), (Requests{"of-main", "of-setup"}));
    restart_agent(spec, {"", "proxy", "logs"});
    EXPECT_EQ(used(), (Requests{"of-logs", "of-main", "of-setup"}));
}

TEST_F(PodsAndProbes, ReadinessRestartsNothing) {
    failing = {"ready"};
    run_all(with_probe(job(), ProbeType::Readiness, "ready"));
    EXPECT_EQ(claim.state, ClaimState::Starting);
    EXPECT_EQ(claim.health, Health::Starting);
    EXPECT_EQ(claim.detail, "running; its readiness probe has not passed yet: 503");
    failing = {};
    pass(1);
    EXPECT_EQ(claim.state, ClaimState::Healthy) << "the first pass does not wait for the interval";
    failing = {"ready"};
    pass(29);
    EXPECT_EQ(claim.state, ClaimState::Healthy);
    pass(600);
    EXPECT_EQ(claim.state, ClaimState::Unhealthy);
    EXPECT_EQ(claim.health, Health::NotReady);
    EXPECT_EQ(claim.detail, "not ready; its readiness probe fails: 503");
    failing = {};
    pass(10);
    EXPECT_EQ(claim.health, Health::Healthy);
    EXPECT_EQ(requests(), Requests{});
}

TEST_F(PodsAndProbes, ReadinessObeysItsDelayAndItsSuccesses) {
    auto spec = with_probe(job(), ProbeType::Readiness, "ready");
    spec.container.probes[0].delay_ms = 5000;
    spec.container.probes[0].successes = 2;
    run_all(spec);
    pass(14);
    EXPECT_EQ(checks["ready"].size(), 1U);
    EXPECT_EQ(claim.state, ClaimState::Starting);
    pass(1);
    EXPECT_EQ(claim.state, ClaimState::Healthy);
}

TEST_F(PodsAndProbes, StartupHoldsBackTheOtherProbesAndGetsAllItsIntervals) {
    failing = {"up", "live"};
    auto spec = with_probe(job(), ProbeType::Startup, "up");
    run_all(
        with_probe(with_probe(spec, ProbeType::Liveness, "live"), ProbeType::Readiness, "ready"));
    pass(29);
    EXPECT_EQ(requests(), Requests{});
    EXPECT_EQ(checks.size(), 1U);
    pass(1);
    EXPECT_EQ(requests(), Requests{"release"});
    report("", ContainerState::Gone);
    EXPECT_EQ(claim.detail, "its startup probe failed 3 times: 503");
    pass(1);
    EXPECT_EQ(requests(), Requests{"+main"});
}

TEST_F(PodsAndProbes, FailedLivenessEndsAReplicaThatIsNeverRestarted) {
    auto spec = with_probe(job(), ProbeType::Liveness, "live");
    spec.restart = RestartPolicy::Never;
    failing = {"live"};
    run_all(spec);
    EXPECT_EQ(claim.state, ClaimState::Healthy);
    pass(30);
    report("", ContainerState::Exited, 0);
    EXPECT_EQ(claim.state, ClaimState::Failed);
    EXPECT_EQ(claim.detail, "its liveness probe failed 3 times: 503");
}

TEST_F(PodsAndProbes, ContainersStartInOrder) {
    failing = {"up"};
    place(with_probe(pod_job(), ProbeType::Startup, "up", "proxy"));
    EXPECT_EQ(requests(), Requests{"+proxy"});
    report("proxy", ContainerState::Running);
    EXPECT_EQ(requests(), Requests{});
    EXPECT_EQ(claim.detail, "container proxy: startup probe has not passed yet: 503");
    failing = {};
    pass(1);
    EXPECT_EQ(requests(), Requests{"+setup"});
    report("setup", ContainerState::Running);
    EXPECT_EQ(claim.detail, "init container setup: running");
    report("setup", ContainerState::Exited);
    EXPECT_EQ(requests(), Requests{"+main"});
    report("", ContainerState::Running);
    EXPECT_EQ(requests(), Requests{"+logs"});
    EXPECT_EQ(claim.state, ClaimState::Starting);
    report("logs", ContainerState::Running);
    EXPECT_EQ(claim.state, ClaimState::Healthy);
    EXPECT_TRUE(started["main"].in_pod);
    EXPECT_EQ(started["setup"].container.image, "s");
}

TEST_F(PodsAndProbes, ContainersStopInReverseWithinTheGracePeriod) {
    run_all(pod_job());
    take(lone.learns_of_deletion("web"));
    EXPECT_EQ(requests(), Requests{"-logs"});
    EXPECT_EQ(grace_ms, 5000U);
    pass(5);
    report("logs", ContainerState::Exited, 137);
    report("logs", ContainerState::Gone);
    EXPECT_EQ(requests(), Requests{"-main"});
    EXPECT_EQ(grace_ms, 5000U);
    report("", ContainerState::Gone);
    EXPECT_EQ(requests(), Requests{"-proxy"});
    report("proxy", ContainerState::Gone);
    EXPECT_EQ(requests(), Requests{"release"});
    EXPECT_TRUE(is_promised());
    report("", ContainerState::Gone);
    EXPECT_FALSE(is_promised());
    EXPECT_EQ(claim.state, ClaimState::Stopped);
}

TEST_F(PodsAndProbes, EachContainerRestartsAlone) {
    run_all(with_probe(pod_job(), ProbeType::Liveness, "live", "logs"));
    report("proxy", ContainerState::Exited, 3);
    EXPECT_EQ(claim.health, Health::NotReady);
    EXPECT_EQ(claim.detail, "not ready; container proxy: exited with status 3");
    pass(1);
    report("proxy", ContainerState::Running);
    EXPECT_EQ(claim.state, ClaimState::Healthy);
    report("", ContainerState::Exited, 1);
    pass(1);
    report("", ContainerState::Running);
    failing = {"live"};
    pass(30);
    report("logs", ContainerState::Gone);
    pass(1);
    EXPECT_EQ(requests(), (Requests{"+proxy", "+main", "-logs", "+logs"}));
    EXPECT_EQ(claim.restarts, 3U);
}

TEST_F(PodsAndProbes, AFailedInitContainerFollowsTheRestartPolicy) {
    place(pod_job(RestartPolicy::OnFailure));
    report("proxy", ContainerState::Running);
    report("setup", ContainerState::Exited, 2);
    EXPECT_EQ(claim.state, ClaimState::Backoff);
    EXPECT_EQ(claim.detail, "init container setup: exited with status 2");
    pass(1);
    EXPECT_EQ(requests(), (Requests{"+proxy", "+setup", "+setup"}));
}

TEST_F(PodsAndProbes, TheTimeoutOfABatchStopsAnInitContainer) {
    auto spec = pod_job(RestartPolicy::Never);
    spec.batch.timeout_ms = 5000;
    place(spec);
    report("proxy", ContainerState::Running);
    report("setup", ContainerState::Running);
    pass(5);
    report("setup", ContainerState::Exited, 0);
    EXPECT_EQ(requests(), (Requests{"+proxy", "+setup", "-setup", "-proxy"}));
    EXPECT_EQ(claim.detail, "timed out after 5s");
}

TEST_F(PodsAndProbes, AResultOutlastsAnAgentThatWasStoppingTheSidecars) {
    const auto spec = pod_job(RestartPolicy::Never);
    run_all(spec);
    report("", ContainerState::Exited);
    EXPECT_EQ(requests(), Requests{"-logs"});
    EXPECT_TRUE(is_promised());
    restart_agent(spec, {"proxy"});
    report("proxy", ContainerState::Gone);
    report("", ContainerState::Gone);
    EXPECT_EQ(requests(), (Requests{"-proxy", "release"}));
    EXPECT_FALSE(is_promised());
    EXPECT_EQ(claim.state, ClaimState::Complete);
}

TEST_F(PodsAndProbes, AnAdoptedPodStaysReadyAndRepeatsNoInitContainer) {
    auto spec = with_probe(pod_job(), ProbeType::Readiness, "ready", "proxy");
    spec = with_probe(spec, ProbeType::Startup, "up");
    run_all(spec);
    failing = {"ready", "up"};
    restart_agent(spec, {"", "logs", "proxy"});
    EXPECT_EQ(claim.state, ClaimState::Healthy);
    EXPECT_EQ(requests(), Requests{});
    restart_agent(spec, {"", "logs"});
    EXPECT_EQ(claim.health, Health::NotReady);
    EXPECT_EQ(requests(), Requests{"+proxy"});
}

TEST_F(PodsAndProbes, AnAdoptedSidecarThatIsStartingIsNotProbedForLiveness) {
    auto spec = with_probe(pod_job(), ProbeType::Startup, "up", "proxy");
    spec = with_probe(spec, ProbeType::Liveness, "alive", "proxy");
    run_all(spec);
    failing = {"up", "alive"};
    restart_agent(spec, {"", "logs"});
    report("proxy", ContainerState::Running);
    checks.clear();
    restart_agent(spec, {"", "logs", "proxy"});
    pass(1);
    EXPECT_FALSE(checks["up"].empty());
    EXPECT_EQ(checks["alive"], Requests{});
}

TEST_F(PodsAndProbes, ContainersWithoutAPromiseAndAMainContainerAreStopped) {
    restart_agent(pod_job(), {"logs", "proxy"}, false);
    report("logs", ContainerState::Gone);
    report("proxy", ContainerState::Gone);
    EXPECT_EQ(requests(), (Requests{"-logs", "-proxy", "release"}));
}

TEST_F(PodsAndProbes, HooksRunInTheirContainers) {
    auto spec = pod_job();
    spec.container.post_start = {{.command = {"hello"}},
                                 {.command = {"hello"}, .container = "proxy"}};
    spec.container.pre_stop = {{.command = {"bye"}, .container = "logs"}};
    run_all(spec);
    take(lone.learns_of_deletion("web"));
    pass(0);
    pass(0);
    EXPECT_EQ(checks["hello"], (Requests{"proxy", "main"}));
    EXPECT_EQ(checks["bye"], Requests{"logs"});
    EXPECT_EQ(requests(), Requests{"-logs"});
}

TEST_F(PodsAndProbes, APrivilegedSidecarIsRefusedAndNotStartedAfterAnAdoption) {
    auto spec = pod_job();
    spec.container.containers[1].process.privileged = true;
    const auto refusals = refused(lone.takes(spec, {{0, 1, {}}}));
    ASSERT_EQ(refusals.size(), 1U);
    EXPECT_EQ(refusals[0].why, Refusal::Privilege);
    restart_agent(spec, {"", "logs"}, false);
    pass(5);
    EXPECT_EQ(requests(), Requests{});
    EXPECT_NE(claim.detail.find(kNoPrivilege), std::string::npos);
}

TEST(PodReservation, IsTheSumOrTheLargestInitContainerWithItsSidecars) {
    auto spec = pod_job();
    spec.container.containers[0].need = {100, kGiB};
    spec.container.containers[1].reservation = {200, kGiB};
    spec.container.containers[2].need = {3000, kGiB};
    EXPECT_EQ(reserved(spec), (Resources{3200, 3 * kGiB}));
}

}  // namespace
}  // namespace shoal::placement
