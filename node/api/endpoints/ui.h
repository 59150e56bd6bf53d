// The sessions of the web page, the connections of `shoal ui`, and the API documents of services.
#pragma once

#include "node/api/endpoints/common.h"
#include "node/api/ui_protocol.h"

namespace shoal::api {

struct NewSession {
    std::string role{};
    std::optional<std::int64_t> lifetime_ms{};
};

SHOAL_FIELDS(NewSession, ROW(role).optional(), ROW(lifetime_ms).duration().at_most(UINT32_MAX));

struct SessionCode {
    std::string code{};
    std::string name{};
    std::string role{};
    std::string expires{};
    std::string url{};
};

SHOAL_FIELDS(SessionCode, ROW(code), ROW(name), ROW(role), ROW(expires), ROW(url));

inline constexpr Endpoint<SessionCode, NewSession> kCreateSession{
    "POST", "/v1/sessions/codes", Permission::ViewState,
    "returns a one-time code for a session of the web page"};

struct SessionLogin {
    std::string code{};
};

SHOAL_FIELDS(SessionLogin, ROW(code));

struct SessionToken {
    std::string token{};
};

SHOAL_FIELDS(SessionToken, ROW(token));

inline constexpr Endpoint<SessionToken, SessionLogin> kRedeemCode{
    "POST", "/v1/sessions", Permission::ViewState,
    "exchanges a one-time code of this node for the token of its session"};

struct SessionRights {
    std::string name{};
    std::string role{};
    std::vector<std::string> projects{};
    std::int32_t max_priority = 0;
    std::string expires{};
};

SHOAL_FIELDS(SessionRights, ROW(name), ROW(role), ROW(projects), ROW(max_priority).if_set(),
             ROW(expires).if_set());

inline constexpr Endpoint<SessionRights> kShowSession{
    "GET", "/v1/sessions/current", Permission::ViewState, "returns the rights of the caller"};

inline constexpr Endpoint<WrittenName> kEndSession{
    "DELETE", "/v1/sessions/current", Permission::ViewState, "ends the caller's session"};

inline constexpr Endpoint<None> kConnectBrowser{"GET",
                                                "/v1/ui/connection",
                                                Permission::ViewState,
                                                "serves a browser's connection for shoal ui",
                                                {.who = Who::NoNode, .protocol = kUiProtocol}};

struct DeclaredApi {
    std::string name{};
    std::string location{};
};

SHOAL_SCHEMA("DeclaredApi", DeclaredApi, ROW(name), ROW(location));

inline constexpr Endpoint<std::vector<DeclaredApi>> kListApis{
    "GET", "/v1/apis", Permission::ViewState,
    "lists the services that declare an OpenAPI document"};

struct ApiDocument {
    std::string name{};
    std::string document{};
};

SHOAL_FIELDS(ApiDocument, ROW(name), ROW(document));

inline constexpr Endpoint<ApiDocument> kFetchApi{"GET", "/v1/apis/{name}", Permission::ViewState,
                                                 "fetches the OpenAPI document of a service"};

}  // namespace shoal::api
