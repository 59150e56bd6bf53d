// How each container finds names: its /etc/hosts, its /etc/resolv.conf, and the name server that
// this points to. Used by one thread.
#pragma once

#include "node/containerd/names/container_names.h"
#include "node/containerd/names/service_names.h"
#include "node/network/network.h"
#include "node/network/resolv.h"
#include "node/runtime/container_network.h"
#include "node/runtime/service_table.h"

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace shoal::host::ctrd {

class NameFiles {
public:
    using Tell = std::function<void(const std::string&)>;

    // What names are made from.
    struct Known {
        const ServiceTable& services;
        const network::Network& network;
        NameContainer name_of;
    };

    NameFiles(std::string folder, std::shared_ptr<dns::Server> server, Tell tell)
        : folder_(std::move(folder)), names_(std::move(server)), tell_(std::move(tell)) {}

    [[nodiscard]] Result<NetworkPlace> make(const placement::StartContainer& request,
                                            const network::Attachment& attachment,
                                            const Known& known);
    void refresh(const placement::ContainerId& id, const Known& known);
    // Refreshes those of the containers whose names may differ from what they were with `before`.
    void refresh_changed(const std::set<placement::ContainerId>& containers,
                         const ServiceTable& before, const Known& known);

    // A container of this job has got or lost its address.
    void note_address_change(const std::string& job) { readdressed_.insert(job); }

    void remove(const std::string& container);

    // After a restart: removes what containers had that no longer run. The name server of the
    // others answers again from their next refresh() on, when it knows their names.
    void adopt(const std::set<std::string>& running);

    // Before the agent ends: lists the host's servers, which containers ask until it is back.
    void hand_over_to_host();

private:
    struct HostsFile {
        std::vector<network::HostName> services{};
        std::vector<network::HostName> callers{};
    };

    [[nodiscard]] bool asks_name_server(const std::string& container) const;
    void serve_again(const std::string& container, const network::Network& network);
    void list_behind_own(const std::string& container, const std::vector<std::string>& servers);

    std::string folder_;
    ContainerNames names_;
    Tell tell_;
    std::set<std::string> readdressed_;  // jobs, since the last refresh_changed()
    agent::VirtualAddresses addresses_;  // at the last refresh_changed()
    std::set<std::string> adopted_;      // and not served yet
    // What /etc/hosts has to list without the name server, for containers where that is more.
    std::map<std::string, HostsFile> without_server_;
};

}  // namespace shoal::host::ctrd
