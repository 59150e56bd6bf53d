// The answers to recent UDP queries that are the same each time. Parsing a query and encoding its
// answer takes longer than the system calls.
#pragma once

#include "node/network/dns/answer.h"

#include <optional>
#include <string>
#include <unordered_map>

namespace shoal::host::dns {

class AnswerCache {
public:
    // Returns what dns::answer() returns.
    [[nodiscard]] std::optional<Bytes> answer(const Known& known, const Asked& asked);

    // It must be called when the zone changes, or a Near is replaced or destroyed.
    void clear() { answers_ = {}; }

private:
    struct Cached {
        const Near* near = nullptr;
        Bytes answer{};
    };

    std::unordered_multimap<std::string, Cached> answers_;  // by the query without its ID
};

}  // namespace shoal::host::dns
