// Invariants of health, of order, of what runs once and of leaving: S20, S21 and S28 to S32.
#include "chaos/oracles.h"
#include "placement/rules/release_rules.h"
#include "placement/rules/slots.h"
#include "store/codec.h"

#include <algorithm>

namespace shoal::chaos {

using placement::ClaimState;

// S21: nobody calls a replica healthy whose check has not passed since it started. A start does
// not wait for the node's own log, or a full disk would keep replicas down. So until the log
// records the start, it may still describe the run before, and the next agent adopts the replica as
// that.
void Oracles::check_health(const Machine& m, const agent::FactChanged& e) {
    const auto key = placement::parse_claim_key(e.key);
    if (!key || !e.value) return;
    const auto found = m.containers.find({key->slot, key->epoch});
    if (found == m.containers.end() || disk_of(m).unrecorded.contains(found->first)) return;
    if (found->second.passed || !job::asks(found->second.check)) return;
    const auto claim = placement::decode_claim(e.value->view());
    if (!claim || claim->state != ClaimState::Healthy) return;
    fail("S21", m.facts.name + " calls " + e.key + " healthy, whose check has not passed");
}

void Oracles::check_passed(Instant /*now*/, const Machine& /*m*/,
                           const placement::ContainerId& id) {
    have_been_well_.insert(id.slot);
}

void Oracles::hear_of_ends(const Machine& m, const agent::Input& input) {
    const auto hear = [&](const placement::ContainerReport& report) {
        if (report.state != placement::ContainerState::Exited) return;
        process(m).ended[report.id] = report.exit_code;
    };
    if (const auto* reported = std::get_if<agent::RuntimeReported>(&input)) hear(reported->report);
    if (const auto* listed = std::get_if<agent::RuntimeListed>(&input)) {
        std::for_each(listed->containers.begin(), listed->containers.end(), hear);
    }
}

// S28: no node starts again what it was told had run to its end.
void Oracles::check_not_over(const Machine& m, const placement::ContainerId& id) {
    using job::RestartPolicy;
    const auto& ended = process(m).ended;
    const auto end = ended.find(id);
    const auto* promise = m.agent->placement().ledger().find(id);
    if (end == ended.end() || promise == nullptr) return;
    const auto restart = promise->spec.restart;
    if (restart == RestartPolicy::Always) return;
    // S74 limits the retries of a batch.
    const bool retries = restart == RestartPolicy::OnFailure || promise->spec.batch.retries != 0;
    if (retries && end->second != 0) return;
    fail("S28", m.facts.name + " starts " + placement::claim_key(id.slot, id.epoch) +
                    " again, which ran to its end");
}

// S32: whoever runs a replica has heard of its job, as new as the replica is.
void Oracles::check_known(const Machine& m, const placement::ContainerId& id) {
    const auto* promise = m.agent->placement().ledger().find(id);
    const auto& jobs = m.agent->placement().view().jobs;
    const auto job = jobs.find(id.slot.job);
    if (promise == nullptr) return;
    if (job != jobs.end() && job->second.gen >= promise->spec.template_gen) return;
    fail("S32", m.facts.name + " starts " + placement::claim_key(id.slot, id.epoch) +
                    " of a job it does not know");
}

// S30: no second one begins of what runs once, while the first may run under an agent that is away.
void Oracles::check_run_once(const Machine& m, const agent::SlotDecided& e) {
    const auto& view = m.agent->placement().view();
    const auto* spec = view.spec(e.slot.job);
    if (spec == nullptr || spec->restart != job::RestartPolicy::Never) return;
    for (const auto& held : view.claims_of(e.slot)) {
        const auto peer = view.peers.find(held.node);
        const bool agent_down =
            peer != view.peers.end() && peer->second.standing == Standing::AgentDown;
        if (!agent_down || !is_live(held.claim.state) || view.is_outdated(held.claim)) continue;
        fail("S30", m.facts.name + " begins " + to_string(e.slot) + " anew, which may run on " +
                        view.name_of(held.node));
    }
}

// S31: nothing that was written is known to nobody but who leaves. Whoever was told and died a
// moment ago still has it on its disk, unless that was put back to an old copy since.
void Oracles::check_handed_over(const Machine& m) {
    const auto& all = cluster_.machines();
    const auto is_other = [&](const auto& other) { return other->host != m.host && other->runs(); };
    if (std::none_of(all.begin(), all.end(), is_other)) return;
    for (const auto& item : m.agent->store().map().all()) {
        const auto gen = item.second.versions.at(item.second.winner).gen;
        const auto row = store::erased_version_row(item.first, item.second.winner).key;
        const bool is_known = std::any_of(all.begin(), all.end(), [&](const auto& other) {
            if (other->host == m.host || other->left) return false;
            if (!other->runs())
                return other->disk.lives() > 0 || other->disk.holds(Table::Map, row);
            const auto* theirs = other->agent->store().map().held(item.first);
            return theirs != nullptr && (theirs->versions.contains(item.second.winner) ||
                                         theirs->versions.at(theirs->winner).gen > gen);
        });
        if (!is_known) fail("S31", m.facts.name + " leaves and takes " + item.first + " along");
    }
}

// S29: who leaves leaves nothing running, for the others run it from then on.
void Oracles::effect(const Machine& m, const agent::MustStop& e) {
    if (!e.twin && m.leaving) check_handed_over(m);
    if (e.twin || !m.leaving || !m.runtime_trouble.empty() || m.containers.empty()) return;
    fail("S29",
         m.facts.name + " leaves while " + to_string(m.containers.begin()->first.slot) + " runs");
}

// True if, seen from outside, every replica of the job was in the wanted state at some time.
bool Oracles::has_been(const placement::View& view, const job::After& after) const {
    const auto* spec = view.spec(after.job);
    if (spec == nullptr) return !after.required;
    if (!after.required) return true;  // It may have given up.
    const auto& known =
        after.condition == job::After::Condition::Healthy ? have_been_well_ : have_run_;
    for (const auto& slot : placement::wanted_slots(view, *spec)) {
        if (!known.contains({after.job, slot.index})) return false;
    }
    return true;
}

void Oracles::note_placed(const Machine& m) {
    for (const auto& [id, promise] : m.agent->placement().ledger().all()) {
        auto& newest = placed_[id.slot.job];
        newest = std::max(newest, promise.spec.template_gen);
    }
}

// S20: the first replica of a template is not awarded before what its job comes after.
void Oracles::effect(const Machine& m, const agent::SlotDecided& e) {
    using What = agent::SlotDecided::What;
    check_brake(m, e);
    // S9 is checked when a stop is decided: a replica that serves gets its signal a second later.
    if (e.what == What::Replica && e.sentence.starts_with("stops ")) {
        for (const auto* promise : m.agent->placement().ledger().of_job(e.slot.job)) {
            if (promise->slot != e.slot || !promise->draining) continue;
            effect(m, agent::StopContainer{{e.slot, promise->epoch}, promise->reason});
        }
    }
    if (e.what != What::Awarded && e.what != What::Replacing) return;
    check_run_once(m, e);
    if (e.sentence.ends_with(placement::kWithFallback)) return;  // That template has run before.
    const auto& view = m.agent->placement().view();
    const auto* spec = view.spec(e.slot.job);
    if (spec == nullptr || placed_[e.slot.job] >= spec->template_gen) return;
    if (spec->release.restores != 0) return;  // A rollback restores a version that has run before.
    for (const auto& after : spec->after) {
        // What changed in this very step may have changed before the award or after it.
        if (process(m).changed.contains(job::key_of(after.job))) continue;
        if (has_been(view, after)) continue;
        fail("S20", m.facts.name + " awards " + to_string(e.slot) + " before " + after.job);
    }
}

}  // namespace shoal::chaos
