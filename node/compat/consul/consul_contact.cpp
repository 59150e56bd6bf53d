#include "node/compat/consul/consul_contact.h"

#include <algorithm>
#include <cstddef>

namespace shoal::host::consul {

Contact contact_of(const std::vector<membership::Member>& members, Instant now) {
    std::size_t reached = 0;
    std::vector<Duration> silences;
    for (const auto& member : members) {
        if (member.standing == Standing::Left) continue;
        const bool is_alive = member.standing == Standing::Alive;
        const auto heard = member.heard == Instant{} ? member.since : member.heard;
        reached += is_alive ? 1 : 0;
        silences.push_back(is_alive ? Duration{} : now - heard);
    }
    if (silences.empty()) return {};
    std::sort(silences.begin(), silences.end());
    return {.reaches_half = 2 * reached >= silences.size(),
            .last = std::chrono::ceil<std::chrono::milliseconds>(silences[silences.size() / 2])};
}

}  // namespace shoal::host::consul
