// Chooses the virtual addresses of services and the addresses of containers on one node.
#pragma once

#include "node/agent/virtual_addresses.h"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace shoal::agent {

// An IPv4 subnet. Its first two addresses and its last one are never assigned.
struct AddressRange {
    std::uint32_t base = 0;
    std::uint32_t size = 0;

    [[nodiscard]] bool contains(std::uint32_t address) const {
        return address - base >= 2 && address - base < size - 1;
    }
};

// A node reserves the addresses of this many removed services, which programs may have cached.
inline constexpr std::size_t kRetiredAddressesMax = 256;

// The services of each project that has containers on the node.
using WantedNames = std::map<std::string, std::set<std::string>>;

// Gives each new name the address that most nodes publish, or else one derived from the name. It
// changes no address, and forgets the projects that are not wanted. Returns "PROJECT/SERVICE" for
// each name that found the range full.
[[nodiscard]] std::vector<std::string> assign_virtual_addresses(
    VirtualAddresses& own, AddressRange range, const WantedNames& wanted,
    const PublishedAddresses& published);

// Identifies a slot without storing its job's name. A container with the key 0 inherits no address.
using SlotKey = std::uint64_t;
[[nodiscard]] SlotKey slot_key(const std::string& job, std::uint32_t index);

// Gives a container the last address of its slot. Any other address is reused as late as possible,
// because other nodes may still count it among the addresses of its former project.
class SlotAddresses {
public:
    struct Entry {
        std::uint32_t address = 0;
        SlotKey slot = 0;
        friend auto operator<=>(const Entry&, const Entry&) = default;
    };

    // `stored` is an earlier result of remembered().
    SlotAddresses(AddressRange range, const std::vector<Entry>& stored);

    // Returns nothing if all addresses are in use.
    [[nodiscard]] std::optional<std::uint32_t> choose(SlotKey slot) const;

    // Marks the address as in use. Returns true if an earlier container is known to have had it.
    bool hold(std::uint32_t address, SlotKey slot);
    void release(std::uint32_t address);

    // The addresses that belong to slots, the least recently used first.
    [[nodiscard]] std::vector<Entry> remembered() const;

private:
    [[nodiscard]] std::vector<Entry>::const_iterator next_to_reuse() const;

    AddressRange range_;
    std::vector<Entry> held_;
    std::vector<Entry> released_;  // in the order of their release
    std::uint32_t last_new_ = 0;
};

}  // namespace shoal::agent
