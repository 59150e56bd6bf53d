// The forms in which users' text reaches HAProxy: as hex digits, or as a hash.
#pragma once

#include "node/base/ascii.h"
#include "node/base/hash.h"

#include <array>
#include <string>
#include <string_view>

namespace shoal::gateway {

[[nodiscard]] inline ByteView bytes_of(std::string_view text) {
    return {reinterpret_cast<const std::uint8_t*>(text.data()), text.size()};
}

// Upper case, as HAProxy's converter `hex` writes it.
[[nodiscard]] inline std::string hex(std::string_view text) {
    return upper(hex_encode(bytes_of(text)));
}

// An expression of HAProxy's log format that yields the text.
[[nodiscard]] inline std::string literal(std::string_view text) {
    return "%[bin(" + hex(text) + ")]";
}

[[nodiscard]] inline std::uint64_t hash_of(std::string_view text) {
    return siphash({}, bytes_of(text));
}

// At most 16 hex digits, which are the same on every node.
[[nodiscard]] inline std::string hash_text(std::string_view text, std::size_t digits = 16) {
    std::array<std::uint8_t, 8> bytes{};
    auto hash = hash_of(text);
    for (auto& byte : bytes) {
        byte = static_cast<std::uint8_t>(hash);
        hash >>= 8U;
    }
    return hex_encode(bytes).substr(0, digits);
}

}  // namespace shoal::gateway
