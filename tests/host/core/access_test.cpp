// Which callers allow() accepts, and what it logs.
#include "node/host/core/access.h"

#include "node/api/endpoints/members.h"
#include "node/api/endpoints/services.h"
#include "node/api/endpoints/values.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <spdlog/sinks/base_sink-inl.h>  // The compiled part of spdlog does not have it.
#include <spdlog/sinks/ostream_sink.h>
#include <spdlog/spdlog.h>

#include <memory>
#include <sstream>
#include <string>
#include <unistd.h>

namespace shoal::host {
namespace {

class Allow : public testing::Test {
protected:
    void SetUp() override {
        const auto logger = std::make_shared<spdlog::logger>(
            "", std::make_shared<spdlog::sinks::ostream_sink_mt>(log_));
        logger->set_pattern("%l %v");
        spdlog::set_default_logger(logger);
    }

    void TearDown() override { spdlog::set_default_logger(before_); }

    static Caller user(uid_t uid) { return {http::UnixPeer{uid, 7}}; }

    static Caller remote() { return {http::TcpPeer{{"10.0.0.1", 4000}}}; }

    std::shared_ptr<spdlog::logger> before_ = spdlog::default_logger();
    std::ostringstream log_;
};

TEST_F(Allow, AcceptsOnlyTheAudienceOfAnObject) {
    const auto accepted = [](Audience audience) {
        std::string out;
        for (const Caller& caller :
             {Caller{}, remote(), user(::geteuid() + 1), user(::geteuid())}) {
            out += allow(caller, api::kLeaveCluster, "", {.audience = audience}) ? '+' : '-';
        }
        return out;
    };
    EXPECT_EQ(accepted(Audience::Anybody), "++++");
    EXPECT_EQ(accepted(Audience::Clients), "-+++");
    EXPECT_EQ(accepted(Audience::Socket), "--++");
    EXPECT_EQ(accepted(Audience::Owner), "---+");
}

TEST_F(Allow, DeniesRootAPathWithoutItsEndpoint) {
    EXPECT_FALSE(allow(user(0), "POST", {"/v1/x"}));
    EXPECT_FALSE(allow(user(0), "GET", {"/v1/jobs/a/x"}));
    EXPECT_TRUE(allow(user(0), "GET", {.path = "/v1/x", .is_unknown_route = true}));
}

TEST_F(Allow, GivesATokenOnTheSocketOnlyItsOwnRights) {
    auto caller = user(0);
    caller.has_token = true;
    caller.grant.name = "ops";
    EXPECT_FALSE(caller.is_trusted());
    EXPECT_FALSE(allow(caller, api::kShowJoinToken, "", {.audience = Audience::Owner}));
    EXPECT_EQ(log_.str(), "info GET /v1/token by uid 0 pid 7 with token ops: denied\n");
}

TEST_F(Allow, DeniesWritesAtAReadOnlyListener) {
    const Caller caller{remote().peer, "consul", true};
    const auto allowed = allow(caller, api::kPutValue, "a");
    ASSERT_FALSE(allowed);
    EXPECT_EQ(allowed.error().code, Errc::Denied);
    EXPECT_EQ(log_.str(), "info PUT /v1/kv/a by 10.0.0.1:4000 through consul: denied\n");
}

TEST_F(Allow, LogsARequestOnceAndOnOneLine) {
    const auto caller = user(0);
    EXPECT_TRUE(allow(caller, api::kPutValue, "a\nb"));
    EXPECT_TRUE(allow(caller, api::kPutValue, "a\nb"));
    EXPECT_EQ(log_.str(), "info PUT /v1/kv/a\\nb by uid 0 pid 7\n");
}

TEST_F(Allow, LogsAHeartbeatAtDebugLevel) {
    const AccessObject heartbeat{.is_heartbeat = true};
    EXPECT_TRUE(allow(remote(), api::kReportHealth, "a", heartbeat));
    EXPECT_EQ(log_.str(), "");
    spdlog::default_logger()->set_level(spdlog::level::debug);
    EXPECT_TRUE(allow(remote(), api::kReportHealth, "a", heartbeat));
    EXPECT_THAT(log_.str(), testing::StartsWith("debug POST /v1/services/a/health by"));
}

}  // namespace

}  // namespace shoal::host
