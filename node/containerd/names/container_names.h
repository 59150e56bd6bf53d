// The name server as the containers of this node find it, at 127.0.0.11: for each one, the names of
// its project, and all that the host can resolve. Used by one thread.
#pragma once

#include "node/base/result.h"
#include "node/network/dns/server.h"
#include "node/network/name_sockets.h"

#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace shoal::host::ctrd {

class ContainerNames {
public:
    explicit ContainerNames(std::shared_ptr<dns::Server> server) : server_(std::move(server)) {}

    [[nodiscard]] bool is_open(const std::string& container) const {
        return open_.contains(container);
    }

    // Answers at the sockets. Other names are looked up at `servers`; empty: at those of the host.
    void open(const std::string& container, network::NameSockets sockets,
              const std::vector<std::string>& servers);
    void close(const std::string& container);

    void tell(const std::string& container, dns::Near near);

    [[nodiscard]] std::vector<std::string> containers() const;

private:
    std::shared_ptr<dns::Server> server_;
    std::map<std::string, std::shared_ptr<const dns::Near>> open_{};  // what each was told last
};

}  // namespace shoal::host::ctrd
