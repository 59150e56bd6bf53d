// Which system calls a container may make, as the seccomp section of an OCI spec.
//
// A list of what is allowed, not of what is forbidden: a call that a newer kernel adds is refused
// until somebody has thought about it.
#pragma once

#include <cstdint>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

namespace shoal::host::oci {

enum class Processor : std::uint8_t { Amd64, Arm64 };

// This is not os::architecture(), which tests override: the kernel runs the filter.
#if defined(__aarch64__)
inline constexpr Processor kThisProcessor = Processor::Arm64;
#else
inline constexpr Processor kThisProcessor = Processor::Amd64;
#endif

// `capabilities`: "SYS_ADMIN" and its like. The calls that only they make possible are allowed to
// whoever has them.
[[nodiscard]] nlohmann::json seccomp_for(const std::vector<std::string>& capabilities,
                                         Processor processor = kThisProcessor);

}  // namespace shoal::host::oci
