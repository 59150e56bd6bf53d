// The host ports that a node can still choose from.
#pragma once

#include "node/job/port_range.h"
#include "placement/model/job_words.h"

#include <cstdint>
#include <vector>

namespace shoal::placement {

struct PortPool {
    std::uint16_t first = 20'000;
    std::uint16_t last = 32'767;
};

// A published range may cover the whole pool, as 16384-32768 does for telephony. Then the node goes
// on with these ports, which lie above the kernel's ephemeral ones.
inline constexpr PortPool kSparePool{61'000, 65'535};

class FreePorts {
public:
    // The search begins at `next`, so that a port that became free is not used again at once.
    FreePorts(PortPool pool, std::vector<job::PortSpan> taken, std::uint16_t next);

    [[nodiscard]] std::uint64_t count(Protocol protocol) const;

    // Takes consecutive ports and returns the first one, or 0 if there is no room.
    std::uint16_t take(Protocol protocol, std::uint32_t count);

    [[nodiscard]] std::uint16_t next() const { return next_; }

private:
    void add_gaps(job::PortSpan pool, const std::vector<job::PortSpan>& taken);

    PortPool pool_;
    std::uint16_t next_;
    std::vector<job::PortSpan> gaps_;  // For each protocol, those of the spare pool come last.
};

}  // namespace shoal::placement
