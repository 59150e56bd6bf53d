// Traefik's `redirectregex`. The gateway runs no regular expressions, so each alternative of the
// pattern is matched once against the URL of a route. What extends beyond that URL becomes the
// path of a new route.
#include "node/base/ascii.h"
#include "node/compose/labels/label_translation.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <utility>

namespace shoal::compose {
namespace {

constexpr std::size_t kPatternBytesMax = 512;
constexpr std::size_t kAlternativesMax = 64;
constexpr char kUrlRest = '\n';  // It stands for the unknown remainder of a request's URL.

// The tokens are "a", "\.", "^", "$", ".*" and "[a-z]+", and "(N" and ")N" around group N.
using Pattern = std::vector<std::string>;

// Resolves '|' and '?' into alternatives, in the order in which they are tried.
struct PatternExpander {
    std::string_view rest;
    int groups = 0;
    bool is_supported = true;

    bool take(std::string_view text) {
        if (!rest.starts_with(text)) return false;
        rest.remove_prefix(text.size());
        return true;
    }

    std::vector<Pattern> alternatives() {
        std::vector<Pattern> out(1);
        while (is_supported && !rest.empty() && rest[0] != '|' && rest[0] != ')') {
            auto ends = take("(") ? group() : std::vector<Pattern>{Pattern{token()}};
            if (take("?")) ends.emplace_back();
            for (const Pattern& start : std::exchange(out, {})) {
                for (const Pattern& end : ends) {
                    std::ranges::copy(end, std::back_inserter(out.emplace_back(start)));
                }
            }
            is_supported = is_supported && out.size() <= kAlternativesMax;
        }
        if (take("|")) std::ranges::move(alternatives(), std::back_inserter(out));
        return out;
    }

    std::vector<Pattern> group() {
        const auto number = take("?:") ? "-" : std::to_string(++groups);
        auto out = alternatives();
        is_supported = is_supported && take(")");
        for (Pattern& one : out) {
            one.insert(one.begin(), std::string{"("}.append(number));
            one.push_back(std::string{")"}.append(number));
        }
        return out;
    }

    std::string token() {
        if (take(".*") || take(".+")) return ".*";
        const std::size_t plain_size = rest[0] == '\\' ? 2 : 1;
        std::string out{rest.substr(0, rest[0] == '[' ? rest.find(']') + 2 : plain_size)};
        rest.remove_prefix(out.size());
        const bool is_class = out.ends_with("]+") && out.find('\\') == std::string::npos;
        const bool is_escape = out == "\\." || out == "\\/" || out == "\\-";
        is_supported = is_supported &&
                       (is_class || is_escape || out.find_first_of("\\[{*+?") == std::string::npos);
        return out;
    }
};

// Returns no alternative if the pattern is not supported.
std::vector<Pattern> expand_pattern(const std::string& regex) {
    if (regex.size() > kPatternBytesMax) return {};
    PatternExpander expander{regex};
    auto out = expander.alternatives();
    if (!expander.is_supported || !expander.rest.empty()) out.clear();
    return out;
}

bool is_in_class(char c, std::string_view token) {
    const bool is_negated = token[1] == '^';
    for (std::size_t i = is_negated ? 2 : 1; token[i] != ']'; ++i) {
        const char first = token[i];
        if (token[i + 1] == '-' && token[i + 2] != ']') i += 2;
        if (first <= c && c <= token[i]) return !is_negated;
    }
    return is_negated;
}

struct UrlMatch {
    std::string url;
    std::size_t path_start;
    std::size_t at = 0;
    std::map<std::string, std::pair<std::size_t, std::size_t>> groups{};
    bool is_exact = false;
    bool is_certain = true;  // If the match fails, it fails for every request of the route.

    // `next` is the first token after this one that is neither a parenthesis nor '$'.
    bool step(const std::string& token, const std::string& next) {
        if (token[0] == '(' || token[0] == ')') {
            auto& span = groups[token.substr(1)];
            (token[0] == '(' ? span.first : span.second) = at;
            return true;
        }
        if (token == "^") return at == 0;
        if (token == "$") {
            is_exact = !url.ends_with(kUrlRest);
            return at == url.size();
        }
        if (token == ".*" || token[0] == '[') return repeat(token, next);
        if (at == url.size()) url += token.back();
        return url[at++] == token.back() || token == ".";
    }

    // ".*" stands for the remainder of the URL or of the host, and a class for known characters.
    bool repeat(const std::string& token, const std::string& next) {
        const auto start = at;
        is_certain = false;
        if (token[0] == '[') {
            while (at < url.size() && is_in_class(url[at], token))
                ++at;
            return at > start && (at < url.size() || next.empty());
        }
        if (next.empty()) url += kUrlRest;
        at = next.empty() ? url.size() : path_start;
        return next.empty() || (start < at && next.ends_with('/'));
    }

    bool matches(const Pattern& pattern) {
        const auto next = [&](auto from) {
            const auto found = std::find_if(from, pattern.end(), [](const std::string& one) {
                return one.find_first_of("()$") != 0;
            });
            return found == pattern.end() ? std::string{} : *found;
        };
        is_certain = next(pattern.begin()) == "^";
        for (auto token = pattern.begin(); token != pattern.end(); ++token) {
            if (!step(*token, next(token + 1))) return false;
            is_certain = is_certain || (*token == ":" && at <= 6);  // A scheme anchors it too.
        }
        if (!is_exact && !url.ends_with(kUrlRest)) url += kUrlRest;
        return true;
    }

    [[nodiscard]] std::string replaced_by(std::string text) const {
        for (const auto& [number, span] : groups) {
            for (const auto& name : {"${" + number + "}", "$" + number}) {
                if (const auto found = text.find(name); found != std::string::npos) {
                    text.replace(found, name.size(), url, span.first, span.second - span.first);
                }
            }
        }
        return (text.starts_with('/') ? url.substr(0, path_start) : "") + text + url.substr(at);
    }
};

// Returns nothing unless the target ends with the remainder of the URL, as that of a route does.
std::optional<Json> redirecting_route(Json route, const UrlMatch& match, std::string target) {
    const std::string path{trim(std::string_view{match.url}.substr(match.path_start), "\n")};
    const bool is_exact = match.is_exact || route.contains("exact");
    if (!is_exact && !target.ends_with(kUrlRest)) return std::nullopt;
    if (target.ends_with(kUrlRest)) target.pop_back();
    if (target.find_first_of("\n$?#") != std::string::npos) return std::nullopt;
    for (const char* key : {"prefix", "strip_path", "sticky"}) {
        route.erase(key);
    }
    if (route.contains("headers")) route["headers"].erase("request");
    route["path"] = path;
    if (is_exact || !path.ends_with('/')) route[is_exact ? "exact" : "prefix"] = true;
    const bool keeps_path = !is_exact && target.ends_with(path);
    if (!keeps_path) route["strip_path"] = true;
    route["redirect"] = target.substr(0, target.size() - (keeps_path ? path.size() : 0));
    return route;
}

// As in Traefik, the first redirect that matches a request applies.
void add_unless_shadowed(Json route, std::vector<Json>& routes) {
    const auto path = route.value("path", "/");
    const auto shadows = [&](const Json& earlier) {
        if (earlier.contains("exact")) return route.contains("exact") && earlier["path"] == path;
        return path.starts_with(earlier.value("path", "/"));
    };
    if (std::ranges::none_of(routes, shadows)) routes.push_back(std::move(route));
}

// Returns false if routes cannot express the redirect.
bool add_redirects(const Json& route, const Json& redirect, std::vector<Json>& routes) {
    const auto origin = (route.contains("tls") ? "http://" : "https://") + route.value("host", "");
    const auto url = origin + route.value("path", "/");
    const auto patterns = expand_pattern(redirect.value("regex", ""));
    if (patterns.empty() || origin.find('*') != std::string::npos) return false;
    bool has_match = false;
    bool is_certain = true;
    for (const Pattern& pattern : patterns) {
        UrlMatch match{url, origin.size()};
        const bool is_match = match.matches(pattern);
        is_certain = is_certain && match.is_certain;
        has_match = has_match || is_match;
        if (!is_match || (route.contains("exact") && trim(match.url, "\n") != url)) continue;
        const auto target = match.replaced_by(redirect.value("replacement", ""));
        if (target == match.url) return target == url + kUrlRest;  // Nothing is redirected.
        auto added = redirecting_route(route, match, target);
        if (!added) return false;
        add_unless_shadowed(std::move(*added), routes);
    }
    return has_match || is_certain;
}

}  // namespace

std::vector<Json> with_redirects(Json route, Translation& out) {
    const auto redirects = route.value(kRegexRedirects, Json::array());
    route.erase(kRegexRedirects);
    std::vector<Json> routes;
    for (const Json& redirect : redirects) {
        out.has_regex_redirect = true;
        Json base = route;
        // Browsers would remember the gateway's 308.
        if (!redirect.value("permanent", false))
            base["headers"]["response"]["cache-control"] = "no-store";
        if (routes.size() <= kAlternativesMax && add_redirects(base, redirect, routes)) continue;
        out.refuse("middlewares." + redirect.value("name", "") + ".redirectregex",
                   "only a fixed path, or a prefix whose remainder is kept, can be redirected");
    }
    add_unless_shadowed(std::move(route), routes);
    return routes;
}

}  // namespace shoal::compose
