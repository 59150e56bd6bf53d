// Keeps the zone of this node's name server up to date. It sends only the parts that have changed.
#pragma once

#include "node/host/core/node.h"
#include "node/host/dns/server.h"
#include "node/host/faces/face.h"
#include "node/host/features/services/registrations.h"
#include "node/host/sys/alarm.h"

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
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
    struct Nodes {
        NodeId self{};
        std::map<NodeId, std::string> addresses{};
        std::map<NodeId, std::string> names{};
        std::map<NodeId, Standing> standings{};
        friend bool operator==(const Nodes&, const Nodes&) = default;
    };

    // What the registrations contribute to the zone.
    struct Registered {
        catalog::Zone zone{};
        catalog::SelfRegistered by_job{};
    };

    // One update of the zone. It may have to wait for the registrations to be read.
    struct Update {
        std::uint64_t seen = 0;  // the last change before it began
        bool is_whole = false;
        std::set<std::string> jobs{};
        std::optional<Registered> registered{};
    };

    [[nodiscard]] static Nodes nodes_of(const ClusterView& cluster);
    [[nodiscard]] static Registered read(const catalog::ZoneOptions& options,
                                         const placement::View& view,
                                         const catalog::ServiceFacts& all);

    void begin_update();
    void finish_update(Update update);
    void show(const placement::View& view, Update update);
    // Keeps what replicas have registered, and adds the jobs for which that has changed to `jobs`.
    void keep(catalog::SelfRegistered by_job, std::set<std::string>& jobs);
    // Starts a zone that has the nodes alone.
    [[nodiscard]] dns::Known begin_zone() const;
    void set_nodes(Nodes nodes);

    Node& node_;
    dns::Server& server_;
    Alarm pause_;
    catalog::ZoneOptions options_;
    Nodes nodes_;
    catalog::SelfRegistered self_registered_;
    std::uint64_t jobs_read_ = 0;         // the position in the view's changed jobs
    std::uint64_t registered_as_of_ = 0;  // the last change that the registered part follows
    RegistrationReader reader_;
    std::shared_ptr<Names*> alive_ = std::make_shared<Names*>(this);
};

}  // namespace shoal::host
