// Turns the routes of the cluster into a configuration of HAProxy 2.6 or later.
#pragma once

#include "node/gateway/config.h"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace shoal::gateway {

// The sockets, relative to HAProxy's directory. Its workers can use only those in "open".
inline constexpr const char* kAdminSocket = "admin.sock";
inline constexpr const char* kLogSocket = "open/log.sock";
// It is set if the master has inherited the pipe for the access log as descriptor 3.
inline constexpr const char* kLogPipeVariable = "SHOAL_LOG_PIPE";
inline constexpr const char* kLoginSocket = "open/login.sock";
inline constexpr const char* kApiSocket = "open/api.sock";
// The login socket gets the client's Authorization header under this name.
inline constexpr const char* kLoginHeader = "shoal-login";

struct VerificationKey {
    std::string algorithm{};  // "RS256" or "ES256"
    std::string pem{};
};

// What the secret or the key set of a route's authentication contains.
struct Credentials {
    std::string error{};  // If this is set, the route responds with 503, unless `is_partial`.
    std::string users{};  // the content of the htpasswd file, which only the agent reads
    std::vector<std::string> token_digests{};  // SHA-256, as bytes
    std::vector<VerificationKey> keys{};
    bool is_partial = false;  // These are what the faulty secret has kept of its last usable value.
};

struct ServedCertificate {
    std::string pem{};                 // the chain and the key
    std::vector<std::string> names{};  // It is served for these, whatever else it contains.
};

struct WorkerUser {
    std::uint32_t uid = 0;
    std::uint32_t gid = 0;
};

// How HAProxy runs on this node.
struct NodeSetup {
    std::vector<std::string> addresses{};  // literal IP addresses to listen on
    std::optional<WorkerUser> user{};      // nothing: the agent is not root
};

// What the cluster wants of the gateway, as this node sees it.
struct Wanted {
    Settings settings{};
    Table table{};
    std::map<std::string, RouteServers> servers{};  // by the ID of the entry
    std::set<std::string> blocks{};
    std::map<std::string, std::string> maintenance{};  // the page of each host; it may be empty
};

// What the host has derived from secrets.
struct Materials {
    std::map<std::string, Credentials> credentials{};  // by the ID of the entry
    std::vector<ServedCertificate> certificates{};     // The first is for unknown names.
    std::string acme_thumbprint{};
};

// Until when, at the latest, the requests of a route are held, by the ID of its entry.
using Gaps = std::map<std::string, WallTime>;

[[nodiscard]] Config render(const Wanted& wanted, const Materials& materials,
                            const NodeSetup& setup, const Gaps& gaps = {});

}  // namespace shoal::gateway
