#include "node/catalog/zone_index.h"

#include <iterator>
#include <utility>

namespace shoal::catalog {
namespace {

template <class Item>
void append_to(std::vector<Item>& list, const std::vector<Item>& more) {
    list.insert(list.end(), more.begin(), more.end());
}

}  // namespace

void ZoneIndex::Entry::join() {
    const auto end = filled.lower_bound(kRegisteredPart);
    joined = std::distance(filled.begin(), end) > 1 ? std::make_unique<Records>() : nullptr;
    if (!joined) return;
    for (auto at = filled.begin(); at != end; ++at) {
        const Records* records = at->second;
        append_to(joined->addresses, records->addresses);
        append_to(joined->places, records->places);
        append_to(joined->hosts, records->hosts);
        if (joined->name.empty()) joined->name = records->name;
    }
}

void ZoneIndex::replace(const std::string& key, Zone part) {
    if (const auto old = parts_.extract(key)) {
        for (const auto& [name, records] : old.mapped()) {
            Entry& entry = entries_.at(name);
            if (entry.filled.erase(key) > 0) entry.join();
            if (--entry.parts == 0) entries_.erase(name);
        }
    }
    if (part.empty()) return;
    for (const auto& [name, records] : parts_[key] = std::move(part)) {
        Entry& entry = entries_[name];
        ++entry.parts;
        if (records == Records{}) continue;
        entry.filled[key] = &records;
        entry.join();
    }
}

const Records* ZoneIndex::find(const std::string& name) const {
    const auto found = entries_.find(name);
    if (found == entries_.end()) return nullptr;
    const Entry& entry = found->second;
    if (entry.joined) return entry.joined.get();
    return entry.filled.empty() ? &no_records_ : entry.filled.begin()->second;
}

}  // namespace shoal::catalog
