#include "node/host/features/images/login_json.h"

#include <string>

namespace shoal::host {

Result<registry::Login> parse_login(const nlohmann::json& login) {
    if (!login.is_object()) {
        return fail(Errc::Malformed, "login: expected {user, password} or {identity_token}");
    }
    registry::Login out;
    for (const auto& [key, into] : {std::pair{"user", &out.user},
                                    {"password", &out.password},
                                    {"identity_token", &out.identity_token}}) {
        const auto found = login.find(key);
        if (found == login.end()) continue;
        if (!found->is_string()) {
            return fail(Errc::Malformed, "login." + std::string{key} + ": expected a string");
        }
        *into = found->get<std::string>();
    }
    if (out.identity_token.empty() && (out.user.empty() || out.password.empty())) {
        return fail(Errc::Malformed, "login: expected {user, password} or {identity_token}");
    }
    return out;
}

nlohmann::json to_json(const registry::Login& login) {
    if (!login.identity_token.empty()) return {{"identity_token", login.identity_token}};
    return {{"user", login.user}, {"password", login.password}};
}

}  // namespace shoal::host
