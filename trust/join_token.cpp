#include "trust/join_token.h"

#include "node/base/ascii.h"
#include "node/base/hash.h"

#include <algorithm>
#include <cstddef>

namespace shoal::trust {
namespace {

constexpr std::size_t kIdOffset = 16;
constexpr std::size_t kSecretOffset = kIdOffset + 4;
constexpr std::size_t kChecksumOffset = kSecretOffset + kTokenSecretBytes;
constexpr std::size_t kPackedBytes = kChecksumOffset + 5;  // A multiple of 3 needs no padding.
constexpr std::size_t kTokenCharacters = kPackedBytes / 3 * 4;
constexpr std::string_view kBase64Url =
    "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
constexpr std::uint32_t kNoDigit = 64;

using PackedToken = std::array<std::uint8_t, kPackedBytes>;

// Both conversions read the whole alphabet, so that their time does not depend on the secret.
char base64_character(std::uint32_t digit) {
    std::uint32_t out = 0;
    for (std::uint32_t i = 0; i < kNoDigit; ++i) {
        out += static_cast<std::uint32_t>(i == digit) * static_cast<std::uint32_t>(kBase64Url[i]);
    }
    return static_cast<char>(out);
}

std::uint32_t base64_digit(char character) {
    std::uint32_t out = kNoDigit;
    for (std::uint32_t i = 0; i < kNoDigit; ++i) {
        out -= static_cast<std::uint32_t>(kBase64Url[i] == character) * (kNoDigit - i);
    }
    return out;
}

// Big-endian numbers of `size` bytes.
void put_number(PackedToken& bytes, std::size_t offset, std::size_t size, std::uint64_t value) {
    for (std::size_t i = size; i > 0; --i, value >>= 8U) {
        bytes[offset + i - 1] = static_cast<std::uint8_t>(value);
    }
}

std::uint64_t get_number(const PackedToken& bytes, std::size_t offset, std::size_t size) {
    std::uint64_t out = 0;
    for (std::size_t i = 0; i < size; ++i) {
        out = (out << 8U) | bytes[offset + i];
    }
    return out;
}

std::uint64_t token_checksum(const PackedToken& bytes) {
    return siphash({2, 0}, ByteView{bytes}.first(kChecksumOffset)) >> 24U;
}

}  // namespace

std::string format_join_token(const JoinToken& token) {
    PackedToken bytes{};
    put_number(bytes, 0, 8, token.cluster.high);
    put_number(bytes, 8, 8, token.cluster.low);
    put_number(bytes, kIdOffset, 4, token.id);
    std::copy(token.secret.begin(), token.secret.end(), bytes.begin() + kSecretOffset);
    put_number(bytes, kChecksumOffset, 5, token_checksum(bytes));
    std::string out{kJoinTokenPrefix};
    out.reserve(out.size() + kTokenCharacters);
    for (std::size_t i = 0; i < kTokenCharacters; ++i) {
        const std::uint64_t group = get_number(bytes, i / 4 * 3, 3);
        out.push_back(
            base64_character(static_cast<std::uint32_t>((group >> (18 - i % 4 * 6)) & 63U)));
    }
    return out;
}

bool is_join_token(std::string_view text) {
    return trim(text, " \t\r\n").starts_with(kJoinTokenPrefix);
}

Result<JoinToken> parse_join_token(std::string_view text) {
    text = trim(text, " \t\r\n");
    if (!text.starts_with(kJoinTokenPrefix)) {
        return fail(Errc::Malformed, "the join token does not start with \"shoal2-\"");
    }
    text.remove_prefix(kJoinTokenPrefix.size());
    if (text.size() != kTokenCharacters) {
        const std::string problem = text.size() < kTokenCharacters ? "truncated" : "too long";
        return fail(Errc::Malformed, "the join token is " + problem + ": it has " +
                                         std::to_string(text.size()) +
                                         " characters after \"shoal2-\" instead of " +
                                         std::to_string(kTokenCharacters));
    }
    PackedToken bytes{};
    std::uint64_t group = 0;
    for (std::size_t i = 0; i < kTokenCharacters; ++i) {
        const std::uint32_t digit = base64_digit(text[i]);
        if (digit == kNoDigit) {
            return fail(Errc::Malformed, "the join token is mistyped: character " +
                                             std::to_string(kJoinTokenPrefix.size() + i + 1) +
                                             " is not valid in a token");
        }
        group = (group << 6U) | digit;
        if (i % 4 == 3) put_number(bytes, i / 4 * 3, 3, group);
    }
    if (get_number(bytes, kChecksumOffset, 5) != token_checksum(bytes)) {
        return fail(Errc::Malformed, "the join token is mistyped: its checksum does not match");
    }
    JoinToken out{.cluster = {get_number(bytes, 0, 8), get_number(bytes, 8, 8)},
                  .id = static_cast<TokenId>(get_number(bytes, kIdOffset, 4))};
    std::copy_n(bytes.begin() + kSecretOffset, out.secret.size(), out.secret.begin());
    return out;
}

}  // namespace shoal::trust
