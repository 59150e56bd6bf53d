// Requests and answers as the bytes of HTTP/1.1.
#pragma once

#include "node/base/bytes.h"
#include "node/platform/http/message.h"

#include <string>

namespace shoal::host::http {

enum class Ending : std::uint8_t { KeepAlive, Close, Upgrade };
enum class Part : std::uint8_t { All, HeadOnly };  // HeadOnly: the answer to a HEAD

// The body is apart, so that a large one does not have to be copied.
struct Encoded {
    Bytes head{};
    std::string body{};
};

// Headers that would break the framing (their own length, a line end in a value) are left out.
[[nodiscard]] Encoded encode_response(Response response, Ending ending, Part part);

// For a peer that is known already: no credentials, only what describes the body and the answer
// wanted. Asks that the connection be closed, or offers the upgrade that the request did.
[[nodiscard]] Bytes encode_request(const Request& request);

// "HTTP/1.1 100 Continue".
[[nodiscard]] Bytes encode_continue();

}  // namespace shoal::host::http
