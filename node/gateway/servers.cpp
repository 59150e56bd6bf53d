#include "node/gateway/servers.h"

#include "node/gateway/text.h"
#include "node/job/route_rules.h"
#include "placement/rules/canary.h"

#include <algorithm>
#include <cmath>
#include <optional>
#include <tuple>

namespace shoal::gateway {
namespace {

using Shares = std::map<std::string, double>;  // by the name of the server

std::string job_key(const std::string& name) {
    return "j" + hash_text(name, 8) + "s";
}

// The replicas of the least rank get the requests. As in the container network, those that only
// run are better than none: after a restart, an agent reports its replicas as starting.
auto serving_rank(const catalog::Candidate& one) {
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
    if (other == nullptr) return target;
    const auto route = std::ranges::find(other->routes, target.label, job::route_label);
    if (route == other->routes.end() || !route->is_proxied()) return target;
    target.port = job::route_port(*other, route->port).value_or(target.port);
    target.protocol = route->protocol;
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

Servers servers_of_target(const placement::View& view, const Target& target,
                          const AddressOf& address_of) {
    auto all = catalog::candidates_for(view, target.job);
    const bool needs_readiness = catalog::needs_readiness(view, target.job);
    drop_untried_versions(all);
    std::erase_if(all, [&](const auto& one) {
        return (needs_readiness && !one.is_healthy()) ||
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
                      .stands = !claim.on_trial};
        auto name = job_key(target.job) + std::to_string(server.slot);
        name.append(claim.canary ? "c_" : "_")
            .append(hash_text(
                server.address + (server.h2c ? "/" : " ") + std::to_string(claim.epoch), 8));
        out.emplace(std::move(name), std::move(server));
    }
    return out;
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

Servers weighted_servers(const placement::View& view, const std::vector<Target>& targets,
                         const AddressOf& address_of) {
    Servers out;
    Shares shares;
    for (const Target& target : targets) {
        const job::Spec* spec = view.spec(target.job);
        if (spec == nullptr) continue;
        auto servers = servers_of_target(view, target, address_of);
        shares.merge(divide_weight(*spec, servers, target.weight));
        out.merge(servers);
    }
    double largest = 0;
    for (const auto& [name, share] : shares) {
        largest = std::max(largest, share);
    }
    for (const auto& [name, share] : shares) {
        if (share == 0) continue;
        out.at(name).weight =
            static_cast<std::uint32_t>(std::max(1L, std::lround(256 * share / largest)));
    }
    return out;
}

}  // namespace

RouteServers servers_of(const placement::View& view, const Entry& entry,
                        const AddressOf& address_of) {
    RouteServers out;
    if (entry.route.is_proxied()) out.replicas = weighted_servers(view, entry.targets, address_of);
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
    Picks out;
    for (const auto& [name, server] : servers) {
        const auto [pick, is_new] = out.try_emplace(slot_key(name), name);
        if (!is_new && server.stands && !servers.at(pick->second).stands) pick->second = name;
    }
    return out;
}

Picks shard_picks(const Servers& servers) {
    std::vector<std::pair<std::uint64_t, std::string>> slots;
    for (const auto& [key, name] : sticky_picks(servers)) {
        if (servers.at(name).weight != 0) slots.emplace_back(hash_of(key), name);
    }
    Picks out;
    for (std::uint32_t bucket = 0; bucket < kShardBuckets && !slots.empty(); ++bucket) {
        const auto score = [&](const auto& slot) { return mix(slot.first ^ mix(bucket)); };
        out[std::to_string(bucket)] = std::ranges::max_element(slots, {}, score)->second;
    }
    return out;
}

Picks replica_picks(const Servers& servers, const std::string& job) {
    Picks out;
    for (const auto& [key, name] : sticky_picks(servers)) {
        const Server& server = servers.at(name);
        if (server.job == job && !server.canary) out[std::to_string(server.slot)] = server.address;
    }
    return out;
}

}  // namespace shoal::gateway
