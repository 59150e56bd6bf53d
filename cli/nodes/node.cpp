// `shoal node ls` and `shoal node inspect NAME`: the nodes, as the answering node sees them.
#include "cli/nodes/node.h"

#include "cli/frame/commands.h"
#include "cli/text/duration.h"
#include "cli/text/human.h"
#include "cli/text/text.h"
#include "cli/text/tones.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <memory>

namespace shoal::cli {
namespace {

std::string part_of(const Json& node, const char* resource) {
    const auto& taken = member(node, "committed");
    const auto& all = member(node, "capacity");
    if (std::string_view{resource} == "cpus") {
        return human_cpus(number_at(taken, resource)) + "/" + human_cpus(number_at(all, resource));
    }
    return human_size(count_at(taken, resource)) + "/" + human_size(count_at(all, resource));
}

std::string labels_of(const Json& node) {
    std::vector<std::string> out;
    const auto& labels = member(node, "labels");
    if (!labels.is_object()) return {};
    for (const auto& item : labels.items()) {
        out.push_back(item.key() + "=" + text_at(labels, item.key().c_str()));
    }
    return join(out, ",");
}

Cell standing_of(const Json& node) {
    auto cell = standing_cell(text_at(node, "standing"));
    const auto age = standing_age(node);
    if (!age.empty()) cell.text += " " + age;
    return cell;
}

// What it says of itself: from 3 on it trusts its own probes so little that it accuses nobody.
std::string health(const Json& node) {
    const auto score = count_at(node, "local_health");
    return score == 0 ? "" : score < 3 ? "slow" : "struggling";
}

std::string blocked(const Json& node) {
    if (text_at(node, "tcp_blocked") == "out") return "no TCP to it";
    const auto way = text_at(node, "udp_blocked");
    return way == "in" ? "no UDP from it" : way == "out" ? "no UDP to it" : "";
}

// An older agent sends none of these fields.
std::string maintenance_note(const Json& node) {
    if (text_at(node, "standing") == "left") return {};
    if (is_set(node, "draining")) return "draining";
    const auto shutdown = text_at(node, "shutdown");
    if (shutdown == "draining" || shutdown == "finished") return "shutting down";
    const auto mode = text_at(node, "mode");
    return mode == "open" ? "" : mode;
}

std::string notes(const Json& node, std::string_view separator = ", ") {
    std::vector<std::string> out;
    // A node that has left is also left out of every later member list.
    auto exclusion = text_at(node, "exclusion");
    if (exclusion == "left-out" && text_at(node, "standing") == "left") exclusion.clear();
    for (const auto& note : {exclusion, maintenance_note(node), health(node), blocked(node)}) {
        if (!note.empty()) out.push_back(note);
    }
    return join(out, separator);
}

std::string list(const Context& context, const Json& nodes) {
    std::vector<std::string> header = {"NAME", "STANDING", "ADDRESS", "ZONE", "VERSION", "RTT"};
    if (context.wide()) {
        header.insert(header.end(), {"REPLICAS", "CPUS", "MEMORY", "ID", "LABELS", "INCARNATION"});
    }
    const bool is_mixed = std::any_of(nodes.begin(), nodes.end(), [&](const Json& node) {
        const auto platform = text_at(node, "platform");
        return !platform.empty() && platform != text_at(nodes.front(), "platform");
    });
    if (is_mixed) header.emplace_back("PLATFORM");
    header.emplace_back("NOTE");
    Table table{header};
    table.wrap_last_column(context.width());
    for (const auto& node : nodes) {
        const bool runs = is_set(node, "runtime");
        std::vector<Cell> row = {
            {text_at(node, "name") + (is_set(node, "self") ? "*" : "")},
            standing_of(node),
            {text_at(node, "address")},
            {text_at(node, "zone")},
            {text_at(node, "version")},
            {round_trip(node)},
        };
        if (context.wide()) {
            row.push_back({std::to_string(count_at(node, "replicas"))});
            row.push_back({runs ? part_of(node, "cpus") : "-"});
            row.push_back({runs ? part_of(node, "memory") : "-"});
            row.push_back({text_at(node, "id")});
            row.push_back({labels_of(node)});
            row.push_back({std::to_string(count_at(node, "incarnation"))});
        }
        if (is_mixed) row.push_back({text_at(node, "platform")});
        // Each on its own line on a terminal, which is narrow; in a pipe a row is a line.
        const auto note = notes(node, context.width() == 0 ? ", " : "\n");
        row.push_back({note, note.empty() ? Tone::Plain : Tone::Warning});
        table.row(std::move(row));
    }
    return context.printed(table);
}

Outcome<View> node_list(Context& context) {
    auto answer = context.client.call({.wanted = "list the nodes", .path = "/v1/nodes"});
    if (!answer) return failed(answer.error());
    const auto& nodes = answer->body;
    return View{nodes, texts_of(nodes, "name"), list(context, nodes), {}};
}

std::string detail(const Context& context, const Json& node) {
    Table table;
    table.row({{"name"}, {text_at(node, "name")}});
    table.row({{"id"}, {text_at(node, "id")}});
    table.row({{"standing"}, standing_of(node)});
    // Only what is out of the ordinary.
    const auto unusual = [&](const char* word, const std::string& text) {
        if (!text.empty()) table.row({{word}, {text, Tone::Warning}});
    };
    unusual("why", text_at(node, "detail"));
    unusual("note", notes(node));
    unusual("deadline", text_at(node, "drain_deadline"));
    table.row({{"address"}, {text_at(node, "address")}});
    table.row({{"round trip"}, {round_trip(node)}});
    table.row({{"zone"}, {text_at(node, "zone")}});
    table.row({{"labels"}, {labels_of(node)}});
    table.row({{"version"}, {text_at(node, "version")}});
    if (node.contains("platform")) table.row({{"platform"}, {text_at(node, "platform")}});
    table.row({{"incarnation"}, {std::to_string(count_at(node, "incarnation"))}});
    table.row({{"runtime"}, {is_set(node, "runtime") ? "yes" : "none (does not run jobs)"}});
    table.row({{"cpus"}, {part_of(node, "cpus")}});
    table.row({{"memory"}, {part_of(node, "memory")}});
    auto text = context.printed(table);

    const auto& slots = items_at(node, "slots");
    if (slots.empty()) return text;
    Table runs{{"JOB", "SLOT", "STATE", "EPOCH", "RESTARTS", "DETAIL"}};
    runs.wrap_last_column(context.width());
    for (const auto& slot : slots) {
        runs.row({{text_at(slot, "job")},
                  {std::to_string(count_at(slot, "index"))},
                  slot_cell(text_at(slot, "state")),
                  {std::to_string(count_at(slot, "epoch"))},
                  {std::to_string(count_at(slot, "restarts"))},
                  {text_at(slot, "detail")}});
    }
    const bool is_old = text_at(node, "standing") != "alive";
    return text + (is_old ? "\nlast reported status of its replicas:\n" : "\n") +
           context.printed(runs);
}

}  // namespace

std::string standing_age(const Json& node) {
    if (!member(node, "standing_s").is_number()) return {};
    constexpr double kLongest = 1e12;
    const auto ms = std::clamp(number_at(node, "standing_s") * 1e3, 0.0, kLongest);
    return short_age(std::chrono::milliseconds{static_cast<std::int64_t>(ms)});
}

std::string round_trip(const Json& node) {
    if (!member(node, "rtt_ms").is_number()) return {};
    const auto ms = number_at(node, "rtt_ms");
    return ms < 1 ? fmt::format("{:.2f}ms", ms) : fmt::format("{:.{}f}ms", ms, ms < 10 ? 1 : 0);
}

Outcome<View> node_view(Context& context, const std::string& name) {
    auto answer = context.client.call(
        {.wanted = "inspect node '" + name + "'", .path = "/v1/nodes/" + url_escaped(name)});
    if (!answer) return failed(answer.error());
    const auto& node = answer->body;
    return View{node, {text_at(node, "name")}, detail(context, node), {}};
}

void add_node_commands(Program& program) {
    auto& group = program.group("node", "manage the nodes of the cluster");
    program.command(group, "ls", "list nodes; * marks the node that answered",
                    [](Context& context) { return show(context, node_list); }, {.watch = true});
    auto name = std::make_shared<std::string>();
    auto inspect =
        program.command(group, "inspect", "show detailed information about a node and its replicas",
                        [name](Context& context) {
                            return show(context, [&](Context& c) { return node_view(c, *name); });
                        },
                        {.watch = true, .objects = Objects::Nodes});
    inspect.add_option("NAME", *name, "node name, ID or ID prefix").required();
    add_reachability_command(program, group);
    add_maintenance_commands(program, group);
    add_forget_command(program, group);
    add_revoke_command(program, group);
}

}  // namespace shoal::cli
