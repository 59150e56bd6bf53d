// The side of a node that has copies: it decides the next task of each, and records the results.
#pragma once

#include "placement/copies/copy_ledger.h"
#include "placement/model/copy_index.h"
#include "placement/rules/takeover.h"

#include <map>
#include <optional>
#include <set>

namespace shoal::placement {

// Creates a copy for the first of these histories that sends rounds to this node and has none here.
void create_wanted_copy(CopyStep& step, const std::set<HistoryId>& histories);

class CopyFollower {
public:
    // Changes the records of at most one copy.
    void advance(CopyStep& step);
    // Handles Use, Remove and Register.
    void handle(CopyStep& step, const CopyRequest& request);
    void finish_task(CopyStep& step, const CopyTaskDone& done);

private:
    struct Progress {
        std::optional<CopyTaskKind> task{};  // the one that is running
        Instant started{};
        WallTime started_wall{};
        bool aborted = false;
        std::map<CopyTaskKind, Instant> retry_at{};  // after a failure
        StandbyObservations observed{};
        bool is_checked = false;  // This agent has verified the copy, or fetched a round of it.
        Instant verified_until{};
        Instant gateway_until{};
        ConditionTimer takeover{};
        std::optional<CopyRequest> use{};  // it is answered once the copy is verified
    };

    static bool start(CopyStep& step, const CopyRecord& copy, Progress& progress,
                      CopyTaskKind kind);
    static void advance_idle(CopyStep& step, const CopyRecord& copy, Progress& progress);
    static void advance_standby(CopyStep& step, CopyRecord copy, Progress& progress);
    static bool take_over(CopyStep& step, CopyRecord& copy, Progress& progress);
    static void fetch(CopyStep& step, CopyRecord copy, Progress& progress,
                      const Published<GroupRecord>& group);
    static void promote(CopyStep& step, const CopyRecord& copy, Progress& progress,
                        const GroupRecord* moved);
    static void fail_task(CopyStep& step, CopyRecord copy, Progress& progress, CopyTaskKind kind,
                          const CopyTaskDone& done);

    std::map<CopyId, Progress> progress_;
};

}  // namespace shoal::placement
