#include "node/network/slot_file.h"

#include "node/network/netlink/files.h"
#include "node/network/rules/ipv4.h"

#include <algorithm>
#include <sstream>
#include <utility>

namespace shoal::network {
namespace {

std::vector<agent::SlotAddresses::Entry> read_slot_file(const std::string& path) {
    std::vector<agent::SlotAddresses::Entry> out;
    std::istringstream text{read_file(path).value_or("")};
    std::string address;
    for (agent::SlotKey slot = 0; text >> address >> slot;) {
        out.push_back({parse_ipv4(address).value_or(Ipv4{}).value, slot});
    }
    return out;
}

}  // namespace

SlotFile::SlotFile(std::string path, agent::AddressRange range)
    : path_(std::move(path)), stored_(read_slot_file(path_)), addresses_(range, stored_) {}

void SlotFile::adopt(std::uint32_t address) {
    const auto entry = std::ranges::find(stored_, address, &agent::SlotAddresses::Entry::address);
    addresses_.hold(address, entry == stored_.end() ? 0 : entry->slot);
}

Result<void> SlotFile::store() {
    auto entries = addresses_.remembered();
    if (!std::ranges::is_permutation(entries, stored_)) {
        std::string text;
        for (const auto& [address, slot] : entries) {
            text.append(to_string(Ipv4{address})).append(" " + std::to_string(slot) + "\n");
        }
        if (auto written = replace_file(path_, text); !written) return written;
    }
    stored_ = std::move(entries);
    return {};
}

}  // namespace shoal::network
