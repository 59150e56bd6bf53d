#include "node/containerd/mounts/share_content.h"

#include "node/containerd/common/root_paths.h"
#include "node/os/descriptor.h"
#include "node/platform/sys/files.h"

#include <array>
#include <cerrno>
#include <fcntl.h>
#include <filesystem>
#include <map>
#include <sys/sendfile.h>
#include <thread>

namespace shoal::host::ctrd {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kFillChunk = std::size_t{4} << 20U;

class ShareFiller {
public:
    explicit ShareFiller(const ShareFill& fill) : fill_(fill) {}

    Result<void> run(const RootEntry& top) {
        const auto entries = entries_of(top);
        if (!entries) return fail(entries.error());
        if (!is_empty()) return await_marker();
        const os::Descriptor root{::open(fill_.directory.c_str(), O_DIRECTORY | O_CLOEXEC)};
        if (entries->empty()) {
            set_attributes(root.get(), top);
            return {};
        }
        if (::mkdirat(root.get(), kFillMarker, 0700) != 0) {
            return errno == EEXIST ? await_marker() : fail(copy_error(top));
        }
        // Another replica may have filled the share since the first look.
        if (is_empty()) {
            if (auto copied = copy_directory(top, root.get()); !copied) return copied;
        }
        if (::unlinkat(root.get(), kFillMarker, AT_REMOVEDIR) == 0) return {};
        return fail(io_error("removing", kFillMarker));
    }

    [[nodiscard]] const std::string& warning() const { return warning_; }

private:
    static Error copy_error(const RootEntry& entry) {
        auto error = io_error("copying the image's", "/" + entry.path);
        error.detail += "; allow that on the server, or mount the share with nocopy";
        return error;
    }

    // A share that root may not list does not count as empty.
    [[nodiscard]] bool is_empty() const {
        std::error_code error;
        for (fs::directory_iterator at{fill_.directory, error}, end; !error && at != end;
             at.increment(error)) {
            if (at->path().filename() != kFillMarker) return false;
        }
        return !error;
    }

    // Opening, unlike stat(), makes an NFS client ask the server.
    [[nodiscard]] Result<void> await_marker() const {
        fill_.on_progress();
        const auto marker = fill_.directory + "/" + kFillMarker;
        const auto deadline = std::chrono::steady_clock::now() + fill_.marker_timeout;
        while (
            os::Descriptor{::open(marker.c_str(), O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC)}.open()) {
            if (std::chrono::steady_clock::now() >= deadline) {
                return fail(
                    Errc::Conflict,
                    std::string{"the copy of an image's files into the share is not "
                                "complete; if it was interrupted, remove those files and "} +
                        kFillMarker);
            }
            std::this_thread::sleep_for(std::chrono::milliseconds{200});
        }
        return {};
    }

    // What a container sees in a directory of its image.
    [[nodiscard]] Result<std::map<std::string, RootEntry>> entries_of(
        const RootEntry& parent) const {
        std::map<std::string, RootEntry> out;
        for (const auto& layer : layers_with_folder(fill_.layers, parent.path)) {
            std::error_code error;
            for (fs::directory_iterator at{fs::path{layer} / parent.path, error}, end;
                 !error && at != end; at.increment(error)) {
                const auto name = at->path().filename();
                RootEntry& entry = out[name] = {.path = parent.path / name, .layer = layer};
                if (::lstat(at->path().c_str(), &entry.facts) != 0) return fail(copy_error(entry));
            }
            if (error) return fail(Errc::Io, "reading the image: " + error.message());
        }
        std::erase_if(out, [](const auto& item) { return is_whiteout(item.second.facts); });
        return out;
    }

    // Servers that map root to another user refuse the owner, and that must not fail the start. The
    // image's mode could then lock out the container's user, or make a file setuid to another.
    void set_attributes(int file, const RootEntry& entry) {
        const auto& facts = entry.facts;
        if (::fchown(file, facts.st_uid, facts.st_gid) != 0 ||
            ::fchmod(file, facts.st_mode & 07777U) != 0) {
            warning_ = io_error("setting the owner and mode of", "/" + entry.path).detail;
        }
        const std::array<timespec, 2> times{facts.st_atim, facts.st_mtim};
        (void)::futimens(file, times.data());
    }

    Result<void> copy_directory(const RootEntry& directory, int into) {
        const auto entries = entries_of(directory);
        if (!entries) return fail(entries.error());
        for (const auto& [name, entry] : *entries) {
            fill_.on_progress();
            if (auto copied = create(entry, into, name.c_str()); !copied) return copied;
        }
        set_attributes(into, directory);
        return {};
    }

    Result<void> create(const RootEntry& entry, int parent, const char* name) {
        const auto mode = entry.facts.st_mode;
        if (S_ISREG(mode)) return create_file(entry, parent, name);
        if (S_ISDIR(mode)) {
            if (::mkdirat(parent, name, (mode & 0777U) | 0700U) != 0)
                return fail(copy_error(entry));
            const os::Descriptor made{::openat(parent, name, O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC)};
            return made.open() ? copy_directory(entry, made.get()) : fail(copy_error(entry));
        }
        if (!S_ISLNK(mode)) return {};
        std::error_code error;
        const auto target = fs::read_symlink(fs::path{entry.layer} / entry.path, error);
        if (error || ::symlinkat(target.c_str(), parent, name) != 0) return fail(copy_error(entry));
        return {};
    }

    // Each chunk is flushed, so that progress means progress on the server.
    Result<void> create_file(const RootEntry& entry, int parent, const char* name) {
        const auto source = fs::path{entry.layer} / entry.path;
        const os::Descriptor from{::open(source.c_str(), O_RDONLY | O_NOFOLLOW | O_CLOEXEC)};
        if (!from.open()) return fail(copy_error(entry));
        const os::Descriptor to{::openat(parent, name, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC,
                                         entry.facts.st_mode & 0777U)};
        if (!to.open()) return fail(copy_error(entry));
        while (const auto sent = ::sendfile(to.get(), from.get(), nullptr, kFillChunk)) {
            if (sent < 0 || ::fdatasync(to.get()) != 0) return fail(copy_error(entry));
            fill_.on_progress();
        }
        set_attributes(to.get(), entry);
        return {};
    }

    const ShareFill& fill_;
    std::string warning_{};
};

}  // namespace

Result<std::string> fill_share(const ShareFill& fill) {
    const auto top = find_in_root(fill.layers, fill.path);
    if (!top || !S_ISDIR(top->facts.st_mode)) return std::string{};
    ShareFiller filler{fill};
    if (const auto done = filler.run(*top); !done) return fail(done.error());
    return filler.warning();
}

}  // namespace shoal::host::ctrd
