#include "cli/jobs/last_words.h"

#include "cli/jobs/log_line.h"
#include "cli/jobs/log_nodes.h"
#include "cli/text/text.h"
#include "node/base/ascii.h"

#include <fmt/format.h>

#include <cstdint>
#include <optional>
#include <utility>

namespace shoal::cli {
namespace {

constexpr std::uint64_t kLines = 10;

// A clause of a detail or a reason begins with "[init ]container NAME: " if it is about an
// additional container of a pod. Returns an empty string for the main container.
std::string container_at_fault(const api::Slot& replica) {
    for (auto clause : split(replica.detail.text, ':')) {
        clause = trim(clause.substr(clause.rfind(';') + 1), " ");
        const auto name = clause.substr(clause.rfind(' ') + 1);
        const auto kind = clause.substr(0, clause.size() - name.size());
        if (kind == "container " || kind == "init container ") return std::string{name};
    }
    return {};
}

std::string last_lines_as_text(Context& context, const std::string& job, const api::Slot& replica,
                               std::optional<std::uint64_t> epoch) {
    const LogWish wish{.job = job,
                       .slot = replica.index,
                       .tail = kLines,
                       .epoch = epoch,
                       .container = container_at_fault(replica)};
    std::string out;
    std::string previous;
    for (const auto& line : last_log_lines(context, wish, replica.node)) {
        const auto text = fmt::format("\n  {} {}", line.stream == "stderr" ? '!' : '|',
                                      printable(tame(line.text)));
        // A program that keeps crashing writes the same line each time.
        if (std::exchange(previous, text) != text) out += text;
    }
    return out;
}

}  // namespace

std::string log_arguments(const std::string& replica, const api::Slot& slot) {
    const auto container = container_at_fault(slot);
    return container.empty() ? replica : replica + " -c " + container;
}

std::string last_words(Context& context, const std::string& job, const api::Slot& slot) {
    // The slot's other lines are those of other replicas, which may have been healthy.
    if (slot.epoch != 0) return last_words_of_epoch(context, job, slot);
    return last_lines_as_text(context, job, slot, std::nullopt);
}

std::string last_words_of_epoch(Context& context, const std::string& job,
                                const api::Slot& replica) {
    return last_lines_as_text(context, job, replica, replica.epoch);
}

}  // namespace shoal::cli
