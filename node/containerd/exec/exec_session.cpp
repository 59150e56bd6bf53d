#include "node/containerd/exec/exec_session.h"

#include "node/containerd/client/guarded.h"
#include "node/containerd/exec/process_group.h"

#include <asio/buffer.hpp>
#include <asio/co_spawn.hpp>

#include <algorithm>
#include <csignal>
#include <string>
#include <utility>

namespace shoal::host::ctrd {
namespace {

using api::ExecKind;
using std::chrono::steady_clock;

constexpr std::size_t kPiece = 32U << 10U;
constexpr std::chrono::seconds kExecGrace{5};  // from hanging up to the kill
constexpr std::chrono::seconds kGoodbye{2};
constexpr std::chrono::milliseconds kAgain{200};
// A process that the command leaves behind may keep the output open, and write for ever.
constexpr std::chrono::seconds kSilence{2};
constexpr std::size_t kLastWordsMax = 4U << 20U;

}  // namespace

ExecSession::ExecSession(std::shared_ptr<Site> site, ExecCommand command,
                         std::shared_ptr<Pipe> caller)
    : site_(std::move(site)),
      command_(std::move(command)),
      caller_(site_->executor, std::move(caller)),
      changed_(site_->executor),
      open_outputs_(command_.outputs.size()) {
    if (command_.in) input_.emplace(site_->executor, std::move(*command_.in));
    ++site_->execs;
}

// If the agent ends first, the next one finds the command by its pipes.
ExecSession::~ExecSession() {
    for (auto& output : command_.outputs) {
        if (!is_over_) output.fifo.leave();
    }
    --site_->execs;
}

void ExecSession::spawn(Awaitable<void> (ExecSession::*work)()) {
    asio::co_spawn(
        site_->executor, [self = shared_from_this(), work] { return (self.get()->*work)(); },
        LogsException{"running a command"});
}

void ExecSession::begin() {
    for (auto& output : command_.outputs) {
        asio::co_spawn(
            site_->executor,
            [self = shared_from_this(), output = &output] { return self->pass(*output); },
            LogsException{"running a command"});
    }
    spawn(&ExecSession::wait_for_end);
    spawn(&ExecSession::live);
    spawn(&ExecSession::listen);
    if (input_) spawn(&ExecSession::feed);
}

Awaitable<void> ExecSession::live() {
    while (!ended_ && !caller_.has_gone()) {
        co_await changed_.wait();
    }
    if (!ended_) co_await end_it();
    if (input_) input_->stop();
    co_await hear_last_words();
    co_await say_how_it_ended();
    // The shim waits for the output to end, so that is read until here.
    (void)co_await site_->client.delete_exec(command_.id);
    for (auto& output : command_.outputs) {
        asio::error_code ignored;
        (void)output.pipe.close(ignored);
    }
    is_over_ = !site_->closed;
}

// It runs on while containerd is away.
Awaitable<void> ExecSession::wait_for_end() {
    auto ended = co_await site_->client.wait_exec(command_.id, std::chrono::milliseconds{0});
    while (!ended && may_pass(ended.error()) && !site_->closed) {
        co_await pause(site_->executor, kAgain);
        const bool back = co_await site_->connected_by(Moment::max());
        if (back) {
            ended = co_await site_->client.wait_exec(command_.id, std::chrono::milliseconds{0});
        }
    }
    ended_ = std::move(ended);
    changed_.open();
}

Awaitable<void> ExecSession::end_it() {
    const auto& container = command_.id.container;
    signal_group(command_.pid, container, SIGHUP);
    for (const auto end = steady_clock::now() + kExecGrace; !ended_ && steady_clock::now() < end;) {
        co_await changed_.wait_until(end);
    }
    if (!ended_) {
        signal_group(command_.pid, container, SIGKILL);
        (void)co_await site_->client.kill_exec(command_.id, SIGKILL);
    }
    kill_session(command_.pid, container);
    for (const auto end = steady_clock::now() + kDeath; !ended_ && steady_clock::now() < end;) {
        co_await changed_.wait_until(end);
    }
}

// What it wrote is still on its way, perhaps to a slow reader.
Awaitable<void> ExecSession::hear_last_words() {
    std::size_t before = 0;
    auto end = steady_clock::now() + kSilence;
    while (open_outputs_ > 0 && last_words_ < kLastWordsMax && !caller_.has_gone() &&
           steady_clock::now() < end) {
        co_await changed_.wait_until(end);
        const bool goes_on = last_words_ != before || caller_.is_being_told();
        if (goes_on) end = steady_clock::now() + kSilence;
        before = last_words_;
    }
}

Awaitable<void> ExecSession::say_how_it_ended() {
    api::ExecFrame last{ExecKind::Trouble, "the command could not be stopped"};
    if (ended_ && *ended_) {
        last = api::byte_frame(ExecKind::Exit, static_cast<std::uint8_t>(**ended_));
    } else if (ended_) {
        last.bytes = ended_->error().detail.substr(0, api::kExecFrameMax);
    }
    co_await caller_.tell(std::move(last));
    caller_.finish();
    // Whoever hangs up on somebody who still speaks takes the last word back.
    for (const auto end = steady_clock::now() + kGoodbye;
         !caller_.has_gone() && steady_clock::now() < end;) {
        co_await changed_.wait_until(end);
    }
    caller_.hang_up();
}

Awaitable<void> ExecSession::pass(ExecOutput& output) {
    std::string piece(kPiece, '\0');
    for (;;) {
        asio::error_code error;
        const auto size = co_await output.pipe.async_read_some(
            asio::buffer(piece), asio::redirect_error(asio::use_awaitable, error));
        if (error) break;
        if (ended_) last_words_ += size;
        api::ExecFrame frame{output.kind, piece.substr(0, size)};
        co_await caller_.tell(std::move(frame));
    }
    --open_outputs_;
    changed_.open();
}

Awaitable<void> ExecSession::feed() {
    for (;;) {
        const auto taken = co_await input_->pass_on();
        if (taken == 0) break;
        co_await caller_.tell(api::taken_frame(taken));
    }
    if (!ended_) (void)co_await site_->client.end_exec_input(command_.id);
}

Awaitable<void> ExecSession::listen() {
    for (;;) {
        const auto frame = co_await caller_.hear();
        if (!frame) break;
        co_await carry_out(*frame);
    }
    changed_.open();
}

Awaitable<void> ExecSession::carry_out(const api::ExecFrame& frame) {
    switch (frame.kind) {
        case ExecKind::Input:
            if (!input_ || !input_->add(frame.bytes)) caller_.hang_up();
            break;
        case ExecKind::InputEnd:
            // A terminal has no end: ^D is a byte that it understands.
            if (input_ && !command_.terminal) input_->end();
            break;
        case ExecKind::Resize: {
            const auto size = api::size_in(frame);
            (void)co_await site_->client.resize_exec(command_.id, size.rows, size.columns);
            break;
        }
        case ExecKind::Signal:
            signal_group(command_.pid, command_.id.container,
                         static_cast<int>(api::number_in(frame)));
            break;
        default:  // What only nodes say does not come through.
            break;
    }
}

}  // namespace shoal::host::ctrd
