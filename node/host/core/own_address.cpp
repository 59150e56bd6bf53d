#include "node/host/core/own_address.h"

#include "node/host/core/seeds.h"
#include "node/platform/net/advertise.h"
#include "node/platform/sys/address.h"

#include <chrono>
#include <optional>

namespace shoal::host {
namespace {

// How long looking up a name may take. A person who typed `join` waits for it.
constexpr std::chrono::seconds kLookUpMax{3};

}  // namespace

Result<std::string> find_own_address(const AgentOptions& options,
                                     const std::vector<std::string>& seeds,
                                     const std::string& before) {
    std::optional<Endpoint> towards;
    std::vector<HostPort> names;
    for (const auto& seed : seeds) {
        const auto at = parse_host_port(seed, kDefaultPort);
        if (!at) return fail(at.error());
        if (to_address(at->host)) {
            towards = Endpoint{at->host, at->port};
        } else {
            names.push_back(*at);
        }
    }
    if (!towards && before.empty()) towards = look_up_soon(names, kLookUpMax);
    return choose_advertised({.advertise = options.advertise,
                              .bind = options.bind,
                              .route = route_source(towards),
                              .interfaces = list_interfaces(),
                              .before = before});
}

}  // namespace shoal::host
