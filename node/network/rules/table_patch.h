// Turns one version of the table of services into another, without replacing all of it.
#pragma once

#include <string>
#include <string_view>

namespace shoal::network {

// Returns one transaction with the set elements, maps and chains that differ between two results of
// services_text().
[[nodiscard]] std::string table_patch(const std::string& table, std::string_view before,
                                      std::string_view after);

}  // namespace shoal::network
