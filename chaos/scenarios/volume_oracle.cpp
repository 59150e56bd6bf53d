#include "chaos/scenarios/volume_oracle.h"

#include <algorithm>
#include <iterator>
#include <utility>

namespace shoal::chaos {
namespace {

void subtract_writes(Writes& writes, const Directories& directories, const job::VolumeId& id) {
    const auto found = directories.find(id);
    if (found == directories.end()) return;
    Writes rest;
    std::set_difference(writes.begin(), writes.end(), found->second.begin(), found->second.end(),
                        std::back_inserter(rest));
    writes = std::move(rest);
}

}  // namespace

void VolumeOracle::write(const Machine& m, const Container& container) {
    Directories& volumes = files(m.host).volumes;
    ++last_write_;
    for (const job::VolumeId& id : container.volumes) {
        Writes& writes = volumes[id];
        if (writes.empty() && !may_start_empty_) check_empty_start(m, id);
        auto& origins = origins_[id];
        const std::uint32_t latest = origins.empty() ? 0 : origins.back().number;
        origins.push_back({last_write_, m.host, cluster_.now()});
        const bool continues = latest == (writes.empty() ? 0 : writes.back());
        if (!continues && divergence_ != nullptr) {
            oracles_.fail(divergence_, m.facts.name + " writes to " + to_string(id) +
                                           ", which lacks an earlier write");
        }
        writes.push_back(last_write_);
    }
    const bool has_data =
        std::count(container.volumes.begin(), container.volumes.end(), kDataVolume) != 0;
    if (has_data && volumes[kDataVolume] != volumes[kLogVolume]) {
        oracles_.fail("D1", m.facts.name + " runs a replica on volumes of different instants");
    }
}

std::span<const WriteOrigin> VolumeOracle::origins(const job::VolumeId& id) const {
    const auto found = origins_.find(id);
    return found == origins_.end() ? std::span<const WriteOrigin>{} : found->second;
}

// D5. A user who forgets a node also gives up what only that node has.
void VolumeOracle::check_empty_start(const Machine& m, const job::VolumeId& id) {
    for (const auto& other : cluster_.machines()) {
        for (const auto& [number, copy] : files(other->host).copies) {
            const auto found = copy.directories.find(id);
            if (!copy.complete || found == copy.directories.end()) continue;
            if (unexcused(id, found->second).empty()) continue;
            oracles_.fail("D5", m.facts.name + " starts with an empty " + to_string(id) +
                                    ", of which " + other->facts.name + " has a copy");
        }
    }
}

void VolumeOracle::check_survives(const Machine& m, const Directories& destroyed) {
    for (auto [id, writes] : destroyed) {
        for (const auto& [host, other] : files_) {
            subtract_writes(writes, other.volumes, id);
            for (const auto& [number, copy] : other.copies) {
                if (copy.complete) subtract_writes(writes, copy.directories, id);
            }
        }
        if (unexcused(id, writes).empty()) continue;
        oracles_.fail("D2",
                      m.facts.name + " destroys the last copy of a write to " + to_string(id));
    }
}

Writes VolumeOracle::unexcused(const job::VolumeId& id, Writes writes) {
    const auto& excused = excused_[id];
    std::erase_if(writes, [&](std::uint32_t write) { return excused.contains(write); });
    return writes;
}

void VolumeOracle::excuse(const Directories& directories) {
    for (const auto& [id, writes] : directories) {
        excused_[id].insert(writes.begin(), writes.end());
    }
}

void VolumeOracle::excuse_all(Host host) {
    excuse(files(host).volumes);
    for (const auto& [id, copy] : files(host).copies) {
        excuse(copy.directories);
        excuse(copy.staged);
    }
}

}  // namespace shoal::chaos
