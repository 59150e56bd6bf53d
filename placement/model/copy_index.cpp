#include "placement/model/copy_index.h"

#include "placement/model/state_backup.h"
#include "placement/model/view.h"

namespace shoal::placement {
namespace {

using KeysByVolume = std::map<VolumeId, std::set<CopyIndex::Key>>;

// Removes the record if `next` is null. Returns the volumes of the record.
template <class Record>
std::vector<VolumeId> replace_record(std::map<CopyIndex::Key, Record>& records, KeysByVolume& keys,
                                     const CopyIndex::Key& key, const Record* next) {
    std::vector<VolumeId> volumes;
    if (const auto old = records.extract(key)) volumes = ids_of(old.mapped().volumes);
    for (const VolumeId& id : volumes) {
        keys[id].erase(key);
        if (keys[id].empty()) keys.erase(id);
    }
    if (next == nullptr) return volumes;
    records.emplace(key, *next);
    for (const GroupVolume& volume : next->volumes) {
        keys[volume.id].insert(key);
    }
    return ids_of(next->volumes);
}

template <class Record>
std::vector<Published<Record>> records_with(const std::map<CopyIndex::Key, Record>& records,
                                            const KeysByVolume& keys, const VolumeId& volume) {
    std::vector<Published<Record>> out;
    const auto found = keys.find(volume);
    if (found == keys.end()) return out;
    for (const auto& key : found->second) {
        out.push_back({key.second, &records.at(key)});
    }
    return out;
}

}  // namespace

std::vector<VolumeId> CopyIndex::see(const CopyFactSeen& seen) {
    const std::string name = seen.key.substr(seen.key.find('/') + 1);
    const Key key{parse_copy_id(name).value_or(0), seen.node};
    const auto update = [&](auto& records, KeysByVolume& keys, auto decode, auto id) {
        const auto record = decode(seen.value ? seen.value->view() : ByteView{});
        const bool is_valid = record && key.first != 0 && (*record).*id == key.first;
        if (seen.value && !is_valid) return std::vector<VolumeId>{};
        return replace_record(records, keys, key, is_valid ? &*record : nullptr);
    };
    if (seen.key.starts_with(kGroupPrefix)) {
        return update(groups_, groups_by_volume_, decode_group, &GroupRecord::history);
    }
    if (seen.key.starts_with(kCopyPrefix)) {
        return update(copies_, copies_by_volume_, decode_copy, &CopyRecord::id);
    }
    const auto volume =
        seen.key == kStateBackupKey ? state_backup_id() : parse_volume_key("volume/" + name);
    if (!volume) return {};
    auto& records = backups_[*volume];
    if (!seen.value) {
        records.erase(seen.node);
    } else if (auto record = decode_backup(seen.value->view())) {
        records[seen.node] = std::move(*record);
    }
    if (records.empty()) backups_.erase(*volume);
    return {*volume};
}

std::optional<Published<GroupRecord>> CopyIndex::group(HistoryId history) const {
    std::optional<Published<GroupRecord>> out;
    for (auto at = groups_.lower_bound({history, NodeId{}});
         at != groups_.end() && at->first.first == history; ++at) {
        if (!out || at->second.moves > out->record->moves) out = {at->first.second, &at->second};
    }
    return out;
}

const GroupRecord* CopyIndex::group_at(const NodeId& node, const VolumeId& volume) const {
    for (const auto& one : groups_of(volume)) {
        if (one.node == node && one->phase <= GroupPhase::Transferred) return one.record;
    }
    return nullptr;
}

std::vector<Published<GroupRecord>> CopyIndex::groups_of(const VolumeId& volume) const {
    return records_with(groups_, groups_by_volume_, volume);
}

std::vector<Published<CopyRecord>> CopyIndex::copies_of(const VolumeId& volume) const {
    return records_with(copies_, copies_by_volume_, volume);
}

const CopyRecord* CopyIndex::standby_at(const NodeId& node, const GroupRecord& group) const {
    const CopyRecord* out = nullptr;
    for (const auto& copy : copies_of(group.volumes.front().id)) {
        if (copy.node != node || copy->history != group.history) continue;
        if (copy->state != CopyState::Standby) continue;
        if (out == nullptr || copy->attempt > out->attempt) out = copy.record;
    }
    return out;
}

const CopyIndex& copy_index(const View& view) {
    static const CopyIndex kEmpty{};
    return view.copies == nullptr ? kEmpty : *view.copies;
}

const BackupRecord* backup_of(const View& view, const VolumeId& volume) {
    const auto& backups = copy_index(view).backups();
    const auto found = backups.find(volume);
    if (found == backups.end()) return nullptr;
    const auto secret = view.secrets.all().find(kBackupTargetSecret);
    const auto target = secret == view.secrets.all().end() ? "" : secret->second.project;
    const BackupRecord* out = nullptr;
    for (const auto& [node, record] : found->second) {
        if (record.target != target) continue;
        if (out == nullptr || record.attempted.ms > out->attempted.ms) out = &record;
    }
    return out;
}

}  // namespace shoal::placement
