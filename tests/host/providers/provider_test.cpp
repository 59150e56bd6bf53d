// A provider under a `timeout` that kills only its own child, as that of uutils 0.8 does.
#include "node/host/providers/provider.h"

#include "node/os/process.h"

#include <gmock/gmock.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>

namespace shoal::host::providers {
namespace {

// Its time begins once the provider has a child.
constexpr const char* kTimeoutOfUutils = R"(#!/bin/sh
[ -n "$LEADER" ] || LEADER=yes exec setsid "$0" "$@"
seconds=$2
shift 2
"$@" &
program=$!
trap 'kill -KILL $program; exit 137' ALRM
until [ -e "${0%/*}/open/started" ]; do sleep 0.05; done
sleep "$seconds" &
wait $!
kill -ALRM $$
)";

// The lock is held until the child has ended.
constexpr const char* kHangingProvider = R"(#!/bin/sh
cd "${0%/*}/open"
flock lock sh -c 'touch started; sleep 60' &
wait
)";

class HangingProvider : public ::testing::Test {
protected:
    void SetUp() override {
        ASSERT_NE(::mkdtemp(folder_.data()), nullptr);
        std::filesystem::create_directory(folder_ + "/open");
        std::filesystem::permissions(folder_ + "/open", std::filesystem::perms::all);
        std::ofstream{folder_ + "/timeout"} << kTimeoutOfUutils;
        std::ofstream{folder_ + "/hangs"} << kHangingProvider;
        for (const char* name : {"", "/timeout", "/hangs"}) {
            std::filesystem::permissions(folder_ + name, std::filesystem::perms{0755});
        }
        ::setenv("PATH", (folder_ + ":" + path_before_).c_str(), 1);
    }

    void TearDown() override {
        ::setenv("PATH", path_before_.c_str(), 1);
        std::filesystem::remove_all(folder_);
    }

    [[nodiscard]] bool child_ends() const {
        auto flock = os::Process::start(
            {.arguments = {"flock", "--wait=20", folder_ + "/open/lock", "true"}});
        return flock && !flock->wait().failed();
    }

    std::string folder_ = "/tmp/shoal-provider-XXXXXX";

private:
    std::string path_before_ = std::getenv("PATH");
};

TEST_F(HangingProvider, LeavesNoChildAfterItsTimeout) {
    const auto done =
        run_program({"hangs", folder_, "", std::chrono::seconds{1}}, {}, [] { return true; });
    ASSERT_FALSE(done);
    EXPECT_EQ(done.error().code, Errc::TimedOut) << done.error().detail;
    EXPECT_TRUE(child_ends());
}

TEST_F(HangingProvider, LeavesNoChildOnceItIsCancelled) {
    const auto is_wanted = [&] { return !std::filesystem::exists(folder_ + "/open/started"); };
    EXPECT_FALSE(run_program({"hangs", folder_}, {}, is_wanted));
    EXPECT_FALSE(is_wanted());
    EXPECT_TRUE(child_ends());
}

}  // namespace
}  // namespace shoal::host::providers
