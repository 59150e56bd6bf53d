#include "node/host/features/services/operations.h"

#include <utility>

namespace shoal::host::services {
namespace {

std::string service_path(const std::string& id) {
    return "/v1/services/" + id;
}

OperationResult<void> require_registered(bool is_registered_here, const std::string& id) {
    if (is_registered_here) return {};
    return reject(Errc::NotFound, "no service '" + id + "' is registered with this node",
                  "shoal service ls shows its node; select that node with --node NAME");
}

bool changes_result(const catalog::Registration* known, std::size_t check,
                    const catalog::CheckResult& result) {
    if (known == nullptr) return false;
    const auto results = known->check_results();
    return check < results.size() && results[check] != result;
}

}  // namespace

OperationResult<std::string> add(Leases& leases, const Caller& caller,
                                 catalog::Registration registration) {
    if (registration.id.empty()) registration.id = registration.name;
    const auto allowed = allow(caller, "PUT", {service_path(registration.id)});
    if (!allowed) return reject(allowed.error());
    auto id = leases.take(std::move(registration));
    if (!id) return reject(id.error());
    return std::move(*id);
}

OperationResult<void> remove(Leases& leases, const Caller& caller, const std::string& id) {
    if (auto allowed = allow(caller, "DELETE", {service_path(id)}); !allowed) return allowed;
    return require_registered(leases.drop(id), id);
}

OperationResult<void> report_health(Leases& leases, const Caller& caller, const std::string& id,
                                    const catalog::CheckResult& result, std::size_t check) {
    const AccessObject object{.path = service_path(id) + "/health",
                              .is_heartbeat = !changes_result(leases.find(id), check, result)};
    if (auto allowed = allow(caller, "POST", object); !allowed) return allowed;
    return require_registered(leases.hear(id, result.health, result.output, check), id);
}

OperationResult<void> set_maintenance(Leases& leases, const Caller& caller, const std::string& id,
                                      bool on, const std::string& reason) {
    if (auto allowed = allow(caller, "PUT", {service_path(id)}); !allowed) return allowed;
    return require_registered(leases.set_maintenance(id, on, reason), id);
}

OperationResult<void> revoke(Leases& leases, const Caller& caller,
                             const catalog::Registration& registration) {
    if (auto allowed = allow(caller, "DELETE", {service_path(registration.id)}); !allowed)
        return allowed;
    if (leases.revoke(registration)) return {};
    return reject(Errc::Unavailable, "this node cannot record any more removed services");
}

}  // namespace shoal::host::services
