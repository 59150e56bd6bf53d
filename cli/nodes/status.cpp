// `shoal status`: one screen of what the answering node sees.
#include "cli/data/volume_text.h"
#include "cli/data/volume_wait.h"
#include "cli/frame/commands.h"
#include "cli/jobs/conflict.h"
#include "cli/jobs/release.h"
#include "cli/nodes/clocks.h"
#include "cli/nodes/network_words.h"
#include "cli/nodes/node.h"
#include "cli/text/duration.h"
#include "cli/text/human.h"
#include "cli/text/text.h"
#include "cli/text/tones.h"

#include <fmt/format.h>

#include <chrono>
#include <utility>

namespace shoal::cli {
namespace {

// " (d 12s, e 3m)": who stands so, and for how long; of very many the node names only the latest.
std::string who(const Json& status, const std::string& standing, std::uint64_t count) {
    std::vector<std::string> names;
    for (const auto& node : items_at(status, "absent")) {
        if (text_at(node, "standing") != standing) continue;
        names.push_back(text_at(node, "name") + " " + standing_age(node));
    }
    if (names.empty()) return {};
    if (names.size() < count) names.emplace_back("...");
    return " (" + join(names, ", ") + ")";
}

// "3 alive, 1 dead (d 12s)": what there is none of is not worth a word, except the living.
std::string standings(const Json& status) {
    std::vector<std::string> parts;
    const auto& nodes = member(status, "nodes");
    if (!nodes.is_object()) return {};
    for (const auto& item : nodes.items()) {
        const auto count = count_at(nodes, item.key().c_str());
        if (count > 0 || item.key() == "alive") {
            parts.push_back(
                fmt::format("{} {}{}", count, item.key(), who(status, item.key(), count)));
        }
    }
    return join(parts, ", ");
}

std::string capacity(const Json& status) {
    const auto& all = member(status, "capacity");
    const auto& taken = member(status, "committed");
    return fmt::format("{} of {} CPUs, {} of {} committed", human_cpus(number_at(taken, "cpus")),
                       human_cpus(number_at(all, "cpus")), human_size(count_at(taken, "memory")),
                       human_size(count_at(all, "memory")));
}

Cell trust_cell(const Json& status) {
    const auto mode = text_at(status, "trust");
    if (mode == "shared-key") return {mode + " (to revoke nodes or tokens: shoal cluster secure)"};
    if (items_at(status, "disputes").empty()) return {mode};
    return {mode + ", DISPUTE with " + join(texts_at(status, "disputes"), ", "), Tone::Bad};
}

Table table_of(const Json& status) {
    Table table;
    const auto state = text_at(status, "state");
    const auto cluster = text_at(status, "cluster");
    table.row({{"node"}, {text_at(status, "node")}});
    table.row({{"id"}, {text_at(status, "id")}});
    table.row({{"state"}, {state, state == "member" ? Tone::Good : Tone::Warning}});
    table.row({{"cluster"}, {cluster}});
    if (!text_at(status, "trust").empty()) table.row({{"trust"}, trust_cell(status)});
    table.row({{"address"}, {text_at(status, "address")}});
    const auto uptime =
        std::chrono::milliseconds{static_cast<std::int64_t>(number_at(status, "uptime_s") * 1000)};
    table.row({{"version"}, {text_at(status, "version") + ", up " + short_age(uptime)}});
    table.row({{"runtime"}, {text_at(status, "runtime")}});
    if (const auto& network = member(status, "network"); network.is_object()) {
        table.row({{"network"}, {network_line(network)}});
    }
    if (state == "idle") return table;  // Nothing to count yet.
    table.row({{"capacity"}, {capacity(status)}});
    const bool all_alive = items_at(status, "absent").empty();
    table.row({{"nodes"}, {standings(status), all_alive ? Tone::Plain : Tone::Warning}});
    const auto healthy = count_at(status, "replicas_healthy");
    const auto wanted = count_at(status, "replicas_wanted");
    table.row({{"jobs"},
               {fmt::format("{}, {} of {} healthy", count_at(status, "jobs"), healthy,
                            counted(wanted, "replica")),
                healthy >= wanted ? Tone::Plain : Tone::Warning}});
    for (const auto& release : items_at(status, "releases")) {
        Cell cell = release_cell(release);
        cell.text.insert(0, text_at(release, "job") + ": ");
        table.row({{"release"}, std::move(cell)});
    }
    return table;
}

// What a person should look at; empty on a good day.
std::string remarks(const Json& status) {
    std::string out;
    for (const auto& seed : items_at(status, "seeds")) {
        const auto error = text_at(seed, "error");
        if (error.empty()) continue;
        out += fmt::format("seed {}: {}\n", printable(text_at(seed, "address")), printable(error));
    }
    for (const auto& warning : texts_at(status, "warnings")) {
        out += "warning: " + printable(warning) + "\n";
    }
    if (text_at(status, "state") == "idle") {
        out += "in no cluster: 'shoal init' creates one, 'shoal join ADDR' joins one\n";
    }
    return out;
}

Outcome<View> status_view(Context& context) {
    auto answer = context.client.call({.wanted = "read the status", .path = "/v1/status"});
    if (!answer) return failed(answer.error());
    auto& status = answer->body;
    const auto& shape = context.flags.shape;
    const bool shows_warnings = !shape.quiet && shape.format != Format::Names;
    const bool has_peers = count_at(member(status, "nodes"), "alive") > 1;
    const auto clocks = shows_warnings && has_peers ? check_clocks(context) : ClockCheck{};
    for (const auto& warning : clocks.warnings) {
        if (member(status, "warnings").is_array()) status["warnings"].push_back(warning);
    }
    View view{status, {text_at(status, "node")}, context.printed(table_of(status)), {}};
    view.text += remarks(status);
    if (clocks.skipped > 0) {
        view.text += fmt::format("the clocks of {} were not checked in time\n",
                                 counted(clocks.skipped, "node"));
    }
    if (context.talkative() && count_at(status, "jobs") > 0) {
        for (const auto& conflict : conflicts(context)) {
            view.text += "warning: " + printable(conflict) + "\n";
        }
        view.text += main_volume_rows(context, {}).map(single_volumes_line).value_or("");
    }
    view.quiet = printable(text_at(status, "state")) + "\n";
    return view;
}

}  // namespace

void add_status_command(Program& program) {
    program.command(program.root(), "status", "show a summary of this node and its cluster",
                    [](Context& context) { return show(context, status_view); }, {.watch = true});
}

}  // namespace shoal::cli
