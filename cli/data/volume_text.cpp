#include "cli/data/volume_text.h"

#include "cli/text/duration.h"
#include "cli/text/text.h"

#include <fmt/format.h>

#include <algorithm>

namespace shoal::cli {
namespace {

constexpr std::size_t kSingleVolumesShown = 3;

std::string volume_state_note(const Volume& volume) {
    if (has_only_copies(volume)) return "only copies are left";
    if (volume.state == "unconfirmed") return "may be the holder's own directory";
    if (volume.state != "moving" && !volume.holder) return "stale: another node holds it";
    if (!is_on_present_node(volume)) {
        const auto pending =
            volume.move.active ? "; a move to " + volume.move.to + " is pending" : "";
        return "its node is " + volume.standing + pending;
    }
    if (volume.move.active) return "moving to " + volume.move.to;
    if (volume.state == "moving") return "being replaced by a copy";
    if (!volume.job.empty()) {
        return "anonymous volume of the image; removed with its job";
    }
    if (!volume.path.empty()) return "host directory " + volume.path;
    if (!volume.expires.empty()) return "expires at " + volume.expires;
    return volume.used ? "" : "not used yet";
}

}  // namespace

bool is_on_present_node(const api::VolumeLocation& row) {
    return api::is_present(row.standing);
}

bool may_have_data(const Volume& volume) {
    return volume.used && volume.size != 0U;
}

bool has_only_copies(const Volume& volume) {
    return volume.state == "copies-only";
}

bool is_main_row(const Volume& volume) {
    return volume.holder || has_only_copies(volume);
}

bool is_on_node(const api::VolumeLocation& row, const std::string& node) {
    return row.node == node || (node.size() >= 4 && row.node_id.starts_with(node));
}

bool is_left_out_of_standbys(const Volume& volume) {
    return std::ranges::count(volume.group.excluded, volume.volume) != 0;
}

bool is_volume_named(const Volume& volume, const std::string& name) {
    return volume.name == name || volume.volume == name;
}

std::vector<api::VolumeCopy> all_copies_of(const Volume& volume) {
    std::vector<api::VolumeCopy> out;
    for (const auto* list : {&volume.standbys, &volume.kept, &volume.tasks}) {
        for (const auto& copy : *list) {
            if (!copy.id.empty()) out.push_back(copy);
        }
    }
    return out;
}

bool has_usable_standby(const Volume& volume) {
    return volume.group.copies > 0 && !is_left_out_of_standbys(volume) &&
           std::ranges::any_of(volume.standbys, &api::VolumeCopy::usable);
}

std::string copy_age(std::optional<std::uint64_t> age_s) {
    if (age_s.value_or(0) == 0) return "0s";
    return short_age(std::chrono::seconds{static_cast<std::uint32_t>(*age_s)});
}

Cell standby_cell(const Volume& volume) {
    if (is_left_out_of_standbys(volume)) return {};
    std::vector<std::string> parts;
    bool is_well = volume.group.shortage.empty();
    if (!is_well) parts.emplace_back("missing");
    for (const auto& copy : volume.standbys) {
        const auto state = copy.error.empty() ? copy.state : "failing";
        std::vector<std::string> words{copy.node};
        if (copy.age_s) words.push_back(copy_age(copy.age_s));
        if (state != "ready") words.push_back(state);
        is_well = is_well && state != "late" && state != "failing";
        parts.push_back(join(words, " "));
    }
    return {join(parts, ", "), is_well ? Tone::Plain : Tone::Warning};
}

Cell backup_cell(const Volume& volume) {
    const auto& backup = or_empty(volume.backup);
    const auto age = backup.age_s ? copy_age(backup.age_s) : "";
    if (backup.error.empty()) return {age};
    return {trimmed(age + " failing"), Tone::Warning};
}

std::string volume_note(const Volume& volume) {
    if (volume.json.contains("deleted"))
        return "deleted; 'shoal volume restore' brings it back until " + volume.expires;
    std::vector<std::string> parts;
    if (!volume.condition.empty() && volume.condition != "sound" && is_main_row(volume))
        parts.push_back(volume.condition + ", see 'shoal status'");
    if (auto note = volume_state_note(volume); !note.empty()) parts.push_back(std::move(note));
    if (const auto& move = volume.move; !move.error.empty()) {
        parts.push_back(fmt::format("not moved to {}: {}", move.to, move.error));
    }
    if (auto kept = column(volume.kept, &api::VolumeCopy::node); !kept.empty()) {
        std::ranges::sort(kept);
        kept.erase(std::unique(kept.begin(), kept.end()), kept.end());
        parts.push_back("kept copy on " + join(kept, ", "));
    }
    return join(parts, "; ");
}

std::string single_volumes_line(const std::vector<Volume>& volumes) {
    std::vector<std::string> names;
    for (const auto& volume : volumes) {
        const bool has_data = volume.state == "current" && volume.used && volume.job.empty();
        if (has_data && !has_usable_standby(volume) && !or_empty(volume.backup).age_s) {
            names.push_back(volume.name);
        }
    }
    if (names.empty()) return {};
    const auto more = names.size() - std::min(names.size(), kSingleVolumesShown);
    names.resize(names.size() - more);
    return fmt::format(
        "volumes that exist only once: {}{} (see x-shoal.standby and 'shoal backup')\n",
        printable(join(names, ", ")), more == 0 ? "" : fmt::format(" and {} more", more));
}

}  // namespace shoal::cli
