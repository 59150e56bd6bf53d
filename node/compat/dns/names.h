// Keeps the zone of this node's name server up to date. It sends only the parts that have changed.
#pragma once

#include "node/compat/dns/registered_names.h"
#include "node/compat/face.h"
#include "node/host/core/node.h"
#include "node/host/features/services/registrations.h"
#include "node/network/dns/server.h"
#include "node/platform/sys/alarm.h"

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>

namespace shoal::host {

extern const Face kDnsFace;

class Names {
public:
    // All but the loop must outlive it.
    Names(asio::io_context& loop, Node& node, dns::Server& server);

private:
    // What the zone depends on besides jobs, claims and registrations.
    struct NodeState {
        std::string name{};
        std::string address{};  // empty: it is no member
        Standing standing = Standing::Alive;
        bool announced = false;
        placement::Departure departure{};
        bool is_reached = true;
        friend bool operator==(const NodeState&, const NodeState&) = default;
    };

    using Nodes = std::map<NodeId, NodeState>;

    // One update of the zone. It may have to wait for the registrations to be read.
    struct Update {
        std::uint64_t seen = 0;  // the last change before it began
        bool is_whole = false;
        std::set<std::string> parts{};  // the stale ones; that of a job has the job's name
        std::set<std::string> ids{};    // of the registrations that may have changed
        RegisteredNames::Computed registered{};
    };

    [[nodiscard]] static Nodes nodes_of(const ClusterView& cluster);

    void begin_update();
    void find_changes(const ClusterView& cluster, Update& update);
    void add_node(const ClusterView& cluster, const Nodes::value_type& node, Update& update);
    void finish_update(Update update);
    void show(const placement::View& view, Update update);
    // Starts a zone that has the nodes alone.
    [[nodiscard]] dns::Known begin_zone(const NodeId& self) const;
    void set_nodes(Nodes nodes);

    Node& node_;
    dns::Server& server_;
    Alarm pause_;
    catalog::ZoneOptions options_;
    Nodes nodes_;
    std::map<NodeId, std::string> addresses_;
    std::map<NodeId, std::string> unreached_;  // see catalog::Sources
    RegisteredNames registered_;
    catalog::SelfRegistered self_registered_;
    std::uint64_t jobs_read_ = 0;         // the position in the view's changed jobs
    std::uint64_t registered_as_of_ = 0;  // the last change that the registered parts follow
    RegistrationReader reader_;
    std::shared_ptr<Names*> alive_ = std::make_shared<Names*>(this);
};

}  // namespace shoal::host
