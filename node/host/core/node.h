// The daemon's state: in no cluster (idle), or a Member of one; and the ways between.
#pragma once

#include "node/host/core/changes.h"
#include "node/host/core/event_log.h"
#include "node/host/core/member.h"
#include "node/host/core/options.h"
#include "node/platform/identity/data_directory.h"
#include "node/platform/sys/clock.h"
#include "node/runtime/logs/keeper.h"
#include "node/runtime/make_runtime.h"

#include <asio/io_context.hpp>

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace shoal::host {

class Node {
public:
    // Hears when the node gets a member, and after that member has been destroyed.
    struct Observer {
        std::function<void(Member&)> begin{};
        std::function<void()> end{};
    };

    struct Events {
        std::function<void(const NodeId&, std::shared_ptr<Pipe>)> relay{};
        // The process must end: 0 after leaving, 1 with a reason.
        std::function<void(int status, const std::string& why)> end{};
        Observer observer{};
    };

    // Opens the data directory and goes on with the cluster it belongs to, if any.
    static Result<std::unique_ptr<Node>> open(asio::io_context& loop, const Clock& clock,
                                              AgentOptions options, MakeRuntime make_containerd,
                                              Events events);

    // Replaces the observer. If the node is in a cluster, the observer begins at once.
    void observe(Observer observer);

    struct Entered {
        ClusterId cluster{};
        bool changed = false;  // false: it was in this cluster already
    };

    // Founds a cluster; in one already: says which.
    Result<Entered> init();
    // A node is founding its cluster from init() until finish_founding(), also across restarts. It
    // stores the settings of a new cluster in between.
    [[nodiscard]] bool is_founding() const;
    void finish_founding() const;
    // If the node is in this cluster already, it looks for further members at these seeds.
    // Conflict: it is in another cluster; both are named. Malformed: token or addresses.
    Result<Entered> join(const std::vector<std::string>& seeds, std::string_view token);
    // Enters the cluster of a seed that has admitted this node, or contacts the seeds again if the
    // node is in it. The node trusts nobody until it has a list. If `new_identity` is not empty, it
    // replaces the node's key, and all data stays.
    Result<Entered> enter_admitted(Membership wanted, const std::vector<std::string>& seeds,
                                   const Secret& new_identity);
    // If the node is in that cluster, it looks for further members at these seeds. Conflict: it is
    // in another one.
    Result<Entered> reconnect(const ClusterId& cluster, const std::vector<std::string>& seeds);

    // The node's key, which is created on first use.
    [[nodiscard]] Result<SodiumSigner> identity() { return data_.identity(); }

    // The join token of a cluster without a member list; a secret.
    Result<std::string> token() const;
    // Deletes everything of the cluster from this node. Conflict: containers run.
    Result<std::vector<std::string>> reset();
    // Drains, stops what still runs, says LEFT; then Events::end(0). Conflict: in no cluster, or
    // the last one there.
    Result<void> leave(bool now, Duration deadline, bool abandons_volumes);
    void announce_restart();
    // Replaces the member with one that advertises this address of the host. As in a restart of the
    // agent, containers keep running. If that member cannot start, the process ends.
    void change_address(const std::string& address);

    [[nodiscard]] Member* member() { return member_.get(); }

    [[nodiscard]] const Member* member() const { return member_.get(); }

    [[nodiscard]] std::optional<ClusterId> cluster() const;

    // Only while the node is in a cluster.
    [[nodiscard]] const Secret& cluster_key() const { return membership_.value().key; }

    // The unencrypted backups that migrations of the data directory have left.
    [[nodiscard]] const std::vector<std::string>& format_backups() const {
        return data_.format_backups();
    }

    // "idle", "joining", "member", "leaving", "revoked" or "excluded".
    [[nodiscard]] std::string state() const;

    [[nodiscard]] bool leaving() const { return leaving_; }

    [[nodiscard]] const AgentOptions& options() const { return options_; }

    [[nodiscard]] const Endpoint& advertised() const { return advertised_; }

    [[nodiscard]] EventLog& events() { return log_; }

    [[nodiscard]] Changes& changes() { return changes_; }

    // What containers of this node have said.
    [[nodiscard]] logs::Keeper& logs() { return *logs_; }

    [[nodiscard]] const Clock& clock() const { return clock_; }

private:
    Node(asio::io_context& loop, const Clock& clock, AgentOptions options,
         MakeRuntime make_containerd, Events events, DataDirectory data);

    // Since when this node is in the cluster: an earlier start, or this moment.
    enum class Known : std::uint8_t { Before, Now };

    Result<Entered> enter(Membership wanted, const std::vector<std::string>& seeds);
    Result<Entered> look_for(const std::vector<std::string>& seeds);

    [[nodiscard]] std::string seeds_path() const { return data_.state_path() + "/seeds"; }

    [[nodiscard]] std::string founding_path() const { return data_.state_path() + "/founding"; }

    Result<void> become_member(Membership membership, std::vector<std::string> seeds, Known known);
    [[nodiscard]] placement::NodeFacts facts() const;
    [[nodiscard]] Member::MakeRuntimeFor runtime_maker(const ClusterId& cluster,
                                                       const std::shared_ptr<Disks>& disks);
    void secured(const ClusterId& cluster);
    void leave_network();
    void drop_member();
    void ended(const membership::MustStop& why);
    // Deletes what belongs to the cluster, while nobody looks after its logs.
    Result<std::vector<std::string>> clear();
    void keep_logs();
    void go_on_leaving();
    [[nodiscard]] logs::Containers promised() const;

    asio::io_context& loop_;
    const Clock& clock_;
    AgentOptions options_;
    MakeRuntime make_containerd_;
    Events events_;
    DataDirectory data_;
    std::optional<SodiumSigner> signer_{};  // of a member
    EventLog log_;
    Changes changes_;
    std::optional<Membership> membership_;
    Endpoint advertised_{};
    std::unique_ptr<Member> member_;
    bool leaving_ = false;
    Alarm leave_again_;
    std::optional<logs::Keeper> logs_;
};

}  // namespace shoal::host
