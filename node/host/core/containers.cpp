#include "node/host/core/containers.h"

#include "node/agent/file_content.h"
#include "node/base/cause.h"
#include "node/catalog/variables.h"
#include "node/job/docker_socket.h"
#include "node/job/templates.h"
#include "node/runtime/host_name.h"

#include <asio/post.hpp>

#include <chrono>
#include <sys/utsname.h>
#include <utility>

namespace shoal::host {
namespace {

constexpr std::chrono::milliseconds kVariablesAgain{250};
constexpr std::chrono::seconds kRuntimeAgain{5};

job::ReplicaIdentity identity_of_replica(const ClusterView& cluster, const Containers::World& world,
                                         const placement::ContainerId& id) {
    const auto* promise = cluster.ledger().find(placement::replica_id(id));
    utsname kernel{};
    (void)::uname(&kernel);
    return {.job = id.slot.job,
            .global = promise != nullptr && promise->spec.global,
            .index = id.slot.index,
            .epoch = id.epoch,
            .node_id = to_hex(cluster.self()),
            .node_name = world.node_name,
            .architecture = kernel.machine,
            .node_address = world.node_address,
            .default_hostname = hostname_of(id.slot)};
}

}  // namespace

Containers::Containers(asio::io_context& loop, World world)
    : loop_(loop),
      world_(std::move(world)),
      scratch_(world_.scratch_root, world_.disks),
      again_(loop),
      variables_(loop),
      network_(loop, world_.feed),
      alive_(std::make_shared<Containers*>(this)) {}

Containers::~Containers() {
    alive_.reset();
    devices_.reset();
    services_.reset();
    runtime_.reset();
}

Result<void> Containers::open() {
    if (!world_.make_runtime) return {};
    auto runtime = world_.make_runtime([this](const placement::ContainerReport& report) {
        scratch_.note(report);
        world_.feed(agent::RuntimeReported{report});
    });
    if (!runtime) return fail(runtime.error());
    runtime_ = std::move(*runtime);
    runtime_->on_trouble([this](const std::string& why) { world_.troubled({"runtime", why}); });
    return {};
}

void Containers::begin(const ClusterView& cluster, const Result<void>& opened) {
    cluster_ = cluster;
    volume_guard_ = std::make_unique<VolumeGuard>(
        loop_, *cluster_, world_.volume_monitor,
        VolumeGuard::Listener{.start = std::bind_front(&Containers::start_with_volumes, this),
                              .waits = std::bind_front(&Containers::report_waiting, this),
                              .log_event = world_.log_volume_event});
    if (!opened) return try_again(opened.error().detail);
    go();
}

void Containers::go() {
    if (!runtime_) return world_.feed(agent::RuntimeListed{});
    world_.ready();
    services_ = std::make_unique<ServiceWatch>(
        loop_, *cluster_, [this](const ServiceTable& services) { runtime_->serve(services); });
    runtime_->on_network([weak = std::weak_ptr{alive_}](NetworkNews news) {
        const auto self = weak.lock();
        if (!self) return;
        const NetworkNews* before = (*self)->network();
        const bool has_other_ways = before == nullptr || before->detours != news.detours;
        (*self)->network_.update(*(*self)->cluster_, std::move(news));
        if (has_other_ways) (*self)->world_.tunnel_changed();
    });
    runtime_->list([weak = std::weak_ptr{alive_}](std::vector<placement::ContainerReport> all) {
        const auto self = weak.lock();
        if (!self) return;
        (*self)->scratch_.adopt(all, (*self)->cluster_->ledger());
        (*self)->world_.feed(agent::RuntimeListed{std::move(all)});
        (*self)->services_->begin();
    });
    if (runtime_->images() != nullptr) {  // else containers are only pretended, and devices too
        devices_ = std::make_unique<DeviceWatch>(
            loop_, world_.disks, [this](const placement::HostDevices& devices) {
                world_.feed(agent::HostFacts{.devices = devices});
            });
        devices_->look();
    }
    for (const auto& what : std::exchange(unstopped_, {})) {
        runtime_->stop(what);
    }
}

// What runs here is not known until then, so nothing is said of it.
void Containers::try_again(const std::string& why) {
    if (why != missing_) {
        missing_ = why;
        world_.troubled({"container-network", "no container can be started here: " + why +
                                                  "; this node tries again every few seconds"});
    }
    again_.set_in(kRuntimeAgain, [this] {
        if (const auto opened = open(); !opened) return try_again(opened.error().detail);
        missing_.clear();
        world_.troubled({});
        go();
    });
}

void Containers::start(const agent::StartContainer& what) {
    if (runtime_) volume_guard_->start(what);
}

void Containers::report_waiting(const placement::ContainerId& id, const std::string& reason) const {
    world_.feed(agent::RuntimeReported{
        {.id = id, .state = placement::ContainerState::Pulling, .detail = reason}});
}

void Containers::start_with_volumes(const agent::StartContainer& what) {
    if (world_.wall &&
        catalog::awaits_variables(cluster_->view(), what.id.slot.job, world_.wall())) {
        awaiting_files_.insert_or_assign(what.id, what);
        return variables_.set_in(kVariablesAgain, [this] { files_changed(); });
    }
    if (services_) services_->look();
    auto whole = what;
    if (whole.container.templates) {
        job::fill_in_templates(whole.container, identity_of_replica(*cluster_, world_, what.id));
    }
    whole.container.environment.insert(world_.environment.begin(), world_.environment.end());
    whole.container.environment.merge(catalog::variables_for(cluster_->view(), what.id.slot.job));
    auto loaded = agent::load_files(whole.container.files, cluster_->store(), *world_.signer);
    if (loaded) {
        loaded = agent::load_secrets(whole, cluster_->store(), cluster_->view(), cluster_->ledger(),
                                     world_.decrypt_secret);
    }
    if (!loaded) {
        awaiting_files_.insert_or_assign(what.id, what);
        return report_waiting(what.id, loaded.error().detail);
    }
    if (const auto opened = open_docker_sockets(whole); !opened) {
        return world_.feed(agent::RuntimeReported{{.id = what.id,
                                                   .state = placement::ContainerState::StartFailed,
                                                   .detail = opened.error().detail,
                                                   .code = {Cause::StartFailed}}});
    }
    scratch_.note(whole);
    runtime_->start(whole);
}

// Replaces the source of each such mount with the path that the runtime is to mount.
Result<void> Containers::open_docker_sockets(agent::StartContainer& request) const {
    for (auto& mount : request.container.mounts) {
        if (!job::is_docker_socket(mount)) continue;
        if (!world_.open_docker_socket)
            return fail(Errc::Refused, "this node serves no Docker socket");
        auto path = world_.open_docker_socket(request);
        if (!path) return fail(path.error());
        mount.source = std::move(*path);
    }
    return {};
}

void Containers::reload(agent::ReloadContainer what) {
    if (!runtime_) return;
    const auto answer = [weak = std::weak_ptr{alive_}](placement::CheckReport report) {
        if (const auto self = weak.lock()) {
            (*self)->world_.feed(agent::CheckReported{std::move(report)});
        }
    };
    const auto loaded = agent::load_files(what.files, cluster_->store(), *world_.signer);
    if (loaded) return runtime_->reload(what, answer);
    answer(placement::CheckReport{
        .id = what.id, .number = what.number, .output = loaded.error().detail});
}

void Containers::files_changed() {
    for (const auto& [id, what] : std::exchange(awaiting_files_, {})) {
        if (cluster_->ledger().find(placement::replica_id(id)) != nullptr) start(what);
    }
}

void Containers::stop(const agent::StopContainer& what) {
    awaiting_files_.erase(what.id);
    if (volume_guard_) volume_guard_->cancel(what.id);
    if (services_) return services_->part(what, [this, what] { runtime_->stop(what); });
    if (runtime_) return runtime_->stop(what);
    if (!missing_.empty()) return unstopped_.push_back(what);
    asio::post(loop_, [weak = std::weak_ptr{alive_}, id = what.id] {
        if (const auto self = weak.lock()) {
            (*self)->world_.feed(
                agent::RuntimeReported{{.id = id, .state = placement::ContainerState::Gone}});
        }
    });
}

void Containers::check(const agent::CheckContainer& what) {
    if (!runtime_) return;
    runtime_->check(what, [weak = std::weak_ptr{alive_}](placement::CheckReport report) {
        if (const auto self = weak.lock()) {
            (*self)->world_.feed(agent::CheckReported{std::move(report)});
        }
    });
}

void Containers::services_changed(const std::string& key) {
    if (!services_) return;
    services_->changed(key);
    scratch_.sweep(cluster_->ledger());
}

}  // namespace shoal::host
