// Keeps a deploy token within its projects. A job could otherwise leave them through the host, or
// through a name that all projects share: a volume, a network, a secret, a service name or an image
// name.
#pragma once

#include "node/access/grant.h"
#include "placement/model/view.h"

#include <functional>
#include <string>
#include <vector>

namespace shoal::access {

// The part of the cluster state that ownership depends on.
struct Inventory {
    const placement::View& view;
    // Returns the project that is recorded as the owner of a volume, or an empty string.
    std::function<std::string(const std::string& volume)> volume_owner{};
    std::function<bool(const std::string& volume)> is_in_trash{};
};

// Denies a container that has privileges, the host's network or a directory of the host.
[[nodiscard]] Result<void> check_host_access(const Grant& grant, const placement::View& view,
                                             const job::Spec& spec);

// Whether the caller may change the job of that name, read its variables and logs, and enter it.
// The job does not have to exist.
[[nodiscard]] Result<void> check_job_name(const Grant& grant, const placement::View& view,
                                          const std::string& name);

// Whether the caller may write this version of a job. It may keep what the stored job has.
[[nodiscard]] Result<void> check_job(const Grant& grant, const Inventory& inventory,
                                     const job::Spec& spec);

// Whether no node has the volume and no job mounts it.
[[nodiscard]] bool is_unused_volume(const placement::View& view, const std::string& volume);

[[nodiscard]] bool is_host_directory(const placement::View& view, const std::string& volume);

// Whether one of the caller's projects owns the volume, or has a job that mounts it.
[[nodiscard]] bool covers_volume(const Grant& grant, const Inventory& inventory,
                                 const std::string& volume);

// The same, except for a volume that is shared with the caller's projects read-only.
[[nodiscard]] bool may_write_volume(const Grant& grant, const Inventory& inventory,
                                    const std::string& volume);

// An image name that exists in the cluster.
struct ImageUse {
    std::string name{};
    bool from_registry = false;
    std::vector<std::string> projects{};  // of the deploy token that loaded it, if one did
    std::vector<std::string> jobs{};      // that use the image
};

// Whether the caller may remove the name, or load another image under it.
[[nodiscard]] Result<void> check_image_change(const Grant& grant, const ImageUse& image);

}  // namespace shoal::access
