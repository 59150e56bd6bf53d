#include "node/host/features/services/feature.h"

#include "node/agent/facts.h"
#include "node/host/core/node_names.h"
#include "node/host/features/services/canary_names.h"
#include "node/host/features/services/service_routes.h"
#include "node/platform/sys/lowered_limit.h"

#include <array>

namespace shoal::host {
namespace {

// clang-format off

constexpr auto kServiceShapes = std::to_array<Shape>({
    {"Door", "port:number protocol:text at:number published:flag"},
    {"Check", "kind:text target?:text every_ms?:number|text timeout_ms?:number|text drop_after_ms?:number|text headers?:[text] insecure?:flag"},
    {"Instance", "replica:text node:text zone:text address:text ports:[Door] answers:flag state:text since:text tags:[text] labels:{text} weight:number detail:secret"},
    {"Service", "name:service plain_name:text registered:flag labels:{text} instances:[Instance]"},
});

constexpr auto kServiceRoutes = std::to_array<Route>({
    {"GET", "/v1/services", Who::Member, "", "", "as_of:text silent:[text] services:[Service]", "lists the services and their endpoints", list_services},
    {"POST", "/v1/services/{id}/health", Who::Member, "", "health:text output?:text", "id:text", "reports the health of a registered service", tell_health, true},
    {"PUT", "/v1/services/{id}", Who::Member, "", "name:text address?:text port?:number tags?:[text] labels?:{text} weight?:number check?:Check more_checks?:[Check]", "id:text checks?:number", "registers an external service with this node", register_service},
    {"DELETE", "/v1/services/{id}", Who::Member, "", "", "id:text", "deregisters a service from this node", deregister_service},
    {"DELETE", "/v1/absent-services/{id}", Who::Member, "holder:text", "", "id:text", "deregisters a service of an absent node", deregister_absent_service},
    {"GET", "/v1/watch", Who::Member, "prefix:text prefixes:text since:text wait_ms:number|text", "", "next:text reset:flag changed:[entry] as_of:text silent:[text]", "lists the keys that have changed since an earlier response", watch_registry},
});

// clang-format on

ServicesFeature::Names names_in(const catalog::ServiceFacts& all) {
    ServicesFeature::Names out;
    for (const auto& lease : catalog::leases_in(all)) {
        out.emplace(lease.what.client_name(), lease.what.job);
    }
    return out;
}

}  // namespace

ServicesFeature::ServicesFeature(asio::io_context& loop, Node& node)
    : Feature(kServiceRoutes, kServiceShapes),
      node_(node),
      reader_(loop, "reading the names of services"),
      directory_(loop, node),
      leases_(loop, node) {}

void ServicesFeature::begin(Member& /*member*/) {
    directory_.begin();
    leases_.begin();
}

void ServicesFeature::end() {
    leases_.end();
    directory_.clear();
    read_at_.reset();
    registered_.clear();
}

api::Warnings ServicesFeature::warnings(const Member& member) const {
    const auto change = node_.changes().last({std::string{agent::kServicePrefix}});
    // Many registrations are read on a thread, so that a later call shows the result.
    if (!is_reading_ && std::exchange(read_at_, change) != change) {
        is_reading_ = true;
        const auto read = [](const auto& /*view*/, const auto& all) { return names_in(all); };
        reader_.read(member.cluster(), registrations_in(member.cluster()), read,
                     [this](Result<Names> names) {
                         is_reading_ = false;
                         if (names && read_at_) registered_ = std::move(*names);
                     });
    }
    auto out = canary_name_warnings(member.cluster());
    for (const auto& [name, own_job] : registered_) {
        const auto jobs = jobs_named(member.cluster().view(), name);
        if (jobs.empty() || jobs.contains(own_job)) continue;
        out.push_back({.kind = "hidden-service",
                       .text = "job " + *jobs.begin() + " hides the registered service '" + name +
                               "' from clients; rename the job, or deregister the service",
                       .job = *jobs.begin()});
    }
    return out;
}

LimitUses ServicesFeature::limits(const Member& member) const {
    const auto& cluster = member.cluster();
    LimitUses out;
    for (const auto& [node, facts] : cluster.view().facts) {
        const auto* log = cluster.store().log(node);
        if (log == nullptr) continue;
        std::size_t count = 0;
        std::size_t bytes = 0;
        for (auto at = log->records().lower_bound(std::string{agent::kServicePrefix});
             at != log->records().end() && at->first.starts_with(agent::kServicePrefix); ++at) {
            if (!at->second.record.tombstone) ++count;
            bytes += at->second.record.value.size();
        }
        if (count == 0) continue;
        const auto problem = "node " + display_name(cluster, node) + " has many registrations";
        const char* advice = "register some services with another node";
        out.push_back({problem, count, lowered_in_tests(Leases::kMost), "services", advice, node});
        out.push_back({problem, bytes >> 10U, Leases::kBytesMost >> 10U, "KiB", advice, node});
    }
    return out;
}

}  // namespace shoal::host
