#include "node/containerd/images/unpack.h"

#include "node/containerd/client/on_disk.h"
#include "node/containerd/common/root_paths.h"
#include "node/containerd/images/blob_files.h"
#include "node/containerd/images/layer_check.h"
#include "node/platform/sys/files.h"
#include "node/platform/sys/secret.h"

#include <fmt/format.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <functional>
#include <sys/statvfs.h>
#include <utility>

namespace shoal::host::ctrd {
namespace {

constexpr std::uint64_t kLeastShare = 20;  // a twentieth of the disk stays free

constexpr const char* kDurableLabel = "shoal.durable";

// A damaged snapshot cannot be removed while containers or other layers use it. Its replacement has
// this suffix, and containerd collects the damaged one later.
constexpr const char* kReplacementSuffix = "-replacement";

struct Room {
    std::uint64_t free = 0;
    std::uint64_t all = 0;
};

Room room_at(const std::string& folder) {
    struct statvfs facts {};

    if (::statvfs(folder.c_str(), &facts) != 0) return {};
    return {facts.f_bavail * facts.f_frsize, facts.f_blocks * facts.f_frsize};
}

// Where what is written into a new snapshot ends up.
std::string folder_of(const Mounts& mounts) {
    constexpr std::string_view kUpper = "upperdir=";
    for (const Mount& mount : mounts) {
        if (mount.type == "bind") return mount.source;
        for (const std::string_view option : mount.options) {
            if (option.starts_with(kUpper)) return std::string{option.substr(kUpper.size())};
        }
    }
    return {};
}

// Writes a layer to its disk. Copies of it share their state.
class LayerSync {
public:
    LayerSync(std::shared_ptr<Disks> disks, std::string directory)
        : disks_(std::move(disks)), directory_(std::move(directory)) {}

    // Begins a sync unless one is under way. Doing so while the layer is unpacked keeps the last
    // sync short, for which the container and other writers on that disk wait.
    void begin() const {
        if (std::exchange(early_->is_under_way, true)) return;
        disks_->run(errand(), std::bind_front(sync_file_system, directory_),
                    [early = early_](const Result<void>& synced) {
                        early->is_under_way = false;
                        if (!synced) early->result = synced;
                    });
    }

    // The kernel reports a failed write only once, so this includes the errors of earlier syncs.
    [[nodiscard]] Awaitable<Result<void>> finish() const {
        const auto sync = std::bind_front(sync_file_system, directory_);
        const auto synced = co_await on_disk(disks_, errand(), sync);
        co_return synced ? early_->result : synced;
    }

private:
    struct Early {
        bool is_under_way = false;
        Result<void> result{};
    };

    [[nodiscard]] Disks::Errand errand() const { return {directory_, "syncing a layer"}; }

    std::shared_ptr<Disks> disks_;
    std::string directory_;
    std::shared_ptr<Early> early_ = std::make_shared<Early>();
};

Awaitable<Result<void>> apply(const Client& client, std::shared_ptr<Disks> disks,
                              const LayerToUnpack& layer, Mounts mounts) {
    const auto folder = folder_of(mounts);
    const auto before = room_at(folder);
    // On a disk that is nearly full, half of what is left stays free.
    const auto least = std::min(before.all / kLeastShare, before.free / 2);
    const auto fits = [folder, least] { return room_at(folder).free >= least; };
    const LayerSync sync{std::move(disks), folder};
    std::function<bool()> goes_on = [fits, sync] {
        sync.begin();
        return fits();
    };
    const auto applied = co_await client.apply(layer.blob, std::move(mounts), goes_on);
    if (!applied && !fits()) {
        co_return fail(Errc::Full,
                       fmt::format("layer {} is too large to unpack: {} MiB were free at {}",
                                   layer.blob.digest, before.free >> 20U, folder));
    }
    if (!applied) co_return fail(applied.error());
    if (*applied != layer.diff_id) {
        co_return fail(Errc::Malformed, "layer " + layer.blob.digest + " unpacks to " + *applied +
                                            ", not to " + layer.diff_id);
    }
    auto synced = co_await sync.finish();
    co_return synced;
}

Labels durable_labels() {
    return {{kDurableLabel, "true"}};
}

std::string temporary_key(const LayerToUnpack& layer) {
    return fmt::format("shoal-unpack-{:016x} {}", random_u64(), layer.chain);
}

// Labels the snapshot `layer.chain` if it is intact, and returns whether it is.
Awaitable<Result<bool>> adopt_snapshot(const Client& client, std::shared_ptr<Disks> disks,
                                       const LayerToUnpack& layer) {
    // Only the mounts of a snapshot above it show where its files are. That one ends with the
    // lease.
    const auto mounts = co_await client.prepare_snapshot(temporary_key(layer), layer.chain);
    if (!mounts) co_return fail(mounts.error());
    const auto directory = layers_of(*mounts).at(0);
    const auto blob = path_in_store(storage_of(*mounts), layer.blob.digest);
    const auto check = [blob, directory] { return check_layer(blob, directory); };
    Disks::Errand errand{directory, "checking a layer"};
    const auto checked = co_await on_disk(disks, std::move(errand), check);
    if (!checked) {
        spdlog::warn("layer {} is unpacked again: {}", layer.blob.digest, checked.error().detail);
        co_return false;
    }
    const LayerSync sync{std::move(disks), directory};
    auto done = co_await sync.finish();
    if (done) done = co_await client.label_snapshot(layer.chain, durable_labels());
    co_return done.transform([] { return true; });
}

// Two that unpack the same layer at once, each into a snapshot of its own, both succeed: the second
// finds it committed.
Awaitable<Result<void>> make_snapshot(const Client& client, std::shared_ptr<Disks> disks,
                                      const LayerToUnpack& layer, std::string name) {
    const auto key = temporary_key(layer);
    const auto mounts = co_await client.prepare_snapshot(key, layer.parent);
    if (!mounts) co_return fail(mounts.error());
    auto done = co_await apply(client, std::move(disks), layer, *mounts);
    if (done) {
        done = co_await client.commit_snapshot(key, std::move(name), durable_labels());
        if (done) co_return done;
        if (done.error().code == Errc::Conflict) done = {};
    }
    // Removed at once, for it may be what fills the disk. If that fails, it goes with the lease.
    (void)co_await client.remove_snapshot(key);
    co_return done;
}

}  // namespace

Awaitable<Result<std::string>> durable_snapshot(Client client, std::string chain) {
    const std::array names{chain, chain + kReplacementSuffix};
    for (const auto& name : names) {
        const auto found = co_await client.snapshot(name);
        if (found && found->labels.contains(kDurableLabel)) co_return name;
        if (!found && found.error().code != Errc::NotFound) co_return fail(found.error());
    }
    co_return std::string{};
}

Awaitable<Result<std::string>> unpack_layer(Client client, std::shared_ptr<Disks> disks,
                                            LayerToUnpack layer) {
    auto durable = co_await durable_snapshot(client, layer.chain);
    if (!durable || !durable->empty()) co_return durable;
    const auto unlabelled = co_await client.snapshot(layer.chain);
    if (!unlabelled && unlabelled.error().code != Errc::NotFound)
        co_return fail(unlabelled.error());
    // With another parent, it lies on a layer that was replaced.
    if (unlabelled && unlabelled->parent == layer.parent) {
        const auto is_intact = co_await adopt_snapshot(client, disks, layer);
        if (!is_intact) co_return fail(is_intact.error());
        if (*is_intact) co_return layer.chain;
    }
    auto name = unlabelled ? layer.chain + kReplacementSuffix : layer.chain;
    const auto made = co_await make_snapshot(client, std::move(disks), layer, name);
    if (!made) co_return fail(made.error());
    co_return name;
}

Awaitable<Result<void>> keep_snapshot(Client client, std::string configuration,
                                      std::string snapshot) {
    Labels labels{{"containerd.io/gc.ref.snapshot.overlayfs", std::move(snapshot)}};
    const auto labelled = co_await client.label_blob(std::move(configuration), std::move(labels));
    co_return labelled;
}

}  // namespace shoal::host::ctrd
