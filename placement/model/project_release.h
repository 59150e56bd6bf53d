// The release of a project: its record, and what its outcome makes of each of its jobs. See
// controllers/project_releases.md.
#pragma once

#include "node/job/spec.h"
#include "placement/model/note.h"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::placement {

// The labels that `stop` and `up` set.
inline constexpr const char* kStoppedJobLabel = "shoal.stopped";
inline constexpr const char* kComposeJobLabel = "shoal.project";

// The name of a release is the key of its record and the name of its note. No job has such a name.
inline constexpr std::string_view kReleasePrefix = "release@";

// "release@shop/", with which the names of all releases of the project begin.
[[nodiscard]] std::string release_prefix(std::string_view project);
[[nodiscard]] std::string release_name(std::string_view project, const SubmissionId& id);
// Empty if the job has no marks.
[[nodiscard]] std::string release_name(const job::Spec& stored);
[[nodiscard]] std::string project_of_release(std::string_view name);

struct ReleaseMember {
    std::string job{};
    std::uint64_t gen = 0;  // 0: the release waits for the job, but has not written it
    friend bool operator==(const ReleaseMember&, const ReleaseMember&) = default;
};

auto fields(Is<ReleaseMember> auto& v) {
    return std::tie(v.job, v.gen);
}

struct ProjectRelease {
    job::ReleaseInfo info{};
    std::vector<ReleaseMember> members{};  // in the order in which a node applies them
    std::vector<std::string> secrets{};
    bool rollback = false;
    std::uint32_t deadline_ms = 0;  // the time without progress after which it fails; 0: none
    bool aborted = false;           // A user has asked for it to fail.
    bool by_default = false;        // of `rollback`; see rules/defaults/default_rollback.h
    Rest rest{};
    friend bool operator==(const ProjectRelease&, const ProjectRelease&) = default;

    static constexpr std::size_t kReleasedFields = 6;  // see fields_in_use()
};

auto fields(Is<ProjectRelease> auto& v) {
    return std::tie(v.info, v.members, v.secrets, v.rollback, v.deadline_ms, v.aborted,
                    v.by_default, v.rest);
}

[[nodiscard]] Bytes encode_project_release(const ProjectRelease& release);
[[nodiscard]] Result<ProjectRelease> decode_project_release(ByteView bytes);

// An input: a release whose jobs this node has received, or the deletion of its record.
struct ReleaseSeen {
    std::string name{};
    std::optional<ProjectRelease> release{};
};

auto fields(Is<ReleaseSeen> auto& v) {
    return std::tie(v.name, v.release);
}

// Whether a release can still succeed. One that has failed can, if nothing was undone.
[[nodiscard]] inline bool is_open(ReleaseResult result, bool reverts) {
    return result == ReleaseResult::None || (result == ReleaseResult::Failed && !reverts);
}

// Whether the outcome takes back the write of this job, which must have marks.
[[nodiscard]] bool is_undone(const job::Spec& stored, ReleaseResult result);

struct ResolvedMember {
    std::optional<job::Spec> wish{};         // nothing: the job is retired
    std::optional<job::Spec> alternative{};  // what the outcome may still put in its place
    bool retires = false;                    // it gives way to the other jobs of its project
};

// `stored` must have marks. The wish keeps them only if in_force() has to undo it.
[[nodiscard]] ResolvedMember resolve_member(const job::Spec& stored, const ReleaseOutcome& outcome);

}  // namespace shoal::placement
