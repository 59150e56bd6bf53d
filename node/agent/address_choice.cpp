#include "node/agent/address_choice.h"

#include "node/base/hash.h"
#include "node/base/mutant.h"

#include <algorithm>
#include <iterator>

namespace shoal::agent {
namespace {

using AddressSet = std::set<std::uint32_t>;

constexpr std::size_t kReleasedAddressesMax = 1024;
// The address of a stopped slot is taken only if at most this many others are free.
constexpr std::ptrdiff_t kRestingAddresses = 16;

// All versions must compute the same value.
std::uint64_t hash_of_pair(const std::string& first, const std::string& second) {
    return siphash({}, to_bytes(first + " " + second));
}

// Searches the range from the offset `lowest` upwards. It starts `skip` addresses later, and wraps.
std::optional<std::uint32_t> find_free_address(AddressRange range, std::uint32_t lowest,
                                               std::uint64_t skip, const AddressSet& taken) {
    const std::uint32_t count = range.size - lowest;
    const auto start = static_cast<std::uint32_t>(skip % count);
    for (std::uint32_t tried = 0; tried < count; ++tried) {
        const std::uint32_t address = range.base + lowest + (start + tried) % count;
        if (range.contains(address) && !taken.contains(address)) return address;
    }
    return std::nullopt;
}

void mark_retired(ProjectAddresses& addresses, const std::set<std::string>& wanted) {
    std::uint64_t latest = 0;
    for (const auto& [name, one] : addresses) {
        latest = std::max(latest, one.retired);
    }
    for (auto& [name, one] : addresses) {
        if (wanted.contains(name)) {
            one.retired = 0;
        } else if (one.retired == 0) {
            one.retired = ++latest;
        }
    }
}

// Each project keeps its latest ones, so a project with many removals displaces only its own.
void limit_retired(VirtualAddresses& own, std::size_t limit) {
    std::multimap<std::size_t, std::pair<ProjectAddresses*, std::string>> by_age;
    for (auto& [project, addresses] : own) {
        std::multimap<std::uint64_t, std::string> retired;
        for (const auto& [name, one] : addresses) {
            if (one.retired != 0) retired.emplace(one.retired, name);
        }
        std::size_t age = retired.size();
        for (const auto& [number, name] : retired) {
            by_age.insert({age--, {&addresses, name}});
        }
    }
    while (by_age.size() > limit) {
        const auto oldest = std::prev(by_age.end());
        oldest->second.first->erase(oldest->second.second);
        by_age.erase(oldest);
    }
}

class VirtualAllocator {
public:
    VirtualAllocator(VirtualAddresses& own, AddressRange range, const PublishedAddresses& published)
        : own_(own), range_(range), published_(published) {
        for (const auto& [project, addresses] : own) {
            for (const auto& [name, one] : addresses) {
                used_.insert(one.address);
            }
        }
        avoided_ = used_;
        for (const auto& [project, votes] : published.projects) {
            for (const auto& [name, counts] : *votes) {
                for (const auto& [address, count] : counts) {
                    avoided_.insert(address);
                }
            }
        }
    }

    void adopt(const std::string& project, const std::string& name) {
        const auto votes = published_.projects.find(project);
        if (SHOAL_MUTANT(OnlyHashNames)) return;
        if (votes == published_.projects.end() || !votes->second->contains(name)) return;
        std::optional<std::uint32_t> best;
        std::uint32_t most = 0;
        for (const auto& [address, count] : votes->second->at(name)) {
            if (count <= most || !range_.contains(address) || used_.contains(address)) continue;
            best = address;
            most = count;
        }
        if (best) assign(project, name, *best);
    }

    // Hashes stay out of the lowest quarter, which has the addresses of earlier releases.
    bool choose(const std::string& project, const std::string& name) {
        const auto hash = hash_of_pair(project, name);
        auto address = find_free_address(range_, range_.size / 4, hash, avoided_);
        if (!address) address = find_free_address(range_, range_.size / 4, hash, used_);
        if (!address) address = find_free_address(range_, 0, 0, used_);
        if (address) assign(project, name, *address);
        return address.has_value();
    }

private:
    void assign(const std::string& project, const std::string& name, std::uint32_t address) {
        own_[project][name] = {address};
        used_.insert(address);
        avoided_.insert(address);
    }

    VirtualAddresses& own_;
    AddressRange range_;
    const PublishedAddresses& published_;
    AddressSet used_;     // on this node
    AddressSet avoided_;  // on any node
};

}  // namespace

std::vector<std::string> assign_virtual_addresses(VirtualAddresses& own, AddressRange range,
                                                  const WantedNames& wanted,
                                                  const PublishedAddresses& published) {
    std::erase_if(own, [&](const auto& one) { return !wanted.contains(one.first); });
    if (SHOAL_MUTANT(RenumberServices)) own.clear();
    std::vector<std::pair<std::string, std::string>> missing;
    std::size_t spare = range.size - 3;
    for (const auto& [project, names] : wanted) {
        ProjectAddresses& addresses = own[project];
        std::erase_if(addresses,
                      [&](const auto& one) { return !range.contains(one.second.address); });
        mark_retired(addresses, names);
        spare -= std::min(spare, names.size());
        for (const std::string& name : names) {
            if (!addresses.contains(name)) missing.emplace_back(project, name);
        }
    }
    if (missing.empty()) return {};
    limit_retired(own, std::min(spare, kRetiredAddressesMax));
    VirtualAllocator allocator{own, range, published};
    for (const auto& [project, name] : missing) {
        allocator.adopt(project, name);
    }
    std::vector<std::string> without;
    for (const auto& [project, name] : missing) {
        if (own[project].contains(name) || allocator.choose(project, name)) continue;
        without.emplace_back(project).append("/").append(name);
    }
    return without;
}

SlotKey slot_key(const std::string& job, std::uint32_t index) {
    return hash_of_pair(job, std::to_string(index));
}

SlotAddresses::SlotAddresses(AddressRange range, const std::vector<Entry>& stored) : range_(range) {
    for (const Entry& entry : stored) {
        if (!range.contains(entry.address)) continue;
        hold(entry.address, entry.slot);
        release(entry.address);
    }
}

std::optional<std::uint32_t> SlotAddresses::choose(SlotKey slot) const {
    const bool shares =
        SHOAL_MUTANT(ShareSlotAddress) && std::ranges::count(held_, slot, &Entry::slot) > 0;
    const auto& reusable = shares ? held_ : released_;
    const auto own = std::ranges::find(reusable, slot, &Entry::slot);
    if (slot != 0 && own != reusable.end() && !SHOAL_MUTANT(ForgetSlotAddress)) return own->address;
    AddressSet known;
    for (const auto* entries : {&held_, &released_}) {
        std::ranges::transform(*entries, std::inserter(known, known.end()), &Entry::address);
    }
    const auto unused = find_free_address(range_, 0, last_new_, known);
    if (unused || released_.empty()) return unused;
    return next_to_reuse()->address;
}

std::vector<SlotAddresses::Entry>::const_iterator SlotAddresses::next_to_reuse() const {
    const bool has_spare =
        std::ranges::count(released_, SlotKey{0}, &Entry::slot) > kRestingAddresses;
    return has_spare ? std::ranges::find(released_, SlotKey{0}, &Entry::slot) : released_.begin();
}

bool SlotAddresses::hold(std::uint32_t address, SlotKey slot) {
    const auto has_address = [&](const Entry& entry) { return entry.address == address; };
    const bool is_known =
        std::erase_if(released_, has_address) + std::erase_if(held_, has_address) > 0;
    if (!is_known) last_new_ = address;
    for (Entry& entry : released_) {
        if (entry.slot == slot) entry.slot = 0;
    }
    held_.push_back({address, slot});
    return is_known;
}

// Of two containers of a slot, the one that ends last passes its address on.
void SlotAddresses::release(std::uint32_t address) {
    const auto found = std::ranges::find(held_, address, &Entry::address);
    if (found == held_.end()) return;
    const bool is_last = std::ranges::count(held_, found->slot, &Entry::slot) == 1;
    released_.push_back({address, is_last ? found->slot : 0});
    held_.erase(found);
    if (released_.size() > kReleasedAddressesMax) released_.erase(next_to_reuse());
}

std::vector<SlotAddresses::Entry> SlotAddresses::remembered() const {
    std::vector<Entry> out = released_;
    out.insert(out.end(), held_.begin(), held_.end());
    std::erase_if(out, [](const Entry& entry) { return entry.slot == 0; });
    return out;
}

}  // namespace shoal::agent
