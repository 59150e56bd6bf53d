#include "node/job/port_range.h"

#include "node/job/text.h"

#include <algorithm>
#include <utility>

namespace shoal::job {
namespace {

// Says what is wrong with a wish that has a last container port; empty if nothing is.
std::string fault_of_range(const PortWish& wish, const Template& container) {
    if (!is_range(wish) || wish.host_port_last != 0 ||
        span_at(wish.host_port, wish).size() != port_count(wish)) {
        return "is not a range of equal length on the host and in the container";
    }
    if (container.process.host_network) return {};
    const bool everywhere =
        container.publish == Publish::Ingress || container.publish == Publish::All;
    const bool is_to_be_shared =
        wish.shared || (everywhere && wish.host_port != 0 && wish.host_ip.empty());
    if (is_large_range(wish) && is_to_be_shared) {
        return "has more than 256 ports, so it cannot be published on every node; set 'publish' "
               "(--publish-on) to host, or omit that setting";
    }
    for (const PortWish& other : container.ports) {
        if (&other == &wish || !want_same_host_port(wish, other)) continue;
        return "has a host port in common with '" + to_string(other) + "'";
    }
    return {};
}

// Removes what the accepting node has added.
std::vector<PortWish> as_submitted(std::vector<PortWish> ports) {
    std::erase_if(ports, [](const PortWish& wish) { return wish.reach == PortReach::Implied; });
    for (PortWish& wish : ports) {
        wish.shared = false;
    }
    return ports;
}

}  // namespace

PortSpan span_of(Protocol protocol, std::uint16_t first, std::uint32_t count) {
    const auto last = first + std::clamp<std::uint32_t>(count, 1, UINT16_MAX + 1U - first) - 1;
    return {protocol, first, static_cast<std::uint16_t>(last)};
}

PortSpan span_at(std::uint16_t first, const PortWish& wish) {
    return span_of(wish.protocol, first, port_count(wish));
}

std::string numbers_of(const PortSpan& span) {
    const auto first = std::to_string(span.first);
    return span.size() == 1 ? first : first + "-" + std::to_string(span.last);
}

std::uint32_t port_count(const PortWish& wish) {
    const std::uint32_t last = wish.container_port_last;
    return last > wish.container_port ? last - wish.container_port + 1U : 1U;
}

PortWish part_of_range(PortWish wish, std::uint32_t offset, std::uint32_t count) {
    if (wish.host_port != 0) wish.host_port = static_cast<std::uint16_t>(wish.host_port + offset);
    wish.container_port = static_cast<std::uint16_t>(wish.container_port + offset);
    wish.container_port_last =
        static_cast<std::uint16_t>(count > 1 ? wish.container_port + count - 1 : 0);
    return wish;
}

bool want_same_host_port(const PortWish& a, const PortWish& b) {
    return names_host_port(a) && names_host_port(b) &&
           span_at(a.host_port, a).overlaps(span_at(b.host_port, b)) &&
           (a.host_ip == b.host_ip || is_any_address(a.host_ip) || is_any_address(b.host_ip));
}

bool expand_port_ranges(std::vector<PortWish>& ports) {
    if (std::none_of(ports.begin(), ports.end(), is_range)) return true;
    std::vector<PortWish> singles;
    for (const PortWish& wish : ports) {
        if (singles.size() + port_count(wish) > kPortsMax) return false;
        for (std::uint32_t offset = 0; offset < port_count(wish); ++offset) {
            singles.push_back(part_of_range(wish, offset, 1));
        }
    }
    ports = std::move(singles);
    return true;
}

bool expand_port_ranges(Spec& spec) {
    return expand_port_ranges(spec.container.ports);
}

bool are_same_ports(std::vector<PortWish> a, std::vector<PortWish> b) {
    expand_port_ranges(a);
    expand_port_ranges(b);
    return a == b;
}

void keep_port_notation(Spec& spec, const Spec& before) {
    auto stored = as_submitted(before.container.ports);
    if (are_same_ports(stored, spec.container.ports)) spec.container.ports = std::move(stored);
}

Result<void> validate_port_ranges(const Template& container) {
    std::size_t listed = 0;
    for (const PortWish& wish : container.ports) {
        if (wish.reach != PortReach::Implied && !is_large_range(wish)) listed += port_count(wish);
        if (wish.container_port_last == 0) continue;
        const auto fault = fault_of_range(wish, container);
        if (fault.empty()) continue;
        return fail(Errc::Malformed, "ports: '" + to_string(wish).substr(0, 128) + "' " + fault);
    }
    if (listed <= kListedPortsMax) return {};
    return fail(Errc::TooLarge,
                "ports: more than 4096 in ranges of up to 256 ports; use fewer and larger ranges");
}

}  // namespace shoal::job
