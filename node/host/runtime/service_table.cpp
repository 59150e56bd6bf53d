#include "node/host/runtime/service_table.h"

#include "node/host/runtime/served_replicas.h"
#include "node/host/runtime/shared_ports.h"

#include <algorithm>
#include <map>
#include <set>
#include <string_view>
#include <utility>

namespace shoal::host {
namespace {

using job::project_of;
using job::service_of;

// What the default network of a project is called behind the project's name.
constexpr std::string_view kWhole = "_default";

using ContainersByName = std::map<std::string, std::set<placement::ContainerId>>;

class Derivation {
public:
    explicit Derivation(const ServiceSources& from)
        : from_(from), view_(from.view), replicas_(from) {}

    [[nodiscard]] ServiceTable table() const {
        ServiceTable out{.self = from_.self, .shared = shared_ports(from_, replicas_)};
        ContainersByName networks;
        ContainersByName projects;
        for (const auto& id : from_.promised) {
            const auto naming = naming_of(id);
            if (naming.internal) out.internal.push_back(id);
            const std::string project{project_of(id.slot.job)};
            if (project.empty()) continue;
            for (const auto& network : naming.networks) {
                networks[network].insert(id);
            }
            if (naming.isolated) {
                // A container of no project at all would reach those of all jobs without one.
                if (naming.networks.empty()) networks[id.slot.job].insert(id);
                continue;
            }
            projects[project].insert(id);
            // Others may have named the whole project.
            const auto whole = project + std::string{kWhole};
            if (view_.networks.contains(whole)) networks[whole].insert(id);
        }
        add_projects(networks, projects, out);
        add_nodes(out);
        add_guarded(out);
        return out;
    }

private:
    // A container stays where it was while it ends after its job.
    [[nodiscard]] job::Naming naming_of(const placement::ContainerId& id) const {
        if (const auto* spec = view_.spec(id.slot.job)) return spec->naming;
        const auto* promise = from_.ledger == nullptr ? nullptr : from_.ledger->find(id);
        return promise == nullptr ? job::Naming{} : promise->spec.naming;
    }

    void add_projects(const ContainersByName& networks, const ContainersByName& projects,
                      ServiceTable& out) const {
        for (const auto& [name, ids] : networks) {
            out.projects.push_back({.name = "~" + name, .containers = {ids.begin(), ids.end()}});
            fill(out.projects.back(), jobs_in(name));
        }
        for (const auto& [name, ids] : projects) {
            out.projects.push_back({.name = name, .containers = {ids.begin(), ids.end()}});
            fill(out.projects.back(), siblings_in(name));
        }
    }

    [[nodiscard]] std::set<std::string> siblings_in(const std::string& project) const {
        std::set<std::string> out;
        const std::string prefix = project + "/";
        for (auto at = view_.jobs.lower_bound(prefix);
             at != view_.jobs.end() && at->first.starts_with(prefix); ++at) {
            if (at->second.spec && !at->second.spec->naming.isolated) out.insert(at->first);
        }
        return out;
    }

    [[nodiscard]] std::set<std::string> jobs_in(const std::string& network) const {
        std::set<std::string> out;
        if (network.ends_with(kWhole))
            out = siblings_in(network.substr(0, network.size() - kWhole.size()));
        if (const auto named = view_.networks.find(network); named != view_.networks.end()) {
            out.insert(named->second.begin(), named->second.end());
        }
        return out;
    }

    // In a network, services of several projects meet: there each is named as its job is.
    void fill(NamedProject& project, const std::set<std::string>& jobs) const {
        const bool is_network = project.name.starts_with('~');
        const auto name_of = [&](const std::string& job) {
            return is_network ? job : std::string{service_of(job)};
        };
        for (const auto& job : jobs) {
            const auto& spec = *view_.spec(job);
            NamedService service{.name = name_of(job), .aliases = spec.naming.aliases};
            if (is_network) service.aliases.emplace(service.aliases.begin(), service_of(job));
            replicas_.add(replicas_.candidates(job), service);
            project.services.push_back(std::move(service));
            replicas_.add_slots(spec, project.slots);
            replicas_.add_addresses(job, project.addresses);
        }
        for (const auto& id : project.containers) {
            const auto naming = naming_of(id);
            for (const auto& [name, job] : naming.links) {
                if (jobs.contains(job)) project.links[id.slot.job][name] = name_of(job);
            }
        }
    }

    void add_nodes(ServiceTable& out) const {
        std::set<std::string> members;
        for (const auto& [node, address] : from_.addresses) {
            members.insert(address);
            if (!replicas_.owners().contains(node)) continue;
            out.peers.push_back({node, address, from_.subnets.at(node),
                                 catalog::trust_in(view_, node) == catalog::Trust::None});
        }
        out.members.assign(members.begin(), members.end());
        if (!agent::has_lost_subnet(view_, from_.subnets)) return;
        for (const auto& entry : from_.subnets) {
            out.to_avoid.push_back(entry.second);
        }
    }

    // Where one job of a project is kept apart, so are the others from it.
    void add_guarded(ServiceTable& out) const {
        std::set<std::string_view> divided;
        for (const auto& [name, job] : view_.jobs) {
            if (job.spec && (job.spec->naming.isolated || job.spec->naming.internal)) {
                divided.insert(project_of(name));
            }
        }
        for (const auto& entry : view_.jobs) {
            if (!divided.contains(project_of(entry.first))) continue;
            for (const auto& one : replicas_.candidates(entry.first)) {
                const auto& published = one.claim->host_ports;
                std::erase_if(out.guarded.emplace_back(replicas_.replica_of(one)).ports,
                              [&](const auto& port) {
                                  return std::count(published.begin(), published.end(),
                                                    port.host_port) > 0;
                              });
            }
        }
    }

    const ServiceSources& from_;
    const placement::View& view_;
    ServedReplicas replicas_;
};

}  // namespace

ServiceTable make_service_table(const ServiceSources& sources) {
    return Derivation{sources}.table();
}

bool has_successors(const ServiceTable& table, const placement::ContainerId& id) {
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
    if (std::any_of(table.shared.begin(), table.shared.end(), shares)) return true;
    return std::any_of(table.projects.begin(), table.projects.end(), [&](const auto& project) {
        return std::any_of(project.services.begin(), project.services.end(), serves);
    });
}

}  // namespace shoal::host
