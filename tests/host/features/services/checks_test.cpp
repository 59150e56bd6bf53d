// Where the checks of registered services may connect, and how their results count.
#include "node/host/features/services/check_targets.h"
#include "node/host/features/services/checker.h"

#include <asio/executor_work_guard.hpp>
#include <asio/ip/tcp.hpp>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <optional>
#include <string>

namespace shoal::host {
namespace {

catalog::Registration checked_at(const std::string& target, bool no_loopback) {
    using Kind = catalog::Check::Kind;
    return {.check = {.kind = target.starts_with("http") ? Kind::Http : Kind::Tcp,
                      .target = target,
                      .no_loopback = no_loopback}};
}

TEST(CheckTargets, AreNeverLinkLocal) {
    for (const auto* ip :
         {"169.254.0.1", "169.254.255.1", "::ffff:169.254.0.1", "fe80::1", "fe80::1%eth0"}) {
        EXPECT_THAT(why_forbidden(ip, false), testing::HasSubstr("link-local")) << ip;
    }
    for (const auto* ip : {"169.253.0.1", "169.255.0.1", "10.0.0.1", "2001:db8::1"}) {
        EXPECT_EQ(why_forbidden(ip, true), "") << ip;
    }
    for (const auto* target : {"169.254.0.1:80", "http://u:p@169.254.0.1/a@b", "[fe80::1]:80"}) {
        EXPECT_FALSE(validate_targets(checked_at(target, false))) << target;
    }
}

TEST(CheckTargets, AreLoopbackOnlyForLocalCallers) {
    for (const auto* target : {":80", "LocalHost:80", "127.9.9.9:80", "0.0.0.0:80", "[::]:80",
                               "http://[::1]/", "https://[::ffff:127.0.0.1]:443?a"}) {
        EXPECT_TRUE(validate_targets(checked_at(target, false))) << target;
        EXPECT_FALSE(validate_targets(checked_at(target, true))) << target;
        EXPECT_TRUE(checks_loopback(checked_at(target, false))) << target;
    }
    EXPECT_FALSE(checks_loopback(checked_at("http://db.example/localhost", false)));
}

TEST(CheckTargets, AreJudgedByTheAddressThatANameHas) {
    asio::io_context loop;
    const auto work = asio::make_work_guard(loop);
    asio::ip::tcp::acceptor own{loop, {asio::ip::address_v4::loopback(), 0}};
    const auto target = "localhost:" + std::to_string(own.local_endpoint().port());
    Checker checker{loop};
    const auto look = [&](const std::string& at, bool no_loopback) {
        std::optional<Finding> found;
        checker.look(checked_at(at, no_loopback).check, {},
                     [&](const Finding& one) { found = one; });
        while (!found) {
            loop.run_one();
        }
        return *found;
    };
    EXPECT_EQ(look(target, false).health, catalog::Health::Passing);
    for (const auto& at : {target, "http://" + target}) {
        const auto found = look(at, true);
        EXPECT_EQ(found.health, catalog::Health::Critical);
        EXPECT_THAT(found.output, testing::HasSubstr("connects to loopback"));
    }
}

TEST(CheckResults, CountAfterEnoughInARow) {
    using catalog::Health;
    Probe probe{.check = {.kind = catalog::Check::Kind::Tcp,
                          .pass_after = 2,
                          .warn_after = 2,
                          .fail_after = 3,
                          .output_max = 2}};
    std::string seen;
    for (const char result : std::string{"--+-++---"}) {
        record(probe, {result == '+' ? Health::Passing : Health::Critical, "long"});
        seen += std::to_string(static_cast<int>(probe.found.health));
    }
    EXPECT_EQ(seen, "222220012");
    EXPECT_EQ(probe.found.output, "lo");
}

}  // namespace
}  // namespace shoal::host
