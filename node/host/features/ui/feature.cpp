#include "node/host/features/ui/feature.h"

#include "node/api/ui_protocol.h"
#include "node/host/features/ui/api_documents.h"

#include <array>

namespace shoal::host {
namespace {

void accept_browser(const CallOf<api::kConnectBrowser>& call) {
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

constexpr std::array kUiRoutes{
    route<api::kCreateSession, ui::create_session>(), route<api::kRedeemCode, ui::redeem_code>(),
    route<api::kShowSession, ui::show_session>(),     route<api::kEndSession, ui::end_session>(),
    route<api::kConnectBrowser, accept_browser>(),    route<api::kListApis, ui::list_apis>(),
    route<api::kFetchApi, ui::fetch_api>(),
};

}  // namespace

UiFeature::UiFeature() : Feature(kUiRoutes) {}

}  // namespace shoal::host
