// What must come true once nothing goes wrong any more.
#include "chaos/oracles.h"
#include "chaos/ports.h"
#include "node/agent/grave.h"
#include "placement/rules/slots.h"
#include "placement/rules/waiting.h"

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

namespace shoal::chaos {

using placement::ClaimState;

namespace {

// What it comes after is there, and so on: jobs never wait in a circle here.
bool may_run(const placement::View& view, const job::Spec& spec) {
    return std::all_of(spec.after.begin(), spec.after.end(), [&](const job::After& after) {
        const auto* other = view.spec(after.job);
        return other == nullptr ? !after.required : may_run(view, *other);
    });
}

bool is_wanted(const placement::View& view, const job::Spec& spec, std::uint32_t index) {
    const auto all = placement::wanted_slots(view, spec);
    return std::any_of(all.begin(), all.end(),
                       [&](const placement::WantedSlot& slot) { return slot.index == index; });
}

bool is_up_to_date(const placement::View& view, const placement::SlotId& slot) {
    const auto claims = view.claims_of(slot);
    return std::none_of(claims.begin(), claims.end(), [&](const placement::Held& held) {
        return view.is_present(held.node) && is_live(held.claim.state) &&
               view.is_outdated(held.claim);
    });
}

// A release that has failed, here because a replica fell ill, keeps the replicas that it has.
bool has_failed_release(const placement::View& view, const std::string& job) {
    return view.release(job).phase == placement::ReleasePhase::Failed;
}

// How a replica has ended stays published while its job's release is not proven.
bool is_record_of_release(const placement::View& view, const placement::Claim& claim) {
    const bool has_ended = claim.state == ClaimState::Failed || claim.state == ClaimState::Complete;
    return has_ended && (view.is_fallback(claim) || has_failed_release(view, claim.slot.job));
}

// It ran to its end; by whose word does not matter.
bool is_done(const placement::View& view, const placement::SlotId& slot) {
    const auto* spec = view.spec(slot.job);
    const auto claims = view.claims_of(slot);
    return spec != nullptr && std::any_of(claims.begin(), claims.end(), [&](const auto& held) {
               const bool has_completed_before = has_failed_release(view, slot.job) &&
                                                 view.is_fallback(held.claim) &&
                                                 held.claim.state == ClaimState::Complete;
               return has_completed_before || placement::is_over(held.claim, *spec);
           });
}

// Whether replicas of the job go where it wants them, once it wants them elsewhere.
bool may_move(const placement::View& view, const job::Spec* spec) {
    return spec != nullptr && !spec->global && spec->container.mounts.empty() &&
           !placement::runs_once(view, *spec);
}

bool runs_anywhere(const Cluster& cluster, const placement::SlotId& slot) {
    return std::any_of(cluster.machines().begin(), cluster.machines().end(), [&](const auto& m) {
        const auto found = m->containers.lower_bound({slot, 0});
        return found != m->containers.end() && found->first.slot == slot;
    });
}

// Whether one more replica fits beside the containers that really run. The ledger is not asked, so
// that a promise which was never released does not excuse an empty slot.
bool has_room(const Machine& m, const job::Spec& spec) {
    job::Resources sum = placement::reserved(spec);
    for (const auto& [id, container] : m.containers) {
        sum.cpu_milli += container.need.cpu_milli;
        sum.memory_bytes += container.need.memory_bytes;
    }
    return sum.cpu_milli <= m.facts.capacity.cpu_milli &&
           sum.memory_bytes <= m.facts.capacity.memory_bytes;
}

}  // namespace

// L1: everybody sees exactly who is there.
std::optional<std::string> Oracles::l1_views_are_true() const {
    for (const auto& m : cluster_.machines()) {
        if (!m->runs()) continue;
        for (const auto& other : cluster_.machines()) {
            const auto seen = m->agent->membership().find(other->id);
            const bool right = other->runs() ? seen && seen->standing == Standing::Alive
                                             : !seen || !present(seen->standing);
            if (!right) {
                return m->facts.name + " sees " + other->facts.name + " as " +
                       (seen ? std::string{to_string(seen->standing)} : std::string{"unknown"});
            }
        }
    }
    return std::nullopt;
}

// L2: everybody holds the same, and knows whose it is.
// A slot with a volume whose holder is away, leaving or full has to wait: whatever else would be
// empty. So has a job that comes after such a one.
bool Oracles::waits_rightly(const placement::SlotId& slot, const job::Spec& spec) const {
    const Machine* any = nullptr;
    for (const auto& m : cluster_.machines()) {
        if (m->runs()) any = m.get();
    }
    if (any == nullptr) return false;
    const auto& view = any->agent->placement().view();
    // The first may run on under an agent that is away, and must not run twice.
    for (const auto& held : view.claims_of(slot)) {
        const auto peer = view.peers.find(held.node);
        if (peer != view.peers.end() && is_live(held.claim.state) &&
            placement::may_run_unseen(view, peer->second.standing, spec)) {
            return true;
        }
    }
    // A node that has started since may have forgotten that the job had begun, and let it wait
    // again.
    const auto& all = cluster_.machines();
    const bool waits = std::any_of(all.begin(), all.end(), [&](const auto& m) {
        return m->runs() && placement::waits_for(m->agent->placement().view(), spec);
    });
    if (waits) {
        for (const auto& after : spec.after) {
            const auto* other = view.spec(after.job);
            if (other == nullptr) continue;
            for (const auto& needed : placement::wanted_slots(view, *other)) {
                const placement::SlotId first{after.job, needed.index};
                // An update has the time of L6, after which this invariant is checked again.
                if (waits_rightly(first, *other) || !is_up_to_date(view, first)) return true;
                if (!runs_anywhere(cluster_, first) && !has_place_for(*other)) return true;
            }
        }
    }
    for (const auto& m : cluster_.machines()) {
        if (!spec.global || !m->runs() || placement::slot_of(m->id) != slot.index) continue;
        if (!m->agent->placement().ledger().lacking(placement::reserved(spec), {}, 1).empty()) {
            return true;  // Its node is full, and no other will do.
        }
    }
    for (const auto& mount : spec.container.mounts) {
        // Its folder is gone with its node, and nobody has given it another one.
        if (mount.external && !view.holder({mount.source, 0})) return true;
    }
    std::set<NodeId> holders;
    for (const auto& id : job::volumes_of(spec.container.mounts, slot.index)) {
        const auto holder = view.holder(id);
        if (holder) holders.insert(*holder);
        // Each side of a cut may have made one of them: nobody but a person brings them together.
        if (holders.size() > 1) return true;
        if (!holder) continue;
        const auto m = std::find_if(all.begin(), all.end(),
                                    [&](const auto& one) { return one->id == *holder; });
        // Who left and joined again is another node, and may have been lost as that.
        if (m == all.end() || !(*m)->runs() || (*m)->leaving) return true;
        const auto& ledger = (*m)->agent->placement().ledger();
        if (!ledger.lacking(placement::reserved(spec), {}, 1).empty()) return true;
    }
    return false;
}

// Some node may have one more of it.
bool Oracles::has_place_for(const job::Spec& spec) const {
    const auto& all = cluster_.machines();
    return std::any_of(all.begin(), all.end(), [&](const auto& m) {
        if (!m->runs() || m->leaving || !placement::is_meant(spec, m->facts)) return false;
        if (!has_room(*m, spec)) return false;
        const bool reaches = job::needs_privilege(spec.container.process);
        if (reaches && !m->agent->placement().view().permits.cover(spec, m->id)) return false;
        if (!placement::lacking(m->devices, spec.container.process.devices).empty()) return false;
        const auto rival = rival_for_ports(*m, {{spec.name, 0}, 0}, spec.container);
        if (rival && rival->slot.job != spec.name) return false;
        const auto here = std::count_if(
            m->containers.begin(), m->containers.end(),
            [&](const auto& container) { return container.first.slot.job == spec.name; });
        return spec.per_node_max == 0 || here < static_cast<std::ptrdiff_t>(spec.per_node_max);
    });
}

// True if the slot is rightly empty: its job waits, or there is no place for it.
bool Oracles::stays_empty_rightly(const placement::SlotId& slot, const job::Spec& spec) const {
    return waits_rightly(slot, spec) || !has_place_for(spec);
}

// L3: every job has each of its slots running exactly once, by what really runs; what nobody wants
// runs nowhere.
std::optional<std::string> Oracles::l3_jobs_are_whole() const {
    const Machine* any = nullptr;
    std::map<placement::SlotId, std::uint32_t> running;
    for (const auto& m : cluster_.machines()) {
        if (m->runs()) any = m.get();
        for (const auto& [id, container] : m->containers) {
            ++running[id.slot];
        }
    }
    if (any == nullptr) return std::nullopt;
    const auto& view = any->agent->placement().view();
    for (const auto& [slot, count] : running) {
        const auto* spec = view.spec(slot.job);
        if (spec == nullptr || !is_wanted(view, *spec, slot.index)) {
            return to_string(slot) + " runs and nobody wants it";
        }
        // Beside what it replaces, the new one proves itself.
        if (count > 1 && is_up_to_date(view, slot))
            return to_string(slot) + " runs " + std::to_string(count) + " times";
    }
    for (const auto& [name, job] : view.jobs) {
        if (!job.spec || job.spec->container.image == "crash" || !may_run(view, *job.spec)) {
            continue;
        }
        for (const auto& [index, node] : placement::wanted_slots(view, *job.spec)) {
            const placement::SlotId slot{name, index};
            if (running.contains(slot) || is_done(view, slot)) continue;
            if (stays_empty_rightly(slot, *job.spec)) continue;
            return placement::shown(view, *job.spec, index) +
                   " does not run: " + any->agent->placement().sentence(name);
        }
    }
    return std::nullopt;
}

// L4: nobody speaks of a slot that runs as anything but healthy, and nobody drains. How the last
// replica failed is told for as long as there is no place for another.
std::optional<std::string> Oracles::l4_nothing_waits() const {
    for (const auto& m : cluster_.machines()) {
        if (!m->runs()) continue;
        const auto& placement = m->agent->placement();
        if (!placement.settled()) return m->facts.name + " has not settled";
        const auto& view = placement.view();
        for (const auto& [slot, claims] : view.claims) {
            const auto* spec = view.spec(slot.job);
            const bool crashes = spec != nullptr && spec->container.image == "crash";
            for (const auto& [owner, claim] : claims) {
                if (!view.is_present(owner.first) || is_record_of_release(view, claim)) continue;
                if (claim.state == ClaimState::Failed && spec != nullptr &&
                    stays_empty_rightly(slot, *spec)) {
                    continue;
                }
                if (!crashes && claim.state != ClaimState::Healthy && !is_done(view, slot)) {
                    return m->facts.name + " sees " + to_string(slot) + " as " +
                           std::string{to_string(claim.state)};
                }
            }
        }
    }
    return std::nullopt;
}

// L8: and no job is left that was to go after its end. While a member is lost and not forgotten,
// such a job stays, because it may have been changed there (S71).
std::optional<std::string> Oracles::l8_ended_jobs_are_gone() const {
    for (const auto& m : cluster_.machines()) {
        if (!m->runs()) continue;
        const auto& view = m->agent->placement().view();
        const auto is_away = [&](const auto& peer) {
            return !view.is_present(peer.first) && !view.has_left(peer.first);
        };
        if (std::any_of(view.peers.begin(), view.peers.end(), is_away)) continue;
        for (const auto& [name, job] : view.jobs) {
            const auto& spec = job.spec;
            if (!spec || spec->remove_after_ms == 0) continue;
            const auto wanted = placement::wanted_slots(view, *spec);
            const bool ended = std::all_of(wanted.begin(), wanted.end(), [&](const auto& slot) {
                return is_done(view, {spec->name, slot.index});
            });
            if (ended) return m->facts.name + " still has " + name + ", which has ended";
        }
    }
    return std::nullopt;
}

// L6: and nothing runs any more as its job was before.
std::optional<std::string> Oracles::l6_jobs_are_up_to_date() const {
    for (const auto& m : cluster_.machines()) {
        if (!m->runs()) continue;
        const auto& placement = m->agent->placement();
        for (const auto& [slot, claims] : placement.view().claims) {
            const auto* spec = placement.view().spec(slot.job);
            if (spec == nullptr || !may_run(placement.view(), *spec)) continue;
            if (has_failed_release(placement.view(), slot.job)) continue;
            if (is_up_to_date(placement.view(), slot) || waits_rightly(slot, *spec)) continue;
            // It may not have its place any more, and there is no other.
            const bool stays = std::any_of(claims.begin(), claims.end(), [&](const auto& item) {
                const auto facts = placement.view().facts.find(item.first.first);
                return facts != placement.view().facts.end() &&
                       !placement::is_meant(*spec, facts->second);
            });
            // Or nobody lets the new one reach as far as it wants to.
            const bool reaches = job::needs_privilege(spec->container.process);
            if ((stays || reaches) && !has_place_for(*spec)) continue;
            return to_string(slot) + " runs as its job was before: " + placement.sentence(slot.job);
        }
    }
    return std::nullopt;
}

// L7: and nothing runs where its job does not want it, if there is a place where it does.
std::optional<std::string> Oracles::l7_all_run_where_they_may() const {
    for (const auto& m : cluster_.machines()) {
        if (!m->runs()) continue;
        const auto& view = m->agent->placement().view();
        std::map<std::string, std::uint32_t> beside;
        for (const auto& [id, container] : m->containers) {
            const auto* spec = view.spec(id.slot.job);
            if (!may_move(view, spec) || !has_place_for(*spec)) continue;
            const bool surplus =
                spec->per_node_max != 0 && ++beside[id.slot.job] > spec->per_node_max;
            if (!surplus && placement::is_meant(*spec, m->facts)) continue;
            return m->facts.name + " runs " + to_string(id.slot) +
                   ", which its job does not want there";
        }
    }
    return std::nullopt;
}

void Oracles::check_at_rest() {
    for (const auto& m : cluster_.machines()) {
        if (!m->runs()) continue;
        check_contents(*m);
        const auto& promises = m->agent->placement().ledger().all();
        // S10: what runs and what is promised are the same set.
        for (const auto& [id, container] : m->containers) {
            if (!promises.contains(id)) {
                fail("S10", m->facts.name + " runs " + placement::claim_key(id.slot, id.epoch) +
                                " without a promise");
            }
        }
        // S15: what was acknowledged is there, or a higher version is.
        for (const Acked& acked : acked_) {
            if (disks_lost() - acked.disks_lost_before >= acked.copies) continue;
            const auto* held = m->agent->store().map().held(acked.key);
            const bool there = held != nullptr && (held->versions.contains(acked.version) ||
                                                   held->versions.at(held->winner).gen > acked.gen);
            if (!there) fail("S15", m->facts.name + " lost the acknowledged write of " + acked.key);
        }
        // S25: of whoever was given up nothing is held from before its grave.
        for (const auto& [key, held] : m->agent->store().map().all()) {
            const auto grave = agent::parse_grave(key);
            const auto* log = grave ? m->agent->store().log(grave->node) : nullptr;
            if (log != nullptr && log->head().log_epoch <= grave->log_epoch) {
                fail("S25", m->facts.name + " still holds the log of " + to_short(grave->node));
            }
        }
    }
}

}  // namespace shoal::chaos
