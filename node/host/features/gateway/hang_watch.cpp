#include "node/host/features/gateway/hang_watch.h"

#include "node/host/features/gateway/master.h"

#include <spdlog/spdlog.h>

namespace shoal::host::gateway {
namespace {

// A question is asked this often, and has this long for its answer.
constexpr std::chrono::seconds kHangQuestionEvery{2};
constexpr int kMissesOfHang = 2;
// A kill breaks all connections, so a worker that is only slow gets much longer.
constexpr int kMissesBeforeKill = 7;

}  // namespace

// It has a place of its own, because the supervisor's work may be waiting for the same worker.
void HangWatch::check(Disks& disks) {
    const auto now = std::chrono::steady_clock::now();
    if (is_asking_ || now < next_question_) return;
    is_asking_ = true;
    next_question_ = now + kHangQuestionEvery;
    disks.run(
        {.place = "gateway watch", .what = "checking the gateway"},
        [directory = directory_, is_last = misses_ + 1 >= kMissesBeforeKill]() -> Result<bool> {
            if (!is_worker_silent(directory, kHangQuestionEvery)) return false;
            if (!is_last || !kill_haproxy(directory)) return true;
            spdlog::warn("gateway: HAProxy was killed, because it did not respond");
            return false;
        },
        [weak = weak_from_this()](const Result<bool>& is_silent) {
            if (const auto self = weak.lock()) self->count(is_silent.value_or(false));
        });
}

void HangWatch::count(bool is_silent) {
    is_asking_ = false;
    misses_ = is_silent ? misses_ + 1 : 0;
    if (misses_ == kMissesOfHang) spdlog::warn("gateway: {}", kHangText);
}

bool HangWatch::is_hung() const {
    return misses_ >= kMissesOfHang;
}

}  // namespace shoal::host::gateway
