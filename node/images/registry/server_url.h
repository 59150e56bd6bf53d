// Addresses of registries and times, as they are written in hosts.toml. Pure.
#pragma once

#include "node/base/result.h"
#include "node/images/registry/endpoint.h"

#include <chrono>
#include <optional>
#include <string>
#include <string_view>

namespace shoal::host::registry {

// Scheme, host and path out of "https://mirror.example:5000/hub" or "mirror.example". "/v2" follows
// the path unless it is to be taken as it is.
[[nodiscard]] Result<Endpoint> parse_server(std::string_view text, bool as_it_is);

// "30s", "1m30s", "1.5s", "500ms".
[[nodiscard]] std::optional<std::chrono::milliseconds> parse_duration(std::string_view text);

// Names of hosts with or without a port, as names of images begin: safe in an address and as a
// file's name.
[[nodiscard]] bool is_host(std::string_view text);

// Behind the last colon; empty: none was given.
[[nodiscard]] std::string_view port_of(std::string_view host);

// Does it lead to this machine by its name alone?
[[nodiscard]] bool is_loopback(std::string_view host);

}  // namespace shoal::host::registry
