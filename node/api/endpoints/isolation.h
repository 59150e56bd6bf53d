// The exemptions from the isolation of projects.
#pragma once

#include "node/api/endpoints/common.h"

namespace shoal::api {

struct Isolation {
    std::vector<std::string> projects{};
    std::vector<std::string> jobs{};
    std::vector<std::string> metadata{};  // the jobs that may read the cloud's metadata
};

SHOAL_SCHEMA("Isolation", Isolation, ROW(projects), ROW(jobs), ROW(metadata).if_set());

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

inline constexpr Endpoint<WrittenName, Empty, WriteQuery> kAllowMetadata{
    "PUT", "/v1/isolation/metadata/{name}", Permission::Administer,
    "lets a job reach the cloud's metadata service"};

inline constexpr Endpoint<WrittenName, None, WriteQuery> kBlockMetadata{
    "DELETE", "/v1/isolation/metadata/{name}", Permission::Administer,
    "keeps a job from the cloud's metadata service again"};

}  // namespace shoal::api
