// One command in a container that a person started, until it has ended and nothing of it is left:
// no process, no pipe, no record in containerd.
//
// If the caller goes first, the command is hung up on, as by a terminal that is closed, and killed
// if it stays all the same.
#pragma once

#include "node/containerd/common/site.h"
#include "node/containerd/exec/exec_caller.h"
#include "node/containerd/exec/exec_input.h"
#include "node/containerd/exec/fifo.h"

#include <asio/posix/stream_descriptor.hpp>

#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

namespace shoal::host::ctrd {

struct ExecOutput {
    api::ExecKind kind = api::ExecKind::Output;
    Fifo fifo;
    asio::posix::stream_descriptor pipe;
};

// A command that has been started.
struct ExecCommand {
    ExecId id{};
    std::uint32_t pid = 0;
    bool terminal = false;
    std::optional<Fifo> in{};
    std::vector<ExecOutput> outputs{};
};

class ExecSession : public std::enable_shared_from_this<ExecSession> {
public:
    // `caller` null: he has gone already.
    ExecSession(std::shared_ptr<Site> site, ExecCommand command, std::shared_ptr<Pipe> caller);
    ~ExecSession();
    ExecSession(const ExecSession&) = delete;
    ExecSession& operator=(const ExecSession&) = delete;

    // It lives from then on as long as it has to.
    void begin();

private:
    void spawn(Awaitable<void> (ExecSession::*work)());
    Awaitable<void> live();
    Awaitable<void> wait_for_end();
    Awaitable<void> end_it();
    Awaitable<void> hear_last_words();
    Awaitable<void> say_how_it_ended();
    Awaitable<void> pass(ExecOutput& output);
    Awaitable<void> feed();
    Awaitable<void> listen();
    Awaitable<void> carry_out(const api::ExecFrame& frame);

    std::shared_ptr<Site> site_;
    ExecCommand command_;
    ExecCaller caller_;
    std::optional<ExecInput> input_;
    Gate changed_;                                  // it has ended, or the caller or an output has
    std::optional<Result<std::uint32_t>> ended_{};  // with this status
    std::size_t open_outputs_;
    bool is_over_ = false;        // nothing is left of it
    std::size_t last_words_ = 0;  // bytes it wrote and that came after its end
};

}  // namespace shoal::host::ctrd
