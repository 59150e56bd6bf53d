#include "store/sketch.h"

#include "node/base/hash.h"
#include "node/base/mutant.h"

#include <algorithm>
#include <array>
#include <map>

namespace shoal::store {
namespace {

constexpr std::size_t kParts = 3;

std::uint64_t checksum_of(const SketchCell& cell) {
    return mix(mix(mix(cell.name + 1) + cell.epoch) + cell.version) | 1U;
}

SketchCell with_checksum(SketchCell cell) {
    cell.checksum = checksum_of(cell);
    return cell;
}

SketchCell cell_of(const LogPosition& log) {
    return with_checksum({mix(log.origin.high) ^ log.origin.low, log.log_epoch, log.seq});
}

SketchCell cell_of(const MapPosition& key) {
    return with_checksum({key.key, 0, key.version});
}

// Adds an item, or removes it. It has one cell in each third of the sketch, which changes with the
// round, so that a failure does not repeat itself.
std::array<std::size_t, kParts> toggle(Sketch& sketch, SketchCell item) {
    const std::size_t part_size = sketch.cells.size() / kParts;
    std::array<std::size_t, kParts> places{};
    for (std::size_t part = 0; part < kParts; ++part) {
        places.at(part) =
            part * part_size + mix(item.checksum + sketch.round * kParts + part) % part_size;
        SketchCell& cell = sketch.cells[places.at(part)];
        cell = {cell.name ^ item.name, cell.epoch ^ item.epoch, cell.version ^ item.version,
                cell.checksum ^ item.checksum};
    }
    return places;
}

void toggle_all(Sketch& sketch, const VectorDigest& digest) {
    for (const LogPosition& log : digest.logs) {
        toggle(sketch, cell_of(log));
    }
    for (const MapPosition& key : digest.map) {
        toggle(sketch, cell_of(key));
    }
}

using Difference = std::multimap<std::uint64_t, SketchCell>;  // by name

// Removes the items that can be read. An honest sketch has at most one for each cell.
Difference peel(Sketch& sketch) {
    Difference out;
    std::vector<std::size_t> unchecked(sketch.cells.size());
    for (std::size_t i = 0; i < unchecked.size(); ++i) {
        unchecked[i] = i;
    }
    while (!unchecked.empty() && out.size() < sketch.cells.size()) {
        const SketchCell item = sketch.cells[unchecked.back()];
        unchecked.pop_back();
        if (item.checksum != checksum_of(item)) continue;
        out.emplace(item.name, item);
        const auto places = toggle(sketch, item);
        unchecked.insert(unchecked.end(), places.begin(), places.end());
    }
    return out;
}

// What the sender has in the place of one of our items; nothing if it lacks that log or key.
std::optional<SketchCell> counterpart(const SketchCell& ours, const Difference& difference) {
    const auto [first, last] = difference.equal_range(ours.name);
    if (first == last) return ours;
    const auto other =
        std::find_if(first, last, [&](const auto& one) { return one.second != ours; });
    return other == last ? std::nullopt : std::optional{other->second};
}

}  // namespace

Sketch make_sketch(const VectorDigest& digest, std::size_t cells) {
    Sketch out{.round = digest.round, .answer = digest.answer};
    out.cells.resize(std::max<std::size_t>(1, (cells + kParts - 1) / kParts) * kParts);
    toggle_all(out, digest);
    return out;
}

std::optional<VectorDigest> read_sketch(Sketch sketch, const VectorDigest& ours) {
    if (sketch.cells.size() < kParts) return std::nullopt;
    toggle_all(sketch, ours);
    const Difference difference = peel(sketch);
    const bool is_complete =
        std::all_of(sketch.cells.begin(), sketch.cells.end(),
                    [](const SketchCell& cell) { return cell == SketchCell{}; });
    if (!is_complete && !SHOAL_MUTANT(TrustPartialSketch)) return std::nullopt;
    VectorDigest out{.round = sketch.round, .answer = sketch.answer};
    for (const LogPosition& log : ours.logs) {
        if (const auto theirs = counterpart(cell_of(log), difference))
            out.logs.push_back({log.origin, theirs->epoch, theirs->version});
    }
    for (const MapPosition& key : ours.map) {
        if (const auto theirs = counterpart(cell_of(key), difference))
            out.map.push_back({key.key, theirs->version});
    }
    return out;
}

}  // namespace shoal::store
