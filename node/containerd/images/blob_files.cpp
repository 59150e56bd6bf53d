#include "node/containerd/images/blob_files.h"

#include "node/containerd/client/on_disk.h"
#include "node/os/descriptor.h"
#include "node/platform/sys/files.h"
#include "node/platform/sys/secret.h"

#include <fmt/format.h>

#include <cerrno>
#include <cstdio>
#include <cstring>
#include <fcntl.h>
#include <sys/stat.h>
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

// Takes the steps of containerd's own commit, so that a power cut leaves the whole blob or nothing.
Result<void> move_file(const std::string& from, const std::string& to) {
    const auto error = [&] { return fail(Errc::Io, to + ": " + std::strerror(errno)); };
    const auto directory = to.substr(0, to.rfind('/'));
    const os::Descriptor file{::open(from.c_str(), O_RDONLY | O_CLOEXEC | O_NOFOLLOW)};

    struct stat source {};

    struct stat target {};

    if (!file.open() || ::fstat(file.get(), &source) != 0) return error();
    if (::stat(directory.c_str(), &target) != 0) return error();
    if (source.st_dev != target.st_dev) return fail(Errc::Io, to + ": another file system");
    if (::fsync(file.get()) != 0) return error();
    if (::renameat2(AT_FDCWD, from.c_str(), AT_FDCWD, to.c_str(), RENAME_NOREPLACE) != 0) {
        return errno == EEXIST ? Result<void>{} : error();
    }
    if (::fchmod(file.get(), S_IRUSR | S_IRGRP | S_IROTH) != 0) return error();
    return sync_directory(directory);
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

std::string path_in_store(const std::string& storage, const std::string& digest) {
    if (storage.empty() || !oci::is_digest(digest)) return {};
    const auto colon = digest.find(':');
    return fmt::format("{}{}{}/{}", storage, kBlobs, digest.substr(0, colon),
                       digest.substr(colon + 1));
}

Awaitable<std::string> find_storage(Client client) {
    const auto key = fmt::format("shoal-look-{:016x}", random_u64());
    const auto mounts = co_await client.prepare_snapshot(key, "");
    if (!mounts) co_return std::string{};
    (void)co_await client.remove_snapshot(key);
    co_return storage_of(*mounts);
}

Awaitable<void> learn_storage(Site& site) {
    if (!site.storage.empty()) co_return;
    auto found = co_await find_storage(site.client);
    if (!found.empty()) site.storage = std::move(found);
}

Awaitable<Result<void>> sync_blobs(std::shared_ptr<Disks> disks, std::string storage) {
    if (storage.empty()) co_return Result<void>{};
    const auto directory = fmt::format("{}{}sha256", storage, kBlobs);
    const auto sync = [directory] { return sync_directory(directory); };
    Disks::Errand errand{directory, "syncing blobs"};
    auto synced = co_await on_disk(std::move(disks), std::move(errand), sync);
    co_return synced;
}

Awaitable<Result<std::string>> read_piece(Site& site, std::string digest, std::uint64_t offset,
                                          std::size_t size) {
    if (const auto path = path_in_store(site.storage, digest); !path.empty()) {
        const auto read = [path, offset, size] { return piece_of(path, offset, size); };
        Disks::Errand errand{site.storage, "reading a blob"};
        auto piece = co_await on_disk(site.disks, std::move(errand), read);
        if (piece) co_return piece;
    }
    auto asked = co_await site.client.read_piece(std::move(digest), offset, size);
    co_return asked;
}

Awaitable<Result<void>> move_into_store(Site& site, const Client& client, oci::Descriptor blob,
                                        std::string file) {
    const auto path = path_in_store(site.storage, blob.digest);
    // containerd takes a size of 0 for an unknown size.
    if (path.empty() || blob.size == 0) co_return fail(Errc::NotFound, "no place in the store");
    const auto move = [file, path] { return move_file(file, path); };
    Disks::Errand errand{file, "moving a blob"};
    const auto moved = co_await on_disk(site.disks, std::move(errand), move);
    if (!moved) co_return moved;
    auto committed = co_await client.commit_blob(std::move(blob));
    co_return committed;
}

}  // namespace shoal::host::ctrd
