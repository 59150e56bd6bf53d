#include "node/network/translator.h"

#include "node/base/ascii.h"
#include "node/network/netlink/conntrack.h"
#include "node/network/netlink/files.h"
#include "node/network/netlink/links.h"
#include "node/network/netlink/sockets.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <utility>

namespace shoal::network {
namespace {

bool has_choice(const Translation& one) {
    return one.any.size() > 1 || std::ranges::any_of(one.ports, [](const auto& port) {
               return port.first.first == Protocol::Tcp && port.second.size() > 1;
           });
}

std::set<Ipv4> addresses_of(const std::vector<std::string>& containers, const Ways& ways) {
    std::set<Ipv4> out;
    for (const std::string& container : containers) {
        const auto found = ways.here.find(container);
        if (found != ways.here.end()) out.insert(found->second);
    }
    return out;
}

// Those whose node has died or left, or has lost them to another.
std::vector<Subnet> lost_subnets(const std::vector<Peer>& before, const std::vector<Peer>& after) {
    std::vector<Subnet> out;
    if (before == after) return out;
    for (const Peer& old : before) {
        const auto now = std::ranges::find(after, old.subnet, &Peer::subnet);
        if (!old.dead && (now == after.end() || now->dead || now->key != old.key)) {
            out.push_back(old.subnet);
        }
    }
    return out;
}

// The result has no address if the host lacks it.
Address find_on_host(Ipv4 address) {
    const auto all = Netlink::routing().and_then([](Netlink kernel) { return addresses(kernel); });
    for (const Address& one : all.value_or(std::vector<Address>{})) {
        if (one.address == address) return one;
    }
    return {.prefix = 32};
}

// Who has an address of this node is known here better than facts can say.
void add_remote_addresses(const std::vector<Ipv4>& addresses, const Subnet& own,
                          std::set<Ipv4>& out) {
    std::ranges::copy_if(addresses, std::inserter(out, out.end()),
                         [&](Ipv4 address) { return !own.contains(address); });
}

// Containers without a project reach one another on their node.
Siblings without_project(const Ways& ways, const Isolation& isolation) {
    Siblings out;
    for (const auto& [container, address] : ways.here) {
        if (!are_siblings(isolation, address, address)) out.containers.insert(address);
    }
    return out;
}

void add_local_fallback_ports(const Mapping& mapping, Isolation& isolation) {
    const Publication& port = mapping.port;
    if (!port.members_only) return;
    HostPortSet ports;
    for (int number = port.host_port; number <= port.last_host_port(); ++number) {
        ports.insert({port.protocol, {Ipv4{}, static_cast<std::uint16_t>(number)}});
    }
    for (Siblings& group : isolation.siblings) {
        if (group.containers.contains(mapping.container)) {
            group.ports.insert(ports.begin(), ports.end());
        }
    }
    isolation.fallback.merge(ports);
}

// Tells the containers and the clients of shared ports that began these flows, which the kernel has
// forgotten.
void tell_callers(const Result<std::vector<Flow>>& ended, const Ways& ways,
                  const RunDirectory& run) {
    std::map<Ipv4, std::vector<Flow>> waiting;  // by who began them
    for (const Flow& flow : ended.value_or(std::vector<Flow>{})) {
        // One that was never answered is begun again by the caller's kernel.
        if (flow.answered) waiting[flow.from.address].push_back(flow);
    }
    for (const auto& [container, address] : ways.here) {
        const auto flows = waiting.extract(address);
        if (flows) (void)end_connections(run.namespace_path(container), flows.mapped());
    }
    std::vector<Flow> outside;
    for (const auto& [caller, flows] : waiting) {
        std::ranges::copy_if(flows, std::back_inserter(outside), &Flow::entered);
    }
    (void)provoke_resets(outside);
}

}  // namespace

Translator::Translator(Names names, BridgePlan plan, RunDirectory run, bool blocks_metadata)
    : names_(std::move(names)),
      plan_(std::move(plan)),
      run_(std::move(run)),
      blocks_metadata_(blocks_metadata),
      memory_(read_memory(read_file(run_.services_path()).value_or(""))) {}

Result<std::vector<std::string>> Translator::take(std::vector<Project> projects,
                                                  std::vector<Ipv4> members,
                                                  const Surroundings& around) {
    ServiceMemory memory = memory_;
    memory.members = std::move(members);
    std::ranges::sort(memory.members);
    auto without = give_addresses(memory, plan_.services, projects, around.published);
    // Addresses are on disk before anybody learns of them.
    if (memory != memory_) {
        const auto kept = replace_file(run_.services_path(), write_memory(memory));
        if (!kept) return fail(kept.error());
        memory_ = std::move(memory);
    }
    projects_ = std::move(projects);
    around_ = around;
    if (advertised_ != around.self) {
        const Address own = find_on_host(around.self);
        advertised_ = own.address;
        advertised_prefix_ = own.prefix;
    }
    return without;
}

bool Translator::is_in_project(const std::string& container) const {
    return std::ranges::any_of(projects_, [&](const Project& project) {
        return std::ranges::find(project.containers, container) != project.containers.end();
    });
}

Result<void> Translator::translate(Firewall& firewall, const Ways& ways,
                                   const std::vector<Entrance>& entrances,
                                   const std::vector<Peer>& peers) {
    if (!around_) return {};
    Routing routing = routing_of(ways, peers);
    for (const Entrance& entrance : entrances) {
        if (entrance.everywhere) routing.everywhere.insert(entrance.port);
    }
    Translation& entering = routing.translations.emplace_back(translation_of(entrances, ways));
    has_choice_ = std::ranges::any_of(routing.translations, has_choice);
    for (Translation& one : routing.translations) {
        pass_over(silence_.targets(), one);
    }
    // A replica here sees who calls, and the tunnel hides what is said.
    prefer({plan_.subnet}, entering);
    prefer(ways.tunnelled, entering);
    auto text = services_text(names_, routing);
    if (text != text_) {
        if (auto set = firewall.set_services(text); !set) return set;
        text_ = std::move(text);
    }
    for (const auto& [port, targets] : entering.ports) {
        if (!translations_.empty() && translations_.back().ports.contains(port)) continue;
        (void)forget_datagrams_to({.protocol = port.first, .host_port = port.second});
    }
    end_flows({translations_, routing.translations}, lost_subnets(peers_, peers), ways);
    end_foreign_flows(routing.isolation, ways);
    isolation_ = std::move(routing.isolation);
    translations_ = std::move(routing.translations);
    peers_ = peers;
    return {};
}

Routing Translator::routing_of(const Ways& ways, const std::vector<Peer>& peers) const {
    Routing out{.subnet = plan_.subnet,
                .services = plan_.services,
                .internal = addresses_of(around_->internal, ways),
                .isolation = {.unlisted = around_->unlisted,
                              .allowed = addresses_of(around_->allowed, ways),
                              .members = {memory_.members.begin(), memory_.members.end()},
                              .advertised = advertised_,
                              .tunnel_only = around_->tunnel_only},
                .tunnelled = ways.tunnelled,
                .self = around_->self,
                .self_prefix = advertised_prefix_,
                .floating = around_->floating};
    if (blocks_metadata_) out.metadata_readers = addresses_of(around_->metadata_readers, ways);
    for (const auto& [port, container] : around_->behind_fallback) {
        if (is_within(ways.tunnelled, container.address)) out.tunnelled_ports[port] = container;
    }
    for (const Peer& peer : peers) {
        out.gateways.insert(peer.subnet.gateway());
        if (peer.dead) out.dead.push_back(peer.subnet);
    }
    for (const Project& project : projects_) {
        add_project(project, ways, out);
    }
    if (ways.here.empty()) return out;  // There is nobody to keep apart.
    out.isolation.fallback = around_->fallback;
    out.isolation.siblings.push_back(without_project(ways, out.isolation));
    add_remote_addresses(around_->allowed_elsewhere, plan_.subnet, out.isolation.allowed);
    for (const Mapping& mapping : ways.mappings) {
        add_local_fallback_ports(mapping, out.isolation);
    }
    return out;
}

void Translator::add_project(const Project& project, const Ways& ways, Routing& routing) const {
    auto containers = addresses_of(project.containers, ways);
    if (containers.empty()) return;
    add_remote_addresses(project.addresses, plan_.subnet, containers);
    const auto ports = around_->fallback_by_project.find(project.name);
    routing.isolation.siblings.push_back(
        {containers, ports == around_->fallback_by_project.end() ? HostPortSet{} : ports->second});
    for (const Service& service : project.services) {
        const auto address = memory_.find(project.name, service.name);
        if (!address) continue;
        Translation& one = routing.translations.emplace_back(translation_of(service, ways));
        one.address = *address;
        one.project = routing.projects.size();
    }
    routing.projects.push_back(std::move(containers));
}

// Called after the rules have changed, so the next packet of an ended flow goes to another replica.
// If this fails, at least new flows go there.
void Translator::end_flows(const Change& change, const std::vector<Subnet>& lost,
                           const Ways& ways) const {
    if (change.ends_any()) {
        const auto ends = [&](const Flow& flow) { return change.ends(flow); };
        tell_callers(forget_flows_within(plan_.services, ends), ways, run_);
    }
    // The kernel of this host closes the connections of a replica that has ended here.
    const auto is_far = [&](const Answerer& one) { return !plan_.subnet.contains(one.at.address); };
    if (!ways.here.empty() && std::ranges::any_of(change.gone(), is_far)) {
        const auto ends = [&](const Flow& flow) {
            return plan_.subnet.contains(flow.from.address) && is_far(flow.answerer) &&
                   change.ends_direct(flow);
        };
        tell_callers(forget_flows(ends), ways, run_);
    }
    if (!lost.empty()) tell_callers(forget_flows_of(lost), ways, run_);
}

// Rules judge only the first packet, so a container that loses its access would keep its flows.
void Translator::end_foreign_flows(const Isolation& after, const Ways& ways) const {
    const auto restricted = newly_restricted(isolation_, after);
    const auto is_restricted = [&](const auto& one) { return restricted.contains(one.second); };
    if (std::ranges::none_of(ways.here, is_restricted)) return;
    const auto is_forbidden = [&](const Flow& flow) {
        const Ipv4 caller = flow.from.address;
        const Ipv4 to = flow.to.address;
        if (!plan_.subnet.contains(caller) || !restricted.contains(caller)) return false;
        if (is_within(ways.tunnelled, to) ||
            (plan_.subnet.contains(to) && to != plan_.subnet.gateway())) {
            return !are_siblings(after, caller, to);
        }
        const auto port = host_port_of(flow, plan_.subnet, plan_.services);
        return is_foreign_port(after, caller, port);
    };
    tell_callers(forget_flows(is_forbidden), ways, run_);
}

bool Translator::look() {
    if (!has_choice_ && silence_.targets().empty()) return false;
    const auto count = read_file("/proc/sys/net/netfilter/nf_conntrack_count").value_or("");
    if (silence_.may_skip_look(parse_number<std::uint64_t>(trim(count, "\n")))) return false;
    if (silence_.is_host_idle(read_file("/proc/thread-self/net/snmp").value_or(""))) return false;
    const auto flows = unanswered_within(plan_.services);
    return flows && silence_.look(*flows);
}

}  // namespace shoal::network
