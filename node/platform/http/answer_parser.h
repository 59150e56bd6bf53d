// The answer to one request out of a stream of bytes.
#pragma once

#include "node/base/result.h"
#include "node/platform/http/message_parser.h"

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace shoal::host::http {

class AnswerParser {
public:
    // `method` of the request: the answer to a HEAD has no body. `upgrade`: the request offered
    // one, so that a status of 101 is an answer.
    AnswerParser(std::string_view method, std::size_t body_max, bool upgrade = false);

    // An answer, an error, or nothing yet.
    [[nodiscard]] std::optional<Result<Response>> push(std::string_view bytes);

    // The stream has ended.
    [[nodiscard]] Result<Response> finish();

    // Removes the part of the body that has arrived, for a body that is too large for memory.
    [[nodiscard]] std::string take_body() { return message_.take_body(); }

    // What came behind an answer of status 101.
    [[nodiscard]] std::string take_rest() { return message_.take_rest(); }

private:
    [[nodiscard]] Result<Response> result(Parsed parsed);

    [[nodiscard]] bool is_upgraded() const { return upgrade_ && message_.head().status == 101; }

    MessageParser message_;
    bool upgrade_;
};

}  // namespace shoal::host::http
