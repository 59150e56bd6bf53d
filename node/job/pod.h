// Pods: replicas with several containers, which share one node, one network and their volumes.
//
// The template describes the main container, and lists the others in `containers`. Mounts, files,
// secrets, hooks and probes stay in the template's lists, where each names its container. So code
// that asks what a replica needs of its node reads these lists as for any other job.
#pragma once

#include "node/base/result.h"
#include "node/job/spec.h"

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::job {

inline constexpr std::size_t kPodContainersMax = 16;

[[nodiscard]] inline bool is_pod(const Template& pod) {
    return !pod.containers.empty();
}

// Copies the settings that all containers of a replica share.
void copy_network_settings(const ProcessWish& from, ProcessWish& to);

// Returns null for the main container, and for a name that the pod does not have.
[[nodiscard]] const PodContainer* find_container(const Template& pod, std::string_view name);

// Returns the template of one container, or of the main one if `name` is empty. It has only that
// container's items of each list, without their container names, and all ports of the pod.
[[nodiscard]] Template container_template(const Template& pod, const std::string& name);

// These count all containers of the template, and list each item once.
[[nodiscard]] std::vector<std::string> reach_of(const Template& pod);
[[nodiscard]] bool needs_privilege(const Template& pod);
[[nodiscard]] std::vector<std::string> devices_of(const Template& pod);

// The image of the main container, followed by that of each of `containers`.
[[nodiscard]] std::vector<std::string> pod_images(const Template& pod);

// The names that the containers have in a ContainerId, in the same order: the first one is empty.
[[nodiscard]] std::vector<std::string> container_keys(const Template& pod);

// Translates the name that a user gave to one of container_keys(). An empty name selects the main
// container. The error lists the names that exist.
[[nodiscard]] Result<std::string> container_key(const Spec& spec, const std::string& name);

// Whether a companion that has exited with this status stays stopped by its own restart policy.
[[nodiscard]] bool is_final_exit(const PodContainer& container, std::int32_t exit_code);

// Validates each additional container as a job of its own, and the names that refer to them.
[[nodiscard]] Result<void> validate_pod(const Spec& spec);

[[nodiscard]] std::size_t text_size(const PodContainer& container);

}  // namespace shoal::job
