// The processor architectures of nodes and images, named as in OCI images: "amd64" and "arm64".
//
// Releases 0.1.0 and 0.2.0 run only on amd64 and store no architecture. In stored records, an empty
// name and an empty list therefore mean amd64.
#pragma once

#include <array>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::job {

inline constexpr std::string_view kAmd64 = "amd64";
inline constexpr std::string_view kArm64 = "arm64";
inline constexpr std::array kArchitectures{kAmd64, kArm64};

// The attribute by which a constraint selects an architecture.
inline constexpr std::string_view kArchitectureAttribute = "node.platform.arch";

using Architectures = std::vector<std::string>;  // sorted

// Translates the kernel's names, "x86_64" and "aarch64", and the empty name. Others are unchanged.
[[nodiscard]] std::string architecture_name(std::string_view text);

// The architecture of "linux/arm64", "linux/arm64/v8" or "arm64". It is empty for a platform on
// which shoal does not run.
[[nodiscard]] std::string architecture_of_platform(std::string_view platform);

// Returns a stored list with its default filled in.
[[nodiscard]] Architectures or_amd64(Architectures stored);

[[nodiscard]] bool has_architecture(const Architectures& stored, std::string_view architecture);

// Adds an architecture unless the list has it.
void add_architecture(Architectures& list, std::string_view architecture);

struct Constraint;

[[nodiscard]] bool selects_architecture(const Constraint& constraint);

// Whether a node of that architecture meets a constraint that selects one.
[[nodiscard]] bool allows_architecture(const Constraint& constraint, std::string_view architecture);

// Those of the list that all constraints allow.
[[nodiscard]] Architectures allowed_architectures(const std::vector<Constraint>& constraints,
                                                  Architectures list);

// "linux/arm64". A name with another operating system, such as "windows/amd64", is unchanged.
[[nodiscard]] std::string platform_name(std::string_view architecture);
[[nodiscard]] std::vector<std::string> platform_names(const Architectures& stored);
// "linux/amd64 and linux/arm64"
[[nodiscard]] std::string show_platforms(const Architectures& stored);

}  // namespace shoal::job
