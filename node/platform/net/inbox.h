// What a stream has read and not yet used. One read brings all the frames that have arrived.
#pragma once

#include "node/base/bytes.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <span>

namespace shoal::host {

class Inbox {
public:
    [[nodiscard]] ByteView held() const { return ByteView{bytes_}.subspan(begin_, end_ - begin_); }

    void used(std::size_t size) { begin_ += size; }

    // Where to read to, so that at least `wanted` bytes can be held; that is more than are held
    // now.
    [[nodiscard]] std::span<std::uint8_t> room(std::size_t wanted) {
        bytes_.erase(bytes_.begin(), bytes_.begin() + static_cast<std::ptrdiff_t>(begin_));
        end_ -= begin_;
        begin_ = 0;
        bytes_.resize(std::max(wanted, ahead_));
        if (bytes_.capacity() > kSlack * bytes_.size()) bytes_.shrink_to_fit();
        return std::span{bytes_}.subspan(end_);
    }

    void filled(std::size_t size) {
        end_ += size;
        ahead_ = std::clamp(std::max(2 * size, ahead_ - ahead_ / 4), kAheadLeast, kAheadMost);
    }

private:
    // The room follows the traffic: a node has a stream to every other, and most are quiet.
    static constexpr std::size_t kAheadLeast = 1U << 10U;
    static constexpr std::size_t kAheadMost = 64U << 10U;
    static constexpr std::size_t kSlack = 4;

    Bytes bytes_{};
    std::size_t begin_ = 0;
    std::size_t end_ = 0;
    std::size_t ahead_ = kAheadLeast;
};

}  // namespace shoal::host
