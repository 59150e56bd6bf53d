// The text of a join token, and the key of its ticket.
#include "trust/join_token.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace shoal::trust {
namespace {

JoinToken some_token() {
    JoinToken token{.cluster = {0x0123456789abcdef, 0xfedcba9876543210}, .id = 0x00c0ffee};
    for (std::size_t i = 0; i < token.secret.size(); ++i) {
        token.secret[i] = static_cast<std::uint8_t>(255 - i * 7);
    }
    return token;
}

std::string token_error(const std::string& text) {
    const auto token = parse_join_token(text);
    return token ? "none" : token.error().detail;
}

TEST(JoinTokens, SurviveTheirTextForm) {
    const std::string text = format_join_token(some_token());
    EXPECT_THAT(text, testing::StartsWith("shoal2-ASNFZ4mrze_-"));
    const auto token = parse_join_token(" " + text + "\r\n");
    ASSERT_TRUE(token.has_value()) << token.error().detail;
    EXPECT_EQ(token->cluster, some_token().cluster);
    EXPECT_EQ(token->id, some_token().id);
    EXPECT_EQ(token->secret, some_token().secret);
}

TEST(JoinTokens, ReportWhatIsWrongWithTheText) {
    const std::string text = format_join_token(some_token());
    EXPECT_THAT(token_error("shoal1-x"), testing::HasSubstr("does not start with"));
    EXPECT_THAT(token_error(text.substr(0, 40)), testing::HasSubstr("truncated"));
    EXPECT_THAT(token_error(text + "A"), testing::HasSubstr("too long"));
    for (std::size_t i = kJoinTokenPrefix.size(); i < text.size(); ++i) {
        std::string mistyped = text;
        mistyped[i] = text[i] == 'A' ? 'B' : 'A';
        EXPECT_THAT(token_error(mistyped), testing::HasSubstr("checksum"));
        mistyped[i] = '!';
        EXPECT_THAT(token_error(mistyped),
                    testing::HasSubstr("character " + std::to_string(i + 1)));
    }
}

TEST(JoinTokens, HaveOneTicketKey) {
    EXPECT_EQ(ticket_key(0x00c0ffee), "ticket/00c0ffee");
    EXPECT_EQ(parse_ticket_key("ticket/00c0ffee"), TokenId{0x00c0ffee});
    for (const char* key : {"ticket/c0ffee", "ticket/00C0FFEE", "ticket/00000000", "ticket/",
                            "ticket/00c0ffee0", "access/00c0ffee"}) {
        EXPECT_FALSE(parse_ticket_key(key).has_value()) << key;
    }
}

}  // namespace
}  // namespace shoal::trust
