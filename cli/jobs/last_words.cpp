#include "cli/jobs/last_words.h"

#include "cli/jobs/log_line.h"
#include "cli/jobs/log_nodes.h"
#include "cli/text/text.h"

#include <fmt/format.h>

#include <cstdint>

namespace shoal::cli {
namespace {

constexpr std::uint64_t kLines = 10;

}  // namespace

std::string last_words(Context& context, const std::string& job, const Json& slot) {
    const LogWish wish{.job = job, .slot = count_at(slot, "index"), .tail = kLines};
    std::string out;
    for (const auto& line : last_log_lines(context, wish, text_at(slot, "node"))) {
        out += fmt::format("\n  {} {}", line.stream == "stderr" ? '!' : '|',
                           printable(tame(line.text)));
    }
    return out;
}

}  // namespace shoal::cli
