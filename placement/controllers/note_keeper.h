// Writes this node's copies of notes: what controllers add, and what other nodes have noted about
// the jobs for which this node is the coordinator or a stand-in.
#pragma once

#include "placement/controllers/controller.h"
#include "placement/model/note.h"
#include "placement/model/view.h"
#include "placement/rules/rank.h"

#include <chrono>
#include <cstddef>
#include <map>
#include <string>

namespace shoal::placement {

class NoteKeeper {
public:
    // How long a sync with a member that has returned is waited for. A firewall may prevent it.
    static constexpr Duration kSyncWaitMax = std::chrono::seconds{10};
    // Notes share the log with claims. With this many, a node republishes no further ones.
    static constexpr std::size_t kRepublishedMax = 500;
    // For the same reason, the notes of a node share about this many records of runs.
    static constexpr std::size_t kRunRecordsMax = 3000;

    // `view` must outlive the keeper.
    explicit NoteKeeper(const View& view) : view_(view) {}

    // From when on this node may add to notes. Before that, a member that has returned may hold a
    // note that this node has not received yet.
    [[nodiscard]] Instant synced_at() const;

    // Whether this node writes the job's note: it is the first in the job's order.
    [[nodiscard]] bool is_author(const std::string& job, Rank& rank) const;

    // The job's note, with additions of this node that are not on its disk yet.
    [[nodiscard]] Note latest(const std::string& job) const;

    // Publishes an addition. The view shows it once it is on disk and sent to the other nodes.
    void add(const std::string& job, const Note& addition, Effects& out);

    // Republishes and withdraws copies. Call it like Controller::step.
    void step(const ViewChanges& changes, Effects& out);

private:
    struct Entry {
        Rank rank{};
        Note own{};  // what this node has published last
    };

    Entry& entry_of(const std::string& job);
    [[nodiscard]] Note wanted_copy(const std::string& job, Entry& entry) const;
    void publish(const std::string& job, Entry& entry, Note note, Effects& out);

    const View& view_;
    std::map<std::string, Entry> entries_;  // only the jobs that have a note
    std::size_t own_copies_ = 0;
};

}  // namespace shoal::placement
