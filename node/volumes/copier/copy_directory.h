// The directory of a copy: its lock, its state, and the rounds that are staged in it.
#pragma once

#include "node/volumes/copier/index.h"

#include <cstdint>
#include <optional>
#include <string>

namespace shoal::host::copier {

struct CopyState {
    std::uint64_t token = 0;        // 0 if no index is known to match
    std::uint64_t fingerprint = 0;  // It is valid if `passes` is 0.
    std::uint64_t shape = 0;        // This and the following describe a closed round in the stage.
    std::uint32_t passes = 0;
    std::uint32_t applied = 0;
};

auto fields(Is<CopyState> auto& v) {
    return std::tie(v.token, v.fingerprint, v.shape, v.passes, v.applied);
}

class CopyDirectory {
public:
    // Creates the directory durably, unless it exists.
    static void create(const std::string& path);
    // Waits for any other task on this copy.
    explicit CopyDirectory(std::string path);

    [[nodiscard]] int volumes() const { return volumes_.get(); }

    // An incomplete copy has none.
    [[nodiscard]] const std::optional<CopyState>& state() const { return state_; }

    void save(const CopyState& state);
    void mark_incomplete();
    // Records the volumes as complete. They must be on disk, and have `shape` if that is given.
    Survey mark_complete(std::uint64_t token, std::optional<std::uint64_t> shape);

    // The node's database can be on another disk, so the copy stores its round too. 0 is unknown.
    void save_round(std::uint64_t round) const;
    // For a copy of 0.3.0, which has stored no round: if no round has touched it since that time,
    // it is older than any round from now on.
    void require_round_since(std::int64_t wall_ms) const;
    [[nodiscard]] bool is_older_than(std::uint64_t round) const;

    [[nodiscard]] Descriptor create_stage() const;
    [[nodiscard]] std::string pass_file(std::uint32_t pass) const;
    void discard_stage() const;
    // Applies a closed round, discards any other, and returns what the volumes then hold.
    Survey finish_round();

private:
    std::string path_;
    Descriptor directory_;
    Descriptor volumes_;
    std::optional<CopyState> state_;
};

}  // namespace shoal::host::copier
