#include "node/manifests/ingress.h"

#include "node/compose/routes.h"
#include "node/job/route_rules.h"
#include "node/manifests/ingress_annotations.h"

#include <algorithm>
#include <utility>

namespace shoal::manifests {
namespace {

struct Certificate {
    std::string cert{};  // the names of stored secrets; empty: the gateway obtains a certificate
    std::string key{};
    TextMap secrets{};
};

bool remove_suffix(std::string& text, std::string_view suffix) {
    const bool has_it = text.ends_with(suffix);
    if (has_it) text.resize(text.size() - suffix.size());
    return has_it;
}

class IngressReader {
public:
    IngressReader(const Object& object, const Inventory& inventory,
                  const std::map<std::string, Backends>& services)
        : inventory_(inventory),
          services_(services),
          settings_(read_ingress_annotations(object.open()["annotations"], inventory)) {}

    void read(const Field& spec) {
        read_ingress_class(spec["ingressClassName"], settings_.route);
        for (const Field& entry : spec["tls"].items()) {
            certificates_.push_back(read_certificate(entry["secretName"]));
            auto hosts = entry["hosts"].texts();
            if (hosts.empty()) hosts.emplace_back(job::kAnyHost);
            for (const auto& host : hosts) {
                certificate_of_host_.try_emplace(job::normalized_host(host),
                                                 certificates_.size() - 1);
            }
        }
        for (const Field& rule : spec["rules"].items()) {
            const auto host = job::normalized_host(rule["host"].text(job::kAnyHost));
            for (const Field& path : rule["http"]["paths"].items()) {
                add_path(host, path);
            }
        }
        for (const char* key : {"defaultBackend", "backend"}) {
            job::Route route = settings_.route;
            route.host = job::kAnyHost;
            if (const Field backend = spec[key]) add_route(route, backend, backends_of(backend));
        }
    }

private:
    [[nodiscard]] Certificate read_certificate(const Field& name) const {
        if (name.is_empty()) return {};
        const Data* data = inventory_.find_data(DataKind::Secret, name, true);
        if (data == nullptr &&
            (settings_.issues_certificates || inventory_.issued_secrets.contains(name.text()))) {
            name.ignore("the gateway obtains the certificate itself");
            return {};
        }
        const auto prefix = compose::route_secret_prefix(inventory_.project) + name.text();
        Certificate out{prefix + ".crt", prefix + ".key"};
        for (const auto& [key, stored] :
             {std::pair{"tls.crt", out.cert}, std::pair{"tls.key", out.key}}) {
            const auto size = data == nullptr || !data->contains(key) ? 0 : data->at(key).size();
            if (size == 0 || size > job::kSecretBytesMax ||
                !name.report().charge(size, name.mark())) {
                name.refuse(
                    "the manifests have no Secret " + shown(name.text()) +
                    " with 'tls.crt' and 'tls.key' of up to 64 KiB; add it with another -f, or "
                    "remove 'secretName' to let the gateway obtain a certificate");
                return {};
            }
            out.secrets[stored] = to_text(data->at(key).view());
        }
        return out;
    }

    [[nodiscard]] const Certificate* certificate_of(const std::string& host) const {
        const auto wildcard = "*" + host.substr(std::min(host.find('.'), host.size()));
        for (const auto& name : {host, wildcard, std::string{job::kAnyHost}}) {
            const auto found = certificate_of_host_.find(name);
            if (found != certificate_of_host_.end()) return &certificates_[found->second];
        }
        return nullptr;
    }

    [[nodiscard]] std::vector<Backend> backends_of(const Field& backend) const {
        // The second form of each is that of networking.k8s.io/v1beta1.
        const auto name = backend["service"]["name"].text(backend["serviceName"].text());
        const Field port = backend["service"]["port"];
        const auto key = port["number"].text(port["name"].text(backend["servicePort"].text()));
        backend.accept_keys("resource");
        const auto service = services_.find(name);
        if (service != services_.end() && service->second.contains(key))
            return service->second.at(key);
        backend.warn("it leads to no port of a workload in the manifests, so it opens no route");
        return {};
    }

    // Supports the usual ways to remove a prefix with ingress-nginx.
    void read_rewrite(job::Route& route) const {
        if (!settings_.rewrite_target) return;
        const auto target = settings_.rewrite_target->text();
        const bool strips = (target == "/$2" && remove_suffix(route.path, "(/|$)(.*)")) ||
                            (target == "/$1" && (remove_suffix(route.path, "/?(.*)") ||
                                                 remove_suffix(route.path, "/(.*)")));
        if (route.path.empty()) route.path = "/";
        route.strip_path = strips && route.path != "/";
        if (strips || (target == "/" && route.path == "/")) return;
        settings_.rewrite_target->refuse(
            "the gateway can only remove a prefix; use the path /PREFIX(/|$)(.*) with the target "
            "/$2");
    }

    void add_path(const std::string& host, const Field& entry) {
        if (entry.report().problems.is_full()) return;
        const auto backends = backends_of(entry["backend"]);
        const auto type = entry["pathType"].choice("ImplementationSpecific Prefix Exact");
        job::Route route = settings_.route;
        route.host = host;
        route.path = entry["path"].text("/");
        read_rewrite(route);
        if (settings_.uses_regex) remove_suffix(route.path, ".*");
        if (route.path.ends_with("/*")) route.path.pop_back();
        if (route.path.find_first_of("()[]|^$*+?\\") != std::string::npos) {
            return entry["path"].refuse(
                "regular expressions are not supported, so it opens no route; use a prefix");
        }
        route.exact = type == "Exact";
        route.prefix = type == "ImplementationSpecific" && route.path != "/" && !route.strip_path;
        if (type == "Prefix" && route.path != "/") remove_suffix(route.path, "/");
        add_route(std::move(route), entry, backends);
    }

    void add_route(job::Route route, const Field& origin, const std::vector<Backend>& backends) {
        const Certificate* certificate = certificate_of(route.host);
        if (certificate != nullptr) {
            route.tls = certificate->cert.empty() ? job::RouteTls::Auto : job::RouteTls::Custom;
            route.cert = certificate->cert;
            route.key = certificate->key;
        }
        if (route.host == job::kAnyHost && route.tls != job::RouteTls::Off) {
            return origin.refuse(
                "HTTPS needs a host name, so it opens no route; set 'host' in a rule");
        }
        if (const auto valid = job::validate(route); !valid)
            return origin.error(valid.error().detail);
        for (const Backend& backend : backends) {
            route.port = backend.port;
            if (!origin.report().charge(sizeof(route) + job::text_size(route), origin.mark()))
                return;
            add_to_workload(route, origin, backend.workload->service);
            add_secrets(settings_.secrets, origin, backend.workload->service);
            if (certificate != nullptr)
                add_secrets(certificate->secrets, origin, backend.workload->service);
        }
    }

    static void add_secrets(const TextMap& secrets, const Field& origin, compose::Service& out) {
        for (const auto& [name, content] : secrets) {
            if (out.route_secrets.contains(name) ||
                !origin.report().charge(content.size(), origin.mark()))
                continue;
            out.route_secrets[name] = content;
        }
    }

    static void add_to_workload(const job::Route& route, const Field& origin,
                                compose::Service& out) {
        auto& routes = out.job.routes;
        // One more than the limit is enough for the error.
        if (routes.size() > job::kRoutesMax) return;
        const auto same = std::ranges::find(routes, job::route_label(route), job::route_label);
        if (same == routes.end()) {
            routes.push_back(route);
        } else if (*same != route) {
            origin.refuse(
                "an earlier rule has the same host and path, and only that applies; remove one of "
                "them");
        }
    }

    const Inventory& inventory_;
    const std::map<std::string, Backends>& services_;
    IngressSettings settings_;
    std::vector<Certificate> certificates_{};
    std::map<std::string, std::size_t> certificate_of_host_{};
};

}  // namespace

void read_ingress(const Object& object, const Inventory& inventory,
                  const std::map<std::string, Backends>& services) {
    IngressReader{object, inventory, services}.read(object.root["spec"]);
}

}  // namespace shoal::manifests
