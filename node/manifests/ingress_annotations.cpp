#include "node/manifests/ingress_annotations.h"

#include "node/api/quantities.h"
#include "node/base/ascii.h"
#include "node/compose/routes.h"

#include <algorithm>
#include <string>

namespace shoal::manifests {
namespace {

constexpr std::string_view kNginxPrefixes = "nginx.ingress.kubernetes.io/* ingress.kubernetes.io/*";
constexpr std::string_view kClassAnnotation = "kubernetes.io/ingress.class";
constexpr std::string_view kOtherTools =
    "*cert-manager.io/* external-dns.* gethomepage.dev/* hajimari.io/* *.argoproj.io/* *helm.sh/* "
    "kubectl.kubernetes.io/* kompose.*";
constexpr std::string_view kTuning =
    "*-timeout *buffer* */proxy-http-version */service-upstream */websocket-services "
    "*/session-cookie-* */affinity-mode */enable-access-log */router.priority */load-balance";
constexpr std::string_view kPossibleGuards =
    "*ingress* *nginx* *traefik* *haproxy* *kong* *contour* *gateway* *proxy* *caddy* *apisix* "
    "*tailscale* *cloudflare* *zalando* *gke.io* *auth* *allow* *deny* *whitelist* *internal* "
    "*private* *limit* *waf* *tls* *ssl* *secur*";

std::uint64_t read_body_size(const Field& annotation) {
    if (annotation.text() == "0") return 0;
    const auto size = api::parse_memory(lower(annotation.text()));
    if (!size) annotation.expected("a size, such as 100m");
    return size.value_or(0);
}

bool read_backend_protocol(const std::string& protocol, job::Route& route) {
    if (protocol.starts_with("GRPC")) route.protocol = job::RouteProtocol::H2c;
    route.replica_tls = protocol.ends_with('S');
    return is_listed(protocol, "HTTP HTTPS GRPC GRPCS");
}

// Like ingress-nginx, this accepts the Ingress whatever the value is.
std::uint32_t read_timeout_ms(const Field& annotation) {
    constexpr std::uint64_t kSecondsMax = 86'400;
    const auto seconds = parse_number(trim(annotation.text(), "s")).value_or(0);
    if (seconds == 0) annotation.warn("expected a number of seconds, so the default applies");
    if (seconds > kSecondsMax) annotation.warn("the gateway waits for at most 24 hours");
    return static_cast<std::uint32_t>(1000 * std::min(seconds, kSecondsMax));
}

bool read_nginx_limit(const std::string& name, const Field& annotation, job::Route& route) {
    if (!is_listed(name, "limit-rps limit-connections")) return false;
    const auto limit = annotation.number();
    if (limit != 0 && name == "limit-rps") {
        route.rate = std::to_string(limit) + "/s";
        annotation.remark("unlike ingress-nginx, the gateway allows no burst above this rate");
    } else if (limit != 0) {
        route.concurrent = limit;
        annotation.remark(
            "the limit counts the requests of all clients together, not of each address");
    }
    return true;
}

// Returns false for an annotation that the gateway has no setting for.
bool read_nginx_annotation(const std::string& name, const Field& annotation, IngressSettings& out) {
    job::Route& route = out.route;
    const auto text = annotation.text();
    if (is_listed(name, "whitelist-source-range allowlist-source-range")) {
        for (const auto range : split(text, ',')) {
            route.allow.emplace_back(trim(range, " \t\n"));
        }
    } else if (is_listed(name, "proxy-body-size")) {
        route.max_body = read_body_size(annotation);
    } else if (name == "proxy-read-timeout") {
        route.timeout_ms = read_timeout_ms(annotation);
    } else if (name == "force-ssl-redirect") {
        if (annotation.flag()) route.tls = job::RouteTls::Auto;
    } else if (name == "backend-protocol") {
        return read_backend_protocol(upper(text), route);
    } else if (name == "affinity" && text == "cookie") {
        route.sticky = true;
    } else if (name == "rewrite-target") {
        out.rewrite_target = annotation;
    } else if (name == "use-regex") {
        out.uses_regex = annotation.flag();
    } else {
        return read_nginx_limit(name, annotation, route);
    }
    return true;
}

void read_password_file(const Field& secret, const Inventory& inventory, IngressSettings& out) {
    auto name = secret.text();
    if (name.starts_with(inventory.name_space + "/")) name.erase(0, name.find('/') + 1);
    const auto data = inventory.secrets.find(name);
    const bool exists = data != inventory.secrets.end() && data->second.contains("auth");
    const auto size = exists ? data->second.at("auth").size() : 0;
    if (size == 0 || size > job::kSecretBytesMax) {
        return secret.refuse("the manifests have no Secret " + shown(name) +
                             " with a key 'auth' of up to 64 KiB; add it with another -f");
    }
    out.route.auth.basic = compose::route_secret_prefix(inventory.project) + name + ".auth";
    out.secrets[out.route.auth.basic] = to_text(data->second.at("auth").view());
}

bool read_nginx_auth(const std::string& name, const Field& annotation, const Field& annotations,
                     const Inventory& inventory, IngressSettings& out) {
    if (!is_listed(name, "auth-type auth-secret auth-realm")) return false;
    const auto prefix = annotation.key().substr(0, annotation.key().size() - name.size());
    const Field type = annotations.peek(prefix + "auth-type");
    if (type.text() != "basic" || !annotations.peek(prefix + "auth-secret")) return false;
    if (name == "auth-realm") annotation.ignore("the realm is always 'shoal'");
    if (name == "auth-secret") read_password_file(annotation, inventory, out);
    return true;
}

// shoal 0.3.0 refused or ignored these.
bool is_newer_annotation(const std::string& name, const Field& annotation) {
    return is_listed(name,
                     "limit-rps limit-connections auth-type auth-secret proxy-read-timeout") ||
           (name == "backend-protocol" && is_listed(upper(annotation.text()), "HTTPS GRPCS"));
}

bool read_traefik_annotation(const std::string& name, const Field& annotation, job::Route& out) {
    const auto text = annotation.text();
    if (name == "router.tls") {
        if (annotation.flag()) out.tls = job::RouteTls::Auto;
        return true;
    }
    // Another entry point may be one for a private network.
    const bool is_public = name == "router.entrypoints" &&
                           is_listed(text, "web http websecure https web,websecure websecure,web");
    if (name == "router.tls.certresolver" || (is_public && !is_listed(text, "web http"))) {
        out.tls = job::RouteTls::Auto;
        return true;
    }
    return is_public;
}

void report_ingress_annotation(const std::string& name, const Field& annotation) {
    const auto key = lower(annotation.key());
    if (name == "ssl-redirect" || name == "tls-acme") {
        annotation.ignore("the gateway obtains certificates, and redirects their hosts to HTTPS");
    } else if (is_listed(key, kOtherTools) || !is_listed(key, kPossibleGuards)) {
        annotation.ignore("shoal does not act on this annotation");
    } else if (is_listed(key, kTuning) || (name == "app-root" && annotation.text() == "/")) {
        annotation.ignore("the gateway uses its own settings");
    } else {
        annotation.refuse(
            "it may guard or change the route, which would be served without it; remove it if "
            "that is safe");
    }
}

}  // namespace

IngressSettings read_ingress_annotations(const Field& annotations, const Inventory& inventory) {
    IngressSettings out;
    for (const Field& annotation : annotations.members()) {
        const auto& key = annotation.key();
        const auto name = key.substr(key.find('/') + 1);
        if (is_listed(key, "*cert-manager.io/* kubernetes.io/tls-acme"))
            out.issues_certificates = true;
        if (key == kClassAnnotation) continue;
        const bool is_read =
            is_listed(key, kNginxPrefixes)
                ? (is_newer_annotation(name, annotation) && annotation.is_left_out()) ||
                      read_nginx_annotation(name, annotation, out) ||
                      read_nginx_auth(name, annotation, annotations, inventory, out)
                : key.starts_with("traefik.") &&
                      read_traefik_annotation(name, annotation, out.route);
        if (!is_read) report_ingress_annotation(name, annotation);
    }
    read_ingress_class(annotations.peek(kClassAnnotation), out.route);
    return out;
}

void read_ingress_class(const Field& name, job::Route& route) {
    const auto text = lower(name.text());
    const bool is_vpn = is_listed(text, "*tailscale* *vpn*");
    const bool is_private =
        is_vpn || is_listed(text, "*internal* *private* lan *-lan local *-local");
    if (!is_private || !route.allow.empty()) {
        if (!text.empty()) name.ignore("the gateway serves every Ingress");
    } else if (is_vpn) {
        name.refuse(
            "this class seems to be private, but the gateway serves all who can reach a node; "
            "set nginx.ingress.kubernetes.io/allowlist-source-range to the range of the VPN");
    } else if (!name.is_left_out()) {
        route.allow = {"10.0.0.0/8",  "172.16.0.0/12", "192.168.0.0/16",
                       "127.0.0.0/8", "fc00::/7",      "::1"};
        name.warn(
            "this class seems to be private, so its routes admit only private addresses; that "
            "includes all clients of a load balancer, unless the gateway's 'trusted' lists it");
    }
}

}  // namespace shoal::manifests
