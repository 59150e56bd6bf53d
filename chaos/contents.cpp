// What a registry holds of values that are written again and again, and of those that are deleted.
#include "chaos/oracles.h"
#include "store/codec.h"

namespace shoal::chaos {
namespace {

// The body that wins, and the one it replaced.
constexpr std::size_t kBodiesMax = 2;

}  // namespace

void Oracles::check_contents(const Machine& m) {
    const auto& map = m.agent->store().map();
    for (const auto& [key, held] : map.all()) {
        std::size_t bodies = 0;
        for (const auto& [id, version] : held.versions) {
            if (!version.body.empty()) ++bodies;
            if (version.gen > store::kGenMax / 2) {
                fail("S35", m.facts.name + " took a version of " + key + " that none can follow");
            }
        }
        const bool is_deleted = map.find(key)->tombstone;
        if (bodies > (is_deleted ? 0 : kBodiesMax)) {
            fail("S33", m.facts.name + " keeps " + std::to_string(bodies) + " bodies of " + key +
                            (is_deleted ? ", which is deleted" : ""));
        }
    }
    for (const Row& row : m.disk.written()) {
        const auto there = store::read_version(row);
        if (!there || there->version.body.empty()) continue;
        const auto* winner = map.find(there->key);
        if (winner != nullptr && winner->tombstone) {
            fail("S33", m.facts.name + " has on disk what " + there->key + " was");
        }
    }
}

// Others may send more than there is room for; who is alone has nothing but what clients wrote.
void Oracles::check_room(const Machine& m) {
    const auto& store = m.agent->store();
    if (cluster_.machines().size() > 1 || store.bytes() <= store.bytes_max()) return;
    fail("S34", m.facts.name + " took " + std::to_string(store.bytes()) + " bytes where " +
                    std::to_string(store.bytes_max()) + " have room");
}

}  // namespace shoal::chaos
