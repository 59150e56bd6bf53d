#include "node/containerd/make_containerd_runtime.h"

#include "node/containerd/common/apparmor.h"
#include "node/containerd/containerd_runtime.h"
#include "node/containerd/freezer.h"
#include "node/containerd/helper_files.h"
#include "node/containerd/names/bridge_network.h"
#include "node/runtime/oci/cgroup_parent.h"
#include "node/volumes/scratch.h"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <filesystem>
#include <thread>
#include <utility>

namespace shoal::host::ctrd {
namespace {

Settings settings_of(const RuntimeBirth& birth) {
    return {.socket = birth.socket,
            .name_space = birth.name_space,
            .node = birth.node,
            .log_root = birth.log_path,
            .runc_root = birth.volatile_path + "/runc",
            .checks_root = birth.volatile_path + "/checks",
            .cgroup_parent = oci::find_cgroup_parent(),
            .starts_max = 2 * std::max(1U, std::thread::hardware_concurrency()),
            .host = oci::detect_host(),
            .spool = birth.spool_path,
            .fetch_blob = birth.fetch_blob,
            .volumes = birth.volume_path,
            .files = birth.volatile_path + "/files",
            .allow_bind = birth.allow_bind,
            .pins = birth.volatile_path + "/pins",
            .disks = birth.disks};
}

struct OwnedNetwork {
    std::unique_ptr<BridgeNetwork> network{};
};

// What containerd runs, on a network of ours. The network is the first base, so that it outlives
// the runtime that asks it.
class Bridged final : private OwnedNetwork, public ContainerdRuntime {
public:
    Bridged(asio::io_context& loop, Settings settings, std::unique_ptr<BridgeNetwork> owned,
            Report report)
        : OwnedNetwork{std::move(owned)},
          ContainerdRuntime(loop, std::move(settings), std::move(report)) {}

    void serve(const ServiceTable& services) override {
        ContainerdRuntime::serve(services);
        network->serve(services);
    }

    void on_network(const std::function<void(NetworkNews)>& tell) override {
        network->on_news(tell);
    }

    void read_connections(bool with_open, const Connections& done) override {
        network->read_connections(with_open, done);
    }
};

}  // namespace

Result<std::unique_ptr<Runtime>> make_containerd_runtime(asio::io_context& loop,
                                                         const RuntimeBirth& birth,
                                                         Runtime::Report report) {
    auto settings = settings_of(birth);
    thaw_containers(settings);
    settings.host.default_net_raw = !birth.drop_net_raw;
    settings.apparmor = set_up_apparmor();
    auto init = place_init(birth.volatile_path);
    if (!init) return fail(init.error());
    settings.init_path = std::move(*init);
    // /run is often mounted noexec.
    const auto data = std::filesystem::path{birth.log_path}.parent_path().string();
    const auto writer = place_log_writer({birth.volatile_path, data});
    if (!writer) {
        spdlog::warn("{}; containers hang when the disk of their logs is full",
                     writer.error().detail);
    }
    settings.log_writer_path = writer.value_or("");
    settings.scratch = data + volumes::kScratchInData;
    if (!birth.bridged) {
        return std::make_unique<ContainerdRuntime>(loop, std::move(settings), std::move(report));
    }
    auto network = BridgeNetwork::open(
        loop,
        {.node = birth.node,
         .run_dir = birth.volatile_path + "/network",
         .subnet_file = birth.subnet_file,
         .bridge_subnet = birth.bridge_subnet,
         .service_subnet = birth.service_subnet,
         .agent_port = birth.agent_port,
         .forward_for_all = birth.forward_for_all,
         .tunnel = {birth.tunnel_port, birth.tunnel_keys.secret, birth.tunnel_keys.told},
         .block_metadata = birth.block_metadata},
        birth.names, [](const std::string& line) { spdlog::warn("network: {}", line); });
    if (!network) {
        return fail(network.error().code,
                    network.error().detail +
                        ". Containers can share the host's network instead: --network host");
    }
    settings.network = (*network)->seam();
    return std::make_unique<Bridged>(loop, std::move(settings), std::move(*network),
                                     std::move(report));
}

}  // namespace shoal::host::ctrd
