// One restic repository of a target. Every call runs restic as a child process, and blocks.
//
// The first line of an error names neither the target nor a file, so every role may read it.
#pragma once

#include "node/host/features/backups/worker.h"

#include <cstdint>
#include <string>
#include <vector>

namespace shoal::host::backup {

using Words = std::vector<std::string>;

struct Snapshot {
    std::string id{};
    Words tags{};

    // The values of all tags NAME=VALUE, and the first of them or an empty string.
    [[nodiscard]] Words values(const std::string& name) const;
    [[nodiscard]] std::string value(const std::string& name) const;
    // The tag "run": the time that all snapshots of one backup share.
    [[nodiscard]] WallTime run() const;
    // The tag "order", which grows with each backup whatever the clocks say. Without it, run().
    [[nodiscard]] std::int64_t order() const;

    [[nodiscard]] bool is_export() const { return !value("jobs").empty(); }
};

// The part of an error that every role may read.
[[nodiscard]] std::string public_part(const std::string& failure);

struct Repository {
    Worker& worker;
    const Target& target;
    std::string name = "cluster";  // its path below the target

    // Returns the standard output. NotFound: there is no such repository. Malformed: the
    // password is wrong.
    Result<std::string> run(const Words& arguments, const std::string& input = {},
                            const std::string& directory = "/") const;

    // Creates the repository unless it exists. It refuses one that has lost its config file.
    [[nodiscard]] Result<void> create() const;
    [[nodiscard]] Result<std::string> id() const;

    // Newest first, and only those that shoal has made.
    [[nodiscard]] Result<std::vector<Snapshot>> snapshots() const;
    // Saves a directory or a file with its own attributes, and returns the ID of the snapshot.
    [[nodiscard]] Result<std::string> save(const std::string& path, WallTime time,
                                           const Words& tags) const;
    // Fails if a snapshot needs a pack file that is missing or has the wrong size.
    [[nodiscard]] Result<void> check() const;
    // Creates `path` from what save() has saved, and verifies it against the snapshot.
    [[nodiscard]] Result<void> restore(const std::string& id, const std::string& path) const;
};

}  // namespace shoal::host::backup
