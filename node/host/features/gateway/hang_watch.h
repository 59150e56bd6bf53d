// Notices that HAProxy's worker no longer responds, and then kills HAProxy, so that the supervisor
// starts it again. It asks at the admin socket, which also answers at the limit of connections. It
// counts questions instead of time, so a pause of the agent or of the whole host is no hang.
#pragma once

#include "node/host/features/gateway/directory.h"
#include "node/platform/sys/disks.h"

#include <chrono>
#include <memory>
#include <utility>

namespace shoal::host::gateway {

inline constexpr const char* kHangText = "HAProxy does not respond, and is about to be replaced";

class HangWatch : public std::enable_shared_from_this<HangWatch> {
public:
    explicit HangWatch(Directory directory) : directory_(std::move(directory)) {}

    // Asks HAProxy if that is due. Call it often while the gateway is in use.
    void check(Disks& disks);

    [[nodiscard]] bool is_hung() const;

private:
    void count(bool is_silent);

    Directory directory_;
    std::chrono::steady_clock::time_point next_question_{};
    bool is_asking_ = false;
    int misses_ = 0;  // in a row
};

}  // namespace shoal::host::gateway
