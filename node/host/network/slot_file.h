// Stores the container addresses of slots in the data directory, so that they outlast a reboot.
#pragma once

#include "node/agent/address_choice.h"
#include "node/base/result.h"

#include <string>
#include <vector>

namespace shoal::network {

class SlotFile {
public:
    using Entries = std::vector<agent::SlotAddresses::Entry>;

    // Reads the file up to its first malformed line.
    explicit SlotFile(std::string path);

    [[nodiscard]] const Entries& entries() const { return entries_; }

    // Writes nothing if only the order has changed, as after the restart of a replica.
    [[nodiscard]] Result<void> store(Entries entries);

private:
    std::string path_;
    Entries entries_;
};

}  // namespace shoal::network
