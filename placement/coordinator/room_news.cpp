#include "placement/coordinator/room_news.h"

#include <algorithm>
#include <chrono>
#include <utility>

namespace shoal::placement {
namespace {

constexpr std::size_t kToldAtOnce = 16;
constexpr Duration kPause = std::chrono::milliseconds{50};
constexpr Duration kPauseEach = std::chrono::microseconds{50};

}  // namespace

void RoomNews::has_room(Instant now, const NodeId& node) {
    since_[node] = now;
    if (resting_.empty()) return;
    news_.insert(node);
    tell_at_ = std::min(tell_at_, std::max(now, told_all_until_));
}

bool RoomNews::is_newer(const NodeId& node, Instant said) const {
    const auto found = since_.find(node);
    return found != since_.end() && said < found->second;
}

void RoomNews::tell(Instant now, const Wake& wake) {
    tell_at_ = kNever;
    if (told_last_.empty()) told_of_ = std::exchange(news_, {});
    std::size_t told = 0;
    for (auto name = resting_.upper_bound(told_last_); name != resting_.end(); ++name) {
        if (told == kToldAtOnce) {
            tell_at_ = now + kPause;
            return;
        }
        told_last_ = *name;
        if (wake(*name, told_of_)) ++told;
    }
    told_last_.clear();
    told_all_until_ = now + kPauseEach * static_cast<Duration::rep>(resting_.size());
    if (!news_.empty()) tell_at_ = told_all_until_;
}

}  // namespace shoal::placement
