#include "node/runtime/service_index.h"

#include "node/runtime/shared_ports.h"
#include "placement/rules/address_status.h"
#include "placement/rules/defaults/restrictions.h"

#include <algorithm>
#include <utility>

namespace shoal::host {
namespace {

// Returns where a project is, or would be, among those of a table. Networks come first.
auto place_of_project(auto& projects, const std::string& name) {
    return std::partition_point(projects.begin(), projects.end(), [&](const NamedProject& one) {
        const bool is_network = one.name.starts_with('~');
        return is_network != name.starts_with('~') ? is_network : one.name < name;
    });
}

// Adds the shared ports that lie in one of the spans. `shared` is sorted by port.
void add_ports_within(const std::vector<job::PortSpan>& spans,
                      const std::vector<SharedPort>& shared, std::set<job::PlainPort>& out) {
    for (const job::PortSpan& span : spans) {
        auto at = std::partition_point(shared.begin(), shared.end(), [&](const SharedPort& one) {
            return one.port.number < span.first;
        });
        for (; at != shared.end() && at->port.number <= span.last; ++at) {
            if (at->port.protocol == span.protocol) out.insert(at->port);
        }
    }
}

// Whether another job has a replica for the same service name.
bool is_served_by_others(const ServicePart& part, const NamedProject& project) {
    return std::ranges::any_of(project.parts, [&](const ServicePart& other) {
        return &other != &part && other.declared.name == part.declared.name &&
               !other.service.replicas.empty();
    });
}

template <class Value>
bool assign_if_other(Value& value, Value fresh) {
    return std::exchange(value, fresh) != fresh;
}

}  // namespace

bool ServiceIndex::update(const ServiceSources& from, std::set<std::string> jobs) {
    Pass pass{from, ServedReplicas{from}, std::move(jobs), std::exchange(unsettled_, {})};
    add_changed_jobs(pass);
    update_nodes(pass);
    // A job whose roles change adds the jobs that depend on them.
    while (!pass.jobs.empty()) {
        update_job(pass.jobs.extract(pass.jobs.begin()).value(), pass);
    }
    update_ports(pass);
    pass.changed |= assign_if_other(table_.floating, placement::served_addresses(from.view));
    return pass.changed;
}

void ServiceIndex::add_changed_jobs(Pass& pass) {
    const bool knows_view = pass.from.view.changed_jobs.read(view_read_, pass.jobs);
    const bool knows_ledger = pass.from.ledger.changed_jobs().read(ledger_read_, pass.jobs);
    if (knows_view && knows_ledger) return;
    for (const auto& [job, roles] : roles_) {
        pass.jobs.insert(job);
    }
    for (const auto& [job, known] : pass.from.view.jobs) {
        pass.jobs.insert(job);
    }
    for (const auto& [id, promise] : pass.from.ledger.all()) {
        pass.jobs.insert(id.slot.job);
    }
}

void ServiceIndex::update_nodes(Pass& pass) {
    const auto& from = pass.from;
    Nodes nodes{from.self, from.addresses, from.subnets};
    for (const auto& [node, peer] : from.view.peers) {
        nodes.standings.emplace(node, peer.standing);
    }
    for (const auto& [node, address] : from.addresses) {
        if (placement::allows_plain_text(from.view, node)) nodes.plain_text.insert(node);
        if (placement::needs_tunnel(from.view, node)) nodes.needing_tunnel.insert(node);
    }
    const auto own = from.view.facts.find(from.view.self);
    if (own != from.view.facts.end()) nodes.block_metadata = own->second.block_metadata;
    if (nodes == nodes_) return;
    const bool has_new_subnets = nodes.subnets != nodes_.subnets;
    nodes_ = std::move(nodes);
    std::set<std::string> members;
    std::vector<NetworkPeer> peers;
    std::map<NodeId, std::string> bridged;
    std::vector<std::string> tunnel_only;
    for (const auto& [node, address] : from.addresses) {
        members.insert(address);
        if (!nodes_.plain_text.contains(node)) tunnel_only.push_back(address);
        if (from.subnets.contains(node)) bridged.emplace(node, address);
        if (!pass.replicas.owners().contains(node)) continue;
        peers.push_back({node, address, from.subnets.at(node),
                         catalog::trust_in(from.view, node) == catalog::Trust::None});
    }
    std::vector<agent::SubnetClaim> to_avoid;
    if (agent::has_lost_subnet(from.view, from.subnets)) {
        for (const auto& [node, claim] : from.subnets) {
            to_avoid.push_back(claim);
        }
    }
    pass.changed |= assign_if_other(table_.self, from.self);
    pass.changed |= assign_if_other(table_.members, {members.begin(), members.end()});
    pass.changed |= assign_if_other(table_.peers, std::move(peers));
    pass.changed |= assign_if_other(table_.to_avoid, std::move(to_avoid));
    pass.changed |= assign_if_other(table_.isolation.nodes, std::move(bridged));
    pass.changed |= assign_if_other(table_.isolation.tunnel_only, std::move(tunnel_only));
    // Any replica in the table may be reached in another way now.
    const auto is_open = [this](const std::string& name) { return projects_.contains(name); };
    for (const auto& [job, roles] : roles_) {
        pass.ports.insert(roles.ports.begin(), roles.ports.end());
        if (has_new_subnets || !from.ledger.of_job(job).empty() ||
            std::any_of(roles.serves.begin(), roles.serves.end(), is_open) ||
            (from.is_exempt && from.is_exempt(job))) {
            pass.jobs.insert(job);
        }
    }
}

void ServiceIndex::update_job(const std::string& job, Pass& pass) {
    const JobServices services{pass.from, pass.replicas, job};
    JobRoles& roles = roles_[job];
    const JobRoles before = std::exchange(roles, services.roles());
    const auto claims = pass.from.view.claims_of_job(job);
    if (pass.from.view.spec(job) == nullptr && claims.begin() != claims.end()) {
        roles.serves = deleted_.try_emplace(job, before.serves).first->second;
    } else {
        deleted_.erase(job);
    }
    move_job(job, before, roles, pass);
    std::set<std::string> projects;
    for (const JobRoles* of : {&before, &std::as_const(roles)}) {
        projects.insert(of->hosted.begin(), of->hosted.end());
        projects.insert(of->serves.begin(), of->serves.end());
        pass.ports.insert(of->ports.begin(), of->ports.end());
        add_ports_within(of->held, table_.shared, pass.ports);
    }
    for (const auto& project : projects) {
        if (!projects_.contains(project)) continue;
        pass.changed |=
            replace_part(project, job, services.part_of(project, by_.serves.at(project)));
    }
    pass.changed |= internal_.replace(table_.internal, job, services.internal());
    pass.changed |= chosen_.replace(table_.chosen, job, services.chosen());
    pass.changed |= replace_isolation(job, services.isolation());
    if (!pass.from.view.jobs.contains(job) && pass.from.ledger.of_job(job).empty()) {
        roles_.erase(job);
    }
}

void ServiceIndex::move_job(const std::string& job, const JobRoles& before, const JobRoles& after,
                            Pass& pass) {
    by_.ports.move(job, before.ports, after.ports);
    by_.links.move(job, before.links, after.links);
    by_.serves.move(job, before.serves, after.serves);
    if (before.serves != after.serves) {
        pass.jobs.insert(by_.links.at(job).begin(), by_.links.at(job).end());
    }
    for (const auto& project : by_.wholes.move(job, before.wholes, after.wholes)) {
        add_jobs_of(project, pass);
    }
    for (const auto& project : by_.hosted.move(job, before.hosted, after.hosted)) {
        open_or_close(project, pass);
    }
}

// The jobs without a project, whose `project` is empty, stand anywhere among the others.
void ServiceIndex::add_jobs_of(const std::string& project, Pass& pass) const {
    const auto prefix = project.empty() ? project : project + "/";
    for (auto at = roles_.lower_bound(prefix); at != roles_.end() && at->first.starts_with(prefix);
         ++at) {
        if (job::project_of(at->first) == project) pass.jobs.insert(at->first);
    }
}

// The table has a project as long as this node has a container in it.
void ServiceIndex::open_or_close(const std::string& project, Pass& pass) {
    pass.changed = true;
    const auto place = place_of_project(table_.projects, project);
    if (projects_.erase(project) > 0) {
        table_.projects.erase(place);
        return;
    }
    table_.projects.insert(place, {.name = project});
    projects_[project] = {};
    pass.jobs.insert(by_.serves.at(project).begin(), by_.serves.at(project).end());
}

bool ServiceIndex::replace_part(const std::string& project, const std::string& job,
                                NamedProject part) {
    NamedProject& whole = *place_of_project(table_.projects, project);
    ProjectRuns& runs = projects_.at(project);
    bool changed = runs.containers.replace(whole.containers, job, std::move(part.containers));
    changed |= runs.services.replace(whole.services, job, std::move(part.services));
    changed |= runs.slots.replace(whole.slots, job, std::move(part.slots));
    changed |= runs.addresses.replace(whole.addresses, job, std::move(part.addresses));
    changed |= runs.parts.replace(whole.parts, job, std::move(part.parts));
    changed |=
        runs.fallback_ports.replace(whole.fallback_ports, job, std::move(part.fallback_ports));
    decltype(whole.links) before;
    before.insert(whole.links.extract(job));
    changed |= before != part.links;
    whole.links.merge(part.links);
    return changed;
}

bool ServiceIndex::replace_isolation(const std::string& job, IsolationTable part) {
    IsolationTable& whole = table_.isolation;
    bool changed = isolation_.ports.replace(whole.ports, job, std::move(part.ports));
    changed |= isolation_.unlisted.replace(whole.unlisted, job, std::move(part.unlisted));
    changed |= isolation_.allowed.replace(whole.allowed, job, std::move(part.allowed));
    changed |= isolation_.allowed_addresses.replace(whole.allowed_addresses, job,
                                                    std::move(part.allowed_addresses));
    changed |= isolation_.metadata_readers.replace(whole.metadata_readers, job,
                                                   std::move(part.metadata_readers));
    return changed;
}

void ServiceIndex::update_ports(Pass& pass) {
    for (const auto& port : pass.ports) {
        const auto before = shared_.of(table_.shared, port);
        const bool is_held = !before.empty() && before.front().why_not.empty();
        auto after = shared_port(pass.from, pass.replicas, port, by_.ports.at(port),
                                 is_held ? before.front().service.name : "");
        if (!shared_.replace(table_.shared, port, std::move(after))) continue;
        pass.changed = true;
        unsettled_.insert(port);
    }
}

bool ServiceIndex::has_successors(const placement::ContainerId& id) const {
    const auto roles = roles_.find(id.slot.job);
    if (roles == roles_.end()) return false;
    const auto is_among = [&](const std::vector<ServedReplica>& all) {
        return std::any_of(all.begin(), all.end(), [&](const ServedReplica& one) {
            return one.here && one.container == id;
        });
    };
    const auto serves = [&](const NamedService& service) {
        return service.replicas.size() > 1 && is_among(service.replicas);
    };
    // At a shared port a successor waits its turn among those that stay.
    const auto shares = [&](const SharedPort& port) {
        const NamedService& service = port.service;
        return service.replicas.size() + service.staying.size() > 1 &&
               (is_among(service.replicas) || is_among(service.staying));
    };
    for (const auto& port : roles->second.ports) {
        if (std::ranges::any_of(shared_.of(table_.shared, port), shares)) return true;
    }
    return std::ranges::any_of(roles->second.serves, [&](const std::string& project) {
        const auto runs = projects_.find(project);
        if (runs == projects_.end()) return false;
        const NamedProject& whole = *place_of_project(table_.projects, project);
        const auto shares_name = [&](const ServicePart& part) {
            return is_among(part.service.replicas) && is_served_by_others(part, whole);
        };
        return std::ranges::any_of(runs->second.services.of(whole.services, id.slot.job), serves) ||
               std::ranges::any_of(runs->second.parts.of(whole.parts, id.slot.job), shares_name);
    });
}

}  // namespace shoal::host
