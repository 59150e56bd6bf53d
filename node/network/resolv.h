// What a container finds in /etc/resolv.conf and /etc/hosts.
//
// A container lists one name server, the agent's. Programs such as nginx ask all that are listed in
// turn and believe each "no such name", so the host's servers are listed only while the agent's
// does not answer.
#pragma once

#include "node/base/result.h"
#include "node/network/rules/ipv4.h"

#include <string>
#include <utility>
#include <vector>

namespace shoal::network {

struct ResolvSources {
    std::string etc{};       // /etc/resolv.conf
    std::string upstream{};  // /run/systemd/resolve/resolv.conf; empty where there is none
};

// What a job wants instead of the node's; empty: the node's.
struct ResolverWish {
    std::vector<std::string> servers{};
    std::vector<std::string> search{};  // "." alone: none
    std::vector<std::string> options{};
};

// Returns the servers that a container can ask itself: those of the job, or else the host's without
// loopback and IPv6. The servers behind the stub of systemd-resolved take its place.
[[nodiscard]] std::vector<std::string> direct_servers(const ResolvSources& sources,
                                                      const std::vector<std::string>& wished);

// Returns the text of a resolv.conf: the servers of `wish`, with its search domains and options or
// else the host's.
[[nodiscard]] std::string resolv_conf(const ResolvSources& sources, const ResolverWish& wish);

// Returns the text with these servers, and no others, right behind `first`. A text that does not
// begin with that server is somebody else's, and stays as it is.
[[nodiscard]] std::string with_servers_behind(const std::string& text, const std::string& first,
                                              const std::vector<std::string>& servers);

// Reads the host's files. A file that is missing counts as empty.
[[nodiscard]] ResolvSources read_resolv_sources(
    const std::string& etc = "/etc/resolv.conf",
    const std::string& upstream = "/run/systemd/resolve/resolv.conf");

struct HostName {
    std::string name{};
    Ipv4 address{};
};

// localhost, the container itself and what the job adds, in this order.
[[nodiscard]] std::string hosts_file(const std::string& hostname, Ipv4 address,
                                     const std::vector<HostName>& more);

// Lines for the end of a hosts file, of "name=address"; "host-gateway" is the node itself.
[[nodiscard]] std::string extra_hosts(const std::vector<std::string>& entries, Ipv4 gateway);

}  // namespace shoal::network
