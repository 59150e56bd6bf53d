#include "node/compose/routes.h"

#include "node/api/quantities.h"
#include "node/base/ascii.h"
#include "node/compose/files.h"
#include "node/compose/project.h"
#include "node/job/route_guards.h"
#include "node/job/route_rules.h"

#include <functional>
#include <limits>
#include <span>

namespace shoal::compose {
namespace {

using KeyReader = std::function<void(const Member&)>;
using KeyReaders = std::map<std::string_view, KeyReader>;

class RouteReader {
public:
    RouteReader(const Surroundings& around, Service& service, Problems& problems)
        : around_(around), service_(service), problems_(problems) {}

    // Returns nothing if a problem was reported.
    std::optional<job::Route> read(const Value& item) {
        const auto before = problems_.size();
        if (item.kind == Value::Kind::Map) {
            read_keys({"routes", item.mark, item}, route_keys());
        } else if (item.is_scalar() && !item.text.empty()) {
            read_short_form(item);
        } else {
            problems_.unfit(item, "routes", "HOST[:PORT][/PATH], or a map with a 'host'");
        }
        if (problems_.size() != before) return std::nullopt;
        const auto valid = job::validate(out_);
        if (valid) return out_;
        const auto& fault = valid.error().detail;
        const Value* key = item.find(fault.substr(0, fault.find(':')));
        problems_.add(key == nullptr ? item.mark : key->mark, "routes: " + fault);
        return std::nullopt;
    }

private:
    void read_short_form(const Value& item) {
        auto route = job::parse_route(item.text);
        if (route) out_ = std::move(*route);
        if (!route)
            problems_.add(item.mark, "routes: " + shown(item.text) + ": " + route.error().detail);
    }

    KeyReaders route_keys() {
        return {
            {"host", [this](const Member& key) { out_.host = job::normalized_host(text_of(key)); }},
            {"path", text(out_.path)},
            {"exact", flag(out_.exact)},
            {"prefix", flag(out_.prefix)},
            {"strip_path", flag(out_.strip_path)},
            {"rewrite_redirects", flag(out_.rewrite_redirects)},
            {"compress", flag(out_.compress)},
            {"port", number(out_.port, 1)},
            {"protocol", [this](const Member& key) { read_protocol(key); }},
            {"tls", [this](const Member& key) { read_tls(key); }},
            {"replica_hosts", flag(out_.replica_hosts)},
            {"weight", number(out_.weight, 0)},
            {"sticky", flag(out_.sticky)},
            {"shard", text(out_.shard)},
            {"auth", unless_off(out_.auth_off, [this](const Member& key) { read_auth(key); })},
            {"allow", unless_off(out_.allow_off, texts(out_.allow))},
            {"rate", text(out_.rate)},
            {"concurrent", number(out_.concurrent, 1)},
            {"max_body", [this](const Member& key) { read_max_body(key); }},
            {"breaker", flag(out_.breaker)},
            {"cache", duration(out_.cache_ms)},
            {"timeout", duration(out_.timeout_ms)},
            {"headers", section({{"request", headers(out_.request_headers)},
                                 {"response", headers(out_.response_headers)}})},
            {"respond", [this](const Member& key) { read_response(key); }},
            {"redirect", text(out_.redirect)}};
    }

    void read_keys(const Member& owner, const KeyReaders& readers) {
        std::vector<std::string_view> known;
        for (const auto& [name, reader] : readers) {
            known.push_back(name);
        }
        const auto all = join({known.begin(), known.end()}, ", ");
        if (owner.value.kind != Value::Kind::Map) {
            return problems_.unfit(owner.value, owner.key, "a map of " + all);
        }
        for (const Member& key : owner.value.members) {
            if (const auto reader = readers.find(key.key); reader != readers.end()) {
                reader->second(key);
            } else if (!key.key.starts_with("x-")) {
                const auto similar = suggestion(key.key, known);
                problems_.add(key.mark, owner.key + ": unknown key " + shown(key.key) +
                                            (similar.empty() ? "; expected " + all : similar));
            }
        }
    }

    // An empty value is an error, because an unset variable must not remove a guard.
    std::string text_of(const Member& key) {
        if (key.value.is_scalar() && is_said(key.value) && !key.value.text.empty())
            return key.value.text;
        problems_.unfit(key.value, key.key, "a text that is not empty");
        return {};
    }

    KeyReader section(KeyReaders readers) {
        return [this, readers = std::move(readers)](const Member& key) { read_keys(key, readers); };
    }

    static KeyReader unless_off(bool& is_off, KeyReader read) {
        return [&is_off, read = std::move(read)](const Member& key) {
            is_off = key.value.text == "off" || key.value.is_truth(false);
            if (!is_off) read(key);
        };
    }

    KeyReader text(std::string& out) {
        return [this, &out](const Member& key) { out = text_of(key); };
    }

    KeyReader texts(std::vector<std::string>& out) {
        return [this, &out](const Member& key) {
            out = read_texts(key.value, key.key, problems_);
            if (out.empty()) problems_.unfit(key.value, key.key, "at least one entry");
        };
    }

    KeyReader flag(bool& out) {
        return [this, &out](const Member& key) {
            out = read_truth(key.value, key.key, problems_).value_or(false);
        };
    }

    template <class Number>
    KeyReader number(Number& out, std::uint64_t least) {
        return [this, &out, least](const Member& key) {
            const auto read =
                read_number(key.value, key.key, std::numeric_limits<Number>::max(), problems_);
            if (read && *read < least)
                problems_.unfit(key.value, key.key, "at least " + std::to_string(least));
            out = static_cast<Number>(read.value_or(0));
        };
    }

    KeyReader duration(std::uint32_t& out) {
        return [this, &out](const Member& key) {
            const auto ms = parse_span(key.value.text).value_or(0);
            if (ms == 0 || ms > 86'400'000)
                problems_.unfit(key.value, key.key, "a duration of up to 24h, such as 60s");
            out = static_cast<std::uint32_t>(ms);
        };
    }

    KeyReader headers(std::map<std::string, std::string>& out) {
        return [this, &out](const Member& key) {
            for (const auto& [name, setting] : read_settings(key.value, key.key, problems_)) {
                out[name] = setting.value.value_or("");
            }
        };
    }

    KeyReader secret(std::string& out) {
        return [this, &out](const Member& key) { out = stored_name(key); };
    }

    std::string stored_name(const Member& key) {
        if (text_of(key).empty()) return {};
        auto file = read_declared_file(key.value, around_, problems_);
        if (!file.content) return file.stored_as;
        if (file.content->empty() || file.content->size() > job::kSecretBytesMax) {
            problems_.add(key.value.mark,
                          key.key + ": " + shown(key.value.text) + " must have 1 to 65536 bytes");
        }
        auto name = route_secret_prefix(around_.project) + key.value.text;
        service_.route_secrets[name] = std::move(*file.content);
        return name;
    }

    void read_protocol(const Member& key) {
        const auto& name = key.value.text;
        out_.replica_tls = name == "https" || name == "h2";
        if (name == "h2c" || name == "h2") {
            out_.protocol = job::RouteProtocol::H2c;
        } else if (name != "http" && name != "https") {
            problems_.unfit(key.value, key.key, "http, or h2c for gRPC; with TLS, https or h2");
        }
    }

    void read_tls(const Member& key) {
        const Value& value = key.value;
        if (value.kind == Value::Kind::Map) {
            out_.tls = job::RouteTls::Custom;
            read_keys(key, {{"cert", secret(out_.cert)}, {"key", secret(out_.key)}});
        } else if (value.text == "off" || value.is_truth(false)) {
            out_.tls = job::RouteTls::Off;
        } else if (value.text == "internal") {
            out_.tls = job::RouteTls::Internal;
        } else if (value.text != "auto" && !value.is_truth(true)) {
            problems_.unfit(value, key.key, "auto, internal, off, or {cert: SECRET, key: SECRET}");
        }
    }

    void read_auth(const Member& key) {
        job::RouteAuth& auth = out_.auth;
        const auto before = problems_.size();
        const auto keys = [this](const Member& one) {
            out_.auth.jwt_keys =
                job::is_key_url(one.value.text) ? one.value.text : stored_name(one);
        };
        read_keys(key,
                  {{"basic", secret(auth.basic)},
                   {"bearer", secret(auth.bearer)},
                   {"allow_preflight", flag(auth.allow_preflight)},
                   {"jwt", section({{"keys", keys},
                                    {"issuer", text(auth.jwt_issuer)},
                                    {"audience", text(auth.jwt_audience)}})},
                   {"forward",
                    section({{"service", [this](const Member& one) { read_forward_service(one); }},
                             {"port", number(auth.forward_port, 1)},
                             {"path", text(auth.forward_path)},
                             {"cookies", flag(auth.forward_cookies)},
                             {"headers", texts(auth.forward_headers)}})}});
        if (job::has_auth(out_) || problems_.size() != before) return;
        problems_.add(key.mark,
                      "auth: expected basic, bearer, jwt with 'keys', or forward with 'service'");
    }

    void read_forward_service(const Member& key) {
        const auto name = text_of(key);
        if (at(around_.root, "services").find(name) != nullptr) {
            out_.auth.forward_job = job_name(around_.project, name);
        } else if (name.find('/') != std::string::npos) {
            out_.auth.forward_job = name;
        } else if (!name.empty()) {
            problems_.unfit(key.value, key.key, "a service of this file, or PROJECT/SERVICE");
        }
    }

    void read_max_body(const Member& key) {
        out_.max_body = api::parse_memory(key.value.text).value_or(0);
        if (out_.max_body == 0) problems_.unfit(key.value, key.key, "a size, such as 1m");
    }

    void read_response(const Member& key) {
        job::FixedResponse& response = out_.respond;
        response.status = 200;
        const auto body = [&](const Member& one) {
            response.body = read_text(one.value, one.key, problems_).value_or("");
        };
        read_keys(key, {{"status", number(response.status, 200)},
                        {"type", text(response.type)},
                        {"body", body}});
    }

    const Surroundings& around_;
    Service& service_;
    Problems& problems_;
    job::Route out_;
};

// An empty host stands for the job's own name.
std::string host_key(const Service& service, const job::Route& route) {
    return route.host.empty() ? "/" + service.name : route.host;
}

}  // namespace

void read_routes(const Value& routes, const Surroundings& around, Service& out,
                 Problems& problems) {
    if (!is_said(routes)) return;
    const bool is_list = routes.kind == Value::Kind::List;
    for (const Value& item : is_list ? std::span{routes.items} : std::span{&routes, 1}) {
        if (problems.is_full()) return;
        if (auto route = RouteReader{around, out, problems}.read(item)) {
            out.job.routes.push_back(std::move(*route));
        }
    }
}

void keep_guards_apart(std::vector<Service>& services, const std::set<std::string>& translated) {
    std::map<std::string, std::vector<job::Route>> guarded;  // by host
    for (const Service& service : services) {
        if (!translated.contains(service.name)) continue;
        for (const job::Route& route : service.job.routes) {
            if (job::has_auth(route) || !route.allow.empty()) guarded[route.host].push_back(route);
        }
    }
    for (Service& service : services) {
        if (!translated.contains(service.name)) continue;
        for (job::Route& route : service.job.routes) {
            job::turn_off_inheritance(guarded[route.host], route);
        }
    }
}

void copy_inherited_guards(std::vector<Service>& services) {
    std::map<std::string, std::vector<job::Route>> by_host;
    decltype(Service::route_secrets) secrets;
    for (const Service& service : services) {
        secrets.insert_range(service.route_secrets);
        for (const job::Route& route : service.job.routes) {
            by_host[host_key(service, route)].push_back(route);
        }
    }
    for (auto& [host, routes] : by_host) {
        routes = job::with_inherited_guards(std::move(routes));
    }
    for (Service& service : services) {
        for (job::Route& route : service.job.routes) {
            job::inherit_guards(*job::covering_route(by_host[host_key(service, route)], route),
                                route);
            const auto name = route.auth.basic + route.auth.bearer + route.auth.jwt_keys;
            if (const auto secret = secrets.find(name); secret != secrets.end())
                service.route_secrets.insert(*secret);
        }
    }
}

}  // namespace shoal::compose
