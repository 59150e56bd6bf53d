#include "node/compose/networks.h"

#include "node/compose/network_options.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

namespace shoal::compose {
namespace {

// The networks a service is in; one that names none is in the default network.
std::set<std::string> networks_of(const Value& service) {
    const auto& networks = at(service, "networks");
    std::set<std::string> out;
    for (const auto& item : networks.items)
        out.insert(item.text);
    for (const auto& member : networks.members)
        out.insert(member.key);
    if (out.empty()) out.insert("default");
    return out;
}

using Networks = std::set<std::string>;

bool share_any(const Networks& a, const Networks& b) {
    return std::any_of(a.begin(), a.end(), [&](const std::string& one) { return b.contains(one); });
}

// How many different sets of networks are compared, each with each. No real file has so many.
constexpr std::size_t kDistinctMax = 256;

bool joins_networks(const Service& service) {
    return job::network_mode(service.job.container.process) == job::NetworkMode::Own;
}

bool keeps_services_apart(const Project& project) {
    std::set<Networks> all;
    for (const auto& service : project.services) {
        if (!joins_networks(service) || !service.companion_of.empty()) continue;
        all.insert(networks_of(at(at(project.root, "services"), service.name)));
    }
    const auto is_kept_apart = [&](const Networks& own) {
        return std::any_of(all.begin(), all.end(),
                           [&](const Networks& other) { return !share_any(own, other); });
    };
    return all.size() > kDistinctMax || std::any_of(all.begin(), all.end(), is_kept_apart);
}

// What the network is called in the whole cluster; empty if no other project can name it.
std::string shared_name(const Value& root, const std::string& network) {
    const auto& declared = at(at(root, "networks"), network);
    const auto& external = at(declared, "external");
    for (const auto* from : {&declared, &external}) {
        if (const auto* name = from->find("name")) return name->text;
    }
    return external.is_truth(true) ? network : std::string{};
}

// A word that is not understood must not leave a way out, nor select another network.
void check_booleans(const Value& root, Problems& problems) {
    for (const auto& network : at(root, "networks").members) {
        for (const char* key : {"internal", "external"}) {
            const auto& said = at(network.value, key);
            if (!said.is_scalar() || !is_said(said) || is_empty_text(said)) continue;
            (void)read_truth(said, key, problems);
        }
    }
}

bool are_internal(const Value& root, const Networks& networks) {
    return std::all_of(networks.begin(), networks.end(), [&](const std::string& network) {
        return at(at(at(root, "networks"), network), "internal").is_truth(true);
    });
}

struct AliasHolder {
    Mark mark{};
    Networks with_alias{};
};

using AliasHolders = std::map<std::string, AliasHolder>;  // by the names of the services

// `networks` has those of each service.
std::optional<Problem> widened_alias(const std::string& alias, const AliasHolders& holders,
                                     const std::map<std::string, Networks>& networks) {
    for (const auto& [client, own] : networks) {
        const std::string* meant = nullptr;
        const std::string* added = nullptr;
        for (const auto& [name, holder] : holders) {
            if (share_any(own, holder.with_alias)) {
                meant = &name;
            } else if (share_any(own, networks.at(name))) {
                added = &name;
            }
        }
        if (meant == nullptr || added == nullptr || holders.contains(client)) continue;
        return Problem{holders.at(*added).mark,
                       "services." + *added + ": the alias " + shown(alias) +
                           " applies in all networks of this service, so it leads " +
                           shown(client) + " to " + shown(*meant) + " and to " + shown(*added) +
                           "; in Docker it leads only to the first; rename one of the aliases"};
    }
    return std::nullopt;
}

}  // namespace

void join_networks(Project& project, Problems& problems) {
    check_booleans(project.root, problems);
    judge_network_options(project, problems);
    const bool apart = keeps_services_apart(project);
    for (auto& service : project.services) {
        auto& naming = service.job.naming;
        const auto networks = networks_of(at(at(project.root, "services"), service.name));
        for (const auto& network : networks) {
            auto name = shared_name(project.root, network);
            if (name.empty() && apart && network != "default") name = project.name + "_" + network;
            if (!name.empty()) naming.networks.push_back(std::move(name));
        }
        if (!joins_networks(service)) continue;
        bind_ports(project, networks, service);
        naming.isolated = apart && !networks.contains("default");
        naming.internal = are_internal(project.root, networks);
    }
}

std::vector<Problem> widened_aliases(const Project& project) {
    std::map<std::string, Networks> networks;
    std::map<std::string, AliasHolders> aliases;
    for (const auto& service : project.services) {
        if (service.job.container.process.host_network || !service.companion_of.empty()) continue;
        const auto& keys = at(at(project.root, "services"), service.name);
        networks[service.name] = networks_of(keys);
        for (const auto& network : at(keys, "networks").members) {
            for (const auto& alias : at(network.value, "aliases").items) {
                auto& holder = aliases[alias.text][service.name];
                holder.mark = alias.mark;
                holder.with_alias.insert(network.key);
            }
        }
    }
    std::vector<Problem> out;
    for (const auto& [alias, holders] : aliases) {
        auto warning = holders.size() > 1 ? widened_alias(alias, holders, networks) : std::nullopt;
        if (!warning) continue;
        warning->file = project.files.at(static_cast<std::size_t>(warning->mark.file));
        out.push_back(std::move(*warning));
    }
    return out;
}

}  // namespace shoal::compose
