#include "node/host/features/services/feature.h"

#include "node/agent/facts.h"
#include "node/host/core/node_names.h"
#include "node/host/features/services/canary_names.h"
#include "node/host/features/services/service_routes.h"
#include "node/platform/sys/lowered_limit.h"

#include <array>

namespace shoal::host {
namespace {

constexpr std::array kServiceRoutes{
    route<api::kListServices, list_services>(),
    route<api::kReportHealth, tell_health>(),
    route<api::kRegisterService, register_service>(),
    route<api::kDeregisterService, deregister_service>(),
    route<api::kDeregisterAbsentService, deregister_absent_service>(),
    route<api::kWatch, watch_registry>(),
};

ServicesFeature::Names names_in(const catalog::ServiceFacts& all) {
    ServicesFeature::Names out;
    for (const auto& lease : catalog::leases_in(all)) {
        out.emplace(lease.what.client_name(), lease.what.job);
    }
    return out;
}

}  // namespace

ServicesFeature::ServicesFeature(asio::io_context& loop, Node& node)
    : Feature(kServiceRoutes),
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
