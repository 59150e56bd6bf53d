// How the daemon comes by a runtime it does not link: the program hands one in, so that the host
// itself builds and is tested without gRPC.
#pragma once

#include "node/base/id.h"
#include "node/base/result.h"
#include "node/network/dns/server.h"
#include "node/platform/identity/sodium_signer.h"
#include "node/platform/sys/disks.h"
#include "node/runtime/runtime.h"

#include <asio/io_context.hpp>

#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace shoal::host {

struct RuntimeBirth {
    NodeId node{};
    std::string socket{};         // of containerd
    std::string name_space{};     // of this node, in containerd
    std::string log_path{};       // output of containers is written below it
    std::string volatile_path{};  // of this node alone; empty after the host has booted
    bool bridged = true;          // each container a network of its own; else the host's
    std::string bridge_subnet{};  // empty: remembered, or chosen
    std::string service_subnet{};
    std::string subnet_file{};  // remembers both
    std::string spool_path{};   // where an image's blobs wait until they are whole
    FetchBlob fetch_blob{};     // from other nodes
    std::string volume_path{};  // volumes are directories below it
    std::vector<std::string> allow_bind{};
    std::uint16_t agent_port = 0;  // of the agents, closed to containers on the bridge
    bool forward_for_all = false;  // the host may forward for others than containers
    std::shared_ptr<Disks> disks{};
    std::shared_ptr<dns::Server> names{};  // containers on the bridge are answered by it, too
    std::uint16_t tunnel_port = 0;         // 0: no tunnel
    TunnelKeys tunnel_keys{};
    bool block_metadata = false;  // these two are the options of the same names
    bool drop_net_raw = false;
};

using MakeRuntime = std::function<Result<std::unique_ptr<Runtime>>(asio::io_context&, RuntimeBirth,
                                                                   Runtime::Report)>;

}  // namespace shoal::host
