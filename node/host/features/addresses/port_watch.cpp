#include "node/host/features/addresses/port_watch.h"

#include "node/runtime/network_news.h"

#include <spdlog/spdlog.h>

#include <utility>

namespace shoal::host::addresses {
namespace {

constexpr const char* kProbePlace = "port probes";
// A range can have thousands of ports, and the fact of a node names all that are closed.
constexpr std::size_t kProbedSharedPortsMax = 32;
// The rules that answer the probes are missing for some seconds after a flush of the firewall.
constexpr int kProbeFailuresReported = 10;

network::ProbedPorts ports_to_probe(const Member& member, const gateway::Supervisor& gateway,
                                    const HostLinks& links) {
    network::ProbedPorts out;
    const auto own = network::parse_ipv4(member.birth().advertised.ip);
    const NetworkNews* news = member.sight().network;
    if (news == nullptr || !own || own->is_loopback() || !links.has(*own, false)) return out;
    out.address = *own;
    const auto& wanted = gateway.report().snapshot->wanted;
    for (const auto& [key, entry] : wanted.table.entries) {
        const bool is_plain = entry.route.tls == job::RouteTls::Off;
        out.of_host.insert(is_plain ? wanted.settings.http_port : wanted.settings.https_port);
    }
    for (const PortNews& one : news->ports) {
        if (one.port.protocol == job::Protocol::Tcp && one.trouble.empty() &&
            out.shared.size() < kProbedSharedPortsMax) {
            out.shared.insert(one.port.number);
        }
    }
    return out;
}

}  // namespace

void PortWatch::probe(Member& member, const gateway::Supervisor& gateway, const HostLinks& links) {
    auto ports = ports_to_probe(member, gateway, links);
    if (ports.of_host.empty() && ports.shared.empty()) return rest(member);
    if (std::exchange(is_probing_, true)) return;
    if (!probe_) probe_ = std::make_shared<network::PortProbe>();
    member.birth().disks->run(
        {kProbePlace, "probing ports"},
        [probe = probe_, ports = std::move(ports)] { return probe->closed_ports(ports); },
        [weak = weak_from_this()](const Result<std::set<std::uint16_t>>& closed) {
            if (const auto self = weak.lock()) self->finish(closed);
        });
}

void PortWatch::finish(const Result<std::set<std::uint16_t>>& closed) {
    is_probing_ = false;
    if (!probe_) return;
    closed_ = closed.value_or(std::set<std::uint16_t>{});
    failures_ = closed ? 0 : failures_ + 1;
    if (failures_ == kProbeFailuresReported) {
        spdlog::warn("floating addresses cannot notice a firewall on this node: {}",
                     closed.error().detail);
    }
}

// The removal of a link waits for a lock of the kernel.
void PortWatch::rest(Member& member) {
    closed_.clear();
    if (!probe_) return;
    member.birth().disks->run(
        {kProbePlace, "removing the link of the probes"},
        [probe = std::exchange(probe_, nullptr)]() mutable -> Result<void> {
            probe.reset();
            return {};
        },
        [](const Result<void>& /*removed*/) {});
}

}  // namespace shoal::host::addresses
