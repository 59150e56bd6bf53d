// Process 1 of a container that asked for one (`init: true`): starts the program, passes signals on
// to it, reaps what others leave behind, and ends as the program ended.
//
//     shoal-init [--open-input | --input=PIPE] -- PROGRAM [ARGUMENT...]
//
// --open-input: the program's standard input is a pipe nobody writes to, whose other end stays open
// here, so that reading waits for as long as the container lives.
//
// --input=PIPE: the program starts when the agent opens that named pipe, and reads what the agent
// writes. The agent removes the pipe's permissions when the input is complete. If it closes the
// pipe before that, the program gets SIGHUP and no end of file, so it never takes a part for the
// whole.
//
// Many programs are no good first process: the kernel ignores SIGTERM for a process 1 without a
// handler, and orphans stay zombies. Static and without the C++ library, because the container's
// own files are not known; the agent carries its bytes with it.
#include <cerrno>
#include <csignal>
#include <cstring>
#include <fcntl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

namespace {

constexpr int kCannotRun = 126;
constexpr int kNotFound = 127;
constexpr int kSignalled = 128;  // plus the signal, as shells have it

void say(const char* text) {
    // There is nobody to tell if this write fails.
    (void)!::write(STDERR_FILENO, text, std::strlen(text));
}

[[noreturn]] void become(char** words) {
    ::execvp(words[0], words);
    const int error = errno;
    say("shoal-init: ");
    say(words[0]);
    say(": ");
    say(std::strerror(error));
    say("\n");
    ::_exit(error == ENOENT ? kNotFound : kCannotRun);
}

// The process that copies the named pipe into an ordinary one, which programs can open again as
// /dev/stdin after its end.
struct Relay {
    pid_t pid = 0;
    int write_end = -1;  // The program sees no end of file while this is open.
    bool has_failed = false;
};

void finish_input(Relay& relay, int status, pid_t program) {
    relay.pid = 0;
    relay.has_failed = status != 0;
    if (!relay.has_failed) {
        ::close(relay.write_end);
        return;
    }
    say("shoal-init: standard input broke off before its end\n");
    ::kill(program, SIGHUP);
}

// Everybody who has ended; the program's status once it has.
bool reap(pid_t program, Relay& relay, int& status) {
    bool over = false;
    int one = 0;
    for (pid_t pid = 0; (pid = ::waitpid(-1, &one, WNOHANG)) > 0;) {
        if (pid == relay.pid && !over) finish_input(relay, one, program);
        if (pid != program) continue;
        status = one;
        over = true;
    }
    return over;
}

// Makes a new pipe the standard input, and returns its other end, or -1.
int open_input() {
    int ends[2] = {-1, -1};
    const bool done =
        ::pipe2(ends, O_CLOEXEC) == 0 && ::dup2(ends[0], STDIN_FILENO) == STDIN_FILENO;
    return done ? ends[1] : -1;
}

// Returns whether the input was complete.
bool copy_input(int from, int to) {
    static char piece[65536];
    for (ssize_t size = 0; (size = ::read(from, piece, sizeof piece)) != 0;) {
        if (size < 0) return false;
        for (const char* next = piece; next != piece + size;) {
            const ssize_t written = ::write(to, next, static_cast<size_t>(piece + size - next));
            if (written < 0) return false;
            next += written;
        }
    }

    struct stat facts {};

    return ::fstat(from, &facts) == 0 && (facts.st_mode & ACCESSPERMS) == 0;
}

void exit_by_signal(int signal) {
    ::_exit(kSignalled + signal);
}

// Waits until the agent opens the pipe. Without handlers, process 1 could not be stopped meanwhile.
int await_input(const char* path) {
    (void)std::signal(SIGTERM, exit_by_signal);
    (void)std::signal(SIGINT, exit_by_signal);
    return ::open(path, O_RDONLY | O_CLOEXEC);
}

bool start_relay(int from, Relay& relay) {
    relay.write_end = open_input();
    if (from < 0 || relay.write_end < 0) return false;
    relay.pid = ::fork();
    if (relay.pid == 0) ::_exit(copy_input(from, relay.write_end) ? 0 : 1);
    ::close(from);
    return relay.pid > 0;
}

// A program whose input broke off has not succeeded, whatever it does with the signal.
int exit_code(int status, const Relay& relay) {
    if (!WIFEXITED(status)) return kSignalled + WTERMSIG(status);
    return status == 0 && relay.has_failed ? kSignalled + SIGHUP : WEXITSTATUS(status);
}

}  // namespace

int main(int count, char** words) {
    constexpr char kInput[] = "--input=";
    const bool opens = count > 1 && std::strcmp(words[1], "--open-input") == 0;
    const bool relays = count > 1 && std::strncmp(words[1], kInput, sizeof kInput - 1) == 0;
    const int dashes = opens || relays ? 2 : 1;
    if (count < dashes + 2 || std::strcmp(words[dashes], "--") != 0) {
        say("usage: shoal-init [--open-input | --input=PIPE] -- PROGRAM [ARGUMENT...]\n");
        return kCannotRun;
    }
    const int input = relays ? await_input(words[1] + sizeof kInput - 1) : -1;
    // All signals wait to be taken in order; the program starts with none of them blocked.
    sigset_t all;
    sigset_t before;
    sigfillset(&all);
    sigprocmask(SIG_SETMASK, &all, &before);
    Relay relay;
    if ((opens && open_input() < 0) || (relays && !start_relay(input, relay))) {
        say("shoal-init: cannot open an input\n");
        return kCannotRun;
    }
    const pid_t program = ::fork();
    if (program == 0) {
        sigprocmask(SIG_SETMASK, &before, nullptr);
        become(words + dashes + 1);
    }
    if (program < 0) {
        say("shoal-init: cannot start a process\n");
        return kCannotRun;
    }
    for (int status = 0;;) {
        int signal = 0;
        if (sigwait(&all, &signal) != 0) continue;
        if (signal != SIGCHLD) {
            ::kill(program, signal);
        } else if (reap(program, relay, status)) {
            return exit_code(status, relay);
        }
    }
}
