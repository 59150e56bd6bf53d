// The containers of one node: passes what the agent wants to the runtime, and reports what became
// of it. If there is no runtime yet, it says why and tries again.
#pragma once

#include "node/agent/secret_content.h"
#include "node/api/warning.h"
#include "node/host/core/device_watch.h"
#include "node/host/core/network_publisher.h"
#include "node/host/core/scratch_sweeper.h"
#include "node/host/core/service_watch.h"
#include "node/host/core/volume_guard.h"
#include "node/platform/sys/alarm.h"
#include "node/platform/view/cluster_view.h"
#include "node/runtime/runtime.h"

#include <asio/io_context.hpp>

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace shoal::host {

class Containers {
public:
    // See Member::on_docker_socket().
    using OpenDockerSocket = std::function<Result<std::string>(const agent::StartContainer&)>;

    struct World {
        // Empty: this node runs none.
        std::function<Result<std::unique_ptr<Runtime>>(Runtime::Report)> make_runtime{};
        std::function<void(agent::Input)> feed{};
        // Why no container can be started; empty once they can.
        std::function<void(const api::Warning&)> troubled{};
        // The runtime is there, and has not been asked for anything.
        std::function<void()> ready{};
        const Signer* signer = nullptr;  // verifies stored files
        std::shared_ptr<Disks> disks{};
        std::map<std::string, std::string> environment{};  // of containers that do not set it
        std::string node_name{};
        agent::DecryptSecret decrypt_secret{};
        std::string node_address{};
        std::string scratch_root{};
        std::function<WallTime()> wall{};
        OpenDockerSocket open_docker_socket{};
        VolumeMonitor* volume_monitor = nullptr;
        std::function<void(const std::string&)> log_volume_event{};
        std::function<void()> tunnel_changed{};  // It reaches other nodes than before.
    };

    Containers(asio::io_context& loop, World world);
    ~Containers();
    Containers(const Containers&) = delete;
    Containers& operator=(const Containers&) = delete;

    [[nodiscard]] Result<void> open();

    // Once the agent has started, which must outlive this. `opened`: what open() said.
    void begin(const ClusterView& cluster, const Result<void>& opened);

    void start(const agent::StartContainer& what);
    void reload(agent::ReloadContainer what);
    void stop(const agent::StopContainer& what);
    void check(const agent::CheckContainer& what);

    // A claim, a job or a member changed, and services with it perhaps.
    // `key` is that of the fact that has changed, if one has.
    void services_changed(const std::string& key = {});

    // A secret or a piece of a stored file has changed: containers that waited for it may start.
    void files_changed();

    void on_docker_socket(OpenDockerSocket open) { world_.open_docker_socket = std::move(open); }

    // Null: there is none, or not yet.
    [[nodiscard]] Runtime* runtime() const { return runtime_.get(); }

    // Null: containers have no network of their own here, or it has not spoken yet.
    [[nodiscard]] const NetworkNews* network() const { return network_.latest(); }

private:
    void start_with_volumes(const agent::StartContainer& what);
    void report_waiting(const placement::ContainerId& id, const std::string& reason) const;
    [[nodiscard]] Result<void> open_docker_sockets(agent::StartContainer& request) const;
    void go();
    void try_again(const std::string& why);

    asio::io_context& loop_;
    World world_;
    ScratchSweeper scratch_;
    std::optional<ClusterView> cluster_;
    std::unique_ptr<VolumeGuard> volume_guard_;
    std::unique_ptr<Runtime> runtime_;
    std::string missing_;                          // why there is none yet
    std::vector<agent::StopContainer> unstopped_;  // until there is one
    std::map<placement::ContainerId, agent::StartContainer> awaiting_files_;
    Alarm again_;
    Alarm variables_;  // retries the containers that wait for the other jobs of their release
    NetworkPublisher network_;
    std::unique_ptr<ServiceWatch> services_;
    std::unique_ptr<DeviceWatch> devices_;
    // Answers of the runtime may come after this object has gone, so they hold it weakly.
    std::shared_ptr<Containers*> alive_;
};

}  // namespace shoal::host
