#include "node/platform/http/websocket.h"

#include <gtest/gtest.h>

namespace shoal::host::http {
namespace {

// "Hello" with the mask of the examples in RFC 6455, section 5.7.
Bytes masked_hello(std::uint8_t first) {
    return {first, 0x85, 0x37, 0xfa, 0x21, 0x3d, 0x7f, 0x9f, 0x4d, 0x51, 0x58};
}

TEST(WebSocketDecoder, JoinsFragmentsAroundAPing) {
    WebSocketDecoder decoder;
    std::string text;
    for (const std::uint8_t first : Bytes{0x02, 0x89, 0x80}) {
        for (const std::uint8_t byte : masked_hello(first)) {
            text += to_text(decoder.decode(Bytes{byte}).value());
        }
    }
    EXPECT_EQ(text, "HelloHello");
    EXPECT_EQ(decoder.take_reply(), to_bytes("\x8a\x05Hello"));
    EXPECT_TRUE(decoder.take_reply().empty());
}

TEST(WebSocketDecoder, ReadsLengthsOfTwoAndEightBytes) {
    for (Bytes frame : {Bytes{0x82, 0xfe, 1, 2}, Bytes{0x82, 0xff, 0, 0, 0, 0, 0, 0, 1, 2}}) {
        frame.resize(frame.size() + 4 + 258, 7);
        WebSocketDecoder decoder;
        EXPECT_EQ(decoder.decode(frame).value(), Bytes(258, 0));
        EXPECT_EQ(to_text(decoder.decode(masked_hello(0x82)).value()), "Hello");
    }
}

TEST(WebSocketDecoder, IgnoresWhatFollowsTheClose) {
    WebSocketDecoder decoder;
    EXPECT_TRUE(decoder.decode(masked_hello(0x88)).value().empty());
    EXPECT_TRUE(decoder.is_closed());
    EXPECT_TRUE(decoder.decode(masked_hello(0x82)).value().empty());
}

TEST(WebSocketDecoder, RefusesUnmaskedReservedAndLongControlFrames) {
    for (const Bytes& head :
         {Bytes{0x82, 0x05}, Bytes{0xc2, 0x85}, Bytes{0x83, 0x85}, Bytes{0x89, 0xfe}}) {
        EXPECT_FALSE(WebSocketDecoder{}.decode(head));
    }
}

}  // namespace
}  // namespace shoal::host::http
