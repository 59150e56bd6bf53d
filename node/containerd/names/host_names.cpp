#include "node/containerd/names/host_names.h"

#include "node/base/ascii.h"
#include "node/containerd/names/declared_names.h"
#include "node/containerd/names/service_names.h"
#include "node/job/served_names.h"
#include "node/job/words.h"
#include "node/runtime/host_name.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

namespace shoal::host::ctrd {
namespace {

constexpr std::size_t kNamedCallersMax =
    1024;  // of one project: every look-up reads the whole file

// A project's list has "db", and a network's "shop/db".
std::string job_of(const NamedProject& project, const NamedService& service) {
    return project.name.starts_with('~') ? service.name : project.name + "/" + service.name;
}

// Swarm calls a service "shop_db".
std::string swarm_name_of(const NamedProject& project, const NamedService& service) {
    auto name = job_of(project, service);
    std::ranges::replace(name, '/', '_');
    return name;
}

// A slot is called "0.db.shop".
std::string project_of_slot(const NamedService& slot) {
    return slot.name.substr(slot.name.rfind('.') + 1);
}

// Whether the slot is of a job whose name begins with `prefix`, which is empty or "PROJECT/".
bool is_slot_within(const NamedService& slot, const std::string& prefix) {
    return prefix.empty() || project_of_slot(slot) + "/" == prefix;
}

// A host name from a template follows the built-in aliases, of which slot 0 has one more.
bool has_templated_name(const NamedService& slot) {
    return slot.aliases.size() > (slot.name.starts_with("0.") ? 3U : 2U);
}

class NameList {
public:
    NameList(const placement::ContainerId& asker, const LocalAddresses& addresses)
        : asker_(asker), addresses_(addresses), own_(addresses.of_container(asker)) {}

    void add_links(const NamedProject& project) {
        const auto links = project.links.find(asker_.slot.job);
        if (links == project.links.end()) return;
        for (const auto& [alias, name] : links->second) {
            const auto service = std::ranges::find(project.services, name, &NamedService::name);
            if (service != project.services.end()) add(alias, project, *service);
        }
    }

    // Adds the names of the jobs that begin with `prefix`, which is empty or "PROJECT/".
    void add_jobs(const std::vector<const NamedProject*>& projects, const std::string& prefix) {
        const auto prefix_in = [&](const NamedProject* project) {
            return project->name.starts_with('~') ? prefix : std::string{};
        };
        for (const auto* project : projects) {
            add_declared(*project, prefix_in(project));
        }
        for (const auto* project : projects) {
            add_services(*project, prefix_in(project));
        }
        for (const auto* project : projects) {
            add_templated_names(*project, prefix_in(project));
        }
        for (const auto* project : projects) {
            add_slots(*project, prefix_in(project));
            add_swarm_names(*project, prefix_in(project));
        }
    }

    // /etc/hosts precedes DNS, so other projects also get none of the names that DNS answers.
    void add_other_projects(const std::vector<const NamedProject*>& networks) {
        for (const auto& [name, records] : out_.tasks) {
            taken_.insert(name);
        }
        taken_.insert(out_.reserved.begin(), out_.reserved.end());
        const auto own = taken_;
        for (const auto* network : networks) {
            note_derived_names(*network);
        }
        add_jobs(networks, "");
        const auto shadows = [&](const std::string& written) {
            const auto name = lower(written);
            return !own.contains(name) &&
                   (name.ends_with(job::kDefaultHostSuffix) || name.ends_with(".service.consul"));
        };
        for (auto* list : {&out_.services, &out_.round_robin}) {
            std::erase_if(*list, [&](const auto& one) { return shadows(one.name); });
        }
        std::erase_if(out_.tasks, [&](const auto& one) { return shadows(one.first); });
        std::erase_if(out_.reserved, shadows);
    }

    [[nodiscard]] HostNames take() { return std::move(out_); }

private:
    // A proxy that serves two projects must find each by the names that contain the project.
    void note_derived_names(const NamedProject& network) {
        for (const auto& service : network.services) {
            derived_.emplace(swarm_name_of(network, service), job::project_of(service.name));
        }
        for (const auto& slot : network.slots) {
            derived_.emplace(slot.name, project_of_slot(slot));
            const auto count = slot.aliases.size() - (has_templated_name(slot) ? 1 : 0);
            for (std::size_t i = 0; i < count; ++i) {
                derived_.emplace(slot.aliases[i], project_of_slot(slot));
            }
        }
    }

    [[nodiscard]] bool may_have(std::string_view project, const std::string& name) const {
        const auto owner = derived_.find(lower(name));
        return owner == derived_.end() || owner->second == project;
    }

    // The names in `services` of those jobs whose own names begin with `prefix`.
    void add_declared(const NamedProject& project, const std::string& prefix) {
        DeclaredNames names{{asker_, addresses_, project.name}, taken_, out_};
        for (const auto& [service, parts] : parts_by_name(project)) {
            const auto& name = parts.front()->service.name;
            if (!may_have(job::project_of(name), parts.front()->declared.name)) continue;
            if (name.starts_with(prefix)) names.add(service, parts);
        }
    }

    // Their own names, then their aliases.
    void add_services(const NamedProject& project, const std::string& prefix) {
        for (const auto& service : project.services) {
            if (service.name.starts_with(prefix)) add(service.name, project, service);
        }
        const auto by_alias = services_by_alias(project);
        for (const auto& service : project.services) {
            if (!service.name.starts_with(prefix)) continue;
            for (const auto& alias : service.aliases) {
                if (!may_have(job::project_of(service.name), alias)) continue;
                add_alias(alias, project, by_alias.at(shared_alias_name(service.name, alias)));
            }
        }
    }

    void add_swarm_names(const NamedProject& project, const std::string& prefix) {
        for (const auto& service : project.services) {
            if (!service.name.starts_with(prefix)) continue;
            add(swarm_name_of(project, service), project, service);
        }
    }

    void add_templated_names(const NamedProject& project, const std::string& prefix) {
        for (const auto& slot : project.slots) {
            if (!is_slot_within(slot, prefix) || !has_templated_name(slot)) continue;
            const auto& name = slot.aliases.back();
            if (may_have(project_of_slot(slot), name)) add(name, address_of(project, slot));
        }
    }

    void add_slots(const NamedProject& project, const std::string& prefix) {
        for (const auto& slot : project.slots) {
            if (!is_slot_within(slot, prefix)) continue;
            const auto address = address_of(project, slot);
            add(slot.name, address);
            for (const auto& alias : slot.aliases) {
                if (may_have(project_of_slot(slot), alias)) add(alias, address);
            }
        }
    }

    [[nodiscard]] std::optional<network::Ipv4> address_of(const NamedProject& project,
                                                          const NamedService& slot) const {
        const bool is_own = !slot.aliases.empty() && slot.aliases.front() == own_name_;
        return is_own ? own_ : addresses_.of_service(project.name, slot.name);
    }

    void add_alias(const std::string& alias, const NamedProject& project,
                   const std::set<const NamedService*>& services) {
        const NamedService& first = **services.begin();
        if (services.size() == 1) return add(alias, project, first);
        const auto shared = shared_alias_name(first.name, alias);
        if (!add(alias, addresses_.of_service(project.name, shared))) return;
        for (const auto* service : services) {
            add_tasks(alias, *service);
        }
    }

    void add(const std::string& name, const NamedProject& project, const NamedService& service) {
        const bool is_own = service.is_single && job_of(project, service) == asker_.slot.job;
        if (!add(name, is_own ? own_ : addresses_.of_service(project.name, service.name))) return;
        add_tasks(name, service);
        if (service.round_robin && !is_own) resolve_last_to(service.replicas);
    }

    // Moves the name that was added last from /etc/hosts to DNS. It keeps its virtual address if a
    // replica cannot be reached at one of its own, as without the tunnel, or if there is none.
    void resolve_last_to(const std::vector<ServedReplica>& replicas) {
        std::vector<std::string> list;
        add_addresses(replicas, list);
        if (list.empty() || list.size() < replicas.size()) return;
        out_.tasks[lower(out_.services.back().name)].addresses = std::move(list);
        out_.round_robin.push_back(std::move(out_.services.back()));
        out_.services.pop_back();
    }

    // Returns false if the name is left out. Look-ups of host names ignore upper and lower case.
    bool add(const std::string& name, std::optional<network::Ipv4> address) {
        if (!address || !job::is_host_name(name) || !taken_.insert(lower(name)).second) {
            return false;
        }
        out_.services.push_back({name, *address});
        return true;
    }

    void add_tasks(const std::string& name, const NamedService& service) {
        auto& list = out_.tasks["tasks." + lower(name)].addresses;
        add_addresses(service.replicas, list);
        if (!service.needs_readiness) add_addresses(service.staying, list);
    }

    void add_addresses(const std::vector<ServedReplica>& replicas,
                       std::vector<std::string>& list) const {
        for (const ServedReplica& one : replicas) {
            const auto address =
                one.here ? addresses_.of_container(one.container) : network::Ipv4{one.own_address};
            if (address && !address->is_any()) list.push_back(to_string(*address));
        }
    }

    const placement::ContainerId& asker_;
    const LocalAddresses& addresses_;
    std::optional<network::Ipv4> own_;
    std::string own_name_ = hostname_of(asker_.slot);
    std::set<std::string> taken_{"localhost"};
    std::map<std::string, std::string> derived_;  // a name such as "shop_db", and its project
    HostNames out_;
};

}  // namespace

std::vector<const NamedProject*> projects_with(const ServiceTable& table, const std::string& job) {
    std::vector<const NamedProject*> out;
    for (const auto& project : table.projects) {
        const bool is_in =
            std::any_of(project.containers.begin(), project.containers.end(),
                        [&](const placement::ContainerId& id) { return id.slot.job == job; });
        if (is_in) out.insert(project.name.starts_with('~') ? out.end() : out.begin(), &project);
    }
    return out;
}

HostNames host_names(const ServiceTable& table, const placement::ContainerId& asker,
                     const LocalAddresses& addresses) {
    auto projects = projects_with(table, asker.slot.job);
    NameList names{asker, addresses};
    for (const auto* project : projects) {
        names.add_links(*project);
    }
    // Siblings come first: a name of theirs is never somebody else's.
    names.add_jobs(projects, std::string{job::project_of(asker.slot.job)} + "/");
    std::erase_if(projects, [](const auto* project) { return !project->name.starts_with('~'); });
    if (!projects.empty()) names.add_other_projects(projects);
    return names.take();
}

// Names for the addresses that callers come from. They are made from the addresses, since the name
// of a node may be that of a service or of another node. MariaDB does not accept a name that begins
// like an address.
std::vector<network::HostName> caller_names(const ServiceTable& table, const std::string& job,
                                            network::Ipv4 gateway) {
    std::vector<network::HostName> out{{"host.shoal.internal", gateway}};
    std::set<network::Ipv4> known{gateway};
    const auto add = [&](const char* kind, network::Ipv4 address) {
        std::string name = kind + to_string(address);
        std::replace(name.begin(), name.end(), '.', '-');
        if (known.insert(address).second) out.push_back({name + ".shoal.internal", address});
    };
    if (const auto self = network::parse_ipv4(table.self)) add("node-", *self);
    for (const network::Ipv4 node : members_of(table)) {
        add("node-", node);
    }
    for (const auto& peer : table.peers) {
        add("node-", subnet_of(peer.claim).gateway());
    }
    for (const auto* project : projects_with(table, job)) {
        for (std::size_t i = 0; i < std::min(project->addresses.size(), kNamedCallersMax); ++i) {
            add("container-", {project->addresses[i]});
        }
    }
    return out;
}

}  // namespace shoal::host::ctrd
