// With this label, a VOLUME of the job's image becomes a scratch volume, not an anonymous one.
#pragma once

namespace shoal::job {

inline constexpr const char* kImageVolumesLabel = "shoal.image-volumes";
inline constexpr const char* kScratchImageVolumes = "scratch";

}  // namespace shoal::job
