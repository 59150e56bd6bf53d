// Takes a container's output from its shim and appends it to two files, whatever happens to those.
//
//     shoal-log out FILE err FILE          (in any order; as containerd calls a logger)
//
// A shim that writes to files itself stops reading for good at the first error. A disk that was
// full for a moment then leaves the program hanging in its next write for ever. This loses what
// cannot be written, says how much, and goes on. Static and without the C++ library: there is one
// of it for each container.
//
// It shares three things with the agent (node/runtime/logs): a lock that keeps writes out of a
// rotation, the marks that put the two streams in order, and the marker of an attached run.
#include <array>
#include <cerrno>
#include <climits>
#include <csignal>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <cstring>
#include <fcntl.h>
#include <poll.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

namespace {

constexpr int kOut = 3;  // what containerd gives a logger: two pipes to read
constexpr int kErr = 4;
constexpr int kReady = 5;  // and one to close when it reads
constexpr int kUsage = 2;
constexpr int kAppend = O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC | O_NOFOLLOW;
// An attached container waits at this size until the agent rotates the file, which it does at
// 16 MiB, as soon as the client has read enough.
constexpr off_t kAttachedFileMax = off_t{32} << 20U;
constexpr int kRotationPollMs = 20;

std::array<char, 65536> buffer;

struct Stream {
    int pipe = -1;
    const char* path = nullptr;
    int file = -1;
    std::size_t lost = 0;
    int why = 0;
    std::uint64_t marked_ms = 0;
};

const Stream* attached = nullptr;  // stdout, while a client reads everything and nothing is lost
Stream* last_written = nullptr;

std::array<char, PATH_MAX> beside(const Stream& stream, const char* suffix) {
    std::array<char, PATH_MAX> path{};
    (void)std::snprintf(path.data(), path.size(), "%s.%s", stream.path, suffix);
    return path;
}

void end_attachment(const char* state) {
    if (attached == nullptr) return;
    (void)std::rename(beside(*attached, "open").data(), beside(*attached, state).data());
    attached = nullptr;
}

// Holds the container back while its client is behind. After the container's end only the content
// of the pipe is left, and that is written at once.
void wait_for_rotation(const Stream& stream) {
    pollfd hangup{stream.pipe, 0, 0};
    while (attached != nullptr && ::lseek(stream.file, 0, SEEK_END) >= kAttachedFileMax) {
        if (::poll(&hangup, 1, kRotationPollMs) > 0) return;
    }
}

// Records when the stream was last written, and its size, at most once for each clock tick.
void mark(Stream& stream) {
    struct stat facts {};

    if (::fstat(stream.file, &facts) != 0) return;
    const auto ms = static_cast<std::uint64_t>(facts.st_mtim.tv_sec) * 1000 +
                    static_cast<std::uint64_t>(facts.st_mtim.tv_nsec) / 1'000'000;
    if (ms == stream.marked_ms) return;
    stream.marked_ms = ms;
    const int file = ::open(beside(stream, "marks").data(), kAppend, 0600);
    if (file < 0) return;
    const std::array<std::uint64_t, 2> record{ms, static_cast<std::uint64_t>(facts.st_size)};
    (void)!::write(file, record.data(), sizeof record);
    ::close(file);
}

bool write_all(int file, const char* bytes, std::size_t size, std::size_t& written) {
    while (written < size) {
        const ssize_t count = ::write(file, bytes + written, size - written);
        if (count < 0 && errno == EINTR) continue;
        if (count <= 0) return false;
        written += static_cast<std::size_t>(count);
    }
    return true;
}

// Where something is missing has to be visible in the file itself.
bool tell_loss(Stream& stream) {
    if (stream.lost == 0) return true;
    std::array<char, 160> line{};
    const int size = std::snprintf(line.data(), line.size(),
                                   "\n[shoal: %zu bytes of output were lost here: %s]\n",
                                   stream.lost, std::strerror(stream.why));
    std::size_t written = 0;
    if (!write_all(stream.file, line.data(), static_cast<std::size_t>(size), written)) {
        // Half a notice would be told again and again.
        (void)!::ftruncate(stream.file,
                           ::lseek(stream.file, 0, SEEK_END) - static_cast<off_t>(written));
        return false;
    }
    stream.lost = 0;
    return true;
}

void append(Stream& stream, const char* bytes, std::size_t size) {
    if (size > 0) {
        if (last_written != nullptr && last_written != &stream) mark(*last_written);
        last_written = &stream;
    }
    if (stream.file < 0) stream.file = ::open(stream.path, kAppend, 0600);
    if (stream.file >= 0) {
        wait_for_rotation(stream);
        (void)::flock(stream.file, LOCK_EX);
    }
    std::size_t written = 0;
    const bool whole =
        stream.file >= 0 && tell_loss(stream) && write_all(stream.file, bytes, size, written);
    if (!whole) {
        stream.why = errno;
        stream.lost += size - written;
        end_attachment("damaged");
    }
    (void)::flock(stream.file, LOCK_UN);
}

// False: nobody can write to it any more.
bool pump(Stream& stream) {
    const ssize_t count = ::read(stream.pipe, buffer.data(), buffer.size());
    if (count < 0) return errno == EINTR || errno == EAGAIN;
    append(stream, buffer.data(), static_cast<std::size_t>(count));
    return count > 0;
}

}  // namespace

int main(int count, char** words) {
    static std::array<Stream, 2> streams{Stream{.pipe = kOut}, Stream{.pipe = kErr}};
    for (int i = 1; i + 1 < count; i += 2) {
        if (std::strcmp(words[i], "out") == 0) streams[0].path = words[i + 1];
        if (std::strcmp(words[i], "err") == 0) streams[1].path = words[i + 1];
    }
    if (streams[0].path == nullptr || streams[1].path == nullptr) return kUsage;
    // Its end is that of the output; a shim that is in a hurry may kill it.
    (void)std::signal(SIGTERM, SIG_IGN);
    (void)std::signal(SIGXFSZ, SIG_IGN);
    if (::access(beside(streams[0], "open").data(), F_OK) == 0) attached = streams.data();
    ::close(kReady);
    std::array<pollfd, 2> waiting{pollfd{kOut, POLLIN, 0}, pollfd{kErr, POLLIN, 0}};
    while (waiting[0].fd >= 0 || waiting[1].fd >= 0) {
        if (::poll(waiting.data(), waiting.size(), -1) < 0 && errno != EINTR) return 1;
        for (std::size_t i = 0; i < waiting.size(); ++i) {
            if (waiting[i].fd >= 0 && waiting[i].revents != 0 && !pump(streams[i])) {
                waiting[i].fd = -1;
            }
        }
    }
    end_attachment("complete");
    return 0;
}
