#include "node/containerd/names/legacy_search.h"

#include "node/containerd/names/thread_cpu_time.h"

#include <set>

namespace shoal::host::ctrd {
namespace {

// The search takes at most one in so many parts of a core, so it is rarer on a host with many
// flows.
constexpr int kLegacySearchShare = 200;

void find_legacy_use(const network::Network& network, const IsolationTable& table,
                     const NameContainer& name_of, std::map<std::string, LegacyUse>& known) {
    std::set<std::string> jobs;
    for (const auto& id : table.legacy) {
        jobs.insert(id.slot.job);
    }
    std::erase_if(known, [&](const auto& one) { return !jobs.contains(one.first); });
    if (known.size() == jobs.size()) return;
    const auto used = network.legacy_use();
    for (const auto& id : table.legacy) {
        const auto attachment = network.find(name_of(id));
        const auto found = attachment ? used.find(attachment->address) : used.end();
        if (found == used.end()) continue;
        const auto& [protocol, at] = found->second;
        const bool is_udp = protocol == network::Protocol::Udp;
        known[id.slot.job] = {at.address.is_any() ? "" : to_string(at.address),
                              {at.port, is_udp ? job::Protocol::Udp : job::Protocol::Tcp}};
    }
}

}  // namespace

void LegacySearch::run_if_due(const network::Network& network, const IsolationTable& table,
                              const NameContainer& name_of) {
    const auto now = std::chrono::steady_clock::now();
    if (now < next_) return;
    const auto begun = thread_cpu_time();
    find_legacy_use(network, table, name_of, found_);
    next_ = now + (thread_cpu_time() - begun) * kLegacySearchShare;
}

}  // namespace shoal::host::ctrd
