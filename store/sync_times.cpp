#include "store/sync_times.h"

#include "node/base/ascii.h"

#include <algorithm>
#include <string>
#include <string_view>

namespace shoal::store {
namespace {

constexpr std::string_view kSyncRowPrefix = "store/synced/";
constexpr std::int64_t kSyncSavedEveryMs = 3'600'000;

Row sync_row(const NodeId& peer, std::optional<Blob> value) {
    return {Table::Meta, std::string{kSyncRowPrefix} + to_hex(peer), std::move(value)};
}

}  // namespace

SyncTimes::SyncTimes(const Snapshot& rows) {
    for (const Row& row : rows) {
        if (row.table != Table::Meta || !row.key.starts_with(kSyncRowPrefix) || !row.value)
            continue;
        const auto peer = parse_id<NodeTag>(row.key.substr(kSyncRowPrefix.size()));
        const auto ms = parse_number<std::int64_t>(to_text(row.value->view()));
        if (peer && ms && *ms > 0) peers_[*peer].saved = {*ms};
    }
}

Batch SyncTimes::record(const NodeId& peer, Instant now) {
    Times& times = peers_[peer];
    times.in_this_run = now;
    const bool is_recent = times.saved <= wall_ && wall_.ms - times.saved.ms < kSyncSavedEveryMs;
    if (wall_.ms <= 0 || is_recent) return {};
    times.saved = wall_;
    return {sync_row(peer, to_blob(std::to_string(wall_.ms)))};
}

WallTime SyncTimes::saved(const NodeId& peer) const {
    const auto found = peers_.find(peer);
    return found == peers_.end() ? WallTime{} : found->second.saved;
}

Duration SyncTimes::lag(const NodeId& peer, Instant now, WallTime wall, Duration most) const {
    const auto found = peers_.find(peer);
    if (found == peers_.end()) return most;
    const auto& [in_this_run, saved] = found->second;
    if (in_this_run) return std::min(now - *in_this_run, most);
    if (saved > wall) return most;  // One of the two clock readings is wrong.
    using std::chrono::milliseconds;
    return std::min(milliseconds{wall.ms - saved.ms}, std::chrono::floor<milliseconds>(most));
}

}  // namespace shoal::store
