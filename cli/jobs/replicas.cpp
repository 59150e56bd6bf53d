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
std::vector<Replica> with_canary_rows(const std::vector<Replica>& slots) {
    std::vector<Replica> out;
    for (const auto& slot : slots) {
        out.push_back(slot);
        if (or_empty(slot.successor).canary) out.push_back(canary_of(slot));
        Replica& last = out.back();
        if (last.canary && last.state == "healthy") last.state = "canary";
    }
    return out;
}

std::string name_in_row(const Replica& slot) {
    auto name = slot_name(slot.job, slot);
    if (slot.canary) name += kCanarySuffix;
    return name;
}

}  // namespace

Replica canary_of(const Replica& slot) {
    if (!or_empty(slot.successor).canary) return slot.canary ? slot : Replica{};
    Json out = slot.json;
    out.erase("port_ranges");
    out.erase("successor");
    out.update(member(slot.json, "successor"));
    return Replica(std::move(out));
}

std::vector<Replica> slots_of(const Job& job) {
    std::vector<Replica> out;
    for (const auto& slot : items_at(job.json, "slots")) {
        if (!slot.is_object()) continue;
        Json one = {{"job", job.name}};
        one.update(slot);
        out.emplace_back(std::move(one));
    }
    return out;
}

std::vector<std::string> names_of(const std::vector<Replica>& slots) {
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

std::string ports_of(const api::Slot& item) {
    const auto ports = host_ports_of(item);
    return join(item.port_ranges ? joined_to_ranges(ports) : ports, ",");
}

std::string replica_table(const Context& context, const std::vector<Replica>& slots) {
    std::vector<std::string> header = {"REPLICA", "NODE", "STATE", "AGE", "RESTARTS", "PORTS"};
    if (context.wide()) header.insert(header.end(), {"ADDRESS", "CHECK", "EPOCH", "SINCE"});
    header.emplace_back("DETAIL");
    Table table{header};
    table.wrap_last_column(context.width());
    for (const auto& slot : with_canary_rows(slots)) {
        std::vector<Cell> row = {
            {name_in_row(slot)},
            {slot.node},
            slot_cell(slot.state),
            {age_of(slot.since, context.world.wall())},
            {std::to_string(slot.restarts)},
            {ports_of(slot)},
        };
        if (context.wide()) {
            row.push_back({slot.address});
            row.push_back({slot.health});
            row.push_back({std::to_string(slot.epoch)});
            row.push_back({slot.since});
        }
        row.push_back({slot.detail.text});
        table.row(std::move(row));
    }
    return context.printed(table);
}

}  // namespace shoal::cli
