// Keeps this node's HAProxy as the cluster state wants it. While the cluster has no routes, it has
// no process, no socket and no timer.
#pragma once

#include "node/host/core/node.h"
#include "node/host/features/gateway/hang_watch.h"
#include "node/host/features/gateway/issuer.h"
#include "node/host/features/gateway/listeners.h"
#include "node/host/features/gateway/proxy.h"
#include "node/platform/sys/alarm.h"

#include <map>
#include <memory>
#include <set>
#include <string>

namespace shoal::host::gateway {

// The result of the last attempt to apply the cluster state.
struct Report {
    std::shared_ptr<const Snapshot> snapshot = std::make_shared<Snapshot>();
    Derived derived{};
    ProxyStatus status{};
    bool is_running = false;
};

class Supervisor : public std::enable_shared_from_this<Supervisor> {
public:
    // The node must be in a cluster.
    Supervisor(asio::io_context& loop, Node& node, MakeApiServer make_api_server);

    // Follows the changes of the cluster state. Call it once.
    void watch();
    // Stops HAProxy, because the node has left its cluster. It does not use the member.
    void shut_down();

    [[nodiscard]] bool is_off() const { return node_.options().gateway == "off"; }

    [[nodiscard]] const Report& report() const { return report_; }

    [[nodiscard]] bool is_hung() const { return hang_watch_ && hang_watch_->is_hung(); }

    // Why HAProxy does not serve the wanted routes; empty if it does, or will soon.
    [[nodiscard]] std::string error() const { return is_hung() ? kHangText : report_.status.error; }

    // The last snapshot that HAProxy has taken completely; null if it does not run, or hangs.
    [[nodiscard]] const Snapshot* served() const { return is_hung() ? nullptr : served_.get(); }

    // Null while the gateway is not in use on this node.
    [[nodiscard]] const shoal::gateway::AccessLog* log() const;

private:
    struct Worker;

    // What has changed since the last snapshot.
    struct Progress {
        std::uint64_t change = 0;        // in Changes
        std::uint64_t job_position = 0;  // in View::changed_jobs
        std::set<std::string> jobs{};    // that the last snapshot depends on
        std::map<NodeId, std::string> detours{};
        placement::GatewayPorts reserved{};
        bool is_dirty = true;
        bool is_busy = false;
        bool is_active = false;  // There are routes, or something is left to clean up.
    };

    [[nodiscard]] bool read_changes();
    void reserve_ports();
    void refresh_soon();
    void refresh();
    void finish(Report report);
    void tick();
    [[nodiscard]] std::set<std::string> take_lost_addresses(const Snapshot& snapshot);

    asio::io_context& loop_;
    Node& node_;
    MakeApiServer make_api_server_;
    std::shared_ptr<Worker> worker_;
    std::shared_ptr<Listeners> listeners_;
    std::shared_ptr<HangWatch> hang_watch_;  // It exists together with the listeners.
    std::shared_ptr<Issuer> issuer_;
    Alarm refresh_alarm_;
    Alarm tick_alarm_;
    Progress progress_;
    Report report_;
    std::shared_ptr<const Snapshot> served_;
    std::map<NodeId, std::set<std::string>> addresses_;  // that HAProxy may have connections to
};

}  // namespace shoal::host::gateway
