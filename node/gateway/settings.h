// The settings of the gateway, which all nodes share: `shoal gateway set`.
#pragma once

#include "node/base/result.h"

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::gateway {

// The hosts in this zone get their certificates by DNS-01.
struct DnsZone {
    std::string zone{};
    std::string provider{};
    std::string alias{};  // the name to which their `_acme-challenge` records point, if any
    friend bool operator==(const DnsZone&, const DnsZone&) = default;
};

struct Settings {
    std::uint16_t http_port = 80;
    std::uint16_t https_port = 443;
    std::vector<std::string> trusted{};  // the proxies whose X-Forwarded headers count
    std::string acme_directory = "https://acme-v02.api.letsencrypt.org/directory";
    std::string acme_ca{};  // PEM; empty: the authorities of the system
    std::string acme_email{};
    std::string acme_eab{};               // the name of the secret for an external account binding
    std::vector<std::string> ca_names{};  // suffixes in addition to the private ones
    std::string ui{};                     // the host of the API
    std::vector<std::string> proxy_protocol{};  // the load balancers that send the PROXY protocol
    std::uint32_t max_headers_kib = 32;
    std::uint32_t hold_seconds = 30;  // how long a request waits for a service with a volume
    std::vector<DnsZone> acme_dns{};
    friend bool operator==(const Settings&, const Settings&) = default;
};

using SettingTexts = std::map<std::string, std::string>;

// An empty value restores the default.
[[nodiscard]] Result<void> apply_setting(Settings& settings, std::string_view name,
                                         const std::string& value);

// Returns every setting in the form that apply_setting() reads.
[[nodiscard]] SettingTexts setting_texts(const Settings& settings);

// The suffixes for which the cluster's CA can issue certificates.
[[nodiscard]] std::vector<std::string> ca_suffixes(const Settings& settings);
[[nodiscard]] bool is_private_host(const Settings& settings, std::string_view host);

// Returns the longest zone of `acme-dns` that contains the host, or null.
[[nodiscard]] const DnsZone* dns_zone_of(const Settings& settings, std::string_view host);

}  // namespace shoal::gateway
