#include "node/compat/eureka/eureka_changes.h"

#include "node/api/quantities.h"
#include "node/base/ascii.h"
#include "node/compat/eureka/eureka_shapes.h"
#include "node/host/router/field_reader.h"

#include <cstdint>
#include <utility>

namespace shoal::host::eureka {
namespace {

std::string parameter_of(const InstanceChange& change, const std::string& name) {
    const auto found = change.parameters.find(name);
    return found == change.parameters.end() ? std::string{} : found->second;
}

OperationResult<void> store_changed(Leases& leases, const Caller& caller,
                                    catalog::Registration what) {
    const auto id = services::add(leases, caller, std::move(what));
    if (!id) return reject(id.error());
    return {};
}

// Takes the status that the instance itself reports, and renews its lease. Empty: it stays.
OperationResult<void> report_status(Leases& leases, const Caller& caller,
                                    catalog::Registration what, const std::string& text) {
    auto fields = stored_fields(what.eureka);
    const auto before = text_field(fields, "status", "UP");
    const auto status = parse_status(text.empty() ? before : text);
    if (!status) return reject(Errc::Malformed, "status: " + status.error().detail);
    if (*status != before && !what.eureka.empty()) {
        fields["status"] = *status;
        what.eureka = fields.dump();
        if (auto stored = store_changed(leases, caller, what); !stored) return stored;
    }
    const auto health = *status == "UP" ? catalog::Health::Passing : catalog::Health::Critical;
    return services::report_health(leases, caller, what.id, {health, *status});
}

// Whether the client has a newer state than the one that is stored.
bool is_outdated(const catalog::Registration& what, const InstanceChange& change) {
    const auto client = parse_number<std::uint64_t>(parameter_of(change, "lastDirtyTimestamp"));
    if (!client) return false;
    const auto stored = parse_number<std::uint64_t>(
        text_field(stored_fields(what.eureka), "lastDirtyTimestamp", ""));
    return !what.is_complete || (stored && *stored < *client);
}

OperationResult<void> change_override(Leases& leases, const Caller& caller, const std::string& id,
                                      const InstanceChange& change) {
    const bool removes = change.kind == "remove-override";
    const auto text = parameter_of(change, "value");
    const auto value = removes && text.empty() ? text : parse_status(text);
    if (!value) return reject(Errc::Malformed, "value: " + value.error().detail);
    auto switched = services::set_maintenance(leases, caller, id, !removes && *value != "UP",
                                              removes ? "" : *value);
    if (!switched) return switched;
    const auto& what = *leases.find(id);
    // An instance of another API keeps the health that its checks find.
    if (what.maintenance || what.eureka.empty()) return {};
    return report_status(leases, caller, what, *value);
}

}  // namespace

OperationResult<void> apply_change(Leases& leases, const Caller& caller, const std::string& id,
                                   const InstanceChange& change) {
    const auto* known = leases.find(id);
    if (known == nullptr) return reject(Errc::NotFound, "no such instance");
    if (change.kind == "heartbeat") {
        if (is_outdated(*known, change))
            return reject(Errc::NotFound, "register the instance again");
        return report_status(leases, caller, *known, parameter_of(change, "status"));
    }
    if (change.kind == "override" || change.kind == "remove-override") {
        return change_override(leases, caller, id, change);
    }
    if (change.kind != "metadata") {
        return reject(Errc::Malformed, "change: heartbeat, override, remove-override or metadata");
    }
    auto changed = *known;
    for (const auto& [key, value] : change.parameters) {
        changed.labels[key] = value;
    }
    return store_changed(leases, caller, std::move(changed));
}

}  // namespace shoal::host::eureka
