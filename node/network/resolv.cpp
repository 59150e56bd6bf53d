#include "node/network/resolv.h"

#include "node/network/netlink/files.h"

#include <algorithm>
#include <sstream>
#include <string_view>

namespace shoal::network {
namespace {

// The C library reads no more than three.
constexpr std::size_t kServersMax = 3;

struct Parsed {
    std::vector<std::string> usable{};  // servers a container can reach
    std::vector<std::string> others{};  // search, domain, options: lines kept as they are
};

Parsed parse(const std::string& text) {
    Parsed out;
    std::istringstream lines{text};
    for (std::string line; std::getline(lines, line);) {
        std::istringstream words{line};
        std::string word;
        std::string value;
        words >> word >> value;
        if (word == "nameserver") {
            const auto address = parse_ipv4(value);
            if (address && !address->is_loopback() && !address->is_any()) {
                out.usable.push_back(value);
            }
        } else if (word == "search" || word == "domain" || word == "options") {
            out.others.push_back(line);
        }
    }
    return out;
}

std::string line_of(const std::string& word, const std::vector<std::string>& values) {
    if (values.empty()) return {};
    std::string out = word;
    for (const std::string& value : values) {
        out += " " + value;
    }
    return out + "\n";
}

std::string read_or_empty(const std::string& path) {
    return read_file(path).value_or("");
}

}  // namespace

std::vector<std::string> direct_servers(const ResolvSources& sources,
                                        const std::vector<std::string>& wished) {
    if (!wished.empty()) return wished;
    auto out = parse(sources.etc).usable;
    if (out.empty()) out = parse(sources.upstream).usable;
    if (out.size() > kServersMax) out.resize(kServersMax);
    return out;
}

std::string resolv_conf(const ResolvSources& sources, const ResolverWish& wish) {
    std::string out;
    for (const std::string& server : wish.servers) {
        out += line_of("nameserver", {server});
    }
    for (const std::string& line : parse(sources.etc).others) {
        const auto& instead =
            line.find("options") == line.find_first_not_of(" \t") ? wish.options : wish.search;
        if (instead.empty()) out += line + "\n";
    }
    if (wish.search != std::vector<std::string>{"."}) out += line_of("search", wish.search);
    return out + line_of("options", wish.options);
}

std::string with_servers_behind(const std::string& text, const std::string& first,
                                const std::vector<std::string>& servers) {
    std::string out = line_of("nameserver", {first});
    if (!text.starts_with(out)) return text;
    auto rest = std::string_view{text}.substr(out.size());
    while (rest.starts_with("nameserver")) {
        rest.remove_prefix(std::min(rest.find('\n'), rest.size() - 1) + 1);
    }
    for (std::size_t i = 0; i < std::min(servers.size(), kServersMax - 1); ++i) {
        out += line_of("nameserver", {servers[i]});
    }
    return out.append(rest);
}

ResolvSources read_resolv_sources(const std::string& etc, const std::string& upstream) {
    ResolvSources out;
    out.etc = read_or_empty(etc);
    out.upstream = read_or_empty(upstream);
    return out;
}

std::string hosts_file(const std::string& hostname, Ipv4 address,
                       const std::vector<HostName>& more) {
    std::string out = "127.0.0.1\tlocalhost\n::1\tlocalhost ip6-localhost ip6-loopback\n";
    if (!hostname.empty()) out += to_string(address) + "\t" + hostname + "\n";
    for (const HostName& entry : more)
        out += to_string(entry.address) + "\t" + entry.name + "\n";
    return out;
}

std::string extra_hosts(const std::vector<std::string>& entries, Ipv4 gateway) {
    std::string out;
    for (const std::string& entry : entries) {
        const auto equals = entry.find('=');
        if (equals == std::string::npos) continue;
        const auto address = entry.substr(equals + 1);
        out += (address == "host-gateway" ? to_string(gateway) : address) + "\t" +
               entry.substr(0, equals) + "\n";
    }
    return out;
}

}  // namespace shoal::network
