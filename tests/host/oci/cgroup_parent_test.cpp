#include "node/runtime/oci/cgroup_parent.h"

#include "tests/support/folder.h"

#include <gtest/gtest.h>

namespace shoal::host::oci {
namespace {

struct MemberCase {
    const char* title;
    const char* own;    // /proc/self/cgroup
    const char* there;  // below /sys/fs/cgroup
    const char* parent;
};

const MemberCase kCases[] = {
    {"started by its unit, beside one that was handed over", "0::/system.slice/shoal.service\n",
     "system.slice/shoal-containers.service", "/system.slice/shoal-containers.service"},
    {"both units in another slice", "0::/work.slice/shoal.service\n",
     "work.slice/shoal-containers.service", "/work.slice/shoal-containers.service"},
    {"the other unit has no cgroup: it began before it was to have one",
     "0::/system.slice/shoal.service\n", "system.slice/ssh.service", "/shoal"},
    {"started by hand", "0::/user.slice/user-0.slice/session-1.scope\n",
     "system.slice/shoal-containers.service", "/shoal"},
    {"in a test that another unit runs", "0::/system.slice/runner.service\n",
     "system.slice/shoal-containers.service", "/shoal"},
    {"a name that only looks like it", "0::/system.slice/not-shoal.service\n",
     "system.slice/not-shoal-containers.service", "/shoal"},
    {"version 1 does the work", "4:memory:/system.slice\n0::/system.slice/shoal.service\n",
     "unified/system.slice/shoal-containers.service", "/shoal"},
    {"version 1 alone", "4:memory:/system.slice/shoal.service", "memory/system.slice", "/shoal"},
    {"nothing is mounted", "", "memory", "/shoal"},
};

TEST(CgroupParent, IsTheUnitThatIsHandedOverOrTheRoot) {
    for (const auto& [title, own, there, parent] : kCases) {
        const shoal::tests::Folder folder;
        const auto own_file = folder.path() / "own";
        std::ofstream{own_file} << own;
        std::filesystem::create_directories(folder.path() / "cgroup" / there);
        EXPECT_EQ(find_cgroup_parent(own_file, folder.path() / "cgroup"), parent) << title;
    }
    EXPECT_EQ(find_cgroup_parent("/nowhere", "/nowhere"), "/shoal");
}

}  // namespace
}  // namespace shoal::host::oci
