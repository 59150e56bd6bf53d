#include "cli/images/image_outdated.h"

#include "cli/text/human.h"
#include "cli/text/text.h"
#include "node/api/endpoints/images.h"

#include <fmt/format.h>

#include <map>
#include <set>

namespace shoal::cli {
namespace {

std::vector<Cell> image_status_cells(const api::ImageStatus& row, bool wide) {
    return {{row.container.empty() ? row.job : row.job + " (" + row.container + ")"},
            {row.image},
            {row.state, row.state == "outdated" ? Tone::Warning : Tone::Plain},
            {wide ? row.digest : short_image(row.digest)},
            {wide ? row.latest : short_image(row.latest)},
            {row.detail}};
}

std::string outdated_summary(const std::map<std::string, std::size_t>& counts,
                             const std::set<std::string>& commands) {
    std::string out;
    for (const auto& [state, count] : counts) {
        out += fmt::format("{}{} {}", out.empty() ? "" : ", ", count, printable(state));
    }
    out += out.empty() ? "there are no jobs\n" : "\n";
    for (const auto& command : commands) {
        out += "to update: " + printable(command) + "\n";
    }
    return out;
}

}  // namespace

Outcome<Exit> list_outdated_images(Context& context, bool all) {
    const std::string wanted = "check all images";
    const auto answer = context.client.call(
        api::kListOutdatedImages,
        {.wanted = wanted, .timeout = context.flags.timeout.value_or(std::chrono::minutes{10})});
    if (!answer) return failed(answer.error());
    Table table{{"JOB", "IMAGE", "STATE", "DIGEST", "LATEST", "NOTE"}};
    table.wrap_last_column(context.width());
    View view{.document = Json::array()};
    std::map<std::string, std::size_t> counts;
    std::set<std::string> commands;
    std::set<std::string> jobs;
    std::size_t unchecked = 0;
    for (const auto& row : *answer) {
        ++counts[row.state];
        if (row.state == "outdated") {
            commands.insert(row.command);
            jobs.insert(row.job);
        } else if (row.state == "unknown" || row.state == "unreachable") {
            ++unchecked;
        } else if (!all) {
            continue;
        }
        view.document.push_back(row.json);
        table.row(image_status_cells(row, context.wide()));
    }
    view.names.assign(jobs.begin(), jobs.end());
    if (!view.document.empty()) view.text = context.printed(table);
    if (context.talkative()) view.text += outdated_summary(counts, commands);
    print(view, context.flags.shape, context.world.out);
    if (unchecked == 0) return Exit::Ok;
    return failed({Exit::Failed, wanted, "no result for " + counted(unchecked, "container"), {}});
}

}  // namespace shoal::cli
