// What is ended before the host goes down; with a real containerd: test_shutdown.py.
#include "node/containerd/parting.h"

#include "node/containerd/common/labels.h"
#include "tests/containerd/fake_containerd.h"
#include "tests/containerd/private_containerd.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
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

// The labels of containers can form a cycle after the dependencies of their jobs were reversed.
TEST(Parting, WaitsForDependentsOnlyUntilItsLimit) {
    const PrivateContainerd place;
    const auto runc = place.folder() + "/runc";
    std::filesystem::create_directories(runc + "/shoal/web");
    FakeContainerd daemon{place.socket(), "2.2.1"};
    const host::ctrd::Identity web{NodeId{1, 2}, {{"web", 0}, 1}};
    auto labels = host::ctrd::make_labels(web, {});
    labels[host::ctrd::kDependenciesLabel] = "web";
    daemon.holds("web", labels, grpc::StatusCode::UNAVAILABLE);
    std::vector<std::string> told;
    const auto ended =
        host::ctrd::end_containers({.socket = place.socket(),
                                    .name_space = "shoal",
                                    .runc_root = runc,
                                    .order_limit = std::chrono::milliseconds{100}},
                                   [&](const std::string& line) { told.push_back(line); });
    EXPECT_TRUE(ended) << ended.error().detail;
    EXPECT_THAT(told, Contains(::testing::EndsWith("has not exited within 0.1 s")));
    EXPECT_THAT(daemon.calls(), Contains("Tasks/Kill"));
}

}  // namespace
}  // namespace shoal::tests
