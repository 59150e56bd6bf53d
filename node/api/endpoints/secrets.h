// The secrets that jobs mount. No response contains a value, its size or a digest of it.
#pragma once

#include "node/api/endpoints/common.h"

namespace shoal::api {

struct ListedSecret {
    std::string name{};
    std::string project{};
    std::vector<std::string> constraints{};
    std::vector<std::string> nodes{};
    std::vector<std::string> used_by{};
    std::string updated{};
    bool conflict = false;  // Another value was stored at the same time, and has lost.
};

SHOAL_SCHEMA("Secret", ListedSecret, ROW(name), ROW(project).names(Owner::Project),
             ROW(constraints), ROW(nodes), ROW(used_by), ROW(updated), ROW(conflict).if_set());

struct SecretListQuery {
    std::optional<std::string> project{};
};

SHOAL_FIELDS(SecretListQuery, ROW(project));

inline constexpr Endpoint<std::vector<ListedSecret>, None, SecretListQuery> kListSecrets{
    "GET", "/v1/secrets", Permission::Deploy, "lists the secrets, without their values"};

struct SecretBody {
    std::string value{};
    std::string value_base64{};
    std::optional<std::vector<std::string>>
        constraints{};  // A replaced secret keeps its own by default.
};

SHOAL_FIELDS(SecretBody, ROW(value).if_set(), ROW(value_base64).if_set(), ROW(constraints));

struct SecretPutQuery {
    CreateQuery create{};
    std::optional<std::string> project{};
};

SHOAL_FIELDS(SecretPutQuery, FLAT(create), ROW(project));

struct StoredSecret {
    Written written{};
    std::string name{};
    std::string project{};
    std::vector<std::string> constraints{};
    std::vector<std::string> nodes{};
    std::vector<std::string> used_by{};
    std::optional<std::vector<std::string>> mounted_by{};  // missing if the agent is older
    bool replaced = false;
};

SHOAL_FIELDS(StoredSecret, FLAT(written), ROW(name), ROW(project), ROW(constraints), ROW(nodes),
             ROW(used_by), ROW(mounted_by), ROW(replaced));

inline constexpr Endpoint<StoredSecret, SecretBody, SecretPutQuery> kPutSecret{
    "PUT", "/v1/secrets/{name}", Permission::ManageSecret, "stores or replaces a secret"};

struct SecretRemovalQuery {
    WriteQuery write{};
    std::optional<std::string> project{};
};

SHOAL_FIELDS(SecretRemovalQuery, FLAT(write), ROW(project));

inline constexpr Endpoint<WrittenName, None, SecretRemovalQuery> kRemoveSecret{
    "DELETE", "/v1/secrets/{name}", Permission::ManageSecret, "removes a secret"};

}  // namespace shoal::api
