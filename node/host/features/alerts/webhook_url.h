// The URL of a webhook: where it may lead, and how it is kept secret. No error repeats a part of
// it.
#pragma once

#include "node/base/bytes.h"
#include "node/base/result.h"
#include "node/platform/sys/secret.h"

#include <string>
#include <string_view>

namespace shoal::host {

// Returns why a webhook may not connect to this IP address, or an empty string if it may.
[[nodiscard]] std::string webhook_address_error(const std::string& ip, bool allows_loopback);

// Checks the URL as it is written. What a name resolves to is checked at each connection.
[[nodiscard]] Result<void> validate_webhook_url(std::string_view url, bool allows_loopback);

// The cluster state holds only the encrypted form, so databases and recordings do not show it.
[[nodiscard]] Bytes encrypt_webhook_url(const Secret& cluster_key, std::string_view url);
[[nodiscard]] Result<std::string> decrypt_webhook_url(const Secret& cluster_key, ByteView bytes);

}  // namespace shoal::host
