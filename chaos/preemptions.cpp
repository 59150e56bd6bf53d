#include "chaos/preemptions.h"

#include "node/job/one_off.h"

#include <algorithm>
#include <vector>

namespace shoal::chaos {
namespace {

// A hook and a one-off command have the priority of their service.
const job::Spec& owner_of_priority(const placement::View& view, const job::Spec& spec) {
    const job::Spec* service = view.spec(job::is_hook(spec) ? job::service_of_hook(spec)
                                                            : job::service_of_one_off(spec.name));
    return service == nullptr ? spec : *service;
}

bool passes_priority_to(const job::Spec& from, const job::Spec& to) {
    const auto is_common = [&](const job::Mount& mount) {
        return mount.kind == job::MountKind::Volume &&
               std::ranges::count(to.container.mounts, mount.source, &job::Mount::source) != 0;
    };
    return std::ranges::count(from.after, to.name, &job::After::job) != 0 ||
           std::ranges::any_of(from.container.mounts, is_common);
}

bool outranks_victim(const Machine& m, const placement::Promise& promise,
                     const placement::Victim& victim) {
    const auto& view = m.agent->placement().view();
    const job::Spec* own = view.spec(promise.slot.job);
    const job::Spec* other = view.spec(victim.id.slot.job);
    return own != nullptr && other != nullptr &&
           priority_in(view, *own) > priority_in(view, *other);
}

}  // namespace

std::int32_t priority_in(const placement::View& view, const job::Spec& spec) {
    std::vector<const job::Spec*> sources{&spec};
    std::int32_t highest = INT32_MIN;
    for (std::size_t i = 0; i < sources.size(); ++i) {
        const job::Spec& owner = owner_of_priority(view, *sources[i]);
        highest = std::max(highest, owner.priority);
        for (const auto& [name, known] : view.jobs) {
            const job::Spec* other = known.spec.get();
            if (other == nullptr || std::ranges::count(sources, other) != 0) continue;
            if (other == &owner || passes_priority_to(*other, *sources[i]))
                sources.push_back(other);
        }
    }
    return highest;
}

void Preemptions::note(const Machine& m, bool has_map_changed) {
    for (const auto& [id, promise] : m.agent->placement().ledger().all()) {
        for (const placement::Victim& victim : promise.victims) {
            const auto [at, is_new] =
                outranked_at_award_.try_emplace({promise.token, victim.token});
            if (is_new) at->second = has_map_changed || outranks_victim(m, promise, victim);
        }
    }
}

bool Preemptions::is_victim(const Machine& m, const placement::ContainerId& id) const {
    const auto names_it = [&](const Row& row) {
        if (row.table != Table::Ledger || !row.key.starts_with("promise/")) return false;
        const auto promise = placement::decode_promise(row.value->view());
        if (!promise) return false;
        const auto victim = std::ranges::find(promise->victims, id, &placement::Victim::id);
        if (victim == promise->victims.end()) return false;
        const auto award = outranked_at_award_.find({promise->token, victim->token});
        return (award != outranked_at_award_.end() && award->second) ||
               outranks_victim(m, *promise, *victim);
    };
    return std::ranges::any_of(m.disk.snapshot(), names_it);
}

}  // namespace shoal::chaos
