// The rules with which a route changes paths and headers, and redirects.
#pragma once

#include "node/gateway/lines.h"
#include "node/gateway/table.h"

namespace shoal::gateway {

// Whether the two versions of a release need different rules. If so, txn.earlier must be set before
// them for a request that goes to the last good version.
[[nodiscard]] bool rewrites_by_version(const Entry& entry);

void render_rewriting(const Entry& entry, Lines& out);

}  // namespace shoal::gateway
