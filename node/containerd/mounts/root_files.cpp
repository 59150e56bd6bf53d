#include "node/containerd/mounts/root_files.h"

#include "node/containerd/common/root_paths.h"

#include <cerrno>
#include <fcntl.h>
#include <unistd.h>

namespace shoal::host::ctrd {
namespace {

constexpr std::size_t kFileMax = 1U << 20U;

std::string read_from(int file) {
    std::string out(kFileMax, '\0');
    std::size_t filled = 0;
    while (filled < out.size()) {
        const auto got = ::read(file, out.data() + filled, out.size() - filled);
        if (got < 0 && errno == EINTR) continue;
        if (got <= 0) break;
        filled += static_cast<std::size_t>(got);
    }
    out.resize(filled);
    return out;
}

}  // namespace

std::string read_root_file(const Mounts& mounts, const std::string& path) {
    const auto entry = find_in_root(layers_of(mounts), path);
    if (!entry || !S_ISREG(entry->facts.st_mode)) return {};
    const auto place = entry->layer + "/" + entry->path;
    const int file = ::open(place.c_str(), O_RDONLY | O_NOFOLLOW | O_CLOEXEC | O_NONBLOCK);
    if (file < 0) return {};
    auto out = read_from(file);
    ::close(file);
    return out;
}

}  // namespace shoal::host::ctrd
