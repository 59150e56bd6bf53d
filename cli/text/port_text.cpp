#include "cli/text/port_text.h"

#include "node/job/port_range.h"
#include "node/job/text.h"

#include <fmt/format.h>

namespace shoal::cli {
namespace {

job::PortSpan host_span(const PublishedPort& port) {
    return job::span_of(port.udp ? job::Protocol::Udp : job::Protocol::Tcp, port.host_port,
                        port.count);
}

std::optional<std::vector<job::PortWish>> parse_ports(const Json& texts) {
    std::vector<job::PortWish> out;
    for (const auto& text : texts) {
        const auto wish =
            text.is_string() ? job::parse_port(text.get<std::string>()) : std::nullopt;
        if (!wish) return std::nullopt;
        out.push_back(*wish);
    }
    return out;
}

}  // namespace

std::optional<PublishedPort> parse_published(std::string_view text) {
    const auto wish = job::parse_port(text);
    if (!wish) return std::nullopt;
    PublishedPort out{.host_port = names_host_port(*wish) ? wish->host_port : std::uint16_t{0},
                      .container_port = wish->container_port,
                      .udp = wish->protocol == job::Protocol::Udp,
                      .count = port_count(*wish)};
    const auto& ip = wish->host_ip;
    if (job::is_any_address(ip) || ip == "::") return out;
    out.host_ip = ip.find(':') == std::string::npos ? ip : "[" + ip + "]";
    return out;
}

std::string to_string(const PublishedPort& port) {
    return numbers_of(host_span(port)) + (port.udp ? "/udp" : "");
}

bool overlap(const PublishedPort& a, const PublishedPort& b) {
    return a.host_port != 0 && b.host_port != 0 && host_span(a).overlaps(host_span(b));
}

bool name_same_ports(const Json& a, const Json& b) {
    const auto first = parse_ports(a);
    const auto second = parse_ports(b);
    return first && second && job::are_same_ports(*first, *second);
}

std::vector<std::string> host_ports_of(const api::Slot& slot) {
    if (!api::or_empty(slot.port_ranges).empty()) return *slot.port_ranges;
    std::vector<std::string> out;
    for (const auto& port : slot.ports) {
        out.push_back(std::to_string(port));
    }
    return out;
}

std::vector<std::string> unshared_ranges(const Json& job) {
    std::vector<std::string> out;
    const auto publish = text_at(job, "publish");
    const bool shares = (publish.empty() || publish == "default") &&
                        text_at(job, "mode") != "global" &&
                        text_at(member(job, "process"), "network") != "host";
    if (!shares) return out;
    for (const auto& text : texts_at(job, "ports")) {
        const auto port = parse_published(text);
        if (!port || port->host_port == 0 || !port->host_ip.empty()) continue;
        if (port->count <= job::kPortsMax) continue;
        out.push_back(fmt::format(
            "ports {} answer only on the node of each replica, and a node holds one replica: a "
            "range of more than 256 ports is not shared among nodes",
            to_string(*port)));
    }
    return out;
}

}  // namespace shoal::cli
