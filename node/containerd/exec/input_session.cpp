#include "node/containerd/exec/input_session.h"

#include "node/containerd/client/guarded.h"
#include "node/containerd/common/labels.h"
#include "node/containerd/exec/exec_caller.h"
#include "node/containerd/exec/exec_input.h"
#include "node/containerd/mounts/mounting.h"
#include "node/os/descriptor.h"
#include "node/platform/sys/files.h"

#include <asio/co_spawn.hpp>

#include <fcntl.h>
#include <memory>
#include <sys/stat.h>
#include <utility>

namespace shoal::host::ctrd {
namespace {

// Two descriptors of one write end. `held` keeps it open until the input is marked as complete.
struct InputPipe {
    os::Descriptor written{};
    os::Descriptor held{};
};

class InputSession {
public:
    InputSession(const asio::any_io_executor& executor, InputPipe pipe,
                 std::shared_ptr<Pipe> caller)
        : caller_(executor, std::move(caller)),
          input_(executor, pipe.written.release()),
          held_(std::move(pipe.held)) {}

    Awaitable<void> listen() {
        bool has_ended = false;
        for (;;) {
            const auto frame = co_await caller_.hear();
            if (!frame) break;
            if (frame->kind == api::ExecKind::InputEnd) {
                has_ended = true;
                input_.end();
            } else if (has_ended || frame->kind != api::ExecKind::Input ||
                       !input_.add(frame->bytes)) {
                caller_.hang_up();
            }
        }
        if (!has_ended) input_.stop();
    }

    Awaitable<void> feed() {
        for (;;) {
            const auto taken = co_await input_.pass_on();
            if (taken == 0 || input_.is_unread()) break;
            co_await caller_.tell(api::taken_frame(taken));
        }
        const bool is_complete = !input_.is_unread() && ::fchmod(held_.get(), 0) == 0;
        input_.stop();
        held_ = os::Descriptor{};
        co_await caller_.tell(api::byte_frame(api::ExecKind::Exit, is_complete ? 0 : 1));
        caller_.finish();
    }

private:
    ExecCaller caller_;
    ExecInput input_;
    os::Descriptor held_;
};

}  // namespace

Result<ExecBegun> open_input_session(const Site& site, const placement::ContainerId& id) {
    // The name of the pipe goes with this object, so that the container gets no second client.
    Fifo fifo{input_pipe_path(site, containerd_id({site.settings.node, id}))};
    const auto opened = fifo.open(Fifo::End::Write);
    if (!opened) {
        fifo.leave();
        return fail(Errc::Conflict, "its container does not wait for standard input");
    }
    const auto pipe = std::make_shared<InputPipe>();
    pipe->written = os::Descriptor{*opened};
    pipe->held = os::Descriptor{::fcntl(*opened, F_DUPFD_CLOEXEC, 0)};
    if (!pipe->held.open()) return fail(io_error("opening", fifo.path()));
    return ExecBegun{[executor = site.executor, pipe](std::shared_ptr<Pipe> caller) {
        const auto session =
            std::make_shared<InputSession>(executor, std::move(*pipe), std::move(caller));
        for (const auto work : {&InputSession::listen, &InputSession::feed}) {
            asio::co_spawn(
                executor, [session, work] { return (session.get()->*work)(); },
                LogsException{"passing standard input on"});
        }
    }};
}

}  // namespace shoal::host::ctrd
