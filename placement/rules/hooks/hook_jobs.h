// When the pre_start and verify jobs of a service may run, and what their results mean for its
// release. All of these are functions of the view.
#pragma once

#include "placement/model/view.h"

#include <optional>
#include <string>
#include <vector>

namespace shoal::placement {

// Returns what a hook job needs from its service before it may be placed, as a sentence. Returns
// nothing if it may be placed, and for any other job.
[[nodiscard]] std::optional<std::string> waits_for_service(const View& view, const job::Spec& spec);

// Whether the replica's program may be running.
[[nodiscard]] bool is_at_work(const Claim& claim);

// For a pre_start job, names a hook of an earlier release of its service that has yet to finish.
[[nodiscard]] std::optional<std::string> waits_for_earlier_hook(const View& view,
                                                                const job::Spec& spec);

// Returns the hook jobs of the service that `name` is or was a hook of. They may wait for it.
[[nodiscard]] std::vector<std::string> sibling_hooks(const View& view, const std::string& name);

// Whether `after` names a hook job of which this node still has another revision. The results of
// that revision do not count for `spec`.
[[nodiscard]] bool is_other_revision(const View& view, const job::Spec& spec, const After& after);

// Returns the failed replica of a hook job that belongs to this revision of the service.
[[nodiscard]] std::optional<Held> failed_hook(const View& view, const job::Spec& service);

// Whether the service has no verify job, or that job has completed for this revision.
[[nodiscard]] bool is_verified(const View& view, const job::Spec& service);

}  // namespace shoal::placement
