// A member whose containers cannot be run: it goes on, says why, and begins once they can.
#include "node/host/core/member_images.h"
#include "node/host/core/node.h"
#include "node/runtime/fake_runtime.h"
#include "tests/host/net/net_pair.h"
#include "tests/support/folder.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <utility>

namespace shoal::host {
namespace {

using ::testing::Contains;
using ::testing::HasSubstr;
using tests::run_until;

class MissingRuntime : public ::testing::Test {
protected:
    Result<std::unique_ptr<Node>> open() {
        AgentOptions options;
        options.data_dir = folder_.path() / "data";
        options.socket = folder_.path() / "socket";
        options.bind = "127.0.0.1";
        options.advertise = "127.0.0.1";
        options.port = 0;  // any
        options.runtime = RuntimeKind::Containerd;
        return Node::open(loop_, clock_, std::move(options),
                          [this](asio::io_context& loop, const RuntimeBirth& birth,
                                 Runtime::Report report) -> Result<std::unique_ptr<Runtime>> {
                              if (!why_.empty()) return fail(Errc::NotFound, why_);
                              return std::make_unique<FakeRuntime>(
                                  loop,
                                  FakeRuntime::Places{folder_.path() / "containers", birth.log_path,
                                                      birth.volume_path},
                                  std::move(report));
                          },
                          {.relay = [](const NodeId&, const std::shared_ptr<Pipe>&) {},
                           .end = [](int, const std::string&) {}});
    }

    shoal::tests::Folder folder_;
    asio::io_context loop_;
    Clock clock_;
    std::string why_{};
};

TEST_F(MissingRuntime, RefusesToEnterAClusterAndLeavesNoTrace) {
    why_ = "no nft";
    auto node = open();
    ASSERT_TRUE(node) << node.error().detail;
    const auto entered = (*node)->init();
    ASSERT_FALSE(entered);
    EXPECT_THAT(entered.error().detail, HasSubstr("no nft"));
    why_.clear();
    EXPECT_TRUE((*node)->init());
}

TEST_F(MissingRuntime, IsSaidByAMemberWhichBeginsOnceItIsThere) {
    auto node = open();
    ASSERT_TRUE(node) << node.error().detail;
    ASSERT_TRUE((*node)->init());
    node->reset();
    why_ = "no nft";
    node = open();
    ASSERT_TRUE(node) << node.error().detail;
    ASSERT_NE((*node)->member(), nullptr);
    const auto warnings = [&] { return (*node)->member()->warnings(); };
    EXPECT_THAT(warnings(), Contains(::testing::FieldsAre(
                                "container-network",
                                HasSubstr("no container can be started here: no nft"), "", "")));
    EXPECT_FALSE((*node)->member()->images().pretends());
    why_.clear();
    EXPECT_TRUE(run_until(loop_, [&] { return warnings().empty(); }));
    EXPECT_TRUE((*node)->member()->images().pretends()) << "it has the runtime of this test";
}

}  // namespace
}  // namespace shoal::host
