// The name server as the containers of this node find it, at 127.0.0.11: for each one, the names of
// its project, and all that the host can resolve. Used by one thread.
#pragma once

#include "node/base/result.h"
#include "node/host/dns/server.h"
#include "node/host/network/name_sockets.h"
#include "node/host/network/resolv.h"

#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace shoal::host::ctrd {

class ContainerNames {
public:
    explicit ContainerNames(std::shared_ptr<dns::Server> server) : server_(std::move(server)) {}

    // For a container that is about to start. Other names are looked up at `servers`; empty: at
    // those of the host.
    [[nodiscard]] Result<void> open(const std::string& container, const std::string& namespace_path,
                                    const std::vector<std::string>& servers);
    // For one that runs.
    [[nodiscard]] Result<void> reopen(const std::string& container,
                                      const std::string& namespace_path,
                                      const std::vector<std::string>& servers);
    void close(const std::string& container);

    // What /etc/hosts says there. `walled_in`: its networks are internal.
    void tell(const std::string& container, std::string_view project,
              const std::vector<network::HostName>& names, bool walled_in);

private:
    [[nodiscard]] Result<void> serve(const std::string& container,
                                     Result<network::NameSockets> sockets,
                                     const std::vector<std::string>& servers);

    std::shared_ptr<dns::Server> server_;
    std::set<std::string> open_{};
};

}  // namespace shoal::host::ctrd
