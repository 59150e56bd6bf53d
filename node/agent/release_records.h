// The history of releases in the shared map (docs/decisions/history.md). A job carries its own
// release. The node that replaces it first writes its record under "past/JOB@...".
#pragma once

#include "node/agent/types.h"
#include "placement/model/view.h"
#include "placement/rules/release_record.h"
#include "store/store_view.h"

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::agent {

inline constexpr std::string_view kPastPrefix = "past/";
inline constexpr std::size_t kRecordsKept = 5;  // of each job, and those of the last good release

// The release of a stored job. One that an older node has written follows the job's records.
[[nodiscard]] job::ReleaseInfo release_of(store::StoreView store, const job::Spec& wish);

// The names of the project's jobs, also the retired ones, but not those that are removed after they
// have run.
[[nodiscard]] std::vector<std::string> released_jobs(const placement::View& view,
                                                     const std::string& project);

[[nodiscard]] std::uint64_t next_release_number(store::StoreView store, const placement::View& view,
                                                const std::string& project);

// The job must be in the view, where it may be retired.
[[nodiscard]] placement::JobHistory read_history(store::StoreView store,
                                                 const placement::View& view,
                                                 const std::string& name);

// Sets the release of `accepted`, which replaces `stored` or is new. Returns the write of the
// record if the stored release ends.
[[nodiscard]] std::optional<store::Write> assign_release(store::StoreView store,
                                                         const placement::View& view,
                                                         const ClientJob& request,
                                                         const job::Spec* stored,
                                                         job::Spec& accepted);

// Returns the write of the record if `winner`, which the store has and the view does not have yet,
// overwrites a concurrent release.
[[nodiscard]] std::optional<store::Write> record_overwritten(store::StoreView store,
                                                             const placement::View& view,
                                                             const job::Spec& winner,
                                                             WallTime wall);

// Returns the write of the record if the marks of this job remove it.
[[nodiscard]] std::optional<store::Write> record_removal(store::StoreView store,
                                                         const placement::View& view,
                                                         const job::Spec& member);

// The deletions of the records that one job, or any job, no longer keeps.
[[nodiscard]] std::vector<store::Write> surplus_records(store::StoreView store,
                                                        const placement::View& view,
                                                        const std::string& name, WallTime wall);
[[nodiscard]] std::vector<store::Write> surplus_records(store::StoreView store,
                                                        const placement::View& view, WallTime wall);

// The images that records refer to.
[[nodiscard]] std::vector<std::string> recorded_images(store::StoreView store);

// The keys of the pieces of stored files that records refer to.
[[nodiscard]] std::vector<std::string> recorded_pieces(store::StoreView store);

}  // namespace shoal::agent
