// The endpoints that start, abort and undo a release.
#pragma once

#include "node/api/endpoints/job_writes.h"

namespace shoal::api {

struct ReleaseSecret {
    std::string name{};
    std::string value_base64{};
    std::string project{};
};

SHOAL_SCHEMA("NewSecret", ReleaseSecret, ROW(name), ROW(value_base64), ROW(project).optional());

inline constexpr std::uint32_t kReleaseDeadlineMaxMs = 86'400'000;
inline constexpr const char* kExpectedReleaseList = "expected a list of at most 500 objects";

struct NewRelease {
    std::vector<nlohmann::ordered_json> jobs{};
    std::vector<std::string> restart{};
    std::vector<std::string> remove{};
    std::vector<std::string> keep{};
    std::vector<ReleaseSecret> secrets{};
    bool restart_users = false;
    bool only_outdated = false;
    bool start_here = false;
    std::optional<bool> rollback{};  // nothing: as far as that is safe
    std::uint32_t deadline_ms = 0;
    std::optional<std::uint32_t> based_on{};
    std::optional<bool> dry_run{};
};

SHOAL_SCHEMA("NewRelease", NewRelease,
             ROW(jobs).refers_to("NewJob").if_set().expects(kExpectedReleaseList),
             ROW(restart).if_set(), ROW(remove).if_set(), ROW(keep).if_set(), ROW(secrets).if_set(),
             ROW(restart_users).if_set(), ROW(only_outdated).if_set(), ROW(start_here).if_set(),
             ROW(rollback), ROW(deadline_ms).optional().at_most(kReleaseDeadlineMaxMs),
             ROW(based_on), ROW(dry_run));

// The submission ID is the ID of the release.
struct NewReleaseQuery {
    WriteQuery write{};
    std::string user{};
    std::string message{};
};

SHOAL_FIELDS(NewReleaseQuery, FLAT(write), ROW(user), ROW(message));

// The expected effect of a lack of room on a service of the release.
struct RoomRemark {
    std::string job{};
    std::string code{};
    std::string detail{};
    std::vector<std::string> jobs{};  // those that it waits for, or preempts
};

SHOAL_SCHEMA("RoomRemark", RoomRemark, ROW(job), ROW(code), ROW(detail), ROW(jobs));

struct WrittenRelease {
    Written written{};
    std::string name{};
    std::vector<JobWrite> jobs{};
    std::vector<std::string> secrets{};
    std::vector<RoomRemark> room{};
};

SHOAL_FIELDS(WrittenRelease, FLAT(written), ROW(name), ROW(jobs), ROW(secrets), ROW(room).if_set());

inline constexpr Endpoint<WrittenRelease, NewRelease, NewReleaseQuery> kReleaseProject{
    "POST", "/v1/releases/{name}", Permission::Deploy,
    "releases jobs, secrets and removals of a project together"};

struct AbortQuery {
    WriteQuery write{};
    std::string id{};
};

SHOAL_FIELDS(AbortQuery, FLAT(write), ROW(id));

inline constexpr Endpoint<WrittenId, Empty, AbortQuery> kAbortRelease{
    "POST", "/v1/releases/{name}/abort", Permission::Deploy, "makes the release of a project fail"};

struct NewRollback {
    std::optional<std::string> to{};
    bool secrets = false;
};

SHOAL_FIELDS(NewRollback, ROW(to).optional(false), ROW(secrets).if_set());

struct RollbackWrite {
    Written written{};
    std::string name{};
    std::string action{};
};

SHOAL_SCHEMA("RollbackWrite", RollbackWrite, FLAT(written), ROW(name), ROW(action));

inline constexpr Endpoint<std::vector<RollbackWrite>, NewRollback, ReleaseQuery> kRollBack{
    "POST", "/v1/rollbacks/{name}", Permission::ManageProject,
    "returns a job or a project to an earlier release"};

}  // namespace shoal::api
