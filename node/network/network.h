// The container network of one node: everything the runtime needs to know of it.
//
//     auto network = Network::open(settings);            // once, at start
//     auto attachment = (*network)->attach(id, ports);    // before the container is made
//     ... run it in attachment->namespace_path ...
//     (*network)->detach(id);                             // when it is gone
//     (*network)->serve(projects, members, around);       // whenever any of it changes
//     (*network)->watch();                                // every few seconds
//     (*network)->look();                                 // a few times a second
//
// Crash-only: nothing in the kernel depends on this object or its process. Containers keep their
// network when the agent ends, however it ends, and the next open() finds them by what exists. Then
// keep_only() removes what belongs to containers that are no more.
//
// Calls block for some milliseconds (detach some tens, the kernel's pace) and may come from any
// thread. Needs root, or CAP_NET_ADMIN and CAP_SYS_ADMIN.
#pragma once

#include "node/base/id.h"
#include "node/network/entrances.h"
#include "node/network/firewall.h"
#include "node/network/forwarding.h"
#include "node/network/host_ports.h"
#include "node/network/netlink/watch_state.h"
#include "node/network/netlink/wire.h"
#include "node/network/rules/connection_record.h"
#include "node/network/run_directory.h"
#include "node/network/slot_file.h"
#include "node/network/translator.h"
#include "node/network/tunnel.h"

#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace shoal::network {

struct Settings {
    NodeId node{};
    std::string run_dir{};         // "/run/shoal/7f3a91c2", of this node alone; made if missing
    std::string subnet_file{};     // in the data directory; remembers the chosen subnet
    std::string bridge_subnet{};   // --bridge-subnet, "10.210.4.0/24"; empty: remembered or chosen
    std::string service_subnet{};  // --service-subnet, likewise
    PortRange dynamic_ports{};
    std::uint16_t agent_port = 0;  // where agents listen for one another: closed to containers
    bool forward_for_all = false;  // --allow-forwarding, see forwarding.h
    TunnelEnd tunnel{};
    std::vector<Subnet> claimed{};  // by other nodes: a node without containers moves out of them
    bool block_metadata = false;    // --block-metadata
};

struct Attachment {
    std::string container{};
    std::string namespace_path{};  // for the OCI spec
    Ipv4 address{};
    std::vector<Publication> ports{};  // in the order they were asked for

    friend bool operator==(const Attachment&, const Attachment&) = default;
};

// The findings of a check. All lists are sentences for the log.
struct WatchReport {
    std::vector<std::string> restored{};  // was not as it should be, and is again
    std::vector<std::string> failed{};    // could not be restored; said once, not at every check
    std::vector<std::string> noticed{};   // new conflicts with the firewall rules of others
};

class Network {
public:
    // Makes or adopts the bridge, the rules and whatever containers an earlier run left alive, and
    // removes the rest of it. Errors: a subnet that is malformed or taken; a missing `nft`; no
    // right to do any of this.
    [[nodiscard]] static Result<std::unique_ptr<Network>> open(const Settings& settings);

    // All or nothing: after an error nothing is left that could be removed again. Conflict: the
    // container is attached already, or a port is taken (named). Full: no address or no dynamic
    // port is left. The container gets the last address of `slot`, if that is free.
    [[nodiscard]] Result<Attachment> attach(const std::string& container,
                                            const std::vector<PortRequest>& ports,
                                            agent::SlotKey slot = 0);

    // Names the slots of the containers that open() has found.
    void assign_slots(const std::map<std::string, agent::SlotKey>& slots);

    // Gives the port with this index among those of attach() another host port; connections go on.
    // Does nothing if the container has no such port. Errors are those of attach().
    [[nodiscard]] Result<void> move_port(const std::string& container, std::size_t index,
                                         std::uint16_t container_port, std::uint16_t host_port);

    // Idempotent. After an error what could be removed is gone, and calling again does the rest.
    [[nodiscard]] Result<void> detach(const std::string& container);

    // Detaches all others; returns which they were.
    [[nodiscard]] Result<std::vector<std::string>> keep_only(
        const std::set<std::string>& containers);

    // What containers here reach by the names of services, and whose ports for members alone
    // answer. Until it is first told, all stays as the run before left it.
    [[nodiscard]] Result<void> serve(std::vector<Project> projects, std::vector<Ipv4> members,
                                     const Surroundings& around = {});

    // Nothing: no container of the project is here, or no address was left.
    [[nodiscard]] std::optional<Ipv4> service_address(const std::string& project,
                                                      const std::string& service) const;
    [[nodiscard]] agent::VirtualAddresses virtual_addresses() const;

    [[nodiscard]] std::optional<Attachment> find(const std::string& container) const;
    [[nodiscard]] std::vector<Attachment> attachments() const;

    [[nodiscard]] TunnelState tunnel() const;
    // Shared ports that this host does not answer at, and why.
    [[nodiscard]] std::map<Port, std::string> closed_entrances() const;

    // Leads connections past replicas that let them wait, and past a tunnel that is silent. For a
    // few times a second; costs a walk of the kernel over its flows while a service has replicas to
    // choose from and the host forwards packets, and else nothing. Returns true if tunnel() has
    // changed.
    bool look();

    // Opens a non-blocking TCP socket inside the container's network. It is not open on failure.
    [[nodiscard]] os::Descriptor open_socket(const std::string& container, int family) const;

    // The connections of the last day. `gateway_uid` is the user that runs the gateway. Adding
    // those that are open costs a walk of the kernel over its flows.
    [[nodiscard]] Result<ConnectionRecord> connections(std::uint32_t gateway_uid,
                                                       bool with_open) const;

    // Restores what others removed or reset. While nothing changes, it runs no program and lists
    // neither links nor routes.
    [[nodiscard]] WatchReport watch();

    // What open() changed on the host beyond its own things, and what may stand in the way.
    [[nodiscard]] const std::vector<std::string>& notices() const { return notices_; }

    [[nodiscard]] const BridgePlan& bridge() const { return bridge_; }

    // Removes everything a node has in the kernel and in `run_dir`, its containers' links included;
    // returns what that was. No Network of this node may be open.
    [[nodiscard]] static Result<std::vector<std::string>> clear(const NodeId& node,
                                                                const std::string& run_dir);

private:
    Network(const Settings& settings, Netlink kernel, Netlink notifications, BridgePlan bridge);

    [[nodiscard]] Result<void> begin();
    void adopt(const std::vector<Record>& alive);
    [[nodiscard]] Result<void> sweep(const RunDirectory::Contents& contents);
    [[nodiscard]] Result<void> set_up(const Record& record);
    [[nodiscard]] Result<void> tear_down(const Record& record);
    [[nodiscard]] Result<Record> reserve(const std::string& container,
                                         const std::vector<PortRequest>& ports,
                                         agent::SlotKey slot);

    [[nodiscard]] Result<void> translate(const std::string& leaving = {});

    void repair_rules(WatchReport& report);
    void repair_links(WatchReport& report);
    void repair_switches(WatchReport& report) const;
    void complete_links(WatchReport& report);

    [[nodiscard]] std::vector<Mapping> mappings() const;
    [[nodiscard]] Wire wire_of(const Record& record) const;
    [[nodiscard]] Attachment attachment_of(const Record& record) const;

    mutable std::mutex mutex_;  // over all below
    Names names_;
    RunDirectory run_;
    BridgePlan bridge_;
    Netlink kernel_;
    Translator translator_;
    Firewall firewall_;
    Forwarding forwarding_;
    HostPorts ports_;
    std::map<std::string, Record> records_;
    SlotFile slots_;
    Entrances entrances_;
    Tunnel tunnel_;
    std::vector<std::string> notices_;
    WatchState watch_;
};

}  // namespace shoal::network
