#include "node/runtime/oci/seccomp.h"

#include "node/runtime/oci/seccomp_calls.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <sched.h>
#include <string_view>
#include <sys/socket.h>

namespace shoal::host::oci {
namespace {

// Execution domains a container may ask for: Linux, with and without address randomisation or the
// old memory layout; and the question which it has.
constexpr std::array<std::uint64_t, 5> kPersonalities{0x0, 0x8, 0x20000, 0x20008, 0xffffffff};

// Creating namespaces is refused: it would open the least tested parts of the kernel to a
// container.
constexpr std::uint64_t kNewNamespaces = CLONE_NEWNS | CLONE_NEWUTS | CLONE_NEWIPC | CLONE_NEWUSER |
                                         CLONE_NEWPID | CLONE_NEWNET | CLONE_NEWCGROUP;

// Two socket families are refused: AF_ALG (38), the kernel's cryptography, through which root of
// the host has been gained, and AF_VSOCK (40), to which no network rule applies. The families above
// them are listed one by one, because the filter compares 64 bits and the kernel reads only 32.
constexpr std::array<std::uint64_t, 6> kHigherFamilies{AF_NFC, AF_KCM, AF_QIPCRTR,
                                                       AF_SMC, AF_XDP, AF_MCTP};

constexpr std::uint32_t kNoSuchCall = 38;  // ENOSYS: the C library then uses clone instead

nlohmann::json allow_if(std::string_view name, std::uint64_t value, std::string_view operation) {
    return {{"names", {name}},
            {"action", "SCMP_ACT_ALLOW"},
            {"args", {{{"index", 0}, {"value", value}, {"op", operation}}}}};
}

std::vector<std::string_view> always_allowed(Processor processor) {
    std::vector<std::string_view> out{kAllowed.begin(), kAllowed.end()};
    if (processor == Processor::Arm64) {
        out.insert(out.end(), kAllowedOnArm64.begin(), kAllowedOnArm64.end());
    } else {
        out.insert(out.end(), kAllowedOnAmd64.begin(), kAllowedOnAmd64.end());
    }
    std::sort(out.begin(), out.end());
    return out;
}

// The kernel kills a program that calls it by a convention which is not listed.
nlohmann::json calling_conventions(Processor processor) {
    return processor == Processor::Arm64
               ? nlohmann::json::array({"SCMP_ARCH_AARCH64", "SCMP_ARCH_ARM"})
               : nlohmann::json::array({"SCMP_ARCH_X86_64", "SCMP_ARCH_X86", "SCMP_ARCH_X32"});
}

}  // namespace

nlohmann::json seccomp_for(const std::vector<std::string>& capabilities, Processor processor) {
    const auto has = [&](std::string_view capability) {
        return std::find(capabilities.begin(), capabilities.end(), capability) !=
               capabilities.end();
    };
    auto rules = nlohmann::json::array();
    rules.push_back({{"names", always_allowed(processor)}, {"action", "SCMP_ACT_ALLOW"}});
    for (const auto value : kPersonalities) {
        rules.push_back(allow_if("personality", value, "SCMP_CMP_EQ"));
    }
    rules.push_back(allow_if("socket", AF_ALG, "SCMP_CMP_LT"));
    for (const auto family : kHigherFamilies) {
        rules.push_back(allow_if("socket", family, "SCMP_CMP_EQ"));
    }
    for (const auto& [capability, calls] : opened()) {
        if (has(capability)) rules.push_back({{"names", calls}, {"action", "SCMP_ACT_ALLOW"}});
    }
    if (!has("SYS_ADMIN")) {
        auto clone = allow_if("clone", kNewNamespaces, "SCMP_CMP_MASKED_EQ");
        clone["args"][0]["valueTwo"] = 0;
        rules.push_back(std::move(clone));
        // The flags of clone3 are behind a pointer, where no filter can look.
        rules.push_back(
            {{"names", {"clone3"}}, {"action", "SCMP_ACT_ERRNO"}, {"errnoRet", kNoSuchCall}});
    }
    return {{"defaultAction", "SCMP_ACT_ERRNO"},
            {"architectures", calling_conventions(processor)},
            {"syscalls", std::move(rules)}};
}

}  // namespace shoal::host::oci
