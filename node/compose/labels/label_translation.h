// What the translators of the labels of other proxies get and return.
#pragma once

#include "node/compose/yaml/json.h"

#include <map>
#include <string>
#include <vector>

namespace shoal::compose {

using Labels = std::map<std::string, std::string>;

struct Translation {
    std::vector<Json> routes{};  // as in `x-shoal.routes`
    Labels configs{};            // the contents of the configs that the routes name
    // Each names a label that may be a guard, and says why it has no translation.
    std::vector<std::string> refusals{};
    bool has_regex_redirect = false;

    void refuse(const std::string& label, const std::string& why) {
        refusals.push_back(shown(label) + ": " + why);
    }
};

// What Traefik knows besides the labels of one service.
struct TraefikContext {
    Labels flags{};        // of the file's Traefik, without "--"; names are in lower case
    Labels middlewares{};  // of all services: "NAME.TYPE.OPTION", in lower case
    Labels hosts{};        // the service for each host name in the file
};

// The names of the labels are in lower case.
void translate_traefik(const Labels& labels, const TraefikContext& context, Translation& out);
void translate_caddy(const Labels& labels, Translation& out);
void translate_nginx_proxy(const Labels& environment, Translation& out);

// Adds a middleware of Traefik to a route. One that redirects to HTTPS sets kRedirectsToHttps.
void apply_middleware(const std::string& reference, const TraefikContext& context, Json& route,
                      Translation& out);

inline constexpr const char* kRedirectsToHttps = "x-redirects";
inline constexpr const char* kRegexRedirects = "x-regex-redirects";

// Returns routes for the redirects that middlewares have listed in kRegexRedirects, and the route
// itself unless all its requests are redirected.
[[nodiscard]] std::vector<Json> with_redirects(Json route, Translation& out);

// Returns the routes that together match a rule of Traefik, with `host`, `path`, `exact` and
// `prefix`.
[[nodiscard]] Result<std::vector<Json>> parse_traefik_rule(std::string_view rule);

// The labels whose names begin with the prefix, without it.
[[nodiscard]] Labels labels_below(const Labels& labels, const std::string& prefix);
// The value, or an empty string.
[[nodiscard]] std::string label_value(const Labels& labels, const std::string& name);
// The items of "a, b", without empty ones.
[[nodiscard]] std::vector<std::string> comma_list(std::string_view text);
// A number if the text is one, so that `shoal config` shows it without quotes.
[[nodiscard]] Json number_or_text(const std::string& text);

}  // namespace shoal::compose
