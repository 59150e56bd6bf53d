#include "node/volumes/copier/copier.h"

#include "node/base/overloaded.h"
#include "node/volumes/copier/freezer.h"
#include "node/volumes/copier/messages.h"
#include "node/volumes/copier/receiver.h"
#include "node/volumes/copier/sender.h"

#include <array>
#include <csignal>
#include <cstdio>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <thread>

namespace shoal::host::copier {
namespace {

constexpr int kStreamSocket = STDIN_FILENO;
constexpr int kControlSocket = STDOUT_FILENO;

bool send_packet(int socket, const auto& message) {
    const auto bytes = wire::encode(message);
    return ::send(socket, bytes.data(), bytes.size(), MSG_DONTWAIT | MSG_NOSIGNAL) > 0;
}

template <class T>
T receive_packet(int socket) {
    const auto size = ::recv(socket, nullptr, 0, MSG_PEEK | MSG_TRUNC);
    if (size <= 0) throw Failure{"the copier was stopped before it had finished"};
    Bytes bytes(static_cast<std::size_t>(size));
    must(::recv(socket, bytes.data(), bytes.size(), 0) == size, "read from the copier");
    return parse<T>(bytes);
}

// Ends the process if its parent goes away, if it gets a signal, or if the main thread is stuck.
[[noreturn]] void supervise(int signals, std::chrono::milliseconds timeout) {
    std::array<pollfd, 2> watched{{{kControlSocket, POLLRDHUP, 0}, {signals, POLLIN, 0}}};
    while (::poll(watched.data(), watched.size(), static_cast<int>(timeout.count() / 12)) <= 0) {
        if (time_since_alive() < timeout) continue;
        send_packet(kControlSocket,
                    Event{EventKind::Done, "the copier made no progress for " +
                                               std::to_string(timeout.count() / 1000) +
                                               "s; check the disk"});
        break;
    }
    thaw_and_exit(1);
}

void prepare_process(std::uint32_t timeout_ms) {
    ::prctl(PR_SET_NAME, "shoal-copier");
    rlimit files{};  // Each level of directories and each clone takes a descriptor.
    must(::getrlimit(RLIMIT_NOFILE, &files) == 0, "read the limit of open files");
    files.rlim_cur = files.rlim_max;
    (void)::setrlimit(RLIMIT_NOFILE, &files);
    sigset_t signals{};
    sigemptyset(&signals);
    for (const int signal : {SIGTERM, SIGINT, SIGHUP, SIGQUIT, SIGTSTP, SIGXFSZ}) {
        sigaddset(&signals, signal);
    }
    const int pending = ::signalfd(-1, &signals, SFD_CLOEXEC);
    must(pending >= 0 && ::sigprocmask(SIG_BLOCK, &signals, nullptr) == 0, "watch for signals");
    mark_alive();
    std::thread{supervise, pending, std::chrono::milliseconds{timeout_ms}}.detach();
}

Event run_task(const Task& task) {
    auto timeout_ms = ReceiveOptions{}.timeout_ms;
    if (const auto* options = std::get_if<SendOptions>(&task)) timeout_ms = options->timeout_ms;
    if (const auto* options = std::get_if<ReceiveOptions>(&task)) timeout_ms = options->timeout_ms;
    prepare_process(timeout_ms);
    const auto cgroups = [] {
        send_packet(kControlSocket, Event{EventKind::WantsFreeze});
        return receive_packet<std::vector<std::string>>(kControlSocket);
    };
    const Parent parent{cgroups, [] { send_packet(kControlSocket, Event{EventKind::Thawed}); }};
    return std::visit(
        Overloaded{
            [&](const SendOptions& options) { return send_round(options, kStreamSocket, parent); },
            [](const ReceiveOptions& options) { return receive_round(options, kStreamSocket); },
            [](const VerifyOptions& options) { return verify_copy(options); },
            [](const AdoptOptions& options) { return adopt_copy(options); }},
        task);
}

}  // namespace

void child_main() {
    Event done;
    const auto ran = attempt([&] { done = run_task(receive_packet<Task>(kControlSocket)); });
    if (!ran) done.error = ran.error().detail;
    if (!send_packet(kControlSocket, done) && errno == ENOTSOCK) {
        (void)std::fputs("shoal: only the agent can run this command\n", stderr);
    }
    thaw_and_exit(done.error.empty() ? 0 : 1);
}

Child::Child(os::Process process, os::Descriptor control)
    : process_(std::move(process)), control_(std::move(control)) {}

Result<Child> Child::start(const Task& task, int stream) {
    const auto refusal = [](int error) {
        return fail(Errc::Io, "cannot start the copier: " + std::generic_category().message(error));
    };
    std::array<int, 2> ends{};
    if (::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends.data()) != 0)
        return refusal(errno);
    Descriptor ours{ends[0]};
    const Descriptor theirs{ends[1]};
    if (!send_packet(ours.get(), task)) return refusal(errno);
    auto process = os::Process::start({.arguments = {"shoal", std::string{kSubcommand}},
                                       .path = "/proc/self/exe",
                                       .input = stream,
                                       .output = theirs.get(),
                                       .isolated = true});
    if (!process) return refusal(process.error());
    return Child{std::move(*process), std::move(ours)};
}

std::optional<Event> Child::next_event() const {
    pollfd watched{control(), POLLIN, 0};
    if (::poll(&watched, 1, 0) <= 0) return std::nullopt;
    Event out;
    const auto received = attempt([&] { out = receive_packet<Event>(control()); });
    if (!received) out.error = received.error().detail;
    return out;
}

void Child::freeze(const std::vector<std::string>& cgroups) const {
    if (!send_packet(control(), cgroups)) abort();
}

void Child::abort() const {
    (void)::shutdown(control(), SHUT_WR);
}

}  // namespace shoal::host::copier
