// The holder's side: it forms groups of this node's volumes, offers their rounds and ends them.
#pragma once

#include "placement/copies/copy_ledger.h"
#include "placement/copies/mover.h"

#include <map>
#include <optional>
#include <vector>

namespace shoal::placement {

// A new history for the group around a volume that this node holds.
[[nodiscard]] Result<GroupRecord> new_group(const CopyStep& step, const VolumeId& volume);

// Records the first group that wants a standby or has to move, and has no record yet.
void form_wanted_group(CopyStep& step);

class GroupHolder {
public:
    // Changes at most one group, or begins the moves of one project.
    void advance(CopyStep& step);
    // Handles Move, CancelMove, Sync, and Use without a copy.
    void handle(CopyStep& step, const CopyRequest& request);

private:
    struct Progress {
        Mover mover{};
        std::optional<Instant> offered{};  // the last periodic round
        std::optional<Instant> tried{};    // when a wanted move was last under way
        Instant members_serve_at{};
        bool synced_for_shutdown = false;
        WallTime synced_hook{};  // the completion of the last hook that a round has followed
        ConditionTimer unwanted{};
        ConditionTimer split{};
        ConditionTimer healthy{};
        ConditionTimer unneeded{};
        ConditionTimer stranded{};
    };

    void advance_open(CopyStep& step, GroupRecord group, Progress& progress);
    void maintain(CopyStep& step, GroupRecord& group, Progress& progress);
    static void offer_round(const CopyStep& step, GroupRecord& group, Progress& progress);
    // On a drained node, the groups with a higher priority come first.
    [[nodiscard]] static std::vector<const GroupRecord*> groups_by_priority(const CopyStep& step);
    static void cancel_needless_move(CopyStep& step, GroupRecord& group, Progress& progress);
    void begin_own_move(CopyStep& step, GroupRecord& group, Progress& progress);
    [[nodiscard]] static bool is_turn_to_move(const CopyStep& step, const GroupRecord& group,
                                              MoveReason reason, Progress& progress);
    void handle_move(CopyStep& step, const CopyRequest& request, GroupRecord group);
    // The groups of `others` move with `group`, as far as they can.
    void begin_moves(CopyStep& step, GroupRecord& group, const NodeId& target,
                     const std::vector<VolumeId>& others, MoveReason reason);
    [[nodiscard]] Companions companions_of(const CopyStep& step, const GroupRecord& group) const;

    std::map<HistoryId, Progress> progress_;
};

}  // namespace shoal::placement
