#include "placement/controllers/note_keeper.h"

#include "node/base/mutant.h"

#include <algorithm>
#include <utility>

namespace shoal::placement {

Instant NoteKeeper::synced_at() const {
    return view_.unsynced.all_present_for(kSyncWaitMax);
}

bool NoteKeeper::is_author(const std::string& job, Rank& rank) const {
    rank.refresh(view_, job);
    return rank.is_first();
}

Note NoteKeeper::latest(const std::string& job) const {
    const auto entry = entries_.find(job);
    const Note& joined = view_.notes.joined(job);
    if (entry == entries_.end()) return joined;
    return join(joined, view_.notes.without_future_runs(entry->second.own));
}

void NoteKeeper::add(const std::string& job, const Note& addition, Effects& out) {
    publish(job, entry_of(job), join(latest(job), addition), out);
}

void NoteKeeper::step(const ViewChanges& changes, Effects& out) {
    for (const auto& job : changes.jobs) {
        if (!entries_.contains(job) && !view_.notes.contains(job)) continue;
        Entry& entry = entry_of(job);
        publish(job, entry, wanted_copy(job, entry), out);
        if (entry.own == Note{} && !view_.notes.contains(job)) entries_.erase(job);
    }
    if (!changes.nodes) return;
    for (auto& [job, entry] : entries_) {
        publish(job, entry, wanted_copy(job, entry), out);
    }
}

NoteKeeper::Entry& NoteKeeper::entry_of(const std::string& job) {
    const auto [at, is_new] = entries_.try_emplace(job);
    if (is_new) {
        at->second.own = view_.notes.copy(job, view_.self);  // From before a restart.
        if (at->second.own != Note{}) ++own_copies_;
    }
    return at->second;
}

// An empty note: this node needs no copy.
Note NoteKeeper::wanted_copy(const std::string& job, Entry& entry) const {
    // The note may arrive before its job or its release.
    if (job::is_name(job) && !view_.jobs.contains(job)) return entry.own;
    if (job.starts_with(kReleasePrefix) && !view_.releases.contains(job)) return entry.own;
    const bool is_needed =
        view_.has_subject(job) || view_.is_retired(job) || view_.project_release(job) != nullptr;
    if (!is_needed) return {};
    if (SHOAL_MUTANT(NoteDiesWithNode)) return entry.own;
    entry.rank.refresh(view_, job);
    Note all = latest(job);
    if (entry.rank.is_first_or_stand_in()) {
        const bool has_room = own_copies_ < kRepublishedMax || entry.own != Note{};
        return has_room ? all : Note{};
    }
    if (entry.own == Note{}) return {};
    // A former coordinator or stand-in keeps its copy until its successors have theirs.
    const auto above = Rank::all_above(view_, job);
    const auto holders = std::count_if(above.begin(), above.end(), [&](const NodeId& node) {
        return view_.notes.copy(job, node) == all;
    });
    return static_cast<std::size_t>(holders) > Rank::kStandIns ? Note{} : entry.own;
}

void NoteKeeper::publish(const std::string& job, Entry& entry, Note note, Effects& out) {
    trim_runs(note.runs, std::max<std::size_t>(2, kRunRecordsMax / (own_copies_ + 1)));
    if (note == entry.own) return;
    if (entry.own == Note{}) ++own_copies_;
    entry.own = std::move(note);
    PublishNote effect{.job = job};
    if (entry.own == Note{}) {
        --own_copies_;
    } else {
        effect.note = entry.own;
    }
    out.push_back(std::move(effect));
}

}  // namespace shoal::placement
