// Stores the container addresses of slots in the data directory, so that they outlast a reboot.
#pragma once

#include "node/agent/address_choice.h"
#include "node/base/result.h"

#include <string>
#include <vector>

namespace shoal::network {

class SlotFile {
public:
    // Reads the file up to its first malformed line.
    SlotFile(std::string path, agent::AddressRange range);

    [[nodiscard]] agent::SlotAddresses& addresses() { return addresses_; }

    // Holds the address of a container that an earlier run has left, for its stored slot.
    void adopt(std::uint32_t address);

    // Writes nothing if only the order has changed, as after the restart of a replica.
    [[nodiscard]] Result<void> store();

private:
    std::string path_;
    std::vector<agent::SlotAddresses::Entry> stored_;
    agent::SlotAddresses addresses_;
};

}  // namespace shoal::network
