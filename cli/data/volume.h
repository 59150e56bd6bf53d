// What `shoal volume` and `shoal down -v` have in common: finding volumes, and having one removed
// by the node that holds it.
#pragma once

#include "cli/frame/program.h"

#include <string>
#include <vector>

namespace shoal::cli {

// Asks the nodes that have these volumes for their sizes.
void add_sizes(Context& context, std::vector<Volume>& volumes);

// Removes a volume. While a replica that is about to end still has it, the node is asked again, for
// at most `patience`.
Outcome<void> remove_volume(Context& context, const Volume& volume,
                            std::chrono::milliseconds patience);

// The names of the volumes these jobs brought with them: not of external ones.
[[nodiscard]] std::vector<std::string> volumes_of_jobs(const std::vector<Job>& jobs);

// The stale copies of these volumes on nodes that are present, each as "shop_data.0 on b".
Outcome<std::vector<std::string>> removable_stale_copies(Context& context,
                                                         const std::vector<std::string>& names);

// Removes all copies of the volumes of these names, of all replicas, and returns a line for each.
// It warns of each stale copy that it cannot remove.
Outcome<std::string> remove_volumes(Context& context, const std::vector<std::string>& names,
                                    std::chrono::milliseconds patience);

}  // namespace shoal::cli
