// Which addresses a check may connect to. Anybody who can write to a face chooses them, and must
// not reach through the node what only the node can reach. Pure.
#pragma once

#include "node/base/result.h"
#include "node/catalog/registration.h"

#include <string>

namespace shoal::host {

// Why a check may not connect to this IP address; empty if it may.
[[nodiscard]] std::string why_forbidden(const std::string& ip, bool no_loopback);

// Malformed: a TCP check has no port, or a target is forbidden as it is written. What a name
// resolves to is judged at each connection.
[[nodiscard]] Result<void> validate_targets(const catalog::Registration& what);

// Whether a check names loopback. At another node it would test something else.
[[nodiscard]] bool checks_loopback(const catalog::Registration& what);

// Denies loopback to the check, or to all checks of the registration.
void forbid_loopback(catalog::Check& check);
void forbid_loopback(catalog::Registration& what);

// The URL that a TCP or HTTP check connects to. Malformed: a TCP check has no port.
[[nodiscard]] Result<std::string> url_of(const catalog::Check& check);

}  // namespace shoal::host
