#include "node/base/ascii.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>
#include <cstdint>

namespace shoal {
namespace {

TEST(Ascii, ChangesTheCaseOfAsciiLettersOnly) {
    EXPECT_EQ(lower("@AZ[\xC3\x89"), "@az[\xC3\x89");
    EXPECT_EQ(upper("`az{\xC3\xA9"), "`AZ{\xC3\xA9");
}

TEST(Ascii, TrimsTheGivenCharacters) {
    EXPECT_EQ(trim(" \ta b\n "), "a b\n");
    EXPECT_EQ(trim("\n a\n", "\n"), " a");
    EXPECT_EQ(trim("  "), "");
}

TEST(Ascii, SplitsAndJoins) {
    EXPECT_THAT(split("a,,b", ','), testing::ElementsAre("a", "", "b"));
    EXPECT_THAT(split("", ','), testing::ElementsAre(""));
    EXPECT_EQ(join({"", "a", "", "b"}, ","), "a,,b");
}

TEST(Ascii, EncodesBytes) {
    const std::array<std::uint8_t, 2> bytes{0x0A, 0xF1};
    EXPECT_EQ(hex_encode(bytes), "0af1");
    EXPECT_EQ(url_escaped("a-Z_0.9~"), "a-Z_0.9~");
    EXPECT_EQ(url_escaped("a/b?c=d&e f%#\xC3\xA9"), "a%2Fb%3Fc%3Dd%26e%20f%25%23%C3%A9");
    EXPECT_EQ(url_escaped("a/~", "/"), "a/%7E");
}

TEST(Ascii, ParsesOnlyAWholeNumberThatFits) {
    EXPECT_EQ(parse_number<int>("-12"), -12);
    EXPECT_EQ(parse_number("ff", 16), 255U);
    EXPECT_EQ(parse_number<double>("1.5"), 1.5);
    for (const char* bad : {"", " 1", "1 ", "+1", "-1", "256"}) {
        EXPECT_FALSE(parse_number<std::uint8_t>(bad).has_value()) << bad;
    }
}

}  // namespace
}  // namespace shoal
