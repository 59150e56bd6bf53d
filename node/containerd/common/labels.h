// How shoal recognises its containers: labels name the node and the slot, and the id is made of
// them.
//
// Ids of containerd take no '/', and 76 characters; names of jobs have both. So the id is for
// people and unique, and the labels are the truth.
#pragma once

#include "node/base/id.h"
#include "node/containerd/client/types.h"
#include "placement/model/types.h"

#include <optional>
#include <string>
#include <vector>

namespace shoal::host::ctrd {

// Where the container's output goes: a path in the data directory of its agent. It shows that a
// container belongs to this node even if the node has another id by now.
inline constexpr const char* kHomeLabel = "shoal.home";

// How long it may take to stop, in milliseconds: for whoever ends it without knowing its job.
inline constexpr const char* kGraceLabel = "shoal.stop-grace";

// Marks a container whose network belongs to its pod, and remains when the container exits.
inline constexpr const char* kPodLabel = "shoal.pod";

// StartContainer::stop_order of a container in a pod.
inline constexpr const char* kStopOrderLabel = "shoal.stop-order";

// StartContainer::dependencies, as dependencies_label() writes them.
inline constexpr const char* kDependenciesLabel = "shoal.dependencies";

struct Identity {
    NodeId node{};
    placement::ContainerId id{};
    friend bool operator==(const Identity&, const Identity&) = default;
};

// The job's labels are added first, so that they cannot replace shoal's own.
[[nodiscard]] Labels make_labels(const Identity& identity, const Labels& of_job);

// Separates the jobs by spaces, and leaves out those for which a label has no room.
[[nodiscard]] std::string dependencies_label(const std::vector<std::string>& jobs);

// Whether the container's job comes after that job.
[[nodiscard]] bool depends_on(const Labels& labels, const std::string& job);

// Nothing if a label is missing or invalid.
[[nodiscard]] std::optional<Identity> read_labels(const Labels& labels);

// "project-web.2-7-1f0c7a6e": always the same for one identity, on this node and no other.
[[nodiscard]] std::string containerd_id(const Identity& identity);

}  // namespace shoal::host::ctrd
