// Reads the rows of GET /v1/volumes, and describes them for people.
#pragma once

#include "cli/text/json.h"
#include "cli/text/table.h"

#include <string>
#include <vector>

namespace shoal::cli {

// Whether the node of a volume or of a copy responds.
[[nodiscard]] bool is_on_present_node(const Json& row);
[[nodiscard]] bool has_only_copies(const Json& volume);
// False if the volume is known to be unused or empty.
[[nodiscard]] bool may_have_data(const Json& volume);
// Whether the row has the copies and the move of its volume.
[[nodiscard]] bool is_main_row(const Json& volume);
// Whether `node` is the name of the row's node, or a prefix of its ID.
[[nodiscard]] bool is_on_node(const Json& row, const std::string& node);
// "shop_data" is all of shop_data.0, shop_data.1 and so on.
[[nodiscard]] bool is_volume_named(const Json& volume, const std::string& name);
[[nodiscard]] std::vector<Json> all_copies_of(const Json& volume);
[[nodiscard]] bool is_left_out_of_standbys(const Json& volume);
// Whether the volume has a complete standby copy, which does not leave its content out.
[[nodiscard]] bool has_usable_standby(const Json& volume);

// "41s", of a copy or a backup.
[[nodiscard]] std::string copy_age(const Json& copy);
[[nodiscard]] Cell standby_cell(const Json& volume);
[[nodiscard]] Cell backup_cell(const Json& volume);
[[nodiscard]] std::string volume_note(const Json& volume);

// A line that names the volumes without a standby or a backup; empty if there are none.
[[nodiscard]] std::string single_volumes_line(const std::vector<Json>& volumes);

}  // namespace shoal::cli
