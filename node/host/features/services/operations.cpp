#include "node/host/features/services/operations.h"

#include "node/api/endpoints/services.h"

#include <utility>

namespace shoal::host::services {
namespace {

OperationResult<void> require_registered(bool is_registered_here, const std::string& id) {
    if (is_registered_here) return {};
    return reject(Errc::NotFound, "no service '" + id + "' is registered with this node",
                  "shoal service ls shows its node; select that node with --node NAME");
}

// Passes the request to allow(), and checks the owner if the service is registered with this node.
OperationResult<void> allow_change(const Leases& leases, const Caller& caller,
                                   const api::Operation& operation, const std::string& id,
                                   const AccessObject& object = {}) {
    if (auto allowed = allow(caller, operation, id, object); !allowed) return allowed;
    const auto* known = leases.find(id);
    return known == nullptr ? OperationResult<void>{} : check_owner(caller, *known);
}

// A registration supersedes that of the same instance at another node.
OperationResult<void> check_owners_elsewhere(const Leases& leases, const Caller& caller,
                                             const catalog::Registration& registration) {
    if (caller.grant.is_admin()) return {};
    for (const auto& lease : leases.elsewhere(registration.client_id())) {
        if (!catalog::is_same_instance(lease.what, registration)) continue;
        if (auto owned = check_owner(caller, lease.what); !owned) return owned;
    }
    return {};
}

bool changes_result(const catalog::Registration* known, std::size_t check,
                    const catalog::CheckResult& result) {
    if (known == nullptr) return false;
    const auto results = known->check_results();
    return check < results.size() && results[check] != result;
}

}  // namespace

OperationResult<void> check_owner(const Caller& caller, const catalog::Registration& registration) {
    if (caller.grant.is_admin() || registration.owner == caller.grant.name) return {};
    const auto action =
        "change the service '" + registration.client_id() + "', which it did not register";
    return reject(access::deny(caller.grant, action).error());
}

OperationResult<std::string> add(Leases& leases, const Caller& caller,
                                 catalog::Registration registration) {
    if (registration.id.empty()) registration.id = registration.name;
    auto allowed = allow_change(leases, caller, api::kRegisterService, registration.id);
    if (allowed) allowed = check_owners_elsewhere(leases, caller, registration);
    if (!allowed) return reject(allowed.error());
    const auto* known = leases.find(registration.id);
    registration.owner = known == nullptr ? caller.grant.name : known->owner;
    auto id = leases.take(std::move(registration));
    if (!id) return reject(id.error());
    return std::move(*id);
}

OperationResult<void> remove(Leases& leases, const Caller& caller, const std::string& id) {
    if (auto allowed = allow_change(leases, caller, api::kDeregisterService, id); !allowed)
        return allowed;
    return require_registered(leases.drop(id), id);
}

OperationResult<void> report_health(Leases& leases, const Caller& caller, const std::string& id,
                                    const catalog::CheckResult& result, std::size_t check) {
    const AccessObject object{.is_heartbeat = !changes_result(leases.find(id), check, result)};
    if (auto allowed = allow_change(leases, caller, api::kReportHealth, id, object); !allowed)
        return allowed;
    return require_registered(leases.hear(id, result.health, result.output, check), id);
}

OperationResult<void> set_maintenance(Leases& leases, const Caller& caller, const std::string& id,
                                      bool on, const std::string& reason) {
    if (auto allowed = allow_change(leases, caller, api::kRegisterService, id); !allowed)
        return allowed;
    return require_registered(leases.set_maintenance(id, on, reason), id);
}

OperationResult<void> revoke(Leases& leases, const Caller& caller,
                             const catalog::Registration& registration) {
    if (auto allowed = allow(caller, api::kDeregisterService, registration.id); !allowed)
        return allowed;
    if (auto owned = check_owner(caller, registration); !owned) return owned;
    if (leases.revoke(registration)) return {};
    return reject(Errc::Unavailable, "this node cannot record any more removed services");
}

}  // namespace shoal::host::services
