// Which nodes have a variant of a job's image (docs/decisions/platforms.md).
#pragma once

#include "node/base/result.h"
#include "node/job/platform.h"
#include "placement/model/view.h"

#include <optional>
#include <string>

namespace shoal::placement {

[[nodiscard]] bool has_variant(const job::Spec& spec, const NodeFacts& facts);

// Follows the name of a node without a variant in an explanation.
[[nodiscard]] std::string missing_variant(const job::Spec& spec, const NodeFacts& facts);

// The architectures of the members that run containers, present or not.
[[nodiscard]] job::Architectures node_architectures(const View& view);

// Returns what a submission stores in Template::architectures. `of_image` is nothing if no node has
// read the image yet; then any node may try it.
[[nodiscard]] job::Architectures architectures_to_store(
    const View& view, const job::Spec& spec, const std::optional<job::Architectures>& of_image);

// Fails, naming the platforms of both sides, if no member could ever run the job's image.
[[nodiscard]] Result<void> check_platform(const View& view, const job::Spec& spec);

}  // namespace shoal::placement
