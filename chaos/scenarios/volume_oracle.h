// The contents of all simulated volumes and copies, and the invariants D1, D2, D3 and D5. These
// judge what directories hold, and use none of the rules of placement/copies.
#pragma once

#include "chaos/oracles.h"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <vector>

namespace shoal::chaos {

using Writes = std::vector<std::uint32_t>;  // the contents of a directory, in ascending order
using Directories = std::map<job::VolumeId, Writes>;

// Every replica mounts both of these volumes or neither, so they are equal at every instant.
inline const job::VolumeId kDataVolume{"data", 0};
inline const job::VolumeId kLogVolume{"log", 0};
inline const job::VolumeId kExtraVolume{"extra", 0};

struct CopyFiles {
    Directories directories{};
    Directories staged{};  // what is left to apply of a round that has arrived completely
    bool complete = false;
    bool linked = false;  // it has a link to a host directory
};

struct HostFiles {
    Directories volumes{};
    std::map<placement::CopyId, CopyFiles> copies{};
    std::uint64_t fingerprint = 1;  // of all directories; another disk has another one
};

struct WriteOrigin {
    std::uint32_t number = 0;
    Host host = 0;
    Instant at{};
};

class VolumeOracle {
public:
    VolumeOracle(Cluster& cluster, Oracles& oracles) : cluster_(cluster), oracles_(oracles) {}

    [[nodiscard]] HostFiles& files(Host host) { return files_[host]; }

    [[nodiscard]] std::uint32_t last_write() const { return last_write_; }

    // All writes that were ever made to the volume, in ascending order.
    [[nodiscard]] std::span<const WriteOrigin> origins(const job::VolumeId& id) const;

    // The invariant that a write violates if its volume lacks an earlier write. It is null while
    // the scenario allows takeovers.
    void forbid_divergence(const char* invariant) { divergence_ = invariant; }

    // A user has accepted the loss of the volumes. Their copies must still survive.
    void allow_empty_start() { may_start_empty_ = true; }

    void write(const Machine& m, const Container& container);
    // D2: these directories were deleted or overwritten on that machine.
    void check_survives(const Machine& m, const Directories& destroyed);
    // A user has given these writes up, or a disk that held them is lost.
    void excuse(const Directories& directories);
    void excuse_all(Host host);

private:
    void check_empty_start(const Machine& m, const job::VolumeId& id);
    [[nodiscard]] Writes unexcused(const job::VolumeId& id, Writes writes);

    Cluster& cluster_;
    Oracles& oracles_;
    std::map<Host, HostFiles> files_;
    std::map<job::VolumeId, std::set<std::uint32_t>> excused_;
    std::map<job::VolumeId, std::vector<WriteOrigin>> origins_;
    std::uint32_t last_write_ = 0;
    bool may_start_empty_ = false;
    const char* divergence_ = "D3";
};

}  // namespace shoal::chaos
