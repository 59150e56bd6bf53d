#include "cli/deploy/attached_output.h"

#include "cli/jobs/log_line.h"
#include "cli/text/human.h"
#include "cli/text/text.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <utility>

namespace shoal::cli {
namespace {

constexpr std::chrono::milliseconds kOutputPageTimeout{10'000};
// A node that does not hold output back rotates its log at this size, and may lose bytes then.
constexpr std::uint64_t kUnrotatedMax = 16U << 20U;
constexpr std::string_view kReplacementCharacter = "\xEF\xBF\xBD";

// A node of an older release ignores the parameter "epoch", so its answers are filtered here.
std::optional<api::LoggedContainer> container_in(const api::LogPage& page, std::uint64_t epoch) {
    for (const auto& container : page.containers) {
        if (container.epoch == epoch) return container;
    }
    return std::nullopt;
}

bool may_not_have_started(const api::Slot& slot) {
    return slot.state == "awarded" || slot.state == "pulling" || slot.state == "starting";
}

AttachedOutput::Progress progress_without_output(const std::string& state) {
    using Progress = AttachedOutput::Progress;
    if (state == "open") return Progress::Open;
    return state == "complete" ? Progress::Complete : Progress::Idle;
}

// A chunk holds any number of lines.
std::string tame_chunk(std::string_view chunk) {
    std::vector<std::string> lines;
    for (const auto line : split(chunk, '\n')) {
        lines.push_back(tame(line));
    }
    return join(lines, "\n");
}

}  // namespace

bool is_runtime_error(const api::Slot& slot, const LogLine& line) {
    const bool has_run = !may_not_have_started(slot) && slot.state != "pending" &&
                         (slot.state != "failed" || slot.exit_code > 0);
    return !has_run && line.stream == "stderr" && line.text.starts_with("runc create failed: ");
}

AttachedOutput::AttachedOutput(Context& context, std::string job, std::string run,
                               std::chrono::milliseconds keep_alive)
    : context_(context),
      job_(std::move(job)),
      run_(std::move(run)),
      keep_alive_(context.client.settings(), keep_alive) {}

void AttachedOutput::report(std::string problem) {
    if (problem_.empty()) problem_ = std::move(problem);
}

void AttachedOutput::follow(const api::Slot& slot) {
    if (slot.node.empty() || (slot.node == node_ && slot.epoch == epoch_)) return;
    if (slot.epoch != epoch_) {
        if (copied_ > 0) {
            report("the command restarted on " + slot.node + " after it had written output");
        }
        cursor_.reset();
        expects_more_ = false;
    }
    node_ = slot.node;
    epoch_ = slot.epoch;
}

Request AttachedOutput::next_request() const {
    return request_for(
        api::kShowLogs,
        {.wanted = "read the output of '" + job_ + "'",
         .name = job_,
         .query = {.epoch = epoch_, .raw = true, .range = {.cursor = cursor_}},
         .timeout = std::min(kOutputPageTimeout, context_.client.settings().timeout)});
}

AttachedOutput::Progress AttachedOutput::copy_page(const api::Slot& slot) {
    follow(slot);
    if (node_.empty()) return Progress::Idle;
    const auto answer = context_.client.call_at(node_, next_request());
    if (!answer) return Progress::NoAnswer;
    const auto page = api::read_response<api::LogPage>(answer->body);
    const auto container = container_in(page, epoch_);
    const auto& attached = or_empty(or_empty(container).attached);
    const auto state = attached.run == run_ ? attached.state : "";
    // Until the container starts, its folder may hold the logs of an earlier job of this name.
    if (state.empty() && !cursor_ && may_not_have_started(slot)) return Progress::Idle;

    // The cursor stays, so the line is copied later if the command itself has written it.
    if (copied_ == 0 && !page.lines.empty() &&
        is_runtime_error(slot, read_log_line(job_, node_, page.lines.front()))) {
        return Progress::Idle;
    }
    cursor_ = page.cursor;
    if (state == "open") keep_alive_.repeat(node_, next_request());
    for (const auto& line : page.lines) {
        if (line.epoch == epoch_) write(line);
    }
    context_.world.out.flush();
    check(page, container);
    expects_more_ = container && (page.more || state == "open");
    return page.lines.empty() ? progress_without_output(state) : Progress::Copied;
}

void AttachedOutput::check(const api::LogPage& page,
                           const std::optional<api::LoggedContainer>& container) {
    for (const auto& gap : page.gaps) {
        if (gap.epoch != epoch_) continue;
        const auto dropped = fmt::format("node {} dropped {} of {} before they were read", node_,
                                         human_size(gap.bytes), gap.stream);
        if (gap.stream == "stdout") {
            report(dropped);
        } else {
            warn(context_, dropped);
        }
    }
    if (expects_more_ && !container) {
        report("node " + node_ + " removed the output before it was read");
    }
    if (or_empty(or_empty(container).attached).state == "damaged") {
        report("node " + node_ +
               " could not write the output to its disk, or restarted the command");
    }
    if (!or_empty(container).attached && copied_ > kUnrotatedMax) {
        report("node " + node_ +
               " may lose output beyond 16 MiB: it runs an older shoal, or has no log writer");
    }
}

void AttachedOutput::write(const api::LogLine& line) {
    auto bytes = read_log_line(job_, node_, line).text;
    if (!line.partial) bytes += '\n';
    auto& world = context_.world;
    if (line.stream == "stderr") {
        world.err << (world.err_is_terminal ? tame_chunk(bytes) : bytes);
        return;
    }
    if (!line.text_base64 && bytes.find(kReplacementCharacter) != std::string::npos) {
        report("node " + node_ +
               " runs an older shoal, which replaces bytes that are not UTF-8; update it");
    }
    copied_ += bytes.size();
    world.out << bytes;
}

}  // namespace shoal::cli
