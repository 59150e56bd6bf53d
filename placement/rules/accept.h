// What the node that accepts a job adds to it: the generation of its template, and `before`.
#pragma once

#include "node/base/time.h"
#include "placement/model/view.h"

#include <cstdint>

namespace shoal::placement {

// `stored` is the version that the write replaces, or null. `generation` is that of the write.
//
// The `template_gen` of `spec` says what the caller wants if the template is unchanged. With the
// generation in force, as from `scale`, nothing is replaced. With a higher one, as from `restart`,
// all replicas are. With 0, as from `up`, only a release that has failed is tried again.
[[nodiscard]] job::Spec accept_job(const View& view, job::Spec spec, const job::Spec* stored,
                                   std::uint64_t generation);

}  // namespace shoal::placement
