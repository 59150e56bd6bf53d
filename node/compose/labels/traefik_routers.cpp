// The routers and services of Traefik 2 and 3.
#include "node/base/ascii.h"
#include "node/compose/labels/label_translation.h"

#include <algorithm>
#include <set>

namespace shoal::compose {
namespace {

constexpr const char* kRouters = "traefik.http.routers.";
constexpr const char* kServices = "traefik.http.services.";

std::set<std::string> names_below(const Labels& labels, const std::string& prefix) {
    std::set<std::string> out;
    for (const auto& [name, value] : labels_below(labels, prefix)) {
        out.insert(name.substr(0, name.find('.')));
    }
    return out;
}

struct RoutedMatch {
    Json route{};
    std::string router{};
    std::uint64_t priority = 0;  // Traefik's default is the length of the rule.
    bool has_priority = false;
};

class RouterReader {
public:
    RouterReader(const Labels& labels, const TraefikContext& context, Translation& out)
        : labels_(labels), context_(context), out_(out) {}

    void read() {
        for (const auto& [name, value] : labels_below(labels_, "traefik.")) {
            const bool is_known =
                name == "enable" || name.starts_with("docker.") || name.starts_with("swarm.") ||
                name == "constraint-label" || name.starts_with("http.routers.") ||
                name.starts_with("http.services.") || name.starts_with("http.middlewares.");
            if (!is_known) {
                out_.refuse("traefik." + name,
                            "only the HTTP routers of Traefik 2 and 3 are translated");
            }
        }
        for (const auto& name : names_below(labels_, kRouters)) {
            read_router(kRouters + name);
        }
        check_priorities();
        for (const auto& match : matches_) {
            const bool is_new = std::ranges::count(out_.routes, match.route) == 0;
            if (is_new && !has_secure_twin(match.route)) out_.routes.push_back(match.route);
        }
    }

private:
    struct EntryPoints {
        bool has_https = false;
        bool is_plain_only = false;
        std::vector<std::string> middlewares{};
    };

    void read_router(const std::string& router) {
        const auto options = labels_below(labels_, router + ".");
        if (label_value(options, "service").ends_with("@internal")) return;
        auto entry = read_entry_points(router, label_value(options, "entrypoints"));
        for (auto& name : comma_list(label_value(options, "middlewares"))) {
            entry.middlewares.push_back(std::move(name));
        }
        const bool has_tls = read_tls(router, options) || entry.has_https;
        Translation ignored;
        const bool redirects = with_middlewares(Json::object(), entry.middlewares, ignored)
                                   .contains(kRedirectsToHttps);
        if (redirects && entry.is_plain_only && !has_tls)
            return;  // The gateway redirects by itself.
        const auto rule = label_value(options, "rule");
        const auto matches = parse_traefik_rule(rule);
        if (!matches) return out_.refuse(router + ".rule", matches.error().detail);
        const auto service = read_service_of(router, label_value(options, "service"));
        const auto priority = parse_number(label_value(options, "priority"));
        for (const Json& match : *matches) {
            Json route{{"host", "*"}};
            route.update(match);
            route.update(service);
            if (!has_tls && !redirects) route["tls"] = "off";
            route = with_middlewares(std::move(route), entry.middlewares, out_);
            route.erase(kRedirectsToHttps);
            for (Json& one : with_redirects(std::move(route), out_)) {
                matches_.push_back(
                    {std::move(one), router, priority.value_or(rule.size()), priority.has_value()});
            }
        }
    }

    Json with_middlewares(Json route, const std::vector<std::string>& names,
                          Translation& out) const {
        for (const auto& name : names) {
            apply_middleware(name, context_, route, out);
        }
        return route;
    }

    bool read_tls(const std::string& router, const Labels& options) {
        static const std::set<std::string> kKnown{
            "rule",     "entrypoints", "middlewares",      "service",
            "priority", "tls",         "tls.certresolver", "rulesyntax"};
        const auto prefix = router + ".";
        for (const auto& [name, value] : options) {
            if (kKnown.contains(name) || name.starts_with("tls.domains") ||
                name.starts_with("observability."))
                continue;
            out_.refuse(prefix + name, "the gateway has no equivalent");
        }
        if (!labels_below(options, "tls.").empty()) return true;
        return options.contains("tls") && parse_bool(options.at("tls")).value_or(true);
    }

    // Without the address of an entry point, its name must be a usual one.
    [[nodiscard]] std::string port_of(const std::string& entry_point) const {
        static const Labels kUsual{{"web", "80"},        {"http", "80"},        {"insecure", "80"},
                                   {"websecure", "443"}, {"web-secure", "443"}, {"https", "443"},
                                   {"secure", "443"}};
        const auto address = label_value(context_.flags, "entrypoints." + entry_point + ".address");
        // An entry point at one address may be there to keep others out.
        const auto port = address.starts_with("0.0.0.0:") ? address.substr(8)
                          : address.starts_with(':')      ? address.substr(1)
                                                          : "";
        return address.empty() ? label_value(kUsual, entry_point) : port.substr(0, port.find('/'));
    }

    // A router without entry points is on all of them.
    EntryPoints read_entry_points(const std::string& router, const std::string& listed) {
        const auto named = comma_list(lower(listed));
        EntryPoints out{.is_plain_only = !named.empty()};
        const auto all = named.empty() ? names_below(context_.flags, "entrypoints.")
                                       : std::set<std::string>{named.begin(), named.end()};
        for (const auto& name : all) {
            const auto port = port_of(name);
            const auto flags = labels_below(context_.flags, "entrypoints." + name + ".http.");
            if (!named.empty() && port != "80" && port != "443") {
                out_.refuse(router + ".entrypoints",
                            shown(name) + " is not known to be port 80 or 443 of all addresses");
            }
            if (flags.contains("tls.options"))
                out_.refuse(router + ".entrypoints", shown(name) + " has TLS options");
            out.has_https =
                out.has_https || (port == "443" && (!named.empty() || flags.contains("tls") ||
                                                    !labels_below(flags, "tls.").empty()));
            out.is_plain_only = out.is_plain_only && port == "80";
            for (auto& middleware : comma_list(label_value(flags, "middlewares"))) {
                out.middlewares.push_back(std::move(middleware));
            }
        }
        return out;
    }

    Json read_service_of(const std::string& router, const std::string& reference) {
        const auto defined = names_below(labels_, kServices);
        auto name = lower(reference);
        if (name.ends_with("@docker") || name.ends_with("@swarm")) name.resize(name.rfind('@'));
        if (name.empty() && defined.size() == 1) name = *defined.begin();
        if (!defined.contains(name) && (!name.empty() || !defined.empty())) {
            out_.refuse(router + ".service",
                        "expected one of the services that these labels define");
        }
        Json out = Json::object();
        const auto prefix = kServices + name + ".";
        for (const auto& [option, value] : labels_below(labels_, prefix)) {
            if (!read_service_option(option, value, out))
                out_.refuse(prefix + option, "the gateway has no equivalent");
        }
        return out;
    }

    static bool read_service_option(const std::string& option, const std::string& value,
                                    Json& route) {
        if (option == "loadbalancer.server.port") {
            route["port"] = number_or_text(value);
        } else if (option == "loadbalancer.server.scheme" && value == "h2c") {
            route["protocol"] = "h2c";
        } else if (option.starts_with("loadbalancer.sticky")) {
            if (option.starts_with("loadbalancer.sticky.cookie.") || value != "false")
                route["sticky"] = true;
        } else {
            return (option == "loadbalancer.server.scheme" && value == "http") ||
                   (option == "loadbalancer.passhostheader" && value != "false") ||
                   option.starts_with("loadbalancer.healthcheck.");
        }
        return true;
    }

    // At the gateway, the longest path always wins.
    void check_priorities() {
        const auto path = [](const RoutedMatch& match) { return match.route.value("path", "/"); };
        for (const auto& wide : matches_) {
            const auto is_shadowed = [&](const RoutedMatch& narrow) {
                return (wide.has_priority || narrow.has_priority) &&
                       wide.priority > narrow.priority &&
                       wide.route["host"] == narrow.route["host"] &&
                       !wide.route.contains("exact") && path(narrow) != path(wide) &&
                       path(narrow).starts_with(path(wide));
            };
            if (std::ranges::any_of(matches_, is_shadowed)) {
                out_.refuse(
                    wide.router,
                    "its priority is above that of a longer path, which wins at the gateway");
            }
        }
    }

    [[nodiscard]] bool has_secure_twin(const Json& route) const {
        return route.contains("tls") &&
               std::ranges::any_of(matches_, [&](const RoutedMatch& other) {
                   const auto same = [&](const char* key) {
                       return route.value(key, Json{}) == other.route.value(key, Json{});
                   };
                   return !other.route.contains("tls") && same("host") && same("path") &&
                          same("exact");
               });
    }

    const Labels& labels_;
    const TraefikContext& context_;
    Translation& out_;
    std::vector<RoutedMatch> matches_;
};

}  // namespace

void translate_traefik(const Labels& labels, const TraefikContext& context, Translation& out) {
    const auto is_default_on = [&](const char* provider) {
        return parse_bool(label_value(context.flags,
                                      std::string{"providers."} + provider + ".exposedbydefault"))
            .value_or(true);
    };
    const auto enable = label_value(labels, "traefik.enable");
    if (enable.empty() ? is_default_on("docker") && is_default_on("swarm")
                       : parse_bool(enable).value_or(false)) {
        RouterReader{labels, context, out}.read();
    }
}

}  // namespace shoal::compose
