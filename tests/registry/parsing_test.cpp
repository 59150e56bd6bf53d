// Words of registries and of those who set them up: headers, challenges, tokens, addresses.
#include "node/base/ascii.h"
#include "node/images/registry/challenge.h"
#include "node/images/registry/documents.h"
#include "node/images/registry/headers.h"
#include "node/images/registry/refusal.h"
#include "node/images/registry/server_url.h"
#include "node/images/registry/token_request.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

namespace shoal::host::registry {
namespace {

using std::chrono::milliseconds;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

TEST(Challenges, AreTakenApartWhateverStandsAroundThem) {
    EXPECT_THAT(
        parse_challenges(R"(Bearer realm="https://auth.example/token",service="registry.example",)"
                         R"(scope="repository:library/web:pull,push")"),
        ElementsAre(Challenge{"bearer",
                              {{"realm", "https://auth.example/token"},
                               {"service", "registry.example"},
                               {"scope", "repository:library/web:pull,push"}}}));
    EXPECT_THAT(parse_challenges(R"(BASIC Realm = "a \"b\" c" , Bearer error=invalid_token)"),
                ElementsAre(Challenge{"basic", {{"realm", "a \"b\" c"}}},
                            Challenge{"bearer", {{"error", "invalid_token"}}}));
    EXPECT_THAT(parse_challenges("Negotiate YII=, Basic"),
                ElementsAre(Challenge{"negotiate", {{"yii", ""}}}, Challenge{"basic", {}}));
}

TEST(Challenges, OfStrangersAreNoTrouble) {
    EXPECT_THAT(parse_challenges(""), ElementsAre());
    EXPECT_THAT(parse_challenges(", ,\x01\x02=\"\""), ElementsAre());
    EXPECT_THAT(parse_challenges(R"(Bearer realm="without an end)"),
                ElementsAre(Challenge{"bearer", {{"realm", "without an end"}}}));
    EXPECT_THAT(parse_challenges(R"(realm="before any scheme")"), ElementsAre());
}

TEST(HeaderLines, BelongToTheLastStatusLine) {
    Headers headers;
    EXPECT_TRUE(headers.add("HTTP/1.1 307 Temporary Redirect\r\n"));
    EXPECT_TRUE(headers.add("Docker-Content-Digest: old\r\n"));
    EXPECT_TRUE(headers.add("HTTP/1.1 200 OK\r\n"));
    EXPECT_TRUE(headers.add("WWW-Authenticate:  one \r\n"));
    EXPECT_TRUE(headers.add("www-authenticate: two\r\n"));
    EXPECT_EQ(headers.get("docker-content-digest"), "");
    EXPECT_EQ(headers.get("www-authenticate"), "one");
    EXPECT_THAT(headers.all("www-authenticate"), ElementsAre("one", "two"));
}

TEST(HeaderLines, EndSomewhere) {
    Headers headers;
    std::size_t taken = 0;
    while (headers.add("HTTP/1.1 100 Continue\r\n") && taken < Headers::kBytesMax) {
        ++taken;
    }
    EXPECT_LT(taken, Headers::kBytesMax / 20);
}

TEST(HeaderWords, OfPartsAndTypes) {
    EXPECT_EQ(part_begin("bytes 100-199/200"), 100U);
    EXPECT_EQ(part_begin("Bytes 0-0/*"), 0U);
    EXPECT_EQ(part_begin("bytes */200"), std::nullopt);
    EXPECT_EQ(part_begin("bytes -5-9/200"), std::nullopt);
    EXPECT_EQ(part_begin("bytes 99999999999999999999-9/9"), std::nullopt);
    EXPECT_EQ(media_type("Application/JSON ; charset=utf-8"), "application/json");
    EXPECT_EQ(presentable("a\nb\x1b[31m"), "a?b?[31m");
    EXPECT_EQ(presentable(std::string(1000, 'a')).size(), 203U);
}

TEST(TokenAnswers, HaveOneOfTwoNamesAndLastAMinute) {
    EXPECT_EQ(parse_token(R"({"token":"abc"})"), (Token{"abc", std::chrono::seconds{60}}));
    EXPECT_EQ(parse_token(R"({"access_token":"abc","expires_in":300})"),
              (Token{"abc", std::chrono::seconds{300}}));
    EXPECT_EQ(parse_token(R"({"token":"a","expires_in":1e300})").lasts, std::chrono::hours{1});
    EXPECT_EQ(parse_token(R"({"token":"a","expires_in":-5})").lasts, std::chrono::minutes{1});
    for (const auto* bad : {"", "[]", "{}", R"({"token":5})", R"({"token":"a\r\nX-Header: b"})"}) {
        EXPECT_EQ(parse_token(bad).value, "") << bad;
    }
}

TEST(TokenAnswers, PasswordsAreEncoded) {
    EXPECT_EQ(basic({"aladdin", "open sesame", ""}), "YWxhZGRpbjpvcGVuIHNlc2FtZQ==");
    EXPECT_EQ(url_escaped("a b&c=d/\xc3\xa9"), "a%20b%26c%3Dd%2F%C3%A9");
}

TEST(Servers, AreFoundInAddresses) {
    const auto at = [](std::string_view text, bool as_it_is = false) {
        const auto out = parse_server(text, as_it_is);
        return out ? out->url() : out.error().detail;
    };
    EXPECT_EQ(at("https://mirror.example"), "https://mirror.example/v2");
    EXPECT_EQ(at("mirror.example:5000"), "https://mirror.example:5000/v2");
    EXPECT_EQ(at("http://mirror.example/hub//"), "http://mirror.example/hub/v2");
    EXPECT_EQ(at("https://mirror.example/v2"), "https://mirror.example/v2");
    EXPECT_EQ(at("https://mirror.example/v2/hub", true), "https://mirror.example/v2/hub");
    for (const auto* bad : {"", "ftp://mirror.example", "https://", "https://user@mirror.example",
                            "https://mirror.example/../x", "https://mirror.example/?a"}) {
        EXPECT_THAT(at(bad), HasSubstr("expected https://HOST[:PORT][/PATH]")) << bad;
    }
}

TEST(Servers, OfThisMachineAreKnownByName) {
    for (const auto* here :
         {"localhost", "localhost:5000", "127.0.0.1", "127.8.0.1:80", "[::1]:5000"}) {
        EXPECT_TRUE(is_loopback(here)) << here;
    }
    for (const auto* there :
         {"localhost.example", "127.0.0.1.example", "10.0.0.1", "[::2]", "registry:127"}) {
        EXPECT_FALSE(is_loopback(there)) << there;
    }
    EXPECT_EQ(port_of("[::1]"), "");
    EXPECT_EQ(port_of("[::1]:5000"), "5000");
}

TEST(Servers, HaveNamesThatLeadNowhereElse) {
    for (const auto* good : {"registry.example", "localhost:5000", "[::1]:5000", "Registry_1"}) {
        EXPECT_TRUE(is_host(good)) << good;
    }
    for (const auto* bad : {"", "..", "../a", "a/b", "a@b", "a?b", "a b", "-a", "a%2f"}) {
        EXPECT_FALSE(is_host(bad)) << bad;
    }
}

TEST(Durations, AreThoseOfGo) {
    EXPECT_EQ(parse_duration("30s"), milliseconds{30'000});
    EXPECT_EQ(parse_duration("1m30.5s"), milliseconds{90'500});
    EXPECT_EQ(parse_duration("500ms"), milliseconds{500});
    for (const auto* bad : {"", "30", "s", "-1s", "nans", "infs", "1e9s", "1000000h", "5 s"}) {
        EXPECT_EQ(parse_duration(bad), std::nullopt) << bad;
    }
}

TEST(Documents, AreKnownByWhatTheyHoldWhereTheyDoNotSay) {
    EXPECT_EQ(type_of_document(R"({"manifests":[]})"), "application/vnd.oci.image.index.v1+json");
    EXPECT_EQ(type_of_document(R"({"config":{},"layers":[]})"),
              "application/vnd.oci.image.manifest.v1+json");
    const std::string docker = "application/vnd.docker.distribution.manifest.v2+json";
    EXPECT_EQ(type_of_document(R"({"mediaType":")" + docker + R"("})"), docker);
    for (const auto* bad : {"", "<html>", "[]", "{}", R"({"mediaType":"text/html"})"}) {
        EXPECT_EQ(type_of_document(bad), "") << bad;
    }
}

TEST(Refusals, QuoteTheRegistry) {
    EXPECT_EQ(errors_in(R"({"errors":[{"code":"DENIED","message":"no\nway"}]})"), "DENIED: no?way");
    EXPECT_EQ(errors_in(R"({"details":"incorrect password"})"), "incorrect password");
    EXPECT_EQ(errors_in(R"({"error":"invalid_grant","error_description":"expired"})"), "expired");
    for (const auto* bad :
         {"", "{}", R"({"errors":{}})", R"({"errors":[]})", R"({"errors":[5]})"}) {
        EXPECT_EQ(errors_in(bad), "") << bad;
    }
}

}  // namespace
}  // namespace shoal::host::registry
