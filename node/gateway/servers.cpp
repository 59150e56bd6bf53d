#include "node/gateway/servers.h"

#include "node/gateway/gaps.h"
#include "node/gateway/text.h"
#include "node/job/route_guards.h"
#include "node/job/route_rules.h"
#include "placement/rules/canary.h"

#include <algorithm>
#include <cmath>
#include <optional>
#include <tuple>

namespace shoal::gateway {
namespace {

using Shares = std::map<std::string, double>;  // by the name of the server
using ServingRank = std::tuple<bool, bool, catalog::Trust>;

struct JobServers {
    Servers servers{};
    ServingRank rank{};  // of each of them
    Shares shares{};
};

std::string job_key(const std::string& name) {
    return "j" + hash_text(name, 8) + "s";
}

// The replicas of the least rank get the requests. As in the container network, those that only
// run are better than none: after a restart, an agent reports its replicas as starting.
ServingRank serving_rank(const catalog::Candidate& one) {
    return std::tuple{!one.is_healthy(), one.claim->state == placement::ClaimState::Draining,
                      one.trust};
}

// The version of the job that a replica runs during a release or its rollback, unless that is the
// version in force.
const job::Spec* other_version_of(const placement::View& view, const placement::Claim& claim) {
    if (!view.is_outdated(claim)) return nullptr;
    if (view.is_fallback(claim)) return view.release(claim.slot.job).fallback.get();
    const job::Spec* wish = view.wish(claim.slot.job);
    return placement::is_of(claim, *wish) ? wish : nullptr;
}

// A release can move a route to another port or protocol. Each replica gets its own version's.
Target target_for(const placement::View& view, const placement::Claim& claim, Target target) {
    const job::Spec* other = other_version_of(view, claim);
    if (other == nullptr || !target.place) return target;
    const job::Route* route = job::covering_route(other->routes, *target.place);
    if (route == nullptr || !route->is_proxied()) return target;
    target.port = job::route_port(*other, route->port).value_or(target.port);
    target.protocol = route->protocol;
    target.replica_tls = route->replica_tls;
    return target;
}

// A node that cannot reach the healthy replicas must not expose a newer version that has none.
void drop_untried_versions(std::vector<catalog::Candidate>& all) {
    std::optional<std::uint64_t> newest;
    for (const auto& one : all) {
        if (one.is_healthy()) newest = std::max(newest.value_or(0), one.claim->template_gen);
    }
    if (!newest) return;
    std::erase_if(all, [&](const auto& one) { return one.claim->template_gen > *newest; });
}

JobServers servers_of_target(const placement::View& view, const Target& target,
                             const AddressOf& address_of) {
    auto all = catalog::candidates_for(view, target.job);
    const bool needs_readiness = catalog::needs_readiness(view, target.job);
    drop_untried_versions(all);
    std::erase_if(all, [&](const auto& one) {
        return one.is_untried || (needs_readiness && !one.is_healthy()) ||
               (target.only_fallback && !view.is_fallback(*one.claim)) ||
               address_of(one, target_for(view, *one.claim, target).port).empty();
    });
    if (all.empty()) return {};
    const auto best = serving_rank(*std::ranges::min_element(all, {}, serving_rank));
    Servers out;
    for (const auto& one : all) {
        if (serving_rank(one) != best) continue;
        const placement::Claim& claim = *one.claim;
        const Target own = target_for(view, claim, target);
        Server server{.job = target.job,
                      .slot = claim.slot.index,
                      .node = *one.node,
                      .address = address_of(one, own.port),
                      .h2c = own.protocol == job::RouteProtocol::H2c,
                      .canary = claim.canary,
                      .stands = !claim.on_trial,
                      .tls = own.replica_tls,
                      .is_stopping = claim.state == placement::ClaimState::Draining,
                      .is_fallback = view.is_fallback(claim),
                      .version = claim.template_gen};
        auto name = job_key(target.job) + std::to_string(server.slot);
        name.append(claim.canary ? "c_" : "_")
            .append(hash_text(server.address + (server.tls ? "s" : "") + (server.h2c ? "/" : " ") +
                                  std::to_string(claim.epoch),
                              8));
        out.emplace(std::move(name), std::move(server));
    }
    return {std::move(out), best};
}

// Divides `total` among the servers of one job.
Shares divide_weight(const job::Spec& spec, const Servers& servers, double total) {
    Shares out;
    double canaries = 0;
    double others = 0;
    for (const auto& [name, server] : servers) {
        const auto& overrides = spec.route_state.weights;
        const auto set = overrides.find(std::to_string(server.slot));
        out[name] = set == overrides.end() ? job::kDefaultWeight : set->second;
        (server.canary ? canaries : others) += out[name];
    }
    const double ratio = std::min(placement::canary_weight(spec), 99U) / 100.0;
    const bool is_split = ratio > 0 && canaries > 0 && others > 0;
    for (auto& [name, share] : out) {
        if (share == 0) continue;
        const double of_group = servers.at(name).canary ? ratio / canaries : (1 - ratio) / others;
        share *= total * (is_split ? of_group : 1 / (canaries + others));
    }
    return out;
}

void set_weights(const Shares& shares, Servers& out) {
    double largest = 0;
    for (const auto& [name, share] : shares) {
        largest = std::max(largest, share);
    }
    for (const auto& [name, share] : shares) {
        if (share == 0) continue;
        out.at(name).weight =
            static_cast<std::uint32_t>(std::max(1L, std::lround(256 * share / largest)));
    }
}

Servers weighted_servers(const placement::View& view, const std::vector<Target>& targets,
                         const AddressOf& address_of) {
    std::vector<JobServers> jobs;
    ServingRank best{true, true, catalog::Trust::None};
    for (const Target& target : targets) {
        const job::Spec* spec = view.spec(target.job);
        if (spec == nullptr) continue;
        JobServers& one = jobs.emplace_back(servers_of_target(view, target, address_of));
        one.shares = divide_weight(*spec, one.servers, target.weight);
        for (const auto& [name, share] : one.shares) {
            if (share != 0) best = std::min(best, one.rank);
            one.servers.at(name).is_vacated = share == 0 && spec->route_state.moves_sticky;
        }
    }
    Servers out;
    Shares shares;
    for (JobServers& one : jobs) {
        if (one.rank > best) continue;
        shares.merge(one.shares);
        out.merge(one.servers);
    }
    set_weights(shares, out);
    return out;
}

// Without a server, the versions in force count, so that an outage does not empty the cache.
std::set<std::string> versions_served(const placement::View& view, const Entry& entry,
                                      const Servers& servers) {
    std::set<std::string> out;
    for (const auto& [name, server] : servers) {
        if (server.weight != 0) out.insert(server.job + " " + std::to_string(server.version));
    }
    if (!out.empty()) return out;
    for (const Target& target : entry.targets) {
        out.insert(target.job + " " + std::to_string(view.spec(target.job)->template_gen));
    }
    return out;
}

// The server with the highest rank for each slot_key().
Picks best_of_slots(const Servers& servers, const auto& rank) {
    Picks out;
    for (const auto& [name, server] : servers) {
        auto& pick = out.try_emplace(slot_key(name), name).first->second;
        if (rank(server) > rank(servers.at(pick))) pick = name;
    }
    return out;
}

Picks slot_picks(const Servers& servers) {
    return best_of_slots(servers, [](const Server& one) {
        return std::pair{one.stands, one.version};
    });
}

}  // namespace

RouteServers servers_of(const placement::View& view, const Entry& entry,
                        const AddressOf& address_of) {
    RouteServers out;
    if (entry.route.is_proxied()) out.replicas = weighted_servers(view, entry.targets, address_of);
    if (entry.route.cache_ms != 0) out.cached_versions = versions_served(view, entry, out.replicas);
    for (const Target& target : entry.targets) {
        if (!entry.route.is_proxied() || !has_volume(view, target.job)) continue;
        out.has_volume = true;
        out.expects_replica = out.expects_replica || expects_replica(view, target.job);
    }
    const job::RouteAuth& auth = entry.route.auth;
    const job::Spec* asked = view.spec(auth.forward_job);
    if (asked == nullptr) return out;
    if (const auto port = job::route_port(*asked, auth.forward_port)) {
        out.forward =
            weighted_servers(view, {{.job = asked->name, .port = *port, .weight = 1}}, address_of);
    }
    return out;
}

std::string slot_key(const std::string& server) {
    return server.substr(0, server.find('_'));
}

std::string replica_of(const Entry& entry, const std::string& server) {
    for (const Target& target : entry.targets) {
        const auto prefix = job_key(target.job);
        if (!server.starts_with(prefix)) continue;
        const auto slot = parse_number(trim(slot_key(server).substr(prefix.size()), "c"));
        return slot && *slot < job::kReplicasMax ? target.job + "." + std::to_string(*slot)
                                                 : target.job;
    }
    return {};
}

Picks sticky_picks(const Servers& servers) {
    Picks out = slot_picks(servers);
    const auto newness = [](const Server& one) { return std::pair{one.version, !one.stands}; };
    for (const auto& [key, name] : best_of_slots(servers, newness)) {
        if (!servers.at(name).canary) out.try_emplace(key + "c", name);
    }
    std::erase_if(out, [&](const auto& pick) { return servers.at(pick.second).is_vacated; });
    return out;
}

Picks shard_picks(const Servers& servers) {
    struct Slot {
        std::uint64_t hash = 0;
        double weight = 0;
        std::string server{};
    };

    std::vector<Slot> slots;
    for (const auto& [key, name] : slot_picks(servers)) {
        const double weight = servers.at(name).weight;
        if (weight != 0) slots.push_back({hash_of(key), weight, name});
    }
    Picks out;
    for (std::uint32_t bucket = 0; bucket < kShardBuckets && !slots.empty(); ++bucket) {
        // This is weighted rendezvous hashing. With equal weights, the highest hash wins.
        const auto score = [&](const Slot& slot) {
            const auto hash = mix(slot.hash ^ mix(bucket));
            return std::log(static_cast<double>(hash | 1U) * 0x1p-64) / slot.weight;
        };
        out[std::to_string(bucket)] = std::ranges::max_element(slots, {}, score)->server;
    }
    return out;
}

Picks replica_picks(const Servers& servers, const std::string& job) {
    Picks out;
    for (const auto& [key, name] : slot_picks(servers)) {
        const Server& server = servers.at(name);
        if (server.job == job && !server.canary) out[std::to_string(server.slot)] = server.address;
    }
    return out;
}

}  // namespace shoal::gateway
