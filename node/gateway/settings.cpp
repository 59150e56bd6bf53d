#include "node/gateway/settings.h"

#include "node/base/ascii.h"
#include "node/job/cidr.h"
#include "node/job/provider_name.h"
#include "node/job/route_rules.h"

#include <algorithm>
#include <array>

namespace shoal::gateway {
namespace {

bool is_single_word(const std::string& text) {
    return text.size() <= 512 &&
           std::ranges::all_of(text, [](unsigned char c) { return c > ' ' && c < 0x7F; });
}

bool read_list(const std::string& value, std::vector<std::string>& out, const auto& parse) {
    out.clear();
    if (value.empty()) return true;
    for (const auto part : split(value, ',')) {
        const std::optional<std::string> item = parse(trim(part));
        if (!item || out.size() == 256) return false;
        out.push_back(*item);
    }
    return true;
}

bool read_ports(Settings& out, const std::string& value) {
    const auto parts = split(value, ',');
    out.http_port = parse_number<std::uint16_t>(trim(parts.front())).value_or(0);
    out.https_port = parse_number<std::uint16_t>(trim(parts.back())).value_or(0);
    return parts.size() == 2 && out.http_port != 0 && out.https_port != 0 &&
           out.http_port != out.https_port;
}

bool read_ca_names(Settings& out, const std::string& value) {
    return read_list(value, out.ca_names, [](std::string_view text) {
        const auto name = job::normalized_host(trim(text, "."));
        return job::is_route_host(name) ? std::optional{name} : std::nullopt;
    });
}

bool is_dns_name(const std::string& name) {
    return job::is_route_host(name) && !job::parse_cidr(name);
}

bool read_dns_zones(Settings& out, const std::string& value) {
    out.acme_dns.clear();
    if (value.empty()) return true;
    for (const auto item : split(value, ',')) {
        const auto parts = split(trim(item), ':');
        if (parts.size() < 2 || parts.size() > 3 || out.acme_dns.size() == 64) return false;
        DnsZone zone{job::normalized_host(parts[0]), std::string{parts[1]},
                     parts.size() == 3 ? job::normalized_host(parts[2]) : ""};
        const bool is_valid = is_dns_name(zone.zone) && job::check_provider_name(zone.provider) &&
                              (parts.size() == 2 || is_dns_name(zone.alias));
        if (!is_valid || std::ranges::count(out.acme_dns, zone.zone, &DnsZone::zone) != 0)
            return false;
        out.acme_dns.push_back(std::move(zone));
    }
    return true;
}

std::string dns_zones_text(const Settings& settings) {
    std::vector<std::string> out;
    for (const auto& [zone, provider, alias] : settings.acme_dns) {
        out.emplace_back(zone).append(":").append(provider);
        if (!alias.empty()) out.back().append(":").append(alias);
    }
    return join(out, ",");
}

// Reads a number that is followed by its unit.
bool read_amount(std::string_view value, char unit, std::uint32_t& out) {
    if (!value.ends_with(unit)) return false;
    const auto amount = parse_number<std::uint32_t>(value.substr(0, value.size() - 1));
    out = amount.value_or(0);
    return amount.has_value();
}

struct SettingRule {
    std::string_view name{};
    std::string_view expected{};
    bool (*read)(Settings&, const std::string&) = nullptr;
};

constexpr auto kSettingRules = std::to_array<SettingRule>({
    {"acme-ca", "certificates as PEM, of at most 32 KiB",
     [](Settings& out, const std::string& value) {
         out.acme_ca = value;
         return value.empty() || (value.size() <= 32'768 &&
                                  value.find("-----BEGIN CERTIFICATE-----") != std::string::npos &&
                                  value.find("PRIVATE KEY") == std::string::npos);
     }},
    {"acme-directory", "a URL that begins with https://",
     [](Settings& out, const std::string& value) {
         out.acme_directory = value;
         return value.starts_with("https://") && is_single_word(value);
     }},
    {"acme-dns",
     "ZONE:PROVIDER[:ALIAS] for up to 64 different zones, separated by commas, such as "
     "example.com:rfc2136",
     read_dns_zones},
    {"acme-eab", "the name of a secret that contains KEY_ID:HMAC_KEY",
     [](Settings& out, const std::string& value) {
         out.acme_eab = value;
         return is_single_word(value) && value.find_first_of(":/") == std::string::npos;
     }},
    {"acme-email", "an email address",
     [](Settings& out, const std::string& value) {
         out.acme_email = value;
         return value.empty() || (is_single_word(value) && split(value, '@').size() == 2);
     }},
    {"ca-names", "domain names, separated by commas", read_ca_names},
    {"hold", "0s to 300s",
     [](Settings& out, const std::string& value) {
         return read_amount(value, 's', out.hold_seconds) && out.hold_seconds <= 300;
     }},
    {"max-headers", "16k to 256k",
     [](Settings& out, const std::string& value) {
         return read_amount(lower(value), 'k', out.max_headers_kib) && out.max_headers_kib >= 16 &&
                out.max_headers_kib <= 256;
     }},
    {"ports", "the ports of HTTP and HTTPS, such as 80,443", read_ports},
    {"proxy-protocol", "the address ranges of the load balancers, separated by commas",
     [](Settings& out, const std::string& value) {
         return read_list(value, out.proxy_protocol, job::parse_cidr);
     }},
    {"trusted", "address ranges, separated by commas, such as 10.0.0.0/8",
     [](Settings& out, const std::string& value) {
         return read_list(value, out.trusted, job::parse_cidr);
     }},
    {"ui", "a host name, such as shoal.example.com",
     [](Settings& out, const std::string& value) {
         out.ui = job::normalized_host(value);
         return value.empty() || (job::is_route_host(out.ui) && !job::parse_cidr(out.ui));
     }},
});

}  // namespace

Result<void> apply_setting(Settings& settings, std::string_view name, const std::string& value) {
    std::vector<std::string> names;
    for (const auto& rule : kSettingRules) {
        names.emplace_back(rule.name);
        if (rule.name != name) continue;
        Settings changed = settings;
        if (!rule.read(changed, value.empty() ? setting_texts({}).at(names.back()) : value)) {
            return fail(Errc::Malformed, names.back().append(": expected ").append(rule.expected));
        }
        settings = std::move(changed);
        return {};
    }
    return fail(Errc::Malformed, "'" + std::string{name.substr(0, 64)} +
                                     "' is not a setting; expected one of " + join(names, ", "));
}

SettingTexts setting_texts(const Settings& settings) {
    return {
        {"acme-ca", settings.acme_ca},
        {"acme-directory", settings.acme_directory},
        {"acme-dns", dns_zones_text(settings)},
        {"acme-eab", settings.acme_eab},
        {"acme-email", settings.acme_email},
        {"ca-names", join(settings.ca_names, ",")},
        {"hold", std::to_string(settings.hold_seconds) + "s"},
        {"max-headers", std::to_string(settings.max_headers_kib) + "k"},
        {"ports", std::to_string(settings.http_port) + "," + std::to_string(settings.https_port)},
        {"proxy-protocol", join(settings.proxy_protocol, ",")},
        {"trusted", join(settings.trusted, ",")},
        {"ui", settings.ui}};
}

std::vector<std::string> ca_suffixes(const Settings& settings) {
    std::vector<std::string> out{"internal", "test", "localhost", "local", "lan", "home.arpa"};
    out.insert(out.end(), settings.ca_names.begin(), settings.ca_names.end());
    return out;
}

bool is_private_host(const Settings& settings, std::string_view host) {
    return std::ranges::any_of(ca_suffixes(settings), [&](const std::string& suffix) {
        return host == suffix || host.ends_with("." + suffix);
    });
}

const DnsZone* dns_zone_of(const Settings& settings, std::string_view host) {
    const DnsZone* out = nullptr;
    for (const DnsZone& one : settings.acme_dns) {
        if (host != one.zone && !host.ends_with("." + one.zone)) continue;
        if (out == nullptr || one.zone.size() > out->zone.size()) out = &one;
    }
    return out;
}

}  // namespace shoal::gateway
