// Decides when the pieces of stored files (node/job/stored_files.h) are written and deleted.
//
// Any node deletes a piece that it has seen unused for a while. It may be wrong, because it may not
// know all jobs. So a node that needs a piece never accepts its deletion, and writes the piece
// again instead (docs/decisions/stored-files.md).
#pragma once

#include "node/agent/types.h"
#include "node/base/time.h"
#include "placement/placement.h"
#include "store/store.h"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

namespace shoal::agent {

struct FileKeeperConfig {
    Duration unused_for = std::chrono::minutes{10};  // before a piece is deleted
    Duration scan_every = std::chrono::minutes{1};   // at the next tick; it causes no wakeup
};

[[nodiscard]] store::Write write_of_piece(const store::Store& store, const ClientJob& job,
                                          const job::FilePiece& piece);

// Whether the write is in effect, even if it has too few copies.
[[nodiscard]] bool is_accepted(const WriteDone& done);

// A submission is only as safe as the piece with the fewest copies.
[[nodiscard]] WriteDone limited_by(WriteDone done, const WriteDone& piece);

class FileKeeper {
public:
    // `store` and `placement` must outlive the keeper.
    FileKeeper(const FileKeeperConfig& config, const store::Store& store,
               const placement::Placement& placement)
        : config_(config), store_(store), placement_(placement) {}

    // Begins the submission of a job that has pieces. Returns the write of the first one.
    [[nodiscard]] store::Write submit(const ClientJob& job);

    // What follows from a finished write: the write of the next piece, the job (without its pieces)
    // after the last one, or the answer for the driver.
    using Next = std::variant<store::Write, ClientJob, WriteDone>;
    [[nodiscard]] Next written(const WriteDone& done);

    // If the entry would delete a piece that this node has and needs, it must be dropped, and the
    // returned write takes its place.
    [[nodiscard]] std::optional<store::Write> overrule(const store::Entry& entry,
                                                       WallTime wall) const;

    // Returns the deletions that are due.
    [[nodiscard]] std::vector<store::Write> collect(Instant now, WallTime wall);

private:
    struct Submission {
        ClientJob job{};
        std::size_t written = 0;             // pieces
        std::optional<WriteDone> weakest{};  // the answer of the piece with the fewest copies
    };

    struct Unused {
        std::uint64_t gen = 0;
        Instant since{};
    };

    [[nodiscard]] store::Write next_write(const Submission& submission) const;
    [[nodiscard]] Next piece_written(Submission& submission, const WriteDone& done) const;
    [[nodiscard]] const Blob* bytes_of(const std::string& key) const;
    [[nodiscard]] std::set<std::string> needed_keys() const;

    FileKeeperConfig config_;
    const store::Store& store_;
    const placement::Placement& placement_;
    std::map<std::uint64_t, Submission> submissions_;  // by request, until the job is written
    std::map<std::string, Unused> unused_;
    Instant scanned_at_{};
};

}  // namespace shoal::agent
