// The target of a cluster's backups and its credentials, which are stored as a reserved secret.
#pragma once

#include "node/api/endpoints/backups.h"
#include "node/base/result.h"
#include "node/platform/view/cluster_view.h"
#include "placement/model/copy_records.h"

#include <nlohmann/json.hpp>
#include <optional>
#include <string>

namespace shoal::host::backup {

using nlohmann::json;

inline constexpr const char* kTargetSecret = placement::kBackupTargetSecret;

struct Target : api::BackupTarget {
    std::string id{};  // restic's ID of TARGET/cluster, which does not depend on the URL or keys
};

struct SshServer {
    std::string login{};  // USER@HOST
    std::string port{};
};

// Reads sftp:USER@HOST:PATH or sftp://USER@HOST:PORT/PATH.
[[nodiscard]] std::optional<SshServer> ssh_server_of(const std::string& url);

// An error never quotes a value.
[[nodiscard]] Result<Target> checked_target(Target target);
[[nodiscard]] Result<Target> parse_target(const json& object);
[[nodiscard]] Blob encode_target(const Target& target);
[[nodiscard]] Result<Target> find_target(const ClusterView& cluster);

// Replaces the URL and the credentials in a message of restic.
[[nodiscard]] std::string redact(std::string text, const Target& target);

}  // namespace shoal::host::backup
