#include "node/compat/dns/registered_names.h"

#include "node/base/ascii.h"
#include "node/catalog/zone_index.h"
#include "node/host/features/services/known_services.h"
#include "node/host/features/services/reached_projects.h"
#include "node/host/features/services/registrations.h"
#include "node/job/plain_name.h"
#include "node/job/words.h"
#include "node/network/dns/project_key.h"

#include <algorithm>
#include <iterator>
#include <utility>

namespace shoal::host {
namespace {

std::string registered_part(const std::string& name) {
    return catalog::kRegisteredPart + lower(name.substr(name.rfind('.') + 1));
}

// A virtual address that is also the name of a registered service adds to that service.
void add_virtual_services(const placement::View& view, const catalog::SelfRegistered& by_job,
                          Services& services) {
    const auto count = services.size();
    for (const auto& [job, instances] : by_job) {
        services.push_back({.name = job, .self_registered = instances});
    }
    auto more = virtual_services(view, services);
    services.resize(count);
    for (auto& service : more) {
        const auto same = std::ranges::find(services, service.name, &catalog::Service::name);
        if (same == services.end()) {
            services.push_back(std::move(service));
        } else {
            std::ranges::move(service.instances, std::back_inserter(same->instances));
        }
    }
}

// The projects whose replicas have registered an instance that gets connections.
std::set<std::string> serving_projects(const catalog::Service& service) {
    std::set<std::string> out;
    for (const auto& instance : service.instances) {
        const auto& binding = instance.registration->binding;
        if (binding && instance.answers) out.emplace(job::project_of(binding->job));
    }
    return out;
}

catalog::Service as_reached_from(const std::string& project, const catalog::ZoneOptions& options,
                                 catalog::Service service) {
    for (auto& instance : service.instances) {
        const bool is_published = std::ranges::any_of(
            options.nodes, [&](const auto& node) { return node.second == instance.address; });
        if (!is_published && !is_reached({project}, instance, {})) instance.answers = false;
    }
    return service;
}

// A project that serves a name itself is not led to the containers of other projects, which may be
// isolated from it.
void add_project_records(const catalog::ZoneOptions& options, const catalog::Service& service,
                         catalog::Zone& zone) {
    if (!spans_projects(service)) return;
    auto whole = catalog::zone_of_services(options, {&service, 1});
    for (const auto& project : serving_projects(service)) {
        const auto reached = as_reached_from(project, options, service);
        for (const auto& [name, records] : catalog::zone_of_services(options, {&reached, 1})) {
            if (records != whole[name]) zone[dns::project_key(lower(project), name)] = records;
        }
    }
}

}  // namespace

RegisteredNames::Entry RegisteredNames::entry_of(catalog::ServiceFacts facts) {
    Entry out{.facts = std::move(facts)};
    for (const auto& [node, what] : catalog::leases_in(out.facts)) {
        for (const auto& name : {what.name, what.client_name(), first_virtual_address(what)}) {
            if (!name.empty()) out.parts.insert(registered_part(name));
        }
        if (!what.job.empty()) out.parts.insert(what.job);
        if (!job::is_ip_address(what.address))
            out.hosts.insert(lower(std::string{trim(what.address, ".")}));
    }
    return out;
}

void RegisteredNames::registrations_changed(const ClusterView& cluster,
                                            const std::set<std::string>& ids) {
    auto facts = registrations_by_id(cluster, ids);
    for (const auto& id : ids) {
        Entry& entry = entries_[id];
        Entry before = std::exchange(entry, entry_of(std::move(facts[id])));
        by_part_.move(id, before.parts, entry.parts);
        by_host_.move(id, before.hosts, entry.hosts);
        stale_.merge(before.parts);
        stale_.insert(entry.parts.begin(), entry.parts.end());
        if (entry.parts.empty()) entries_.erase(id);
    }
}

void RegisteredNames::job_changed(const placement::View& view, const std::string& job) {
    const auto* spec = view.spec(job);
    const auto plain = spec == nullptr ? "" : job::plain_name_of(job, spec->container.labels);
    const auto before = std::exchange(plain_names_[job], plain);
    if (spec == nullptr) plain_names_.erase(job);
    if (before == plain) return;
    for (const auto& name : {job, std::string{job::project_of(job)}, before, plain}) {
        if (by_part_.contains(registered_part(name))) stale_.insert(registered_part(name));
    }
}

void RegisteredNames::node_name_changed(const std::string& name) {
    for (const auto& id : by_host_.at(lower(name))) {
        stale_.insert(entries_.at(id).parts.begin(), entries_.at(id).parts.end());
    }
}

// Whether an instance answers depends on the others of its service, so parts that share an ID are
// computed together.
RegisteredNames::Stale RegisteredNames::take_stale() {
    Stale out;
    std::set<const Entry*> taken;
    while (!stale_.empty()) {
        const auto added = out.parts.insert(stale_.extract(stale_.begin()));
        if (!added.inserted) continue;
        for (const auto& id : by_part_.at(*added.position)) {
            const Entry& entry = entries_.at(id);
            if (!taken.insert(&entry).second) continue;
            out.facts.insert(out.facts.end(), entry.facts.begin(), entry.facts.end());
            stale_.insert(entry.parts.begin(), entry.parts.end());
        }
    }
    return out;
}

RegisteredNames::Computed RegisteredNames::compute(catalog::ZoneOptions options,
                                                   const std::map<NodeId, std::string>& unreached,
                                                   const placement::View& view,
                                                   const catalog::ServiceFacts& facts) {
    const catalog::Sources sources{
        .view = view, .leases = catalog::leases_in_force(view, facts), .unreached = unreached};
    auto services = catalog::registered(sources);
    drop_hidden_by_jobs(view, services);
    Computed out{.by_job = catalog::self_registered(sources)};
    add_virtual_services(view, out.by_job, services);
    std::map<std::string, Services> by_part;
    for (auto& service : services) {
        by_part[registered_part(service.name)].push_back(std::move(service));
    }
    options.is_reserved = [&](const std::string& name) { return !jobs_named(view, name).empty(); };
    for (const auto& [part, members] : by_part) {
        out.zones[part] = catalog::zone_of_services(options, members);
        for (const auto& service : members) {
            add_project_records(options, service, out.zones[part]);
        }
    }
    return out;
}

}  // namespace shoal::host
