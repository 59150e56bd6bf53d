// The routes of all jobs as one table, in which each host and path has one owner.
#pragma once

#include "node/gateway/settings.h"
#include "placement/model/view.h"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace shoal::gateway {

// A job that serves a route.
struct Target {
    std::string job{};
    std::uint16_t port = 0;
    job::RouteProtocol protocol = job::RouteProtocol::Http;
    std::uint32_t weight = 0;
    bool replica_tls = false;
    std::optional<job::Route> place{};  // the host and path, as the job would write them
    bool only_fallback = false;         // The version in force does not serve them.
};

// The route that states a guard of an entry.
struct GuardSource {
    std::string job{};
    std::string route{};  // its label
    // It is an enclosing route. Without `safe_defaults`, the entry does not get that guard.
    bool is_inherited = false;
};

struct Entry {
    std::string id{};    // the name of its backend; it follows from the host and the path
    std::string job{};   // the first target; empty for the route of shoal's own API
    job::Route route{};  // with its host, and with a `tls` that is Auto only for ACME
    std::vector<Target> targets{};  // none for the API, and in place of a rejected route
    // During a release, these rewrite requests and responses instead of `route`: the first for
    // replicas of the last good version, and the last for the others.
    std::vector<job::Route> versions{};
    bool safe_defaults = false;  // see job::Spec
    GuardSource auth{};
    GuardSource allow{};
};

// A route that is not served.
struct Rejected {
    std::string job{};
    job::Route route{};
    std::string reason{};
};

struct Table {
    std::map<std::string, Entry> entries{};  // by match_key()
    std::vector<Rejected> rejected{};

    [[nodiscard]] bool empty() const { return entries.empty() && rejected.empty(); }
};

struct Cluster {
    const placement::View& view;
    const Settings& settings;
};

[[nodiscard]] Table make_table(const Cluster& cluster);
// The table that the routes of only these jobs make once their releases have succeeded.
[[nodiscard]] Table make_table(const Cluster& cluster, const std::set<std::string>& jobs);

// Returns the route with its host and its kind of certificate, or why it cannot have one.
[[nodiscard]] Result<job::Route> resolve_route(const Cluster& cluster, const job::Spec& spec,
                                               job::Route route);

// "HEX(HOST).HEX(PATH)". A request has the key of its host and of its path with a slash, followed
// by a dot. The longest key that is a prefix of it wins.
[[nodiscard]] std::string match_key(const std::string& host, const job::Route& route);

// The hosts that have a route with `replica_hosts`. All their routes also match N.HOST, so that
// this name does not lead past the guards of another path.
[[nodiscard]] std::set<std::string> hosts_with_replicas(const Table& table);

// Returns the entry that HAProxy chooses for a normalized host and path, or null.
[[nodiscard]] const Entry* find_entry(const Table& table, const std::string& host,
                                      const std::string& path);

}  // namespace shoal::gateway
