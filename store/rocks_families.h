// The column families of a node's database.
#pragma once

#include <array>

namespace shoal::store {

// In the order of Table; RocksDB wants a family called "default", which the wiper has.
inline constexpr std::array kFamilies{"meta", "members", "log", "heads", "map", "ledger"};

}  // namespace shoal::store
