#include "node/host/features/gateway/secret_checks.h"

#include "node/api/encoding.h"
#include "node/host/features/gateway/credentials.h"
#include "node/host/features/gateway/stored.h"
#include "node/host/features/gateway/x509.h"
#include "node/job/route_rules.h"
#include "node/job/served_names.h"

#include <fmt/format.h>

namespace shoal::host::gateway {
namespace {

std::string fault_of_secret(const ClusterView& cluster, const NewSecrets& secrets,
                            const std::string& name, const std::string& user,
                            const job::Route& route) {
    const auto value_of = [&](const std::string& secret) {
        const auto found = secrets.find(secret);
        return found != secrets.end() ? to_text(found->second.value.view())
                                      : read_route_secret(cluster, user, secret).value_or("");
    };
    if (name == route.auth.basic) return read_users(value_of(name)).error;
    if (name == route.auth.bearer) return read_tokens(value_of(name)).error;
    if (name == route.auth.jwt_keys) return read_jwt_keys(value_of(name)).error;
    if (name != route.cert && name != route.key) return {};
    auto pem = value_of(route.cert);
    if (route.key != route.cert) pem += "\n" + value_of(route.key);
    const auto certificate = read_certificate(api::plain_text(pem), job::served_host(user, route));
    return certificate ? "" : "with it, the host has no certificate: " + certificate.error().detail;
}

}  // namespace

Result<void> check_route_secrets(const ClusterView& cluster, const placement::View& view,
                                 const NewSecrets& secrets) {
    for (const auto& [name, record] : secrets) {
        for (const auto& user : view.secrets.users(name)) {
            const job::Spec* spec = view.spec(user);
            if (spec == nullptr || !placement::scope_of(record).allows_job(user)) continue;
            for (const job::Route& route : spec->routes) {
                const auto fault = fault_of_secret(cluster, secrets, name, user, route);
                if (fault.empty()) continue;
                return fail(Errc::Malformed,
                            fmt::format("route {} of {}: the secret '{}': {}",
                                        job::route_label(route), user, name, fault));
            }
        }
    }
    return {};
}

}  // namespace shoal::host::gateway
