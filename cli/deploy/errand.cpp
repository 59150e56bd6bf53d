#include "cli/deploy/errand.h"

#include "node/os/descriptor.h"

#include <array>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <fcntl.h>
#include <spawn.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>
#include <utility>

namespace shoal::cli {
namespace {

// The text as a file without a name, at its begin; -1 with errno set.
int file_of(const std::string& text) {
    const int file = ::memfd_create("input", MFD_CLOEXEC);
    if (file < 0) return -1;
    const auto size = static_cast<ssize_t>(text.size());
    if (::write(file, text.data(), text.size()) == size && ::lseek(file, 0, SEEK_SET) == 0) {
        return file;
    }
    ::close(file);
    return -1;
}

// exec changes nothing; its signature is older than const.
std::vector<char*> pointers(const std::vector<std::string>& texts) {
    std::vector<char*> out;
    out.reserve(texts.size() + 1);
    for (const auto& text : texts) {
        out.push_back(const_cast<char*>(text.c_str()));
    }
    out.push_back(nullptr);
    return out;
}

int spawn(pid_t& pid, const std::string& path, const std::vector<std::string>& words,
          const Environment& environment, int input, int output) {
    std::vector<std::string> variables;
    for (const auto& [name, value] : environment) {
        variables.push_back(name + "=" + value);
    }
    const auto arguments = pointers(words);
    const auto settings = pointers(variables);
    posix_spawn_file_actions_t files{};
    ::posix_spawn_file_actions_init(&files);
    ::posix_spawn_file_actions_adddup2(&files, input, STDIN_FILENO);
    ::posix_spawn_file_actions_adddup2(&files, output, STDOUT_FILENO);
    const int error =
        ::posix_spawn(&pid, path.c_str(), &files, nullptr, arguments.data(), settings.data());
    ::posix_spawn_file_actions_destroy(&files);
    return error;
}

}  // namespace

Errand::Errand(pid_t pid, int output) : pid_(pid) {
    // Opened anew, since a stream of the standard library takes no descriptor.
    if (output >= 0) output_.open("/dev/fd/" + std::to_string(output), std::ios::binary);
}

Errand::Errand(Errand&& other) noexcept
    : pid_(std::exchange(other.pid_, -1)), output_(std::move(other.output_)) {}

Errand::~Errand() {
    if (pid_ < 0) return;
    ::kill(pid_, SIGTERM);
    (void)wait();
}

Result<Errand> Errand::start(const std::string& path, const std::vector<std::string>& words,
                             const Environment& environment, const std::string& input,
                             Output output) {
    const os::Descriptor in{file_of(input)};
    std::array<int, 2> ends{-1, -1};
    const bool read = output == Output::Read;
    if (in.get() < 0 || (read && ::pipe2(ends.data(), O_CLOEXEC) != 0)) {
        return fail(Errc::Io, std::strerror(errno));
    }
    const os::Descriptor out{ends[0]};
    const os::Descriptor its_end{ends[1]};
    pid_t pid = -1;
    const int error =
        spawn(pid, path, words, environment, in.get(), read ? its_end.get() : STDERR_FILENO);
    if (error != 0) return fail(Errc::Io, path + ": " + std::strerror(error));
    return Errand{pid, out.get()};
}

std::string Errand::wait() {
    output_.close();  // What it still writes is not for us: it must not wait for a reader.
    int status = 0;
    while (::waitpid(pid_, &status, 0) < 0 && errno == EINTR) {
    }
    pid_ = -1;
    if (WIFSIGNALED(status)) return "was killed by signal " + std::to_string(WTERMSIG(status));
    const int code = WEXITSTATUS(status);
    return code == 0 ? std::string{} : "exited with status " + std::to_string(code);
}

}  // namespace shoal::cli
