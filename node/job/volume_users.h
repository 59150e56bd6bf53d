// What volumes and jobs record about the users of a volume, apart from the names of projects.
#pragma once

namespace shoal::job {

// These two can lead the `projects` of a volume. Neither is a valid name for a project.
// The volume had data before its first recorded user, as one from a release up to 0.4.0 has.
inline constexpr const char* kUnknownUsers = "(unknown)";
// A job outside all projects has created the volume.
inline constexpr const char* kNoProject = "(none)";

// The label lists, with commas, the volumes that a job mounts under a name of the releases up to
// 0.4.0 without proof that they belong to its project. `down -v` spares them.
inline constexpr const char* kAdoptedVolumesLabel = "shoal.adopted-volumes";

}  // namespace shoal::job
