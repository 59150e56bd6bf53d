#include "node/containerd/images/unpack.h"

#include "node/platform/sys/secret.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <sys/statvfs.h>
#include <utility>

namespace shoal::host::ctrd {
namespace {

constexpr std::uint64_t kLeastShare = 20;  // a twentieth of the disk stays free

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

Awaitable<Result<void>> apply(const Client& client, const LayerToUnpack& layer, Mounts mounts) {
    const auto folder = folder_of(mounts);
    const auto before = room_at(folder);
    // On a disk that is nearly full, half of what is left stays free.
    const auto least = std::min(before.all / kLeastShare, before.free / 2);
    std::function<bool()> fits = [folder, least] { return room_at(folder).free >= least; };
    const auto applied = co_await client.apply(layer.blob, std::move(mounts), fits);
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
    co_return Result<void>{};
}

}  // namespace

// Two that unpack the same layer at once, each into a snapshot of its own, both succeed: the second
// finds it committed.
Awaitable<Result<void>> unpack_layer(Client client, LayerToUnpack layer) {
    const auto present = co_await client.has_snapshot(layer.chain);
    if (!present) co_return fail(present.error());
    if (*present) co_return Result<void>{};
    const auto key = fmt::format("shoal-unpack-{:016x} {}", random_u64(), layer.chain);
    auto mounts = co_await client.prepare_snapshot(key, layer.parent);
    if (!mounts) co_return fail(mounts.error());
    auto done = co_await apply(client, layer, std::move(*mounts));
    if (done) {
        done = co_await client.commit_snapshot(key, layer.chain);
        if (done) co_return done;
        if (done.error().code == Errc::Conflict) done = {};
    }
    // Removed at once, for it may be what fills the disk. If that fails, it goes with the lease.
    (void)co_await client.remove_snapshot(key);
    co_return done;
}

Awaitable<Result<void>> keep_snapshot(Client client, std::string configuration, std::string chain) {
    Labels labels{{"containerd.io/gc.ref.snapshot.overlayfs", std::move(chain)}};
    const auto labelled = co_await client.label_blob(std::move(configuration), std::move(labels));
    co_return labelled;
}

}  // namespace shoal::host::ctrd
