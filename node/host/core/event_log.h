// The last things that happened on this node, for `shoal events` and `shoal status`.
//
// It keeps the newest events, and some older ones of each kind, so that frequent events do not
// displace rare ones. Followers are told of each new one.
#pragma once

#include "node/base/status_text.h"
#include "node/base/time.h"

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

namespace shoal::host {

struct Event {
    std::uint64_t sequence = 0;
    WallTime at{};
    std::string kind{};     // "member", "job", "slot", "notice"
    std::string subject{};  // node or job or slot it is about
    std::string text{};     // one sentence
    StatusCode code{};
    bool is_routine = false;  // It is kept only among the newest events.
};

class EventLog {
public:
    using Follower = std::function<void(const Event&)>;

    void add(WallTime at, std::string kind, std::string subject, StatusText text,
             bool is_routine = false);

    // Returns the events with a higher sequence number, in order.
    [[nodiscard]] std::vector<Event> after(std::uint64_t sequence) const;

    [[nodiscard]] std::uint64_t last_sequence() const { return sequence_; }

    std::uint64_t follow(Follower follower) {
        followers_[++last_follower_] = std::move(follower);
        return last_follower_;
    }

    void unfollow(std::uint64_t id) { followers_.erase(id); }

private:
    std::deque<Event> newest_;
    std::map<std::string, std::deque<Event>> older_;  // by kind
    std::uint64_t sequence_ = 0;
    std::map<std::uint64_t, Follower> followers_;
    std::uint64_t last_follower_ = 0;
};

}  // namespace shoal::host
