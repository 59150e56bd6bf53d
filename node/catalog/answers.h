// Which replicas answer for a job, as far as this node knows.
#pragma once

#include "placement/model/view.h"

#include <cstdint>
#include <string>
#include <vector>

namespace shoal::catalog {

// How sure it is that a node answers. None: it is known to be gone.
enum class Trust : std::uint8_t { Full, Less, Least, None };

[[nodiscard]] Trust trust_in(const placement::View& view, const NodeId& node);

// Whether only the healthy replicas of the job get new connections, even if it has none. That holds
// for jobs with a readiness probe, a startup probe or an init container.
[[nodiscard]] bool needs_readiness(const placement::View& view, const std::string& job);

// A replica that may run. It points into the view it was taken from.
struct Candidate {
    const NodeId* node = nullptr;
    const placement::Claim* claim = nullptr;
    Trust trust = Trust::None;
    // It is a new version that is not healthy, and the replica that it updates has not stopped. It
    // gets no new connections, even if the node of that replica has failed.
    bool is_untried = false;

    [[nodiscard]] bool is_healthy() const { return claim->state == placement::ClaimState::Healthy; }
};

// Live includes replicas that wait for an image or for a restart, which may have an address.
enum class Stage : std::uint8_t { Running, Live };

// All of the job but those that others have taken over and those on dead nodes, by slot.
[[nodiscard]] std::vector<Candidate> candidates_for(const placement::View& view,
                                                    const std::string& job,
                                                    Stage stage = Stage::Running);

// New connections go to the healthy ones of this trust: those on nodes nobody suspects; only where
// there is none, those on suspects; and only where there is none of these either, those last heard
// healthy on nodes that do not answer. None: nobody answers.
[[nodiscard]] Trust trust_needed(const std::vector<Candidate>& all);

}  // namespace shoal::catalog
