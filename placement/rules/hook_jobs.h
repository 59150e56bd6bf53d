// When the pre_start and verify jobs of a service may run, and what their results mean for its
// release. All of these are functions of the view.
#pragma once

#include "placement/model/view.h"

#include <optional>
#include <string>

namespace shoal::placement {

// Returns what a hook job needs from its service before it may be placed, as a sentence. Returns
// nothing if it may be placed, and for any other job.
[[nodiscard]] std::optional<std::string> waits_for_service(const View& view, const job::Spec& spec);

// Whether `after` names a hook job of which this node still has another revision. The results of
// that revision do not count for `spec`.
[[nodiscard]] bool is_other_revision(const View& view, const job::Spec& spec, const After& after);

// Returns the failed replica of a hook job that belongs to this revision of the service.
[[nodiscard]] std::optional<Held> failed_hook(const View& view, const job::Spec& service);

// Whether the service has no verify job, or that job has completed for this revision.
[[nodiscard]] bool is_verified(const View& view, const job::Spec& service);

}  // namespace shoal::placement
