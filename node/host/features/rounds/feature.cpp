#include "node/host/features/rounds/feature.h"

#include "node/api/endpoints/volume_copies.h"
#include "node/base/ascii.h"
#include "node/host/copies/copies.h"
#include "node/host/router/answers.h"
#include "node/platform/http/upgrade.h"
#include "placement/model/copy_records.h"

#include <array>

namespace shoal::host {
namespace {

void serve_round(const CallOf<api::kServeRound>& call) {
    const auto query = call.read_query();
    if (!query) return call.respond(error(query.error()));
    const auto copy = placement::parse_copy_id(query->copy);
    const auto history = placement::parse_copy_id(query->history);
    const auto round = parse_number<std::uint64_t>(call.name);
    if (!copy || !history || !round || http::offered_upgrade(call.request) != api::kRoundProtocol) {
        return call.respond(error(
            Errc::Malformed, "a round needs a number, a history, a copy and a protocol upgrade"));
    }
    auto connect =
        call.member().copies().serve(std::get<http::RelayPeer>(call.caller.peer).node,
                                     {.copy = *copy, .history = *history, .round = *round});
    if (!connect) return call.respond(error(connect.error()));
    call.respond({.status = 101,
                  .upgrade = std::make_shared<const http::Upgrade>(
                      http::Upgrade{api::kRoundProtocol, std::move(*connect)})});
}

constexpr std::array kRoundRoutes{
    route<api::kServeRound, serve_round>(),
};

}  // namespace

RoundsFeature::RoundsFeature() : Feature(kRoundRoutes) {}

}  // namespace shoal::host
