// What is ended before the host goes down; with a real containerd: test_shutdown.py.
#include "node/host/containerd/parting.h"

#include "node/host/containerd/common/labels.h"
#include "tests/containerd/fake_containerd.h"
#include "tests/containerd/private_containerd.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <string>
#include <vector>

namespace shoal::tests {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;

// Else the system would kill it, and a database with it, without a word.
TEST(Parting, EndsAlsoWhatContainerdLeavesOutOfItsList) {
    const PrivateContainerd place;  // for its folder; it is not started
    const auto runc = place.folder() + "/runc";
    std::filesystem::create_directories(runc + "/shoal/web");
    FakeContainerd daemon{place.socket(), "2.2.1"};
    daemon.holds("web", {{host::ctrd::kGraceLabel, "10"}}, grpc::StatusCode::UNAVAILABLE);
    std::vector<std::string> told;
    const auto ended = host::ctrd::end_containers(
        {.socket = place.socket(), .name_space = "shoal", .runc_root = runc},
        [&](const std::string& line) { told.push_back(line); });
    EXPECT_TRUE(ended) << ended.error().detail;
    EXPECT_THAT(daemon.calls(), Contains("Tasks/Kill"));
    EXPECT_THAT(told, ElementsAre("stopping 1 container",
                                  ::testing::StartsWith("all containers stopped after")));
}

}  // namespace
}  // namespace shoal::tests
