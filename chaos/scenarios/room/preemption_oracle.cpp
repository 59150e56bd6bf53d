#include "chaos/scenarios/room/preemption_oracle.h"

#include "chaos/preemptions.h"
#include "placement/rules/slots.h"

#include <algorithm>
#include <vector>

namespace shoal::chaos {
namespace {

// A job that never restarts and is no batch stands for a migration.
bool is_never_a_victim(const job::Spec& spec) {
    return spec.global || spec.on_partition == job::OnPartition::Keep ||
           (spec.restart == job::RestartPolicy::Never && !job::is_batch(spec));
}

struct EmptySlot {
    const job::Spec* spec = nullptr;
    std::int32_t priority = 0;
    std::optional<NodeId> only{};  // the one node that may take it
};

EmptySlot empty_slot(const placement::View& view, const job::Spec& spec,
                     const placement::WantedSlot& slot) {
    const auto volumes = job::volumes_of(spec.container.mounts, slot.index);
    return {&spec, priority_in(view, spec), volumes.empty() ? slot.node : view.holder(volumes[0])};
}

bool could_take_slot(const Machine& m, const EmptySlot& slot, const std::vector<EmptySlot>& all) {
    if (slot.only.value_or(m.id) != m.id) return false;
    const auto& view = m.agent->placement().view();
    std::uint32_t unused = m.facts.capacity.cpu_milli;
    std::uint32_t preemptible = 0;
    bool runs_tasks = false;
    for (const auto& [id, container] : m.containers) {
        const job::Spec* other = view.spec(id.slot.job);
        unused -= container.need.cpu_milli;
        if (other == nullptr) continue;
        runs_tasks = runs_tasks || job::is_batch(*other);
        if (slot.spec->preempts && !is_never_a_victim(*other) &&
            priority_in(view, *other) < slot.priority)
            preemptible += container.need.cpu_milli;
    }
    // The node may keep its unused room for another job that waits for the end of its tasks.
    const bool may_be_kept = runs_tasks && std::ranges::any_of(all, [&](const EmptySlot& other) {
                                 return other.spec != slot.spec && other.priority >= slot.priority;
                             });
    return slot.spec->container.need.cpu_milli <= preemptible + (may_be_kept ? 0 : unused);
}

bool has_dependencies_running(const placement::View& view, const job::Spec& spec,
                              const std::map<placement::SlotId, std::uint32_t>& running) {
    return std::ranges::all_of(spec.after, [&](const job::After& after) {
        const job::Spec* other = view.spec(after.job);
        const auto runs = [&](const placement::WantedSlot& slot) {
            return running.contains({after.job, slot.index});
        };
        return other != nullptr && std::ranges::all_of(placement::wanted_slots(view, *other), runs);
    });
}

std::vector<EmptySlot> empty_slots(const placement::View& view,
                                   const std::map<placement::SlotId, std::uint32_t>& running) {
    std::vector<EmptySlot> out;
    for (const auto& [name, known] : view.jobs) {
        if (!known.spec) continue;
        for (const auto& slot : placement::wanted_slots(view, *known.spec)) {
            if (!running.contains({name, slot.index}))
                out.push_back(empty_slot(view, *known.spec, slot));
        }
    }
    return out;
}

std::string replica_in_transition(const Machine& m) {
    for (const auto& [id, promise] : m.agent->placement().ledger().all()) {
        if (promise.draining || !m.containers.contains(id))
            return to_string(id.slot) + " is starting or stopping on " + m.facts.name;
    }
    return {};
}

}  // namespace

void PreemptionOracle::stepped(Instant /*now*/, const Machine& m, const agent::Input& /*input*/,
                               const agent::Effects& effects) {
    for (const auto& effect : effects) {
        const auto* member = std::get_if<agent::MemberChanged>(&effect);
        if (member != nullptr && member->after == Standing::Dead)
            declared_dead_.insert(member->node);
        if (const auto* fact = std::get_if<agent::FactChanged>(&effect)) check_retries(m, *fact);
    }
    for (const auto& [id, promise] : m.agent->placement().ledger().all()) {
        if (promise.victims.empty() || !judged_.insert(promise.token).second) continue;
        check_victims(m, promise);
        check_is_no_duplicate(m, promise);
    }
}

// S123 and S124. The node's free room does not count, because it may be kept for another job.
void PreemptionOracle::check_victims(const Machine& m, const placement::Promise& promise) {
    const auto& ledger = m.agent->placement().ledger();
    std::vector<const placement::Promise*> own;
    std::uint32_t freed = 0;
    for (const placement::Victim& victim : promise.victims) {
        const auto names_it = [&](const auto& item) {
            return std::ranges::count(item.second.victims, victim) != 0;
        };
        if (std::ranges::count_if(ledger.all(), names_it) > 1) continue;
        own.push_back(&ledger.all().at(victim.id));
        freed += own.back()->spec.container.need.cpu_milli;
    }
    for (const placement::Promise* victim : own) {
        if (victim->draining) continue;
        const auto text = m.facts.name + " preempts " + to_string(victim->slot) + " for " +
                          to_string(promise.slot);
        if (is_never_a_victim(victim->spec)) oracles_.fail("S123", text);
        if (freed - victim->spec.container.need.cpu_milli >= promise.spec.container.need.cpu_milli)
            oracles_.fail("S124", text + ", although the other victims are enough");
    }
}

// S125
void PreemptionOracle::check_is_no_duplicate(const Machine& m, const placement::Promise& promise) {
    if (!promise.replaces || declared_dead_.contains(promise.replaces->node)) return;
    const auto runs_beyond = [&](const auto& other) {
        return other->id == promise.replaces->node &&
               other->containers.contains({promise.slot, promise.replaces->epoch}) &&
               !cluster_.network().reaches(m.host, other->host);
    };
    // The coordinator has had time to hear of such a replica.
    const auto serves_here = [&](const placement::Promise* other) {
        const auto found = m.containers.find({other->slot, other->epoch});
        return !other->draining && found != m.containers.end() &&
               found->second.up_at + std::chrono::seconds{5} < cluster_.now();
    };
    if (std::ranges::any_of(cluster_.machines(), runs_beyond) &&
        std::ranges::any_of(m.agent->placement().ledger().of_job(promise.slot.job), serves_here)) {
        oracles_.fail("S125", m.facts.name + " preempts for " + to_string(promise.slot) +
                                  ", which runs beyond the partition");
    }
}

// S126. The tasks of these scenarios never end by themselves.
void PreemptionOracle::check_retries(const Machine& m, const agent::FactChanged& fact) {
    if (fact.origin != m.id || !fact.value || !placement::parse_claim_key(fact.key)) return;
    const auto claim = placement::decode_claim(fact.value->view());
    const job::Spec* spec = claim ? m.agent->placement().view().spec(claim->slot.job) : nullptr;
    if (spec != nullptr && job::is_batch(*spec) && (claim->restarts != 0 || is_over(*claim, *spec)))
        oracles_.fail("S126", to_string(claim->slot) + " has lost an attempt on " + m.facts.name);
}

std::map<placement::SlotId, std::uint32_t> PreemptionOracle::running_slots() const {
    std::map<placement::SlotId, std::uint32_t> out;
    for (const auto& m : cluster_.machines()) {
        for (const auto& [id, container] : m->containers) {
            ++out[id.slot];
        }
    }
    return out;
}

std::string PreemptionOracle::unrest() const {
    const auto running = running_slots();
    for (const auto& [slot, count] : running) {
        if (count > 1) return to_string(slot) + " runs twice";
    }
    const auto& view = cluster_.machine(0).agent->placement().view();
    const auto waiting = empty_slots(view, running);
    for (const auto& m : cluster_.machines()) {
        if (auto text = replica_in_transition(*m); !text.empty()) return text;
        const auto found = std::ranges::find_if(waiting, [&](const EmptySlot& slot) {
            return has_dependencies_running(view, *slot.spec, running) &&
                   could_take_slot(*m, slot, waiting);
        });
        if (found != waiting.end())
            return found->spec->name + " waits, although " + m->facts.name + " could make room";
    }
    return {};
}

}  // namespace shoal::chaos
