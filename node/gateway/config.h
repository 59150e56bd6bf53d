// A configuration of HAProxy, divided into what needs a reload and what its socket can change.
#pragma once

#include "node/gateway/servers.h"

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace shoal::gateway {

inline constexpr const char* kConfigFile = "haproxy.cfg";
inline constexpr const char* kBlockFile = "block.acl";
inline constexpr const char* kGapFile = "gaps.map";
// It has a line "FILE NAME..." for each certificate.
inline constexpr const char* kCertificateList = "certificates.list";
// It has a line "ADDRESS PORT" for each listener, and is only for the agent.
inline constexpr const char* kListenerFile = "listeners";

struct ServerLine {
    std::string arguments{};  // the address and the options
    std::uint32_t weight = 0;
    friend bool operator==(const ServerLine&, const ServerLine&) = default;
};

struct Backend {
    std::string rules{};
    std::map<std::string, ServerLine> servers{};
    Picks picks{};  // the content of "NAME.map", which the rules may read
    friend bool operator==(const Backend&, const Backend&) = default;
};

using Files = std::map<std::string, std::string>;

struct Config {
    std::string head{};  // all sections but the backends
    std::map<std::string, Backend> backends{};
    Files files{};  // those that the socket does not change
    std::set<std::string> blocks{};
    Picks gaps{};  // for each backend whose requests are held: until when, in seconds since 1970
    friend bool operator==(const Config&, const Config&) = default;
};

// All that HAProxy needs to start.
[[nodiscard]] Files files_of(const Config& config);

// Returns what a worker that runs `running` can take of `wanted` without a reload. A backend whose
// rules change keeps its servers, so that no replica is reached past its new guards.
[[nodiscard]] Config without_reload(Config running, const Config& wanted);

struct Command {
    std::string text{};
    std::string reply{};  // a part of the reply that shows success; empty: there is no reply
};

// Returns the commands that turn `running` into `wanted`, which is a result of without_reload().
// `retired` has the servers ("BACKEND/NAME") that are disabled but not yet deleted, and is updated.
[[nodiscard]] std::vector<Command> commands_for(const Config& running, const Config& wanted,
                                                std::set<std::string>& retired);

}  // namespace shoal::gateway
