#include "placement/rules/volume_identity.h"

#include "node/base/mutant.h"
#include "placement/rules/copy_queries.h"
#include "placement/rules/copy_rules.h"
#include "placement/rules/implied.h"

#include <algorithm>

namespace shoal::placement {
namespace {

// Provisional versions lie below every time in milliseconds, and above the counters of 0.2.0.
// They fall by one every 10 ms, so that the older of two provisional volumes is current. That is
// shorter than any container's start, and the range lasts until the year 2133.
constexpr std::uint64_t kProvisionalMax = std::uint64_t{1} << 39U;
constexpr std::uint64_t kProvisionalMin = std::uint64_t{1} << 35U;
constexpr std::uint64_t kProvisionalStepMs = 10;
constexpr std::int64_t kPartitionNoticedMs = 30'000;
// Of many nodes that appear together, the store synchronizes with only a few at once.
constexpr Duration kReturnedPeerCounts = std::chrono::seconds{30};

bool has_rival(const View& view, const VolumeId& id) {
    const auto known = view.volumes.find(id);
    return known != view.volumes.end() && known->second.size() > known->second.count(view.self);
}

VolumeCondition compare_directory(const VolumeRecord& record, const DirectoryState& found) {
    const DirectoryState& known = record.directory;
    if (found.fingerprint == 0) {
        const bool is_reset = record.condition == VolumeCondition::Reset;
        return is_reset || SHOAL_MUTANT(RecreateLostVolume) ? VolumeCondition::Reset
                                                            : VolumeCondition::Lost;
    }
    // The host reports no mount point for what lies in the place of an unmounted directory.
    if (!known.mount_point.empty() && found.mount_point.empty()) return VolumeCondition::Lost;
    // A directory that was missing at its first examination has no fingerprint either.
    const bool was_lost = record.condition == VolumeCondition::Lost;
    if (known.fingerprint == 0)
        return was_lost && !found.has_content ? VolumeCondition::Lost : VolumeCondition::Sound;
    if (known.fingerprint == found.fingerprint) return VolumeCondition::Sound;
    return known.has_content && !found.has_content ? VolumeCondition::Lost
                                                   : VolumeCondition::Changed;
}

// Nobody has to decide if no copy or backup is at stake, and no data is missed.
bool needs_no_consent(const View& view, const VolumeRecord& record, const VolumeExamined& seen) {
    const VolumeId& id = seen.volume;
    if (view.holder(id) != view.self || has_copy(view, id) || backup_of(view, id) != nullptr)
        return false;
    if (record.condition == VolumeCondition::Changed) return true;
    if (!record.path.empty() && seen.directory.fingerprint == 0) return false;
    const auto jobs = jobs_mounting(view, {id});
    return (!record.path.empty() && record.directory.is_in_memory) ||
           std::ranges::any_of(jobs,
                               [&](const auto* spec) { return may_recreate(view, *spec, id); });
}

bool is_lost_or_changed(const VolumeRecord& record) {
    return record.condition == VolumeCondition::Lost ||
           record.condition == VolumeCondition::Changed;
}

// The new `since` turns the standbys into kept copies, and exempts the backups from pruning.
void accept_directory(VolumeRecord& record, const DirectoryState& found, WallTime now) {
    record.since.ms = std::max(now.ms, record.since.ms + 1000);
    if (SHOAL_MUTANT(AcceptRaisesVersion)) ++record.version;
    record.directory = found;
    record.ancestors.clear();
    record.condition = found.fingerprint == 0 ? VolumeCondition::Reset : VolumeCondition::Sound;
}

// A machine that has left and joined again gets the rank of its earlier identity back.
void regain_rank(const View& view, const VolumeId& id, VolumeRecord& record) {
    if (record.version != kVersionFound || !view.has_left(record.owner) || !has_rival(view, id))
        return;
    const auto& records = view.volumes.at(id);
    const auto earlier = records.find(record.owner);
    if (earlier == records.end() || earlier->second.since != record.since) return;
    record.version = earlier->second.version;
    record.owner = view.self;
}

// True once a majority knows of no other volume of that name.
bool is_undisputed(const View& view, const VolumeId& id, const VolumeRecord& record, WallTime now) {
    return now.ms - record.since.ms >= kPartitionNoticedMs && view.reaches_majority() &&
           !view.unsynced.latest() && !has_rival(view, id);
}

// The node whose used copy ranks before `own`, if there is one.
std::optional<NodeId> outranking_node(const View& view, const VolumeId& id,
                                      const VolumeRecord& own) {
    const auto holder = view.holder(id);
    if (!holder || *holder == view.self || view.has_left(*holder)) return std::nullopt;
    const VolumeRecord& other = view.volumes.at(id).at(*holder);
    return own.used && holds_before(*holder, other, view.self, own) ? holder : std::nullopt;
}

// The rank of a found directory is unknown, and the counters of 0.2.0 do not order two copies. A
// record without an owner was outranked before the upgrade, perhaps wrongly.
bool is_rank_reliable(const VolumeRecord& own, const VolumeRecord& current) {
    return own.version != kVersionFound && !own.owner.is_zero() &&
           current.version >= kProvisionalMin;
}

}  // namespace

std::uint64_t version_at(WallTime now) {
    return std::min(static_cast<std::uint64_t>(std::max<std::int64_t>(now.ms, 1)), kVersionMax);
}

std::uint64_t new_volume_version(const View& view, const VolumeId& id, WallTime now) {
    std::uint64_t version = version_at(now);
    if (!has_rival(view, id)) {
        if (view.members() == 1 || SHOAL_MUTANT(MinorityVolumeWins)) return version;
        return kProvisionalMax -
               std::min(version / kProvisionalStepMs, kProvisionalMax - kProvisionalMin);
    }
    for (const auto& [node, other] : view.volumes.at(id)) {
        if (node == view.self || other.version >= kVersionMax) continue;
        version = std::max(version, confirmed_version(other) + 1);
    }
    return version;
}

std::uint64_t confirmed_version(const VolumeRecord& record) {
    if (record.version < kProvisionalMin || record.version > kProvisionalMax) return record.version;
    return std::max(record.version, (kProvisionalMax - record.version) * kProvisionalStepMs);
}

VolumeRecord inherit_record(VolumeRecord record, const NodeId& self) {
    // The last agent may have used the consent to an empty directory, and died before it heard so.
    if (record.condition == VolumeCondition::Reset) record.condition = VolumeCondition::Sound;
    if (record.owner.is_zero() || record.owner == self || SHOAL_MUTANT(IgnoreVolumeOwner))
        return record;
    record.version = kVersionFound;
    record.promoted = false;
    record.expires = {};
    return record;
}

bool may_outrank(const View& view, const VolumeId& id, const VolumeRecord& record,
                 bool is_settled) {
    if (record.owner.is_zero() || record.owner == view.self || view.has_left(record.owner))
        return true;
    return is_settled && !(has_rival(view, id) && view.volumes.at(id).contains(record.owner));
}

VolumeRecord after_examination(const View& view, VolumeRecord record, const VolumeExamined& seen,
                               const ExaminingNode& node) {
    const auto& [now, is_settled, is_mounted] = node;
    // Earlier releases stored no owner, and found directories without a time or a path.
    // A stale copy gets no owner while it is in use, so that an upgrade stops no replica.
    if (record.owner.is_zero() && !(is_mounted && outranking_node(view, seen.volume, record)))
        record.owner = view.self;
    if (record.since == WallTime{}) record.since = now;
    if (record.path.empty() && record.directory.fingerprint == 0) record.path = seen.path;
    if (seen.accepted) record.rewound = false;
    record.condition = compare_directory(record, seen.directory);
    if (!is_lost_or_changed(record)) {
        const bool had_content = record.directory.has_content;
        record.directory = seen.directory;
        record.directory.has_content = had_content || seen.directory.has_content;
        regain_rank(view, seen.volume, record);
    } else if (seen.accepted ||
               (is_settled && !is_mounted && needs_no_consent(view, record, seen))) {
        accept_directory(record, seen.directory, now);
    }
    if (is_settled && is_undisputed(view, seen.volume, record, now))
        record.version = confirmed_version(record);
    return record;
}

void forget_directory(VolumeRecord& record) {
    record.owner = {};
    record.directory = {};
    record.condition = VolumeCondition::Sound;
    record.rewound = false;
}

bool has_other_data(const VolumeRecord& record, const VolumeRecord& earlier) {
    return confirmed_version(record) == confirmed_version(earlier) &&
           record.since != earlier.since && earlier.since != WallTime{};
}

bool delays_start(const View& view, const VolumeId& id, const VolumeRecord& record) {
    return record.condition == VolumeCondition::Lost || view.unconfirmed_volumes.contains(id);
}

bool is_earlier_identity(const View& view, const NodeId& node, const VolumeId& id) {
    const auto known = view.volumes.find(id);
    return node != view.self && !view.peers.contains(node) && known != view.volumes.end() &&
           known->second.contains(node) && known->second.contains(view.self);
}

bool mounts_stale_copy(const View& view, const VolumeBook& own, const job::Spec& spec,
                       std::uint32_t index) {
    return std::ranges::any_of(volumes_of(spec.container.mounts, index), [&](const VolumeId& id) {
        const VolumeRecord* record = own.find(id);
        const auto holder = record == nullptr ? std::nullopt : outranking_node(view, id, *record);
        if (!holder || !view.is_present(*holder)) return false;
        const VolumeRecord& current = view.volumes.at(id).at(*holder);
        // After a promotion, the copy machine stops the replicas and sets the directory aside.
        if (current.promoted || !is_rank_reliable(*record, current)) return false;
        // A cache that follows its constraints to another node is replaced like any replica.
        const job::Spec* wanted = view.spec(spec.name);
        return wanted == nullptr ||
               (!may_leave_behind(view, *wanted, view.self, id, !record->job.empty()) &&
                !may_leave_behind(view, *wanted, *holder, id, !current.job.empty()));
    });
}

std::string departed_holder_reason(const View& view, const job::Spec& spec, const VolumeId& id) {
    const auto holder = view.holder(id);
    if (!holder) return {};
    const auto& records = view.volumes.at(id);
    const VolumeRecord& stale = records.at(*holder);
    // A directory that was found belongs to a machine that has joined again.
    if (stale.version == kVersionFound) return {};
    const auto newer = std::ranges::find_if(records, [&](const auto& item) {
        const VolumeRecord& record = item.second;
        return record.version > stale.version && record.directory.has_content &&
               !may_leave_behind(view, spec, item.first, id, !record.job.empty());
    });
    if (newer == records.end()) return {};
    const auto node = view.name_of(newer->first);
    return node + ", which has left with volume " + to_string(id) +
           "; join it again, or continue with the stale copy on " + view.name_of(*holder) +
           ": shoal node forget " + node;
}

std::string copying_obstacle(const std::vector<GroupVolume>& volumes) {
    const auto unsound = std::ranges::find_if(volumes, is_lost_or_changed, &GroupVolume::record);
    if (unsound == volumes.end()) return {};
    const bool is_lost = unsound->record.condition == VolumeCondition::Lost;
    return "the directory of volume " + to_string(unsound->id) +
           (is_lost ? " is missing or empty" : " was replaced") + "; see 'shoal status'";
}

bool is_in_sync_with_majority(const View& view, Instant now) {
    const auto others = std::count_if(view.peers.begin(), view.peers.end(), [&](const auto& peer) {
        const auto since = view.unsynced.since(peer.first);
        return view.is_present(peer.first) && (!since || now - *since >= kReturnedPeerCounts);
    });
    return 2 * static_cast<std::size_t>(others + 1) > view.members();
}

std::string_view to_string(VolumeCondition condition) {
    if (condition == VolumeCondition::Lost) return "lost";
    return condition == VolumeCondition::Changed ? "changed" : "sound";
}

}  // namespace shoal::placement
