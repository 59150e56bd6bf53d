// `shoal image outdated`: lists the jobs whose tag now has another image.
#pragma once

#include "cli/frame/context.h"

namespace shoal::cli {

// Fails after printing the list if an image could not be checked.
Outcome<Exit> list_outdated_images(Context& context, bool all);

}  // namespace shoal::cli
