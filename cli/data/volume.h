// What `shoal volume` and `shoal down -v` have in common: finding volumes, and having one removed
// by the node that holds it.
#pragma once

#include "cli/frame/program.h"

#include <string>
#include <vector>

namespace shoal::cli {

// Asks the nodes that have these volumes for their sizes.
void add_sizes(Context& context, std::vector<Volume>& volumes);

struct RemovalOptions {
    bool purge = false;  // The data is deleted at once, instead of going to the trash.
    // While a replica that is about to end still has the volume, its node is asked again this long.
    std::chrono::milliseconds patience{};
};

// Returns words that follow "removed", and say how to get the data back. It warns if a full disk
// shortens the time for that.
Outcome<std::string> remove_volume(Context& context, const Volume& volume,
                                   const RemovalOptions& options);

// What the removal does to the data of these volumes, for a confirmation.
[[nodiscard]] std::string describe_removal(const std::vector<Volume>& volumes, bool purge);

// The names of the volumes these jobs brought with them: not of external ones.
[[nodiscard]] std::vector<std::string> volumes_of_jobs(const std::vector<Job>& jobs);

// The stale copies of these volumes on nodes that are present, each as "shop_data.0 on b".
Outcome<std::vector<std::string>> removable_stale_copies(Context& context,
                                                         const std::vector<std::string>& names);

// Removes all copies of the volumes of these names, of all replicas, and returns a line for each.
// It warns of each stale copy that it cannot remove.
Outcome<std::string> remove_volumes(Context& context, const std::vector<std::string>& names,
                                    const RemovalOptions& options);

}  // namespace shoal::cli
