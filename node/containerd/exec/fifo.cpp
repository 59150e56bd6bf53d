#include "node/containerd/exec/fifo.h"

#include <cerrno>
#include <cstring>
#include <fcntl.h>
#include <filesystem>
#include <sys/stat.h>
#include <unistd.h>

namespace shoal::host::ctrd {
namespace {

Error fifo_failed(const std::string& path, int error) {
    return {error == ENXIO ? Errc::Unavailable : Errc::Io,
            "pipe " + path + ": " + std::strerror(error)};
}

int mode_of(Fifo::End end) {
    switch (end) {
        case Fifo::End::Read:
            return O_RDONLY;
        case Fifo::End::Write:
            return O_WRONLY;
        case Fifo::End::Both:
            return O_RDWR;
    }
    return O_RDWR;
}

}  // namespace

Result<Fifo> Fifo::make(const std::string& folder, const std::string& name) {
    std::error_code error;
    std::filesystem::create_directories(folder, error);
    if (error) return fail(fifo_failed(folder, error.value()));
    auto path = folder + "/" + name;
    if (::mkfifo(path.c_str(), 0600) != 0) return fail(fifo_failed(path, errno));
    return Fifo{std::move(path)};
}

Result<int> Fifo::open(End end) const {
    const int pipe = ::open(path_.c_str(), mode_of(end) | O_NONBLOCK | O_CLOEXEC | O_NOFOLLOW);
    if (pipe < 0) return fail(fifo_failed(path_, errno));
    return pipe;
}

void Fifo::remove() {
    if (!path_.empty()) (void)::unlink(path_.c_str());
    path_.clear();
}

std::vector<std::string> fifos_in(const std::string& folder) {
    std::vector<std::string> out;
    std::error_code error;
    for (std::filesystem::directory_iterator at{folder, error}, end; !error && at != end;
         at.increment(error)) {
        out.push_back(at->path().filename().string());
    }
    return out;
}

}  // namespace shoal::host::ctrd
