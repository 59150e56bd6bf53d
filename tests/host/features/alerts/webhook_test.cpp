// The URL of a webhook, and the requests that carry alerts. Nothing here opens a connection.
#include "node/host/features/alerts/alert_request.h"
#include "node/host/features/alerts/webhook_url.h"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <string>

namespace shoal::host {
namespace {

TEST(WebhookUrl, IsRefusedWithoutBeingRepeated) {
    EXPECT_TRUE(validate_webhook_url("https://user:hush@chat.example/hush?a=b", false));
    EXPECT_TRUE(validate_webhook_url("http://localhost:9093/hush", true));
    for (const char* url : {"", "chat.example/hush", "ftp://chat.example/hush", "https:///hush",
                            "https://chat.example/a\nhush", "http://localhost/hush",
                            "http://[::1]:80/hush", "http://[fe80::7]/hush"}) {
        const auto result = validate_webhook_url(url, false);
        ASSERT_FALSE(result) << url;
        EXPECT_EQ(result.error().detail.find("hush"), std::string::npos);
    }
    EXPECT_NE(webhook_address_error("fe80::7", true), "");
}

TEST(WebhookUrl, IsReadableOnlyWithTheClusterKey) {
    const auto key = Secret::random(32);
    const auto stored = encrypt_webhook_url(key, "https://chat.example/hush");
    EXPECT_EQ(to_text(stored).find("chat.example"), std::string::npos);
    EXPECT_EQ(decrypt_webhook_url(key, stored).value(), "https://chat.example/hush");
    EXPECT_FALSE(decrypt_webhook_url(Secret::random(32), stored));
    EXPECT_FALSE(decrypt_webhook_url(key, {}));
}

TEST(AlertBody, EscapesOnlyTheTextThatSlackShows) {
    const placement::SendAlert send{.alert = {.message = "<!channel> & more"}};
    const auto body = nlohmann::json::parse(alert_request(send, "c1", {}).body);
    EXPECT_EQ(body.at("text").get<std::string>(), "&lt;!channel&gt; &amp; more");
    EXPECT_EQ(body.at("message").get<std::string>(), "<!channel> & more");
}

TEST(AlertBody, HasContentForDiscordThatMentionsNobody) {
    const placement::SendAlert send{.alert = {.message = std::string(3000, 'x')}};
    const auto body = nlohmann::json::parse(alert_request(send, "c1", {}).body);
    EXPECT_EQ(body.at("content").get<std::string>(), std::string(2000, 'x'));
    EXPECT_EQ(body.at("allowed_mentions").dump(), R"({"parse":[]})");
}

TEST(AlertBody, HasANameAtAlertmanagerForEveryKind) {
    placement::SendAlert send{.webhook = {.format = placement::WebhookFormat::Alertmanager}};
    for (std::uint8_t kind = 0; valid(placement::AlertKind{kind}); ++kind) {
        send.alert.kind = placement::AlertKind{kind};
        EXPECT_NO_THROW((void)alert_request(send, "c1", {})) << to_string(send.alert.kind);
    }
}

TEST(AlertBody, ResolvesAnOutageAtAlertmanagerWithTheSameLabels) {
    placement::SendAlert send{.webhook = {.format = placement::WebhookFormat::Alertmanager},
                              .subject = "shop/web",
                              .alert = {.kind = placement::AlertKind::JobDown}};
    const WallTime now{1'000};
    const auto down = nlohmann::json::parse(alert_request(send, "c1", now).body);
    send.alert.kind = placement::AlertKind::JobUp;
    const auto up = nlohmann::json::parse(alert_request(send, "c1", now).body);
    EXPECT_EQ(down.at(0).at("labels").dump(),
              R"({"alertname":"ShoalJobDown","cluster":"c1","project":"shop","service":"web",)"
              R"("severity":"critical"})");
    EXPECT_EQ(up.at(0).at("labels").dump(), down.at(0).at("labels").dump());
    EXPECT_EQ(down.at(0).at("endsAt").get<std::string>(), "1970-01-01T00:05:01.000Z");
    EXPECT_EQ(up.at(0).at("endsAt").get<std::string>(), "1970-01-01T00:00:01.000Z");
}

}  // namespace
}  // namespace shoal::host
