#include "node/access/grant.h"

#include "node/base/cause.h"
#include "node/base/wire.h"
#include "node/job/spec.h"

#include <algorithm>
#include <utility>

namespace shoal::access {
namespace {

constexpr wire::Limits kGrantLimits{.bytes = 2 * kScopeBytesMax, .items = 64, .depth = 6};
constexpr std::int64_t kLatestTokenTimeMs = 253'402'300'799'999;  // the end of the year 9999

bool is_simple_name(const std::string& name) {
    return job::is_name(name) && name.find('/') == std::string::npos;
}

// A prefix must end with a dash, so that a token for previews, "pr*", cannot cover "prod".
bool is_project_entry(const std::string& entry) {
    return entry == "*" ||
           is_simple_name(entry.ends_with("-*") ? entry.substr(0, entry.size() - 2) : entry);
}

Result<void> validate_projects(const Grant& grant) {
    if (grant.role == Role::Deploy && grant.projects.empty()) {
        return fail(Errc::Malformed, "projects: the role deploy requires at least one project");
    }
    if (grant.role != Role::Deploy && grant.role != Role::Read && !grant.projects.empty()) {
        return fail(Errc::Malformed, "projects: only the roles deploy and read have projects");
    }
    if (!std::all_of(grant.projects.begin(), grant.projects.end(), is_project_entry)) {
        return fail(Errc::Malformed,
                    "projects: expected the name of a project, such as shop, or a prefix that ends "
                    "with a dash, such as pr-*");
    }
    return {};
}

Result<void> validate_prefixes(const Grant& grant) {
    if (grant.role != Role::Deploy && grant.role != Role::Service && !grant.kv_prefixes.empty()) {
        return fail(Errc::Malformed, "kv: only the roles deploy and service have key prefixes");
    }
    const auto is_empty = [](const std::string& prefix) { return prefix.empty(); };
    if (std::any_of(grant.kv_prefixes.begin(), grant.kv_prefixes.end(), is_empty)) {
        return fail(Errc::Malformed, "kv: expected a prefix that is not empty, such as shop/");
    }
    return {};
}

std::size_t total_size(const std::vector<std::string>& texts) {
    std::size_t out = 0;
    for (const auto& text : texts) {
        out += text.size();
    }
    return out;
}

}  // namespace

std::string_view role_name(Role role) {
    switch (role) {
        case Role::Admin:
            return "admin";
        case Role::Deploy:
            return "deploy";
        case Role::Read:
            return "read";
        case Role::Service:
            return "service";
    }
    return "";
}

std::optional<Role> parse_role(std::string_view text) {
    for (const Role role : {Role::Admin, Role::Deploy, Role::Read, Role::Service}) {
        if (role_name(role) == text) return role;
    }
    return std::nullopt;
}

bool Grant::covers_project(std::string_view project) const {
    if (projects.empty()) return role == Role::Admin || role == Role::Read;
    return std::ranges::any_of(projects, [project](std::string_view entry) {
        if (!is_project_pattern(entry)) return entry == project;
        return !project.empty() && project.starts_with(entry.substr(0, entry.size() - 1));
    });
}

bool is_project_pattern(std::string_view entry) {
    return entry.ends_with('*');
}

bool has_project_pattern(const Grant& grant) {
    return std::ranges::any_of(grant.projects, is_project_pattern);
}

bool Grant::covers_job(std::string_view job_name) const {
    return covers_project(job::project_of(job_name));
}

bool Grant::covers_key(std::string_view key) const {
    if (kv_prefixes.empty()) return is_admin() && !has_no_keys;
    return std::any_of(kv_prefixes.begin(), kv_prefixes.end(),
                       [key](const std::string& prefix) { return key.starts_with(prefix); });
}

std::string session_name(std::string_view owner, std::string_view digits) {
    return std::string{"ui-"}
        .append(digits)
        .append(owner.empty() ? "" : "-")
        .append(owner)
        .substr(0, kTokenNameMax);
}

bool is_session_name(std::string_view name) {
    return name.starts_with("ui-") && name.size() >= 11 &&
           name.find_first_not_of("0123456789abcdef", 3) >= 11;
}

bool is_session_of(std::string_view name, std::string_view owner) {
    return is_session_name(name) && name == session_name(owner, name.substr(3, 8));
}

Result<void> validate(const Grant& grant) {
    if (!is_simple_name(grant.name) || grant.name.size() > kTokenNameMax) {
        return fail(Errc::Malformed,
                    "name: expected 1 to 64 lower-case letters, digits, '-' and '_', such as ci");
    }
    if (grant.name == "anonymous" || grant.name == "node" || grant.name == "api-token") {
        return fail(Errc::Malformed, "name: the audit log uses '" + grant.name +
                                         "' for callers without an access token; use another name");
    }
    if (grant.projects.size() > kScopesMax || grant.kv_prefixes.size() > kScopesMax ||
        total_size(grant.projects) + total_size(grant.kv_prefixes) > kScopeBytesMax) {
        return fail(Errc::TooLarge,
                    "a token has at most 16 projects and 16 key prefixes, of 2048 bytes together");
    }
    if (grant.role != Role::Deploy && grant.max_priority != 0) {
        return fail(Errc::Malformed, "max_priority: only the role deploy has this limit");
    }
    if (auto checked = validate_projects(grant); !checked) return checked;
    return validate_prefixes(grant);
}

Grant with_key_limit(Grant grant, const std::vector<std::string>& prefixes) {
    grant.has_no_keys = prefixes.empty() && grant.name.empty();
    if (prefixes.empty()) return grant;
    std::vector<std::string> common;
    for (const auto& limit : prefixes) {
        if (grant.covers_key(limit)) common.push_back(limit);
        for (const auto& own : grant.kv_prefixes) {
            if (own != limit && own.starts_with(limit)) common.push_back(own);
        }
    }
    grant.kv_prefixes = std::move(common);
    return grant;
}

std::unexpected<Error> deny(const Grant& grant, const std::string& action) {
    if (grant.name.empty()) return fail(Errc::Denied, "this caller may not " + action);
    return fail(Errc::Denied,
                "the access token '" + grant.name + "' (role " +
                    std::string{role_name(grant.role)} + ") may not " + action,
                Cause::TokenRefused);
}

Bytes encode_grant(const Grant& grant) {
    return wire::encode(grant);
}

Result<Grant> decode_grant(ByteView bytes) {
    auto grant = wire::decode<Grant>(bytes, kGrantLimits);
    if (!grant) return grant;
    if (const auto checked = validate(*grant); !checked) return fail(checked.error());
    return grant;
}

Bytes encode_token_record(const TokenRecord& record) {
    return wire::encode(record);
}

Result<TokenRecord> decode_token_record(ByteView bytes) {
    auto record = wire::decode<TokenRecord>(bytes, kGrantLimits);
    if (!record) return record;
    if (const auto checked = validate(record->grant); !checked) return fail(checked.error());
    for (const WallTime time : {record->created, record->expires}) {
        if (time.ms < 0 || time.ms > kLatestTokenTimeMs) {
            return fail(Errc::Malformed, "the token has an invalid time");
        }
    }
    return record;
}

}  // namespace shoal::access
