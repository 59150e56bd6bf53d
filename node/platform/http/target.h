// The target of a request, "/v1/kv/a%20b?acks=2", and back.
#pragma once

#include "node/base/result.h"
#include "node/platform/http/message.h"

#include <cstdint>
#include <string>
#include <string_view>

namespace shoal::host::http {

struct Target {
    std::string path{};
    Fields query{};
};

// What becomes of a word that the query has more than once. Two readers could pick different ones.
enum class Repeated : std::uint8_t { Refused, Joined /* by a line end */ };

// Malformed: not an absolute path, a broken escape, text that is not UTF-8 or holds a NUL, or a
// repeated word. In the query a '+' is a space, as forms have it.
[[nodiscard]] Result<Target> parse_target(std::string_view text,
                                          Repeated repeated = Repeated::Refused);

// parse_target reads it back as the same.
[[nodiscard]] std::string encode_target(const std::string& path, const Fields& query);

}  // namespace shoal::host::http
