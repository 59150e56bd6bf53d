#include "node/host/copies/worker.h"

#include "node/platform/http/socket_pipe.h"
#include "node/platform/sys/files.h"

#include <spdlog/spdlog.h>

#include <array>
#include <csignal>
#include <fcntl.h>
#include <sys/socket.h>

namespace shoal::host::copies {
namespace {

// A sender thaws by itself at max_pause. This much later, the agent does it.
constexpr std::chrono::seconds kThawMargin{1};
// A sender that hangs on a disk must not hold back the containers for ever.
constexpr std::chrono::seconds kSenderExit{5};

}  // namespace

Worker::Worker(const Dependencies& dependencies, Done done, Runtime::Selector writers)
    : dependencies_(dependencies),
      done_(std::move(done)),
      writers_(std::move(writers)),
      control_(dependencies.loop),
      late_(dependencies.loop) {}

Worker::~Worker() {
    if (child_) child_->process().send_signal(SIGKILL);
    thaw();
    child_.reset();
    thaw();
}

void Worker::start(const copier::Task& task, int stream) {
    if (ended_) return;
    auto child = copier::Child::start(task, stream);
    if (!child) return end(child.error().detail);
    child_ = std::make_shared<copier::Child>(std::move(*child));
    if (const auto* send = std::get_if<copier::SendOptions>(&task)) {
        max_pause_ = std::chrono::milliseconds{send->max_pause_ms};
    }
    asio::error_code error;
    control_.assign(::fcntl(child_->control(), F_DUPFD_CLOEXEC, 0), error);
    if (error) return end("watching the copier: " + error.message());
    await_events();
}

void Worker::await_events() {
    control_.async_wait(asio::posix::stream_descriptor::wait_read,
                        [weak = weak_from_this()](const asio::error_code& /*error*/) {
                            const auto self = weak.lock();
                            if (!self || self->ended_) return;
                            self->await_events();
                            self->read_events();
                        });
}

void Worker::read_events() {
    while (!ended_) {
        const auto event = child_->next_event();
        if (!event) return;
        if (event->kind == copier::EventKind::Done) return finish(*event);
        if (event->kind == copier::EventKind::WantsFreeze) {
            hold_writers();
        } else {
            late_.call_off();
            frozen_.clear();
            hold_.reset();
        }
    }
}

void Worker::hold_writers() {
    if (!dependencies_.runs_containers) return child_->freeze({});
    Runtime* runtime = dependencies_.runtime();
    if (runtime == nullptr) return fail_pause("the container runtime is not available");
    hold_ = runtime->hold(writers_, [this](auto cgroups) { freeze(std::move(cgroups)); });
}

void Worker::freeze(Result<std::vector<std::string>> cgroups) {
    if (ended_) return;
    if (!cgroups) return fail_pause(cgroups.error().detail);
    frozen_ = std::move(*cgroups);
    child_->freeze(frozen_);
    if (frozen_.empty()) return;
    late_.set_in(max_pause_ + kThawMargin, [this] {
        read_events();
        if (!ended_ && !frozen_.empty()) fail_pause("the copier has exceeded max_pause");
    });
}

// The other side only sees that the connection ends, so the reason is logged here.
void Worker::fail_pause(const std::string& error) {
    dependencies_.log_event("the pause for a copy of volumes has failed: " + error);
    end(error);
}

void Worker::thaw() const {
    for (const auto& cgroup : frozen_) {
        if (const auto thawed = copier::thaw(cgroup); !thawed) {
            spdlog::error("{}", thawed.error().detail);
        }
    }
}

// The kill precedes the thaw, or the child could complete a round of files that are changing. The
// second thaw covers a child that was killed in the system call that freezes.
void Worker::finish(const copier::Event& result) {
    if (std::exchange(ended_, true)) return;
    late_.call_off();
    asio::error_code ignored;
    control_.close(ignored);
    if (child_) child_->process().send_signal(SIGKILL);
    thaw();
    Disks::Errand errand{"copier " + std::to_string(child_ ? child_->control() : -1),
                         "waiting for the copier"};
    if (writers_) errand.patience = kSenderExit;
    auto reap = [child = std::move(child_)]() -> Result<void> {
        if (child) child->process().wait();
        return {};
    };
    dependencies_.disks->run(std::move(errand), std::move(reap),
                             [weak = weak_from_this(), result](const Result<void>& /*reaped*/) {
                                 const auto self = weak.lock();
                                 if (!self) return;
                                 self->thaw();
                                 self->frozen_.clear();
                                 self->hold_.reset();
                                 self->done_(result);
                             });
}

Result<std::pair<os::Descriptor, os::Descriptor>> make_socket_pair() {
    std::array<int, 2> ends{};
    if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0) {
        return fail(io_error("creating", "a socket for the copier"));
    }
    return std::pair{os::Descriptor{ends[0]}, os::Descriptor{ends[1]}};
}

std::shared_ptr<Pipe> as_pipe(asio::io_context& loop, os::Descriptor socket) {
    http::SocketPipe::Socket assigned{loop};
    asio::error_code error;
    assigned.assign({AF_UNIX, 0}, socket.get(), error);
    if (!error) (void)socket.release();
    return std::make_shared<http::SocketPipe>(loop, std::move(assigned));
}

}  // namespace shoal::host::copies
