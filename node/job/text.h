// Parts of a job that people write as one word: ports, constraints, mounts. Each is read here and
// written here.
#pragma once

#include "node/job/spec.h"

#include <optional>
#include <string>
#include <string_view>

namespace shoal::job {

// "tcp" or "udp", also in capitals.
[[nodiscard]] std::optional<Protocol> parse_protocol(std::string_view text);

// "80", "8080:80", "127.0.0.1:9000:90/udp", "[::1]:80:80", "9000-9009:80-89"
[[nodiscard]] std::optional<PortWish> parse_port(std::string_view text);
[[nodiscard]] std::string to_string(const PortWish& wish);

// "80", "53/udp"
[[nodiscard]] std::optional<PlainPort> parse_plain_port(std::string_view text);

// "node.labels.disk == ssd", "node.zone != west", "node.labels.gpu"
[[nodiscard]] std::optional<Constraint> parse_constraint(std::string_view text);
[[nodiscard]] std::string to_string(const Constraint& constraint);

// "/data", "shop_data:/data", "/srv/media:/media:ro,nocopy". Without a source it has none.
[[nodiscard]] std::optional<Mount> parse_mount(std::string_view text);

}  // namespace shoal::job
