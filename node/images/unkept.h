// The folders that an image declares as volumes and that its job does not mount: for these the job
// gets implied volumes (placement/rules/implied.h).
//
// If the job mounts something above such a folder, that is enough. (Docker mounts another volume
// there, so the data never reaches the one that was meant.)
#pragma once

#include "node/images/records.h"
#include "node/job/spec.h"

#include <optional>
#include <string>
#include <vector>

namespace shoal::host::images {

// Those of `folders` in which the job mounts nothing, not even a folder in memory.
[[nodiscard]] std::vector<std::string> unkept(std::vector<std::string> folders,
                                              const job::Template& container);

// The folders that a job is to have such volumes for. An image that is not known here says nothing:
// then those of the job as it was stay, or a change of it would begin without its data.
[[nodiscard]] std::vector<std::string> folders_to_keep(const std::optional<ImageRecord>& image,
                                                       const job::Spec* before,
                                                       const job::Template& container);

// Makes the implied volumes scratch volumes if the job is a hook or has job::kImageVolumesLabel,
// and anonymous volumes otherwise. An anonymous volume of the stored job stays, because it has
// data, unless a hook runs anew.
void choose_implied_kinds(job::Spec& spec, const job::Spec* before);

}  // namespace shoal::host::images
