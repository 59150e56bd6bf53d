// Asks every node how it reaches the others.
#pragma once

#include "cli/frame/context.h"
#include "cli/nodes/links.h"

namespace shoal::cli {

Outcome<Links> fetch_all_links(Context& context);

}  // namespace shoal::cli
