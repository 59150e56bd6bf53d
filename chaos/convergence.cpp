// L2 and L5: the stores of all nodes become equal, and so do each store and its disk.
#include "chaos/oracles.h"
#include "node/job/stored_files.h"

#include <algorithm>
#include <set>
#include <utility>

namespace shoal::chaos {
namespace {

std::string position(const store::OriginLog* log) {
    if (log == nullptr || log->empty()) return "nothing";
    return "(" + std::to_string(log->head().log_epoch) + ", " + std::to_string(log->head().seq) +
           ")";
}

// The first log the two stand differently in.
std::string difference(const Cluster& cluster, const store::Store& a, const store::Store& b) {
    for (const auto& m : cluster.machines()) {
        const std::string one = position(a.log(m->id));
        const std::string other = position(b.log(m->id));
        if (one != other) {
            return (": of " + m->facts.name).append(" ").append(one).append(" and ").append(other);
        }
    }
    return "";
}

// The pieces of files that only replicas of a replaced template need. The other nodes keep deleting
// them and the replica's node keeps restoring them, which happens every 2 s in the simulator.
std::set<std::string> disputed_pieces(const Cluster& cluster) {
    std::set<std::string> out;
    for (const auto& m : cluster.machines()) {
        if (!m->runs()) continue;
        const auto& placement = m->agent->placement();
        for (const auto& [id, promise] : placement.ledger().all()) {
            const auto* wish = placement.view().wish(promise.slot.job);
            const auto current =
                wish == nullptr ? std::vector<std::string>{} : job::piece_keys(*wish);
            for (const auto& key : job::piece_keys(promise.spec)) {
                if (std::count(current.begin(), current.end(), key) == 0) out.insert(key);
            }
        }
    }
    return out;
}

// The first key, other than a disputed piece, of which the two stores have different versions.
std::optional<std::string> differing_key(const Cluster& cluster, const store::Store& a,
                                         const store::Store& b) {
    if (a.map_fingerprint() == b.map_fingerprint()) return std::nullopt;
    const auto disputed = disputed_pieces(cluster);
    for (const auto& [one, other] : {std::pair{&a, &b}, std::pair{&b, &a}}) {
        for (const auto& [key, held] : one->map().all()) {
            const auto* same = other->map().held(key);
            if ((same == nullptr || same->hash != held.hash) && !disputed.contains(key)) return key;
        }
    }
    return disputed.empty() ? std::optional<std::string>{"only their fingerprints"} : std::nullopt;
}

}  // namespace

std::optional<std::string> Oracles::l2_stores_are_equal() const {
    const Machine* first = nullptr;
    for (const auto& m : cluster_.machines()) {
        if (!m->runs()) continue;
        if (first == nullptr) first = m.get();
        const auto& a = first->agent->store();
        const auto& b = m->agent->store();
        if (a.logs_fingerprint() != b.logs_fingerprint()) {
            return first->facts.name + " and " + m->facts.name + " hold different logs" +
                   difference(cluster_, a, b);
        }
        if (const auto key = differing_key(cluster_, a, b)) {
            return first->facts.name + " and " + m->facts.name + " hold different maps: " + *key;
        }
        for (const auto& [origin, log] : b.logs()) {
            if (m->agent->membership().find(origin)) continue;
            return m->facts.name + " holds the log of " + to_short(origin) +
                   " and does not know who that is";
        }
    }
    return std::nullopt;
}

// L5: whoever is started anew holds all it showed before: no disk lacks what it had room for.
std::optional<std::string> Oracles::l5_disks_hold_what_is_shown() const {
    const auto behind = [](const store::OriginLog* one, const store::OriginLog& other) {
        return one == nullptr || std::tie(one->head().log_epoch, one->head().seq) <
                                     std::tie(other.head().log_epoch, other.head().seq);
    };
    for (const auto& m : cluster_.machines()) {
        if (!m->runs()) continue;
        const auto& shown = m->agent->store();
        const store::Store reborn{m->id, {}, Random{1}, m->signer, m->disk.written()};
        if (reborn.map_fingerprint() != shown.map_fingerprint()) {
            return m->facts.name + " has another map on its disk than it shows";
        }
        bool lacks_logs = behind(&reborn.own_log(), shown.own_log());
        for (const auto& [origin, log] : shown.logs()) {
            lacks_logs = lacks_logs || behind(reborn.log(origin), log);
        }
        if (lacks_logs) {
            return m->facts.name + " shows logs its disk lacks" +
                   difference(cluster_, shown, reborn);
        }
    }
    return std::nullopt;
}

}  // namespace shoal::chaos
