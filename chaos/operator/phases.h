// Phases notices the moments at which a step can start.
#pragma once

#include "chaos/operator/world.h"

#include <bitset>
#include <set>

namespace shoal::chaos::ops {

class Phases final : public Observer {
public:
    explicit Phases(const World& world) : world_(world) {}

    void reset() { seen_.reset(); }

    // Whether the phase has begun since the last reset. Call it often: a move waits silently.
    [[nodiscard]] bool has_come(Phase phase) const;

    void stepped(Instant now, const Machine& m, const agent::Input& input,
                 const agent::Effects& effects) override;
    void container_runs(Instant now, const Machine& m, const placement::ContainerId& id) override;

private:
    void note(Phase phase) { seen_.set(static_cast<std::size_t>(phase)); }

    void note_publication(const Machine& m);
    void note_task(const agent::CopyTask& task);
    [[nodiscard]] bool has_move(placement::GroupPhase phase, Duration age) const;

    const World& world_;
    std::bitset<kPhaseNames.size()> seen_;
    std::set<placement::SlotId> have_run_;
};

}  // namespace shoal::chaos::ops
