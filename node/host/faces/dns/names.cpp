#include "node/host/faces/dns/names.h"

#include "node/agent/facts.h"
#include "node/base/ascii.h"
#include "node/host/core/node_names.h"
#include "node/host/features/services/known_services.h"
#include "node/host/sys/address.h"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <chrono>
#include <iterator>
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

// A virtual address that is also the name of a registered service adds to that service.
void add_virtual_services(const placement::View& view, const catalog::SelfRegistered& by_job,
                          Services& services) {
    const auto count = services.size();
    for (const auto& [job, instances] : by_job) {
        services.push_back({.name = job, .self_registered = instances});
    }
    auto more = virtual_services(view, services);
    services.resize(count);
    for (auto& service : more) {
        const auto same = std::ranges::find(services, service.name, &catalog::Service::name);
        if (same == services.end()) {
            services.push_back(std::move(service));
        } else {
            std::ranges::move(service.instances, std::back_inserter(same->instances));
        }
    }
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
      options_{.domain = node.options().domain, .plain_name = plain_name},
      reader_(loop, "reading the registered names") {
    server_.show(begin_zone());
    begin_update();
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

Names::Registered Names::read(const catalog::ZoneOptions& options, const placement::View& view,
                              const catalog::ServiceFacts& all) {
    const catalog::Sources sources{.view = view, .leases = catalog::leases_in_force(view, all)};
    auto services = catalog::registered(sources);
    drop_hidden_by_jobs(view, services);
    auto by_job = catalog::self_registered(sources);
    add_virtual_services(view, by_job, services);
    auto limited = options;
    limited.is_reserved = [&](const std::string& name) { return !jobs_named(view, name).empty(); };
    return {catalog::zone_of_services(limited, services), std::move(by_job)};
}

void Names::begin_update() {
    Update update{.seen = node_.changes().last(service_prefixes())};
    if (node_.member() == nullptr) return finish_update(std::move(update));
    const auto& cluster = node_.member()->cluster();
    const bool knows_changes = cluster.view().changed_jobs.read(jobs_read_, update.jobs);
    auto nodes = nodes_of(cluster);
    update.is_whole = !knows_changes || nodes != nodes_;
    if (update.is_whole) set_nodes(std::move(nodes));
    // A job hides what is registered under its name.
    const auto as_of =
        node_.changes().last({std::string{agent::kServicePrefix}, std::string{agent::kJobPrefix}});
    if (std::exchange(registered_as_of_, as_of) == as_of && !update.is_whole) {
        return finish_update(std::move(update));
    }
    reader_.read(
        cluster,
        [options = options_](const placement::View& view, const catalog::ServiceFacts& all) {
            return read(options, view, all);
        },
        [this, update = std::move(update)](Result<Registered> registered) mutable {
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
        server_.show(begin_zone());
    }
    pause_.set_in(kPause, [this, seen] {
        node_.changes().await(service_prefixes(), seen, kAnyway, [weak = std::weak_ptr{alive_}] {
            if (const auto self = weak.lock()) (*self)->begin_update();
        });
    });
}

void Names::show(const placement::View& view, Update update) {
    dns::Server::Parts parts;
    if (update.registered) {
        parts[catalog::kRegisteredPart] = std::move(update.registered->zone);
        keep(std::move(update.registered->by_job), update.jobs);
    }
    if (update.is_whole) {
        for (const auto& [name, job] : view.jobs) {
            update.jobs.insert(name);
        }
    }
    const catalog::Sources sources{view, nodes_.addresses};
    for (const auto& job : update.jobs) {
        parts[job] = zone_of_job(options_, sources, job, self_registered_);
    }
    if (!update.is_whole) return server_.change(std::move(parts));
    auto whole = begin_zone();
    for (auto& [key, part] : parts) {
        whole.zone.replace(key, std::move(part));
    }
    server_.show(std::move(whole));
}

void Names::keep(catalog::SelfRegistered by_job, std::set<std::string>& jobs) {
    auto before = std::exchange(self_registered_, std::move(by_job));
    for (const auto& [job, instances] : self_registered_) {
        const auto old = before.extract(job);
        if (!old || old.mapped() != instances) jobs.insert(job);
    }
    for (const auto& [job, instances] : before) {
        jobs.insert(job);
    }
}

dns::Known Names::begin_zone() const {
    dns::Known out{.domain = options_.domain, .has_cluster = !nodes_.names.empty()};
    if (const auto own = nodes_.names.find(nodes_.self); own != nodes_.names.end()) {
        out.node = lower(own->second);
    }
    out.zone.replace(kNodesPart, catalog::zone_of_nodes(options_));
    return out;
}

void Names::set_nodes(Nodes nodes) {
    nodes_ = std::move(nodes);
    options_.nodes.clear();
    for (const auto& [node, name] : nodes_.names) {
        options_.nodes[lower(name)] = nodes_.addresses.at(node);
    }
}

}  // namespace shoal::host
