// The middlewares of Traefik that have an equivalent among the keys of a route.
#include "node/base/ascii.h"
#include "node/compose/labels/label_translation.h"
#include "node/compose/yaml/reading.h"

#include <algorithm>
#include <set>

namespace shoal::compose {
namespace {

struct SecurityHeader {
    const char* header = nullptr;
    const char* when_true = nullptr;  // null: the option holds the header's value
};

bool is_enabled(const std::string& value) {
    return parse_bool(value).value_or(false);
}

// Translates one middleware. An option that it has not read is refused.
class MiddlewareReader {
public:
    MiddlewareReader(std::string name, const TraefikContext& context, Json& route, Translation& out)
        : name_(std::move(name)),
          options_(labels_below(context.middlewares, name_ + ".")),
          context_(context),
          route_(route),
          out_(out) {}

    // Returns the middlewares of a chain.
    std::vector<std::string> read() {
        if (options_.empty()) refuse("", "this middleware is not defined by a label of this file");
        if (take("redirectscheme.scheme") == "https") route_[kRedirectsToHttps] = true;
        read_redirect();
        read_prefixes();
        read_basic_auth();
        read_forward_auth();
        read_limits();
        read_headers();
        read_transport_security();
        auto chain = comma_list(take("chain.middlewares"));
        for (const auto& [option, value] : options_) {
            if (!is_harmless(option)) refuse("." + option, "the gateway has no equivalent");
        }
        return chain;
    }

private:
    static bool is_harmless(const std::string& option) {
        static const std::set<std::string> kOptions{
            "redirectscheme.permanent",       "redirectscheme.port",
            "stripprefix.forceslash",         "basicauth.realm",
            "forwardauth.trustforwardheader", "ratelimit.burst",
            "buffering.memrequestbodybytes",  "buffering.memresponsebodybytes",
            "buffering.retryexpression",      "headers.forcestsheader"};
        const auto type = option.substr(0, option.find('.'));
        return type == "compress" || type == "retry" || kOptions.contains(option);
    }

    void refuse(const std::string& option, const std::string& why) {
        out_.refuse("middlewares." + name_ + option, why);
    }

    std::string take(const std::string& option) {
        auto entry = options_.extract(option);
        if (entry && entry.mapped().empty() && !option.starts_with("headers."))
            refuse("." + option, "it is empty");
        return entry ? std::move(entry.mapped()) : std::string{};
    }

    void set(const char* key, Json value) {
        if (route_.contains(key) && route_[key] != value) {
            refuse("", std::string{"another middleware also sets '"} + key +
                           "', which a route has only once");
        }
        route_[key] = std::move(value);
    }

    void read_redirect() {
        if (!options_.contains("redirectregex.regex") ||
            !options_.contains("redirectregex.replacement"))
            return;
        if (route_.contains("strip_path")) refuse(".redirectregex", "it follows 'stripprefix'");
        route_[kRegexRedirects].push_back(
            {{"name", name_},
             {"regex", take("redirectregex.regex")},
             {"replacement", take("redirectregex.replacement")},
             {"permanent", is_enabled(take("redirectregex.permanent"))}});
    }

    void read_prefixes() {
        const auto prefixes = comma_list(take("stripprefix.prefixes"));
        const auto path = route_.value("path", "/");
        for (const auto& prefix : prefixes) {
            if (trim(prefix, "/") == trim(path, "/")) return set("strip_path", true);
            if (!prefix.starts_with(path) && !path.starts_with(prefix)) continue;
            return refuse(".stripprefix", "only the path of the rule can be removed");
        }
    }

    void read_basic_auth() {
        const auto users = comma_list(take("basicauth.users"));
        if (is_enabled(take("basicauth.removeheader")))
            route_["headers"]["request"]["authorization"] = "";
        if (users.empty()) return;
        const auto config = "traefik-" + name_;
        out_.configs[config] = join(users, "\n") + "\n";
        set("auth", {{"basic", config}});
    }

    // "http://SERVICE[:PORT][/PATH]"
    void read_forward_auth() {
        const auto address = take("forwardauth.address");
        const auto headers = comma_list(take("forwardauth.authresponseheaders"));
        if (address.empty()) return;
        const auto rest = address.starts_with("http://") ? address.substr(7) : std::string{};
        const auto authority = rest.substr(0, rest.find('/'));
        const auto host = authority.substr(0, authority.find(':'));
        if (!context_.hosts.contains(host)) {
            return refuse(".forwardauth",
                          "expected http://SERVICE:PORT/PATH, with a service of this file");
        }
        Json forward{
            {"service", context_.hosts.at(host)},
            {"port", number_or_text(host == authority ? "80" : authority.substr(host.size() + 1))}};
        if (rest != authority) forward["path"] = rest.substr(authority.size());
        if (!headers.empty()) forward["headers"] = headers;
        set("auth", {{"forward", std::move(forward)}});
    }

    void read_limits() {
        for (const char* option : {"ipallowlist.sourcerange", "ipwhitelist.sourcerange"}) {
            if (const auto ranges = take(option); !ranges.empty()) set("allow", comma_list(ranges));
        }
        for (const auto& [option, key] : {std::pair{"inflightreq.amount", "concurrent"},
                                          std::pair{"buffering.maxrequestbodybytes", "max_body"}}) {
            if (const auto limit = take(option); !limit.empty() && limit != "0")
                set(key, number_or_text(limit));
        }
        const auto average = take("ratelimit.average");
        const auto period = take("ratelimit.period");
        if (!average.empty() && average != "0") read_rate(average, period.empty() ? "1" : period);
    }

    void read_rate(const std::string& average, const std::string& period) {
        const std::uint64_t count = parse_number<std::uint32_t>(average).value_or(0);
        const auto ms = parse_span(parse_number(period) ? period + "s" : period).value_or(0);
        if (count == 0 || ms == 0) return refuse(".ratelimit", "expected a number and a period");
        const auto [unit_ms, unit] = ms <= 1000     ? std::pair{1000U, "/s"}
                                     : ms <= 60'000 ? std::pair{60'000U, "/m"}
                                                    : std::pair{3'600'000U, "/h"};
        set("rate", std::to_string(count * unit_ms / ms) + unit);
    }

    void read_headers() {
        static const std::map<std::string, SecurityHeader> kHeaders{
            {"browserxssfilter", {"x-xss-protection", "1; mode=block"}},
            {"contentsecuritypolicy", {"content-security-policy"}},
            {"contenttypenosniff", {"x-content-type-options", "nosniff"}},
            {"customframeoptionsvalue", {"x-frame-options"}},
            {"framedeny", {"x-frame-options", "DENY"}},
            {"permissionspolicy", {"permissions-policy"}},
            {"referrerpolicy", {"referrer-policy"}}};
        for (const auto& [option, rule] : kHeaders) {
            const auto value = take("headers." + option);
            if (rule.when_true == nullptr ? value.empty() : !is_enabled(value)) continue;
            route_["headers"]["response"].emplace(
                rule.header, rule.when_true == nullptr ? value : rule.when_true);
        }
        for (const std::string side : {"request", "response"}) {
            const auto prefix = "headers.custom" + side + "headers.";
            for (const auto& [header, value] : labels_below(options_, prefix)) {
                route_["headers"][side][header] = take(prefix + header);
            }
        }
    }

    void read_transport_security() {
        if (is_enabled(take("headers.sslredirect"))) route_[kRedirectsToHttps] = true;
        const auto seconds = take("headers.stsseconds");
        auto value = "max-age=" + seconds;
        if (is_enabled(take("headers.stsincludesubdomains"))) value += "; includeSubDomains";
        if (is_enabled(take("headers.stspreload"))) value += "; preload";
        if (!seconds.empty() && seconds != "0")
            route_["headers"]["response"]["strict-transport-security"] = value;
    }

    std::string name_;
    Labels options_;
    const TraefikContext& context_;
    Json& route_;
    Translation& out_;
};

}  // namespace

void apply_middleware(const std::string& reference, const TraefikContext& context, Json& route,
                      Translation& out) {
    std::vector<std::string> pending{reference};
    std::set<std::string> applied;
    while (!pending.empty()) {
        auto name = lower(pending.back());
        pending.pop_back();
        if (name.ends_with("@docker") || name.ends_with("@swarm")) name.resize(name.rfind('@'));
        if (!applied.insert(name).second) continue;
        const auto chain = MiddlewareReader{name, context, route, out}.read();
        pending.insert(pending.end(), chain.rbegin(), chain.rend());
    }
}

}  // namespace shoal::compose
