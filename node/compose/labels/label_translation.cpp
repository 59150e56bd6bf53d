#include "node/compose/labels/label_translation.h"

#include "node/base/ascii.h"

#include <algorithm>

namespace shoal::compose {
namespace {

// "{{upstreams [SCHEME] [PORT]}}"
bool read_upstreams(std::string_view text, Json& route) {
    if (!text.starts_with("{{") || !text.ends_with("}}")) return false;
    auto words = split(text.substr(2, text.size() - 4), ' ');
    std::erase(words, "");
    if (words.empty() || words.front() != "upstreams") return false;
    return std::all_of(words.begin() + 1, words.end(), [&](std::string_view word) {
        const auto port = parse_number<std::uint16_t>(word);
        if (port) route["port"] = *port;
        if (word == "h2c") route["protocol"] = "h2c";
        return port || word == "http" || word == "h2c";
    });
}

Json caddy_directives(const std::string& site, const Labels& directives, Translation& out) {
    Json route = Json::object();
    const auto prefix = site + ".";
    for (const auto& [name, value] : directives) {
        const bool is_harmless = name == "encode" || name == "log" || name.starts_with("log.") ||
                                 (name == "tls" && value.find('@') != std::string::npos);
        if (name == "tls" && value == "internal") {
            route["tls"] = "internal";
        } else if (name == "reverse_proxy" ? !read_upstreams(trim(value), route) : !is_harmless) {
            out.refuse(
                prefix + name,
                "only 'reverse_proxy: {{upstreams PORT}}' and 'tls: internal' are translated");
        }
    }
    if (!directives.contains("reverse_proxy")) out.refuse(site, "the site has no 'reverse_proxy'");
    return route;
}

void add_caddy_site(std::string addresses, const Json& settings, Translation& out) {
    std::ranges::replace(addresses, ' ', ',');
    for (const auto& address : comma_list(addresses)) {
        const auto scheme = address.find("://");
        Json route{{"host", scheme == std::string::npos ? address : address.substr(scheme + 3)}};
        route.update(settings);
        if (address.starts_with("http://")) route["tls"] = "off";
        out.routes.push_back(std::move(route));
    }
}

Json nginx_proxy_settings(const Labels& environment, Translation& out) {
    Json route = Json::object();
    for (const auto& [name, value] : environment) {
        if (value.empty()) continue;
        if (name == "VIRTUAL_PORT") {
            route["port"] = number_or_text(value);
        } else if (name == "VIRTUAL_PATH") {
            route.update({{"path", value}, {"prefix", !value.ends_with('/')}});
        } else if (name == "VIRTUAL_DEST" && value == "/") {
            route["strip_path"] = true;
        } else if (name == "VIRTUAL_DEST" || name == "VIRTUAL_HOST_MULTIPORTS" ||
                   name == "CERT_NAME" || (name == "VIRTUAL_PROTO" && value != "http") ||
                   (name == "NETWORK_ACCESS" && value != "external")) {
            out.refuse(name, "this variable of nginx-proxy is not translated");
        }
    }
    return route;
}

}  // namespace

void translate_caddy(const Labels& labels, Translation& out) {
    for (const auto& [name, value] : labels) {
        const bool is_site =
            name == "caddy" || (name.starts_with("caddy_") && parse_number(name.substr(6)));
        if (!is_site || value.empty()) continue;  // Without an address, it holds global options.
        add_caddy_site(value, caddy_directives(name, labels_below(labels, name + "."), out), out);
    }
}

void translate_nginx_proxy(const Labels& environment, Translation& out) {
    const auto hosts = label_value(environment, "VIRTUAL_HOST");
    if (hosts.empty() && !environment.contains("VIRTUAL_HOST_MULTIPORTS")) return;
    const auto settings = nginx_proxy_settings(environment, out);
    const auto secured = comma_list(lower(label_value(environment, "LETSENCRYPT_HOST")));
    for (const auto& host : comma_list(lower(hosts))) {
        Json route{{"host", host}};
        route.update(settings);
        if (std::ranges::count(secured, host) == 0) route["tls"] = "off";
        out.routes.push_back(std::move(route));
    }
}

Labels labels_below(const Labels& labels, const std::string& prefix) {
    Labels out;
    for (auto at = labels.lower_bound(prefix); at != labels.end() && at->first.starts_with(prefix);
         ++at) {
        out.emplace(at->first.substr(prefix.size()), at->second);
    }
    return out;
}

std::string label_value(const Labels& labels, const std::string& name) {
    const auto found = labels.find(name);
    return found == labels.end() ? std::string{} : found->second;
}

std::vector<std::string> comma_list(std::string_view text) {
    std::vector<std::string> out;
    for (const auto item : split(text, ',')) {
        if (const auto word = trim(item, " \t\r\n"); !word.empty()) out.emplace_back(word);
    }
    return out;
}

Json number_or_text(const std::string& text) {
    const auto number = parse_number(text);
    return number ? Json(*number) : Json(text);
}

}  // namespace shoal::compose
