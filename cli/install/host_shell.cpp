#include "cli/install/host_shell.h"

#include "cli/install/scripts.h"
#include "cli/text/text.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <pwd.h>
#include <sys/socket.h>
#include <unistd.h>

namespace shoal::cli {
namespace {

// A request is a line with a size, a script of that size, and the step's data. The reply is
// "\0OUTPUT\0CODE\0". A failed step ends the loop, because it may have left data unread.
constexpr const char* kStepLoop =
    R"sh(while read -r size; do script=$(head -c "$size"); printf "\000"; )sh"
    R"sh((eval "$script") 3<&0 </dev/null 2>&1; code=$?; printf "\000%s\000" $code; )sh"
    R"sh([ $code = 0 ] || exit; done)sh";
constexpr const char* kAsRoot =
    R"sh([ "$(id -u)" = 0 ] || exec sudo -n sh -c "$0"; exec sh -c "$0")sh";

constexpr std::size_t kStepReplyMax = 64U << 20U;
constexpr timeval kStepTimeout{.tv_sec = 1800, .tv_usec = 0};

// Under sudo, the keys and known hosts are those of the user who called it.
std::vector<std::string> ssh_as_caller(const World& world) {
    const auto* user = ::getpwnam(world.variable("SUDO_USER").c_str());
    if (user == nullptr || ::geteuid() != 0) return {"ssh"};
    return {"setpriv",
            fmt::format("--reuid={}", user->pw_uid),
            fmt::format("--regid={}", user->pw_gid),
            "--init-groups",
            "env",
            fmt::format("HOME={}", user->pw_dir),
            "ssh"};
}

// After a failure, the reply or its absence gives the reason.
void send_to_shell(int socket, std::string_view bytes) {
    while (!bytes.empty()) {
        const auto sent = ::send(socket, bytes.data(), bytes.size(), MSG_NOSIGNAL);
        if (sent < 0 && errno == EINTR) continue;
        if (sent < 0) return;
        bytes.remove_prefix(static_cast<std::size_t>(sent));
    }
}

std::string receive_from_shell(int socket) {
    std::string reply;
    std::array<char, 65536> buffer{};
    while (std::ranges::count(reply, '\0') < 3 && reply.size() < kStepReplyMax) {
        const auto size = ::recv(socket, buffer.data(), buffer.size(), 0);
        if (size < 0 && errno == EINTR) continue;
        if (size <= 0) break;
        reply.append(buffer.data(), static_cast<std::size_t>(size));
    }
    return reply;
}

}  // namespace

Outcome<SshAddress> parse_ssh_host(const std::string& text) {
    const auto parsed = parse_addresses(text.starts_with("ssh://") ? text : "ssh://" + text);
    if (!parsed || parsed->size() != 1) {
        return failed({Exit::Usage, {}, "'" + text + "' is not of the form [USER@]HOST[:PORT]"});
    }
    return std::get<SshAddress>(parsed->front());
}

HostShell::HostShell(const World& world, const std::optional<SshAddress>& address)
    : command_{"sh", "-c", kAsRoot, kStepLoop} {
    if (!address) return;
    name_ = address->destination;
    std::erase_if(name_, [](char c) { return c == '[' || c == ']'; });
    const auto remote = shell_line(command_);
    command_ = ssh_as_caller(world);
    if (address->port != 0) command_.push_back(fmt::format("-p{}", address->port));
    command_.insert(command_.end(),
                    {"-T", "-oConnectTimeout=20", "-oServerAliveInterval=10", "--", name_, remote});
}

Outcome<void> HostShell::connect() {
    std::array<int, 2> ends{};
    if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0) {
        return failed({Exit::Failed, {}, std::strerror(errno)});
    }
    socket_ = os::Descriptor{ends[0]};
    const os::Descriptor other{ends[1]};
    for (const int option : {SO_RCVTIMEO, SO_SNDTIMEO}) {
        ::setsockopt(socket_.get(), SOL_SOCKET, option, &kStepTimeout, sizeof kStepTimeout);
    }
    errors_ = os::MemoryFile{};
    auto process = os::Process::start({.arguments = command_,
                                       .input = other.get(),
                                       .output = other.get(),
                                       .errors = errors_.get()});
    if (!process)
        return failed({Exit::Failed, {}, command_[0] + ": " + std::strerror(process.error())});
    process_ = std::move(*process);
    return {};
}

Failure HostShell::disconnect() {
    socket_ = {};
    // ssh may not have printed its reason yet.
    if (process_ && process_->exits_within(std::chrono::seconds{2})) process_->wait();
    process_.reset();
    auto reason = errors_.content();
    std::erase(reason, '\r');
    return {Exit::Unreachable,
            {},
            trimmed("the connection to " + name_ + " failed\n" + reason),
            "check that 'ssh " + name_ +
                "' logs in as root, or as a user whose sudo needs no password\n"
                "if your key is in an SSH agent, use: sudo --preserve-env=SSH_AUTH_SOCK shoal ..."};
}

Outcome<std::string> HostShell::run(const std::vector<std::string>& step, std::string_view data) {
    if (!process_ || process_->exits_within({})) {
        if (const auto connected = connect(); !connected) return failed(connected.error());
    }
    // The braces keep a truncated script from running.
    const auto script = fmt::format("{{\nshoal_functions_only=yes\n{}{}{}\n}}", kInstallScript,
                                    kStepsScript, shell_line(step));
    send_to_shell(socket_.get(), fmt::format("{}\n{}", script.size(), script));
    send_to_shell(socket_.get(), data);
    const auto reply = receive_from_shell(socket_.get());
    const auto parts = split(reply, '\0');  // The first is what a login script has printed.
    if (parts.size() != 4) return failed(disconnect());
    const auto code = parse_number(parts[2]).value_or(1);
    if (code == 0) return trimmed(parts[1]);
    disconnect();
    const bool is_known = code <= static_cast<unsigned>(Exit::Unreachable);
    return failed({is_known ? static_cast<Exit>(code) : Exit::Failed, {}, trimmed(parts[1])});
}

Outcome<Status> HostShell::status() {
    const auto text = run({"step_status"});
    if (!text) return failed(text.error());
    if (text->empty()) return Status{};
    auto json = parse_json(*text);
    if (!json) return failed({Exit::Failed, {}, "the status of its agent is not JSON: " + *text});
    return Status(std::move(*json));
}

void print_host_progress(Context& context, const std::string& host, const std::string& text) {
    if (context.talkative())
        context.world.err << printable(host + ": " + text) << '\n' << std::flush;
}

}  // namespace shoal::cli
