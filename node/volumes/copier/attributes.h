// Reads and sets owners, modes, times and extended attributes, which include ACLs and capabilities.
#pragma once

#include "node/volumes/copier/messages.h"

namespace shoal::host::copier {

// False for attributes that belong to the host or to its file system, such as SELinux labels.
[[nodiscard]] bool is_copied_xattr(const std::string& name);

[[nodiscard]] Entry read_entry(int handle, const std::string& name, const Stat& facts);
void set_attributes(int handle, const Entry& entry);

}  // namespace shoal::host::copier
