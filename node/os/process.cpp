#include "node/os/process.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <fcntl.h>
#include <poll.h>
#include <spawn.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>
#include <utility>

namespace shoal::os {
namespace {

using std::chrono::milliseconds;
using std::chrono::steady_clock;

// How often a wait checks the child where the kernel offers no pidfd.
constexpr milliseconds kCheckInterval{10};

// exec does not modify the strings, although its signature lacks const.
std::vector<char*> c_strings(const std::vector<std::string>& texts) {
    std::vector<char*> out;
    out.reserve(texts.size() + 1);
    for (const auto& text : texts) {
        out.push_back(const_cast<char*>(text.c_str()));
    }
    out.push_back(nullptr);
    return out;
}

void isolate(posix_spawn_file_actions_t& actions, posix_spawnattr_t& attributes, int first_closed) {
    ::posix_spawn_file_actions_addclosefrom_np(&actions, first_closed);
    sigset_t signals{};
    sigemptyset(&signals);
    ::posix_spawnattr_setsigmask(&attributes, &signals);
    sigfillset(&signals);
    ::posix_spawnattr_setsigdefault(&attributes, &signals);
    ::posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF);
}

// Returns 0 or an errno.
int spawn(const ProcessOptions& options, int child_end, pid_t& pid) {
    std::vector<std::string> variables;
    for (const auto& [name, value] : options.environment.value_or(Environment{})) {
        variables.emplace_back(name).append("=").append(value);
    }
    const auto arguments = c_strings(options.arguments);
    const auto environment = c_strings(variables);

    posix_spawn_file_actions_t actions{};
    posix_spawnattr_t attributes{};
    ::posix_spawn_file_actions_init(&actions);
    ::posix_spawnattr_init(&attributes);
    int stream = STDIN_FILENO;
    for (const int source : {options.input, options.output, options.errors}) {
        if (source == kDiscard) {
            ::posix_spawn_file_actions_addopen(&actions, stream, "/dev/null", O_RDWR, 0);
        } else if (source != kInherit) {
            ::posix_spawn_file_actions_adddup2(&actions, source == kPipe ? child_end : source,
                                               stream);
        }
        ++stream;
    }
    if (options.extra >= 0) ::posix_spawn_file_actions_adddup2(&actions, options.extra, stream++);
    if (options.isolated) isolate(actions, attributes, stream);
    char* const* settings = options.environment ? environment.data() : environ;
    const int error = options.path.empty() ? ::posix_spawnp(&pid, arguments[0], &actions,
                                                            &attributes, arguments.data(), settings)
                                           : ::posix_spawn(&pid, options.path.c_str(), &actions,
                                                           &attributes, arguments.data(), settings);
    ::posix_spawnattr_destroy(&attributes);
    ::posix_spawn_file_actions_destroy(&actions);
    return error;
}

// Leaves the exit status for wait() to collect.
bool has_exited(pid_t pid) {
    siginfo_t info{};
    return ::waitid(P_PID, static_cast<id_t>(pid), &info, WEXITED | WNOHANG | WNOWAIT) != 0 ||
           info.si_pid == pid;
}

}  // namespace

MemoryFile::MemoryFile() : file_(::memfd_create("shoal", MFD_CLOEXEC | MFD_ALLOW_SEALING)) {}

bool MemoryFile::fill(std::string_view content) const {
    if (!open()) return false;
    while (!content.empty()) {
        const auto written = ::write(get(), content.data(), content.size());
        if (written < 0) return false;
        content.remove_prefix(static_cast<std::size_t>(written));
    }
    return ::lseek(get(), 0, SEEK_SET) == 0;
}

bool MemoryFile::fix_size(std::size_t size) const {
    return open() && ::ftruncate(get(), static_cast<off_t>(size)) == 0 &&
           ::fcntl(get(), F_ADD_SEALS, F_SEAL_GROW) == 0;
}

std::string MemoryFile::content() const {
    std::string out;
    std::array<char, 16384> block{};
    for (;;) {
        const auto size =
            ::pread(get(), block.data(), block.size(), static_cast<off_t>(out.size()));
        if (size <= 0) return out;
        out.append(block.data(), static_cast<std::size_t>(size));
    }
}

std::string describe(const ExitStatus& status) {
    return status.signal != 0 ? "was killed by signal " + std::to_string(status.signal)
                              : "exited with status " + std::to_string(status.code);
}

Process::Started Process::start(const ProcessOptions& options) {
    std::array<int, 2> ends{-1, -1};
    const bool piped = options.input == kPipe || options.output == kPipe || options.errors == kPipe;
    if (piped && ::pipe2(ends.data(), O_CLOEXEC) != 0) return std::unexpected<int>{errno};
    if (options.input == kPipe) std::swap(ends[0], ends[1]);
    Descriptor parent_end{ends[0]};
    const Descriptor child_end{ends[1]};
    pid_t pid = -1;
    if (const int error = spawn(options, child_end.get(), pid); error != 0) {
        return std::unexpected<int>{error};
    }
    return Process{pid, std::move(parent_end)};
}

Process::Started Process::start_after(const std::function<bool()>& prepare,
                                      const std::vector<std::string>& arguments) {
    const auto pointers = c_strings(arguments);
    const pid_t pid = ::fork();
    if (pid < 0) return std::unexpected<int>{errno};
    if (pid > 0) return Process{pid, Descriptor{}};
    if (prepare()) ::execvp(pointers[0], pointers.data());
    ::_exit(kNotExecuted);
}

Process::Process(pid_t pid, Descriptor parent_end) : pid_(pid), pipe_(std::move(parent_end)) {}

Process::Process(Process&& other) noexcept
    : pid_(std::exchange(other.pid_, -1)), pipe_(std::move(other.pipe_)), status_(other.status_) {}

Process& Process::operator=(Process&& other) noexcept {
    Process previous{std::move(other)};
    std::swap(pid_, previous.pid_);
    std::swap(pipe_, previous.pipe_);
    std::swap(status_, previous.status_);
    return *this;
}

Process::~Process() {
    send_signal(SIGTERM);
    wait();
}

std::ifstream Process::read_pipe() const {
    return std::ifstream{"/dev/fd/" + std::to_string(pipe_.get()), std::ios::binary};
}

void Process::send_signal(int signal) const {
    if (pid_ > 0) (void)::kill(pid_, signal);
}

void Process::kill_group() const {
    if (pid_ > 0) (void)::kill(-pid_, SIGKILL);
}

bool Process::exits_within(milliseconds timeout, OnSignal on_signal) const {
    if (pid_ < 0) return true;
    const auto deadline = steady_clock::now() + timeout;
    const Descriptor handle{static_cast<int>(::syscall(SYS_pidfd_open, pid_, 0))};
    while (!has_exited(pid_)) {
        const auto left = std::chrono::ceil<milliseconds>(deadline - steady_clock::now());
        if (left.count() <= 0) return false;
        const auto step = handle.open() ? left : std::min(left, kCheckInterval);
        pollfd watched{handle.get(), POLLIN, 0};  // poll ignores a negative descriptor.
        const int ready = ::poll(&watched, 1, static_cast<int>(step.count()));
        if (ready > 0) break;
        if (ready < 0 && on_signal == OnSignal::StopWaiting) return false;
    }
    return true;
}

ExitStatus Process::wait() {
    pipe_ = Descriptor{};  // The child must not block on it.
    const pid_t pid = std::exchange(pid_, -1);
    if (pid < 0) return status_;
    int status = 0;
    while (::waitpid(pid, &status, 0) < 0) {
        if (errno == EINTR) continue;
        status_.wait_error = errno;
        break;
    }
    if (WIFSIGNALED(status)) status_.signal = WTERMSIG(status);
    if (WIFEXITED(status)) status_.code = WEXITSTATUS(status);
    return status_;
}

}  // namespace shoal::os
