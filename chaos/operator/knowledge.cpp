#include "chaos/operator/knowledge.h"

#include <algorithm>

namespace shoal::chaos::ops {
namespace {

constexpr Duration kWriteSpreadsIn = 5s;
// The invariants L1 and L2 together allow 25 seconds.
constexpr Duration kLinkSynchronizesIn = 30s;

}  // namespace

void Knowledge::write(const std::string& subject, Host via, bool says_everything) {
    const auto [found, is_first] = subjects_.try_emplace(subject);
    Subject& known = found->second;
    const bool is_in_order = is_first || known.author == via || known.known_by.contains(via);
    const bool settles = says_everything && world_.is_whole(kLinkSynchronizesIn) &&
                         world_.now() >= known.written + kWriteSpreadsIn;
    known = {world_.now(), via, {}, !settles && (known.is_disputed || !is_in_order)};
}

void Knowledge::dispute(const std::string& subject) {
    subjects_[subject].is_disputed = true;
}

void Knowledge::spread() {
    for (auto& [name, subject] : subjects_) {
        if (world_.now() < subject.written + kWriteSpreadsIn) continue;
        subject.known_by.insert(subject.author);
        for (const Host host : world_.members()) {
            const auto has_told = [&](Host other) {
                return world_.linked_for(other, host) >= kLinkSynchronizesIn;
            };
            if (!subject.known_by.contains(host) && std::ranges::any_of(subject.known_by, has_told))
                subject.known_by.insert(host);
        }
    }
}

bool Knowledge::is_known(const std::string& subject, Host host) const {
    const auto found = subjects_.find(subject);
    return found == subjects_.end() ||
           (!found->second.is_disputed && found->second.known_by.contains(host));
}

bool Knowledge::is_all_known(const Side& side) const {
    return std::ranges::all_of(subjects_, [&](const auto& item) {
        return std::ranges::all_of(side, [&](Host host) { return is_known(item.first, host); });
    });
}

}  // namespace shoal::chaos::ops
