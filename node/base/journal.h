// What a machine asks to be made durable, and how it hears that it is.
//
// One journal serves all machines of a node; each owns its tables. A batch is atomic. Batches
// become durable in the order they were asked for, so Persisted{token} speaks for that batch and
// for all that nobody waits for and that were asked for before it.
//
// When a full disk refuses a batch, it matters whether a machine waits for it. If one does,
// PersistFailed says so, and nothing of the batch is written later. (Rows that had reached the disk
// before the sync failed are undone with the next write, within a second if the disk can. A crash
// before that may bring them back.) If none does, the batch is never dropped, for nobody would miss
// it before it is needed. Its rows are kept (backlog.h), are written before anything newer, and are
// tried again every second. Only a crash loses them.
#pragma once

#include "node/base/bytes.h"
#include "node/base/fields.h"

#include <cstdint>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

namespace shoal {

using Token = std::uint64_t;  // Unique within one boot of one machine; strictly increasing.

enum class Table : std::uint8_t {
    Meta = 0,     // membership: incarnation limit; store: own log_epoch, boots; trust: records
    Members = 1,  // membership: the roster, to rejoin without seeds
    Log = 2,      // store: origin logs, own and foreign
    Heads = 3,    // store: signed heads
    Map = 4,      // store: the shared map
    Ledger = 5,   // placement: what this node has promised and runs
};

struct Row {
    Table table = Table::Meta;
    std::string key{};            // opaque bytes
    std::optional<Blob> value{};  // nothing = erase

    friend bool operator==(const Row&, const Row&) = default;
};

auto fields(Is<Row> auto& row) {
    return std::tie(row.table, row.key, row.value);
}

using Batch = std::vector<Row>;

// All rows a node had on disk when it booted, erased ones left out, in key order per table.
using Snapshot = std::vector<Row>;

}  // namespace shoal
