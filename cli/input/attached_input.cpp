#include "cli/input/attached_input.h"

#include "cli/jobs/exec_talk.h"
#include "cli/text/text.h"
#include "node/api/endpoints/replicas.h"

#include <fmt/format.h>

#include <chrono>
#include <csignal>
#include <iostream>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>
#include <utility>

namespace shoal::cli {
namespace {

bool has_waiting_input(const World& world) {
    int waiting = 0;
    return &world.in == &std::cin && !world.in_is_terminal &&
           ::ioctl(STDIN_FILENO, FIONREAD, &waiting) == 0 && waiting != 0;
}

Outcome<Exit> copy_standard_input(const ExecLine& line) {
    // Signals have to interrupt the main thread.
    sigset_t interrupt{};
    sigemptyset(&interrupt);
    for (const int signal : {SIGINT, SIGTERM, SIGHUP}) {
        sigaddset(&interrupt, signal);
    }
    ::pthread_sigmask(SIG_BLOCK, &interrupt, nullptr);
    return talk(line.socket, line.first, {.in = STDIN_FILENO, .needs_input = true});
}

bool has_finished(const std::shared_future<Outcome<Exit>>& copy) {
    return copy.wait_for(std::chrono::seconds{0}) == std::future_status::ready;
}

}  // namespace

void warn_of_waiting_input(Context& context) {
    if (!has_waiting_input(context.world)) return;
    warn(context, "the command did not get standard input; -i passes it on");
}

AttachedInput::AttachedInput(Context& context, std::string job)
    : context_(context), job_(std::move(job)) {}

AttachedInput::~AttachedInput() {
    if (!line_) return;
    (void)::shutdown(line_->socket, SHUT_RDWR);
    if (copy_.valid()) copy_.wait();
}

std::string AttachedInput::wanted() const {
    return "pass standard input to '" + job_ + "'";
}

Outcome<void> AttachedInput::connect(const api::Slot& slot) {
    auto request = request_for(
        api::kAttachInput,
        {.wanted = wanted(), .name = fmt::format("{}.{}", job_, slot.index), .body = {slot.epoch}});
    request.query.emplace_back("node", slot.node);
    auto line = open_exec_line(context_.client.verified_settings(), request);
    if (!line && line.error().code == "not-running") return {};  // It does not wait yet.
    if (!line) return failed(line.error());
    epoch_ = slot.epoch;
    line_.emplace(std::move(*line));
    copy_ = std::async(std::launch::async, copy_standard_input, std::cref(*line_));
    return {};
}

Outcome<void> AttachedInput::advance(const api::Slot& slot) {
    if (!line_) {
        const bool may_wait =
            slot.state == "starting" || slot.state == "healthy" || slot.state == "unhealthy";
        return may_wait && !slot.node.empty() ? connect(slot) : Outcome<void>{};
    }
    if (!slot.node.empty() && slot.epoch != epoch_) {
        return failed({Exit::Failed,
                       wanted(),
                       "the command was started again on " + slot.node + " after it had got input",
                       {}});
    }
    if (!has_finished(copy_) || copy_.get()) return {};
    if (copy_.get().error().exit != Exit::Unreachable) return failed(copy_.get().error());
    return failed({Exit::Unreachable, wanted(), "the connection to the node broke",
                   "check the result, because the command may have got a part of the input"});
}

Outcome<void> AttachedInput::finish() {
    if (!line_) {
        return failed(
            {Exit::Failed, wanted(), "the command exited before it could get the input", {}});
    }
    const bool was_refused = has_finished(copy_) && copy_.get() && *copy_.get() != Exit::Ok;
    if (was_refused || has_waiting_input(context_.world)) {
        warn(context_, "the command exited before it had read all of standard input");
    }
    return {};
}

}  // namespace shoal::cli
