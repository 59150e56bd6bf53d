// The `driver_opts` of networks.
#include "tests/compose/files.h"

#include <gmock/gmock.h>

namespace shoal::compose {
namespace {

using ::testing::HasSubstr;
using ::testing::IsEmpty;

std::string file_with_option(const std::string& option) {
    return "services: {web: {image: web, ports: ['81:80', '0.0.0.0:82:80', '90'], expose: [91]}}\n"
           "networks: {default: {driver_opts: {com.docker.network." +
           option + "}}}\n";
}

std::vector<std::string> addresses_of(const Project& project) {
    std::vector<std::string> out;
    for (const auto& port : project.services.at(0).job.container.ports) {
        out.push_back(port.host_ip);
    }
    return out;
}

TEST(NetworkOptions, TheHostBindingAppliesToPortsWithoutAnAddress) {
    const auto project = loaded(file_with_option("bridge.host_binding_ipv4: 127.0.0.1"));
    EXPECT_THAT(addresses_of(project),
                testing::ElementsAre("127.0.0.1", "0.0.0.0", "127.0.0.1", ""));
    EXPECT_THAT(project.findings, IsEmpty());
    EXPECT_THAT(lines_of(project.remarks), HasSubstr("0.0.0.0:HOST:CONTAINER"));
    EXPECT_EQ(addresses_of(loaded(file_with_option("bridge.host_binding_ipv4: 0.0.0.0"))).at(0),
              "");
}

TEST(NetworkOptions, TheHostBindingMustBeAnIpv4Address) {
    for (const std::string address : {"localhost", "'::1'", "10.0.0.0/8"}) {
        EXPECT_THAT(complaints(file_with_option("bridge.host_binding_ipv4: " + address)),
                    HasSubstr("an IPv4 address"));
    }
}

TEST(NetworkOptions, OnlyThoseThatRestrictAccessAreRefused) {
    const auto refuses = [](const char* option) {
        return is_refused(loaded(file_with_option(option)).findings.at(0));
    };
    for (const char* option :
         {"bridge.enable_icc: 'false'", "bridge.enable_ip_masquerade: 0",
          "bridge.gateway_mode_ipv4: isolated", "bridge.inhibit_ipv4: 'true'"}) {
        EXPECT_TRUE(refuses(option)) << option;
    }
    for (const char* option :
         {"bridge.enable_icc: 'true'", "bridge.name: br0", "driver.mtu: 1400"}) {
        EXPECT_FALSE(refuses(option)) << option;
    }
}

}  // namespace
}  // namespace shoal::compose
