#include "node/host/features/gateway/snapshot.h"

#include "node/host/core/service_watch.h"
#include "node/host/features/gateway/stored.h"
#include "node/job/cidr.h"
#include "node/job/route_rules.h"
#include "node/runtime/served_replicas.h"
#include "placement/rules/defaults/restrictions.h"

#include <asio/ip/address_v4.hpp>

namespace shoal::host::gateway {
namespace {

// Finds the address at which this node reaches a replica: that of its container if the tunnel leads
// there, and else a port of its node.
class ReplicaAddresses {
public:
    explicit ReplicaAddresses(const Member& member)
        : sources_(service_sources(member.cluster())),
          replicas_(sources_),
          network_(member.sight().network) {}

    std::string operator()(const catalog::Candidate& replica, std::uint16_t port) const {
        const auto ip = node_address(*replica.node);
        if (ip.empty()) return {};
        if (sources_.view.spec(replica.claim->slot.job)->container.process.host_network) {
            return to_string(Endpoint{ip, port});
        }
        if (const auto own = container_address(replica); own != 0) {
            return to_string(Endpoint{asio::ip::address_v4{own}.to_string(), port});
        }
        if (!offers_fallback_ports(*replica.node)) return {};
        for (const auto& served : single_served_ports(*replica.claim)) {
            if (served.port == job::PlainPort{port})
                return to_string(Endpoint{ip, served.host_port});
        }
        return {};
    }

private:
    // After a restart of the agent, the rules lead these ports into the tunnel until the network
    // has reported the addresses.
    [[nodiscard]] bool offers_fallback_ports(const NodeId& node) const {
        const auto& view = sources_.view;
        if (network_ == nullptr && sources_.subnets.contains(view.self)) return true;
        return node == view.self ? network_ == nullptr : !placement::needs_tunnel(view, node);
    }

    // Another node names its own address, so it is checked before HAProxy gets it.
    [[nodiscard]] std::string node_address(const NodeId& node) const {
        const auto known = sources_.addresses.find(node);
        auto ip = known == sources_.addresses.end() ? std::string{} : known->second;
        if (node == sources_.view.self) ip = sources_.self;
        return ip.find('/') == std::string::npos && job::parse_cidr(ip) ? ip : std::string{};
    }

    [[nodiscard]] std::uint32_t container_address(const catalog::Candidate& replica) const {
        if (network_ == nullptr) return 0;
        if (*replica.node == sources_.view.self) {
            const auto own = network_->addresses.find({replica.claim->slot, replica.claim->epoch});
            return own == network_->addresses.end() ? 0 : own->second;
        }
        const auto detour = network_->detours.find(*replica.node);
        const bool has_tunnel = detour != network_->detours.end() && detour->second.empty();
        return has_tunnel ? replicas_.replica_of(replica).own_address : 0;
    }

    ServiceSources sources_;
    ServedReplicas replicas_;
    const NetworkNews* network_;
};

std::optional<Result<std::string>> auth_secret_of(const ClusterView& cluster,
                                                  const shoal::gateway::Entry& entry) {
    const job::RouteAuth& auth = entry.route.auth;
    const auto name = auth.basic + auth.bearer + auth.jwt_keys;  // At most one is set.
    if (name.empty()) return std::nullopt;
    if (!job::is_key_url(name)) return read_route_secret(cluster, entry.auth.job, name);
    auto set = read_key_set(cluster, name);
    if (!set.body.empty()) return std::move(set.body);
    return fail(Errc::Unavailable, set.error.empty() ? "the key set is being fetched"
                                                     : "cannot fetch the key set: " + set.error);
}

Result<std::string> stored_pem(const ClusterView& cluster, const std::string& host,
                               const shoal::gateway::WantedCertificate& wanted) {
    if (wanted.source == job::RouteTls::Auto) {
        return read_own_secret(cluster, kCertificateSecretPrefix + host).value;
    }
    auto chain = read_route_secret(cluster, wanted.job, wanted.cert);
    if (!chain || wanted.key == wanted.cert) return chain;
    auto key = read_route_secret(cluster, wanted.job, wanted.key);
    return key ? *chain + "\n" + *key : key;
}

}  // namespace

Snapshot take_snapshot(const Member& member) {
    const ClusterView& cluster = member.cluster();
    Snapshot out{.now = member.clock().wall()};
    auto& wanted = out.wanted;
    wanted.settings = read_settings(cluster);
    wanted.table = shoal::gateway::make_table({cluster.view(), wanted.settings});
    wanted.maintenance = read_entries(cluster, kMaintenancePrefix);
    const ReplicaAddresses addresses{member};
    for (const auto& [key, entry] : wanted.table.entries) {
        wanted.servers[entry.id] = servers_of(cluster.view(), entry, std::cref(addresses));
        if (auto secret = auth_secret_of(cluster, entry))
            out.auth_secrets.emplace(entry.id, *secret);
    }
    out.outdated_at = {out.now.ms + 3'600'000};
    for (const auto& [range, end] : read_blocks(cluster)) {
        if (!is_in_force(end, out.now)) continue;
        wanted.blocks.insert(range);
        if (end.ms != 0) out.outdated_at = std::min(out.outdated_at, end);
    }
    out.certificates = wanted_certificates(wanted.table);
    for (const auto& [host, certificate] : out.certificates) {
        if (certificate.source == job::RouteTls::Internal) continue;
        out.pems.emplace(host, stored_pem(cluster, host, certificate));
    }
    out.ca = read_own_secret(cluster, kCaSecret).value;
    out.account_key = read_own_secret(cluster, kAccountSecret).value;
    return out;
}

}  // namespace shoal::host::gateway
