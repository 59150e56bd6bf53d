// `network_mode: none`, `pid: host`, and what else a service takes from its container's runtime.
#include "node/compose/hook_jobs.h"
#include "node/compose/render.h"
#include "tests/compose/files.h"

#include <gmock/gmock.h>

namespace shoal::compose {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Pair;

constexpr const char* kOffline = "services:\n  web: {image: web, network_mode: none, pid: host";

TEST(Namespaces, AreRead) {
    const auto project = loaded(kOffline + std::string{"}"});
    const auto spec = spec_of(project, project.services.at(0), {});
    EXPECT_THAT(project.findings, IsEmpty());
    EXPECT_EQ(job_of(project, project.services[0], {})["process"]["network"], "none");
    EXPECT_THAT(job::reach_of(spec.container.process), ElementsAre("the host's processes"));
    EXPECT_THAT(lines_of(project.services[0].privileges), HasSubstr("services.web.pid: "));
}

TEST(Namespaces, StayAsInTheReleasesIfTheirKeysAreLeftOut) {
    auto source = source_of(kOffline + std::string{", ports: [80]}"});
    source.ignored = {{"services", "web", "network_mode"}, {"services", "*", "pid"}};
    const auto project = loaded(source);
    EXPECT_EQ(project.services.at(0).job, service("    ports: [80]\n").job);
    EXPECT_THAT(project.services[0].privileges, IsEmpty());
    EXPECT_EQ(project.findings.size(), 2U);
}

TEST(Namespaces, NothingThatNeedsANetworkIsAcceptedWithoutOne) {
    const auto project = loaded(kOffline + std::string{", ports: [80]}"});
    ASSERT_EQ(project.findings.size(), 1U);
    EXPECT_EQ(project.findings[0].treatment, Treatment::Warned);
    auto spec = spec_of(project, project.services.at(0), {});
    job::imply_ports(spec, {{80}});
    EXPECT_TRUE(job::validate(spec));
    spec.container.ports.push_back({.container_port = 80});
    const auto valid = job::validate(spec);
    ASSERT_FALSE(valid);
    EXPECT_THAT(valid.error().detail, HasSubstr("'none' cannot have published or exposed ports"));
    EXPECT_THAT(complaints(kOffline + std::string{", networks: [default]}"}),
                HasSubstr("mutually exclusive"));
    EXPECT_THAT(
        complaints(kOffline + std::string{"}\n  app: {image: a, network_mode: 'service:web'}"}),
        HasSubstr("'web' has no network to share"));
}

TEST(DockerNames, AreLabelsOfTheServicesJobAlone) {
    const auto project = loaded(
        "services:\n  vpn: {image: vpn, container_name: tunnel, pre_start: [{command: a}]}\n"
        "  app: {image: app, container_name: client, network_mode: 'service:vpn'}\n");
    const auto services = services_to_deploy(project);
    ASSERT_EQ(services.size(), 2U);
    EXPECT_FALSE(
        spec_of(project, services[0], {}).container.labels.contains("shoal.container-name"));
    const auto labels = spec_of(project, services[1], {}).container.labels;
    EXPECT_THAT(labels, Contains(Pair("shoal.container-name", "tunnel")));
    EXPECT_THAT(labels, Contains(Pair("shoal.container-name.app", "client")));
}

}  // namespace
}  // namespace shoal::compose
