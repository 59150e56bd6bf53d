#include "node/network/netlink/wireguard.h"

#include "node/network/netlink/program.h"

#include <algorithm>
#include <arpa/inet.h>

namespace shoal::network {
namespace {

Result<void> run_of_package(const std::string& package, const std::vector<std::string>& words,
                            const std::string& input) {
    const auto ran = run_program(words, input);
    if (!ran) {
        const bool missing = ran.error().code == Errc::NotFound;
        return fail(ran.error().code,
                    ran.error().detail + (missing ? ": install the package " + package : ""));
    }
    if (ran->status == 0) return {};
    std::string said = ran->out.empty() ? ran->err : ran->out;
    return fail(Errc::Io, words.front() + ": " + said.substr(0, said.find('\n')));
}

// Empty for what is no address: `wg` would ask a name server for it.
std::string endpoint_line(const Peer& peer) {
    in6_addr ignored{};
    const bool six = ::inet_pton(AF_INET6, peer.address.c_str(), &ignored) == 1 &&
                     peer.address.find('\0') == std::string::npos;
    if (!six && !parse_ipv4(peer.address)) return {};
    return "Endpoint = " + (six ? "[" + peer.address + "]" : peer.address) + ":" +
           std::to_string(peer.port) + "\n";
}

}  // namespace

Result<Link> make_tunnel_link(Netlink& kernel, const std::string& name) {
    if (!make_wireguard(kernel, name)) {
        const auto started = run_of_package("wireguard-go", {"wireguard-go", name}, {});
        if (!started) {
            return fail(Errc::Unavailable,
                        "the kernel has no WireGuard, and " + started.error().detail);
        }
    }
    const auto link = find_link(kernel, name);
    if (!link) return fail(link.error());
    if (!*link) return fail(Errc::NotFound, "link " + name + " vanished");
    return **link;
}

std::string tunnel_text(const TunnelEnd& own, const std::vector<Peer>& peers,
                        const std::vector<Peer>& before) {
    std::string out = "[Interface]\nPrivateKey = " + own.secret_key +
                      "\nListenPort = " + std::to_string(own.port) + "\n";
    for (const Peer& peer : peers) {
        if (peer.dead) continue;
        // Both ends send, so each passes the other's stateful firewall.
        out += "[Peer]\nPublicKey = " + peer.key + "\nAllowedIPs = " + to_string(peer.subnet) +
               "\nPersistentKeepalive = 25\n";
        if (std::ranges::find(before, peer) == before.end()) out += endpoint_line(peer);
    }
    return out;
}

Result<void> configure_tunnel(const std::string& name, const std::string& text) {
    return run_of_package("wireguard-tools", {"wg", "syncconf", name, "/dev/stdin"}, text);
}

}  // namespace shoal::network
