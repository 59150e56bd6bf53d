// Derives a node's facts and its container runtime from the agent's options and the host.
#include "node/base/level.h"
#include "node/base/utf8.h"
#include "node/base/version.h"
#include "node/host/core/node.h"
#include "node/job/platform.h"
#include "node/os/architecture.h"
#include "node/runtime/fake_runtime.h"
#include "node/runtime/oci/cgroup_parent.h"

#include <algorithm>
#include <array>
#include <filesystem>
#include <thread>
#include <unistd.h>
#include <utility>

namespace shoal::host {
namespace {

std::string host_name() {
    std::array<char, 256> text{};
    if (gethostname(text.data(), text.size() - 1) != 0) return "node";
    const std::string name = text.data();
    return is_utf8(name) ? name : "node";  // The kernel takes any bytes for a name.
}

// The host's resources, less a tenth that is left for the host itself.
job::Resources host_capacity() {
    const auto cores = std::max(1U, std::thread::hardware_concurrency());
    const auto pages = static_cast<std::uint64_t>(std::max(0L, sysconf(_SC_PHYS_PAGES)));
    const auto page = static_cast<std::uint64_t>(std::max(0L, sysconf(_SC_PAGESIZE)));
    return {cores * 900, pages * page / 10 * 9};
}

placement::Restriction restriction_of(std::optional<bool> setting) {
    if (!setting) return placement::Restriction::Default;
    return *setting ? placement::Restriction::On : placement::Restriction::Off;
}

}  // namespace

placement::NodeFacts Node::facts() const {
    auto capacity = host_capacity();
    if (options_.capacity.cpu_milli != 0) capacity.cpu_milli = options_.capacity.cpu_milli;
    if (options_.capacity.memory_bytes != 0) capacity.memory_bytes = options_.capacity.memory_bytes;
    return {.name = options_.name.empty() ? host_name() : options_.name,
            .zone = options_.zone,
            .version = build_version(),
            .labels = options_.labels,
            .capacity = capacity,
            .runtime = options_.runtime != RuntimeKind::None,
            .addresses = {advertised_},
            .privileged = options_.allow_privileged,
            .binds = options_.allow_bind,
            .level = kLevel,
            .routes = options_.runtime == RuntimeKind::Containerd &&
                      options_.network == NetworkKind::Bridge,
            .strict_permits = options_.strict_permits,
            .share_servers = options_.allow_mount,
            .architecture = os::architecture() == job::kAmd64 ? std::string{} : os::architecture(),
            .lacks_memory_controller =
                options_.runtime == RuntimeKind::Containerd && oci::lacks_memory_controller(),
            .tunnel_only = restriction_of(options_.tunnel_port == 0 ? false : options_.tunnel_only),
            .block_metadata = restriction_of(options_.block_metadata)};
}

Member::MakeRuntimeFor Node::runtime_maker(const ClusterId& cluster,
                                           const std::shared_ptr<Disks>& disks) {
    if (options_.runtime == RuntimeKind::Fake) {
        return [this, cluster](Runtime::Report report,
                               const FetchBlob& /*fetch*/) -> Result<std::unique_ptr<Runtime>> {
            return std::make_unique<FakeRuntime>(
                loop_,
                FakeRuntime::Places{.file = data_.state_path() + "/fake-containers.json",
                                    .logs = data_.log_path(),
                                    .volumes = data_.volumes_path(cluster)},
                std::move(report));
        };
    }
    if (options_.runtime == RuntimeKind::None || !make_containerd_) return {};
    return [this, cluster, disks](Runtime::Report report, FetchBlob fetch) {
        // containerd and its shims have another working directory.
        const auto absolute = [](const std::string& path) {
            std::error_code ignored;
            return std::filesystem::absolute(path, ignored);
        };
        RuntimeBirth birth{.node = signer_->id(),
                           .socket = absolute(options_.containerd_socket),
                           .name_space = options_.containerd_namespace,
                           .log_path = absolute(data_.log_path()),
                           .volatile_path = absolute(options_.socket).parent_path(),
                           .bridged = options_.network == NetworkKind::Bridge,
                           .bridge_subnet = options_.bridge_subnet,
                           .service_subnet = options_.service_subnet,
                           .subnet_file = absolute(options_.data_dir) / "bridge-subnet",
                           .spool_path = absolute(data_.spool_path()),
                           .fetch_blob = std::move(fetch),
                           .volume_path = absolute(data_.volumes_path(cluster)),
                           .allow_bind = options_.allow_bind,
                           .agent_port = options_.port,
                           .forward_for_all = options_.allow_forwarding,
                           .disks = disks,
                           .tunnel_port = options_.tunnel_port,
                           .tunnel_keys = signer_->tunnel_keys(),
                           .block_metadata = options_.block_metadata.value_or(true),
                           .drop_net_raw = options_.drop_net_raw};
        return make_containerd_(loop_, std::move(birth), std::move(report));
    };
}

}  // namespace shoal::host
