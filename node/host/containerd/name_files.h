// How each container finds names: its /etc/hosts, its /etc/resolv.conf, and the name server that
// this points to. Used by one thread.
#pragma once

#include "node/host/containerd/container_names.h"
#include "node/host/network/network.h"
#include "node/host/runtime/container_network.h"
#include "node/host/runtime/service_table.h"

#include <functional>
#include <memory>
#include <set>
#include <string>
#include <utility>

namespace shoal::host::ctrd {

class NameFiles {
public:
    using Tell = std::function<void(const std::string&)>;

    // What names are made from.
    struct Known {
        const ServiceTable& services;
        const network::Network& network;
    };

    NameFiles(std::string folder, std::shared_ptr<dns::Server> server, Tell tell)
        : folder_(std::move(folder)), names_(std::move(server)), tell_(std::move(tell)) {}

    [[nodiscard]] Result<NetworkPlace> make(const placement::StartContainer& request,
                                            const network::Attachment& attachment,
                                            const Known& known);
    void refresh(const placement::ContainerId& id, const std::string& container,
                 const Known& known);
    void remove(const std::string& container);

    // After a restart: goes on for the containers that run, and removes what all others had.
    void adopt(const std::set<std::string>& running, const network::Network& network);

private:
    std::string folder_;
    ContainerNames names_;
    Tell tell_;
    bool resolver_told_ = false;
};

}  // namespace shoal::host::ctrd
