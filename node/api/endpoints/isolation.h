// The exemptions from the isolation of projects.
#pragma once

#include "node/api/endpoints/common.h"

namespace shoal::api {

struct LegacyAccess {
    std::string job{};
    std::string reached{};
};

SHOAL_SCHEMA("LegacyAccess", LegacyAccess, ROW(job), ROW(reached).if_set());

struct Isolation {
    bool enforced = false;
    std::vector<std::string> projects{};
    std::vector<std::string> jobs{};
    std::vector<LegacyAccess> legacy{};
};

SHOAL_SCHEMA("Isolation", Isolation, ROW(enforced), ROW(projects), ROW(jobs), ROW(legacy));

inline constexpr Endpoint<Isolation> kListExemptions{
    "GET", "/v1/isolation", Permission::Administer,
    "lists the projects and jobs that may reach other projects"};

struct EnforcedIsolation {
    Written written{};
    std::string name{};
    std::vector<std::string> cut_off{};
};

SHOAL_FIELDS(EnforcedIsolation, FLAT(written), ROW(name), ROW(cut_off));

inline constexpr Endpoint<EnforcedIsolation, Empty, WriteQuery> kEnforceIsolation{
    "POST", "/v1/isolation/enforce", Permission::Administer,
    "permanently ends the legacy access of jobs to other projects"};

inline constexpr Endpoint<WrittenName, Empty, WriteQuery> kExemptProject{
    "PUT", "/v1/isolation/projects/{name}", Permission::Administer,
    "lets a project reach all replicas"};

inline constexpr Endpoint<WrittenName, None, WriteQuery> kIsolateProject{
    "DELETE", "/v1/isolation/projects/{name}", Permission::Administer,
    "removes that setting of a project"};

inline constexpr Endpoint<WrittenName, Empty, WriteQuery> kExemptJob{
    "PUT", "/v1/isolation/jobs/{name}", Permission::Administer, "lets a job reach all replicas"};

inline constexpr Endpoint<WrittenName, None, WriteQuery> kIsolateJob{
    "DELETE", "/v1/isolation/jobs/{name}", Permission::Administer, "removes that setting of a job"};

}  // namespace shoal::api
