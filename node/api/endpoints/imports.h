// The check of Docker's containers, and the steps of an import.
#pragma once

#include "node/api/endpoints/common.h"

namespace shoal::api {

// A container that writes to one of the paths, or to the namesake of one of the new volumes.
struct DockerWriter {
    std::string container{};
    std::string service{};
    bool running = false;  // otherwise it starts again with the daemon
    bool blocks = false;   // otherwise it deserves only a warning
    std::string source{};  // what the container mounts
    std::string path{};    // Exactly one of `path` and `volume` is set.
    std::string volume{};
};

SHOAL_SCHEMA("DockerWriter", DockerWriter, ROW(container), ROW(service), ROW(running), ROW(blocks),
             ROW(source), ROW(path), ROW(volume));

struct DockerReport {
    bool found = false;     // There are signs of Docker on this machine.
    std::string problem{};  // why the lists may be incomplete
    std::vector<DockerWriter> writers{};
    // The paths of the namesakes of new volumes that have data and no writer.
    std::map<std::string, std::string> idle_volumes{};
    std::vector<std::string> importing{};  // the unfinished imports of that data
};

SHOAL_SCHEMA("DockerReport", DockerReport, ROW(found), ROW(problem), ROW(writers),
             ROW(idle_volumes), ROW(importing));

struct DockerCheck {
    std::vector<std::string> paths{};
    std::vector<std::string> volumes{};
    std::string project{};
    std::string directory{};
    bool replicas = false;
};

SHOAL_FIELDS(DockerCheck, ROW(paths).if_set(), ROW(volumes).if_set(), ROW(project).if_set(),
             ROW(directory).if_set(), ROW(replicas).if_set());

// The check changes nothing, so like a heartbeat it stays out of the audit log.
inline constexpr Endpoint<DockerReport, DockerCheck> kCheckDocker{
    "POST",
    "/v1/docker/check",
    Permission::Administer,
    "finds the containers and volumes of Docker that have the given data",
    {.who = Who::Socket, .is_heartbeat = true}};

inline constexpr const char* kExpectedImportJobs = "expected a list of 1 to 500 jobs";

struct NewImportStep {
    std::string name{};
    std::string step{};
    std::string path{};
    std::vector<nlohmann::ordered_json> jobs{};
    std::map<std::string, std::string> directories{};
    std::string release{};
};

SHOAL_FIELDS(NewImportStep, ROW(name), ROW(step), ROW(path).if_set(),
             ROW(jobs).refers_to("NewJob").expects(kExpectedImportJobs).if_set(),
             ROW(directories).if_set(), ROW(release).if_set());

inline constexpr Endpoint<Identifier, NewImportStep> kStartImportStep{
    "POST",
    "/v1/imports",
    Permission::Administer,
    "starts a step of an import from Docker or from a directory",
    {.who = Who::Socket}};

struct ImportContainer {
    std::string name{};
    std::string service{};
    std::string image{};
    std::string restart{};  // This and `running` are as they were before the import.
    bool running = false;
};

SHOAL_SCHEMA("ImportContainer", ImportContainer, ROW(name), ROW(service), ROW(image), ROW(restart),
             ROW(running));

struct ImportVolume {
    std::string name{};
    std::string source{};
    std::uint64_t size = 0;
};

SHOAL_SCHEMA("ImportVolume", ImportVolume, ROW(name), ROW(source), ROW(size));

struct ImportReport {
    std::string release{};
    bool deployed = false;
    std::vector<ImportContainer> containers{};
    std::vector<ImportVolume> volumes{};
    std::map<std::string, std::string> images{};  // pinned, by service
    std::vector<std::string> differences{};       // between the file and what Docker runs
};

SHOAL_SCHEMA("ImportReport", ImportReport, ROW(release), ROW(deployed), ROW(containers),
             ROW(volumes), ROW(images), ROW(differences));

struct ImportStep {
    std::vector<std::string> progress{};
    std::optional<ImportReport> result{};
};

SHOAL_SCHEMA("ImportStep", ImportStep, ROW(progress), ROW(result).optional());

inline constexpr Endpoint<ImportStep> kShowImportStep{
    "GET",
    "/v1/imports/{id}",
    Permission::Administer,
    "returns the progress or the result of that step",
    {.who = Who::Socket, .is_heartbeat = true}};

}  // namespace shoal::api
