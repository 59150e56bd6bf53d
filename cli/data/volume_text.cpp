#include "cli/data/volume_text.h"

#include "cli/text/duration.h"
#include "cli/text/text.h"

#include <fmt/format.h>

#include <algorithm>

namespace shoal::cli {
namespace {

constexpr std::size_t kSingleVolumesShown = 3;

std::string volume_state_note(const Json& volume) {
    const auto state = text_at(volume, "state");
    const auto& move = member(volume, "move");
    if (has_only_copies(volume)) return "only copies are left";
    if (state == "unconfirmed") return "may be the holder's own directory";
    if (state != "moving" && !is_set(volume, "holder")) return "stale: another node holds it";
    if (!is_on_present_node(volume)) {
        const auto pending =
            is_set(move, "active") ? "; a move to " + text_at(move, "to") + " is pending" : "";
        return "its node is " + text_at(volume, "standing") + pending;
    }
    if (is_set(move, "active")) return "moving to " + text_at(move, "to");
    if (state == "moving") return "being replaced by a copy";
    if (!text_at(volume, "job").empty()) {
        return "anonymous volume of the image; removed with its job";
    }
    if (volume.contains("path")) return "host directory " + text_at(volume, "path");
    if (volume.contains("expires")) return "expires at " + text_at(volume, "expires");
    return is_set(volume, "used") ? "" : "not used yet";
}

}  // namespace

bool is_on_present_node(const Json& row) {
    const auto standing = text_at(row, "standing");
    return standing == "alive" || standing == "suspect";
}

bool may_have_data(const Json& volume) {
    return is_set(volume, "used") && (!volume.contains("size") || count_at(volume, "size") != 0);
}

bool has_only_copies(const Json& volume) {
    return text_at(volume, "state") == "copies-only";
}

bool is_main_row(const Json& volume) {
    return is_set(volume, "holder") || has_only_copies(volume);
}

bool is_on_node(const Json& row, const std::string& node) {
    return text_at(row, "node") == node ||
           (node.size() >= 4 && text_at(row, "node_id").starts_with(node));
}

bool is_left_out_of_standbys(const Json& volume) {
    const auto excluded = texts_at(member(volume, "group"), "excluded");
    return std::ranges::count(excluded, text_at(volume, "volume")) != 0;
}

bool is_volume_named(const Json& volume, const std::string& name) {
    return text_at(volume, "name") == name || text_at(volume, "volume") == name;
}

std::vector<Json> all_copies_of(const Json& volume) {
    std::vector<Json> out;
    for (const char* list : {"standbys", "kept", "tasks"}) {
        for (const auto& copy : items_at(volume, list)) {
            if (!text_at(copy, "id").empty()) out.push_back(copy);
        }
    }
    return out;
}

bool has_usable_standby(const Json& volume) {
    const auto& standbys = items_at(volume, "standbys");
    return count_at(member(volume, "group"), "copies") > 0 && !is_left_out_of_standbys(volume) &&
           std::any_of(standbys.begin(), standbys.end(),
                       [](const Json& copy) { return is_set(copy, "usable"); });
}

std::string copy_age(const Json& copy) {
    if (count_at(copy, "age_s") == 0) return "0s";
    return short_age(std::chrono::seconds{static_cast<std::uint32_t>(count_at(copy, "age_s"))});
}

Cell standby_cell(const Json& volume) {
    if (is_left_out_of_standbys(volume)) return {};
    std::vector<std::string> parts;
    bool is_well = text_at(member(volume, "group"), "shortage").empty();
    if (!is_well) parts.emplace_back("missing");
    for (const auto& copy : items_at(volume, "standbys")) {
        const auto state = text_at(copy, "error").empty() ? text_at(copy, "state") : "failing";
        std::vector<std::string> words{text_at(copy, "node")};
        if (copy.contains("age_s")) words.push_back(copy_age(copy));
        if (state != "ready") words.push_back(state);
        is_well = is_well && state != "late" && state != "failing";
        parts.push_back(join(words, " "));
    }
    return {join(parts, ", "), is_well ? Tone::Plain : Tone::Warning};
}

Cell backup_cell(const Json& volume) {
    const auto& backup = member(volume, "backup");
    const auto age = backup.contains("age_s") ? copy_age(backup) : "";
    if (text_at(backup, "error").empty()) return {age};
    return {trimmed(age + " failing"), Tone::Warning};
}

std::string volume_note(const Json& volume) {
    if (volume.contains("deleted"))
        return "deleted; 'shoal volume restore' brings it back until " + text_at(volume, "expires");
    std::vector<std::string> parts;
    if (volume.contains("condition") && text_at(volume, "condition") != "sound" &&
        is_main_row(volume))
        parts.push_back(text_at(volume, "condition") + ", see 'shoal status'");
    if (auto note = volume_state_note(volume); !note.empty()) parts.push_back(std::move(note));
    if (const auto& move = member(volume, "move"); !text_at(move, "error").empty()) {
        parts.push_back(
            fmt::format("not moved to {}: {}", text_at(move, "to"), text_at(move, "error")));
    }
    if (auto kept = texts_of(items_at(volume, "kept"), "node"); !kept.empty()) {
        std::ranges::sort(kept);
        kept.erase(std::unique(kept.begin(), kept.end()), kept.end());
        parts.push_back("kept copy on " + join(kept, ", "));
    }
    return join(parts, "; ");
}

std::string single_volumes_line(const std::vector<Json>& volumes) {
    std::vector<std::string> names;
    for (const auto& volume : volumes) {
        const bool has_data = text_at(volume, "state") == "current" && is_set(volume, "used") &&
                              text_at(volume, "job").empty();
        if (has_data && !has_usable_standby(volume) &&
            !member(volume, "backup").contains("age_s")) {
            names.push_back(text_at(volume, "name"));
        }
    }
    if (names.empty()) return {};
    const auto more = names.size() - std::min(names.size(), kSingleVolumesShown);
    names.resize(names.size() - more);
    return fmt::format(
        "volumes that exist only once: {}{} (see x-shoal.standby and x-shoal.backup)\n",
        printable(join(names, ", ")), more == 0 ? "" : fmt::format(" and {} more", more));
}

}  // namespace shoal::cli
