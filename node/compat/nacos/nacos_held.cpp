#include "node/compat/nacos/nacos_held.h"

#include "node/compat/nacos/nacos_configuration.h"
#include "node/host/features/services/kept.h"
#include "node/host/features/services/operations.h"
#include "node/host/router/answers.h"

#include <set>
#include <utility>

namespace shoal::host::nacos {

void HeldInstances::replace(const FaceCall& call, ConnectionId connection,
                            std::vector<catalog::Registration> instances) {
    // Leases that were removed or moved would otherwise let this map grow without a limit.
    if (all_.size() > 2 * Leases::kMost) {
        std::erase_if(all_,
                      [&](const auto& one) { return call.leases().find(one.first) == nullptr; });
    }
    const auto service = service_in(Parameters{call.request.query});
    std::set<std::string> changed;
    // The new ones come first, so that no list is empty in between.
    for (auto& what : instances) {
        const auto id = add_instance(call, what);
        if (!id) return call.respond(error(id.error()));
        all_[*id] = {connection, service, std::move(what)};
        changed.insert(*id);
    }
    for (const auto& id : ids_of(connection, &service)) {
        if (!changed.insert(id).second) continue;
        const auto removed = services::remove(call.leases(), call.caller, id);
        if (!removed && removed.error().code != Errc::NotFound) {
            return call.respond(error(removed.error()));
        }
        all_.erase(id);
    }
    const auto respond = after_all(changed.size(), call.respond);
    for (const auto& id : changed) {
        answer_when_kept(call.node, id, {}, respond);
    }
}

void HeldInstances::deregister(const FaceCall& call, ConnectionId connection) {
    const auto service = service_in(Parameters{call.request.query});
    const auto what = registration_in(call.request.query, Renewal::Connection);
    // After a restart of an agent, a client may deregister before it has registered again.
    const auto lease =
        what && ids_of(connection, &service).empty() ? find_lease(call, *what) : std::nullopt;
    if (lease && connected_health(lease->what) && !all_.contains(lease->what.id)) {
        return remove_instance(call, *lease);
    }
    replace(call, connection, {});
}

bool HeldInstances::renew(const FaceCall& call, ConnectionId connection) const {
    bool has_all = true;
    for (const auto& id : ids_of(connection)) {
        const auto* lease = call.leases().find(id);
        has_all = has_all && lease != nullptr;
        if (lease == nullptr) continue;
        const auto health = connected_health(*lease).value_or(catalog::Health::Passing);
        (void)services::report_health(call.leases(), call.caller, id, {health});
    }
    return has_all;
}

void HeldInstances::restore(const FaceCall& call, ConnectionId connection) {
    for (const auto& id : ids_of(connection)) {
        const auto& what = all_.at(id).what;
        if (call.leases().find(id) != nullptr || find_lease(call, what)) continue;
        const auto added = add_instance(call, what);
        if (added) all_.insert_or_assign(*added, std::move(all_.extract(id).mapped()));
    }
}

void HeldInstances::release(const FaceCall& call, ConnectionId connection) const {
    for (const auto& id : ids_of(connection)) {
        if (call.leases().find(id) == nullptr) continue;
        (void)services::remove(call.leases(), call.caller, id);  // Otherwise it expires.
    }
}

void HeldInstances::forget(ConnectionId connection) {
    std::erase_if(all_, [&](const auto& one) { return one.second.connection == connection; });
}

std::vector<std::string> HeldInstances::ids_of(ConnectionId connection,
                                               const ServiceName* service) const {
    std::vector<std::string> out;
    for (const auto& [id, held] : all_) {
        if (held.connection != connection) continue;
        if (service == nullptr || held.service == *service) out.push_back(id);
    }
    return out;
}

}  // namespace shoal::host::nacos
