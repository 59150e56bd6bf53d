// The record of one release of one job, and the history that these records form. See history.md in
// this directory.
#pragma once

#include "node/base/bytes.h"
#include "node/base/fields.h"
#include "node/base/result.h"
#include "node/job/spec.h"
#include "placement/model/view.h"

#include <cstdint>
#include <limits>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

namespace shoal::placement {

inline constexpr std::uint64_t kNotReplaced = std::numeric_limits<std::uint64_t>::max();

// What was known about a release when it was replaced.
enum class RecordedOutcome : std::uint8_t { Good = 0, Unproven = 1, Failed = 2, RolledBack = 3 };

[[nodiscard]] constexpr bool valid(RecordedOutcome outcome) {
    return outcome <= RecordedOutcome::RolledBack;
}

struct ReleaseRecord {
    job::Spec spec{};                    // without the content of its secrets
    std::uint64_t until = kNotReplaced;  // the number of the release that replaced it
    RecordedOutcome outcome = RecordedOutcome::Good;
    bool completed = false;  // a replica of it had exited with status 0
    bool removed = false;    // the job did not exist in this release
    friend bool operator==(const ReleaseRecord&, const ReleaseRecord&) = default;
};

auto fields(Is<ReleaseRecord> auto& v) {
    return std::tie(v.spec, v.until, v.outcome, v.completed, v.removed);
}

// Whether the release lost against a concurrent write, so that no later release builds on it.
[[nodiscard]] inline bool is_overwritten(const ReleaseRecord& record) {
    return record.until == record.spec.release.number;
}

[[nodiscard]] Bytes encode_release_record(const ReleaseRecord& record);
[[nodiscard]] Result<ReleaseRecord> decode_release_record(ByteView bytes);

// Returns the part of a job that a release consists of. What other commands and the accepting node
// set, such as the number of replicas and the time to live, has its default value. The job is
// detached from its hook jobs, which have no history.
[[nodiscard]] job::Spec release_settings(job::Spec spec);

// Removes the content and the digest of each secret.
[[nodiscard]] job::Spec without_secrets(job::Spec spec);

// Whether a secret that both jobs have differs in its content.
[[nodiscard]] bool differ_in_secrets(const job::Spec& a, const job::Spec& b);

// Describes the job as it was written. `until` is left for the caller to set.
[[nodiscard]] ReleaseRecord record_release(const View& view, const job::Spec& wish);

// Whether a release has taken the job out of its project: it is retired, or was stopped instead.
[[nodiscard]] bool is_taken_out(const View& view, const std::string& name);

// The newest record of a job in the view, which may be retired.
[[nodiscard]] ReleaseRecord newest_record(const View& view, const std::string& name);

// The releases of one job, in the reverse order of their writes. The first one is the job itself.
using JobHistory = std::vector<ReleaseRecord>;

// A release that an older node has accepted has no ID, and equals any release with its number.
[[nodiscard]] bool is_same_release(const job::ReleaseInfo& a, const job::ReleaseInfo& b);

// The version that the job had at that release of its project; null if none is kept.
[[nodiscard]] const ReleaseRecord* version_at(const JobHistory& history,
                                              const job::ReleaseInfo& release);

// All releases of these jobs, each once, the newest first.
[[nodiscard]] std::vector<job::ReleaseInfo> releases_of(const std::vector<JobHistory>& jobs);

// "7", or "7-a1f3" if `all` has another release with that number.
[[nodiscard]] std::string release_label(const job::ReleaseInfo& release,
                                        const std::vector<job::ReleaseInfo>& all);

// NotFound: no release has that label. The error lists those that exist.
[[nodiscard]] Result<job::ReleaseInfo> find_release(const std::vector<job::ReleaseInfo>& all,
                                                    std::string_view label);

}  // namespace shoal::placement
