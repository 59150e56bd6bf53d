#include "node/host/features/images/login_json.h"

#include "node/api/endpoints/image_transfers.h"
#include "node/api/fields/request.h"

#include <utility>

namespace shoal::host {

Result<registry::Login> parse_login(const nlohmann::json& login) {
    if (!login.is_object()) {
        return fail(Errc::Malformed, "login: expected {user, password} or {identity_token}");
    }
    api::RegistryLogin out;
    const auto read =
        api::read_body(api::table_of(out), login, {.is_exact = true, .ignores_unknown = true});
    if (!read) return fail(Errc::Malformed, "login." + read.error().detail);
    if (out.identity_token.empty() && (out.user.empty() || out.password.empty())) {
        return fail(Errc::Malformed, "login: expected {user, password} or {identity_token}");
    }
    return registry::Login{std::move(out.user), std::move(out.password),
                           std::move(out.identity_token)};
}

}  // namespace shoal::host
