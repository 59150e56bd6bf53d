#include "placement/copies/copy_ledger.h"

#include "node/base/mutant.h"
#include "placement/rules/copy_queries.h"

#include <algorithm>
#include <utility>

namespace shoal::placement {
namespace {

void add_ledger_rows(Batch& rows, const auto& changes, auto key_of, auto encode) {
    for (const auto& [id, record] : changes) {
        rows.push_back({Table::Ledger, key_of(id), std::nullopt});
        if (record) rows.back().value = Blob{encode(*record)};
    }
}

void put_records(auto& records, const auto& changes, auto key_of, auto encode, Effects& out) {
    for (const auto& [id, record] : changes) {
        if (!record) continue;
        records[id] = *record;
        out.push_back(PublishCopyFact{key_of(id), Blob{encode(*record)}});
    }
}

void erase_records(auto& records, const auto& changes, auto key_of, Effects& out) {
    for (const auto& [id, record] : changes) {
        if (!record && records.erase(id) != 0) out.push_back(PublishCopyFact{key_of(id), {}});
    }
}

}  // namespace

CopyLedger::CopyLedger(View& view, Executor& executor, const Snapshot& rows)
    : view_(view), executor_(executor) {
    for (const Row& row : rows) {
        if (row.table != Table::Ledger || !row.value) continue;
        if (row.key.starts_with(kGroupPrefix)) {
            if (const auto group = decode_group(row.value->view()))
                groups_[group->history] = *group;
        } else if (row.key.starts_with(kCopyPrefix)) {
            if (const auto copy = decode_copy(row.value->view())) copies_[copy->id] = *copy;
        }
    }
    lock_volumes();
}

const GroupRecord* CopyLedger::group_with(const VolumeId& volume) const {
    const std::vector<VolumeId> wanted{volume};
    for (const auto& [history, group] : groups_) {
        if (group.phase <= GroupPhase::Transferred && overlaps(group.volumes, wanted))
            return &group;
    }
    return nullptr;
}

bool CopyLedger::has_copy_in(CopyState state, const std::vector<VolumeId>& volumes) const {
    return std::any_of(copies_.begin(), copies_.end(), [&](const auto& item) {
        return item.second.state == state && overlaps(item.second.volumes, volumes);
    });
}

bool CopyLedger::is_swapping(const std::vector<VolumeId>& volumes) const {
    return has_copy_in(CopyState::SettingAside, volumes) ||
           has_copy_in(CopyState::Installing, volumes);
}

void CopyLedger::publish_all(Effects& out) const {
    for (const auto& [id, copy] : copies_) {
        out.push_back(PublishCopyFact{copy_key(id), Blob{encode_copy(copy)}});
    }
    for (const auto& [history, group] : groups_) {
        out.push_back(PublishCopyFact{group_key(history), Blob{encode_group(group)}});
    }
}

void CopyLedger::commit(CopyChange change, Effects& out) {
    if (!change.has_records()) {
        out.insert(out.end(), change.effects.begin(), change.effects.end());
        return;
    }
    pending_ = std::move(change);
    write(out);
}

void CopyLedger::write(Effects& out) {
    Batch rows;
    add_ledger_rows(rows, pending_->groups, group_key, encode_group);
    add_ledger_rows(rows, pending_->copies, copy_key, encode_copy);
    add_ledger_rows(rows, pending_->volumes, volume_key, encode_volume);
    token_ = executor_.next_token();
    out.push_back(Persist{token_, std::move(rows)});
}

// No other effect may come between these facts, because the agent then publishes them in one batch.
void CopyLedger::written(Instant now, Effects& out) {
    const CopyChange change = *std::exchange(pending_, std::nullopt);
    put_records(groups_, change.groups, group_key, encode_group, out);
    for (const auto& [id, record] : change.volumes) {
        executor_.record_volume(id, record, out);
    }
    put_records(copies_, change.copies, copy_key, encode_copy, out);
    erase_records(groups_, change.groups, group_key, out);
    erase_records(copies_, change.copies, copy_key, out);
    lock_volumes();
    for (const VolumeId& id : view_.locked_volumes) {
        executor_.volume_moved(now, id, out);
    }
    out.insert(out.end(), change.effects.begin(), change.effects.end());
}

void CopyLedger::lock_volumes() {
    view_.locked_volumes.clear();
    const auto lock = [this](const std::vector<GroupVolume>& volumes) {
        for (const GroupVolume& volume : volumes) {
            view_.locked_volumes.insert(volume.id);
        }
    };
    for (const auto& [history, group] : groups_) {
        const bool is_sealed = group.phase == GroupPhase::Sealed && !SHOAL_MUTANT(RunWhileSealed);
        if (is_sealed || group.phase == GroupPhase::Transferred) lock(group.volumes);
    }
    for (const auto& [id, copy] : copies_) {
        if (placement::is_swapping(copy)) lock(copy.volumes);
    }
}

bool CopyStep::is_published(const std::vector<VolumeId>& volumes) const {
    return std::all_of(volumes.begin(), volumes.end(), [&](const VolumeId& id) {
        const VolumeRecord* own = executor.volumes().find(id);
        const auto known = view.volumes.find(id);
        if (known == view.volumes.end() || !known->second.contains(view.self))
            return own == nullptr;
        return own != nullptr && *own == known->second.at(view.self);
    });
}

bool CopyStep::may_be_mounted(const std::vector<VolumeId>& volumes) const {
    return std::any_of(volumes.begin(), volumes.end(),
                       [&](const VolumeId& id) { return executor.may_be_mounted(id); });
}

std::vector<GroupVolume> CopyStep::own_records(const std::vector<VolumeId>& volumes) const {
    std::vector<GroupVolume> out;
    for (const VolumeId& id : volumes) {
        if (const VolumeRecord* record = executor.volumes().find(id)) out.push_back({id, *record});
    }
    return out;
}

void CopyStep::put(const GroupRecord& group) {
    const auto known = ledger.groups().find(group.history);
    if (known == ledger.groups().end() || known->second != group)
        change.groups[group.history] = group;
}

void CopyStep::put(const CopyRecord& copy) {
    const auto known = ledger.copies().find(copy.id);
    if (known == ledger.copies().end() || known->second != copy) change.copies[copy.id] = copy;
}

void CopyStep::log(const std::vector<VolumeId>& volumes, const std::string& text) {
    change.effects.push_back(
        CopyResponse{.message = "volume " + show_volumes(volumes) + ": " + text});
}

void CopyStep::respond(const CopyRequest& request, CopyStatus status, std::string message) {
    if (request.request == 0) return;
    change.effects.push_back(CopyResponse{request.request, status, std::move(message)});
}

void CopyStep::accept(const CopyRequest& request, const GroupRecord& group) {
    put(group);
    if (request.request == 0) return;
    change.effects.push_back(CopyResponse{.request = request.request,
                                          .history = group.history,
                                          .round = group.round,
                                          .node = group.move.to});
}

}  // namespace shoal::placement
