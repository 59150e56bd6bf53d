// What a server says before its body. Pure: lines in, words out, and never more than a server
// needs.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace shoal::host::registry {

class Headers {
public:
    static constexpr std::size_t kBytesMax = 64U << 10U;

    // One line as it came. A status line forgets what was before: it belongs to another answer.
    // False: all lines together are more than any server needs.
    [[nodiscard]] bool add(std::string_view line);

    // The first of that name (in lower case), or nothing.
    [[nodiscard]] std::string_view get(std::string_view name) const;
    [[nodiscard]] std::vector<std::string_view> all(std::string_view name) const;

private:
    std::vector<std::pair<std::string, std::string>> lines_{};
    std::size_t bytes_ = 0;
};

// Where a part begins, out of "bytes 100-199/200".
[[nodiscard]] std::optional<std::uint64_t> part_begin(std::string_view content_range);

// "application/json; charset=utf-8" is "application/json".
[[nodiscard]] std::string media_type(std::string_view content_type);

// The part of a stranger's text that is fit to be shown: one line, printable, not long.
[[nodiscard]] std::string presentable(std::string_view text, std::size_t length_max = 200);

}  // namespace shoal::host::registry
