// Reads a database without changing any of its files. Opening it as a RocksJournal rewrites some.
#pragma once

#include "node/base/journal.h"

#include <optional>
#include <string>

namespace shoal::store {

// Returns all rows with their values as they are stored, or nothing if the database is missing or
// cannot be read.
[[nodiscard]] std::optional<Snapshot> read_stored_rows(const std::string& path);

}  // namespace shoal::store
