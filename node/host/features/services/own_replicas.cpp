#include "node/host/features/services/own_replicas.h"

#include "node/base/ascii.h"
#include "node/host/router/field_reader.h"
#include "node/job/templates.h"
#include "node/runtime/host_name.h"
#include "node/runtime/network_news.h"

#include <asio/ip/address_v4.hpp>

#include <algorithm>

namespace shoal::host {
namespace {

// The network knows of a new container first. After a start of the agent, only the log knows.
std::uint32_t own_container_address(const ClusterView& cluster, const NetworkNews* network,
                                    const placement::ContainerId& id) {
    if (network == nullptr || network->addresses.empty()) {
        return agent::container_address(cluster.store(), cluster.self(), cluster.self(), id);
    }
    const auto found = network->addresses.find(id);
    return found == network->addresses.end() ? 0 : found->second;
}

std::string own_host_name(const Node& node, const placement::Promise& promise) {
    const auto& cluster = node.member()->cluster();
    const job::Template& wanted = promise.spec.container;
    if (wanted.process.hostname.empty()) return hostname_of(promise.slot);
    job::Template filled{
        .labels = wanted.labels, .process = wanted.process, .templates = wanted.templates};
    job::fill_in_templates(filled, {.job = promise.slot.job,
                                    .global = promise.spec.global,
                                    .index = promise.slot.index,
                                    .epoch = promise.epoch,
                                    .node_id = to_hex(cluster.self()),
                                    .node_name = cluster.view().name_of(cluster.self()),
                                    .node_address = node.advertised().ip});
    return lower(filled.process.hostname);
}

bool routes_container_addresses(const Node& node) {
    const NetworkNews* network = node.member()->sight().network;
    const auto uses_tunnel = [](const auto& peer) { return peer.second.empty(); };
    return node.member()->cluster().view().members() == 1 ||
           (network != nullptr && network->tunnel != "off" &&
            std::ranges::all_of(network->detours, uses_tunnel));
}

// A canary has the host name of the replica beside which it runs, and that name leads to the
// latter.
void replace_host_name(const ReplicaHost& host, catalog::Registration& what) {
    const auto is_own = [&](const std::string& name) {
        return std::ranges::count(host.names, lower(name)) != 0;
    };
    if (is_own(what.address)) what.address = host.address;
    auto fields = stored_fields(what.eureka);
    if (!is_own(fields.value("hostName", ""))) return;
    fields["hostName"] = host.address;
    what.eureka = fields.dump();
}

}  // namespace

std::optional<placement::ContainerId> replica_at(const Node& node, const std::string& ip) {
    std::error_code failure;
    const auto address = asio::ip::make_address_v4(ip, failure);
    if (failure || address.is_loopback() || address.is_unspecified()) return std::nullopt;
    const auto& cluster = node.member()->cluster();
    const NetworkNews* network = node.member()->sight().network;
    for (const auto& [id, promise] : cluster.ledger().all()) {
        if (own_container_address(cluster, network, id) == address.to_uint()) return id;
    }
    return std::nullopt;
}

ReplicaHost replica_host(const Node& node, const placement::ContainerId& id) {
    const auto& cluster = node.member()->cluster();
    const auto* promise = cluster.ledger().find(id);
    const auto address = own_container_address(cluster, node.member()->sight().network, id);
    if (promise == nullptr || address == 0) return {};
    ReplicaHost out{asio::ip::address_v4{address}.to_string(), {own_host_name(node, *promise)}};
    const auto& domain = promise->spec.container.process.domainname;
    if (!domain.empty()) out.names.push_back(out.names.front() + "." + lower(domain));
    return out;
}

void bind_if_own(const Node& node, const placement::ContainerId& id, std::string_view api,
                 catalog::Registration& what) {
    const auto& cluster = node.member()->cluster();
    const auto claim = cluster.own_claim(id);
    if (!claim) return;
    const auto host = replica_host(node, id);
    const bool is_own = what.address == host.address ||
                        std::ranges::count(host.names, lower(what.address)) != 0 ||
                        (what.address == node.advertised().ip && publishes(*claim, what.port));
    if (!is_own) return;
    if (claim->canary && routes_container_addresses(node)) replace_host_name(host, what);
    catalog::bind_to(cluster.self(), *claim, api, what);
}

void bind_if_from_older_release(const Node& node, catalog::Registration& what) {
    if (what.address == node.advertised().ip) return;
    const auto& cluster = node.member()->cluster();
    for (const auto& [id, promise] : cluster.ledger().all()) {
        const auto& claims = cluster.view().claims_at(id.slot);
        const auto told = claims.find({cluster.self(), id.epoch});
        if (what.binding || told == claims.end() || told->second.started != WallTime{} ||
            told->second.state != placement::ClaimState::Healthy)
            continue;
        // The records of Nacos look like those of Consul, and their callers keep lists as long.
        bind_if_own(node, id, what.eureka.empty() ? "consul" : "eureka", what);
    }
}

}  // namespace shoal::host
