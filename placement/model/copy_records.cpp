#include "placement/model/copy_records.h"

#include "node/base/ascii.h"
#include "node/base/wire.h"

#include <algorithm>
#include <charconv>
#include <functional>

namespace shoal::placement {
namespace {

constexpr std::size_t kCopyIdDigits = 16;

bool are_valid_members(const std::vector<GroupVolume>& volumes) {
    return is_valid_group(ids_of(volumes)) &&
           std::all_of(volumes.begin(), volumes.end(),
                       [](const GroupVolume& one) { return one.record.version <= kVersionMax; });
}

}  // namespace

std::string show_copy_id(std::uint64_t id) {
    return to_hex(NodeId{id, 0}).substr(0, kCopyIdDigits);
}

std::optional<std::uint64_t> parse_copy_id(std::string_view text) {
    std::uint64_t id = 0;
    (void)std::from_chars(text.data(), text.data() + text.size(), id, 16);
    if (id == 0 || show_copy_id(id) != text) return std::nullopt;
    return id;
}

std::string group_key(HistoryId history) {
    return std::string{kGroupPrefix} + show_copy_id(history);
}

std::string copy_key(CopyId copy) {
    return std::string{kCopyPrefix} + show_copy_id(copy);
}

std::string backup_key(const VolumeId& volume) {
    return std::string{kBackupPrefix} + volume.name + "/" + std::to_string(volume.index);
}

bool is_copy_fact(std::string_view key) {
    return key.starts_with(kGroupPrefix) || key.starts_with(kCopyPrefix) ||
           key.starts_with(kBackupPrefix);
}

Bytes encode_group(const GroupRecord& record) {
    return wire::encode(record);
}

Bytes encode_copy(const CopyRecord& record) {
    return wire::encode(record);
}

Bytes encode_backup(const BackupRecord& record) {
    return wire::encode(record);
}

Result<GroupRecord> decode_group(ByteView bytes) {
    auto record = wire::decode<GroupRecord>(bytes);
    if (!record || are_valid_members(record->volumes)) return record;
    return fail(Errc::Malformed, "the volumes of a group are invalid");
}

Result<CopyRecord> decode_copy(ByteView bytes) {
    auto record = wire::decode<CopyRecord>(bytes);
    if (!record || are_valid_members(record->volumes)) return record;
    return fail(Errc::Malformed, "the volumes of a copy are invalid");
}

Result<BackupRecord> decode_backup(ByteView bytes) {
    return wire::decode<BackupRecord>(bytes);
}

std::vector<VolumeId> ids_of(const std::vector<GroupVolume>& volumes) {
    std::vector<VolumeId> out;
    for (const GroupVolume& volume : volumes) {
        out.push_back(volume.id);
    }
    return out;
}

bool is_valid_group(const std::vector<VolumeId>& volumes) {
    return !volumes.empty() && volumes.size() <= kGroupVolumesMax &&
           std::adjacent_find(volumes.begin(), volumes.end(), std::greater_equal{}) ==
               volumes.end() &&
           std::all_of(volumes.begin(), volumes.end(),
                       [](const VolumeId& id) { return job::is_volume_name(id.name); });
}

std::string show_volumes(const std::vector<VolumeId>& volumes) {
    std::vector<std::string> names;
    for (const VolumeId& id : volumes) {
        names.push_back(to_string(id));
    }
    return shoal::join(names, ", ");
}

}  // namespace shoal::placement
