// `shoal audit`: the audit logs of all nodes, in the order of time.
#include "node/api/endpoints/audit.h"

#include "cli/frame/commands.h"
#include "cli/text/duration.h"
#include "cli/text/text.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace shoal::cli {
namespace {

constexpr std::chrono::milliseconds kAuditPageTimeout{10'000};
constexpr int kAuditPagesMax = 256;  // A full log has 128 pages.

struct NodeAuditEntry : Received<api::AuditEntry> {
    using Received::Received;

    std::string node{};
};

struct AuditedNode {
    std::string id{};  // empty for the node that the command connects to
    std::string name{};
    std::string status = "alive";
};

Outcome<std::vector<AuditedNode>> nodes_to_audit(Context& context) {
    const auto& selected = context.flags.node;
    if (!selected.empty()) return std::vector<AuditedNode>{{selected, selected}};
    const auto listed = fetch_nodes(context.client, "read the audit log");
    if (!listed) {
        // A node keeps its log after it has left its cluster.
        if (listed.error().code != "not-member") return failed(listed.error());
        return std::vector<AuditedNode>(1);
    }
    std::vector<AuditedNode> nodes;
    for (const auto& node : *listed) {
        const auto& status = node.standing;
        if (status == "left") continue;
        if (node.exclusion == "revoked" && !node.self) {
            warn(context,
                 fmt::format("node {} is revoked, so its audit log is not read", node.name));
            continue;
        }
        nodes.push_back({node.id, node.name, status});
    }
    return nodes;
}

void append_audit_entries(const Received<api::AuditPage>& page,
                          std::vector<NodeAuditEntry>& entries) {
    for (auto& entry : read_list<NodeAuditEntry>(items_at(page.json, "entries"))) {
        entry.node = page.node;
        entry.json["node"] = page.node;
        entries.push_back(std::move(entry));
    }
}

Outcome<void> read_audit_of(Context& context, const AuditedNode& node, std::int64_t since_ms,
                            std::vector<NodeAuditEntry>& entries) {
    const std::string wanted = "read the audit log";
    const auto timeout = context.flags.timeout.value_or(kAuditPageTimeout);
    api::AuditQuery query{.since = std::to_string(since_ms), .cursor = ""};
    if (!api::is_present(node.status)) {
        return failed({Exit::Unreachable, wanted, "its status is " + node.status, {}});
    }
    for (int pages = 0; pages < kAuditPagesMax; ++pages) {
        const auto page = context.client.call_at(
            node.id, api::kShowAudit, {.wanted = wanted, .query = query, .timeout = timeout});
        if (!page) return failed(page.error());
        append_audit_entries(*page, entries);
        query.cursor = page->cursor;
        if (!page->cursor.empty()) continue;
        if (page->lost > 0) {
            warn(context, fmt::format("node {} could not write {} of its entries since its agent "
                                      "started; see its log",
                                      page->node, page->lost));
        }
        return {};
    }
    return failed({Exit::Failed, wanted, "the log grows faster than it can be read", {}});
}

// Callers choose these texts. Percent-encoding keeps them from imitating a column or a row.
std::string audit_word(const std::string& text) {
    return url_escaped(text, "-._~/:@");
}

std::string audit_table(const Context& context, const std::vector<NodeAuditEntry>& entries) {
    std::vector<std::string> header{"TIME", "NODE", "WHO", "ACTION", "OBJECT", "RESULT"};
    if (context.wide()) header.insert(header.end(), {"STATUS", "API", "TARGET", "FROM"});
    Table table{std::move(header)};
    for (const auto& entry : entries) {
        auto object = audit_word(entry.object);
        if (entry.program) object += fmt::format("({})", audit_word(*entry.program));
        const auto result = audit_word(entry.result);
        std::vector<Cell> row{
            {audit_word(entry.time)}, {printable(entry.node)},
            {audit_word(entry.who)},  {audit_word(entry.action)},
            {std::move(object)},      {result, result == "denied" ? Tone::Bad : Tone::Plain}};
        if (context.wide()) {
            row.push_back({std::to_string(entry.status)});
            row.push_back({audit_word(entry.api)});
            row.push_back({audit_word(entry.target)});
            row.push_back({printable(entry.from)});
        }
        table.row(std::move(row));
    }
    return context.printed(table);
}

void print_audit(Context& context, std::vector<NodeAuditEntry> entries, Json missing) {
    std::stable_sort(entries.begin(), entries.end(),
                     [](const auto& one, const auto& other) { return one.time < other.time; });
    View view{.document = Json::object(), .text = audit_table(context, entries)};
    view.document["entries"] = json_of(entries);
    view.document["missing"] = std::move(missing);
    view.names = column(entries, &api::AuditEntry::object);
    print(view, context.flags.shape, context.world.out);
}

Outcome<Exit> show_audit_logs(Context& context, const std::string& since) {
    const auto since_ms = parse_moment(since, context.world.wall());
    if (!since_ms) {
        return failed({Exit::Usage, "read the audit log",
                       "--since " + since + ": neither a duration nor a time",
                       "--since 1h30m, or --since 2026-01-31T10:00:00Z"});
    }
    const auto nodes = nodes_to_audit(context);
    if (!nodes) return failed(nodes.error());
    std::vector<NodeAuditEntry> entries;
    auto missing = Json::array();
    std::vector<Failure> failures;
    std::vector<std::string> reasons;
    for (const auto& node : *nodes) {
        const auto done = read_audit_of(context, node, *since_ms, entries);
        if (done) continue;
        const auto& reason = done.error().happened;
        missing.push_back({{"node", node.name}, {"reason", reason}});
        reasons.push_back(fmt::format("{}: {}", node.name, reason));
        failures.push_back(done.error());
    }
    if (!failures.empty() && failures.size() == nodes->size()) return failed(failures.front());
    print_audit(context, std::move(entries), std::move(missing));
    if (failures.empty()) return Exit::Ok;
    return failed({Exit::Unreachable, "read the audit log of every node", join(reasons, "\n"), {}});
}

}  // namespace

void add_audit_command(Program& program) {
    auto since = std::make_shared<std::string>("24h");
    program
        .command(program.root(), "audit",
                 "show who changed what, and which requests were denied, on all nodes",
                 [since](Context& context) { return show_audit_logs(context, *since); })
        .add_option("--since", *since,
                    "show entries since a time (2026-01-31T10:00:00Z) or a duration ago (1h30m)")
        .type_name("TIME")
        .shown_default("24h");
}

}  // namespace shoal::cli
