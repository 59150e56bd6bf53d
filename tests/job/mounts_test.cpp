// Scratch volumes, subpaths and Docker sockets: which are valid, and what older nodes see of them.
#include "node/job/mounts.h"

#include "node/base/level.h"
#include "node/job/docker_socket.h"
#include "node/job/sealed.h"

#include <gmock/gmock.h>

#include <string>
#include <utility>
#include <vector>

namespace shoal::job {
namespace {

TEST(Mounts, RefuseFieldsOfAnotherKindAndSubpathsThatLeaveTheSource) {
    constexpr auto kScratch = MountKind::Scratch;
    for (auto [mount, fault] : std::vector<std::pair<Mount, std::string>>{
             {{.source = "v", .subpath = "a/../.."}, "must be a relative path"},
             {{.source = "v", .subpath = "/etc"}, "must be a relative path"},
             {{.kind = MountKind::Tmpfs, .subpath = "a"}, "takes no subpath"},
             {{.source = "v", .in_memory = true}, "requires the type 'scratch'"},
             {{.kind = kScratch, .source = "../v"}, "must be its name"},
             {{.kind = kScratch, .source = "v", .shared = true}, "takes no shared"},
             {{.kind = kScratch, .source = "v", .size_bytes = 1}, "requires in_memory"},
             {{.kind = kScratch, .source = "s", .in_memory = true}, "the same in_memory"}}) {
        mount.target = "/a";
        const Mount other{.kind = kScratch, .source = "s", .target = "/b", .subpath = "x/y"};
        EXPECT_THAT(fault_of(std::vector{other, mount}), testing::HasSubstr(fault));
    }
}

Spec with_docker_socket(const std::string& label, bool global = false) {
    Spec spec{.name = "proxy", .container = {.image = "proxy"}};
    spec.global = global;
    spec.container.labels[kDockerSocketLabel] = label;
    spec.container.mounts = {{.kind = MountKind::DockerSocket, .target = "/s"}};
    return spec;
}

TEST(DockerSocket, ShowsTheOwnNodeToAGlobalJobUnlessItsLabelSaysOtherwise) {
    const auto options = [](const std::string& label, bool global) {
        return docker_socket_options(with_docker_socket(label, global)).value();
    };
    EXPECT_EQ(options("", false), DockerSocketOptions{});
    EXPECT_EQ(options("", true), DockerSocketOptions{.own_node_only = true});
    EXPECT_EQ(options("cluster", true), DockerSocketOptions{});
    EXPECT_EQ(options("node, no-logs,env", false), (DockerSocketOptions{true, false, true}));
}

TEST(DockerSocket, RefusesABadLabelAndBadProjects) {
    const auto fault = [](const Spec& spec) {
        const auto valid = validate(spec);
        return valid ? std::string{} : valid.error().detail;
    };
    EXPECT_THAT(fault(with_docker_socket("write")), testing::HasSubstr("'write' is unknown"));
    EXPECT_THAT(fault(with_docker_socket("node,cluster")), testing::HasSubstr("not both"));
    Spec spec = with_docker_socket("");
    auto& mounts = spec.container.mounts;
    for (const char* source : {"shop/web", "shop,", "/var/run/docker.sock"}) {
        mounts.front().source = source;
        EXPECT_THAT(fault(spec), testing::HasSubstr("the projects that it shows")) << source;
    }
    mounts.front().source = "shop,blog";
    EXPECT_EQ(fault(spec), "");
    EXPECT_THAT(visible_projects(mounts.front()), testing::ElementsAre("shop", "blog"));
    mounts.push_back({.kind = MountKind::DockerSocket, .target = "/other"});
    EXPECT_THAT(fault(spec), testing::HasSubstr("the same source"));
}

TEST(Mounts, OlderNodesSeeOnlyWholeVolumesAtDistinctTargets) {
    Spec spec{.name = "web", .container = {.image = "web"}};
    spec.container.mounts = {{.kind = MountKind::Scratch, .source = "s", .target = "/s"},
                             {.source = "a", .target = "/data", .subpath = "x"},
                             {.source = "b", .target = "/data", .container = "other"}};
    const Spec sealed = seal(spec, kSupportedLevel).value();
    EXPECT_TRUE(validate(sealed));
    EXPECT_EQ(sealed.container.mounts,
              (std::vector<Mount>{{.source = "a", .target = "/data"},
                                  {.source = "b", .target = "/shoal-sealed-mount/1"}}));
}

}  // namespace
}  // namespace shoal::job
