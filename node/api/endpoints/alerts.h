// The webhooks that receive alerts. No response contains the URL of a webhook.
#pragma once

#include "node/api/endpoints/common.h"

namespace shoal::api {

struct WebhookFailure {
    std::string error{};
    std::string node{};
    std::string since{};
};

SHOAL_SCHEMA("WebhookFailure", WebhookFailure, ROW(error), ROW(node), ROW(since));

struct Webhook {
    std::string name{};
    std::string format{};
    std::vector<std::string> on{};
    std::string project{};
    std::uint64_t heartbeat_ms = 0;
    std::string created{};
    std::optional<WebhookFailure> failure{};
};

SHOAL_SCHEMA("Webhook", Webhook, ROW(name), ROW(format), ROW(on), ROW(project), ROW(heartbeat_ms),
             ROW(created), ROW(failure));

inline constexpr Endpoint<std::vector<Webhook>> kListWebhooks{
    "GET", "/v1/notify", Permission::Administer, "lists the webhooks, without their URLs"};

struct WebhookTest {
    std::string name{};
    std::string node{};
    bool delivered = false;
    std::string error{};
};

SHOAL_FIELDS(WebhookTest, ROW(name), ROW(node), ROW(delivered), ROW(error));

inline constexpr Endpoint<WebhookTest, Empty> kTestWebhook{
    "POST", "/v1/notify/{name}/test", Permission::Administer,
    "sends a test alert from this node to a webhook"};

struct NewWebhook {
    std::string url{};
    std::string format{};
    std::vector<std::string> on{};
    std::string project{};
    std::optional<std::int64_t> heartbeat_ms{};
};

SHOAL_FIELDS(NewWebhook, ROW(url), ROW(format).optional(), ROW(on).if_set(),
             ROW(project).optional(), ROW(heartbeat_ms).duration().at_most(UINT32_MAX));

inline constexpr Endpoint<WrittenName, NewWebhook, CreateQuery> kPutWebhook{
    "PUT", "/v1/notify/{name}", Permission::Administer, "adds or replaces a webhook"};

inline constexpr Endpoint<WrittenName, None, WriteQuery> kRemoveWebhook{
    "DELETE", "/v1/notify/{name}", Permission::Administer, "removes a webhook"};

}  // namespace shoal::api
