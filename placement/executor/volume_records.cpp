// The executor's records of volumes: what it finds at a start, and the changes that users, the host
// and the copy machine ask for.
#include "placement/executor/executor.h"
#include "placement/rules/volume_identity.h"

#include <algorithm>
#include <utility>

namespace shoal::placement {
namespace {

// The event for a change of a volume's directory; empty if there is none.
std::string directory_event(const VolumeRecord& before, const VolumeRecord& after) {
    if (has_other_data(after, before)) {
        return after.directory.has_content ? "it continues with another directory"
                                           : "it continues without its earlier data";
    }
    if (to_string(before.condition) == to_string(after.condition)) return {};
    if (after.condition == VolumeCondition::Lost) return "its directory is missing or empty";
    return after.condition == VolumeCondition::Changed ? "its directory was replaced"
                                                       : "its directory has returned";
}

void store_volume(VolumeBook& book, Token token, const VolumeId& id, const VolumeRecord& record,
                  Effects& out) {
    out.push_back(Persist{token, {book.put(id, record)}});
    out.push_back(PublishVolume{id, record});
}

}  // namespace

void Executor::start(const Start& start, Effects& out) {
    facts_ = start.facts;
    ledger_.set_capacity(facts_.capacity);
    ledger_.allow_port_moves(facts_.routes);
    Batch rows;
    for (const auto& [id, record] : volumes_.all()) {
        const auto inherited = inherit_record(record, view_.self);
        if (inherited != record) rows.push_back(volumes_.put(id, inherited));
    }
    for (const auto& [id, record] : start.records) {
        if (volumes_.find(id) != nullptr) continue;
        rows.push_back(volumes_.put(id, inherit_record(record, view_.self)));
    }
    for (const VolumeId& id : start.volumes) {
        // A directory without a record. Perhaps the ledger was lost or is older than the directory;
        // then the data must not count as gone. Perhaps a failed start left it empty; then any node
        // with a proper record of the volume counts as its holder instead.
        if (volumes_.find(id) != nullptr) continue;
        rows.push_back(volumes_.put(id, {.version = kVersionFound, .used = true}));
    }
    if (!rows.empty()) out.push_back(Persist{++last_token_, std::move(rows)});
    for (const auto& [id, record] : volumes_.all()) {
        out.push_back(PublishVolume{id, record});
    }
}

// The store shows us what it holds of our own word. What we no longer hold is taken back.
void Executor::own_volume_seen(const VolumeSeen& seen, Effects& out) const {
    if (seen.record && volumes_.find(seen.volume) == nullptr) {
        out.push_back(PublishVolume{seen.volume, std::nullopt});
    }
}

void Executor::volume_moved(Instant now, const VolumeId& id, Effects& out) {
    for (const Promise* promise : ledger_.with_volume(id)) {
        reconsider(now, {promise->slot, promise->epoch}, out);
    }
}

void Executor::remove_volume(const DeleteVolume& order, Effects& out) {
    const VolumeId& id = order.volume;
    if (!ledger_.with_volume(id).empty() || volumes_.find(id) == nullptr) return;
    if (view_.locked_volumes.contains(id)) return;
    out.push_back(Persist{++last_token_, {volumes_.erase(id)}});
    out.push_back(PublishVolume{id, std::nullopt});
    out.push_back(order);
}

void Executor::set_volume_expiry(const VolumeId& id, WallTime expires, Effects& out) {
    const VolumeRecord* known = volumes_.find(id);
    if (known == nullptr || view_.locked_volumes.contains(id)) return;
    VolumeRecord record = *known;
    record.expires = expires;
    store_volume(volumes_, ++last_token_, id, record, out);
}

void Executor::hold_volume(const VolumeId& id, const std::string& path, Effects& out) {
    if (view_.locked_volumes.contains(id)) return;
    // Whatever is in the folder is data: the volume counts as used before anything ran with it.
    VolumeRecord record{.version = kVersionFound, .used = true, .since = wall_, .path = path};
    const VolumeRecord* own = volumes_.find(id);
    if (own != nullptr && own->path == path) record = *own;
    if (record.version == kVersionFound || view_.holder(id).value_or(view_.self) != view_.self) {
        record.version = std::max(record.version, new_volume_version(view_, id, wall_));
        record.owner = view_.self;
    }
    store_volume(volumes_, ++last_token_, id, record, out);
}

// Until the runtime has listed its containers, any of them may have the volume.
bool Executor::may_be_mounted(const VolumeId& id) const {
    return (facts_.runtime && !listed_) || !ledger_.with_volume(id).empty();
}

bool Executor::has_running_container(const VolumeId& id) const {
    return std::ranges::any_of(ledger_.with_volume(id), [this](const Promise* promise) {
        const Run* run = runs_.find({promise->slot, promise->epoch});
        return run != nullptr && run->running;
    });
}

void Executor::record_volume(const VolumeId& id, const std::optional<VolumeRecord>& record,
                             Effects& out) {
    (void)(record ? volumes_.put(id, *record) : volumes_.erase(id));
    out.push_back(PublishVolume{id, record});
}

void Executor::volume_examined(const VolumeExamined& seen, Effects& out) {
    const VolumeRecord* known = volumes_.find(seen.volume);
    // A move or a takeover may have renamed the directory during the examination.
    if (known == nullptr || !known->used || known->version != seen.version ||
        view_.locked_volumes.contains(seen.volume)) {
        return;
    }
    const auto runs = [this](const Promise* promise) {
        const Run* run = runs_.find({promise->slot, promise->epoch});
        return !listed_ || (run != nullptr && run->running);
    };
    const bool is_mounted = std::ranges::any_of(ledger_.with_volume(seen.volume), runs);
    const auto record = after_examination(view_, *known, seen, {wall_, settled_, is_mounted});
    if (const auto event = directory_event(*known, record); !event.empty()) {
        out.push_back(CopyResponse{.message = "volume " + to_string(seen.volume) + ": " + event});
    }
    if (record != *known) store_volume(volumes_, ++last_token_, seen.volume, record, out);
}

void Executor::mark_rewound(const std::vector<VolumeId>& volumes, Effects& out) {
    for (const VolumeId& id : volumes) {
        const VolumeRecord* known = volumes_.find(id);
        if (known == nullptr || !known->used || view_.locked_volumes.contains(id)) continue;
        VolumeRecord record = *known;
        record.rewound = true;
        store_volume(volumes_, ++last_token_, id, record, out);
    }
}

}  // namespace shoal::placement
