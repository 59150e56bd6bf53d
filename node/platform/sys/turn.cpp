#include "node/platform/sys/turn.h"

#include "node/platform/sys/contain.h"

#include <utility>

namespace shoal::host {
namespace {

thread_local TurnWatch* watch_of_this_thread = nullptr;

}  // namespace

TurnWatch::TurnWatch(World world) : world_(std::move(world)) {
    watch_of_this_thread = this;
}

TurnWatch::~TurnWatch() {
    watch_of_this_thread = nullptr;
}

Turn::Turn(std::string_view work, std::string_view which)
    : watch_(watch_of_this_thread), work_(work), which_(which) {
    if (watch_ == nullptr) return;
    around_ = std::exchange(watch_->innermost_, this);
    told_before_ = watch_->told_;
    began_ = watch_->world_.now();
}

// Time that was reported for a nested piece does not count again.
Turn::~Turn() {
    if (watch_ == nullptr) return;
    watch_->innermost_ = around_;
    const auto now = watch_->world_.now();
    const auto own = now - began_ - (watch_->told_ - told_before_);
    if (own < TurnWatch::kLong) return;
    watch_->told_ += own;
    try {
        tell(now, std::chrono::duration_cast<std::chrono::milliseconds>(own));
    } catch (...) {
        (void)0;  // Without memory for a line, the work counts for more.
    }
}

void Turn::tell(TurnWatch::Moment now, std::chrono::milliseconds took) const {
    std::string what;
    for (const Turn* one = this; one != nullptr; one = one->around_) {
        what += (what.empty() ? "" : ", in ") + std::string{one->work_};
        if (!one->which_.empty()) what += " (" + in_one_line(one->which_) + ")";
    }
    watch_->world_.say(now, std::string{work_},
                       what + " took " + std::to_string(took.count()) +
                           " ms, during which this node could not process messages");
}

}  // namespace shoal::host
