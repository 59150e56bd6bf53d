#include "node/containerd/images/blob_files.h"

#include "node/containerd/client/on_disk.h"
#include "node/platform/sys/secret.h"

#include <fmt/format.h>

#include <fcntl.h>
#include <unistd.h>
#include <utility>

namespace shoal::host::ctrd {
namespace {

// A blob has its name from the moment on when it is whole.
constexpr std::string_view kBlobs = "/io.containerd.content.v1.content/blobs/";

Result<std::string> piece_of(const std::string& path, std::uint64_t offset, std::size_t size) {
    const int file = ::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NOFOLLOW);
    if (file < 0) return fail(Errc::NotFound, path);
    std::string out(size, '\0');
    std::size_t filled = 0;
    ssize_t got = 0;
    while (filled < size) {
        got =
            ::pread(file, out.data() + filled, size - filled, static_cast<off_t>(offset + filled));
        if (got <= 0) break;
        filled += static_cast<std::size_t>(got);
    }
    ::close(file);
    if (got < 0) return fail(Errc::Io, path);
    out.resize(filled);
    return out;
}

std::string root_in(std::string_view path) {
    const auto end = path.find("/io.containerd.snapshotter");
    return std::string{end == std::string_view::npos ? "" : path.substr(0, end)};
}

}  // namespace

std::string storage_of(const Mounts& mounts) {
    constexpr std::string_view kUpper = "upperdir=";
    for (const Mount& mount : mounts) {
        if (auto root = root_in(mount.source); !root.empty()) return root;
        for (const std::string_view option : mount.options) {
            if (option.starts_with(kUpper)) return root_in(option.substr(kUpper.size()));
        }
    }
    return {};
}

Awaitable<void> learn_storage(Site& site) {
    if (!site.storage.empty()) co_return;
    const auto key = fmt::format("shoal-look-{:016x}", random_u64());
    const auto mounts = co_await site.client.prepare_snapshot(key, "");
    if (!mounts) co_return;
    site.storage = storage_of(*mounts);
    (void)co_await site.client.remove_snapshot(key);
}

Awaitable<Result<std::string>> read_piece(Site& site, std::string digest, std::uint64_t offset,
                                          std::size_t size) {
    const auto colon = digest.find(':');
    if (!site.storage.empty() && oci::is_digest(digest)) {
        const auto path = fmt::format("{}{}{}/{}", site.storage, kBlobs, digest.substr(0, colon),
                                      digest.substr(colon + 1));
        const auto read = [path, offset, size] { return piece_of(path, offset, size); };
        Disks::Errand errand{site.storage, "reading a blob"};
        auto piece = co_await on_disk(site.disks, std::move(errand), read);
        if (piece) co_return piece;
    }
    auto asked = co_await site.client.read_piece(std::move(digest), offset, size);
    co_return asked;
}

}  // namespace shoal::host::ctrd
