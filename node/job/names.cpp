#include "node/job/names.h"

#include "node/job/port_range.h"
#include "node/job/spec.h"
#include "node/job/words.h"

#include <algorithm>
#include <set>

namespace shoal::job {
namespace {

constexpr std::size_t kShownMax = 64;  // of what is wrong

// Reaches a port of the container from the other nodes.
bool is_for_nodes(const PortWish& wish) {
    if (is_large_range(wish)) return false;
    return wish.reach != PortReach::Published || is_any_address(wish.host_ip);
}

constexpr std::size_t kServicePortsMax = 256;  // of all services of a job

Result<void> require_dns_label(const std::string& member, const std::string& text) {
    constexpr std::size_t kLabelMax = 63;
    const bool is_label =
        !text.empty() && text.size() <= kLabelMax && text.front() != '-' && text.back() != '-' &&
        text.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-") == std::string::npos;
    if (is_label) return {};
    return fail(Errc::Malformed, member + ": '" + text.substr(0, kShownMax) +
                                     "' is not a valid DNS label; expected 1 to 63 lower-case "
                                     "letters, digits and '-', without '-' at either end");
}

// Returns what is wrong with the service, apart from the spelling of its name; empty if nothing is.
std::string fault_of_service(const ServiceName& service) {
    if (service.name == "localhost") return "names the container itself; choose another name";
    std::set<PlainPort> seen;
    for (const ServicePort& one : service.ports) {
        const PlainPort port{one.port, one.protocol};
        if (one.port == 0 || one.target == 0) {
            return "needs a port and a target from 1 to 65535 in each item of its ports";
        }
        if (!seen.insert(port).second) return "lists port " + to_string(port) + " twice";
        if (!one.name.empty() && !require_dns_label({}, one.name)) {
            return "needs a DNS label, such as 'peer', as the name of port " + to_string(port);
        }
        if (service.headless && one.port != one.target) {
            return "is headless, so port " + to_string(port) +
                   " cannot lead to another port; make port and target equal, or remove 'headless'";
        }
    }
    return {};
}

Result<void> validate_service_names(const std::vector<ServiceName>& services) {
    std::set<std::string_view> seen;
    std::size_t ports = 0;
    for (const ServiceName& service : services) {
        if (auto good = require_dns_label("services", service.name); !good) return good;
        const std::string fault =
            seen.insert(service.name).second ? fault_of_service(service) : "is listed twice";
        if (!fault.empty()) {
            return fail(Errc::Malformed, ("services: '" + service.name).append("' ").append(fault));
        }
        ports += service.ports.size();
    }
    if (seen.size() <= kAliasesMax && ports <= kServicePortsMax) return {};
    return fail(Errc::TooLarge, "services: more than 64 names, or more than 256 ports in all");
}

// They are sorted, so that the order of the services does not change the template.
std::set<PlainPort> service_targets(const Naming& naming) {
    std::set<PlainPort> out;
    for (const ServiceName& service : naming.services) {
        for (const ServicePort& port : service.ports) {
            out.insert({port.target, port.protocol});
        }
    }
    return out;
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
    if (auto good = validate_service_names(naming.services); !good) return good;
    if (naming.name_space.empty()) return {};
    return require_dns_label("namespace", naming.name_space);
}

void imply_ports(Spec& spec, const std::vector<PlainPort>& image) {
    auto& ports = spec.container.ports;
    std::erase_if(ports, [](const PortWish& wish) { return wish.reach == PortReach::Implied; });
    if (spec.container.process.no_network) return;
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
    for (const PlainPort& port : service_targets(spec.naming)) {
        wanted.push_back(span_of(port.protocol, port.number));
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
