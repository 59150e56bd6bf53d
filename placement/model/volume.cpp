#include "placement/model/volume.h"

#include <charconv>

namespace shoal::placement {
namespace {

constexpr std::string_view kVolumeRecordPrefix = "volume/";

}  // namespace

std::string volume_key(const VolumeId& id) {
    return std::string{kVolumeRecordPrefix} + id.name + "/" + std::to_string(id.index);
}

std::optional<VolumeId> parse_volume_key(std::string_view key) {
    if (!key.starts_with(kVolumeRecordPrefix)) return std::nullopt;
    const auto slash = key.rfind('/');
    if (slash < kVolumeRecordPrefix.size()) return std::nullopt;
    VolumeId out{
        std::string{key.substr(kVolumeRecordPrefix.size(), slash - kVolumeRecordPrefix.size())}, 0};
    const auto digits = key.substr(slash + 1);
    const auto* end = digits.data() + digits.size();
    const auto [stop, error] = std::from_chars(digits.data(), end, out.index);
    if (error != std::errc{} || stop != end || !job::is_volume_name(out.name)) return std::nullopt;
    // Written in one way only ("007" is not), or two keys would speak of one volume.
    if (volume_key(out) != key) return std::nullopt;
    return out;
}

bool holds_before(const NodeId& a, const VolumeRecord& of_a, const NodeId& b,
                  const VolumeRecord& of_b) {
    if (of_a.used != of_b.used) return of_a.used;
    if (of_a.version != of_b.version) return of_a.version > of_b.version;
    return a < b;
}

}  // namespace shoal::placement
