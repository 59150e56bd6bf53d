#include "node/host/network/slot_file.h"

#include "node/host/network/netlink/files.h"
#include "node/host/network/rules/ipv4.h"

#include <algorithm>
#include <sstream>
#include <utility>

namespace shoal::network {

SlotFile::SlotFile(std::string path) : path_(std::move(path)) {
    std::istringstream text{read_file(path_).value_or("")};
    std::string address;
    for (agent::SlotKey slot = 0; text >> address >> slot;) {
        entries_.push_back({parse_ipv4(address).value_or(Ipv4{}).value, slot});
    }
}

Result<void> SlotFile::store(Entries entries) {
    if (!std::ranges::is_permutation(entries, entries_)) {
        std::string text;
        for (const auto& [address, slot] : entries) {
            text.append(to_string(Ipv4{address})).append(" " + std::to_string(slot) + "\n");
        }
        if (auto written = replace_file(path_, text); !written) return written;
    }
    entries_ = std::move(entries);
    return {};
}

}  // namespace shoal::network
