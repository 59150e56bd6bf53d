#include "node/network/network.h"

#include "node/network/netlink/conntrack.h"
#include "node/network/netlink/namespaces.h"
#include "node/network/rules/subnet_choice.h"
#include "node/network/subnet_file.h"

#include <algorithm>
#include <functional>
#include <utility>

namespace shoal::network {
namespace {

std::vector<Mapping> mappings_of(const Record& record) {
    std::vector<Mapping> out;
    for (const Publication& port : record.ports)
        out.push_back({port, record.address});
    return out;
}

Result<void> remove_links(Netlink& kernel, const std::function<bool(const std::string&)>& chosen) {
    const auto there = links(kernel);
    if (!there) return fail(there.error());
    for (const Link& link : *there) {
        if (!chosen(link.name)) continue;
        if (auto removed = remove_link(kernel, link.name); !removed) return removed;
    }
    return {};
}

// A node that left, or lost its key, comes back with another id. Removes what it had under the old
// id, whose bridge would be in the way. What other nodes left in the folder stays.
Result<void> take_over(const RunDirectory& run, const Settings& settings) {
    const RunDirectory::Owner self{settings.node, settings.subnet_file};
    const auto before = run.owner();
    if (before == self) return {};
    if (before && before->home == self.home) {
        const auto cleared = Network::clear(before->node, settings.run_dir);
        if (!cleared) return fail(cleared.error());
    }
    return run.set_owner(self);
}

}  // namespace

Network::Network(const Settings& settings, Netlink kernel, Netlink notifications, BridgePlan bridge)
    : names_(names_of(settings.node)),
      run_(settings.run_dir),
      bridge_(std::move(bridge)),
      kernel_(std::move(kernel)),
      translator_(names_, bridge_, run_, settings.block_metadata),
      firewall_(names_, {bridge_.subnet, settings.agent_port, bridge_.services},
                translator_.memory().members),
      forwarding_(firewall_, run_.forwarding_path(), settings.forward_for_all),
      ports_(settings.dynamic_ports, settings.node.low),
      slots_(settings.subnet_file + ".slots", range_of(bridge_.subnet)),
      tunnel_({names_.tunnel, settings.tunnel, bridge_.subnet.gateway(), run_.tunnelled_path()}),
      watch_(std::move(notifications)) {}

Result<std::unique_ptr<Network>> Network::open(const Settings& settings) {
    if (settings.dynamic_ports.first == 0 ||
        settings.dynamic_ports.first > settings.dynamic_ports.last) {
        return fail(Errc::Malformed, "the range of dynamic ports is empty");
    }
    const RunDirectory run{settings.run_dir};
    if (auto made = run.make(); !made) return fail(made.error());
    if (auto taken = take_over(run, settings); !taken) return fail(taken.error());
    const auto contents = run.read();
    if (!contents) return fail(contents.error());
    auto kernel = Netlink::routing();
    if (!kernel) return fail(kernel.error());
    auto notifications = Netlink::routing_notifications();
    if (!notifications) return fail(notifications.error());

    const Names names = names_of(settings.node);
    const SubnetWish wish{settings.subnet_file,    settings.bridge_subnet,
                          settings.service_subnet, names,
                          settings.node.low,       settings.claimed};
    const auto subnets = decide_subnets(*kernel, wish, contents->alive);
    if (!subnets) return fail(subnets.error());
    const auto mtu = uplink_mtu(*kernel);
    if (!mtu) return fail(mtu.error());

    std::unique_ptr<Network> out{
        new Network{settings,
                    std::move(*kernel),
                    std::move(*notifications),
                    {names.bridge, subnets->bridge, subnets->services, *mtu}}};
    if (auto swept = out->sweep(*contents); !swept) return fail(swept.error());
    out->adopt(contents->alive);
    if (auto begun = out->begin(); !begun) return fail(begun.error());
    return out;
}

// No other thread knows the object yet: no lock.
Result<void> Network::begin() {
    // Containers reach the outside, and the outside published ports, only if the host forwards.
    const auto forwarding = forwarding_.ensure();
    if (!forwarding) return fail(forwarding.error());
    if (!forwarding->empty()) {
        notices_.push_back(
            *forwarding + "; it is 1 now" +
            (forwarding_.closed()
                 ? ", and forwarded traffic that is not for containers is dropped unless a rule of "
                   "chain FORWARD in table ip filter accepts it (--allow-forwarding allows it)"
                 : ""));
    }
    // First of all: the rule that keeps loopback to the host comes with the table, and the switch
    // that makes it necessary with the bridge.
    if (auto installed = firewall_.install(mappings()); !installed) return installed;
    const auto bridge = ensure_bridge(kernel_, bridge_);
    if (!bridge) return fail(bridge.error());
    WatchReport report;
    repair_rules(report);
    if (!report.failed.empty()) return fail(Errc::Io, report.failed.front());
    // An error with one container does not stop the others.
    repair_links(report);
    complete_links(report);
    using Sentences = std::vector<std::string>;
    for (const Sentences& part : {report.restored, report.failed, firewall_.notices()}) {
        notices_.insert(notices_.end(), part.begin(), part.end());
    }
    return {};
}

void Network::adopt(const std::vector<Record>& alive) {
    for (const Record& record : alive) {
        records_[record.container] = record;
        slots_.adopt(record.address.value);
        for (const Publication& port : ports_.adopt(record.container, record.ports)) {
            notices_.push_back(to_string(port) + " is forwarded to container " + record.container +
                               ", so the other program that is bound to it receives no traffic");
        }
    }
}

Result<void> Network::sweep(const RunDirectory::Contents& contents) {
    for (const Record& dead : contents.dead) {
        const std::string path = run_.namespace_path(dead.container);
        if (auto gone = remove_namespace(path); !gone) return gone;
        if (auto gone = run_.forget(dead.container); !gone) return gone;
    }
    for (const std::string& path : contents.stray) {
        if (auto gone = RunDirectory::remove_stray(path); !gone) return gone;
    }
    std::set<std::string> wanted{names_.tunnel};
    for (const Record& record : contents.alive) {
        wanted.insert(link_name(names_, bridge_.subnet, record.address));
    }
    return remove_links(kernel_, [&](const std::string& name) {
        return name.starts_with(names_.link_prefix) && !wanted.contains(name);
    });
}

Result<Attachment> Network::attach(const std::string& container,
                                   const std::vector<PortRequest>& ports, agent::SlotKey slot) {
    if (auto fine = check_container_id(container); !fine) return fail(fine.error());
    const std::lock_guard lock{mutex_};
    if (records_.contains(container)) {
        return fail(Errc::Conflict, "container " + container + " has a network already");
    }
    const auto record = reserve(container, ports, slot);
    if (!record) return fail(record.error());
    records_[container] = *record;
    auto up = translate();  // It guards the fallback ports before they open.
    if (up) up = set_up(*record);
    if (!up) {
        (void)tear_down(*record);  // The first error says more than one of the undoing.
        return fail(up.error());
    }
    return attachment_of(*record);
}

Result<Record> Network::reserve(const std::string& container, const std::vector<PortRequest>& ports,
                                agent::SlotKey slot) {
    const auto address = slots_.addresses().choose(slot);
    if (!address) {
        return fail(Errc::Full, "bridge subnet " + to_string(bridge_.subnet) +
                                    " has no address left for container " + container);
    }
    for (const PortRequest& port : ports) {
        for (int offset = 0; port.shared_port != 0 && offset < port.count; ++offset) {
            const auto number = static_cast<std::uint16_t>(port.shared_port + offset);
            const auto held = entrances_.insist({port.protocol, number});
            if (!held) return fail(held.error());
        }
    }
    auto taken = ports_.take(container, ports);
    if (!taken) return fail(taken.error());
    // The flows of the previous container would bypass the rules that apply to this one.
    if (slots_.addresses().hold(*address, slot)) (void)forget_flows_to_and_from({*address});
    // A full disk must not prevent a start. The watch tries again, and reports the error.
    (void)slots_.store();
    return Record{container, {*address}, std::move(*taken)};
}

void Network::assign_slots(const std::map<std::string, agent::SlotKey>& slots) {
    const std::lock_guard lock{mutex_};
    for (const auto& [container, slot] : slots) {
        const auto found = records_.find(container);
        if (found != records_.end()) slots_.addresses().hold(found->second.address.value, slot);
    }
    (void)slots_.store();
}

Result<void> Network::set_up(const Record& record) {
    if (auto kept = run_.keep(record); !kept) return kept;
    const Wire wire = wire_of(record);
    if (auto made = make_namespace(wire.namespace_path); !made) return made;
    if (auto connected = connect(kernel_, bridge_, wire); !connected) return connected;
    if (auto opened = firewall_.publish(mappings_of(record), mappings()); !opened) return opened;
    // A client that sent UDP before the port was published would otherwise never be translated. If
    // this fails, new flows still work.
    for (const Publication& port : record.ports)
        (void)forget_datagrams_to(port);
    return {};
}

Result<void> Network::move_port(const std::string& container, std::size_t index,
                                std::uint16_t container_port, std::uint16_t host_port) {
    const std::lock_guard lock{mutex_};
    const auto found = records_.find(container);
    if (found == records_.end() || index >= found->second.ports.size()) return {};
    const Publication old = found->second.ports[index];
    if (old.container_port != container_port || old.host_port == host_port) return {};
    Record record = found->second;
    Publication& fresh = record.ports[index];
    fresh.host_port = host_port;
    if (auto taken = ports_.add(container, fresh); !taken) return taken;
    if (auto kept = run_.keep(record); !kept) {
        ports_.release(container, fresh);
        return kept;
    }
    ports_.release(container, old);
    found->second = record;
    (void)translate();                               // It guards the new port.
    auto installed = firewall_.install(mappings());  // If it fails, the watch tries again.
    (void)forget_datagrams_to(old);
    (void)forget_datagrams_to(fresh);
    return installed;
}

Result<void> Network::detach(const std::string& container) {
    if (auto fine = check_container_id(container); !fine) return fine;
    const std::lock_guard lock{mutex_};
    const auto found = records_.find(container);
    if (found == records_.end()) return {};
    return tear_down(Record{found->second});
}

// Removes the rules first and the namespace last. Every step is taken even if an earlier one
// failed.
Result<void> Network::tear_down(const Record& record) {
    Result<void> first;
    const auto note = [&](const Result<void>& step) {
        if (!step && first) first = step;
    };
    std::vector<Mapping> others = mappings();
    const std::vector<Mapping> own = mappings_of(record);
    std::erase_if(others, [&](const Mapping& m) { return m.container == record.address; });
    note(translate(record.container));
    note(firewall_.withdraw(own, others));
    // Clients are told at once that nobody answers; left alone, they would find out later.
    if (!own.empty() || translator_.is_in_project(record.container)) {
        (void)forget_flows_to(record.address);
    }
    note(remove_link(kernel_, link_name(names_, bridge_.subnet, record.address)));
    note(remove_namespace(run_.namespace_path(record.container)));
    if (!first) return first;
    if (auto forgotten = run_.forget(record.container); !forgotten) return forgotten;
    ports_.release(record.container);
    slots_.addresses().release(record.address.value);
    (void)slots_.store();
    records_.erase(record.container);
    return {};
}

Result<std::vector<std::string>> Network::keep_only(const std::set<std::string>& containers) {
    std::vector<std::string> gone;
    for (const Attachment& attachment : attachments()) {
        if (containers.contains(attachment.container)) continue;
        if (auto detached = detach(attachment.container); !detached) return fail(detached.error());
        gone.push_back(attachment.container);
    }
    return gone;
}

std::optional<Attachment> Network::find(const std::string& container) const {
    const std::lock_guard lock{mutex_};
    const auto found = records_.find(container);
    if (found == records_.end()) return std::nullopt;
    return attachment_of(found->second);
}

std::vector<Attachment> Network::attachments() const {
    const std::lock_guard lock{mutex_};
    std::vector<Attachment> out;
    for (const auto& entry : records_)
        out.push_back(attachment_of(entry.second));
    return out;
}

Result<void> Network::serve(std::vector<Project> projects, std::vector<Ipv4> members,
                            const Surroundings& around) {
    const std::lock_guard lock{mutex_};
    const auto without = translator_.take(std::move(projects), std::move(members), around);
    if (!without) return fail(without.error());
    entrances_.want(around.entrances);
    if (tunnel_.want(around.peers, around.self) && !tunnel_.ensure(kernel_)) {
        watch_.request_link_check();  // The watch tries again, and reports the error.
    }
    const auto& known_members = translator_.memory().members;
    if (auto set = firewall_.set_members(known_members, mappings()); !set) return set;
    auto addresses = around.floating;
    addresses.insert(known_members.begin(), known_members.end());
    if (auto set = firewall_.set_cluster_addresses(std::move(addresses), mappings()); !set)
        return set;
    if (auto translated = translate(); !translated) return translated;
    if (without->empty()) return {};
    return fail(Errc::Full, "subnet " + to_string(bridge_.services) + " has no address left for " +
                                std::to_string(without->size()) + " services, " + without->front() +
                                " among them; a larger one can be given with --service-subnet");
}

// `leaving`: a container that is as good as gone.
Result<void> Network::translate(const std::string& leaving) {
    Ways ways{.tunnelled = tunnel_.reached(), .mappings = mappings()};
    for (const Peer& peer : tunnel_.routed()) {
        ways.routed.push_back(peer.subnet);
    }
    for (const auto& [container, record] : records_) {
        if (container != leaving) ways.here[container] = record.address;
    }
    return translator_.translate(firewall_, ways, entrances_.open(), tunnel_.routed());
}

bool Network::look() {
    const std::lock_guard lock{mutex_};
    const bool other_ways = tunnel_.sound();
    // The watch tries again where the rules are refused.
    if (translator_.look() || other_ways) (void)translate();
    return other_ways;
}

std::optional<Ipv4> Network::service_address(const std::string& project,
                                             const std::string& service) const {
    const std::lock_guard lock{mutex_};
    return translator_.memory().find(project, service);
}

agent::VirtualAddresses Network::virtual_addresses() const {
    const std::lock_guard lock{mutex_};
    return translator_.memory().addresses;
}

TunnelState Network::tunnel() const {
    const std::lock_guard lock{mutex_};
    return tunnel_.state();
}

std::map<Port, std::string> Network::closed_entrances() const {
    const std::lock_guard lock{mutex_};
    return entrances_.troubles();
}

std::vector<Mapping> Network::mappings() const {
    std::vector<Mapping> out;
    for (const auto& entry : records_) {
        const auto own = mappings_of(entry.second);
        out.insert(out.end(), own.begin(), own.end());
    }
    return out;
}

Wire Network::wire_of(const Record& record) const {
    Wire out{record.container, link_name(names_, bridge_.subnet, record.address),
             run_.namespace_path(record.container), record.address};
    if (!tunnel_.is_enabled()) return out;
    // The pool covers the nodes that join later.
    const Subnet pool = pool_around(bridge_.subnet);
    out.tunnelled = {bridge_.services, pool};
    for (const Peer& peer : tunnel_.routed()) {
        if (!pool.contains(peer.subnet.base)) out.tunnelled.push_back(peer.subnet);
    }
    out.tunnel_mtu = tunnel_.mtu(bridge_.mtu);
    return out;
}

Attachment Network::attachment_of(const Record& record) const {
    return {record.container, run_.namespace_path(record.container), record.address, record.ports};
}

}  // namespace shoal::network
