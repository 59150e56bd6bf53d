// Probes: checks that each decide one thing about one container of a replica, as in Kubernetes. A
// health check (health.h) decides both whether a replica gets traffic and whether it is restarted.
#pragma once

#include "node/base/fields.h"
#include "node/base/rest.h"
#include "node/base/result.h"
#include "node/job/health.h"

#include <cstddef>
#include <cstdint>
#include <string>
#include <tuple>
#include <vector>

namespace shoal::job {

enum class ProbeType : std::uint8_t {
    Readiness = 0,  // While it fails, the replica gets no traffic.
    Liveness = 1,   // If it fails, the container is restarted.
    Startup = 2,    // Until it passes, the other two do not run. If it fails, as Liveness.
};

[[nodiscard]] constexpr bool valid(ProbeType type) {
    return type <= ProbeType::Startup;
}

struct Probe {
    ProbeType type = ProbeType::Readiness;
    std::string container{};  // empty: the main container
    HealthCheck check{.interval_ms = 10'000, .timeout_ms = 1'000, .retries = 3};
    std::uint32_t delay_ms = 0;   // from the container's start to the first check
    std::uint32_t successes = 1;  // consecutive passes that make the container ready
    Rest rest{};
    friend bool operator==(const Probe&, const Probe&) = default;
};

auto fields(Is<Probe> auto& v) {
    return std::tie(v.type, v.container, v.check, v.delay_ms, v.successes, v.rest);
}

struct ProbeHeader {
    std::string name{};
    std::string value{};
};

// What the agent requests for a check that uses_network().
struct ProbeRequest {
    std::uint16_t port = 0;
    std::string path{};  // HTTP and HTTPS: the path and the query; gRPC: the service, or empty
    std::vector<ProbeHeader> headers{};
};

// The arguments of the test are "PORT[/PATH]" and any "NAME: VALUE" for HTTP and HTTPS, "PORT" for
// TCP, and "PORT" and an optional service for gRPC.
[[nodiscard]] Result<ProbeRequest> parse_probe_request(const HealthCheck& check);

[[nodiscard]] Result<void> validate(const std::vector<Probe>& probes);

[[nodiscard]] std::size_t text_size(const std::vector<Probe>& probes);

}  // namespace shoal::job
