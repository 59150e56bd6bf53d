#include "node/compat/dns/names.h"

#include "node/agent/facts.h"
#include "node/base/ascii.h"
#include "node/host/core/network_views.h"
#include "node/host/core/node_names.h"
#include "node/host/features/services/known_services.h"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <chrono>
#include <functional>
#include <utility>

namespace shoal::host {
namespace {

constexpr std::chrono::milliseconds kPause{100};  // changes often come together
constexpr std::chrono::seconds kAnyway{30};

// The key of the part with the nodes. It comes first, see ZoneIndex::find().
constexpr const char* kNodesPart = "";

catalog::Zone zone_of_job(const catalog::ZoneOptions& options, const catalog::Sources& sources,
                          const std::string& job, const catalog::SelfRegistered& registered) {
    const auto* spec = sources.view.spec(job);
    if (spec == nullptr) return {};
    auto service = catalog::service_of(sources, *spec);
    if (!catalog::is_listed(*spec, service)) return {};
    if (const auto own = registered.find(job); own != registered.end()) {
        service.self_registered = own->second;
    }
    return catalog::zone_of_services(options, {&service, 1});
}

Result<void> listen_for_names(const Endpoint& at, const Node& node, const NameServer& names) {
    auto upstream = dns::servers_in(names.resolv, at);
    std::erase(upstream, Endpoint{node.advertised().ip, at.port});  // itself
    const bool restricted = node.options().restrict_dns_forwarding;
    const auto bound = names.server.listen(at, upstream, restricted);
    if (!bound) return fail(bound.error());
    spdlog::info("dns answers at {} for {}", to_string(*bound), node.options().domain);
    return {};
}

}  // namespace

const Face kDnsFace{.name = "dns", .port = 53, .listen = listen_for_names};

Names::Names(asio::io_context& loop, Node& node, dns::Server& server)
    : node_(node),
      server_(server),
      pause_(loop),
      options_{.domain = node.options().domain, .plain_name = plain_name},
      reader_(loop, "reading the registered names") {
    server_.show(begin_zone({}));
    begin_update();
}

Names::Nodes Names::nodes_of(const ClusterView& cluster) {
    Nodes out;
    for (const auto& member : cluster.membership().members()) {
        if (member.standing == Standing::Left) continue;
        out[member.claim.about] = {display_name(cluster, member.claim.about),
                                   member.claim.endpoint.ip};
    }
    for (const auto& [node, peer] : cluster.view().peers) {
        out[node].standing = peer.standing;
        out[node].announced = peer.announced;
    }
    for (const auto& [node, facts] : cluster.view().facts) {
        out[node].departure = facts.availability.departure;
    }
    return out;
}

// Adds the jobs and the registrations of a node that has changed.
void Names::add_node(const ClusterView& cluster, const Nodes::value_type& node, Update& update) {
    update.parts.insert(kNodesPart);
    registered_.node_name_changed(node.second.name);
    add_registration_ids(cluster, node.first, update.ids);
    const auto* log = cluster.store().log(node.first);
    if (log == nullptr) return;
    for (auto at = log->records().lower_bound(std::string{agent::kClaimPrefix});
         at != log->records().end() && at->first.starts_with(agent::kClaimPrefix); ++at) {
        if (const auto key = placement::parse_claim_key(at->first))
            update.parts.insert(key->slot.job);
    }
}

void Names::find_changes(const ClusterView& cluster, Update& update) {
    const auto& view = cluster.view();
    auto nodes = nodes_of(cluster);
    unreached_ = unreached_nodes(node_.member()->sight());
    for (const auto& [node, address] : unreached_) {
        nodes[node].is_reached = false;
    }
    if (!view.changed_jobs.read(jobs_read_, update.parts) || nodes[view.self] != nodes_[view.self])
        registered_as_of_ = 0;
    update.is_whole =
        !add_changed_registration_ids(cluster, node_.changes(), registered_as_of_, update.ids);
    if (update.is_whole) {
        registered_ = {};
        self_registered_.clear();
        for (const auto& [name, job] : view.jobs) {
            update.parts.insert(name);
        }
    }
    for (const auto& job : update.parts) {
        registered_.job_changed(view, job);
    }
    if (nodes == nodes_) return;
    const auto add_changed = [&](const Nodes& these, const Nodes& others) {
        for (const auto& node : these) {
            const auto other = others.find(node.first);
            if (other == others.end() || *other != node) add_node(cluster, node, update);
        }
    };
    add_changed(nodes_, nodes);
    add_changed(nodes, nodes_);
    set_nodes(std::move(nodes));
}

void Names::begin_update() {
    Update update{.seen = node_.changes().last(service_prefixes())};
    if (node_.member() == nullptr) return finish_update(std::move(update));
    const auto& cluster = node_.member()->cluster();
    find_changes(cluster, update);
    registered_.registrations_changed(cluster, update.ids);
    auto stale = registered_.take_stale();
    update.parts.insert(stale.parts.begin(), stale.parts.end());
    for (const auto& part : stale.parts) {
        self_registered_.erase(part);
    }
    if (stale.facts.empty()) return finish_update(std::move(update));
    reader_.read(
        cluster, std::move(stale.facts),
        std::bind_front(RegisteredNames::compute, options_, unreached_),
        [this, update = std::move(update)](Result<RegisteredNames::Computed> registered) mutable {
            if (registered) {
                update.registered = std::move(*registered);
                return finish_update(std::move(update));
            }
            set_nodes({});  // The next update is a whole one.
            pause_.set_in(kPause, [this] { begin_update(); });
        });
}

void Names::finish_update(Update update) {
    const auto seen = update.seen;
    if (const auto* member = node_.member()) {
        show(member->cluster().view(), std::move(update));
    } else {
        set_nodes({});
        server_.show(begin_zone({}));
    }
    pause_.set_in(kPause, [this, seen] {
        node_.changes().await(service_prefixes(), seen, kAnyway, [weak = std::weak_ptr{alive_}] {
            if (const auto self = weak.lock()) (*self)->begin_update();
        });
    });
}

void Names::show(const placement::View& view, Update update) {
    self_registered_.merge(update.registered.by_job);
    dns::Server::Parts parts = std::move(update.registered.zones);
    if (update.parts.contains(kNodesPart)) parts[kNodesPart] = catalog::zone_of_nodes(options_);
    const catalog::Sources sources{.view = view, .addresses = addresses_, .unreached = unreached_};
    // A part of registered services that has none left is no job either, and so becomes empty.
    for (const auto& key : update.parts) {
        if (!parts.contains(key))
            parts[key] = zone_of_job(options_, sources, key, self_registered_);
    }
    if (!update.is_whole) return server_.change(std::move(parts));
    auto whole = begin_zone(view.self);
    for (auto& [key, part] : parts) {
        whole.zone.replace(key, std::move(part));
    }
    server_.show(std::move(whole));
}

dns::Known Names::begin_zone(const NodeId& self) const {
    dns::Known out{.domain = options_.domain, .has_cluster = !addresses_.empty()};
    if (nodes_.contains(self)) out.node = lower(nodes_.at(self).name);
    out.zone.replace(kNodesPart, catalog::zone_of_nodes(options_));
    return out;
}

void Names::set_nodes(Nodes nodes) {
    nodes_ = std::move(nodes);
    addresses_.clear();
    options_.nodes.clear();
    for (const auto& [node, state] : nodes_) {
        if (!state.address.empty())
            addresses_[node] = options_.nodes[lower(state.name)] = state.address;
    }
}

}  // namespace shoal::host
