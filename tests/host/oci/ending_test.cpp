// What is said of a program's end where memory was short.
#include "node/runtime/oci/ending.h"

#include "node/runtime/oci/spec.h"

#include <gtest/gtest.h>

namespace shoal::host::oci {
namespace {

constexpr Shortage kShort{.killed = true, .limit = 32U << 20U};

TEST(Ending, IsToldByStatusOrSignal) {
    EXPECT_EQ(describe_exit(3, {}), "exited with status 3");
    EXPECT_EQ(describe_exit(143, {}), "killed by signal 15");
}

TEST(Ending, IsMemorysFaultOnlyWhereTheProgramItselfWasKilled) {
    EXPECT_EQ(describe_exit(137, kShort), "out of memory: killed by signal 9; its limit is 32 MiB");
    EXPECT_EQ(describe_exit(3, kShort),
              "exited with status 3; before that, one of its processes was killed, out of memory: "
              "its limit is 32 MiB");
    EXPECT_EQ(describe({.killed = true}),
              "one of its processes was killed, out of memory: the node had no memory left");
}

TEST(Ending, BlamesTheNodeIfTheContainerStayedBelowItsLimit) {
    auto shortage = kShort;
    shortage.stayed_below_limit = true;
    EXPECT_EQ(describe_exit(137, shortage),
              "out of memory: killed by signal 9; the node had no memory left");
    EXPECT_TRUE(is_out_of_memory(137, shortage));
}

TEST(Ending, HasTheLimitFromTheSpec) {
    SpecWish wish;
    wish.image.command = {"serve"};
    EXPECT_EQ(memory_limit_in(*make_spec(wish)), 0U);
    wish.container.need.memory_bytes = 32U << 20U;
    EXPECT_EQ(memory_limit_in(*make_spec(wish)), 32U << 20U);
    for (const char* odd : {"", "[]", "{", R"({"linux": 1})",
                            R"({"linux": {"resources": {"memory": {"limit": "x"}}}})"}) {
        EXPECT_EQ(memory_limit_in(odd), 0U) << odd;
    }
}

TEST(Ending, AProgramThatCannotStartIsNamedWithoutTheRuntimesSteps) {
    const auto said = [](const std::string& cause) {
        return describe_start_failure(
            "creating the task: failed to create shim task: OCI runtime create failed: runc create "
            "failed: unable to start container process: exec: " +
            cause + ": unknown");
    };
    EXPECT_EQ(said(R"("nope": executable file not found in $PATH)"),
              "the program 'nope' was not found in the container");
    EXPECT_EQ(said(R"("/a": stat /a: no such file or directory)"),
              "the program '/a' was not found in the container");
    EXPECT_EQ(said(R"("/a": permission denied)"),
              R"('/a' cannot be started: exec: "/a": permission denied)");
    EXPECT_EQ(describe_start_failure("no such image"), "no such image");
}

}  // namespace
}  // namespace shoal::host::oci
