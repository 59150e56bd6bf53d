// The filters of both architectures, whichever this test runs on.
#include "node/runtime/oci/seccomp.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>
#include <sys/utsname.h>

namespace shoal::host::oci {
namespace {

using ::testing::ElementsAre;
using ::testing::UnorderedElementsAre;

// The calls that `filter` allows with any arguments, and `other` does not.
std::vector<std::string> allowed_only_by(const nlohmann::json& filter,
                                         const nlohmann::json& other) {
    std::set<std::string> calls;
    for (const auto& name : filter["syscalls"][0]["names"]) {
        calls.insert(name.get<std::string>());
    }
    for (const auto& name : other["syscalls"][0]["names"]) {
        calls.erase(name.get<std::string>());
    }
    return {calls.begin(), calls.end()};
}

TEST(Seccomp, CoversEachArchitectureWithIts32BitPrograms) {
    EXPECT_THAT(seccomp_for({}, Processor::Amd64)["architectures"].get<std::vector<std::string>>(),
                ElementsAre("SCMP_ARCH_X86_64", "SCMP_ARCH_X86", "SCMP_ARCH_X32"));
    EXPECT_THAT(seccomp_for({}, Processor::Arm64)["architectures"].get<std::vector<std::string>>(),
                ElementsAre("SCMP_ARCH_AARCH64", "SCMP_ARCH_ARM"));
}

TEST(Seccomp, AllowsTheCallsOfOneArchitectureOnlyThere) {
    const auto amd64 = seccomp_for({}, Processor::Amd64);
    const auto arm64 = seccomp_for({}, Processor::Arm64);
    EXPECT_THAT(allowed_only_by(amd64, arm64), UnorderedElementsAre("arch_prctl", "modify_ldt"));
    EXPECT_THAT(allowed_only_by(arm64, amd64),
                UnorderedElementsAre("arm_fadvise64_64", "arm_sync_file_range", "breakpoint",
                                     "cacheflush", "set_tls", "sync_file_range2"));
}

TEST(Seccomp, HasOtherwiseTheSameRulesOnBothArchitectures) {
    for (const std::vector<std::string>& capabilities :
         {std::vector<std::string>{}, std::vector<std::string>{"SYS_ADMIN", "SYS_TIME"}}) {
        const auto rest = [&](Processor processor) {
            auto filter = seccomp_for(capabilities, processor);
            filter.erase("architectures");
            filter["syscalls"][0].erase("names");
            return filter;
        };
        EXPECT_EQ(rest(Processor::Amd64), rest(Processor::Arm64));
    }
}

TEST(Seccomp, IsByDefaultForTheMachineThatRunsIt) {
    utsname system{};
    ASSERT_EQ(::uname(&system), 0);
    const bool arm = std::string_view{system.machine} == "aarch64";
    EXPECT_EQ(seccomp_for({}), seccomp_for({}, arm ? Processor::Arm64 : Processor::Amd64));
}

}  // namespace
}  // namespace shoal::host::oci
