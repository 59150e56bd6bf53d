// A published port as the API writes it: "80", "8080:80", "8000-8010:80",
// "127.0.0.1:53:53/udp", "9000-9009:80-89".
#pragma once

#include "cli/text/json.h"
#include "node/api/endpoints/replicas.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::cli {

struct PublishedPort {
    std::string host_ip{};        // empty: every address
    std::uint16_t host_port = 0;  // 0: the node chooses
    std::uint16_t container_port = 0;
    bool udp = false;
    std::uint32_t count = 1;  // of a range that begins at these ports
};

[[nodiscard]] std::optional<PublishedPort> parse_published(std::string_view text);

// "8080", "53/udp", "9000-9009"
[[nodiscard]] std::string to_string(const PublishedPort& port);

// True if the two have a fixed host port in common.
[[nodiscard]] bool overlap(const PublishedPort& a, const PublishedPort& b);

// True if two values of a job's "ports" or "expose" name the same ports, as ranges or one by one.
[[nodiscard]] bool name_same_ports(const Json& a, const Json& b);

// Returns the host ports of a slot: one text for each item of its job's "ports".
[[nodiscard]] std::vector<std::string> host_ports_of(const api::Slot& slot);

// Returns a warning for each range of the job that would answer on every node if it were smaller.
[[nodiscard]] std::vector<std::string> unshared_ranges(const Json& job);

}  // namespace shoal::cli
