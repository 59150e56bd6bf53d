// Implied volumes: a job gets one for each folder that its image wants kept (VOLUME in a
// Dockerfile), without saying so.
//
// Such a volume belongs to one slot, like a volume with a name, but it is deleted with its job.
#pragma once

#include "node/base/id.h"
#include "placement/model/job_words.h"
#include "placement/model/view.h"

#include <string>
#include <vector>

namespace shoal::placement {

// What imply() has to know about the write of a job.
struct Writing {
    const job::Spec* before = nullptr;   // null: the job is new
    std::vector<std::string> folders{};  // wanted by the image, and not mounted by the job
    SubmissionId submission{};           // the same when the write is tried again elsewhere
};

// Gives the job its implied volumes. A job that is written again unchanged stays as it is, even if
// it was made under other rules: otherwise its containers would be replaced for nothing. A job that
// changes keeps the implied volumes it has.
void imply(job::Spec& spec, const Writing& writing);

// True if this job and all others that mount the volume say `on_volume_node_loss: recreate`.
[[nodiscard]] bool may_recreate(const View& view, const job::Spec& spec, const VolumeId& id);

// Whether the job's anonymous volumes have nothing that its next replica needs.
[[nodiscard]] inline bool starts_afresh(const job::Spec& spec) {
    return job::has_trigger(spec) || job::is_hook(spec);
}

// Whether a slot may start on another node with an empty volume, although `node` holds one. While
// the node is away, that needs `recreate`, or the implied volume of a run or a hook and contact
// with half of the members. While the node is present, it needs both `recreate` and an implied
// volume, and the node must fail the job's constraints. It is never allowed while the member list
// leaves the node out, or for a node that this one has never met: a clone knows nothing of its
// original's health.
[[nodiscard]] bool may_leave_behind(const View& view, const job::Spec& spec, const NodeId& node,
                                    const VolumeId& id, bool implied);

}  // namespace shoal::placement
