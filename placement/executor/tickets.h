// The tickets of the executor's bids. An award counts only with a ticket that is still valid.
#pragma once

#include "node/base/time.h"
#include "placement/model/messages.h"

#include <cstddef>
#include <deque>
#include <map>

namespace shoal::placement {

class Tickets {
public:
    // Tickets must be added in the order in which they expire.
    void add(Ticket ticket, Instant expires, std::size_t limit) {
        if (expiry_.size() >= limit) drop_oldest();
        expiry_[ticket] = expires;
        by_age_.push_back(ticket);
    }

    [[nodiscard]] bool is_valid(Instant now, Ticket ticket) const {
        const auto found = expiry_.find(ticket);
        return found != expiry_.end() && found->second > now;
    }

    void drop_expired(Instant now) {
        while (!by_age_.empty() && !is_valid(now, by_age_.front())) {
            drop_oldest();
        }
    }

private:
    void drop_oldest() {
        expiry_.erase(by_age_.front());
        by_age_.pop_front();
    }

    std::map<Ticket, Instant> expiry_;
    std::deque<Ticket> by_age_;
};

}  // namespace shoal::placement
