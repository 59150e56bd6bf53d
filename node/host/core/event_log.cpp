#include "node/host/core/event_log.h"

#include <algorithm>
#include <iterator>

namespace shoal::host {

void EventLog::add(WallTime at, std::string kind, std::string subject, StatusText text,
                   bool is_routine) {
    constexpr std::size_t kNewestKept = 1000;
    constexpr std::size_t kOlderKept = 200;  // of each kind
    newest_.push_back({++sequence_, at, std::move(kind), std::move(subject), std::move(text.text),
                       text.code, is_routine});
    if (newest_.size() > kNewestKept) {
        auto& older = older_[newest_.front().kind];
        if (!newest_.front().is_routine) older.push_back(std::move(newest_.front()));
        if (older.size() > kOlderKept) older.pop_front();
        newest_.pop_front();
    }
    const auto followers = followers_;  // One may leave while it is told.
    for (const auto& [id, follower] : followers) {
        follower(newest_.back());
    }
}

std::vector<Event> EventLog::after(std::uint64_t sequence) const {
    const auto is_wanted = [sequence](const Event& event) { return event.sequence > sequence; };
    std::vector<Event> out;
    for (const auto& [kind, events] : older_) {
        std::ranges::copy_if(events, std::back_inserter(out), is_wanted);
    }
    std::ranges::sort(out, {}, &Event::sequence);
    std::ranges::copy_if(newest_, std::back_inserter(out), is_wanted);
    return out;
}

}  // namespace shoal::host
