#include "node/host/core/changes.h"

#include <algorithm>
#include <iterator>
#include <set>

namespace shoal::host {
namespace {

constexpr std::size_t kRemembered = 10'000;
constexpr std::size_t kAskedMost = 1024;  // clients choose the prefixes
// Much that happens at one moment is one piece of news.
constexpr std::chrono::milliseconds kCrowd{1};

bool is_below(const std::string& key, const Changes::Prefixes& prefixes) {
    return std::any_of(prefixes.begin(), prefixes.end(),
                       [&](const std::string& prefix) { return key.starts_with(prefix); });
}

}  // namespace

// Numbers go on above those of an earlier process as long as there was less than a change each
// millisecond.
Changes::Changes(asio::io_context& loop, WallTime start)
    : loop_(loop),
      number_(static_cast<std::uint64_t>(std::max<std::int64_t>(start.ms, 1))),
      forgotten_(number_),
      alive_(std::make_shared<Changes*>(this)) {}

void Changes::note(const std::string& key) {
    known_.push_back({++number_, key});
    if (known_.size() > kRemembered) {
        forgotten_ = known_.front().number;
        known_.pop_front();
    }
    for (Waiter& waiter : waiters_) {
        if (waiter.told || !is_below(key, waiter.prefixes)) continue;
        waiter.told = true;
        waiter.timer->expires_after(kCrowd);
    }
}

std::uint64_t Changes::last(const Prefixes& prefixes) const {
    if (asked_.size() >= kAskedMost && !asked_.contains(prefixes)) asked_.clear();
    Asked& asked = asked_[prefixes];
    if (asked.at < forgotten_) asked.last = forgotten_;
    for (auto at = known_.rbegin(); at != known_.rend() && at->number > asked.at; ++at) {
        if (!is_below(at->key, prefixes)) continue;
        asked.last = at->number;
        break;
    }
    asked.at = number_;
    return asked.last;
}

std::optional<std::vector<std::string>> Changes::after(const Prefixes& prefixes,
                                                       std::uint64_t since) const {
    if (since < forgotten_ || since > number_) return std::nullopt;
    std::set<std::string> keys;
    for (auto at = known_.rbegin(); at != known_.rend() && at->number > since; ++at) {
        if (is_below(at->key, prefixes)) keys.insert(at->key);
    }
    return std::vector<std::string>{keys.begin(), keys.end()};
}

void Changes::await(Prefixes prefixes, std::uint64_t since, std::chrono::milliseconds wait,
                    std::function<void()> then) {
    const bool is_news = last(prefixes) > since;
    auto timer = std::make_shared<asio::steady_timer>(loop_, is_news ? kCrowd : wait);
    waiters_.push_back({std::move(prefixes), timer, is_news});
    const auto place = std::prev(waiters_.end());

    // Set anew when there is news, which calls off the wait that was: then it waits again.
    struct Wait {
        std::weak_ptr<Changes*> changes;
        std::list<Waiter>::iterator place;
        std::shared_ptr<asio::steady_timer> timer;
        std::function<void()> then;

        void begin(const std::shared_ptr<Wait>& self) const {
            timer->async_wait([self](const std::error_code& error) {
                const auto owner = self->changes.lock();
                if (!owner) return;
                if (error) return self->begin(self);
                (*owner)->waiters_.erase(self->place);
                self->then();
            });
        }
    };

    const auto whole =
        std::make_shared<Wait>(Wait{alive_, place, std::move(timer), std::move(then)});
    whole->begin(whole);
}

}  // namespace shoal::host
