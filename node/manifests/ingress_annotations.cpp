#include "node/manifests/ingress_annotations.h"

#include "node/api/quantities.h"
#include "node/base/ascii.h"

#include <algorithm>
#include <string>

namespace shoal::manifests {
namespace {

constexpr std::string_view kNginxPrefixes = "nginx.ingress.kubernetes.io/* ingress.kubernetes.io/*";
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
        return false;
    }
    return true;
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

IngressSettings read_ingress_annotations(const Field& annotations) {
    IngressSettings out;
    for (const Field& annotation : annotations.members()) {
        const auto& key = annotation.key();
        const auto name = key.substr(key.find('/') + 1);
        if (is_listed(key, "*cert-manager.io/* kubernetes.io/tls-acme"))
            out.issues_certificates = true;
        const bool is_read =
            (is_listed(key, kNginxPrefixes) && read_nginx_annotation(name, annotation, out)) ||
            (key.starts_with("traefik.") && read_traefik_annotation(name, annotation, out.route));
        if (key == "kubernetes.io/ingress.class") {
            report_ingress_class(annotation);
        } else if (!is_read) {
            report_ingress_annotation(name, annotation);
        }
    }
    return out;
}

void report_ingress_class(const Field& name) {
    if (is_listed(lower(name.text()),
                  "*internal* *private* *tailscale* *vpn* lan *-lan local *-local")) {
        name.refuse(
            "this class seems to be private, but the gateway serves all who can reach a node; "
            "remove it, and set nginx.ingress.kubernetes.io/allowlist-source-range");
    } else if (!name.is_empty()) {
        name.ignore("the gateway serves every Ingress");
    }
}

}  // namespace shoal::manifests
