// A job with this label has a client that reads all of its output, as `shoal run --rm` does. The
// node then drops no output before it is read (docs/reference/api.md, "Attached output"). The value
// identifies the run.
#pragma once

namespace shoal::api {

inline constexpr const char* kAttachedLabel = "shoal.attached";

}  // namespace shoal::api
