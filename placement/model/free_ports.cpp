#include "placement/model/free_ports.h"

#include <algorithm>

namespace shoal::placement {

FreePorts::FreePorts(PortPool pool, std::vector<job::PortSpan> taken, std::uint16_t next)
    : pool_(pool), next_(next) {
    std::sort(taken.begin(), taken.end());
    for (const Protocol protocol : {Protocol::Tcp, Protocol::Udp}) {
        const job::PortSpan all{protocol, pool.first, pool.last};
        add_gaps(all, taken);
        const bool has_large_range =
            std::any_of(taken.begin(), taken.end(), [&](const job::PortSpan& span) {
                return span.size() > job::kPortsMax && span.overlaps(all);
            });
        if (has_large_range) add_gaps({protocol, kSparePool.first, kSparePool.last}, taken);
    }
}

// `taken` is sorted.
void FreePorts::add_gaps(job::PortSpan pool, const std::vector<job::PortSpan>& taken) {
    for (const job::PortSpan& span : taken) {
        if (!span.overlaps(pool)) continue;
        if (span.first > pool.first) {
            gaps_.push_back(
                {pool.protocol, pool.first, static_cast<std::uint16_t>(span.first - 1)});
        }
        if (span.last >= pool.last) return;
        pool.first = static_cast<std::uint16_t>(span.last + 1);
    }
    gaps_.push_back(pool);
}

std::uint64_t FreePorts::count(Protocol protocol) const {
    std::uint64_t out = 0;
    for (const job::PortSpan& gap : gaps_) {
        if (gap.protocol == protocol) out += gap.size();
    }
    return out;
}

std::uint16_t FreePorts::take(Protocol protocol, std::uint32_t count) {
    std::uint16_t from = next_;
    const auto fits = [&](const job::PortSpan& gap) {
        return gap.protocol == protocol && std::max(gap.first, from) + count - 1 <= gap.last;
    };
    auto gap = std::find_if(gaps_.begin(), gaps_.end(), fits);
    if (gap == gaps_.end() || gap->first > pool_.last) {
        from = 0;
        gap = std::find_if(gaps_.begin(), gaps_.end(), fits);
    }
    if (gap == gaps_.end()) return 0;
    const job::PortSpan whole = *gap;
    const auto taken = job::span_of(protocol, std::max(whole.first, from), count);
    next_ = static_cast<std::uint16_t>(taken.last + 1);
    gap = gaps_.erase(gap);
    if (taken.last < whole.last) gap = gaps_.insert(gap, {protocol, next_, whole.last});
    if (taken.first > whole.first) {
        gaps_.insert(gap, {protocol, whole.first, static_cast<std::uint16_t>(taken.first - 1)});
    }
    return taken.first;
}

}  // namespace shoal::placement
