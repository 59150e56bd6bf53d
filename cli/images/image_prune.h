// `shoal image prune`: removes unused images from every node that is alive.
#pragma once

#include "cli/frame/context.h"

#include <string>

namespace shoal::cli {

struct PruneOptions {
    bool all = false;
    std::string older_than{};
    bool has_age = false;
};

Outcome<Exit> prune_images(Context& context, const PruneOptions& options);

}  // namespace shoal::cli
