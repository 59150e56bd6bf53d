#include "node/containerd/exec/exec_start.h"

#include "node/containerd/client/guarded.h"
#include "node/containerd/client/on_disk.h"
#include "node/containerd/common/labels.h"
#include "node/containerd/exec/exec_session.h"
#include "node/containerd/mounts/root_files.h"
#include "node/platform/sys/secret.h"
#include "node/runtime/oci/exec.h"

#include <asio/co_spawn.hpp>
#include <fmt/format.h>

#include <string>
#include <string_view>
#include <utility>

namespace shoal::host::ctrd {
namespace {

using api::ExecKind;

constexpr std::size_t kCommandsMax = 64;  // at once
constexpr std::string_view kOut = ".out";
constexpr std::string_view kErrors = ".err";

// Neither has a '+'. So the pipe alone says whose it is.
std::string name_of_pipe(const ExecId& id, std::string_view which) {
    return id.container + "+" + id.exec + std::string{which};
}

Result<ExecOutput> open_output(const Site& site, ExecKind kind, Fifo fifo) {
    const auto pipe = fifo.open(Fifo::End::Read);
    if (!pipe) return fail(pipe.error());
    return ExecOutput{kind, std::move(fifo), asio::posix::stream_descriptor{site.executor, *pipe}};
}

// Somebody reads the output before the shim writes, or it would wait.
Result<ExecCommand> make_pipes(const Site& site, const ExecId& id, const ExecWish& wish) {
    ExecCommand out{.id = id, .terminal = wish.terminal.has_value()};
    const auto& folder = site.settings.checks_root;
    if (wish.input) {
        auto in = Fifo::make(folder, name_of_pipe(id, ".in"));
        if (!in) return fail(in.error());
        out.in.emplace(std::move(*in));
    }
    for (const auto& [kind, which] :
         {std::pair{ExecKind::Output, kOut}, std::pair{ExecKind::Errors, kErrors}}) {
        if (out.terminal && kind == ExecKind::Errors) break;
        auto fifo = Fifo::make(folder, name_of_pipe(id, which));
        if (!fifo) return fail(fifo.error());
        auto output = open_output(site, kind, std::move(*fifo));
        if (!output) return fail(output.error());
        out.outputs.push_back(std::move(*output));
    }
    return out;
}

TaskStreams streams_of(const ExecCommand& command) {
    TaskStreams out{.terminal = command.terminal};
    if (command.in) out.in = command.in->path();
    out.out = command.outputs.front().fifo.path();
    out.err = command.outputs.back().fifo.path();
    return out;
}

// By name, or by a number whose group stands in the container's files.
Awaitable<Result<oci::User>> find_user(Site& site, ContainerRecord record, std::string user) {
    if (!oci::needs_files(user)) co_return oci::find_user(user, "", "");
    const auto mounts = co_await site.client.snapshot_mounts(record.snapshot_key);
    if (!mounts) co_return fail(mounts.error());
    const auto look = [user, mounts = *mounts] {
        return oci::find_user(user, read_root_file(mounts, "etc/passwd"),
                              read_root_file(mounts, "etc/group"));
    };
    Disks::Errand errand{"files of " + record.id, "looking for a user"};
    auto found = co_await on_disk(site.disks, std::move(errand), look);
    if (!found && !may_pass(found.error())) {
        co_return fail(Errc::Malformed, found.error().detail);
    }
    co_return found;
}

Awaitable<Result<std::string>> process_of(Site& site, ContainerRecord record,
                                          const ExecWish& wish) {
    oci::ExecChanges changes{.command = wish.command,
                             .directory = wish.directory,
                             .environment = wish.environment,
                             .terminal = wish.terminal};
    if (!wish.user.empty()) {
        const auto user = co_await find_user(site, record, wish.user);
        if (!user) co_return fail(user.error());
        changes.user = *user;
    }
    co_return oci::exec_process(record.spec, changes);
}

// NotFound is kept for a program that the container does not have.
Error unless_gone(Error error) {
    if (error.code == Errc::NotFound) return {Errc::Conflict, "its container is not running"};
    return error;
}

Awaitable<Result<std::uint32_t>> start(Site& site, const ExecCommand& command, std::string process,
                                       const ExecWish& wish) {
    auto streams = streams_of(command);
    const auto made =
        co_await site.client.create_exec(command.id, std::move(process), std::move(streams));
    if (!made) co_return fail(unless_gone(made.error()));
    auto pid = co_await site.client.start_exec(command.id);
    if (!pid) {
        (void)co_await site.client.delete_exec(command.id);
        if (may_pass(pid.error())) co_return pid;
        co_return fail(oci::why_not_started(pid.error(), wish.command.front()));
    }
    if (wish.terminal) {
        (void)co_await site.client.resize_exec(command.id, wish.terminal->rows,
                                               wish.terminal->columns);
    }
    co_return pid;
}

// A command that runs, and the right to talk to it, once. Dropped unused, it is as if the caller
// had gone.
class Offer {
public:
    Offer(std::shared_ptr<Site> site, ExecCommand command)
        : site_(std::move(site)), command_(std::move(command)) {}

    ~Offer() {
        if (command_) take({});
    }

    Offer(const Offer&) = delete;
    Offer& operator=(const Offer&) = delete;

    void take(std::shared_ptr<Pipe> caller) {
        if (!command_) return;
        std::make_shared<ExecSession>(site_, std::move(*command_), std::move(caller))->begin();
        command_.reset();
    }

private:
    std::shared_ptr<Site> site_;
    std::optional<ExecCommand> command_;
};

Awaitable<void> end_command(std::shared_ptr<Site> site, ExecId id) {
    const bool connected = co_await site->connected_by(Moment::max());
    if (!connected) co_return;
    const auto pid = co_await site->client.exec_pid(id);
    if (!pid && may_pass(pid.error())) co_return;  // The pipes stay, for the next start.
    const auto folder = site->settings.checks_root + "/";
    const Fifo input{folder + name_of_pipe(id, ".in")};
    ExecCommand command{.id = id, .pid = pid.value_or(0)};
    for (const auto which : {kOut, kErrors}) {
        auto output = open_output(*site, ExecKind::Output, Fifo{folder + name_of_pipe(id, which)});
        if (output) command.outputs.push_back(std::move(*output));
    }
    if (pid) const Offer unwanted{site, std::move(command)};
}

}  // namespace

Awaitable<Result<ExecBegun>> start_command(std::shared_ptr<Site> site, ExecWish wish) {
    if (site->closed || !site->connected) co_return fail(Errc::Unavailable, site->trouble);
    if (site->execs >= kCommandsMax) {
        co_return fail(Errc::Full,
                       fmt::format("{} commands are already running in containers on this node",
                                   kCommandsMax));
    }
    const auto name = containerd_id({site->settings.node, wish.id});
    auto record = co_await site->client.container(name);
    if (!record) co_return fail(unless_gone(record.error()));
    auto process = co_await process_of(*site, std::move(*record), wish);
    if (!process) co_return fail(process.error());
    const ExecId id{name, fmt::format("exec-{:016x}", random_u64())};
    auto command = make_pipes(*site, id, wish);
    if (!command) co_return fail(command.error());
    const auto pid = co_await start(*site, *command, std::move(*process), wish);
    if (!pid) co_return fail(pid.error());
    command->pid = *pid;
    const auto offer = std::make_shared<Offer>(site, std::move(*command));
    co_return ExecBegun{[offer](std::shared_ptr<Pipe> caller) { offer->take(std::move(caller)); }};
}

Awaitable<Result<std::string>> process_of_hook(Site& site, ContainerRecord record,
                                               job::ExecHook hook) {
    ExecWish wish;
    wish.command = std::move(hook.command);
    wish.user = std::move(hook.user);
    wish.directory = std::move(hook.working_dir);
    for (const auto& variable : hook.environment) {
        wish.environment.push_back(fmt::format("{}={}", variable.first, variable.second));
    }
    auto process = co_await process_of(site, std::move(record), wish);
    co_return process;
}

std::vector<ExecId> orphaned_commands(const Settings& settings) {
    std::vector<ExecId> out;
    for (const auto& name : fifos_in(settings.checks_root)) {
        const auto plus = name.find('+');
        if (plus == std::string::npos || !name.ends_with(kOut)) continue;
        out.push_back(
            {name.substr(0, plus), name.substr(plus + 1, name.size() - plus - 1 - kOut.size())});
    }
    return out;
}

void end_commands(const std::shared_ptr<Site>& site, const std::vector<ExecId>& commands) {
    for (const auto& id : commands) {
        asio::co_spawn(
            site->executor, [site, id] { return end_command(site, id); },
            LogsException{"stopping a command"});
    }
}

}  // namespace shoal::host::ctrd
