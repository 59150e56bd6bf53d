// A sentence about a replica, a run or a release, with its cause and with the position of the text
// that it quotes from a command. Only those who may deploy the job may read a quotation.
#pragma once

#include "node/base/cause_fwd.h"
#include "node/base/fields.h"

#include <compare>
#include <cstdint>
#include <string>
#include <string_view>

namespace shoal {

// Records keep this beside their sentence.
struct StatusCode {
    Cause cause{};
    // The first quotation, in bytes. It can extend past the end of a sentence that was shortened.
    std::uint32_t output_at = 0;
    std::uint32_t output_size = 0;
    friend auto operator<=>(const StatusCode&, const StatusCode&) = default;
};

auto fields(Is<StatusCode> auto& v) {
    return std::tie(v.cause, v.output_at, v.output_size);
}

struct StatusText {
    std::string text{};
    StatusCode code{};
    friend bool operator==(const StatusText&, const StatusText&) = default;

    [[nodiscard]] bool empty() const { return text.empty(); }

    [[nodiscard]] std::string_view output() const;
};

// Makes a text of shoal's own wording, which every reader of the job may see.
[[nodiscard]] StatusText own_words(std::string text);
[[nodiscard]] StatusText own_words(std::string text, Cause cause);

// Makes a text that is a command, its output, or an error that can contain either.
[[nodiscard]] StatusText quotation(std::string text);
[[nodiscard]] StatusText quotation(std::string text, Cause cause);

// Releases up to 0.3.0 stored texts without a code. The whole of such a text counts as a quotation.
[[nodiscard]] StatusText with_code(StatusText status);

// Joins two texts. The first specific cause and the first quotation count. If either has no code,
// the result has none.
[[nodiscard]] StatusText operator+(StatusText first, const StatusText& second);

// Returns "WHAT: WHY", or only `what` if `why` is empty.
[[nodiscard]] StatusText with_reason(StatusText what, const StatusText& why);

}  // namespace shoal
