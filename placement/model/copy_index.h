// The records of all nodes about groups, copies and backups, by volume and by history.
#pragma once

#include "placement/model/copy_records.h"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

namespace shoal::placement {

struct View;

// A record and the node that published it. The pointer is valid until the agent's next step.
template <class Record>
struct Published {
    NodeId node{};
    const Record* record = nullptr;

    const Record* operator->() const { return record; }
};

class CopyIndex {
public:
    using Key = std::pair<std::uint64_t, NodeId>;  // the history or the copy, and the writer

    // Returns the volumes that the fact concerns. A fact that does not decode is ignored.
    std::vector<VolumeId> see(const CopyFactSeen& seen);

    [[nodiscard]] const std::map<Key, GroupRecord>& groups() const { return groups_; }

    [[nodiscard]] const std::map<Key, CopyRecord>& copies() const { return copies_; }

    [[nodiscard]] const std::map<VolumeId, std::map<NodeId, BackupRecord>>& backups() const {
        return backups_;
    }

    // The record of that history that counts.
    [[nodiscard]] std::optional<Published<GroupRecord>> group(HistoryId history) const;
    // The node's group with that volume, unless it was replaced or has ended.
    [[nodiscard]] const GroupRecord* group_at(const NodeId& node, const VolumeId& volume) const;
    [[nodiscard]] std::vector<Published<GroupRecord>> groups_of(const VolumeId& volume) const;
    [[nodiscard]] std::vector<Published<CopyRecord>> copies_of(const VolumeId& volume) const;
    // The node's most advanced standby copy of the group, or null.
    [[nodiscard]] const CopyRecord* standby_at(const NodeId& node, const GroupRecord& group) const;

private:
    std::map<Key, GroupRecord> groups_;
    std::map<Key, CopyRecord> copies_;
    std::map<VolumeId, std::set<Key>> groups_by_volume_;
    std::map<VolumeId, std::set<Key>> copies_by_volume_;
    std::map<VolumeId, std::map<NodeId, BackupRecord>> backups_;
};

// The index of the view; an empty one if the view belongs to no Placement.
[[nodiscard]] const CopyIndex& copy_index(const View& view);

// The latest record of the volume for the present backup target, or null.
[[nodiscard]] const BackupRecord* backup_of(const View& view, const VolumeId& volume);

}  // namespace shoal::placement
