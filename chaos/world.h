// One simulated machine: its agent process, its disk, its containers, its clocks.
#pragma once

#include "chaos/disk.h"
#include "chaos/network.h"
#include "chaos/sim_signer.h"
#include "node/agent/agent.h"

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace shoal::chaos {

enum class Power : std::uint8_t {
    On,         // the agent runs
    AgentDown,  // the host is up and refuses connections; containers run
    HostDown,   // nothing answers, nothing runs
};

inline constexpr const char* kReadinessTest = "ready";

struct Container {
    job::Resources need{};
    std::string image{};
    std::vector<job::VolumeId> volumes{};
    job::HealthCheck check{};  // resolved
    bool sick = false;         // its check fails from now on
    bool unready = false;      // its check kReadinessTest fails
    Instant up_at{};           // its check fails before
    bool passed = false;       // its check has, since it started
    bool deaf = false;         // ends when it is killed, not when it is asked to
    std::vector<job::PortWish> ports{};
    std::vector<job::File> files{};   // what is in the container now
    std::vector<job::File> loaded{};  // what its program read at its start or at the last signal
};

// Whether the check of a reload fails for these files: one of them says "invalid in slot N".
[[nodiscard]] bool rejects(const std::vector<job::File>& files, const placement::SlotId& slot);

struct Machine {
    explicit Machine(Host number) : host(number), signer(number) {
        id = signer.id_of(signer.public_key());
    }

    Host host = 0;
    SimSigner signer;
    NodeId id{};
    Endpoint endpoint{};
    placement::NodeFacts facts{};

    Power power = Power::HostDown;
    bool paused = false;
    bool stalled = false;  // if paused: only the agent is, and its host accepts connections
    bool leaving = false;  // was told to leave, and is not back
    bool left = false;
    bool lost = false;           // never comes back
    std::uint64_t instance = 0;  // counts process starts; what was meant for an earlier one is lost
    std::uint64_t boot = 0;
    Instant steady_since{};  // the process was last started or woken
    std::unique_ptr<agent::Agent> agent{};
    Instant armed_for = kNever;
    std::deque<agent::Input> backlog{};  // while paused
    // Counts the changes of members and registrations that its agent has reported.
    std::uint64_t catalog_changes = 0;

    std::string
        runtime_trouble{};   // why the runtime starts, stops and lists nothing; empty: it does
    std::string low_disk{};  // which disk is nearly full
    Disk disk{};
    Instant synced_until{};  // when the last batch asked for is durable
    std::map<placement::ContainerId, Container> containers{};  // running now
    // Ended while no agent looked, and with which status: the next is told, once.
    std::map<placement::ContainerId, std::int32_t> ended{};
    std::set<job::VolumeId> volumes{};  // directories; they outlive all else
    std::map<job::VolumeId, placement::VolumeRecord> volume_records{};  // beside the directories
    // In scenarios with contents: examines these volumes, and returns false if a start has to wait.
    std::function<bool(const std::vector<job::VolumeId>&)> are_volumes_ready{};
    placement::HostDevices devices{};
    // A runtime does what it is asked about one container in the order it was asked.
    std::map<placement::ContainerId, Instant> runtime_busy_until{};
    std::int64_t wall_skew_ms = 0;
    // Hosts we have an open connection to.
    std::set<Host> connected{};
    std::map<Host, Instant> last_arrival{};  // streams keep order

    [[nodiscard]] bool runs() const { return power == Power::On && agent != nullptr; }
};

// Whether the handshake of a stream between two running agents passes their member lists.
[[nodiscard]] inline bool trust_each_other(const Machine& one, const Machine& other) {
    return one.agent->trust().trusts(other.id) && other.agent->trust().trusts(one.id);
}

}  // namespace shoal::chaos
