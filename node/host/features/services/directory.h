// The lists of services that the APIs return. Each is made once for each change, however many
// clients ask, and on a thread if the cluster has many instances.
#pragma once

#include "node/host/features/services/known_services.h"
#include "node/host/features/services/reached_projects.h"
#include "node/host/features/services/registrations.h"
#include "node/platform/http/message.h"
#include "node/platform/sys/alarm.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

namespace shoal::host {

struct ListedNode {
    std::string name{};
    std::string address{};
    std::map<std::string, std::string> labels{};  // with its zone
    bool is_present = false;
};

[[nodiscard]] ListedNode listed_node(const ClusterView& cluster, const NodeId& id);

// The services and nodes at one moment. It does not refer to the cluster, so any thread may read
// it.
class Listing {
public:
    // `unreached`: see catalog::Sources.
    explicit Listing(const ClusterView& cluster, std::map<NodeId, std::string> unreached = {});

    // Calls `use` with what a caller sees that reaches these projects.
    auto seen_with(const ReachedProjects& reached, const auto& use) const {
        if (reached.empty() || std::ranges::none_of(services(), spans_projects)) return use(*this);
        return use(Listing{*this, reached});
    }

    // The first call decodes the registrations.
    [[nodiscard]] const Services& services() const;
    // The further names that a request by name finds: see host::virtual_services().
    [[nodiscard]] const Services& virtual_services() const;

    [[nodiscard]] const std::map<NodeId, ListedNode>& nodes() const { return nodes_; }

    [[nodiscard]] const NodeId& self() const { return view_.self; }

    [[nodiscard]] bool is_large() const { return is_large_; }

private:
    Listing(const Listing& whole, const ReachedProjects& reached);

    catalog::ServiceFacts registrations_;
    placement::View view_;  // only the nodes, and the names of the jobs
    std::map<NodeId, ListedNode> nodes_;
    std::map<NodeId, std::string> unreached_;
    bool is_large_ = false;
    mutable std::once_flag decoded_;
    mutable Services services_;
    mutable Services virtual_services_;
};

class Directory {
public:
    using Render = std::function<http::Response(const Listing&)>;  // It owns all that it uses.
    using Respond = std::function<void(http::Response)>;

    // `node` must outlive it.
    Directory(asio::io_context& loop, Node& node)
        : node_(node), sync_(loop), threads_(loop.get_executor()) {}

    // The node has started with an old state, and callers would keep a stale list for long. So
    // responses wait until it has caught up with another node, for two seconds at most.
    void begin();

    // The node must be in a cluster.
    [[nodiscard]] std::shared_ptr<const Listing> current();

    // Responds with a state that is no older than the call. Equal keys must mean equal renderings.
    void answer(const std::string& key, Render render, Respond respond);
    void answer(const ReachedProjects& reached, const std::string& key, Render render,
                Respond respond);

    // Forgets the services of a cluster that the node has left.
    void clear() { listing_.reset(); }

private:
    struct Request {
        Render render{};
        std::vector<Respond> clients{};
    };

    using Requests = std::map<std::string, Request>;
    using Responses = std::map<std::string, http::Response>;

    void remember(const std::string& key, http::Response response);
    void await_sync(std::chrono::steady_clock::time_point deadline);
    void render_waiting();
    void finish(const Listing& listing, const Requests& requests, Result<Responses> made);

    Node& node_;
    std::uint64_t change_ = 0;  // the last one that the listing has
    std::shared_ptr<const Listing> listing_;
    Responses responses_;  // of that listing
    std::size_t response_bytes_ = 0;
    Requests waiting_;  // for the thread, which takes all of them at once
    bool is_rendering_ = false;
    bool awaits_sync_ = false;
    Alarm sync_;
    Disks threads_;  // not the member's, which drop their callbacks when the node leaves
};

}  // namespace shoal::host
