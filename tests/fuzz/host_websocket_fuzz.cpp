// What a browser may send over a WebSocket. The result does not depend on how the bytes arrive.
#include "node/base/check.h"
#include "node/platform/http/websocket.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const shoal::ByteView input{data, size};
    shoal::host::http::WebSocketDecoder whole;
    const auto expected = whole.decode(input);
    shoal::host::http::WebSocketDecoder bytewise;
    shoal::Bytes payload;
    for (std::size_t i = 0; i < size; ++i) {
        const auto piece = bytewise.decode(input.subspan(i, 1));
        if (!piece) {
            SHOAL_CHECK(!expected);
            return 0;
        }
        payload.insert(payload.end(), piece->begin(), piece->end());
    }
    SHOAL_CHECK(expected && payload == *expected && whole.is_closed() == bytewise.is_closed());
    SHOAL_CHECK(whole.take_reply().size() <= 127);
    return 0;
}
