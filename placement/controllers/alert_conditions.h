// The conditions of the view that raise alerts.
#pragma once

#include "node/base/id.h"
#include "node/base/time.h"
#include "placement/controllers/volume_conditions.h"
#include "placement/model/alert.h"
#include "placement/model/view.h"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <limits>
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

namespace shoal::placement {

inline constexpr Duration kJobDownAfter = std::chrono::seconds{30};
inline constexpr std::size_t kCrashLoopRestarts = 3;
inline constexpr Duration kCrashLoopWindow = std::chrono::minutes{10};
inline constexpr Duration kNodeDownAfter = std::chrono::seconds{10};
inline constexpr Duration kRestartDownAfter = std::chrono::minutes{1};   // if it was announced
inline constexpr Duration kShutdownDownAfter = std::chrono::minutes{5};  // time for a reboot
inline constexpr Duration kRecoveredAfter = std::chrono::seconds{5};

struct OutageReading {
    enum class State : std::uint8_t { Undecided, Down, Up };

    State state = State::Undecided;
    std::string message{};
    Instant changes_at = kNever;  // if the view stays as it is
};

// Tells whether one job or one node is down. Call it whenever that subject changes in the view.
class OutageMonitor {
public:
    [[nodiscard]] OutageReading check_job(const View& view, const job::Spec& spec, Instant now);
    [[nodiscard]] OutageReading check_node(const View& view, const NodeId& node, Instant now);
    [[nodiscard]] OutageReading check_disks(const View& view, const NodeFacts& facts, Instant now);
    // `kind` is AddressDown or AddressConflict.
    [[nodiscard]] OutageReading check_address(const View& view, const std::string& name,
                                              AlertKind kind, Instant now);
    // `kind` is one of kVolumeAlerts.
    [[nodiscard]] OutageReading check_volumes(const View& view, const job::Spec& spec,
                                              AlertKind kind,
                                              const std::optional<VolumeProblem>& problem,
                                              Instant now);
    [[nodiscard]] OutageReading check_certificates(const View& view, const job::Spec& spec,
                                                   WallTime wall, Instant now);
    // The backup of the cluster state, as far as the node is the subject of its alert.
    [[nodiscard]] OutageReading check_export(const View& view, const NodeId& node, WallTime wall,
                                             Instant now);

private:
    [[nodiscard]] OutageReading read(const View& view, bool failing, Duration down_after,
                                     Instant now);
    void count_restarts(const View& view, const job::Spec& spec, Instant now);

    std::optional<bool> failing_;
    bool fails_in_minority_ = false;
    Instant since_{};  // the last change of failing_, or this node's return to a majority
    std::uint64_t template_gen_ = 0;
    std::map<std::tuple<std::uint32_t, NodeId, Epoch>, std::uint32_t> restarts_;  // by replica
    std::deque<Instant> restarted_at_;                                            // the last few
};

// Two nodes that disagree about who is present may both send the alerts of a subject, and would
// undo each other's without end. So a node waits before it contradicts another, and longer each
// time.
class DisputeDamper {
public:
    // `last` is the newest outage or recovery in the subject's note, or null.
    void apply(OutageReading& reading, const Alert* last, Instant now);

private:
    std::uint64_t last_number_ = 0;
    Duration pause_{};
    Instant quiet_until_{};
};

// A failed release or batch, or a run that has failed or was missed.
struct Incident {
    AlertKind kind = AlertKind::ReleaseFailed;
    std::uint64_t number = 0;  // see Alert
    std::string message{};
    // Webhooks that were created later do not receive an incident that is over.
    WallTime relevant_until{std::numeric_limits<std::int64_t>::max()};
};

// Returns the newest incident of each kind. `spec` is the job in force.
[[nodiscard]] std::vector<Incident> incidents_of(const View& view, const job::Spec& spec,
                                                 const Note& note);

// Whether fewer than half of the members are present for this node.
[[nodiscard]] bool is_in_minority(const View& view);

// An alert as this node raises it, without a number and without addressees.
[[nodiscard]] Alert new_alert(const View& view, AlertKind kind, std::string message, WallTime wall);

}  // namespace shoal::placement
