#include "cli/jobs/progress.h"

#include "cli/jobs/settling.h"
#include "cli/text/human.h"
#include "cli/text/text.h"
#include "cli/text/tones.h"
#include "node/base/cause.h"

#include <fmt/format.h>

#include <algorithm>
#include <ostream>
#include <set>

namespace shoal::cli {
namespace {

// A picture taller than the screen cannot be drawn over.
constexpr std::size_t kLinesMax = 20;

// The lines to show. If not all fit, those of replicas that are not healthy come first.
std::vector<Progress::Line> most_telling(std::vector<Progress::Line> lines) {
    if (lines.size() <= kLinesMax) return lines;
    std::stable_partition(lines.begin(), lines.end(),
                          [](const auto& line) { return line.state != "healthy"; });
    lines.resize(kLinesMax);
    return lines;
}

}  // namespace

Progress::Progress(Context& context)
    : context_(context),
      live_(context.talkative() && context.world.err_is_terminal &&
            context.world.variable("TERM") != "dumb") {}

std::string Progress::painted(const Line& line, std::size_t name_width) const {
    const auto width = context_.world.width;
    auto text = "  " + printable(line.name);
    text.append(name_width - columns(line.name) + 2, ' ');
    const auto left = width > columns(text) ? width - columns(text) : 0;
    const auto rest = printable(line.text);
    // Longer lines would take two rows of the screen, and the count of rows would be wrong.
    const auto shown = width == 0 ? rest : shortened(rest, left);
    const bool colourful = context_.world.variable("NO_COLOR").empty();
    return text + (colourful ? in_colour(shown, slot_cell(line.state).tone) : shown);
}

void Progress::draw(const std::string& summary, const std::vector<Line>& lines) {
    const auto shown = most_telling(lines);
    std::size_t name_width = 0;
    for (const auto& line : shown) {
        name_width = std::max(name_width, columns(line.name));
    }
    std::string picture = printable(summary) + "\n";
    for (const auto& line : shown) {
        picture += painted(line, name_width) + "\n";
    }
    if (shown.size() < lines.size()) {
        picture += fmt::format("  and {} more\n", lines.size() - shown.size());
    }
    if (picture == picture_) return;
    auto& err = context_.world.err;
    if (drawn_ > 0) err << fmt::format("\x1b[{}A\x1b[J", drawn_);
    err << picture << std::flush;
    drawn_ = static_cast<std::size_t>(std::count(picture.begin(), picture.end(), '\n'));
    picture_ = std::move(picture);
}

void Progress::tell(const std::string& remark, const std::vector<Line>& lines) {
    auto& err = context_.world.err;
    for (const auto& line : lines) {
        // That nothing happened yet is not worth a line.
        auto& last = told_.try_emplace(line.name, "pending").first->second;
        if (last == line.text) continue;
        err << printable(line.name) << ' ' << printable(line.text) << '\n';
        last = line.text;
    }
    if (remark != remark_ && !remark.empty()) err << printable(remark) << '\n';
    remark_ = remark;
    err.flush();
}

void Progress::show(const std::string& summary, Summary weight, const std::vector<Line>& lines) {
    if (!context_.talkative()) return;
    if (live_) {
        draw(summary, lines);
    } else {
        tell(weight == Summary::Remark ? summary : "", lines);
    }
}

void Progress::say(const std::string& text) {
    context_.world.err << printable(text) << '\n';
    // What is drawn next goes below.
    drawn_ = 0;
    picture_.clear();
}

namespace {

// The detail of a queued replica is only an estimate, and its coordinator knows more.
bool lacks_reason(const api::Slot& slot) {
    return slot.detail.empty() || slot.detail.code.cause == Cause::Queued;
}

}  // namespace

Progress::Line progress_line(const std::string& job, const api::Slot& slot,
                             const std::string& why) {
    const auto& state = slot.state;
    auto text = slot.node.empty() ? state : state + " on " + slot.node;
    const bool is_unplaced = state == "pending" || state == "outdated";
    const auto& reason = is_unplaced && lacks_reason(slot) ? why : slot.detail.text;
    const Cause cause = slot.detail.code.cause;
    const bool is_notable =
        cause == Cause::Probation || cause == Cause::Registering || cause == Cause::Unregistered;
    if (state == "waiting" && !reason.empty()) {
        text = reason;  // It says so itself.
    } else if (!reason.empty() && (!is_well(slot) || is_notable)) {
        text += ": " + reason;
    }
    if (slot.restarts > 0) text += fmt::format(" ({})", counted(slot.restarts, "restart"));
    return {slot_name(job, slot), state, std::move(text)};
}

std::vector<Progress::Line> progress_lines(
    const std::string& job, const std::vector<api::Slot>& slots,
    const std::function<std::string(const api::Slot&)>& why) {
    std::vector<Progress::Line> out;
    std::set<std::string> given;
    for (const auto& slot : slots) {
        const auto reason = lacks_reason(slot) ? why(slot) : "";
        out.push_back(progress_line(job, slot, given.insert(reason).second ? reason : ""));
    }
    return out;
}

}  // namespace shoal::cli
