// Starts and ends child processes. All of shoal uses this class for that, except the static
// helpers.
#pragma once

#include "node/base/result.h"
#include "node/os/descriptor.h"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <fstream>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <sys/types.h>
#include <vector>

namespace shoal::os {

// An anonymous file for a standard stream of a child. Unlike a pipe it never blocks, raises no
// SIGPIPE, and has an end even if the child leaves other processes behind.
class MemoryFile {
public:
    MemoryFile();

    [[nodiscard]] int get() const { return file_.get(); }

    // These three return false and leave the cause in errno on failure.
    [[nodiscard]] bool open() const { return file_.open(); }

    // Writes the content and rewinds the file.
    [[nodiscard]] bool fill(std::string_view content) const;
    // Pads the file with zeros to this size. Writes beyond it fail.
    [[nodiscard]] bool fix_size(std::size_t size) const;

    [[nodiscard]] std::string content() const;

private:
    Descriptor file_;
};

using Environment = std::map<std::string, std::string>;

// A standard stream of a child is a descriptor of the parent, or one of these.
inline constexpr int kInherit = -1;
inline constexpr int kDiscard = -2;  // /dev/null
inline constexpr int kPipe = -3;     // for at most one stream; see Process::pipe()

struct ProcessOptions {
    std::vector<std::string> arguments{};      // The first is the name of the program.
    std::string path{};                        // By default the name is looked up in PATH.
    std::optional<Environment> environment{};  // By default it is inherited.
    int input = kInherit;
    int output = kInherit;
    int errors = kInherit;
    // The child inherits no other descriptor, and no blocked or ignored signal.
    bool isolated = false;
    int extra = -1;  // The child gets this descriptor as number 3, even if it is isolated.
};

struct ExitStatus {
    int code = 0;
    int signal = 0;      // The signal that killed the process, if any.
    int wait_error = 0;  // The errno of a failed wait, after which the other fields are unknown.

    [[nodiscard]] bool failed() const { return code != 0 || signal != 0; }
};

// "exited with status 1" or "was killed by signal 9"
[[nodiscard]] std::string describe(const ExitStatus& status);

// The exit code for a program that could not be executed, as in shells.
inline constexpr int kNotExecuted = 127;

// What a wait does when a signal handler of this process runs.
enum class OnSignal : std::uint8_t { KeepWaiting, StopWaiting };

class Process {
public:
    using Started = std::expected<Process, int>;  // The error is an errno.

    [[nodiscard]] static Started start(const ProcessOptions& options);

    // Returns at once, while the child calls `prepare` and then executes the program from PATH.
    // `prepare` may only make system calls, because the parent may have threads. If it returns
    // false or the program cannot be executed, the child exits with kNotExecuted.
    [[nodiscard]] static Started start_after(const std::function<bool()>& prepare,
                                             const std::vector<std::string>& arguments);

    Process(Process&& other) noexcept;
    Process& operator=(Process&& other) noexcept;
    Process(const Process&) = delete;
    Process& operator=(const Process&) = delete;
    // Sends SIGTERM and waits, unless wait() has been called.
    ~Process();

    // The parent's end of the stream that is kPipe.
    [[nodiscard]] int pipe() const { return pipe_.get(); }

    // Opens that end again for reading. Close the stream before wait().
    [[nodiscard]] std::ifstream read_pipe() const;

    void send_signal(int signal) const;
    // Kills the process group that the child leads, if any. It works until wait() is called, even
    // if the child has exited.
    void kill_group() const;
    [[nodiscard]] bool exits_within(std::chrono::milliseconds timeout,
                                    OnSignal on_signal = OnSignal::KeepWaiting) const;
    // Closes the pipe and blocks until the process has exited. Later calls return the same status.
    ExitStatus wait();

private:
    Process(pid_t pid, Descriptor parent_end);

    pid_t pid_;  // It is -1 after wait(), when the number may belong to another process.
    Descriptor pipe_;
    ExitStatus status_{};
};

}  // namespace shoal::os
