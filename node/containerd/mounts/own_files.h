// A container's /etc/hosts, /etc/resolv.conf and /etc/hostname: files of the host in a folder of
// their own, which programs inside may write.
//
// The folder has a small memory to itself. Elsewhere a program that fills its hosts file would fill
// what the host keeps its own state in.
#pragma once

#include "node/base/result.h"
#include "node/job/spec.h"

#include <string>

namespace shoal::host::ctrd {

// There already: left as it is.
[[nodiscard]] Result<void> make_own_files(const std::string& folder);

// With all that is in it. Who has one of the files open or mounted keeps it.
void remove_own_files(const std::string& folder);

// Returns a directory beside the hosts file that the containers of a pod share as /dev/shm. It is
// created if it is missing, and removed with the folder.
[[nodiscard]] Result<std::string> make_shared_memory(const std::string& hosts_file);

// Beside the hosts file: where the container finds its name.
[[nodiscard]] Result<std::string> write_hostname(const std::string& hosts_file,
                                                 const std::string& name);

// Adds /etc/hosts, /etc/hostname and /etc/resolv.conf to the files of a container without a
// network, except for those that it mounts itself.
void add_loopback_files(job::Template& container, const std::string& hostname);

}  // namespace shoal::host::ctrd
