// The facts that a node publishes about itself.
#pragma once

#include "node/base/bytes.h"
#include "node/base/endpoint.h"
#include "node/base/fields.h"
#include "node/base/result.h"
#include "placement/model/availability.h"
#include "placement/model/job_words.h"

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <tuple>
#include <vector>

namespace shoal::placement {

// A setting of the agent that restricts containers. Its default spares what an upgrade would break.
enum class Restriction : std::uint8_t { Default = 0, On = 1, Off = 2 };

[[nodiscard]] constexpr bool valid(Restriction setting) {
    return setting <= Restriction::Off;
}

// What a node says of itself (fact "node/self" of its origin log).
struct NodeFacts {
    static constexpr std::size_t kReleasedFields = 13;  // see fields_in_use()

    std::string name{};
    std::string zone{};
    std::string version{};
    std::map<std::string, std::string> labels{};
    Resources capacity{};
    bool runtime = false;   // false: bids nothing (--runtime none)
    bool draining = false;  // it leaves the cluster
    std::vector<Endpoint> addresses{};
    bool privileged = false;            // runs jobs that need privileges (--allow-privileged)
    std::vector<std::string> binds{};   // folders that containers may mount, and all below them
    std::uint32_t level = 1;            // see node/base/level.h; the first release stored none
    // How often a device came that a job had lacked here, or the gateway gave up its ports: then
    // others ask this node again.
    std::uint64_t devices_came = 0;
    bool routes = false;  // its containers have networks of their own, so they can share a port
    Availability availability{};
    bool strict_permits = false;               // see permit.h
    std::vector<std::string> share_servers{};  // whose shares all jobs may mount (--allow-mount)
    std::string architecture{};                // see node/job/platform.h
    std::string disk_warning{};                // which disks are filling; empty: none
    bool lacks_memory_controller = false;      // Its kernel cannot limit a container's memory.
    bool short_of_memory = false;              // Little is available, whatever is reserved.
    Restriction tunnel_only = Restriction::Default;  // see rules/defaults/restrictions.h
    Restriction block_metadata = Restriction::Default;
    friend bool operator==(const NodeFacts&, const NodeFacts&) = default;
};

auto fields(Is<NodeFacts> auto& v) {
    return std::tie(v.name, v.zone, v.version, v.labels, v.capacity, v.runtime, v.draining,
                    v.addresses, v.privileged, v.binds, v.level, v.devices_came, v.routes,
                    v.availability, v.strict_permits, v.share_servers, v.architecture,
                    v.disk_warning, v.lacks_memory_controller, v.short_of_memory, v.tunnel_only,
                    v.block_metadata);
}

// New work prefers other nodes to such a node.
[[nodiscard]] inline bool is_running_short(const NodeFacts& facts) {
    return !facts.disk_warning.empty() || facts.short_of_memory;
}

[[nodiscard]] Bytes encode_facts(const NodeFacts& facts);
[[nodiscard]] Result<NodeFacts> decode_facts(ByteView bytes);

}  // namespace shoal::placement
