// Prepares what a container mounts from its node: volumes, which are made when first needed,
// folders of the host, and small files that its job brings.
#pragma once

#include "node/containerd/common/site.h"

#include <string>
#include <vector>

namespace shoal::host::ctrd {

// The mounts of container `id`, each with the path on the host that the runtime is to mount. A
// volume that is a folder of the host becomes a bind. Fails for a path of the host that is missing
// or not allowed. Call release_mounts() once the runtime has mounted them, or has failed.
[[nodiscard]] Awaitable<Result<std::vector<job::Mount>>> resolve_mounts(
    Site& site, placement::StartContainer request, std::string id);

[[nodiscard]] Awaitable<void> release_mounts(Site& site, std::string id);

// Returns the resolved mounts as the runtime is to mount them: the source of one with a subpath is
// the pin that prepare_mounts() creates.
[[nodiscard]] std::vector<job::Mount> with_subpaths(const Site& site, const std::string& id,
                                                    std::vector<job::Mount> resolved);

// A container's root before it is mounted, and who runs in it.
struct RootOf {
    Mounts layers{};
    oci::User user{};
};

// Makes the volumes that are not there yet: each begins with what the image has at its target, or
// empty and the user's own. Mounts the shares, applies fs_group and pins the subpaths. `resolved`
// is the result of resolve_mounts().
[[nodiscard]] Awaitable<Result<void>> prepare_mounts(Site& site, placement::StartContainer request,
                                                     std::vector<job::Mount> resolved, RootOf root);

// Writes what is handed to container `id`, into memory; where each appears inside.
[[nodiscard]] Result<std::vector<oci::FileMount>> write_files(const Site& site,
                                                              const std::string& id,
                                                              const job::Template& container);

// Gives each of the written `files` that is `user_owned` to `user`, unless that user can read it.
[[nodiscard]] Result<void> give_files_to_user(const Site& site, const std::string& id,
                                              const std::vector<job::File>& files,
                                              const oci::User& user);

// The named pipe that carries the standard input of container `id`. remove_files() removes it.
[[nodiscard]] std::string input_pipe_path(const Site& site, const std::string& id);
[[nodiscard]] Result<std::string> make_input_pipe(const Site& site, const std::string& id);

// Changes the contents of the files that write_files() wrote. They are overwritten, because the
// container's bind mounts would keep showing a file that was replaced.
[[nodiscard]] Result<void> rewrite_files(const Site& site, const std::string& id,
                                         const std::vector<job::File>& files);

void remove_files(const Site& site, const std::string& id);

}  // namespace shoal::host::ctrd
