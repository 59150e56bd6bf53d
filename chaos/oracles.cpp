#include "chaos/oracles.h"

#include "chaos/catalog.h"
#include "placement/model/room.h"
#include "placement/rules/implied.h"
#include "placement/rules/slots.h"

#include <algorithm>
#include <utility>

namespace shoal::chaos {

using placement::ContainerId;

void Oracles::fail(const std::string& invariant, std::string what) {
    if (!violation_) violation_ = Violation{invariant, std::move(what), cluster_.now()};
}

Oracles::PerProcess& Oracles::process(const Machine& m) {
    PerProcess& out = processes_[m.host];
    if (out.instance != m.instance) {
        out = PerProcess{.instance = m.instance, .questions = std::move(out.questions)};
    }
    return out;
}

Oracles::PerDisk& Oracles::disk_of(const Machine& m) {
    PerDisk& out = disks_[m.host];
    if (out.life != m.disk.lives()) out = PerDisk{.life = m.disk.lives()};
    return out;
}

// What a node was told: it may lie stopped, and not have heard it yet.
void Oracles::hear_of_trouble(const Machine& m, const agent::Input& input) {
    if (const auto* troubled = std::get_if<agent::RuntimeTroubled>(&input)) {
        process(m).troubled = !troubled->why.empty();
    }
    if (const auto* space = std::get_if<agent::DiskSpace>(&input)) {
        process(m).low = !space->low.empty();
    }
}

// After the effects of the step: what gathered behind a refused batch is asked for as soon as that
// is written, and is then the last.
void Oracles::hear_of_disk(const Machine& m, const agent::Input& input) {
    const auto* persisted = std::get_if<agent::Persisted>(&input);
    if (persisted == nullptr || persisted->token != process(m).own_words) return;
    std::erase_if(disk_of(m).unrecorded, [&](const auto& one) { return one.second == m.instance; });
}

void Oracles::stepped(Instant /*now*/, const Machine& m, const agent::Input& input,
                      const agent::Effects& effects) {
    hear_of_trouble(m, input);
    hear_of_ends(m, input);
    auto& said = said_[m.id];
    said = std::max(said, m.agent->membership().incarnation());
    if (std::exchange(network_changes_, cluster_.network().changes()) != network_changes_) {
        network_changed_ = cluster_.now();
    }
    check_incarnation(m);
    process(m).changed.clear();
    bool ledger_moved = false;
    for (const auto& one : effects) {
        // The member list decides who reaches whom, as the network does.
        if (std::holds_alternative<trust::ListChanged>(one)) {
            network_changed_ = process(m).list_changed = cluster_.now();
        }
        std::visit([&](const auto& e) { effect(m, e); }, one);
        ledger_moved = ledger_moved || std::holds_alternative<agent::Persist>(one);
    }
    hear_of_disk(m, input);
    check_takers(m, effects);
    process(m).awards.note(cluster_.now(), m.agent->placement().view(), effects);
    if (ledger_moved) {
        check_ledger(m);
        check_own_head(m);
        note_placed(m);
        disk_of(m).preemptions.note(m, !process(m).changed.empty());
    }
}

// S1: what a node promised never exceeds what it has, once the victims have ended.
void Oracles::check_ledger(const Machine& m) {
    const auto& ledger = m.agent->placement().ledger();
    const auto used = placement::reduced_by(ledger.used(), ledger.preempted());
    const auto capacity = ledger.capacity();
    if (used.cpu_milli > capacity.cpu_milli || used.memory_bytes > capacity.memory_bytes) {
        fail("S1", m.facts.name + " promised " + std::to_string(used.cpu_milli) + " of " +
                       std::to_string(capacity.cpu_milli) + " mCPU, " +
                       std::to_string(used.memory_bytes >> 20U) + " of " +
                       std::to_string(capacity.memory_bytes >> 20U) + " MiB");
    }
}

// S2: one (origin, boot, log_epoch, seq) names one content.
void Oracles::check_own_head(const Machine& m) {
    const auto& log = m.agent->store().own_log();
    if (log.empty()) return;
    const auto& head = log.head();
    const auto [known, fresh] =
        contents_.try_emplace({head.origin, head.boot, head.log_epoch, head.seq}, head.content);
    if (!fresh && known->second != head.content) {
        fail("S2", m.facts.name + " signed two contents as (" + std::to_string(head.log_epoch) +
                       ", " + std::to_string(head.seq) + ")");
    }
}

// S18: a node that can start nothing, or has no room, offers nothing.
void Oracles::check_offer(const Machine& m, const placement::Message& message) {
    if (!std::holds_alternative<placement::Bid>(message)) return;
    const auto& told = process(m);
    if (told.troubled) fail("S18", m.facts.name + " bids while its runtime is away");
    if (told.low) fail("S18", m.facts.name + " bids while its disk is nearly full");
    check_wellness(m);
}

void Oracles::effect(const Machine& m, const agent::Transmit& e) {
    if (const auto* market = std::get_if<placement::Message>(&e.message)) {
        check_offer(m, *market);
        const auto* request = std::get_if<placement::BidRequest>(market);
        if (request != nullptr) note_asked(m, e.to, *request);
    }
    if (const auto* gossip = std::get_if<membership::Message>(&e.message)) {
        const auto* request = std::get_if<membership::VoteRequest>(gossip);
        if (request != nullptr) process(m).questions[request->question] = m.instance;
    }
    // What is said of our own log and of acknowledgements is checked where it is received.
    const auto* message = std::get_if<store::Message>(&e.message);
    if (message == nullptr) return;
    const auto* ack = std::get_if<store::EntryAck>(message);
    if (ack == nullptr) return;
    // S15, at its root: an ack leaves only for what is on this disk.
    std::string row = ack->key;
    row.push_back('\0');
    for (unsigned shift = 64; shift > 0; shift -= 8) {
        row.push_back(static_cast<char>(static_cast<std::uint8_t>(ack->version >> (shift - 8))));
    }
    const auto* held = m.agent->store().map().held(ack->key);
    const bool newer = held != nullptr && !held->versions.contains(ack->version);
    if (!newer && !m.disk.holds(Table::Map, row)) {
        fail("S15", m.facts.name + " acknowledged " + ack->key + " before it was on disk");
    }
}

namespace {

// A node's own deletion does not count: it may have been on its way to the disk when the job came.
bool deletes_needed_file(const Machine& m, const agent::EntryChanged& e) {
    if (!e.winner.tombstone || e.winner.author == m.id) return false;
    const auto& jobs = m.agent->placement().view().jobs;
    return std::any_of(jobs.begin(), jobs.end(), [&](const auto& known) {
        if (!known.second.spec) return false;
        const auto keys = job::piece_keys(*known.second.spec);
        return std::find(keys.begin(), keys.end(), e.key) != keys.end();
    });
}

// Some job wants to find it, and not to have it made.
bool is_external(const placement::View& view, const job::VolumeId& id) {
    const auto users = view.users.find(id.name);
    if (users == view.users.end()) return false;
    return std::any_of(users->second.begin(), users->second.end(), [&](const auto& job) {
        const auto* spec = view.spec(job);
        if (spec == nullptr) return false;
        const auto& mounts = spec->container.mounts;
        return std::any_of(mounts.begin(), mounts.end(), [&](const job::Mount& mount) {
            return mount.external && mount.source == id.name;
        });
    });
}

}  // namespace

// S19: a node takes on no volume that it knows another holds, and makes none that has to be there
// already; a directory of its own it may tell of.
void Oracles::effect(const Machine& m, const agent::Persist& e) {
    auto& taken = disk_of(m).volumes;
    for (const Row& row : e.batch) {
        // Only the head of this node's own log is waited for.
        if (row.table == Table::Heads && e.sync) process(m).own_words = e.token;
        const auto id = placement::parse_volume_key(row.key);
        if (row.table != Table::Ledger || !id || !row.value) continue;
        if (!taken.insert(row.key).second || m.volumes.contains(*id)) continue;
        if (m.disk.holds(Table::Ledger, row.key)) continue;
        const auto& view = m.agent->placement().view();
        if (is_external(view, *id)) {
            fail("S19", m.facts.name + " makes volume " + to_string(*id) + ", which is external");
        }
        const auto found = view.volumes.find(*id);
        if (found == view.volumes.end()) continue;
        for (const auto& [node, record] : found->second) {
            if (node == m.id) continue;
            const auto* spec = record.job.empty() ? nullptr : view.spec(record.job);
            if (spec != nullptr && placement::may_leave_behind(view, *spec, node, *id, true))
                continue;
            fail("S19", m.facts.name + " takes volume " + to_string(*id) + ", which " +
                            to_short(node) + " holds");
        }
    }
}

// S8 at its root: whoever was born later outranks its former self, while it has the same disk.
void Oracles::check_incarnation(const Machine& m) {
    const auto& membership = m.agent->membership();
    if (!membership.started()) return;
    PerDisk& disk = disk_of(m);
    if (disk.instance != m.instance) {
        if (membership.incarnation() <= disk.incarnation) {
            fail("S8", m.facts.name + " came back with incarnation " +
                           std::to_string(membership.incarnation()) + " after " +
                           std::to_string(disk.incarnation));
        }
        disk.instance = m.instance;
    }
    disk.incarnation = membership.incarnation();
}

// S8: no node's incarnation goes back in anybody's view.
void Oracles::effect(const Machine& m, const agent::MemberChanged& e) {
    auto& last = process(m).incarnations[e.node];
    if (e.incarnation < last) {
        fail("S8", m.facts.name + " went from incarnation " + std::to_string(last) + " to " +
                       std::to_string(e.incarnation) + " of " + to_short(e.node));
    }
    last = e.incarnation;
    check_verdict(m, e);
    if (e.after != Standing::Dead && e.after != Standing::Left) return;
    const auto& view = m.agent->placement().view();
    for (const auto& [slot, claims] : view.claims) {
        const auto at = claims.lower_bound({e.node, 0});
        if (at == claims.end() || at->first.first != e.node) continue;
        const auto wrong = wrong_answer(view, slot.job);
        if (!wrong.empty()) fail("S42", m.facts.name + " " + wrong);
    }
}

// A disk put back to an old copy makes an older word the true one, also where its node has written
// on since and outrun what others hold.
bool Oracles::was_rolled_back(const NodeId& node) const {
    const auto& all = cluster_.machines();
    return std::any_of(all.begin(), all.end(),
                       [&](const auto& m) { return m->id == node && m->disk.lives() > 0; });
}

// S4, facts: what was read never gets older.
void Oracles::effect(const Machine& m, const agent::FactChanged& e) {
    if (e.origin == m.id) check_health(m, e);
    const auto* log = m.agent->store().log(e.origin);
    if (log == nullptr) return;  // Given up with all that was in it; what comes next is above.
    const std::uint64_t epoch = log->head().log_epoch;
    auto& last = process(m).facts[{e.origin, e.key}];
    const auto fresh = std::make_pair(epoch, e.seq);
    if (fresh < last && !was_rolled_back(e.origin)) {
        const auto shown = [](const auto& version) {
            return std::to_string(version.first) + ":" + std::to_string(version.second);
        };
        fail("S4", m.facts.name + " reads " + e.key + " of " + to_short(e.origin) + " as of " +
                       shown(fresh) + " after " + shown(last));
    }
    last = fresh;
    const auto claim = placement::parse_claim_key(e.key);
    if (!claim) return;
    const auto wrong = wrong_answer(m.agent->placement().view(), claim->slot.job);
    if (!wrong.empty()) fail("S42", m.facts.name + " " + wrong);
}

// S4, map: neither does the winner of a key.
void Oracles::effect(const Machine& m, const agent::EntryChanged& e) {
    auto& last = process(m).entries[e.key];
    if (last.gen != 0 && store::precedence(e.winner, last) < 0) {
        fail("S4", m.facts.name + " reads " + e.key + " in an older version than before");
    }
    if (!last.body.empty() && deletes_needed_file(m, e)) {
        fail("S50", m.facts.name + " gives up " + e.key + ", which one of its jobs needs");
    }
    last = e.winner;
    process(m).changed.insert(e.key);
    // S39: who removes a job because it has ended runs no replica that nobody has seen end.
    // A disk that was put back to an old copy makes what has ended run again.
    if (!e.winner.tombstone || e.winner.author != m.id || was_rolled_back(m.id)) return;
    const bool by_a_client =
        e.winner.submission.low != e.winner.gen - 1;  // see write_of in routing.cpp
    if (by_a_client) return;
    for (const auto& [id, promise] : m.agent->placement().ledger().all()) {
        if (job::key_of(id.slot.job) != e.key || promise.spec.remove_after_ms == 0) continue;
        if (!m.containers.contains(id) || process(m).ended.contains(id)) continue;
        const auto& claims = m.agent->placement().view().claims_at(id.slot);
        const bool ended = std::any_of(claims.begin(), claims.end(), [&](const auto& claim) {
            return claim.second.state == placement::ClaimState::Complete ||
                   claim.second.state == placement::ClaimState::Failed;
        });
        const auto own = claims.find({m.agent->self(), id.epoch});
        // One that makes room for another is told to stop, and may take its time.
        if (ended || own == claims.end() || !is_live(own->second.state)) continue;
        fail("S39", m.facts.name + " removes " + id.slot.job + " for having ended, and runs it");
    }
}

// S3: a replica's position never goes back within one boot.
void Oracles::check_positions(const Machine& m) {
    auto& seen = process(m).positions;
    for (const auto& [origin, log] : m.agent->store().logs()) {
        const auto& head = log.head();
        const Position now{head.log_epoch, head.seq, head.floor};
        Position& last = seen[origin];
        if (std::make_pair(std::get<0>(now), std::get<1>(now)) <
            std::make_pair(std::get<0>(last), std::get<1>(last))) {
            fail("S3", m.facts.name + " went back in the log of " + to_short(origin));
        }
        last = now;
        // S5: equal heads, equal content.
        const auto known = contents_.find({origin, head.boot, head.log_epoch, head.seq});
        if (known != contents_.end() && known->second != head.content) {
            fail("S5", m.facts.name + " holds another content of " + to_short(origin));
        }
    }
}

std::uint32_t Oracles::disks_lost() const {
    std::uint32_t out = disks_lost_;
    for (const auto& m : cluster_.machines()) {
        if (m->left) ++out;
    }
    return out;
}

void Oracles::check_cluster() {
    for (const auto& m : cluster_.machines()) {
        if (!m->runs()) continue;
        check_positions(*m);
        check_room(*m);
    }
}

}  // namespace shoal::chaos
