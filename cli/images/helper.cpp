#include "cli/images/helper.h"

#include "cli/text/text.h"

#include <cerrno>
#include <csignal>
#include <cstring>
#include <fcntl.h>
#include <poll.h>
#include <spawn.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>
#include <utility>

namespace shoal::cli {
namespace {

constexpr std::size_t kAnswerRoom = 64U << 10U;  // more is no answer

constexpr std::size_t kComplaintWidth = 200;

// A file without a name. Unlike a pipe it never blocks, and whoever the program leaves behind holds
// nothing up.
class Scratch {
public:
    Scratch() : file_(::memfd_create("shoal", MFD_CLOEXEC | MFD_ALLOW_SEALING)) {}

    ~Scratch() {
        if (file_ >= 0) ::close(file_);
    }

    Scratch(const Scratch&) = delete;
    Scratch& operator=(const Scratch&) = delete;

    [[nodiscard]] int file() const { return file_; }

    [[nodiscard]] bool holds(const std::string& text) const {
        const auto size = static_cast<ssize_t>(text.size());
        return ::write(file_, text.data(), text.size()) == size && ::lseek(file_, 0, SEEK_SET) == 0;
    }

    // Gives the file its size for good: a helper that writes more than fits gets an error.
    [[nodiscard]] bool has_room(std::size_t size) const {
        return ::ftruncate(file_, static_cast<off_t>(size)) == 0 &&
               ::fcntl(file_, F_ADD_SEALS, F_SEAL_GROW) == 0;
    }

    // What was written since.
    [[nodiscard]] std::string text() const {
        std::string out(kAnswerRoom, '\0');
        const auto size = ::pread(file_, out.data(), out.size(), 0);
        out.resize(size > 0 ? std::strlen(out.c_str()) : 0);
        return out;
    }

private:
    int file_;
};

// 0, or why it did not start.
int start(const std::vector<std::string>& command, int in, int out, pid_t& pid) {
    std::vector<char*> words;
    for (const auto& word : command) {
        // exec changes nothing; its signature is older than const.
        words.push_back(const_cast<char*>(word.c_str()));
    }
    words.push_back(nullptr);
    posix_spawn_file_actions_t files{};
    ::posix_spawn_file_actions_init(&files);
    ::posix_spawn_file_actions_adddup2(&files, in, STDIN_FILENO);
    ::posix_spawn_file_actions_adddup2(&files, out, STDOUT_FILENO);
    ::posix_spawn_file_actions_addopen(&files, STDERR_FILENO, "/dev/null", O_WRONLY, 0);
    const int error = ::posix_spawnp(&pid, words[0], &files, nullptr, words.data(), environ);
    ::posix_spawn_file_actions_destroy(&files);
    return error;
}

// False if it has not within that time, or if somebody interrupts.
bool has_ended(pid_t pid, std::chrono::milliseconds patience) {
    const auto process = static_cast<int>(::syscall(SYS_pidfd_open, pid, 0));
    if (process < 0) return false;
    pollfd ended{process, POLLIN, 0};
    const int events = ::poll(&ended, 1, static_cast<int>(patience.count()));
    ::close(process);
    return events > 0;
}

std::string first_line(const std::string& text) {
    return shortened(text.substr(0, text.find('\n')), kComplaintWidth);
}

}  // namespace

Result<std::string> ask_helper(const std::vector<std::string>& command, const std::string& question,
                               std::chrono::milliseconds patience) {
    const Scratch in;
    const Scratch out;
    if (!in.holds(question) || !out.has_room(kAnswerRoom)) {
        return fail(Errc::Io, command[0] + ": " + std::strerror(errno));
    }
    pid_t pid = -1;
    if (const int error = start(command, in.file(), out.file(), pid); error != 0) {
        return fail(error == ENOENT ? Errc::NotFound : Errc::Io,
                    command[0] + ": " + std::strerror(error));
    }
    const bool ended = has_ended(pid, patience);
    if (!ended) ::kill(pid, SIGKILL);
    int status = 0;
    while (::waitpid(pid, &status, 0) < 0 && errno == EINTR) {
    }
    if (!ended) return fail(Errc::TimedOut, command[0] + " does not answer");
    auto said = out.text();
    if (status == 0) return said;
    said = first_line(said);
    return fail(Errc::Refused, command[0] + (said.empty() ? " failed" : ": " + said));
}

}  // namespace shoal::cli
