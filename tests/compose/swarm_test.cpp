// Stack files of Swarm: what they mean here, and what is reported where that differs.
#include "node/compose/render.h"
#include "node/job/text.h"
#include "tests/compose/files.h"

#include <gmock/gmock.h>

namespace shoal::compose {
namespace {

using job::RestartPolicy;
using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

// A project whose first service has these keys, in flow style.
Project stack(const std::string& keys, const std::string& more = {}) {
    return loaded("services:\n  web: {image: web, " + keys + "}\n" + more);
}

std::string verdicts(const Project& project) {
    std::string out;
    for (const auto& finding : project.findings) {
        out += std::string{to_string(finding.treatment)} + " " + to_string(finding.path) + "\n";
    }
    return out;
}

TEST(Swarm, ReplicatedAndGlobalServicesRestartOnFailure) {
    for (const auto* keys : {"deploy: {replicas: 1}", "deploy: {mode: global}",
                             "deploy: {mode: replicated}", "restart: '', deploy: {replicas: 2}"}) {
        const auto project = stack(keys);
        EXPECT_EQ(project.services.at(0).job.restart, RestartPolicy::OnFailure) << keys;
        EXPECT_THAT(lines_of(project.remarks), HasSubstr("restart is on-failure")) << keys;
    }
}

TEST(Swarm, UpdateAndRollbackSettingsReachTheJob) {
    const auto project = stack(
        "deploy: {update_config: {parallelism: 2, order: stop-first, delay: 10s, monitor: 1m, "
        "max_failure_ratio: 0.25, failure_action: rollback}, rollback_config: {parallelism: 0}}");
    const job::UpdatePolicy update{.parallelism = 2,
                                   .order = job::UpdateOrder::StopFirst,
                                   .delay_ms = 10'000,
                                   .monitor_ms = 60'000,
                                   .max_failure_ratio = 250'000,
                                   .failure_action = job::FailureAction::Rollback};
    const auto spec = spec_of(project, project.services.at(0), "");
    EXPECT_EQ(spec.update, update);
    EXPECT_EQ(spec.rollback.settings, job::UpdatePolicy{.parallelism = 0});
    EXPECT_THAT(verdicts(project), IsEmpty());
}

TEST(Swarm, OtherServicesDoNotRestart) {
    for (const auto* keys : {"deploy: {placement: {constraints: [node.zone == a]}}", "scale: 2",
                             "restart: no, deploy: {replicas: 1}",
                             "deploy: {replicas: 1, restart_policy: {condition: none}}"}) {
        EXPECT_EQ(stack(keys).services.at(0).job.restart, RestartPolicy::Never) << keys;
    }
    const auto awaited = [](const std::string& condition) {
        return stack("deploy: {replicas: 1}",
                     "  app: {image: a, depends_on: {web: {condition: " + condition + "}}}")
            .services.at(0)
            .job.restart;
    };
    EXPECT_EQ(awaited("service_completed_successfully"), RestartPolicy::Never);
    EXPECT_EQ(awaited("service_started"), RestartPolicy::OnFailure);
}

TEST(Swarm, DeployLabelsAreLabelsOfTheJob) {
    const auto project = stack(
        "labels: {a: own, b: own}, deploy: {labels: [traefik.enable=true, b=deploy, "
        "shoal.project=x, '']}",
        "  more: {image: a, labels: [traefik.x=1, com.centurylinklabs.watchtower.enable=1]}");
    EXPECT_EQ(spec_of(project, project.services.at(0), "").container.labels,
              (Variables{{"a", "own"},
                         {"b", "deploy"},
                         {"traefik.enable", "true"},
                         {"shoal.project", "shop"},
                         {"shoal.service", "web"}}));
    EXPECT_THAT(project.findings, IsEmpty());
    const auto remarks = lines_of(project.remarks);
    EXPECT_THAT(remarks, AllOf(HasSubstr("reads them itself"), HasSubstr("Watchtower"),
                               HasSubstr("are reserved; this label is ignored")));
    EXPECT_EQ(remarks.find("Traefik"), remarks.rfind("Traefik")) << "once for the project";
}

TEST(Swarm, TemplatesAreLeftToTheNode) {
    for (const auto* keys : {"environment: {ID: '{{.Task.Slot}}', N: '{{.Node.Hostname}}'}",
                             "hostname: 'db-{{.Task.Slot}}'", "hostname: '{{ .Node.Hostname }}'"}) {
        const auto project = stack(keys);
        const auto spec = spec_of(project, project.services.at(0), "");
        EXPECT_TRUE(spec.container.templates && job::validate(spec)) << keys;
        EXPECT_THAT(spec.naming.aliases, IsEmpty());
        EXPECT_EQ(verdicts(project) + lines_of(project.remarks), "");
    }
    EXPECT_FALSE(stack("environment: {J: '{{ .Value }}'}, command: ['{{.Task.Slot}}']")
                     .services.at(0)
                     .job.container.templates);
    EXPECT_THAT(complaints("services: {a: {image: a, hostname: 'a b{{.Task.Slot}}'}}"),
                HasSubstr("hostname"));
}

TEST(Swarm, TemplatesThatStayAreReported) {
    const auto remarks = lines_of(
        stack("environment: {ID: '{{.Task.Slot}}', N: '{{len .Node.ID}}', J: '{{ .Value }}'}, "
              "volumes: ['/srv/{{.Task.Slot}}:/data']")
            .remarks);
    EXPECT_THAT(remarks, AllOf(HasSubstr("'N' does more than name a field"),
                               HasSubstr("'/srv/{{.Task.Slot}}'"), Not(HasSubstr("'J'")),
                               Not(HasSubstr("'ID'"))));
}

TEST(Swarm, TemplatesNameVolumes) {
    const auto with = [](const std::string& volume) {
        return stack("volumes: ['d:/d']",
                     "  b: {image: b, volumes: ['d:/d']}\nvolumes: {d: " + volume + "}");
    };
    const auto project = with("{name: 'd-{{.Task.Slot}}'}");
    for (const auto& service : project.services) {
        EXPECT_EQ(service.job.container.mounts.at(0).source, "d-slot");
        EXPECT_FALSE(service.job.container.mounts.at(0).shared);
    }
    EXPECT_EQ(verdicts(project), "");
    EXPECT_THAT(lines_of(project.remarks), HasSubstr("each replica has a volume 'd-slot'"));
    const auto external = with("{name: '{{.Service.Name}}-d', external: true}");
    EXPECT_EQ(external.services.at(1).job.container.mounts.at(0).source, "shop_b-d");
    for (const auto* volume :
         {"{name: 'd-{{.Task.Slot}}', external: true}", "{name: '{{len .Node.ID}}'}"}) {
        EXPECT_THAT(verdicts(with(volume)), HasSubstr("not yet volumes.d.name")) << volume;
    }
}

TEST(Swarm, DifferentTemplatesNameDifferentVolumes) {
    std::set<std::string> names;
    for (const std::string field : {"Task.Slot", "Task.ID", "Task.Name", "Node.ID", "Node.Hostname",
                                    "Node.Platform.OS", "Node.Platform.Architecture"}) {
        const auto project =
            stack("volumes: ['d:/d']", "volumes: {d: {name: 'x-{{." + field + "}}'}}");
        names.insert(project.services.at(0).job.container.mounts.at(0).source);
    }
    EXPECT_EQ(names.size(), 7U);
}

TEST(Swarm, AReservationIsNoLimit) {
    const auto project = stack("deploy: {resources: {reservations: {memory: 64M, cpus: '0.5'}}}");
    EXPECT_EQ(project.services.at(0).job.container.need, job::Resources{});
    EXPECT_EQ(project.services.at(0).job.container.reservation, (job::Resources{500, 64U << 20U}));
    EXPECT_THAT(project.remarks, IsEmpty());
    const auto both = stack("mem_limit: 64m, mem_reservation: 32m").services.at(0).job.container;
    EXPECT_EQ(both.need.memory_bytes, 64U << 20U);
    EXPECT_EQ(both.reservation.memory_bytes, 32U << 20U);
}

TEST(Swarm, TheEndpointModeIsHonouredUnlessItIsLeftOut) {
    auto source = source_of("services: {a: {image: a, deploy: {endpoint_mode: dnsrr}}}");
    EXPECT_TRUE(loaded(source).services.at(0).job.naming.round_robin);
    source.ignored = {{"services", "*", "deploy", "endpoint_mode"}};
    EXPECT_FALSE(loaded(source).services.at(0).job.naming.round_robin);
    EXPECT_EQ(verdicts(loaded(source)), "ignored services.a.deploy.endpoint_mode\n");
}

TEST(Swarm, ConstraintsAreTakenInAnyCase) {
    const auto project = stack(
        "deploy: {placement: {preferences: [{spread: node.id}], constraints: [node.id == x, "
        "node.Labels.A==b, Node.Hostname != c, engine.labels.d == e]}}");
    std::string constraints;
    for (const auto& constraint : project.services.at(0).job.constraints) {
        constraints += to_string(constraint) + "; ";
    }
    EXPECT_EQ(constraints,
              "node.name == x; node.labels.A == b; node.name != c; node.labels.d == e; ");
    EXPECT_EQ(project.services.at(0).job.spread, std::vector<std::string>{"node.name"});
}

TEST(Swarm, SomePlatformConstraintsAreMetByAllNodesOrByNone) {
    const auto verdict = [](const std::string& constraint) {
        return verdicts(stack("deploy: {placement: {constraints: ['" + constraint + "']}}"));
    };
    for (const auto* met : {"node.platform.arch != armv7l", "node.platform.os!=windows"}) {
        EXPECT_THAT(verdict(met), HasSubstr("ignored ")) << met;
    }
    for (const auto* unmet : {"node.platform.arch == armv7l", "node.platform.OS != Linux"}) {
        EXPECT_THAT(verdict(unmet), HasSubstr("unsupported ")) << unmet;
    }
    EXPECT_THAT(verdict("node.role = manager"), HasSubstr("warning "));
    EXPECT_THAT(verdict("node.ip == 10.0.0.0/8"), HasSubstr("not yet "));
}

TEST(Swarm, APlatformSelectsTheArchitectureOfTheNodes) {
    const auto project = loaded(
        "services: {web: {image: web, platform: linux/arm64/v8, deploy: {placement: "
        "{constraints: ['node.Platform.Arch != x86_64']}}}}");
    EXPECT_TRUE(project.findings.empty());
    EXPECT_EQ(job_of(project, project.services.at(0), "").at("constraints").dump(),
              R"(["node.platform.arch != x86_64","node.platform.arch == arm64"])");
}

TEST(Swarm, GlobalServicesShareTheVolumeOfTheirNode) {
    const std::string keys = "deploy: {mode: global}, volumes: ['d:/d']";
    for (const auto& one : stack(keys, "  b: {image: b, " + keys + "}\nvolumes: {d: }").services) {
        EXPECT_EQ(one.job.container.mounts.at(0).source, "shop_d");
        EXPECT_FALSE(one.job.container.mounts.at(0).shared);
    }
    EXPECT_THAT(complaints("services: {a: {image: a, " + keys +
                           "}, b: {image: b, volumes: ['d:/d']}}\nvolumes: {d: }"),
                HasSubstr("used by a replicated service exists on one node"));
}

TEST(Swarm, IgnoredPropagationAndPullPoliciesAreReported) {
    EXPECT_THAT(lines_of(stack("pull_policy: daily, volumes: ['/:/host:ro,rslave']").remarks),
                AllOf(HasSubstr("not refreshed by age"), HasSubstr("propagation is ignored")));
    EXPECT_THAT(stack("volumes: ['/srv/shared:/shared']").remarks, IsEmpty());
}

}  // namespace
}  // namespace shoal::compose
