// Keeps this version out of a cluster that is too old for it (docs/decisions/older-nodes.md).
//
// The checks run before this node writes anything, and they never cut off a member. The package's
// script `preinst` makes the same checks before the program is replaced.
#pragma once

#include "node/platform/identity/data_directory.h"
#include "node/platform/sys/clock.h"
#include "node/platform/view/cluster_view.h"

#include <asio/io_context.hpp>

#include <string>
#include <vector>

namespace shoal::host {

// The node that asks the other agents for their members. A check blocks for up to two seconds.
struct SurveyCaller {
    ClusterId cluster;
    const Secret& cluster_key;
    const SodiumSigner& signer;
    std::string bind{};  // the address from which this node calls; empty: any
};

// It checks nothing once this version has run on the stored state. Conflict: a member that is too
// old is running, or a job is known to use an access that this version lacks.
[[nodiscard]] Result<void> check_upgrade(const SurveyCaller& caller, const ClusterView& stored);

// The same for a directory of format 1, before its migration. It ignores all other directories.
[[nodiscard]] Result<void> check_upgrade_of_format_1(asio::io_context& loop, const Clock& clock,
                                                     const std::string& data_dir,
                                                     const std::string& bind);

// Conflict: a seed knows a present member that is too old. Seeds that do not answer are no error.
[[nodiscard]] Result<void> check_cluster_to_join(const SurveyCaller& caller,
                                                 const std::vector<std::string>& seeds);

}  // namespace shoal::host
