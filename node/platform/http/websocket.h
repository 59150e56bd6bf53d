// Exec over a WebSocket (RFC 6455), for browsers. The messages form one stream of bytes, which
// carries the frames of node/api/exec_frame.h.
#pragma once

#include "node/platform/http/connection.h"

#include <array>
#include <cstdint>

namespace shoal::host::http {

// Reads the frames of a client. It holds at most one head and one control frame.
class WebSocketDecoder {
public:
    // Returns the payload of the data frames. Malformed: these are no frames of a client.
    [[nodiscard]] Result<Bytes> decode(ByteView bytes);

    [[nodiscard]] bool is_closed() const { return is_closed_; }

    // Returns the pong for the last ping, once.
    [[nodiscard]] Bytes take_reply() { return std::exchange(reply_, {}); }

private:
    [[nodiscard]] Result<void> read_head();
    void end_frame();

    Bytes head_;
    Bytes control_;
    Bytes reply_;
    std::array<std::uint8_t, 4> mask_{};
    std::uint64_t size_ = 0;  // of the payload
    std::uint64_t read_ = 0;
    std::uint8_t opcode_ = 0;
    bool is_in_payload_ = false;
    bool is_closed_ = false;
};

[[nodiscard]] bool is_websocket_exec(const Request& request);

// Passes the request to the handler as an ordinary exec, whose body is the parameter `body`. A
// browser cannot read a refusal, so that is sent as the frame "trouble".
void serve_websocket_exec(Request request, const Respond& respond, const Handler& handler);

}  // namespace shoal::host::http
