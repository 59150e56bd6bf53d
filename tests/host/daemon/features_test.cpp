// The operations and the state of the features, on a real node and without HTTP.
#include "node/daemon/features.h"

#include "node/host/features/jobs/operations.h"
#include "node/host/features/services/operations.h"
#include "node/host/features/values/operations.h"
#include "tests/host/net/net_pair.h"
#include "tests/support/folder.h"

#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace shoal::host {
namespace {

class Operations : public testing::Test {
protected:
    void SetUp() override {
        AgentOptions options;
        options.data_dir = folder_.path() / "data";
        options.bind = "127.0.0.1";
        options.advertise = "127.0.0.1";
        options.port = 0;  // any
        options.runtime = RuntimeKind::Fake;
        auto node = Node::open(loop_, clock_, std::move(options), {}, {});
        ASSERT_TRUE(node) << node.error().detail;
        node_ = std::move(*node);
        features_ = make_features(loop_, *node_);
        ASSERT_TRUE(node_->init());
    }

    // Waits for the callback `done_`. Returns the code of its error, or nothing after a success.
    std::optional<Errc> failure() {
        EXPECT_TRUE(tests::run_until(loop_, [this] { return !results_.empty(); }));
        return results_.empty() ? std::nullopt : std::exchange(results_, {}).front();
    }

    shoal::tests::Folder folder_;
    asio::io_context loop_;
    Clock clock_;
    std::unique_ptr<Node> node_;
    std::unique_ptr<Features> features_;
    Caller writer_{};
    Caller reader_{.face = "consul", .read_only = true};
    std::vector<std::optional<Errc>> results_;
    WriteCallback done_ = [this](const OperationResult<WriteReceipt>& written) {
        results_.push_back(written ? std::nullopt : std::optional{written.error().code});
    };
};

TEST_F(Operations, WriteAndRemoveAValue) {
    Member& member = *node_->member();
    values::put(member, reader_, {"color", to_bytes("blue")}, {}, done_);
    EXPECT_EQ(failure(), Errc::Denied);
    values::remove(member, writer_, "color", {}, done_);
    EXPECT_EQ(failure(), Errc::NotFound);
    values::put(member, writer_, {"color", to_bytes("blue")}, {}, done_);
    EXPECT_FALSE(failure());
    values::put(member, writer_, {"color", to_bytes("red"), 0U}, {}, done_);
    EXPECT_EQ(failure(), Errc::Conflict);
    values::remove(member, reader_, "color", {}, done_);
    EXPECT_EQ(failure(), Errc::Denied);
    values::remove(member, writer_, "color", {}, done_);
    EXPECT_FALSE(failure());
}

TEST_F(Operations, SubmitChangeAndRemoveAJob) {
    Member& member = *node_->member();
    job::Spec spec{.name = "web", .replicas = 2};
    spec.container.image = "example/web";
    const auto submitted = [this](const OperationResult<WriteReceipt>& written,
                                  const std::vector<std::string>& /*unkept*/) { done_(written); };
    jobs::submit(member, reader_, spec, {}, submitted);
    EXPECT_EQ(failure(), Errc::Denied);
    jobs::submit(member, writer_, spec, {}, submitted);
    ASSERT_FALSE(failure());
    jobs::change(member, reader_, {"web", jobs::Action::Stop}, {}, done_);
    EXPECT_EQ(failure(), Errc::Denied);
    jobs::change(member, writer_, {"web", jobs::Action::Stop}, {}, done_);
    EXPECT_FALSE(failure());
    EXPECT_EQ(member.cluster().view().spec("web")->replicas, 0U);
    jobs::remove(member, reader_, "web", {}, done_);
    EXPECT_EQ(failure(), Errc::Denied);
    jobs::remove(member, writer_, "web", {}, done_);
    EXPECT_FALSE(failure());
    EXPECT_EQ(member.cluster().view().spec("web"), nullptr);
}

TEST_F(Operations, ARegistrationEndsWithItsCluster) {
    auto& leases = features_->get<ServicesFeature>().leases();
    const catalog::Registration users{.name = "users", .address = "127.0.0.1", .port = 9000};
    EXPECT_FALSE(services::add(leases, reader_, users));
    ASSERT_TRUE(services::add(leases, writer_, users));
    EXPECT_NE(leases.find("users"), nullptr);
    ASSERT_TRUE(node_->reset());
    EXPECT_EQ(leases.find("users"), nullptr);
}

}  // namespace

}  // namespace shoal::host
