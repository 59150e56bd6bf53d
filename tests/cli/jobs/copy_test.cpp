#include "cli/copy/copy.h"

#include <gmock/gmock.h>

namespace shoal::cli {
namespace {

TEST(Copies, TellContainersFromFilesHere) {
    EXPECT_EQ(copy_end("web:/etc/hosts").replica, "web");
    EXPECT_EQ(copy_end("app/web.2:/a:b").replica, "app/web.2");
    EXPECT_EQ(copy_end("app/web.2:/a:b").path, "/a:b");
    for (const auto* here : {"a", "./web:x", "/srv/web:x", "~/web:x"}) {
        EXPECT_EQ(copy_end(here).replica, "") << here;
        EXPECT_EQ(copy_end(here).path, here);
    }
}

TEST(Copies, ArePackedFromTheFolderAbove) {
    const auto packed = [](const char* path) {
        const auto out = packed_path(path);
        return out.folder + " " + out.name;
    };
    EXPECT_EQ(packed("/etc/hosts"), "/etc/ hosts");
    EXPECT_EQ(packed("/etc/"), "/ etc");
    EXPECT_EQ(packed("hosts"), ". hosts");
    EXPECT_EQ(packed("/"), "/ .");
    EXPECT_EQ(packed("/etc/."), "/etc/ .");
    EXPECT_EQ(packed("/a/.."), "/a/.. .");
}

TEST(Copies, GetNamesAsTheyAreWritten) {
    EXPECT_EQ(renaming("a.b*", "c&d"), "--transform=flags=rh;s/^a\\.b\\*/c\\&d/");
}

}  // namespace
}  // namespace shoal::cli
