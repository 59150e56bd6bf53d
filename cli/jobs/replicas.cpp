#include "cli/jobs/replicas.h"

#include "cli/jobs/settling.h"
#include "cli/text/human.h"
#include "cli/text/port_text.h"
#include "cli/text/text.h"
#include "cli/text/tones.h"
#include "node/base/ascii.h"

#include <cstdint>
#include <optional>
#include <utility>

namespace shoal::cli {
namespace {

// Adds an item for each canary, after the old replica that it runs beside.
std::vector<Json> with_canary_rows(const std::vector<Json>& slots) {
    std::vector<Json> out;
    for (const auto& slot : slots) {
        out.push_back(slot);
        if (is_set(member(slot, "successor"), "canary")) out.push_back(canary_of(slot));
        Json& last = out.back();
        if (is_set(last, "canary") && text_at(last, "state") == "healthy") last["state"] = "canary";
    }
    return out;
}

std::string name_in_row(const Json& slot) {
    auto name = slot_name(text_at(slot, "job"), slot);
    if (is_set(slot, "canary")) name += kCanarySuffix;
    return name;
}

}  // namespace

Json canary_of(const Json& slot) {
    const Json& successor = member(slot, "successor");
    if (!is_set(successor, "canary")) return is_set(slot, "canary") ? slot : Json{};
    Json out = slot;
    out.erase("port_ranges");
    out.erase("successor");
    out.update(successor);
    return out;
}

std::vector<Json> slots_of(const Json& job) {
    std::vector<Json> out;
    for (const auto& slot : items_at(job, "slots")) {
        if (!slot.is_object()) continue;
        Json one = {{"job", text_at(job, "name")}};
        one.update(slot);
        out.push_back(std::move(one));
    }
    return out;
}

std::vector<std::string> names_of(const std::vector<Json>& slots) {
    std::vector<std::string> out;
    for (const auto& slot : with_canary_rows(slots)) {
        out.push_back(name_in_row(slot));
    }
    return out;
}

// Turns "80", "81", "82" into "80-82".
std::vector<std::string> joined_to_ranges(const std::vector<std::string>& ports) {
    std::vector<std::string> out;
    std::optional<std::uint64_t> previous;
    for (const auto& text : ports) {
        const auto number = parse_number(text);
        if (previous && number == *previous + 1) {
            out.back() = out.back().substr(0, out.back().find('-')) + "-" + text;
        } else {
            out.push_back(text);
        }
        previous = number;
    }
    return out;
}

std::string ports_of(const Json& item) {
    const auto ports = host_ports_of(item);
    return join(item.contains("port_ranges") ? joined_to_ranges(ports) : ports, ",");
}

std::string replica_table(const Context& context, const std::vector<Json>& slots) {
    std::vector<std::string> header = {"REPLICA", "NODE", "STATE", "AGE", "RESTARTS", "PORTS"};
    if (context.wide()) header.insert(header.end(), {"ADDRESS", "CHECK", "EPOCH", "SINCE"});
    header.emplace_back("DETAIL");
    Table table{header};
    table.wrap_last_column(context.width());
    for (const auto& slot : with_canary_rows(slots)) {
        const auto since = text_at(slot, "since");
        std::vector<Cell> row = {
            {name_in_row(slot)},
            {text_at(slot, "node")},
            slot_cell(text_at(slot, "state")),
            {age_of(since, context.world.wall())},
            {std::to_string(count_at(slot, "restarts"))},
            {ports_of(slot)},
        };
        if (context.wide()) {
            row.push_back({text_at(slot, "address")});
            row.push_back({text_at(slot, "health")});
            row.push_back({std::to_string(count_at(slot, "epoch"))});
            row.push_back({since});
        }
        row.push_back({text_at(slot, "detail")});
        table.row(std::move(row));
    }
    return context.printed(table);
}

}  // namespace shoal::cli
