#include "node/host/features/rounds/feature.h"

#include "node/base/ascii.h"
#include "node/host/copies/copies.h"
#include "node/host/router/answers.h"
#include "node/platform/http/upgrade.h"
#include "placement/model/copy_records.h"

#include <array>

namespace shoal::host {
namespace {

void serve_round(const Call& call) {
    const auto id_in = [&query = call.request.query](const char* name) {
        return placement::parse_copy_id(query.contains(name) ? query.at(name) : "");
    };
    const auto copy = id_in("copy");
    const auto history = id_in("history");
    const auto round = parse_number<std::uint64_t>(call.name);
    if (!copy || !history || !round ||
        http::offered_upgrade(call.request) != http::kRoundProtocol) {
        return call.respond(error(
            Errc::Malformed, "a round needs a number, a history, a copy and a protocol upgrade"));
    }
    auto connect =
        call.member().copies().serve(std::get<http::RelayPeer>(call.caller.peer).node,
                                     {.copy = *copy, .history = *history, .round = *round});
    if (!connect) return call.respond(error(connect.error()));
    call.respond({.status = 101,
                  .upgrade = std::make_shared<const http::Upgrade>(
                      http::Upgrade{http::kRoundProtocol, std::move(*connect)})});
}

// clang-format off

constexpr auto kRoundRoutes = std::to_array<Route>({
    {"GET", "/v1/rounds/{id}", Who::Peer, "history:text copy:text", "", http::kRoundProtocol, "sends the changes of volumes to a standby", serve_round, true},
});

// clang-format on

}  // namespace

RoundsFeature::RoundsFeature() : Feature(kRoundRoutes) {}

}  // namespace shoal::host
