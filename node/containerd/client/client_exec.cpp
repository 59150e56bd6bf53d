// The part of Client that is about processes beside a task's own.
#include "node/containerd/client/client.h"
#include "node/containerd/client/stubs.h"

#include <utility>

namespace shoal::host::ctrd {
namespace {

namespace tasks_v1 = services::tasks::v1;

constexpr const char* kProcessType = "types.containerd.io/opencontainers/runtime-spec/1/Process";

}  // namespace

Awaitable<Result<void>> Client::create_exec(ExecId id, std::string process,
                                            TaskStreams streams) const {
    tasks_v1::ExecProcessRequest request;
    request.set_container_id(id.container);
    request.set_exec_id(id.exec);
    request.set_stdin(streams.in);
    request.set_stdout(streams.out);
    request.set_stderr(streams.terminal ? std::string{} : streams.err);
    request.set_terminal(streams.terminal);
    request.mutable_spec()->set_type_url(kProcessType);
    request.mutable_spec()->set_value(process);
    auto made = co_await call<Empty>("adding a process", scope(), kProcess, std::move(request),
                                     [&](auto... rest) { stubs_->tasks->async()->Exec(rest...); });
    if (!made) co_return fail(made.error());
    co_return Result<void>{};
}

Awaitable<Result<std::uint32_t>> Client::start_exec(ExecId id) const {
    tasks_v1::StartRequest request;
    request.set_container_id(id.container);
    request.set_exec_id(id.exec);
    auto started = co_await call<tasks_v1::StartResponse>(
        "starting a process", scope(), kProcess, std::move(request),
        [&](auto... rest) { stubs_->tasks->async()->Start(rest...); });
    if (!started) co_return fail(started.error());
    co_return started->pid();
}

Awaitable<Result<std::uint32_t>> Client::exec_pid(ExecId id) const {
    tasks_v1::GetRequest request;
    request.set_container_id(id.container);
    request.set_exec_id(id.exec);
    auto answer = co_await call<tasks_v1::GetResponse>(
        "looking up a process", scope(), kSoon, std::move(request),
        [&](auto... rest) { stubs_->tasks->async()->Get(rest...); });
    if (!answer) co_return fail(answer.error());
    co_return answer->process().pid();
}

Awaitable<Result<void>> Client::resize_exec(ExecId id, std::uint32_t rows,
                                            std::uint32_t columns) const {
    tasks_v1::ResizePtyRequest request;
    request.set_container_id(id.container);
    request.set_exec_id(id.exec);
    request.set_height(rows);
    request.set_width(columns);
    auto done =
        co_await call<Empty>("resizing a terminal", scope(), kSoon, std::move(request),
                             [&](auto... rest) { stubs_->tasks->async()->ResizePty(rest...); });
    if (!done) co_return fail(done.error());
    co_return Result<void>{};
}

Awaitable<Result<void>> Client::end_exec_input(ExecId id) const {
    tasks_v1::CloseIORequest request;
    request.set_container_id(id.container);
    request.set_exec_id(id.exec);
    request.set_stdin(true);
    auto done =
        co_await call<Empty>("closing the input", scope(), kSoon, std::move(request),
                             [&](auto... rest) { stubs_->tasks->async()->CloseIO(rest...); });
    if (!done) co_return fail(done.error());
    co_return Result<void>{};
}

Awaitable<Result<std::uint32_t>> Client::wait_exec(ExecId id,
                                                   std::chrono::milliseconds patience) const {
    tasks_v1::WaitRequest request;
    request.set_container_id(id.container);
    request.set_exec_id(id.exec);
    auto ended = co_await call<tasks_v1::WaitResponse>(
        "waiting for a process", scope(), patience, std::move(request),
        [&](auto... rest) { stubs_->tasks->async()->Wait(rest...); });
    if (!ended) co_return fail(ended.error());
    co_return ended->exit_status();
}

Awaitable<Result<void>> Client::kill_exec(ExecId id, int signal) const {
    tasks_v1::KillRequest request;
    request.set_container_id(id.container);
    request.set_exec_id(id.exec);
    request.set_signal(static_cast<std::uint32_t>(signal));
    auto done = co_await call<Empty>("signalling a process", scope(), kSoon, std::move(request),
                                     [&](auto... rest) { stubs_->tasks->async()->Kill(rest...); });
    if (!done) co_return fail(done.error());
    co_return Result<void>{};
}

Awaitable<Result<void>> Client::delete_exec(ExecId id) const {
    tasks_v1::DeleteProcessRequest request;
    request.set_container_id(id.container);
    request.set_exec_id(id.exec);
    auto done = co_await call<tasks_v1::DeleteResponse>(
        "removing a process", scope(), kProcess, std::move(request),
        [&](auto... rest) { stubs_->tasks->async()->DeleteProcess(rest...); });
    if (!done) co_return fail(done.error());
    co_return Result<void>{};
}

}  // namespace shoal::host::ctrd
