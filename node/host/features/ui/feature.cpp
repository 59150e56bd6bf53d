#include "node/host/features/ui/feature.h"

#include "node/api/ui_protocol.h"
#include "node/host/features/ui/api_documents.h"

#include <array>

namespace shoal::host {
namespace {

void accept_browser(const Call& call) {
    if (http::offered_upgrade(call.request) != api::kUiProtocol) {
        return call.respond(http::json_error(426, "unsupported",
                                             "this route requires a protocol upgrade",
                                             "Connection: Upgrade, Upgrade: shoal-ui"));
    }
    const auto begin = [&server = call.features.get<UiFeature>().server()](
                           std::shared_ptr<Pipe> pipe) { server.serve_browser(std::move(pipe)); };
    call.respond(
        {.status = 101,
         .upgrade = std::make_shared<const http::Upgrade>(http::Upgrade{api::kUiProtocol, begin})});
}

// clang-format off

constexpr auto kUiRoutes = std::to_array<Route>({
    {"POST", "/v1/sessions/codes", Who::Member, "", "role?:text lifetime_ms?:number|text", "code:text name:text role:text expires:text url:text", "returns a one-time code for a session of the web page", ui::create_session},
    {"POST", "/v1/sessions", Who::Member, "", "code:text", "token:text", "exchanges a one-time code of this node for the token of its session", ui::redeem_code},
    {"GET", "/v1/sessions/current", Who::Member, "", "", "name:text role:text projects:[text] expires?:text", "returns the rights of the caller", ui::show_session},
    {"DELETE", "/v1/sessions/current", Who::Member, "", "", "Written name:text", "ends the caller's session", ui::end_session},
    {"GET", "/v1/ui/connection", Who::NoNode, "", "", api::kUiProtocol, "serves a browser's connection for shoal ui", accept_browser},
    {"GET", "/v1/apis", Who::Member, "", "", "[DeclaredApi]", "lists the services that declare an OpenAPI document", ui::list_apis},
    {"GET", "/v1/apis/{name}", Who::Member, "", "", "name:text document:text", "fetches the OpenAPI document of a service", ui::fetch_api},
});

constexpr auto kUiShapes = std::to_array<Shape>({
    {"DeclaredApi", "name:text location:text"},
});

// clang-format on

}  // namespace

UiFeature::UiFeature() : Feature(kUiRoutes, kUiShapes) {}

}  // namespace shoal::host
