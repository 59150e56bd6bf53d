#include "node/job/names.h"

#include "node/job/port_range.h"
#include "node/job/spec.h"
#include "node/job/words.h"

#include <algorithm>

namespace shoal::job {
namespace {

constexpr std::size_t kShownMax = 64;  // of what is wrong

// Reaches a port of the container from the other nodes.
bool is_for_nodes(const PortWish& wish) {
    if (is_large_range(wish)) return false;
    return wish.reach != PortReach::Published || is_any_address(wish.host_ip);
}

}  // namespace

std::string to_string(const PlainPort& port) {
    return std::to_string(port.number) + (port.protocol == Protocol::Udp ? "/udp" : "/tcp");
}

std::string_view project_of(std::string_view job) {
    const auto slash = job.find('/');
    return slash == std::string_view::npos ? std::string_view{} : job.substr(0, slash);
}

std::string_view service_of(std::string_view job) {
    const auto slash = job.find('/');
    return slash == std::string_view::npos ? job : job.substr(slash + 1);
}

std::size_t text_size(const std::vector<ServiceName>& services) {
    constexpr std::size_t kPortBytes = 8;
    std::size_t out = 0;
    for (const ServiceName& service : services) {
        out += service.name.size() + kPortBytes * service.ports.size();
    }
    return out;
}

Result<void> validate(const Naming& naming) {
    if (naming.aliases.size() > kAliasesMax || naming.links.size() > kAliasesMax ||
        naming.networks.size() > kAliasesMax) {
        return fail(Errc::TooLarge, "more than 64 aliases, links or networks");
    }
    for (const auto& network : naming.networks) {
        if (is_volume_name(network)) continue;
        return fail(Errc::Malformed,
                    "networks: '" + network.substr(0, kShownMax) +
                        "' is not a valid name; expected letters, digits, '_', '.' and '-'");
    }
    const auto no_name = [](const std::string& member, const std::string& name) {
        return fail(Errc::Malformed, member + ": '" + name.substr(0, kShownMax) +
                                         "' is not a valid host name; expected " + kHostNameRule);
    };
    for (const auto& alias : naming.aliases) {
        if (!is_host_name(alias)) return no_name("aliases", alias);
    }
    for (const auto& [name, job] : naming.links) {
        if (!is_host_name(name)) return no_name("links", name);
        if (!is_name(job)) {
            return fail(Errc::Malformed,
                        "links: '" + job.substr(0, kShownMax) + "' is not a valid job name");
        }
    }
    return {};
}

void imply_ports(Spec& spec, const std::vector<PlainPort>& image) {
    auto& ports = spec.container.ports;
    std::erase_if(ports, [](const PortWish& wish) { return wish.reach == PortReach::Implied; });
    if (project_of(spec.name).empty() && spec.routes.empty()) return;
    std::vector<PortSpan> wanted;
    wanted.reserve(image.size() + ports.size());
    for (const PlainPort& port : image) {
        wanted.push_back(span_of(port.protocol, port.number));
    }
    for (const PortWish& wish : ports) {
        if (!is_large_range(wish)) wanted.push_back(span_at(wish.container_port, wish));
    }
    for (const Route& route : spec.routes) {
        if (!spec.container.process.host_network)
            wanted.push_back(span_of(Protocol::Tcp, route.port));
    }
    for (const PortSpan& span : wanted) {
        const bool known = std::any_of(ports.begin(), ports.end(), [&](const PortWish& wish) {
            const auto has = span_at(wish.container_port, wish);
            return is_for_nodes(wish) && has.protocol == span.protocol && has.first <= span.first &&
                   span.last <= has.last;
        });
        if (known || span.first == 0 || ports.size() >= kPortsMax) continue;
        const PortWish first{
            .container_port = span.first, .protocol = span.protocol, .reach = PortReach::Implied};
        ports.push_back(part_of_range(first, 0, span.size()));
    }
}

}  // namespace shoal::job
