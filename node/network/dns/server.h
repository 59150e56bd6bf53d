// A name server on a thread of its own: whatever the agent does, names are answered, and however
// many ask, the agent goes on.
#pragma once

#include "node/base/endpoint.h"
#include "node/base/result.h"
#include "node/network/dns/answer.h"

#include <map>
#include <memory>
#include <string>
#include <vector>

namespace shoal::host::dns {

// May be called from any thread.
class Server {
public:
    Server();
    ~Server();
    Server(const Server&) = delete;
    Server& operator=(const Server&) = delete;

    // By UDP and TCP; `upstream` is asked for all other names. Returns where; Conflict: the port is
    // in use. With `restricted`, `upstream` is asked only for clients with private addresses.
    [[nodiscard]] Result<Endpoint> listen(const Endpoint& at, const std::vector<Endpoint>& upstream,
                                          bool restricted);

    // Sockets that are bound, the one for TCP listening. The server closes them.
    struct Inside {
        int udp = -1;
        int tcp = -1;
        std::vector<Endpoint> upstream{};
    };

    // Answers there as well, until close(name). Before tell(name) nothing is passed on from there.
    void open(const std::string& name, const Inside& inside);
    void close(const std::string& name);
    // From now on this is answered there, before all that others are told.
    void tell(const std::string& name, std::shared_ptr<const Near> near);

    // From now on this is answered.
    void show(Known known);
    // Replaces these parts of the zone, all at once.
    using Parts = std::map<std::string, catalog::Zone>;
    void change(Parts parts);

private:
    class Impl;
    std::unique_ptr<Impl> impl_;
};

// Returns the text that names the servers to which the DNS API passes questions. That is
// /etc/resolv.conf, unless it names the stub of systemd-resolved, which may ask this server in
// turn: then it is `resolved`, the list of the stub's own servers.
[[nodiscard]] std::string without_stub(const std::string& etc, const std::string& resolved);

// The name servers in the text of an /etc/resolv.conf, but for `own`.
[[nodiscard]] std::vector<Endpoint> servers_in(const std::string& resolv, const Endpoint& own);

}  // namespace shoal::host::dns
