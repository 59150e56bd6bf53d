// The actions of an import on files, images and Docker's containers. All block, and can be
// repeated.
#pragma once

#include "node/host/features/backups/worker.h"
#include "node/host/features/imports/survey.h"

namespace shoal::host::imports {

// Brings `stage`/copy to the state of the sources, for as long as `goes_on` says so.
Result<void> copy_round(const Survey& found, const std::string& stage,
                        const std::function<bool()>& goes_on);

// Loads the container's image under its tag, and returns it pinned. It gets a longer tag if
// `is_taken`, or if jobs run another image of that name.
Result<std::string> load_image(backup::Worker& worker, const DockerClient& docker,
                               const std::string& project, const Container& container,
                               bool is_taken);

// Disables all restart policies, and then stops each container before those that it depends on.
Result<void> stop_containers(const DockerClient& docker, const std::vector<Container>& containers);

// Undoes that. With `may_be_stopping`, Docker may still be carrying out a stop.
Result<void> restore_containers(const DockerClient& docker,
                                const std::vector<Container>& containers, bool may_be_stopping);

}  // namespace shoal::host::imports
