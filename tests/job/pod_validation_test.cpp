// Probes and pods: what is valid, and that jobs without them are unchanged.
#include "node/base/ascii.h"
#include "node/job/pod.h"
#include "node/job/probes.h"

#include <gmock/gmock.h>

#include <functional>
#include <string>
#include <utility>
#include <vector>

namespace shoal::job {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using TestKind = HealthCheck::Kind;

Probe probe_with(TestKind kind, std::vector<std::string> test, std::string container = {}) {
    Probe out{.container = std::move(container)};
    out.check.kind = kind;
    out.check.test = std::move(test);
    return out;
}

Spec job_without_new_fields() {
    Spec out;
    out.name = "shop/web";
    out.naming.aliases = {"front"};
    out.container.image = "web:1";
    out.container.process.hostname = "shop";
    out.container.mounts = {{.source = "data", .target = "/data"}};
    out.container.files = {{.target = "/conf", .content = to_blob("text")}};
    return out;
}

Spec pod_with_proxy() {
    Spec out = job_without_new_fields();
    out.container.container_name = "web";
    out.container.containers = {{.name = "proxy", .image = "proxy:1"}};
    out.container.mounts.push_back({.source = "logs", .target = "/data", .container = "proxy"});
    out.container.probes = {probe_with(TestKind::Tcp, {"80"}),
                            probe_with(TestKind::Tcp, {"81"}, "proxy")};
    return out;
}

std::string error_after(const std::function<void(Template&)>& change) {
    Spec spec = pod_with_proxy();
    change(spec.container);
    const auto valid = validate(spec);
    return valid ? "valid" : valid.error().detail;
}

TEST(ProbeRequests, HaveAPortAPathAndHeaders) {
    const auto http =
        parse_probe_request(probe_with(TestKind::Https, {"443/a?b", "Host:  x:1"}).check);
    ASSERT_TRUE(http);
    EXPECT_EQ(http->port, 443);
    EXPECT_EQ(http->path, "/a?b");
    EXPECT_EQ(http->headers.at(0).value, "x:1");
    EXPECT_EQ(parse_probe_request(probe_with(TestKind::Http, {"80"}).check)->path, "/");
    EXPECT_EQ(parse_probe_request(probe_with(TestKind::Grpc, {"80", "a.B"}).check)->path, "a.B");
}

TEST(ProbeValidation, RefusesInvalidTests) {
    for (const Probe& probe :
         {probe_with(TestKind::Http, {}), probe_with(TestKind::Http, {"0"}),
          probe_with(TestKind::Http, {"65536"}), probe_with(TestKind::Http, {"80/a b"}),
          probe_with(TestKind::Http, {"80", "A: b\r\nC: d"}),
          probe_with(TestKind::Http, {"80", "A"}), probe_with(TestKind::Tcp, {"80/a"}),
          probe_with(TestKind::Tcp, {"80", "a"}), probe_with(TestKind::Shell, {}),
          probe_with(TestKind::Off, {})}) {
        EXPECT_THAT(error_after([&](Template& pod) { pod.probes[0] = probe; }),
                    HasSubstr("probes[0].test: "));
    }
    EXPECT_THAT(error_after([](Template& pod) { pod.health = pod.probes[0].check; }),
                HasSubstr("health."));
}

TEST(ProbeValidation, NamesTheField) {
    EXPECT_THAT(error_after([](Template& pod) { pod.probes[1].check.interval_ms = 99; }),
                HasSubstr("probes[1].interval_ms: "));
    EXPECT_THAT(error_after([](Template& pod) { pod.probes[1].check.retries = 0; }),
                HasSubstr("probes[1].retries: "));
    EXPECT_THAT(error_after([](Template& pod) { pod.probes[1].container.clear(); }),
                HasSubstr("probes[1].type: "));
    EXPECT_THAT(error_after([](Template& pod) {
                    pod.probes[0].type = ProbeType::Liveness;
                    pod.probes[0].successes = 2;
                }),
                HasSubstr("probes[0].successes: "));
}

TEST(PodValidation, NamesTheField) {
    EXPECT_EQ(error_after([](Template& /*pod*/) {}), "valid");
    EXPECT_THAT(error_after([](Template& pod) { pod.containers[0].name = "web"; }),
                HasSubstr("containers[0].name: another container"));
    EXPECT_THAT(error_after([](Template& pod) { pod.containers[0].name = "a/b"; }),
                HasSubstr("containers[0].name: expected"));
    EXPECT_THAT(error_after([](Template& pod) { pod.containers[0].image.clear(); }),
                HasSubstr("containers[0].image"));
    EXPECT_THAT(error_after([](Template& pod) { pod.containers[0].process.hostname = "a"; }),
                HasSubstr("containers[0].process: "));
    EXPECT_THAT(error_after([](Template& pod) { pod.containers[0].role = ContainerRole::Init; }),
                HasSubstr("containers[0].role: "));
    EXPECT_THAT(error_after([](Template& pod) { pod.mounts[1].container = "other"; }),
                HasSubstr("mounts: 'other' is not in 'containers'"));
    EXPECT_THAT(error_after([](Template& pod) { pod.containers.resize(kPodContainersMax + 1); }),
                HasSubstr("more than 16"));
}

TEST(PodValidation, ChecksTheSettingsOfCompanions) {
    const auto error_with = [](const PodContainer& container) {
        return error_after([&](Template& pod) { pod.containers.push_back(container); });
    };
    const PodContainer seed{.name = "seed",
                            .image = "s",
                            .restart = CompanionRestart::Never,
                            .after = {"web"},
                            .must_complete = true};
    EXPECT_EQ(error_with(seed), "valid");
    for (const char* name : {"seed", "other", ""}) {
        EXPECT_THAT(error_with({.name = "seed", .image = "s", .after = {name}}),
                    HasSubstr("containers[1].after: "));
    }
    EXPECT_THAT(error_with({.name = "seed", .image = "s", .must_complete = true}),
                HasSubstr("containers[1].must_complete: "));
    EXPECT_THAT(
        error_with({.name = "seed", .role = ContainerRole::Init, .image = "s", .after = {"web"}}),
        HasSubstr("containers[1].role: "));
}

TEST(PodContainers, GetTheirOwnItemsAndTheNetworkOfTheReplica) {
    const Template proxy = container_template(pod_with_proxy().container, "proxy");
    EXPECT_EQ(proxy.image, "proxy:1");
    EXPECT_EQ(proxy.process.hostname, "shop");
    EXPECT_THAT(proxy.mounts, ElementsAre(Mount{.source = "logs", .target = "/data"}));
    EXPECT_THAT(proxy.files, IsEmpty());
    EXPECT_THAT(proxy.probes, ElementsAre(probe_with(TestKind::Tcp, {"81"})));
}

TEST(PodEncoding, KeepsAllFields) {
    EXPECT_EQ(decode(encode(pod_with_proxy())).value(), pod_with_proxy());
}

// The values are from before these fields existed. Other values would replace all replicas.
TEST(PodEncoding, LeavesOtherJobsUnchanged) {
    const Spec spec = job_without_new_fields();
    EXPECT_EQ(template_hash(spec.container), 6481955082860640572U);
    EXPECT_EQ(hex_encode(encode(spec)),
              "dc0010a873686f702f776562019ea57765623a319090808092000090cd2710c2dc001da090a0a473"
              "686f70a0a0c2c2c2c2c3909080800000000000909090909000c2c290919a00a464617461a52f6461"
              "7461c2c2c2c30000c29196a52f636f6e66c404746578740000cd0124c29700900000000000009000"
              "00000000909591a566726f6e748090c2c20090c20000");
}

}  // namespace
}  // namespace shoal::job
