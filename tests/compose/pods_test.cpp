// Probes, service names, subpaths, companions and init containers in Compose files.
#include "node/compose/hook_jobs.h"
#include "node/compose/render.h"
#include "tests/compose/files.h"

#include <gmock/gmock.h>

#include <algorithm>
#include <map>
#include <string>
#include <vector>

namespace shoal::compose {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::UnorderedElementsAre;

std::map<std::string, job::Spec> valid_jobs_of(const Project& project) {
    std::map<std::string, job::Spec> out;
    for (const Service& service : services_to_deploy(project)) {
        out[service.name] = spec_of(project, service, {});
        const auto valid = job::validate(out[service.name]);
        EXPECT_TRUE(valid) << valid.error().detail;
    }
    return out;
}

std::string file_with_companion(const std::string& keys, const std::string& others = {}) {
    return "services:\n  vpn: {image: vpn, restart: always}\n"
           "  app: {image: app, network_mode: 'service:vpn', " +
           keys + "}\n" + others;
}

TEST(ComposeProbes, AreReadByType) {
    const auto web = service(R"(    x-shoal:
      probes:
        startup: {cmd: [test, -e, /up], retries: 30}
        readiness: {http: 8080/healthz, headers: {Host: shop}, interval: 5s, delay: 1s, successes: 2}
        liveness: {grpc: 9000/shop.Cart}
)");
    const auto& probes = web.job.container.probes;
    ASSERT_EQ(probes.size(), 3U);
    EXPECT_THAT(probes[0].check.test, ElementsAre("8080/healthz", "Host: shop"));
    EXPECT_EQ(probes[0].check.interval_ms, 5000U);
    EXPECT_EQ(probes[0].delay_ms, 1000U);
    EXPECT_EQ(probes[0].successes, 2U);
    EXPECT_THAT(probes[1].check.test, ElementsAre("9000", "shop.Cart"));
    EXPECT_EQ(probes[2].check.kind, job::HealthCheck::Kind::Program);
    EXPECT_EQ(probes[2].check.retries, 30U);
}

TEST(ComposeProbes, AndServiceNamesThatAreInvalidAreErrors) {
    const std::map<std::string, std::string> cases{
        {"probes: [a]", "expected a map"},
        {"probes: {ready: {tcp: 1}}", "expected readiness, liveness or startup"},
        {"probes: {startup: {tcp: 1, http: 2}}", "exactly one of"},
        {"probes: {startup: {http: /up}}", "probes.startup.http: expected PORT[/PATH]"},
        {"probes: {startup: {tcp: 1, interval: 1ms}}", "probes.startup.interval: expected 100ms"},
        {"probes: {startup: {tcp: 1, headers: {A: b}}}", "only http and https"},
        {"probes: {startup: {tcp: 1, intervall: 1s}}", "did you mean 'interval'"},
        {"services: {api: {ports: [80]}}", "expected PORT:TARGET"},
        {"services: {'a b': {}}", "'a b' is not valid"},
        {"fs_group: staff", "fs_group: 'staff' is not valid"}};
    for (const auto& [keys, expected] : cases) {
        EXPECT_THAT(complaints("services: {web: {image: web, x-shoal: {" + keys + "}}}"),
                    HasSubstr(expected));
    }
}

TEST(ComposeServiceNames, AndTheOtherSettingsOfReplicasAreRead) {
    const auto web = service(R"(    x-shoal:
      services: {api: {ports: ["80:8080", 53:5353/udp]}, peers: {headless: true}}
      namespace: prod
      ordered_start: true
      fs_group: 70
)");
    const auto& names = web.job.naming.services;
    ASSERT_EQ(names.size(), 2U);
    EXPECT_THAT(names[0].ports, ElementsAre(job::ServicePort{80, 8080},
                                            job::ServicePort{53, 5353, job::Protocol::Udp}));
    EXPECT_TRUE(names[1].headless);
    EXPECT_EQ(web.job.naming.name_space, "prod");
    EXPECT_TRUE(web.job.ordered_start);
    EXPECT_EQ(web.job.container.process.fs_group, 70U);
}

TEST(ComposeSubpath, IsMountedUnlessItIsLeftOut) {
    const auto file = [](const std::string& subpath) {
        return "volumes: {d: {}, b: {driver_opts: {o: bind, device: /srv}}}\n"
               "services: {web: {image: web, volumes: [\n"
               "  {type: volume, source: d, target: /d, volume: {subpath: " +
               subpath + "}},\n  {type: volume, source: b, target: /b, volume: {subpath: x}}]}}";
    };
    auto source = source_of(file("./a/b/"));
    const auto mounts = loaded(source).services.at(0).job.container.mounts;
    EXPECT_EQ(mounts.at(0).subpath, "a/b");
    EXPECT_EQ(mounts.at(1).source, "/srv/x");
    source.ignored.push_back(parse_path("services.web.volumes[0].volume.subpath").value());
    EXPECT_EQ(loaded(source).services.at(0).job.container.mounts.at(0).subpath, "");
    EXPECT_THAT(complaints(file("../a")), HasSubstr("a relative path inside the volume"));
    EXPECT_THAT(complaints(file("/a")), HasSubstr("a relative path inside the volume"));
}

TEST(ComposeCompanions, RunInTheReplicasOfTheServiceWhoseNetworkTheyUse) {
    auto jobs = valid_jobs_of(loaded(R"(
volumes: {state: {x-shoal: {backup: false}}, media: {x-shoal: {backup: true}}}
services:
  vpn: {image: vpn, restart: always, scale: 2, volumes: ["state:/state"], pre_start: [{command: a}]}
  app:
    image: app
    network_mode: service:vpn
    depends_on: [vpn, db]
    volumes: ["state:/state:ro", "media:/media"]
    healthcheck: {test: check, interval: 10s, start_period: 1m}
  db: {image: db}
  client: {image: client, depends_on: {app: {condition: service_healthy}}, links: ["app:a"]}
)"));
    EXPECT_FALSE(jobs.contains("app"));
    const job::Spec& pod = jobs["vpn"];
    ASSERT_EQ(pod.container.containers.size(), 1U);
    EXPECT_EQ(pod.container.containers[0].image, "app");
    EXPECT_THAT(pod.naming.aliases, ElementsAre("app"));
    EXPECT_THAT(pod.after, Contains(job::After{.job = "shop/db", .condition = {}}));
    ASSERT_EQ(pod.container.mounts.size(), 3U);
    EXPECT_EQ(pod.container.mounts[1].container, "app");
    EXPECT_FALSE(pod.container.mounts[1].shared);
    EXPECT_TRUE(pod.backup.enabled);
    EXPECT_THAT(pod.backup.exclude, ElementsAre("shop_state"));
    ASSERT_EQ(pod.container.probes.size(), 2U);
    EXPECT_EQ(pod.container.probes[0].check.interval_ms, 10'000U);
    EXPECT_EQ(pod.container.probes[1].check.retries, 19U);  // 90 s at intervals of 5 s
    EXPECT_THAT(jobs["vpn/pre-1"].container.containers, IsEmpty());
    EXPECT_THAT(
        jobs["client"].after,
        ElementsAre(job::After{.job = "shop/vpn", .condition = job::After::Condition::Healthy}));
    EXPECT_EQ(jobs["client"].naming.links.at("a"), "shop/vpn");
}

TEST(ComposeCompanions, CannotHaveSettingsOfTheWholeJob) {
    const auto project = loaded(
        file_with_companion("ports: [80], scale: 2, x-shoal: {routes: [a.test], fs_group: 5}"));
    std::vector<std::string> refused;
    for (const Finding& finding : project.findings) {
        if (is_refused(finding)) refused.push_back(to_string(finding.path));
    }
    EXPECT_THAT(refused, UnorderedElementsAre("services.app.ports", "services.app.scale",
                                              "services.app.x-shoal.routes"));
    const auto errors_with = [](const std::string& other) {
        return complaints(file_with_companion("", "  c: {image: c, " + other + "}"));
    };
    EXPECT_THAT(errors_with("network_mode: 'service:x'"), HasSubstr("'x' is not defined"));
    EXPECT_THAT(errors_with("network_mode: 'service:c'"), HasSubstr("is the service itself"));
    EXPECT_THAT(errors_with("network_mode: 'service:app'"), HasSubstr("name that one"));
    EXPECT_THAT(
        complaints(file_with_companion(
            "restart: always",
            "  c: {image: c, depends_on: {app: {condition: service_completed_successfully}}}")),
        HasSubstr("'app' never completes"));
    EXPECT_THAT(
        complaints(file_with_companion("depends_on: [c]", "  c: {image: c, depends_on: [vpn]}")),
        HasSubstr("dependency cycle"));
}

TEST(ComposeCompanions, AreNamedInACycleThatTheyCause) {
    EXPECT_THAT(
        complaints(file_with_companion("depends_on: [c]", "  c: {image: c, depends_on: [vpn]}")),
        HasSubstr("'app' runs in the replicas of 'vpn', which wait for its dependencies"));
    EXPECT_THAT(complaints("services:\n  vpn: {image: vpn, depends_on: [c]}\n"
                           "  app: {image: app, network_mode: 'service:vpn'}\n"
                           "  c: {image: c, depends_on: [app]}\n"),
                HasSubstr("'app' runs in the replicas of 'vpn', which are awaited in its place"));
}

job::PodContainer companion_in(const Project& project) {
    EXPECT_TRUE(std::ranges::none_of(project.findings, is_refused));
    return valid_jobs_of(project).at("vpn").container.containers.at(0);
}

TEST(ComposeCompanions, WaitUntilTheMainContainerIsHealthyUnlessThatIsLeftOut) {
    EXPECT_THAT(companion_in(loaded(file_with_companion("depends_on: [vpn]"))).after, IsEmpty());
    auto source = source_of(file_with_companion("depends_on: {vpn: {condition: service_healthy}}"));
    EXPECT_THAT(companion_in(loaded(source)).after, ElementsAre("vpn"));
    source.ignored.push_back(parse_path("services.app.depends_on.vpn.condition").value());
    EXPECT_THAT(companion_in(loaded(source)).after, IsEmpty());
}

TEST(ComposeCompanions, HaveTheirOwnRestartPolicyUnlessThatIsLeftOut) {
    using enum job::CompanionRestart;
    EXPECT_EQ(companion_in(loaded(file_with_companion(""))).restart, OnFailure);
    EXPECT_EQ(companion_in(loaded(file_with_companion("restart: always"))).restart, AsJob);
    auto source = source_of(file_with_companion("restart: 'no'"));
    EXPECT_EQ(companion_in(loaded(source)).restart, Never);
    source.ignored.push_back(parse_path("services.app.restart").value());
    EXPECT_EQ(companion_in(loaded(source)).restart, AsJob);
}

TEST(ComposeCompanions, CanBeAwaitedUntilTheyHaveCompleted) {
    const std::string waits = "depends_on: {app: {condition: service_completed_successfully}}}";
    const auto project = loaded(file_with_companion("", "  c: {image: c, " + waits));
    EXPECT_TRUE(companion_in(project).must_complete);
    EXPECT_EQ(companion_in(project).restart, job::CompanionRestart::Never);
    EXPECT_THAT(
        valid_jobs_of(project).at("c").after,
        ElementsAre(job::After{.job = "shop/vpn", .condition = job::After::Condition::Healthy}));
    const auto inside =
        loaded(file_with_companion("", "  a: {image: a, network_mode: 'service:vpn', " + waits));
    EXPECT_TRUE(companion_in(inside).must_complete);
    EXPECT_THAT(valid_jobs_of(inside).at("vpn").container.containers.at(1).after,
                ElementsAre("app"));
}

TEST(ComposeCompanions, MayNameTheContainerOfAnotherService) {
    const auto with_mode = [](const std::string& name) {
        return "services:\n  vpn: {image: vpn, container_name: tunnel}\n"
               "  app: {image: app, network_mode: 'container:" +
               name + "'}\n";
    };
    EXPECT_EQ(valid_jobs_of(loaded(with_mode("tunnel"))).at("vpn").container.containers.size(), 1U);
    for (const char* name : {"vpn", "other", ""}) {
        auto source = source_of(with_mode(name));
        const auto findings = loaded(source).findings;
        ASSERT_EQ(findings.size(), 1U) << name;
        EXPECT_TRUE(is_refused(findings[0]));
        EXPECT_THAT(findings[0].why,
                    HasSubstr("no service of this project has the container_name"));
        source.ignored.push_back(parse_path("services.app.network_mode").value());
        EXPECT_EQ(valid_jobs_of(loaded(source)).size(), 2U);
    }
}

TEST(ComposeCompanions, StayJobsOfTheirOwnIfTheKeyIsLeftOut) {
    auto source = source_of(file_with_companion("ports: [80]"));
    source.ignored.push_back(parse_path("services.*.network_mode").value());
    EXPECT_EQ(valid_jobs_of(loaded(source)).size(), 2U);
}

TEST(ComposeHooks, PerReplicaAreInitContainers) {
    auto jobs = valid_jobs_of(loaded(R"(
volumes: {d: {}}
services:
  web:
    image: web
    hostname: shop
    volumes: ["d:/d"]
    pre_start: [{command: migrate}, {command: chown app /d, user: root, per_replica: true}]
)"));
    EXPECT_EQ(jobs.size(), 2U);
    const job::Template& pod = jobs["web"].container;
    ASSERT_EQ(pod.containers.size(), 1U);
    EXPECT_EQ(pod.containers[0].role, job::ContainerRole::Init);
    EXPECT_EQ(pod.containers[0].process.user, "root");
    EXPECT_EQ(pod.mounts.back().container, "pre-2");
    EXPECT_EQ(service("    pre_start: [{command: a, per_replica: true}]").job.hooks.revision, 0U);
    EXPECT_THAT(complaints("services: {a: {image: a, pre_start: [{command: a, per_replica: true}, "
                           "{command: b}]}}"),
                HasSubstr("list them last"));
}

}  // namespace
}  // namespace shoal::compose
