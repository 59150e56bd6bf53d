#include "node/containerd/mounts/mounting.h"

#include "node/base/wire.h"
#include "node/containerd/client/on_disk.h"
#include "node/containerd/common/labels.h"
#include "node/containerd/common/root_paths.h"
#include "node/containerd/mounts/root_folder.h"
#include "node/containerd/mounts/share_child.h"
#include "node/job/image_volumes.h"
#include "node/job/shares.h"
#include "node/os/process.h"
#include "node/platform/sys/files.h"
#include "node/volumes/directories.h"
#include "node/volumes/group_access.h"
#include "node/volumes/host_paths.h"
#include "node/volumes/scratch.h"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <chrono>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <linux/magic.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <unistd.h>
#include <utility>

namespace shoal::host::ctrd {
namespace {

namespace fs = std::filesystem;
using job::MountKind;
using job::VolumeId;

VolumeId volume_of(const job::Mount& mount, const placement::ContainerId& id) {
    return {mount.source, mount.shared ? 0 : id.slot.index};
}

// Longer than a disk of the net needs to wake up, and less than a start has.
constexpr std::chrono::seconds kFolderAnswers{10};

// `folder` is the volume's resolved path.
Result<void> make_volume(const std::string& where, const VolumeId& id, const std::string& folder,
                         FirstContent content, const Mounts& root) {
    if (!volumes::is_there(where, id)) {
        return volumes::make(where, id, [&](const std::string& half) {
            return fill_from_root(root, content, half);
        });
    }
    // One of before, when all of them were root's, may be of no use to whom it is for.
    if (!volumes::is_untouched(where, id)) return {};
    content.copy = false;
    content.is_for_all_users = content.is_for_all_users && volumes::linked_to(where, id).empty();
    return fill_from_root(root, content, folder);
}

// What resolving one mount needs on the thread of a disk.
struct MountResolver {
    std::string volumes_root{};
    std::vector<std::string> allowed{};
    std::string pin{};
    std::string scratch{};  // the replica's directory

    [[nodiscard]] Result<job::Mount> of_bind(job::Mount mount) const {
        // The job may have been placed here before the agent's options changed.
        if (!job::forbidden_bind({mount}, allowed).empty()) {
            return fail(Errc::Denied, "this node does not allow containers to mount " +
                                          mount.source + " (see the agent's --allow-bind)");
        }
        if (std::error_code ignored; !fs::exists(mount.source, ignored)) {
            if (mount.source == "/etc/timezone" && mount.read_only &&
                volumes::write_zone_name(pin)) {
                mount.source = pin;
                return mount;
            }
            return fail(Errc::NotFound,
                        "this node has no " + mount.source + " to mount on " + mount.target);
        }
        // The files of the time zone may be mounted without being allowed.
        if (job::forbidden_bind({mount}, {}).empty()) return mount;
        return confined(std::move(mount));
    }

    [[nodiscard]] Result<job::Mount> of_volume(job::Mount mount, const VolumeId& id) const {
        mount.source = volumes::linked_to(volumes_root, id);
        if (mount.source.empty()) {
            mount.source = volumes::path_of(volumes_root, id);
            return mount;
        }
        if (std::error_code ignored; !fs::exists(mount.source, ignored)) {
            return fail(Errc::NotFound,
                        "this node has no " + mount.source + " any more; is it mounted?");
        }
        mount.kind = MountKind::Bind;
        return confined(std::move(mount));
    }

    [[nodiscard]] job::Mount of_share(job::Mount mount) const {
        mount.source = pin + "/share";
        mount.read_only = !job::is_writable_share(mount);
        return mount;
    }

    [[nodiscard]] job::Mount of_scratch(job::Mount mount) const {
        mount.source = mount.implied ? volumes::path_of(scratch, {mount.source})
                                     : scratch + "/" + mount.source;
        return mount;
    }

    [[nodiscard]] Result<job::Mount> confined(job::Mount mount) const {
        if (!volumes::needs_confinement(mount.source, allowed)) return mount;
        const auto pinned = volumes::pin_allowed(mount.source, allowed, pin);
        if (!pinned) return fail(pinned.error());
        mount.source = pin;
        return mount;
    }
};

Awaitable<Result<job::Mount>> resolve_mount(Site& site, const job::Mount& mount,
                                            const placement::ContainerId& container,
                                            const std::string& pin) {
    const MountResolver resolver{site.settings.volumes, site.settings.allow_bind, pin,
                                 volumes::scratch_directory(site.settings.scratch, container)};
    const auto volume = volume_of(mount, container);
    const auto resolve = [resolver, mount, volume]() -> Result<job::Mount> {
        if (mount.kind == MountKind::Bind) return resolver.of_bind(mount);
        if (job::is_share(mount)) return resolver.of_share(mount);
        if (mount.kind == MountKind::Scratch) return resolver.of_scratch(mount);
        return mount.kind == MountKind::Volume ? resolver.of_volume(mount, volume) : mount;
    };
    Disks::Errand errand{mount.source, "looking for a directory to mount", kFolderAnswers};
    if (mount.kind == MountKind::Volume) errand = {volumes::place_of(volume), "finding a volume"};
    return on_disk(site.disks, std::move(errand), resolve);
}

Result<os::Process> start_share_child(const ShareTask& task, const os::MemoryFile& output) {
    const os::MemoryFile input;
    if (!output.open() || !input.fill(to_text(wire::encode(task)))) {
        return fail(io_error("preparing to mount", task.share.target));
    }
    auto child = os::Process::start({.arguments = {"shoal", std::string{kShareSubcommand}},
                                     .path = "/proc/self/exe",
                                     .input = input.get(),
                                     .output = output.get(),
                                     .isolated = true});
    if (child) return std::move(*child);
    errno = child.error();
    return fail(io_error("starting a process to mount", task.share.target));
}

Result<void> share_outcome(const job::Mount& share, const os::ExitStatus& status,
                           std::string text) {
    const auto action = "mounting " + job::share_location(share) + " on " + share.target + ": ";
    if (!status.failed() && status.wait_error == 0) {
        if (!text.empty()) spdlog::warn("{}{}", action, text);
        return {};
    }
    if (status.signal == SIGALRM) {
        text = "the server did not answer within " + std::to_string(kShareTimeoutSeconds) + " s";
    }
    return fail(Errc::Io, action + (text.empty() ? "the process " + describe(status) : text));
}

Awaitable<Result<void>> mount_share(Site& site, const ShareTask& task) {
    const os::MemoryFile output;
    auto child = start_share_child(task, output);
    if (!child) co_return fail(child.error());
    Gate pause{site.executor};
    while (!child->exits_within(std::chrono::milliseconds{0})) {
        if (site.closed) co_return fail(Errc::Unavailable, "the agent is stopping");
        co_await pause.wait_until(std::chrono::steady_clock::now() + std::chrono::milliseconds{50});
    }
    co_return share_outcome(task.share, child->wait(), output.content());
}

// Only manifests set this label. A field of the mount would restart the pods that exist.
bool is_kubernetes_claim(const job::Template& container, const job::Mount& mount) {
    return container.labels.contains(job::kImageVolumesLabel) && !mount.copy && !mount.implied;
}

// Creates the volume or mounts the share, so that the resolved path `folder` exists.
Awaitable<Result<void>> make_source(Site& site, const placement::StartContainer& request,
                                    const job::Mount& mount, const std::string& folder,
                                    const RootOf& root) {
    Result<void> out;
    if (job::is_share(mount)) {
        const ShareTask task{mount, folder, layers_of(root.layers)};
        out = co_await mount_share(site, task);
    } else if (mount.kind == MountKind::Scratch) {
        const auto directory = volumes::scratch_directory(site.settings.scratch, request.id);
        const FirstContent content{.path = mount.target, .copy = true, .user = root.user};
        const auto make = [directory, mount, folder, content, layers = root.layers] {
            auto made = volumes::make_scratch(directory, mount);
            if (!made || !mount.implied) return made;
            // A VOLUME of the image begins with the image's files, owner and mode.
            return make_volume(directory, {mount.source}, folder, content, layers);
        };
        Disks::Errand errand{directory, "creating a scratch volume"};
        out = co_await on_disk(site.disks, std::move(errand), make);
    } else if (mount.kind == MountKind::Volume) {
        const auto id = volume_of(mount, request.id);
        FirstContent content{.path = mount.target,
                             .copy = mount.copy,
                             .user = root.user,
                             .is_for_all_users = is_kubernetes_claim(request.container, mount)};
        const auto make = [where = site.settings.volumes, id, folder, content = std::move(content),
                           layers = root.layers, must_exist = mount.external]() -> Result<void> {
            if (must_exist && !volumes::is_there(where, id)) {
                return fail(Errc::NotFound, "the directory " + folder + " is missing");
            }
            return make_volume(where, id, folder, content, layers);
        };
        Disks::Errand errand{volumes::place_of(id), "creating a volume"};
        out = co_await on_disk(site.disks, std::move(errand), make);
    }
    co_return out;
}

std::string subpath_pin(const Site& site, const std::string& id, std::size_t index) {
    return site.settings.pins + "/" + id + "/subpath-" + std::to_string(index);
}

// Applies fs_group to the source of a resolved mount, and pins its subpath.
Awaitable<Result<void>> finish_source(Site& site, job::Mount mount, std::uint32_t fs_group,
                                      std::string pin) {
    const bool is_volume = mount.kind == MountKind::Volume || mount.kind == MountKind::Scratch;
    if (is_volume && fs_group != 0 && !mount.read_only) {
        const auto grant = [mount, fs_group] {
            return volumes::grant_group_access(mount.source, fs_group);
        };
        Disks::Errand errand{mount.source, "applying fs_group to a volume"};
        const auto granted = co_await on_disk(site.disks, std::move(errand), grant);
        if (!granted) co_return fail(granted.error());
    }
    if (mount.subpath.empty()) co_return Result<void>{};
    // A job that may only read a directory of the host must not create anything in it.
    const auto pin_it = [mount, pin, create = is_volume || !mount.read_only] {
        return volumes::pin_subpath(mount.source, mount.subpath, create, pin);
    };
    Disks::Errand errand{pin, "opening a subpath", kFolderAnswers};
    const auto pinned = co_await on_disk(site.disks, std::move(errand), pin_it);
    if (pinned) co_return pinned;
    co_return fail(pinned.error().code, "mounting " + mount.target + ": " + pinned.error().detail);
}

Result<void> make_memory(const std::string& folder) {
    std::error_code error;
    fs::create_directories(folder, error);
    if (error) return fail(Errc::Io, "creating " + folder + ": " + error.message());
    if (::chmod(folder.c_str(), 0700) != 0) return fail(io_error("closing", folder));

    struct statfs facts {};

    if (::statfs(folder.c_str(), &facts) != 0) return fail(io_error("checking", folder));
    if (facts.f_type == TMPFS_MAGIC) return {};
    if (::mount("shoal", folder.c_str(), "tmpfs", MS_NOSUID | MS_NODEV, "mode=0700,size=1g") != 0) {
        return fail(io_error("mounting a tmpfs on", folder));
    }
    return {};
}

Result<std::string> make_files_folder(const Site& site, const std::string& id) {
    if (auto made = make_memory(site.settings.files); !made) return fail(made.error());
    auto folder = site.settings.files + "/" + id;
    std::error_code error;
    fs::create_directories(folder, error);
    if (error) return fail(Errc::Io, "creating " + folder + ": " + error.message());
    return folder;
}

bool can_read(const oci::User& user, const struct stat& file) {
    if (user.uid == 0) return true;
    if (user.uid == file.st_uid) return (file.st_mode & S_IRUSR) != 0;
    const bool is_in_group =
        user.gid == file.st_gid || std::ranges::count(user.groups, file.st_gid) != 0;
    return (file.st_mode & (is_in_group ? S_IRGRP : S_IROTH)) != 0;
}

Result<void> write_file(const std::string& path, const job::File& file) {
    const auto view = file.content.view();
    std::ofstream out{path, std::ios::binary};
    out.write(reinterpret_cast<const char*>(view.data()),
              static_cast<std::streamsize>(view.size()));
    out.close();
    if (!out || ::chown(path.c_str(), file.uid, file.gid) != 0 ||
        ::chmod(path.c_str(), file.mode) != 0) {
        return fail(Errc::Io, "a file for " + file.target + " cannot be written to " + path);
    }
    return {};
}

// A file that has the content already is left alone. Others are shortened last, so that a reader
// never finds them empty.
Result<void> overwrite_file(const std::string& path, const job::File& file) {
    const std::string content = to_text(file.content.view());
    std::ifstream in{path, std::ios::binary};
    const std::string present{std::istreambuf_iterator<char>{in}, {}};
    if (in && present == content) return {};
    std::fstream out{path, std::ios::binary | std::ios::in | std::ios::out};
    out << content;
    out.close();
    std::error_code error;
    if (out) fs::resize_file(path, content.size(), error);
    if (!out || error) return fail(io_error("writing", file.target));
    return {};
}

}  // namespace

Awaitable<Result<std::vector<job::Mount>>> resolve_mounts(Site& site,
                                                          placement::StartContainer request,
                                                          std::string id) {
    std::vector<job::Mount> out;
    for (const auto& mount : request.container.mounts) {
        const auto pin = site.settings.pins + "/" + id + "/" + std::to_string(out.size());
        auto resolved = co_await resolve_mount(site, mount, request.id, pin);
        if (!resolved) co_return fail(resolved.error());
        out.push_back(std::move(*resolved));
    }
    co_return out;
}

std::vector<job::Mount> with_subpaths(const Site& site, const std::string& id,
                                      std::vector<job::Mount> resolved) {
    for (std::size_t i = 0; i < resolved.size(); ++i) {
        if (!resolved[i].subpath.empty()) resolved[i].source = subpath_pin(site, id, i);
    }
    return resolved;
}

Awaitable<void> release_mounts(Site& site, std::string id) {
    const auto folder = site.settings.pins + "/" + id;
    if (site.settings.pins.empty() || !exists(folder)) co_return;  // It is in memory.
    const auto release = [folder]() -> Result<void> {
        volumes::remove_pins(folder);
        return {};
    };
    Disks::Errand errand{folder, "releasing mounted directories", kFolderAnswers};
    (void)co_await on_disk(site.disks, std::move(errand), release);
}

Awaitable<Result<void>> prepare_mounts(Site& site, placement::StartContainer request,
                                       std::vector<job::Mount> resolved, RootOf root) {
    const auto id = containerd_id({site.settings.node, request.id});
    for (std::size_t i = 0; i < resolved.size(); ++i) {
        auto mount = request.container.mounts[i];
        // The image's files belong at the target, which is not the root of such a source.
        if (!mount.subpath.empty()) mount.copy = false;
        const auto made = co_await make_source(site, request, mount, resolved[i].source, root);
        if (!made) co_return fail(made.error());
        const auto pin = subpath_pin(site, id, i);
        const auto finished =
            co_await finish_source(site, resolved[i], request.container.process.fs_group, pin);
        if (!finished) co_return fail(finished.error());
    }
    co_return Result<void>{};
}

Result<std::vector<oci::FileMount>> write_files(const Site& site, const std::string& id,
                                                const job::Template& container) {
    std::vector<oci::FileMount> out;
    if (container.files.empty()) return out;
    const auto folder = make_files_folder(site, id);
    if (!folder) return fail(folder.error());
    for (auto file : container.files) {
        if (file.gid == 0 && container.process.fs_group != 0) {
            file.gid = container.process.fs_group;
            file.mode |= S_IRGRP;
        }
        const auto path = *folder + "/" + std::to_string(out.size());
        if (auto written = write_file(path, file); !written) return fail(written.error());
        out.push_back({path, file.target});
    }
    return out;
}

Result<void> give_files_to_user(const Site& site, const std::string& id,
                                const std::vector<job::File>& files, const oci::User& user) {
    const auto folder = site.settings.files + "/" + id + "/";
    for (std::size_t i = 0; i < files.size(); ++i) {
        if (!files[i].user_owned) continue;
        const auto path = folder + std::to_string(i);

        struct stat facts {};

        const bool done = ::stat(path.c_str(), &facts) == 0 &&
                          (can_read(user, facts) || ::chown(path.c_str(), user.uid, user.gid) == 0);
        if (!done) return fail(io_error("changing the owner of", files[i].target));
    }
    return {};
}

std::string input_pipe_path(const Site& site, const std::string& id) {
    return site.settings.files + "/" + id + "/input";
}

// Any user of the container may read it. On the host, only root can enter its folder.
Result<std::string> make_input_pipe(const Site& site, const std::string& id) {
    if (auto folder = make_files_folder(site, id); !folder) return folder;
    auto path = input_pipe_path(site, id);
    if (::mkfifo(path.c_str(), 0600) != 0 || ::chmod(path.c_str(), 0644) != 0) {
        return fail(io_error("creating", path));
    }
    return path;
}

Result<void> rewrite_files(const Site& site, const std::string& id,
                           const std::vector<job::File>& files) {
    const auto folder = site.settings.files + "/" + id + "/";
    for (std::size_t i = 0; i < files.size(); ++i) {
        if (auto done = overwrite_file(folder + std::to_string(i), files[i]); !done) return done;
    }
    return {};
}

void remove_files(const Site& site, const std::string& id) {
    std::error_code ignored;
    fs::remove_all(site.settings.files + "/" + id, ignored);
}

}  // namespace shoal::host::ctrd
