// The exemptions from the isolation of projects.
#pragma once

#include "node/api/endpoints/common.h"

namespace shoal::api {

struct Isolation {
    std::vector<std::string> projects{};
    std::vector<std::string> jobs{};
};

SHOAL_SCHEMA("Isolation", Isolation, ROW(projects), ROW(jobs));

inline constexpr Endpoint<Isolation> kListExemptions{
    "GET", "/v1/isolation", Permission::Administer,
    "lists the projects and jobs that may reach other projects"};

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
