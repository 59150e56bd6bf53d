#include "node/compose/network_options.h"

#include "node/job/cidr.h"

#include <algorithm>
#include <string_view>

namespace shoal::compose {
namespace {

constexpr std::string_view kBridgeOption = "com.docker.network.bridge.";
constexpr std::string_view kHostBinding = "com.docker.network.bridge.host_binding_ipv4";

const Value& options_of(const Value& network) {
    return at(network, "driver_opts");
}

bool binds_everywhere(const Value& address) {
    return job::is_any_address(address.text) || address.text == "::";
}

// Docker reads booleans as Go does.
bool is_false(const Value& value) {
    return value.is_truth(false) || value.text == "0" || value.text == "f" || value.text == "F";
}

// Returns what to write instead of an option that restricts access; empty for any other.
std::string_view replacement_for(const Member& option) {
    if (!option.key.starts_with(kBridgeOption)) return {};
    const auto name = std::string_view{option.key}.substr(kBridgeOption.size());
    if (name == "enable_icc" && is_false(option.value)) {
        return "the services of a network always reach one another; give each its own network";
    }
    if ((name == "enable_ip_masquerade" && is_false(option.value)) ||
        (name == "inhibit_ipv4" && !is_false(option.value))) {
        return "containers would still reach the outside; use 'internal: true'";
    }
    if (name == "gateway_mode_ipv4" && !option.value.text.starts_with("nat")) {
        return "ports would still be published on the host, and the host would reach the "
               "containers; use 'internal: true', or remove the ports";
    }
    return {};
}

void judge_option(const Member& network, const Member& option, Project& project) {
    Finding finding{{"networks", network.key, "driver_opts", option.key},
                    option.mark,
                    Treatment::Warned,
                    "this option has no effect"};
    if (const auto replacement = replacement_for(option); !replacement.empty()) {
        finding.treatment = Treatment::Refused;
        finding.why = replacement;
    } else if (option.key == "encrypted") {
        finding.treatment = Treatment::Harmless;
        finding.why = "container traffic between nodes is encrypted by default";
    }
    project.findings.push_back(std::move(finding));
}

}  // namespace

void judge_network_options(Project& project, Problems& problems) {
    for (const Member& network : at(project.root, "networks").members) {
        for (const Member& option : options_of(network.value).members) {
            const auto& text = option.value.text;
            if (option.key != kHostBinding) {
                judge_option(network, option, project);
            } else if (!binds_everywhere(option.value) &&
                       (text.find_first_of(":/") != std::string::npos || !job::parse_cidr(text))) {
                problems.unfit(option.value, "host_binding_ipv4", "an IPv4 address");
            }
        }
    }
}

void bind_ports(Project& project, const std::set<std::string>& networks, Service& service) {
    const auto lacks_address = [](const job::PortWish& port) {
        return port.reach == job::PortReach::Published && port.host_ip.empty();
    };
    auto& ports = service.job.container.ports;
    for (const auto& network : networks) {
        const Value& address =
            at(options_of(at(at(project.root, "networks"), network)), kHostBinding);
        if (binds_everywhere(address) || std::ranges::none_of(ports, lacks_address)) continue;
        for (job::PortWish& port : ports) {
            if (lacks_address(port)) port.host_ip = address.text;
        }
        project.remarks.push_back(
            {address.mark, "services." + service.name + ": its ports are published only at " +
                               address.text +
                               " of its node; for every address, write them as "
                               "'0.0.0.0:HOST:CONTAINER'"});
    }
}

}  // namespace shoal::compose
