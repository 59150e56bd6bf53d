// The name of a replica where only letters, digits and dashes will do.
#pragma once

#include "placement/claim.h"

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

// What a program inside sees as the name of its host: "project-web-2".
[[nodiscard]] inline std::string hostname_of(const placement::SlotId& slot) {
    return dashed(slot.job, 50) + "-" + std::to_string(slot.index);
}

}  // namespace shoal::host
