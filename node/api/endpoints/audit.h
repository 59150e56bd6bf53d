// The audit log of a node.
#pragma once

#include "node/api/endpoints/common.h"

namespace shoal::api {

struct AuditEntry {
    std::string time{};
    std::string who{};
    std::string from{};
    std::string api{};
    std::string action{};
    std::string object{};
    std::optional<std::string> program{};
    std::string target{};
    std::uint64_t status = 0;
    std::string result{};
};

SHOAL_SCHEMA("AuditEntry", AuditEntry, ROW(time), ROW(who), ROW(from), ROW(api).if_set(),
             ROW(action), ROW(object), ROW(program), ROW(target).if_set(), ROW(status),
             ROW(result));

struct AuditPage {
    std::string node{};
    std::vector<AuditEntry> entries{};
    std::string cursor{};  // empty on the last page
    std::uint64_t lost = 0;
};

SHOAL_FIELDS(AuditPage, ROW(node), ROW(entries), ROW(cursor), ROW(lost));

struct AuditQuery {
    std::optional<std::string> since{};
    std::optional<std::string> cursor{};
};

SHOAL_FIELDS(AuditQuery, ROW(since), ROW(cursor));

inline constexpr Endpoint<AuditPage, None, AuditQuery> kShowAudit{
    "GET",
    "/v1/audit",
    Permission::Administer,
    "returns a page of this node's audit log",
    {.who = Who::Everybody}};

}  // namespace shoal::api
