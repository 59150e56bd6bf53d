// The journal of a real node: RocksDB, with group commit.
//
// One thread writes. It takes everything that waits, makes one atomic write of it, syncs if anybody
// wants that, and then answers all: under load a hundred batches cost one fsync. Batches become
// durable in the order they were handed over. A full disk refuses a group as a whole: callers that
// wait are told, and all other rows are written with the next group, or a second later.
#pragma once

#include "node/base/journal.h"
#include "node/base/result.h"

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>

namespace shoal::store {

// Encrypts the values of rows; their keys stay readable. `name` identifies the table and the key.
// Without these functions, values are stored as they are.
struct RowCipher {
    std::function<Bytes(const std::string& name, ByteView clear)> encrypt{};
    // Malformed: the value is damaged. No other error counts as damage.
    std::function<Result<Bytes>(const std::string& name, ByteView stored)> decrypt{};
};

class RocksJournal {
public:
    // Called once, on the journal's own thread: nothing if the batch is on disk, else why not.
    using Done = std::function<void(std::optional<std::string> refused)>;

    static constexpr std::chrono::milliseconds kWipeAfter{20'000};

    // Opens the journal in `path`, or makes a new one if the folder is empty or missing. Errors:
    // Malformed (damaged, or files missing; says which), Refused (written by a newer shoal),
    // Conflict (another process has it open), Full, Io. Erased rows are gone from the files
    // `wipe_after` later.
    static Result<std::unique_ptr<RocksJournal>> open(
        const std::string& path, std::chrono::milliseconds wipe_after = kWipeAfter,
        RowCipher cipher = {});

    RocksJournal(const RocksJournal&) = delete;
    RocksJournal& operator=(const RocksJournal&) = delete;
    // Writes and answers what is waiting, then closes.
    ~RocksJournal();

    // True if the newest writes were damaged and are lost. What is left is an earlier state.
    [[nodiscard]] bool cut_short() const;

    // All rows, in key order per table. Before the first write.
    [[nodiscard]] Result<Snapshot> load() const;

    // Neither call blocks. Rows written without `done` may be lost in a crash, but in no other way.
    void write(Batch batch);
    void write_synced(Batch batch, Done done);

    // The rows with these keys as they are on disk, after all that was handed over before; without
    // a value where there is none. `done` is called as that of a write, and gets nothing if the
    // disk refuses.
    void read(Batch rows, std::function<void(Batch rows)> done);

    // Since when the oldest write waits that the disk has neither taken nor refused yet.
    [[nodiscard]] std::optional<std::chrono::steady_clock::time_point> waiting_since() const;

private:
    class Impl;
    explicit RocksJournal(std::unique_ptr<Impl> impl);
    std::unique_ptr<Impl> impl_;
};

}  // namespace shoal::store
