#include "node/host/faces/dns/names.h"

#include "node/agent/all_logs.h"
#include "node/base/ascii.h"
#include "node/host/core/node_names.h"
#include "node/host/features/services/known_services.h"
#include "node/host/sys/address.h"

#include <spdlog/spdlog.h>

#include <chrono>
#include <utility>

namespace shoal::host {
namespace {

constexpr std::chrono::milliseconds kPause{100};  // changes often come together
constexpr std::chrono::seconds kAnyway{30};

// The keys of the parts that belong to no job. The nodes come first, see ZoneIndex::find().
constexpr const char* kNodesPart = "";
constexpr const char* kRegisteredPart = " registered";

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
    if (const auto address = to_address(at.ip); !restricted && address && !is_private(*address)) {
        spdlog::warn(
            "the DNS API at {} forwards queries for any client; if the internet can reach it, set "
            "--restrict-dns-forwarding",
            to_string(*bound));
    }
    return {};
}

}  // namespace

const Face kDnsFace{.name = "dns", .port = 53, .listen = listen_for_names};

Names::Names(asio::io_context& loop, Node& node, dns::Server& server)
    : node_(node),
      server_(server),
      pause_(loop),
      options_{.domain = node.options().domain, .plain_name = plain_name} {
    update_and_wait();
}

Names::Nodes Names::nodes_of(const ClusterView& cluster) {
    Nodes out{.self = cluster.self()};
    for (const auto& member : cluster.membership().members()) {
        if (member.standing == Standing::Left) continue;
        out.addresses[member.claim.about] = member.claim.endpoint.ip;
        out.names[member.claim.about] = display_name(cluster, member.claim.about);
    }
    for (const auto& [node, peer] : cluster.view().peers) {
        out.standings[node] = peer.standing;
    }
    return out;
}

void Names::update_and_wait() {
    if (const auto* member = node_.member()) {
        update(member->cluster());
    } else {
        nodes_ = {};
        server_.show(begin_zone());
    }
    const auto seen = node_.changes().last(service_prefixes());
    pause_.set_in(kPause, [this, seen] {
        node_.changes().await(service_prefixes(), seen, kAnyway, [weak = std::weak_ptr{alive_}] {
            if (const auto self = weak.lock()) (*self)->update_and_wait();
        });
    });
}

void Names::update(const ClusterView& cluster) {
    const auto& view = cluster.view();
    std::set<std::string> jobs;
    const bool knows_changes = view.changed_jobs.read(jobs_read_, jobs);
    auto nodes = nodes_of(cluster);
    const bool is_whole = !knows_changes || nodes != nodes_;
    nodes_ = std::move(nodes);
    dns::Known whole;
    if (is_whole) {
        whole = begin_zone();
        for (const auto& [name, job] : view.jobs) {
            jobs.insert(name);
        }
    }
    const catalog::Sources sources{view, nodes_.addresses};
    dns::Server::Parts parts;
    // A job hides what is registered under its name.
    const auto as_of =
        node_.changes().last({std::string{agent::kServicePrefix}, std::string{agent::kJobPrefix}});
    if (std::exchange(registered_as_of_, as_of) != as_of || is_whole) {
        parts[kRegisteredPart] = read_registrations(cluster, jobs);
    }
    for (const auto& job : jobs) {
        parts[job] = zone_of_job(options_, sources, job, self_registered_);
    }
    if (!is_whole) return server_.change(std::move(parts));
    for (auto& [key, part] : parts) {
        whole.zone.replace(key, std::move(part));
    }
    server_.show(std::move(whole));
}

catalog::Zone Names::read_registrations(const ClusterView& cluster, std::set<std::string>& jobs) {
    const catalog::Sources sources{cluster.view(), nodes_.addresses, leases_in_force(cluster)};
    auto before = std::exchange(self_registered_, catalog::self_registered(sources));
    for (const auto& [job, instances] : self_registered_) {
        const auto old = before.extract(job);
        if (!old || old.mapped() != instances) jobs.insert(job);
    }
    for (const auto& [job, instances] : before) {
        jobs.insert(job);
    }
    auto services = catalog::registered(sources);
    drop_hidden_by_jobs(cluster.view(), services);
    return catalog::zone_of_services(options_, services);
}

dns::Known Names::begin_zone() {
    dns::Known out{.domain = options_.domain};
    options_.nodes.clear();
    for (const auto& [node, name] : nodes_.names) {
        options_.nodes[lower(name)] = nodes_.addresses.at(node);
        if (node == nodes_.self) out.node = lower(name);
    }
    out.zone.replace(kNodesPart, catalog::zone_of_nodes(options_));
    return out;
}

}  // namespace shoal::host
