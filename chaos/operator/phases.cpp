#include "chaos/operator/phases.h"

#include <algorithm>

namespace shoal::chaos::ops {

using placement::GroupPhase;

bool Phases::has_come(Phase phase) const {
    constexpr Duration kFirstRoundsEndIn = 3s;
    if (phase == Phase::MoveWaits) return has_move(GroupPhase::Open, kFirstRoundsEndIn);
    return seen_.test(static_cast<std::size_t>(phase));
}

bool Phases::has_move(GroupPhase phase, Duration age) const {
    return std::ranges::any_of(world_.sequence().services, [&](const Service& service) {
        const Move* move = world_.active_move(volume_of(service));
        return move != nullptr && move->phase == phase && world_.now() >= move->began + age;
    });
}

void Phases::stepped(Instant /*now*/, const Machine& m, const agent::Input& /*input*/,
                     const agent::Effects& effects) {
    for (const auto& effect : effects) {
        if (const auto* task = std::get_if<agent::CopyTask>(&effect)) note_task(*task);
        const auto* stop = std::get_if<agent::StopContainer>(&effect);
        if (stop != nullptr && stop->reason == placement::StopReason::Preempted)
            note(Phase::VictimStops);
        const auto* fact = std::get_if<agent::FactChanged>(&effect);
        if (fact != nullptr && fact->origin == m.id) note_publication(m);
    }
}

void Phases::note_publication(const Machine& m) {
    if (has_move(GroupPhase::Sealed, {})) note(Phase::MoveSealed);
    if (has_move(GroupPhase::Transferred, {})) note(Phase::MoveTransferred);
    if (world_.departure(m.host) &&
        m.agent->placement().view().facts.at(m.id).availability.is_drained())
        note(Phase::Departure);
}

void Phases::note_task(const agent::CopyTask& task) {
    if (task.volumes.empty()) return;
    const bool moves = world_.active_move(task.volumes.front()) != nullptr;
    if (moves && task.kind == placement::CopyTaskKind::Fetch) note(Phase::MoveCopies);
    if (!moves && task.kind == placement::CopyTaskKind::Install) note(Phase::TakeoverInstalls);
}

void Phases::container_runs(Instant /*now*/, const Machine& /*m*/,
                            const placement::ContainerId& id) {
    if (is_hook(id.slot.job)) {
        note(Phase::HookRuns);
    } else if (!have_run_.insert(id.slot).second &&
               !world_.sequence().find(id.slot.job)->is_batch()) {
        note(Phase::ReplicaReplaced);
    }
}

}  // namespace shoal::chaos::ops
