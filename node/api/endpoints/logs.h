// The output of containers.
#pragma once

#include "node/api/endpoints/common.h"

namespace shoal::api {

struct Stream {
    std::uint64_t slot = 0;
    std::uint64_t epoch = 0;
    std::string stream{};
    std::string job{};  // This and `node` are set if the logs of several nodes are merged.
    std::string node{};
};

SHOAL_SCHEMA("Stream", Stream, ROW(slot), ROW(epoch), ROW(stream), ROW(job).if_set(),
             ROW(node).if_set());

struct LogLine : Stream {
    std::string at{};
    std::string text{};
    std::optional<std::string> text_base64{};
    bool partial = false;
};

SHOAL_SCHEMA("LogLine", LogLine, BASE(Stream), ROW(at), ROW(text), ROW(text_base64),
             ROW(partial).if_set());

struct LogGap : Stream {
    std::uint64_t bytes = 0;
};

SHOAL_SCHEMA("LogGap", LogGap, BASE(Stream), ROW(bytes));

struct Attachment {
    std::string run{};
    std::string state{};
};

SHOAL_SCHEMA("Attachment", Attachment, ROW(run), ROW(state));

struct LoggedContainer {
    std::uint64_t slot = 0;
    std::uint64_t epoch = 0;
    bool live = false;
    std::uint64_t stdout_bytes = 0;
    std::uint64_t stderr_bytes = 0;
    std::string written{};
    std::optional<Attachment> attached{};
};

SHOAL_SCHEMA("LoggedContainer", LoggedContainer, ROW(slot), ROW(epoch), ROW(live),
             ROW(stdout_bytes), ROW(stderr_bytes), ROW(written), ROW(attached));

struct LogPage {
    std::string node{};
    std::string job{};
    std::vector<LogLine> lines{};
    std::vector<LogGap> gaps{};
    std::vector<LoggedContainer> containers{};
    std::string cursor{};
    bool more = false;
};

SHOAL_SCHEMA("LogPage", LogPage, ROW(node).optional(), ROW(job).optional(), ROW(lines), ROW(gaps),
             ROW(containers).optional(), ROW(cursor), ROW(more));

struct JobLogs : LogPage {
    std::map<std::string, std::string> missing{};  // by node, why its lines are missing
};

SHOAL_FIELDS(JobLogs, BASE(LogPage), ROW(missing).if_set());

// The parameters that select the lines of a page.
struct LogRange {
    std::optional<std::uint64_t> tail{};
    bool per_replica = false;
    std::optional<std::string> since{};
    std::optional<std::string> cursor{};
    std::int64_t wait_ms = 0;
};

SHOAL_FIELDS(LogRange, ROW(tail).at_most(10'000).expects("a whole number from 0 to 10000"),
             ROW(per_replica).spelled(Row::Flag::Digit), ROW(since), ROW(cursor),
             ROW(wait_ms).duration().at_most(30'000).expects("at most 30000, or 30s"));

inline constexpr const char* kExpectedLogEpoch = "a whole number from 0 to 18446744073709551615";

struct LogQuery {
    std::optional<std::uint64_t> slot{};
    std::string container{};
    std::optional<std::uint64_t> epoch{};
    std::optional<std::uint64_t> first_epoch{};
    std::optional<std::uint64_t> last_epoch{};
    bool raw = false;
    LogRange range{};
    std::optional<std::string> nodes{};
};

SHOAL_FIELDS(LogQuery, ROW(slot).at_most(UINT32_MAX).expects("a whole number from 0 to 4294967295"),
             ROW(container), ROW(epoch).expects(kExpectedLogEpoch),
             ROW(first_epoch).expects(kExpectedLogEpoch),
             ROW(last_epoch).expects(kExpectedLogEpoch), ROW(raw).spelled(Row::Flag::Digit),
             FLAT(range), ROW(nodes));

inline constexpr Endpoint<JobLogs, None, LogQuery> kShowLogs{
    "GET", "/v1/logs/{name}", Permission::ManageJob,
    "returns the logs of a job's containers on this node, or on all nodes"};

struct ProjectLogs : JobLogs {};

SHOAL_FIELDS(ProjectLogs, ROW(lines), ROW(gaps), ROW(cursor), ROW(more), ROW(missing));

struct ProjectLogQuery {
    std::string project{};
    LogRange range{};
};

SHOAL_FIELDS(ProjectLogQuery, ROW(project), FLAT(range));

inline constexpr Endpoint<ProjectLogs, None, ProjectLogQuery> kShowProjectLogs{
    "GET", "/v1/logs", Permission::Deploy, "returns the logs of a project on all nodes"};

}  // namespace shoal::api
