// Scratch volumes and subpaths: which are valid, and what older nodes see of them.
#include "node/job/mounts.h"

#include "node/job/newer.h"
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

TEST(Mounts, OlderNodesSeeOnlyWholeVolumesAtDistinctTargets) {
    Spec spec{.name = "web", .container = {.image = "web"}};
    spec.container.mounts = {{.kind = MountKind::Scratch, .source = "s", .target = "/s"},
                             {.source = "a", .target = "/data", .subpath = "x"},
                             {.source = "b", .target = "/data", .container = "other"}};
    EXPECT_THAT(members_above(kSealLevel - 1, spec),
                testing::ElementsAre("scratch volume", "subpath"));
    const Spec sealed = seal(spec, kSealLevel).value();
    EXPECT_TRUE(validate(sealed));
    EXPECT_EQ(sealed.container.mounts,
              (std::vector<Mount>{{.source = "a", .target = "/data"},
                                  {.source = "b", .target = "/shoal-sealed-mount/1"}}));
}

}  // namespace
}  // namespace shoal::job
