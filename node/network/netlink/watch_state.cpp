#include "node/network/netlink/watch_state.h"

#include <algorithm>
#include <iterator>

namespace shoal::network {

bool WatchState::begin_check() {
    if (notifications_.take_notifications()) request_link_check();
    return is_link_check_due_;
}

std::vector<std::string> WatchState::end_check(std::vector<std::string> failures) {
    std::vector<std::string> fresh;
    std::ranges::copy_if(failures, std::back_inserter(fresh), [&](const std::string& what) {
        return std::ranges::find(failures_, what) == failures_.end();
    });
    failures_ = std::move(failures);
    is_link_check_due_ = !failures_.empty();
    return fresh;
}

}  // namespace shoal::network
