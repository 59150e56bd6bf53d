#include "node/host/features/services/directory.h"

#include "node/host/core/network_views.h"
#include "node/host/core/node_names.h"
#include "node/host/router/answers.h"

#include <utility>

namespace shoal::host {
namespace {

constexpr std::size_t kResponseBytesMax = std::size_t{16} * 1024 * 1024;
constexpr std::chrono::seconds kFirstSyncWait{2};
constexpr std::chrono::milliseconds kFirstSyncPoll{20};

}  // namespace

ListedNode listed_node(const ClusterView& cluster, const NodeId& id) {
    ListedNode out{.name = display_name(cluster, id)};
    if (const auto member = cluster.membership().find(id)) {
        out.address = member->claim.endpoint.ip;
        out.is_present = present(member->standing);
    }
    const auto facts = cluster.view().facts.find(id);
    if (facts == cluster.view().facts.end()) return out;
    out.labels = facts->second.labels;
    if (!facts->second.zone.empty()) out.labels["zone"] = facts->second.zone;
    return out;
}

Listing::Listing(const ClusterView& cluster, std::map<NodeId, std::string> unreached)
    : registrations_(registrations_in(cluster)),
      view_(view_for(registrations_, cluster.view())),
      unreached_(std::move(unreached)) {
    const auto& view = cluster.view();
    catalog::Sources sources{.view = view, .unreached = unreached_};
    for (const auto& member : cluster.membership().members()) {
        const NodeId& id = member.claim.about;
        nodes_[id] = listed_node(cluster, id);
        if (member.standing != Standing::Left) sources.addresses[id] = member.claim.endpoint.ip;
    }
    nodes_.try_emplace(self(), listed_node(cluster, self()));
    for (const auto& [node, value] : registrations_) {
        if (!nodes_.contains(node)) nodes_[node] = listed_node(cluster, node);
    }
    services_ = catalog::services(sources);
    is_large_ = registrations_.size() + view.claims.size() > kInstancesOnLoopMax;
}

Listing::Listing(const Listing& whole, const ReachedProjects& reached)
    : view_(whole.view_), nodes_(whole.nodes_), services_(whole.services()) {
    for (auto& service : services_) {
        if (!spans_projects(service)) continue;
        std::erase_if(service.instances, [&](const catalog::Instance& instance) {
            return !is_reached(reached, instance, nodes_.at(instance.node).address);
        });
    }
    std::call_once(decoded_,
                   [this] { virtual_services_ = host::virtual_services(view_, services_); });
}

const Services& Listing::services() const {
    std::call_once(decoded_, [this] {
        catalog::add_registered({.view = view_,
                                 .leases = catalog::leases_in_force(view_, registrations_),
                                 .unreached = unreached_},
                                services_);
        drop_hidden_by_jobs(view_, services_);
        virtual_services_ = host::virtual_services(view_, services_);
    });
    return services_;
}

const Services& Listing::virtual_services() const {
    (void)services();
    return virtual_services_;
}

void Directory::begin() {
    await_sync(std::chrono::steady_clock::now() + kFirstSyncWait);
}

void Directory::await_sync(std::chrono::steady_clock::time_point deadline) {
    const auto* member = node_.member();
    awaits_sync_ = member != nullptr && !member->cluster().settled() &&
                   std::chrono::steady_clock::now() < deadline;
    if (awaits_sync_) {
        sync_.set_in(kFirstSyncPoll, [this, deadline] { await_sync(deadline); });
    } else if (member != nullptr) {
        render_waiting();
    }
}

std::shared_ptr<const Listing> Directory::current() {
    const auto change = node_.changes().last(service_prefixes());
    if (!listing_ || change != change_) {
        listing_ = std::make_shared<const Listing>(node_.member()->cluster(),
                                                   unreached_nodes(node_.member()->sight()));
        change_ = change;
        responses_.clear();
        response_bytes_ = 0;
    }
    return listing_;
}

void Directory::answer(const std::string& key, Render render, Respond respond) {
    const auto listing = current();
    if (const auto known = responses_.find(key); known != responses_.end()) {
        return respond(known->second);
    }
    if (!listing->is_large() && !awaits_sync_) {
        auto response = render(*listing);
        remember(key, response);
        return respond(std::move(response));
    }
    Request& request = waiting_[key];
    request.render = std::move(render);
    request.clients.push_back(std::move(respond));
    render_waiting();
}

void Directory::answer(const ReachedProjects& reached, const std::string& key, Render render,
                       Respond respond) {
    answer(
        nlohmann::json(reached).dump() + key,
        [reached, render = std::move(render)](const Listing& listing) {
            return listing.seen_with(reached, render);
        },
        std::move(respond));
}

void Directory::remember(const std::string& key, http::Response response) {
    const auto bytes = key.size() + sizeof response + response.body.size();
    if (response_bytes_ + bytes > kResponseBytesMax) {
        responses_.clear();
        response_bytes_ = 0;
    }
    if (!responses_.contains(key)) response_bytes_ += bytes;
    responses_[key] = std::move(response);
}

void Directory::render_waiting() {
    if (is_rendering_ || awaits_sync_ || waiting_.empty()) return;
    is_rendering_ = true;
    std::map<std::string, Render> renders;
    for (auto& [key, request] : waiting_) {
        renders[key] = std::move(request.render);
    }
    const auto listing = current();
    threads_.run(
        {.place = "services", .what = "listing the services"},
        [listing, renders = std::move(renders)]() -> Result<Responses> {
            Responses out;
            for (const auto& [key, render] : renders) {
                out[key] = render(*listing);
            }
            return out;
        },
        [this, listing, requests = std::exchange(waiting_, {})](Result<Responses> made) {
            finish(*listing, requests, std::move(made));
        });
}

void Directory::finish(const Listing& listing, const Requests& requests, Result<Responses> made) {
    for (const auto& [key, request] : requests) {
        for (const Respond& respond : request.clients) {
            respond(made ? made->at(key) : error(made.error()));
        }
        if (made && &listing == listing_.get()) remember(key, std::move(made->at(key)));
    }
    // Those who have asked meanwhile may want what has just been made.
    for (auto& [key, request] : std::exchange(waiting_, {})) {
        for (Respond& respond : request.clients) {
            if (node_.member() != nullptr) answer(key, request.render, std::move(respond));
        }
    }
    is_rendering_ = false;
    render_waiting();
}

}  // namespace shoal::host
