#include "node/network/resolv.h"

#include "node/network/hosts_file.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace shoal::network {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

TEST(DirectServers, AreThoseOfTheHostThatAContainerReaches) {
    const std::string behind = "nameserver 192.0.2.7\n";
    EXPECT_THAT(
        direct_servers({"# ours\nnameserver 192.0.2.1\nnameserver 192.0.2.2\n", behind}, {}),
        ElementsAre("192.0.2.1", "192.0.2.2"));
    EXPECT_THAT(direct_servers({"nameserver 127.0.0.53\n", behind}, {}), ElementsAre("192.0.2.7"));
    EXPECT_THAT(
        direct_servers({"nameserver 127.0.0.1\nnameserver 192.0.2.1\nnameserver ::1\n", ""}, {}),
        ElementsAre("192.0.2.1"));
    EXPECT_THAT(direct_servers({behind, ""}, {"10.0.0.53"}), ElementsAre("10.0.0.53"));
}

TEST(DirectServers, AreNeverPublicOnesThatTheHostDoesNotUse) {
    for (const char* etc : {"", "search lan\n", "nameserver 127.0.0.53\n", "nameserver\n",
                            "nameserver nonsense\n", "nameserver 2001:db8::1\n", "\xff\xfe"}) {
        EXPECT_THAT(direct_servers({etc, "nameserver 127.0.0.1\n"}, {}), IsEmpty()) << etc;
    }
}

TEST(ResolvConf, HasWhatTheJobWishesInThePlaceOfTheNodes) {
    const ResolvSources node{"nameserver 192.0.2.1\nsearch lan\noptions edns0\n"};
    EXPECT_EQ(resolv_conf(node, {.servers = {"127.0.0.11"}}),
              "nameserver 127.0.0.11\nsearch lan\noptions edns0\n");
    EXPECT_EQ(resolv_conf(node, {.search = {"a.example", "b.example"}}),
              "options edns0\nsearch a.example b.example\n");
    EXPECT_EQ(resolv_conf(node, {.search = {"."}, .options = {"ndots:2"}}), "options ndots:2\n");
}

TEST(ResolvConf, GetsAndLosesServersBehindTheFirst) {
    const std::string alone = "nameserver 127.0.0.11\nsearch lan\n";
    const auto three =
        with_servers_behind(alone, "127.0.0.11", {"192.0.2.1", "192.0.2.2", "192.0.2.3"});
    EXPECT_EQ(three,
              "nameserver 127.0.0.11\nnameserver 192.0.2.1\nnameserver 192.0.2.2\nsearch lan\n");
    EXPECT_EQ(with_servers_behind(three, "127.0.0.11", {}), alone);
    EXPECT_EQ(with_servers_behind("nameserver 127.0.0.11\nnameserver 9.9.9.9", "127.0.0.11", {}),
              "nameserver 127.0.0.11\n");
    const std::string of_a_vpn = "nameserver 10.8.0.1\n" + alone;
    EXPECT_EQ(with_servers_behind(of_a_vpn, "127.0.0.11", {"192.0.2.1"}), of_a_vpn);
}

TEST(HostsFile, HasTheContainersOwnNameOnce) {
    const auto own = *parse_ipv4("10.210.4.3");
    const auto text = with_services(hosts_file("web-0", own, {}), {{"web-0", own}, {"web", own}});
    EXPECT_EQ(text.find("web-0"), text.rfind("web-0"));
    EXPECT_THAT(text, HasSubstr("10.210.4.3\tweb\n"));
}

TEST(HostsFile, HasTheHostsOfTheJob) {
    EXPECT_EQ(extra_hosts({"db=10.0.0.5", "six=::1", "here=host-gateway"}, *parse_ipv4("10.1.0.1")),
              "10.0.0.5\tdb\n::1\tsix\n10.1.0.1\there\n");
}

TEST(ResolvSources, TakeMissingFilesForEmptyOnes) {
    const auto sources = read_resolv_sources("/nonexistent/resolv.conf", "/nonexistent/upstream");
    EXPECT_THAT(sources.etc, IsEmpty());
    EXPECT_THAT(sources.upstream, IsEmpty());
}

TEST(HostsFile, HasLocalhostTheContainerAndTheRest) {
    EXPECT_EQ(hosts_file("web-0", *parse_ipv4("10.210.4.3"), {{"db", *parse_ipv4("10.210.4.4")}}),
              "127.0.0.1\tlocalhost\n::1\tlocalhost ip6-localhost ip6-loopback\n"
              "10.210.4.3\tweb-0\n10.210.4.4\tdb\n");
}

}  // namespace
}  // namespace shoal::network
