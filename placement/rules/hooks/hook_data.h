// The success of a pre_start hook belongs to the data that it has changed. Its claim records that
// data, and a volume's record tells how much of it the current data still has.
#pragma once

#include "placement/model/view.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace shoal::placement {

// Adds the volumes of a pre_start job and of its dependencies that `stamps` lacks. Anonymous
// volumes and caches are left out, because they may start empty at any time.
void stamp_data(const View& view, const job::Spec& hook, std::vector<DataStamp>& stamps);

// From the best to the worst.
enum class HookData : std::uint8_t {
    Current,
    Uncopied,       // A standby still lacks the hook's writes.
    StandbyAbsent,  // The same, and that standby cannot fetch them now.
    Lost,           // Automatic takeovers have lost them, so the hook runs again.
    Outdated,       // A user has chosen other data, and perhaps wants its earlier schema.
};

struct HookResult {
    HookData data = HookData::Current;
    VolumeId volume{};  // the volume whose data is not current
};

// The result is Current unless the job is a pre_start job that is in force and has completed.
[[nodiscard]] HookResult judge_hook(const View& view, const job::Spec& hook);

// True if a pre_start job that fails now has lost its data to an automatic takeover, or has lost a
// dependency that such a takeover will bring back. `stamps` are those of its start.
[[nodiscard]] bool is_cut_off_by_takeover(const View& view, const job::Spec& hook,
                                          const std::vector<DataStamp>& stamps, WallTime now);

// A rollback removes the hook jobs of a service, and their claims with them. This returns a volume
// that has lost some of the data that it had at the rollback, and perhaps a migration with it.
[[nodiscard]] std::optional<VolumeId> replaced_since_rollback(const View& view,
                                                              const job::Spec& service);

// Removes the completed claims whose data is Lost from the view, so that every rule takes the hook
// for a job that has yet to run. Returns true if there were any such claims.
bool forget_lost_results(View& view, const std::string& hook);

// When the latest of the hooks that have run on these volumes completed; zero if there is none.
[[nodiscard]] WallTime last_hook_on(const View& view, const std::vector<VolumeId>& volumes);

}  // namespace shoal::placement
