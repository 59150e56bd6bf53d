// `shoal node ls` and `shoal node inspect NAME`: the nodes, as the answering node sees them.
#include "cli/nodes/node.h"

#include "cli/frame/commands.h"
#include "cli/text/duration.h"
#include "cli/text/human.h"
#include "cli/text/text.h"
#include "cli/text/tones.h"
#include "node/api/endpoints/hosts.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <memory>

namespace shoal::cli {
namespace {

std::string committed_cpus(const api::Node& node) {
    return human_cpus(node.committed.cpus) + "/" + human_cpus(node.capacity.cpus);
}

std::string committed_memory(const api::Node& node) {
    return human_size(node.committed.memory) + "/" + human_size(node.capacity.memory);
}

std::string labels_of(const api::Node& node) {
    std::vector<std::string> out;
    for (const auto& [key, value] : node.labels) {
        out.push_back(fmt::format("{}={}", key, value));
    }
    return join(out, ",");
}

Cell standing_of(const api::Node& node) {
    auto cell = standing_cell(node.standing);
    const auto age = standing_age(node.standing_s);
    if (!age.empty()) cell.text += " " + age;
    return cell;
}

// What it says of itself: from 3 on it trusts its own probes so little that it accuses nobody.
std::string health(const api::Node& node) {
    const auto score = node.local_health;
    return score == 0 ? "" : score < 3 ? "slow" : "struggling";
}

std::string blocked(const api::Node& node) {
    if (node.tcp_blocked == "out") return "no TCP to it";
    const auto& way = node.udp_blocked;
    return way == "in" ? "no UDP from it" : way == "out" ? "no UDP to it" : "";
}

std::string maintenance_note(const api::Node& node) {
    if (node.standing == "left") return {};
    if (node.draining) return "draining";
    if (node.shutdown == "draining" || node.shutdown == "finished") return "shutting down";
    return node.mode == "open" ? "" : node.mode;
}

std::string notes(const api::Node& node, std::string_view separator = ", ") {
    std::vector<std::string> out;
    // A node that has left is also left out of every later member list.
    auto exclusion = node.exclusion;
    if (exclusion == "left-out" && node.standing == "left") exclusion.clear();
    for (const auto& note : {exclusion, maintenance_note(node), health(node), blocked(node)}) {
        if (!note.empty()) out.push_back(note);
    }
    if (!node.disk_warning.empty()) out.emplace_back("disk filling");
    if (node.short_of_memory) out.emplace_back("short of memory");
    return join(out, separator);
}

void add_wide_cells(const ClusterNode& node, std::vector<Cell>& row) {
    row.push_back({std::to_string(node.replicas)});
    row.push_back({node.runtime ? committed_cpus(node) : "-"});
    row.push_back({node.runtime ? committed_memory(node) : "-"});
    row.push_back({node.id});
    row.push_back({labels_of(node)});
    row.push_back({std::to_string(node.incarnation)});
}

std::string list(const Context& context, const std::vector<ClusterNode>& nodes) {
    std::vector<std::string> header = {"NAME", "STANDING", "ADDRESS", "ZONE", "VERSION", "RTT"};
    if (context.wide()) {
        header.insert(header.end(), {"REPLICAS", "CPUS", "MEMORY", "ID", "LABELS", "INCARNATION"});
    }
    const bool is_mixed = std::ranges::any_of(nodes, [&](const api::Node& node) {
        return !node.platform.empty() && node.platform != nodes.front().platform;
    });
    if (is_mixed) header.emplace_back("PLATFORM");
    header.emplace_back("NOTE");
    Table table{header};
    table.wrap_last_column(context.width());
    for (const auto& node : nodes) {
        std::vector<Cell> row = {
            {node.name + (node.self ? "*" : "")},
            standing_of(node),
            {node.address},
            {node.zone},
            {node.version},
            {round_trip(node)},
        };
        if (context.wide()) add_wide_cells(node, row);
        if (is_mixed) row.push_back({node.platform});
        // Each on its own line on a terminal, which is narrow; in a pipe a row is a line.
        const auto note = notes(node, context.width() == 0 ? ", " : "\n");
        row.push_back({note, note.empty() ? Tone::Plain : Tone::Warning});
        table.row(std::move(row));
    }
    return context.printed(table);
}

Outcome<View> node_list(Context& context) {
    const auto nodes = fetch_nodes(context.client);
    if (!nodes) return failed(nodes.error());
    return View{json_of(*nodes), column(*nodes, &ClusterNode::name), list(context, *nodes), {}};
}

// Only the node itself has these figures. An absent node reports none.
Outcome<Received<api::Stats>> fetch_host_stats(Client& client, const api::Node& node) {
    if (!api::is_present(node.standing)) return {};
    const auto timeout = std::min(std::chrono::milliseconds{2000}, client.settings().timeout);
    return client.call_at(
        node.id, api::kShowStats,
        {.wanted = "ask " + node.name, .query = {.hosts = true}, .timeout = timeout});
}

void add_host_rows(const Outcome<Received<api::Stats>>& stats, Table& table) {
    if (!stats) table.row({{"host"}, {"not measured: " + stats.error().happened, Tone::Warning}});
    if (!stats || stats->hosts.empty()) return;
    const auto& usage = stats->hosts.front();
    table.row({{"host load"},
               {fmt::format("{:.2f} {:.2f} {:.2f} on {}", usage.load1, usage.load5, usage.load15,
                            counted(usage.cpus, "CPU"))}});
    table.row({{"host memory"},
               {fmt::format("{} of {} available", human_size(usage.memory_available_bytes),
                            human_size(usage.memory_bytes))}});
    for (const auto& disk : usage.disks) {
        auto text =
            fmt::format("{} of {} free", human_size(disk.free_bytes), human_size(disk.size_bytes));
        if (disk.inodes != 0)
            text += fmt::format(", {}% of inodes free", disk.free_inodes * 100 / disk.inodes);
        table.row({{disk.use + " disk"},
                   {text + ", at " + disk.path,
                    disk.low_space || disk.low_inodes ? Tone::Warning : Tone::Plain}});
    }
}

std::string detail(const Context& context, const api::NodeDetails& node,
                   const Outcome<Received<api::Stats>>& stats) {
    Table table;
    table.row({{"name"}, {node.name}});
    table.row({{"id"}, {node.id}});
    table.row({{"standing"}, standing_of(node)});
    // Only what is out of the ordinary.
    const auto unusual = [&](const char* word, const std::string& text) {
        if (!text.empty()) table.row({{word}, {text, Tone::Warning}});
    };
    unusual("why", node.detail);
    unusual("note", notes(node));
    unusual("deadline", node.drain_deadline);
    table.row({{"address"}, {node.address}});
    table.row({{"round trip"}, {round_trip(node)}});
    table.row({{"zone"}, {node.zone}});
    table.row({{"labels"}, {labels_of(node)}});
    table.row({{"version"}, {node.version}});
    if (!node.platform.empty()) table.row({{"platform"}, {node.platform}});
    table.row({{"incarnation"}, {std::to_string(node.incarnation)}});
    table.row({{"runtime"}, {node.runtime ? "yes" : "none (does not run jobs)"}});
    table.row({{"cpus"}, {committed_cpus(node)}});
    table.row({{"memory"}, {committed_memory(node)}});
    add_host_rows(stats, table);
    auto text = context.printed(table);

    if (node.slots.empty()) return text;
    Table runs{{"JOB", "SLOT", "STATE", "EPOCH", "RESTARTS", "DETAIL"}};
    runs.wrap_last_column(context.width());
    for (const auto& slot : node.slots) {
        runs.row({{slot.job},
                  {std::to_string(slot.index)},
                  slot_cell(slot.state),
                  {std::to_string(slot.epoch)},
                  {std::to_string(slot.restarts)},
                  {slot.detail.text}});
    }
    const bool is_old = node.standing != "alive";
    return text + (is_old ? "\nlast reported status of its replicas:\n" : "\n") +
           context.printed(runs);
}

}  // namespace

std::string standing_age(std::optional<double> seconds) {
    if (!seconds) return {};
    constexpr double kLongest = 1e12;
    const auto ms = std::clamp(*seconds * 1e3, 0.0, kLongest);
    return short_age(std::chrono::milliseconds{static_cast<std::int64_t>(ms)});
}

std::string round_trip(const api::Link& node) {
    if (!node.rtt_ms) return {};
    const auto ms = *node.rtt_ms;
    return ms < 1 ? fmt::format("{:.2f}ms", ms) : fmt::format("{:.{}f}ms", ms, ms < 10 ? 1 : 0);
}

Outcome<View> node_view(Context& context, const std::string& name) {
    const auto node = fetch_node(context.client, name, "inspect node '" + name + "'");
    if (!node) return failed(node.error());
    const auto stats = fetch_host_stats(context.client, *node);
    View view{node->json, {node->name}, detail(context, *node, stats), {}};
    if (stats && !stats->hosts.empty())
        view.document.emplace("host", api::write_json(stats->hosts.front()));
    return view;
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
