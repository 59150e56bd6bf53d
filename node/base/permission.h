// The permissions that endpoints require (node/api), and that roles have (node/access).
#pragma once

#include <cstdint>

namespace shoal {

// The role admin has every permission. The comments name the other roles that have it.
enum class Permission : std::uint8_t {
    Administer,
    MountHostPath,  // no other role
    ViewState,      // deploy and read
    ViewProject,    // deploy and read, for a job or a project of theirs
    ViewCatalog,    // all roles
    Register,       // service
    Deploy,         // deploy; the operation checks the ownership of names
    ManageJob,      // deploy, for a job of its projects that has no access to the host
    ManageProject,  // the same for a job, or for all jobs of a project
    ManageVolume,   // deploy, for a volume of its projects
    ManageSecret,   // deploy, if the query names one of its projects
    ListKeys,       // deploy and service
    UseKey,         // deploy and service, below their prefixes
};

}  // namespace shoal
