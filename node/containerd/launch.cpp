#include "node/containerd/launch.h"

#include "node/api/image_name.h"
#include "node/containerd/client/on_disk.h"
#include "node/containerd/common/apparmor.h"
#include "node/containerd/common/log_files.h"
#include "node/containerd/common/replica_address.h"
#include "node/containerd/images/blob_files.h"
#include "node/containerd/images/image_store.h"
#include "node/containerd/images/unpack.h"
#include "node/containerd/mounts/mounting.h"
#include "node/containerd/mounts/own_files.h"
#include "node/containerd/mounts/root_files.h"
#include "node/containerd/mounts/socket_mounts.h"
#include "node/job/device.h"
#include "node/job/device_limits.h"
#include "node/job/docker_socket.h"
#include "node/job/words.h"
#include "node/runtime/host_name.h"
#include "node/runtime/oci/cgroup_parent.h"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <chrono>
#include <csignal>
#include <iterator>
#include <memory>
#include <utility>

namespace shoal::host::ctrd {
namespace {

constexpr const char* kStopSignal = "shoal.stop-signal";
constexpr std::chrono::seconds kGrace{10};  // before it, for those whose job cannot be asked

// On the host's network a program has to listen where it was told to: PORT_<its own port>.
std::vector<std::string> node_environment(const placement::StartContainer& request,
                                          bool host_network) {
    std::vector<std::string> out{"SHOAL_JOB=" + request.id.slot.job,
                                 "SHOAL_SLOT=" + std::to_string(request.id.slot.index)};
    if (!host_network) return out;
    const auto& wishes = request.container.ports;
    for (std::size_t i = 0; i < wishes.size() && i < request.host_ports.size(); ++i) {
        if (!needs_host_port(wishes[i])) continue;
        const std::uint32_t first = request.host_ports[i];
        if (i == 0) out.push_back("PORT=" + std::to_string(first));
        const auto count = is_large_range(wishes[i]) ? 1 : port_count(wishes[i]);
        for (std::uint32_t offset = 0; offset < count; ++offset) {
            out.push_back("PORT_" + std::to_string(wishes[i].container_port + offset) + "=" +
                          std::to_string(first + offset));
        }
    }
    return out;
}

Awaitable<Result<NetworkPlace>> attach(Site& site, const placement::StartContainer& request) {
    const auto& wished = request.container.process;
    if (wished.no_network) co_return NetworkPlace{.hosts_file = {}, .resolver_file = {}};
    if (!site.settings.network.attach || wished.host_network) {
        const bool own_files = !wished.extra_hosts.empty() || !wished.dns.empty() ||
                               !wished.dns_search.empty() || !wished.dns_opt.empty();
        if (!own_files) co_return NetworkPlace{};
        co_return fail(Errc::Malformed,
                       "extra_hosts and dns: not supported for a container that shares this node's "
                       "network and resolver files");
    }
    const auto answer = std::make_shared<Result<NetworkPlace>>();
    co_await suspend([&](Wake wake) {
        const auto shared = std::make_shared<Wake>(std::move(wake));
        site.settings.network.attach(request, [answer, shared](Result<NetworkPlace> place) {
            *answer = std::move(place);
            (*shared)();
        });
    });
    co_return std::move(*answer);
}

// If a part of the image is missing, somebody may have removed it since the last look: then look
// again.
Error unless_removed(Site& site, const std::string& image, Error error) {
    const std::string digest{api::digest_in(image)};
    if (error.code == Errc::NotFound && site.whole_images.erase(digest) > 0) {
        error.code = Errc::Unavailable;
    }
    return error;
}

oci::ImageConfig image_as_wished(const Image& image, const job::ProcessWish& wished) {
    auto out = image.config;
    if (!wished.user.empty()) out.user = wished.user;
    if (!wished.stop_signal.empty()) out.stop_signal = job::signal_number(wished.stop_signal);
    return out;
}

std::string hostname_for(const placement::StartContainer& request) {
    const auto& wished = request.container.process.hostname;
    return wished.empty() ? hostname_of(request.id.slot) : wished;
}

oci::SpecWish wish_of(const Site& site, const placement::StartContainer& request,
                      const Image& image, const NetworkPlace& network, const std::string& id) {
    return {
        .id = id,
        .hostname = hostname_for(request),
        .container = request.container,
        .image = image_as_wished(image, request.container.process),
        .cgroups_path = cgroups_paths_of(site.settings, id).front(),
        .network_namespace = network.namespace_path,
        .hosts_file = network.hosts_file,
        .resolver_file = network.resolver_file,
        .init_path = oci::needs_init(request.container) ? site.settings.init_path : std::string{},
        .environment = node_environment(request, network.namespace_path.empty()),
        .host = site.settings.host};
}

Result<oci::User> user_of(const oci::SpecWish& wish, std::string_view passwd,
                          std::string_view group) {
    auto user = oci::find_user(wish.image.user, passwd, group);
    if (!user) return user;
    auto groups = wish.container.process.groups;
    if (const auto id = wish.container.process.fs_group) groups.push_back(std::to_string(id));
    const auto added = oci::add_groups(*user, groups, group);
    if (!added) return fail(added.error());
    return user;
}

// The wish with what its node mounts into it. The host's own files are not the container's to
// write.
Result<oci::SpecWish> with_mounts(const Site& site, const placement::StartContainer& request,
                                  oci::SpecWish wish) {
    const auto& wished = request.container.process;
    auto devices = oci::devices_named(wished.devices);
    if (!devices) return fail(devices.error());
    wish.devices = wished.privileged ? oci::host_devices() : std::move(*devices);
    auto disks = oci::disks_named(job::limited_disks(wished));
    if (!disks) return fail(disks.error());
    wish.disks = std::move(*disks);
    if (wished.no_network) add_loopback_files(wish.container, wish.hostname);
    auto files = write_files(site, wish.id, wish.container);
    if (!files) return fail(files.error());
    wish.files = std::move(*files);
    if (wished.attach_stdin) {
        auto pipe = make_input_pipe(site, wish.id);
        if (!pipe) return fail(pipe.error());
        wish.input_pipe = std::move(*pipe);
    }
    wish.own_files = wish.hosts_file != NetworkPlace{}.hosts_file && !wish.hosts_file.empty();
    if (!wish.own_files) return wish;
    auto named = write_hostname(wish.hosts_file, wish.hostname);
    if (!named) return fail(named.error());
    wish.hostname_file = std::move(*named);
    return wish;
}

// What devices bring along that are more than a file. Their descriptions are on a disk.
Awaitable<Result<oci::SpecWish>> with_vendors(Site& site, oci::SpecWish wish) {
    const auto wished = wish.container.process;
    if (std::none_of(wished.devices.begin(), wished.devices.end(), job::parse_vendor_device)) {
        co_return wish;
    }
    Disks::Errand errand{"devices for " + wish.id, "reading CDI specifications"};
    const auto look = [wished] { return oci::vendor_devices(wished.devices); };
    auto found = co_await on_disk(site.disks, std::move(errand), look);
    if (!found) co_return fail(found.error());
    if (!wished.privileged) wish.devices.append_range(found->devices);
    wish.environment.append_range(found->environment);
    wish.vendor_mounts = std::move(found->mounts);
    wish.vendor_hooks = std::move(found->hooks);
    co_return wish;
}

Awaitable<Result<oci::SpecWish>> with_apparmor(Site& site, oci::SpecWish wish) {
    if (!site.settings.apparmor.list && wish.container.process.apparmor.empty()) co_return wish;
    Disks::Errand errand{"AppArmor", "preparing an AppArmor profile"};
    const auto prepare = [apparmor = site.settings.apparmor, container = wish.container] {
        return prepare_apparmor_profile(apparmor, container);
    };
    auto profile = co_await on_disk(site.disks, std::move(errand), prepare);
    if (!profile) co_return fail(profile.error());
    wish.apparmor_profile = std::move(*profile);
    co_return wish;
}

// A user by name stands in the image's own files, which are there once the snapshot is.
Awaitable<Result<oci::User>> set_user(Site& site, oci::SpecWish wish, Mounts mounts) {
    const auto look = [wish, mounts] {
        return user_of(wish, read_root_file(mounts, "etc/passwd"),
                       read_root_file(mounts, "etc/group"));
    };
    Disks::Errand errand{"image of " + wish.id, "looking for a user"};
    auto user = co_await on_disk(site.disks, std::move(errand), look);
    if (!user) co_return fail(user.error());
    wish.user = *user;
    auto spec = oci::make_spec(wish);
    if (!spec) co_return fail(spec.error());
    const auto done = co_await site.client.set_spec(wish.id, std::move(*spec));
    if (!done) co_return fail(done.error());
    co_return std::move(*user);
}

// If something exists already, containerd has carried out an old call after the clearing, from an
// earlier attempt or from an agent that was killed: then clear again.
Error unless_late(Error error) {
    if (error.code == Errc::Conflict) error.code = Errc::Unavailable;
    return error;
}

// The record first: containerd keeps the snapshot a record names, so its collector never takes the
// one and a crash never leaves the other without a name.
Awaitable<Result<RootOf>> create(Site& site, const placement::StartContainer& request,
                                 const Image& image, oci::SpecWish wish) {
    const bool by_name =
        oci::needs_files(wish.image.user) || oci::needs_files(wish.container.process.groups);
    if (!by_name) {
        const auto user = user_of(wish, "", "");
        if (!user) co_return fail(user.error());
        wish.user = *user;
    }
    auto spec = oci::make_spec(wish);
    if (!spec) co_return fail(spec.error());
    ContainerRecord record{
        .id = wish.id,
        .image = image.name,
        .labels = make_labels({site.settings.node, request.id}, request.container.labels),
        .snapshot_key = wish.id,
        .spec = std::move(*spec),
        .runc_root = site.settings.runc_root};
    if (request.in_pod) {
        record.labels[kPodLabel] = "true";
        record.labels[kStopOrderLabel] = std::to_string(request.stop_order);
    }
    if (!request.dependencies.empty()) {
        record.labels[kDependenciesLabel] = dependencies_label(request.dependencies);
    }
    record.labels[kHomeLabel] = site.settings.log_root;
    record.labels[kGraceLabel] = std::to_string(request.container.stop_grace_ms);
    if (wish.image.stop_signal != 0)
        record.labels[kStopSignal] = std::to_string(wish.image.stop_signal);
    const auto made = co_await site.client.create_container(std::move(record));
    if (!made) co_return fail(unless_late(made.error()));
    auto mounts = co_await site.client.prepare_snapshot(wish.id, image.top);
    if (mounts && site.storage.empty()) site.storage = storage_of(*mounts);
    // A containerd that was killed while it made a snapshot trips over the folder it left, until
    // its collector has been there: worth another attempt.
    if (!mounts && mounts.error().code == Errc::Refused) {
        co_return fail(Errc::Unavailable, mounts.error().detail);
    }
    if (!mounts) co_return fail(unless_late(mounts.error()));
    RootOf root{.layers = std::move(*mounts), .user = wish.user};
    if (!by_name) co_return root;
    auto user = co_await set_user(site, std::move(wish), root.layers);
    if (!user) co_return fail(user.error());
    root.user = std::move(*user);
    co_return root;
}

Awaitable<Result<void>> kill_and_delete(const Client& client, std::string id) {
    const auto killed = co_await client.kill_task(id, SIGKILL, true);
    if (!killed && may_pass(killed.error())) co_return fail(killed.error());
    const auto ended = co_await client.wait_task(id, kDeath);
    if (!ended && may_pass(ended.error())) co_return fail(ended.error());
    const auto deleted = co_await client.delete_task(id);
    co_return deleted;
}

Result<TaskStreams> streams_of(const Site& site, const job::ProcessWish& wished,
                               const LogFiles& logs) {
    const auto output = output_of(logs, site.settings.log_writer_path);
    if (wished.tty && site.settings.log_writer_path.empty()) {
        return fail(Errc::Malformed, "tty: this node has no log writer to capture terminal output");
    }
    return TaskStreams{.out = output.out, .err = output.err, .terminal = wished.tty};
}

// The containers of a pod share /dev/shm, except for those that configure their own.
Result<void> share_pod_memory(oci::SpecWish& wish) {
    const auto& process = wish.container.process;
    const auto is_shm = [](const std::string& tmpfs) { return tmpfs.starts_with("/dev/shm"); };
    if (!wish.own_files || process.shm_size != 0 || std::ranges::any_of(process.tmpfs, is_shm)) {
        return {};
    }
    const auto folder = make_shared_memory(wish.hosts_file);
    if (!folder) return fail(folder.error());
    // A later mount at the same path replaces it.
    auto& mounts = wish.container.mounts;
    mounts.insert(
        mounts.begin(),
        job::Mount{.kind = job::MountKind::Bind, .source = *folder, .target = "/dev/shm"});
    return {};
}

// When this returns, the runtime has mounted everything or has failed.
Awaitable<Result<void>> create_with_task(Site& site, const placement::StartContainer& request,
                                         const Image& image, oci::SpecWish wish,
                                         const LogFiles& logs) {
    const auto id = wish.id;
    const auto mounts = co_await resolve_mounts(site, request, id);
    if (!mounts) co_return fail(mounts.error());
    wish.container.mounts = with_subpaths(site, id, *mounts);
    const auto shared = request.in_pod ? share_pod_memory(wish) : Result<void>{};
    if (!shared) co_return fail(shared.error());
    if (wish.own_files && std::ranges::any_of(request.container.mounts, job::is_docker_socket)) {
        wish.hosts_file = hosts_file_with_id(wish.hosts_file, request.id);
    }
    auto root = co_await create(site, request, image, std::move(wish));
    if (!root) co_return fail(root.error());
    const auto given = give_files_to_user(site, id, request.container.files, root->user);
    if (!given) co_return fail(given.error());
    const auto prepared = co_await prepare_mounts(site, request, *mounts, *root);
    if (!prepared) co_return fail(prepared.error());
    auto streams = streams_of(site, request.container.process, logs);
    if (!streams) co_return fail(streams.error());
    const auto created =
        co_await site.client.create_task(id, std::move(root->layers), std::move(*streams));
    if (!created) co_return fail(unless_late(created.error()));
    co_return Result<void>{};
}

Awaitable<void> remove_local_state(Site& site, std::string id) {
    remove_files(site, id);
    site.on_host_network.erase(id);
    co_await release_mounts(site, id);  // An agent that was killed may have left them.
}

bool is_gone(const Result<void>& done) {
    return done || done.error().code == Errc::NotFound;
}

}  // namespace

std::vector<std::string> cgroups_paths_of(const Settings& settings, const std::string& id) {
    std::vector<std::string> out;
    for (const std::string& parent : {settings.cgroup_parent, std::string{oci::kCgroupAtRoot},
                                      std::string{oci::kCgroupOfUnit}}) {
        out.push_back(parent + "/" + settings.name_space + "/" + id);
    }
    return out;
}

Awaitable<Result<Image>> unpacked_image(Site& site, std::string name) {
    auto image = co_await find_image(site.client, std::move(name));
    if (!image || image->top.empty()) co_return image;
    auto top = co_await durable_snapshot(site.client, image->top);
    if (top && top->empty()) {
        const auto place = co_await site.unpacks.enter();
        top = co_await unpack_image(site.client, site.disks, image->manifest);
    }
    if (!top) co_return fail(top.error());
    image->top = std::move(*top);
    co_return image;
}

Awaitable<Result<void>> prepare_image(Site& site, std::string name) {
    const auto image = co_await unpacked_image(site, name);
    if (!image) co_return fail(unless_removed(site, name, image.error()));
    co_return Result<void>{};
}

Awaitable<Result<void>> launch(Site& site, placement::StartContainer request) {
    const auto id = containerd_id({site.settings.node, request.id});
    auto image = co_await unpacked_image(site, request.container.image);
    if (!image) co_return fail(unless_removed(site, request.container.image, image.error()));
    const auto logs = log_files(site.settings.log_root, request.id);
    const auto make_logs = [logs, run = attached_run(request, site.settings.log_writer_path)] {
        return make_log_files(logs, run);
    };
    Disks::Errand errand{logs.out, "creating log files"};
    const auto made = co_await on_disk(site.disks, std::move(errand), make_logs);
    if (!made) co_return fail(made.error());
    const auto network = co_await attach(site, request);
    if (!network) co_return fail(network.error());
    co_await fill_in_own_address(site, request);
    auto wish = with_mounts(site, request, wish_of(site, request, *image, *network, id));
    if (!wish) co_return fail(wish.error());
    wish = co_await with_vendors(site, std::move(*wish));
    if (!wish) co_return fail(wish.error());
    wish = co_await with_apparmor(site, std::move(*wish));
    if (!wish) co_return fail(wish.error());
    const auto created = co_await create_with_task(site, request, *image, std::move(*wish), logs);
    co_await release_mounts(site, id);
    if (!created) co_return fail(created.error());
    const auto started = co_await site.client.start_task(id);
    co_return started;
}

Awaitable<Result<void>> remove(Site& site, std::string id) {
    const auto& client = site.client;
    auto task = co_await client.delete_task(id);
    if (!is_gone(task) && !may_pass(task.error())) task = co_await kill_and_delete(client, id);
    if (!is_gone(task)) co_return fail(task.error());
    const auto record = co_await client.delete_container(id);
    if (!is_gone(record)) co_return fail(record.error());
    const auto snapshot = co_await client.remove_snapshot(id);
    if (!is_gone(snapshot)) co_return fail(snapshot.error());
    co_await remove_local_state(site, std::move(id));
    co_return Result<void>{};
}

Awaitable<Result<bool>> find_or_clear(Site& site, std::string id, bool again) {
    // Without a record there is no task. A stray snapshot fails only the first attempt.
    const auto record = co_await site.client.container(id);
    if (!again && !record && record.error().code == Errc::NotFound) {
        co_await remove_local_state(site, std::move(id));
        co_return false;
    }
    const auto task = co_await site.client.task(id);
    if (task) {
        const bool runs = task->state == TaskState::Running || task->state == TaskState::Paused;
        if (runs || (again && task->state == TaskState::Stopped)) co_return true;
    } else if (task.error().code != Errc::NotFound) {
        co_return fail(task.error());
    }
    const auto cleared = co_await remove(site, std::move(id));
    if (!cleared) co_return fail(cleared.error());
    co_return false;
}

Awaitable<void> retire(Site& site, std::vector<std::string> ids) {
    for (const auto& id : ids) {
        const int polite = co_await stop_signal(site, id);
        (void)co_await site.client.kill_task(id, polite, false);
    }
    const auto end = std::chrono::steady_clock::now() + kGrace;
    for (const auto& id : ids) {
        const auto left = std::chrono::duration_cast<std::chrono::milliseconds>(
            end - std::chrono::steady_clock::now());
        if (left.count() > 0) (void)co_await site.client.wait_task(id, left);
        const auto gone = co_await remove(site, id);
        if (!gone && !site.closed) {
            spdlog::warn("container {} cannot be removed: {}", id, gone.error().detail);
        }
    }
}

Awaitable<int> stop_signal(Site& site, std::string id) {
    const auto record = co_await site.client.container(std::move(id));
    if (!record) co_return SIGTERM;
    const auto found = record->labels.find(kStopSignal);
    const int named = found == record->labels.end() ? 0 : job::signal_number(found->second);
    co_return named == 0 ? SIGTERM : named;
}

}  // namespace shoal::host::ctrd
