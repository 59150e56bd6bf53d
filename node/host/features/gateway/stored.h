// What the gateway keeps in the cluster state, besides the routes of jobs.
#pragma once

#include "node/gateway/settings.h"
#include "node/host/core/member.h"

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace shoal::host::gateway {

using shoal::gateway::Settings;

inline constexpr std::size_t kBlocksMax = 5000;

inline constexpr std::string_view kStatePrefix = "gateway/";
inline constexpr const char* kSettingsKey =
    "gateway/settings";  // JSON: those that differ from the defaults
// The text of `acme-dns`. It is stored apart from the other settings.
inline constexpr const char* kDnsZonesKey = "gateway/acme-dns";
inline constexpr const char* kPendingTxtPrefix = "gateway/txt/";  // VALUE: a PendingTxt as JSON
inline constexpr const char* kBlockPrefix = "gateway/block/";     // RANGE: its end in ms, or 0
inline constexpr const char* kMaintenancePrefix = "gateway/maintenance/";  // HOST: the page
inline constexpr const char* kKeySetPrefix = "gateway/keys/";  // hash of the URL: a KeySet as JSON

// The names of secrets. Their `project` is a tag of the settings with which they were made.
inline constexpr const char* kCaSecret = "shoal/gateway-ca";
inline constexpr const char* kAccountSecret = "shoal/acme-account";
inline constexpr const char* kCertificateSecretPrefix = "shoal/certificate/";  // HOST

[[nodiscard]] Settings read_settings(const ClusterView& cluster);
[[nodiscard]] Blob encode_settings(const Settings& settings);
[[nodiscard]] Settings decode_settings(const Blob& stored);

// The values of all keys below the prefix, by the rest of the key.
[[nodiscard]] std::map<std::string, std::string> read_entries(const ClusterView& cluster,
                                                              const std::string& prefix);

// Each blocked range and the end of its block, which may have passed. A zero means none.
[[nodiscard]] std::map<std::string, WallTime> read_blocks(const ClusterView& cluster);

[[nodiscard]] inline bool is_in_force(WallTime end, WallTime now) {
    return end.ms == 0 || now < end;
}

struct KeySet {
    std::string body{};   // the last one that was fetched
    std::string error{};  // of the last attempt
    friend bool operator==(const KeySet&, const KeySet&) = default;
};

[[nodiscard]] std::string key_set_key(const std::string& url);
[[nodiscard]] KeySet read_key_set(const ClusterView& cluster, const std::string& url);
[[nodiscard]] Blob encode_key_set(const KeySet& set);

// A TXT value that a node has added for the order of a host, or is about to add.
struct PendingTxt {
    NodeId node{};
    std::string host{};
    std::string provider{};
    std::string name{};
    std::string value{};
    WallTime added{};
    friend bool operator==(const PendingTxt&, const PendingTxt&) = default;
};

[[nodiscard]] std::map<std::string, PendingTxt> read_pending_txt(
    const ClusterView& cluster);  // by key
[[nodiscard]] Blob encode_pending_txt(const PendingTxt& txt);

// Returns the value of a secret that a route of the job names.
[[nodiscard]] Result<std::string> read_route_secret(const ClusterView& cluster,
                                                    const std::string& job,
                                                    const std::string& name);

// What a CA has issued to bind an ACME account to a customer (RFC 8555, section 7.3.4).
struct AccountBinding {
    std::string key_id{};  // empty: the settings name none
    std::string hmac_key{};
};

[[nodiscard]] Result<AccountBinding> read_account_binding(const ClusterView& cluster,
                                                          const Settings& settings);

struct OwnSecret {
    std::string value{};  // empty: it is missing
    std::string tag{};
};

[[nodiscard]] OwnSecret read_own_secret(const ClusterView& cluster, const std::string& name);

// The end of a current secret's tag. A revoked node knows all keys, so a revocation outdates them.
[[nodiscard]] std::string revocation_suffix(const ClusterView& cluster);

// Writes or deletes an entry on the gateway's own behalf. `done` may be empty.
void write_entry(Member& member, const std::string& key, std::optional<Blob> body,
                 std::function<void()> done = {});

// Ends the maintenance of those hosts of the job for which no stored job has a route.
void end_orphaned_maintenance(Member& member, const job::Spec& spec);

}  // namespace shoal::host::gateway
