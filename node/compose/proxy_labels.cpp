#include "node/compose/proxy_labels.h"

#include "node/base/ascii.h"
#include "node/compose/fields/environment.h"
#include "node/compose/labels/label_translation.h"

#include <algorithm>

namespace shoal::compose {
namespace {

// Bounds the work for one service, which is quadratic in its routers.
constexpr std::size_t kProxyLabelsMax = 1000;

std::string_view repository_of(std::string_view image) {
    image = image.substr(0, image.find('@'));
    image.remove_prefix(image.rfind('/') + 1);  // npos + 1 is 0.
    return image.substr(0, image.find(':'));
}

// Whether this is the image of a proxy that reads labels, or of its companion.
bool is_proxy_image(std::string_view image) {
    const auto name = repository_of(image);
    return name == "traefik" || name == "caddy-docker-proxy" || name == "nginx-proxy" ||
           name == "acme-companion" || name == "letsencrypt-nginx-proxy-companion";
}

Value tree_of(const Json& json, Mark mark) {
    using Kind = Value::Kind;
    if (json.is_string()) return {Kind::Text, mark, json.get<std::string>()};
    if (!json.is_structured())
        return {json.is_boolean() ? Kind::Truth : Kind::Integer, mark, json.dump()};
    Value out{json.is_array() ? Kind::List : Kind::Map, mark};
    for (const auto& item : json.items()) {
        if (json.is_array()) {
            out.items.push_back(tree_of(item.value(), mark));
        } else {
            out.members.push_back({item.key(), mark, tree_of(item.value(), mark)});
        }
    }
    return out;
}

// Returns the value of the key, which is added as a map if it is missing or null.
Value& ensure_key(Value& map, const std::string& key) {
    auto found = std::ranges::find(map.members, key, &Member::key);
    if (found == map.members.end()) found = map.members.insert(found, {key, map.mark, {}});
    if (!is_said(found->value)) found->value = {Value::Kind::Map, map.mark};
    return found->value;
}

bool asks_for_labels(const Value& owner) {
    return at(at(owner, "x-shoal"), "routes").text == "labels";
}

class LabelTranslator {
public:
    LabelTranslator(const Source& source, const Variables& variables, Project& project,
                    Problems& problems)
        : source_(source), variables_(variables), project_(project), problems_(problems) {}

    void translate() {
        const Value& request = at(at(project_.root, "x-shoal"), "routes");
        if (is_said(request) && request.text != "labels") {
            problems_.unfit(request, "routes",
                            "'labels' at the top level; list routes in the 'x-shoal' of a service");
        }
        if (at(project_.root, "services").members.empty()) return;
        const bool for_file = source_.routes_from_labels || asks_for_labels(project_.root);
        auto& services = ensure_key(project_.root, "services").members;
        if (!for_file && std::ranges::none_of(services, asks_for_labels, &Member::value)) return;
        for (const Member& service : services) {
            survey(service);
        }
        for (Member& service : services) {
            rewrite(service, for_file);
        }
        for (const auto& [name, content] : configs_) {
            ensure_key(ensure_key(project_.root, "configs"), name) =
                tree_of({{"content", content}}, {});
        }
    }

    [[nodiscard]] const std::set<std::string>& translated() const { return translated_; }

private:
    void rewrite(Member& service, bool for_file) {
        const bool has_routes = is_said(at(at(service.value, "x-shoal"), "routes"));
        if (for_file && proxies_.contains(service.key)) return retire_proxy(service);
        if (asks_for_labels(service.value) || (for_file && !has_routes)) translate_service(service);
        if (for_file) drop_proxy_dependencies(service.value);
    }

    // The problems of these keys are reported when the service is read.
    void survey(const Member& service) {
        const Value& keys = service.value;
        Problems ignored;
        std::vector<Problem> remarks;
        Labels& labels = labels_[service.key];
        for (const auto& group : {read_labels(keys, variables_, source_.read, ignored, remarks),
                                  read_deploy_labels(at(at(keys, "deploy"), "labels"), remarks)}) {
            for (const auto& [name, value] : group) {
                const auto key = lower(name);
                if (key.starts_with("traefik.") || key.starts_with("caddy")) labels[key] = value;
            }
        }
        traefik_.middlewares.merge(labels_below(labels, "traefik.http.middlewares."));
        for (const auto& host :
             {at(keys, "container_name").text, at(keys, "hostname").text, service.key}) {
            if (!host.empty()) traefik_.hosts[host] = service.key;
        }
        const auto& image = at(keys, "image").text;
        if (is_proxy_image(image)) proxies_.insert(service.key);
        if (repository_of(image) == "traefik") read_traefik_flags(keys);
        if (repository_of(image) != "nginx-proxy") return;
        has_nginx_proxy_ = true;
        const auto mounts =
            to_json(at(keys, "volumes")).dump(-1, ' ', false, Json::error_handler_t::replace);
        has_password_files_ =
            has_password_files_ || mounts.find("/etc/nginx/htpasswd") != std::string::npos;
    }

    Labels environment_of(const Value& keys) {
        Problems ignored;
        std::vector<Problem> remarks;
        return read_environment(keys, variables_, source_.read, ignored, remarks);
    }

    void read_traefik_flags(const Value& keys) {
        for (const auto& [name, value] : labels_below(environment_of(keys), "TRAEFIK_")) {
            auto flag = lower(name);
            std::ranges::replace(flag, '_', '.');
            traefik_.flags[flag] = value;
        }
        Problems ignored;
        std::string last;
        for (const auto& word : read_words(at(keys, "command"), "command", ignored)) {
            const auto equals = word.find('=');
            if (word.starts_with("--")) last = lower(word.substr(2, equals - 2));
            traefik_.flags[last] = word.starts_with("--") && equals == std::string::npos
                                       ? "true"
                                       : word.substr(equals + 1);
        }
    }

    void translate_service(Member& service) {
        Value& keys = service.value;
        const Labels& labels = labels_[service.key];
        Translation result;
        if (labels.size() <= kProxyLabelsMax) {
            translate_traefik(labels, traefik_, result);
            translate_caddy(labels, result);
        } else {
            result.refuse("labels", "there are more than 1000 labels of proxies");
        }
        // Other programs use VIRTUAL_HOST too.
        if (has_nginx_proxy_ || asks_for_labels(keys))
            translate_nginx_proxy(environment_of(keys), result);
        if (has_password_files_ && !result.routes.empty())
            result.refuse("VIRTUAL_HOST", "nginx-proxy has password files");
        const auto mark = is_said(at(keys, "labels")) ? at(keys, "labels").mark : service.mark;
        report(service, mark, result);
        configs_.merge(result.configs);
        if (!result.refusals.empty()) result.routes.clear();
        if (result.routes.empty() && !asks_for_labels(keys)) return;
        ensure_key(ensure_key(keys, "x-shoal"), "routes") = tree_of(Json(result.routes), mark);
        translated_.insert(service.key);
    }

    void report(const Member& service, Mark mark, const Translation& result) {
        const auto subject = "services." + service.key + ": ";
        if (result.has_regex_redirect) {
            project_.remarks.push_back(
                {mark, subject +
                           "unlike in Traefik, 'redirectregex' responds with 308, ignores the "
                           "query and a final '/', and appends the rest of a path after a '/'"});
        }
        for (const auto& refusal : result.refusals) {
            problems_.add(
                mark,
                subject + refusal +
                    "; it may be a guard, so remove it, or write the service's 'x-shoal.routes'");
        }
        if (result.routes.empty() && result.refusals.empty() && asks_for_labels(service.value)) {
            problems_.add(mark, subject +
                                    "'routes: labels' finds no enabled router of Traefik, no site "
                                    "of Caddy and no VIRTUAL_HOST");
        }
    }

    // The service stays with its image alone, so that the next `up` stops its containers.
    void retire_proxy(Member& service) {
        const Mark mark = service.mark;
        std::erase_if(service.value.members, [](const Member& key) {
            return key.key != "image" && key.key != "profiles";
        });
        service.value.members.push_back({"scale", mark, tree_of(0, mark)});
        std::erase_if(project_.findings, [&](const Finding& finding) {
            return is_of_a_service(finding) && finding.path[1] == service.key;
        });
        project_.remarks.push_back(
            {mark, "services." + service.key +
                       ": the gateway does the work of this proxy, so it has 0 replicas; its own "
                       "configuration files and routes are not translated"});
    }

    void drop_proxy_dependencies(Value& keys) const {
        for (Member& key : keys.members) {
            if (key.key != "depends_on" && key.key != "links") continue;
            std::erase_if(key.value.items, [&](const Value& item) {
                return proxies_.contains(item.text.substr(0, item.text.find(':')));
            });
            std::erase_if(key.value.members,
                          [&](const Member& item) { return proxies_.contains(item.key); });
        }
    }

    const Source& source_;
    const Variables& variables_;
    Project& project_;
    Problems& problems_;
    std::map<std::string, Labels> labels_;  // those of proxies, by service
    std::set<std::string> proxies_;
    std::set<std::string> translated_;
    TraefikContext traefik_;
    Labels configs_;
    bool has_nginx_proxy_ = false;
    bool has_password_files_ = false;
};

}  // namespace

std::set<std::string> translate_proxy_labels(const Source& source, const Variables& variables,
                                             Project& project, Problems& problems) {
    LabelTranslator translator{source, variables, project, problems};
    translator.translate();
    return translator.translated();
}

}  // namespace shoal::compose
