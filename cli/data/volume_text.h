// Reads the rows of api::kListVolumes, and describes them for people.
#pragma once

#include "cli/client/responses.h"
#include "cli/text/json.h"
#include "cli/text/table.h"

#include <string>
#include <vector>

namespace shoal::cli {

// Whether the node of a volume or of a copy responds.
[[nodiscard]] bool is_on_present_node(const api::VolumeLocation& row);
[[nodiscard]] bool has_only_copies(const Volume& volume);
// False if the volume is known to be unused or empty.
[[nodiscard]] bool may_have_data(const Volume& volume);
// Whether the row has the copies and the move of its volume.
[[nodiscard]] bool is_main_row(const Volume& volume);
// Whether `node` is the name of the row's node, or a prefix of its ID.
[[nodiscard]] bool is_on_node(const api::VolumeLocation& row, const std::string& node);
// "shop_data" is all of shop_data.0, shop_data.1 and so on.
[[nodiscard]] bool is_volume_named(const Volume& volume, const std::string& name);
[[nodiscard]] std::vector<api::VolumeCopy> all_copies_of(const Volume& volume);
[[nodiscard]] bool is_left_out_of_standbys(const Volume& volume);
// Whether the volume has a complete standby copy, which does not leave its content out.
[[nodiscard]] bool has_usable_standby(const Volume& volume);

// "41s", of a copy or a backup.
[[nodiscard]] std::string copy_age(std::optional<std::uint64_t> age_s);
[[nodiscard]] Cell standby_cell(const Volume& volume);
[[nodiscard]] Cell backup_cell(const Volume& volume);
[[nodiscard]] std::string volume_note(const Volume& volume);

// A line that names the volumes without a standby or a backup; empty if there are none.
[[nodiscard]] std::string single_volumes_line(const std::vector<Volume>& volumes);

}  // namespace shoal::cli
