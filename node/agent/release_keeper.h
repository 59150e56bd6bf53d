// Makes the release of a project one step on each node: placement hears of its jobs only when the
// store has all of them. It also deletes the records and the retired jobs that nothing needs.
#pragma once

#include "node/agent/types.h"
#include "placement/placement.h"
#include "store/store.h"

#include <map>
#include <set>

namespace shoal::agent {

class ReleaseKeeper {
public:
    // `store` and `placement` must outlive the keeper.
    ReleaseKeeper(const store::Store& store, const placement::Placement& placement)
        : store_(store), placement_(placement) {}

    // Returns the writes of the release, or the answer that refuses it.
    [[nodiscard]] std::expected<store::WriteBatch, WriteDone> submit(Instant now,
                                                                     const ClientRelease& request);

    // Returns nothing while other writes of the same release are unanswered.
    [[nodiscard]] std::optional<WriteDone> written(const WriteDone& done);

    // Whether placement must not hear of this job or record yet. take_complete() returns it later.
    [[nodiscard]] bool withholds(const std::string& release, const std::string& key);

    [[nodiscard]] bool withholds_any() const { return !withheld_.empty(); }

    // The input for placement if the entry is the record of a release and is not withheld.
    [[nodiscard]] std::optional<placement::ReleaseSeen> see_record(
        const store::EntryChanged& changed);

    // The withheld entries whose release the store now has completely.
    [[nodiscard]] std::vector<store::EntryChanged> take_complete();

    // The versions that withheld jobs have replaced, if placement knows none, as after a restart.
    [[nodiscard]] std::vector<store::EntryChanged> substitutes() const;

    // Returns the deletions that are due.
    [[nodiscard]] std::vector<store::Write> collect(Instant now, WallTime wall) const;

private:
    struct Submission {
        std::string release{};
        std::size_t unanswered = 0;
        std::optional<WriteDone> weakest{};
    };

    [[nodiscard]] bool is_complete(const std::string& name,
                                   const placement::ProjectRelease& record) const;

    const store::Store& store_;
    const placement::Placement& placement_;
    std::map<std::uint64_t, Submission> submissions_;        // by request
    std::map<std::string, std::set<std::string>> withheld_;  // the keys, by release
    std::set<std::string> complete_;
};

}  // namespace shoal::agent
