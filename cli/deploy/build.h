// Images that a Compose file says how to build: built here by a tool that the person has, and
// handed to the cluster without a registry.
#pragma once

#include "cli/frame/context.h"
#include "cli/images/pull.h"
#include "cli/jobs/compose_file.h"

#include <map>
#include <string>
#include <vector>

namespace shoal::cli {

// What registries are asked for, before anything is built: all but what only a build makes, and all
// that is to be built in any case.
[[nodiscard]] std::vector<WantedImage> images_to_pull(const compose::Project& project, bool anew,
                                                      bool build_all);

// The images that build_images() builds if no registry provides them first.
[[nodiscard]] std::vector<std::string> images_to_build(
    const compose::Project& project, const std::map<std::string, KnownImage>& known,
    bool build_all);

// Builds what no node has, and what is to be built in any case. Nothing else is changed, also where
// it fails.
Outcome<void> build_images(Context& context, const ComposeFile& file, bool build_all);

// A line for each image that is built if need be, with the command that does it.
void tell_what_is_built(Context& context, const ComposeFile& file);

}  // namespace shoal::cli
