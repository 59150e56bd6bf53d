// The jobs that have to run on one node because new volumes connect them, directly or through
// other jobs. A volume that exists already connects nothing further: it names the node.
#pragma once

#include "placement/model/view.h"
#include "placement/rules/pins.h"

#include <cstdint>
#include <string>
#include <vector>

namespace shoal::placement {

struct ConnectedJobs {
    struct Member {
        const job::Spec* spec = nullptr;
        std::uint32_t slots = 1;  // All replicas of a job belong together if they share a volume.
    };

    // A volume of a member that has a node.
    struct Anchor {
        VolumeId volume{};
        NodeId node{};
        std::string job{};
    };

    std::vector<Member> members{};  // The job that was asked about comes first.
    std::vector<Anchor> anchors{};  // The nearest one comes first.
    bool replaces_volume = false;   // A new volume replaces a lost volume.
    bool lacks_external = false;    // No node is known to hold an external volume of a member.
    bool has_unseen_user = false;   // See has_unseen_user().
};

// The view and `spec` must outlive the result.
[[nodiscard]] ConnectedJobs connected_jobs(const View& view, const Pins& pins, Instant now,
                                           const job::Spec& spec, std::uint32_t index);

[[nodiscard]] bool mounts_shared_volume(const job::Spec& spec);

// True for a hook and for a one-off command, which mount the volumes of their service.
[[nodiscard]] bool borrows_volumes(const job::Spec& spec);

// Whether the volume is shared although only one job mounts it. Another service of its project has
// then not been started, such as one of an inactive profile.
[[nodiscard]] bool has_unseen_user(const View& view, const Mount& mount);

}  // namespace shoal::placement
