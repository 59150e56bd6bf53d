// `shoal node reachability`: every node is asked how it reaches the others, which finds links that
// work one way, and firewalls. Not for doctor, which looks at one machine.
#include "cli/nodes/reachability.h"

#include "cli/nodes/network_words.h"
#include "cli/nodes/node.h"
#include "cli/text/human.h"
#include "cli/text/text.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>
#include <vector>

namespace shoal::cli {
namespace {

constexpr std::chrono::milliseconds kReachPatience{5'000};  // with one node

Cell cell_of(const Links::Node& from, const Links::Node& to) {
    const auto& link = link_between(from, to);
    if (link.answer != "answered")
        return {link.answer, link.answer.empty() ? Tone::Plain : Tone::Bad};
    if (link.udp_blocked == "out") return {"no UDP", Tone::Warning};
    if (link.tcp_blocked == "out") return {"no TCP", Tone::Warning};
    return {round_trip(link), Tone::Plain};
}

// A table with the asking nodes in the first column, the answering ones in the first row, and the
// round trip of each pair that has one.
std::string matrix(const Context& context, const Links& links) {
    std::vector<std::string> header = {"FROM"};
    for (const auto& node : links.nodes()) {
        header.push_back(node.name);
    }
    Table table{header};
    for (const auto& from : links.nodes()) {
        std::vector<Cell> row = {{from.name}};
        for (const auto& to : links.nodes()) {
            row.push_back(cell_of(from, to));
        }
        table.row(std::move(row));
    }
    return context.printed(table) + "\n";
}

View view_of(const Context& context, const Links& links) {
    auto troubles = links.troubles();
    troubles.append_range(tunnel_troubles(links));
    View view{{{"links", links.pairs()}, {"troubles", Json::array()}, {"nodes", Json::array()}},
              {},
              {},
              std::string{}};
    for (const auto& node : links.nodes()) {
        auto to = Json::object();
        for (const auto& other : links.nodes()) {
            const auto& link = link_between(node, other);
            if (!link.json.is_null()) to[other.name] = link.json;
        }
        view.document["nodes"].push_back(
            {{"name", node.name}, {"silence", node.silence}, {"links", std::move(to)}});
    }
    std::string lines;
    for (const auto& trouble : troubles) {
        view.document["troubles"].push_back({{"kind", trouble.kind},
                                             {"from", trouble.from},
                                             {"to", trouble.to},
                                             {"text", trouble.text}});
        view.names.push_back(trouble.to);
        lines += printable(trouble.text) + "\n";
    }
    view.quiet = lines;
    view.names.erase(std::unique(view.names.begin(), view.names.end()), view.names.end());
    if (context.wide()) view.text = matrix(context, links);
    if (!lines.empty()) {
        view.text += lines;
    } else if (links.pairs() == 0) {
        view.text += "this node is alone\n";
    } else {
        const auto count = links.pairs();
        view.text += count == 1 ? "the only link works in both directions\n"
                                : fmt::format("all {} links work in both directions\n", count);
    }
    view.text += lines_of_ways(links);
    return view;
}

Outcome<Exit> reachability(Context& context) {
    const auto links = fetch_all_links(context);
    if (!links) return failed(links.error());
    const auto view = view_of(context, *links);
    print(view, context.flags.shape, context.world.out);
    return view.names.empty() ? Exit::Ok : Exit::Failed;
}

}  // namespace

Outcome<Links> fetch_all_links(Context& context) {
    const auto nodes = fetch_nodes(context.client);
    if (!nodes) return failed(nodes.error());
    Links out;
    for (const auto& node : *nodes) {
        if (node.standing == "left") continue;
        if (!api::is_present(node.standing)) {
            const auto age = standing_age(node.standing_s);
            out.silent(node, "it is " + node.standing + (age.empty() ? "" : " for " + age));
            continue;
        }
        const auto timeout = std::min(kReachPatience, context.client.settings().timeout);
        const auto links = context.client.call_at(
            node.id, api::kListLinks, {.wanted = "ask " + node.name, .timeout = timeout});
        if (links) {
            out.answered(node, links->json);
        } else {
            out.silent(node, links.error().happened);
        }
    }
    return out;
}

void add_reachability_command(Program& program, CLI::App& group) {
    program.command(group, "reachability",
                    "check connectivity between all nodes; exits with 1 if a link does not work in "
                    "both directions; -o wide shows round-trip times",
                    reachability);
}

}  // namespace shoal::cli
