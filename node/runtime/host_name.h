// The name of a replica where only letters, digits and dashes will do.
#pragma once

#include "node/base/hash.h"
#include "placement/model/claim.h"

#include <string>
#include <string_view>

namespace shoal::host {

// Letters and digits, with single dashes between them.
[[nodiscard]] inline std::string dashed(std::string_view text, std::size_t max) {
    std::string out;
    for (const char c : text) {
        const bool word = (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9');
        if (word) {
            out.push_back(c);
        } else if (!out.empty() && out.back() != '-') {
            out.push_back('-');
        }
        if (out.size() == max) break;
    }
    while (out.ends_with('-')) {
        out.pop_back();
    }
    return out.empty() ? "job" : out;
}

// What a program inside sees as the name of its host: "project-web-2". A job's name that has to be
// shortened ends in a hash of the whole, so that it stays distinct.
[[nodiscard]] inline std::string hostname_of(const placement::SlotId& slot) {
    constexpr std::size_t kLongest = 50;
    constexpr std::size_t kHashDigits = 8;
    auto name = dashed(slot.job, std::string::npos);
    if (name.size() > kLongest) {
        name = dashed(slot.job, kLongest - kHashDigits - 1) + "-";
        auto hash = siphash({}, to_bytes(slot.job));
        for (std::size_t i = 0; i < kHashDigits; ++i, hash >>= 4U) {
            name += std::string_view{"0123456789abcdef"}[hash & 15U];
        }
    }
    return name + "-" + std::to_string(slot.index);
}

}  // namespace shoal::host
