// The names that a job lists in `services`: what is valid, and which ports they imply.
#include "node/job/spec.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace shoal::job {
namespace {

using testing::HasSubstr;

std::string naming_fault(const Naming& naming, const std::string& name = "shop/web") {
    const auto good = validate(Spec{.name = name, .container = {.image = "a"}, .naming = naming});
    return good ? std::string{} : good.error().detail;
}

std::string service_fault(const std::vector<ServiceName>& services) {
    return naming_fault({.services = services});
}

TEST(ServiceNames, AreDnsLabelsOfAJobInAProject) {
    EXPECT_EQ(naming_fault({.services = {{"web-2"}, {std::string(63, 'a')}}, .name_space = "a"}),
              "");
    for (const auto& bad : std::vector<std::string>{"Web", "a.b", "a_b", "-a", "a-", "a\n1.2.3.4 b",
                                                    std::string(64, 'a')}) {
        EXPECT_THAT(service_fault({{bad}}), HasSubstr("not a valid DNS label")) << bad;
        EXPECT_THAT(naming_fault({.name_space = bad}), HasSubstr("namespace: '")) << bad;
    }
    EXPECT_THAT(service_fault({ServiceName{}}), HasSubstr("not a valid DNS label"));
    EXPECT_THAT(service_fault({{"localhost"}}), HasSubstr("the container itself"));
    EXPECT_THAT(service_fault({{"a"}, {"a"}}), HasSubstr("'a' is listed twice"));
    EXPECT_THAT(naming_fault({.services = {{"a"}}}, "web"), HasSubstr("PROJECT/web"));
    EXPECT_THAT(naming_fault({.name_space = "a"}, "web"), HasSubstr("PROJECT/web"));
}

TEST(ServiceNames, HaveDistinctPortsThatAreMappedUnlessHeadless) {
    EXPECT_EQ(service_fault({{"a", {{53, 1}, {53, 2, Protocol::Udp}}}, {"b", {{1, 1}}, true}}), "");
    EXPECT_THAT(service_fault({{"a", {{53, 1}, {53, 2}}}}), HasSubstr("port 53/tcp twice"));
    EXPECT_THAT(service_fault({{"a", {{0, 1}}}}), HasSubstr("from 1 to 65535"));
    EXPECT_THAT(service_fault({{"a", {{1, 0}}}}), HasSubstr("from 1 to 65535"));
    EXPECT_THAT(service_fault({{"a", {{80, 8080}}, true}}), HasSubstr("is headless"));
}

TEST(ServiceNames, AreLimited) {
    std::vector<ServiceName> names;
    ServiceName wide{"a"};
    for (std::uint16_t i = 1; i <= 257; ++i) {
        if (i <= 65) names.push_back({std::to_string(i)});
        wide.ports.push_back({i, i});
    }
    EXPECT_THAT(service_fault(names), HasSubstr("more than 64 names"));
    EXPECT_THAT(service_fault({wide}), HasSubstr("more than 256 ports"));
}

TEST(ServiceNames, ChangeTheTemplateOnlyByTheirTargets) {
    const auto ports_of = [](const std::vector<ServiceName>& services) {
        Spec spec{.name = "shop/web", .naming = {.services = services}};
        imply_ports(spec, {{9000}});
        return spec.container.ports;
    };
    const auto ports = ports_of({{"a", {{80, 8080}, {53, 5353, Protocol::Udp}}}});
    ASSERT_EQ(ports.size(), 3U);
    EXPECT_EQ(
        ports[1],
        (PortWish{.container_port = 5353, .protocol = Protocol::Udp, .reach = PortReach::Implied}));
    EXPECT_EQ(ports_of({{"b", {{1, 5353, Protocol::Udp}}}, {"c", {{2, 9000}, {3, 8080}}}}), ports);
}

}  // namespace
}  // namespace shoal::job
