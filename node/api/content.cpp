#include "node/api/content.h"

#include "node/base/ascii.h"
#include "node/base/hash.h"
#include "node/base/id.h"

#include <cstdint>

namespace shoal::api {
namespace {

constexpr std::string_view kBase64 =
    "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
constexpr std::size_t kSaltDigits = 16;

}  // namespace

std::string to_base64(std::string_view bytes) {
    std::string out;
    for (std::size_t i = 0; i < bytes.size(); i += 3) {
        const auto group = bytes.substr(i, 3);
        std::uint32_t bits = 0;
        for (std::size_t k = 0; k < 3; ++k) {
            bits = bits << 8U | (k < group.size() ? static_cast<unsigned char>(group[k]) : 0U);
        }
        for (std::size_t k = 0; k < 4; ++k) {
            out.push_back(k <= group.size() ? kBase64[bits >> (18U - 6U * k) & 63U] : '=');
        }
    }
    return out;
}

std::optional<std::string> from_base64(std::string_view text) {
    if (text.size() % 4 != 0) return std::nullopt;
    for (int padding = 0; padding < 2 && text.ends_with('='); ++padding) {
        text.remove_suffix(1);
    }
    std::string out;
    std::uint32_t bits = 0;
    unsigned held = 0;
    for (const char c : text) {
        const auto value = kBase64.find(c);
        if (value == std::string_view::npos) return std::nullopt;
        bits = (bits << 6U | static_cast<std::uint32_t>(value)) & 0xFFFFU;
        held += 6;
        if (held < 8) continue;
        held -= 8;
        out.push_back(static_cast<char>(bits >> held & 0xFFU));
    }
    return out;
}

std::string digest_of(std::string_view bytes) {
    const auto content = to_bytes(bytes);
    return to_hex(NodeId{siphash({0, 0}, content), siphash({1, 1}, content)});
}

std::string salted_digest_of(std::string_view bytes, std::uint64_t salt) {
    const auto content = to_bytes(bytes);
    const auto digest = to_hex(NodeId{siphash({salt, 0}, content), siphash({salt, 1}, content)});
    return to_hex(NodeId{0, salt}).substr(kSaltDigits) + "-" + digest;
}

bool is_digest_of(std::string_view digest, std::string_view bytes) {
    if (digest.find('-') != kSaltDigits) return digest == digest_of(bytes);
    const auto salt = parse_number(digest.substr(0, kSaltDigits), 16);
    return salt && digest == salted_digest_of(bytes, *salt);
}

}  // namespace shoal::api
