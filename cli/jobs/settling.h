// Have the jobs become what was asked for, and if not yet, what is in the way? Fed with what the
// API says of them, whenever somebody has asked; asks and shows nothing itself.
//
// All replicas healthy is not enough: what crashes after a second was healthy for that second. Only
// when nothing changed for a while (api::kSteadyAfter) are they settled.
#pragma once

#include "cli/client/responses.h"
#include "node/api/progress.h"
#include "node/base/time.h"

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace shoal::cli {

struct RestartedReplica {
    std::uint64_t index = 0;
    std::uint64_t epoch = 0;  // of the one that was stopped
};

struct Awaited {
    std::string name{};
    std::uint64_t generation = 0;  // what was written; an older view says nothing yet
    bool any_version = false;      // only the number of replicas was changed
    bool is_restored = false;      // its release is known to have been rolled back
    std::optional<RestartedReplica> restarted{};  // only its successor is waited for
};

class Settling {
public:
    static constexpr std::chrono::milliseconds kGivenUp{2'000};  // a failed slot nobody takes over
    static constexpr std::uint64_t kCrashesMax = 5;  // as many as a node takes before it gives up

    enum class Stage : std::uint8_t {
        Going,    // something is pending, starting, unhealthy
        Steady,   // all healthy, not yet for long
        Settled,  // and for long enough
        Crashing,
    };

    explicit Settling(std::vector<Awaited> awaited,
                      std::chrono::milliseconds steady_after = api::kSteadyAfter)
        : awaited_(std::move(awaited)), steady_after_(steady_after) {}

    // One job each, in the order awaited; null for one this node does not know yet.
    void observe(std::chrono::milliseconds now, const std::vector<Job>& jobs);

    [[nodiscard]] Stage stage() const { return stage_; }

    // Since when some slot has no node; nothing while every one has.
    [[nodiscard]] std::optional<std::chrono::milliseconds> pending_since() const;

    // Since when some slot has no node, or none for the successor of its outdated replica.
    [[nodiscard]] std::optional<std::chrono::milliseconds> unplaced_since() const;

    // The first that crashes, as "web.0".
    [[nodiscard]] const std::string& crashing() const { return crashing_; }

private:
    struct Slot {
        std::string state{};
        std::chrono::milliseconds since{};
        std::uint64_t epoch = 0;
        std::uint64_t restarts = 0;  // in this epoch
        std::uint64_t crashes = 0;   // since we look
        bool has_failed_companion = false;
    };

    // False: it differs from the last time.
    bool note(std::chrono::milliseconds now, const std::string& name, const api::Slot& slot);
    void update_stage(std::chrono::milliseconds now, bool lasting);
    [[nodiscard]] bool crashes(std::chrono::milliseconds now, const Slot& slot) const;

    std::vector<Awaited> awaited_;
    std::chrono::milliseconds steady_after_;
    std::map<std::string, Slot> slots_{};  // by "web.0"
    std::optional<std::chrono::milliseconds> steady_since_{};
    Stage stage_ = Stage::Going;
    std::string crashing_{};
};

// "web.0", or "logs@b"
[[nodiscard]] std::string slot_name(const std::string& job, const api::Slot& slot);

// One replica on each node, instead of a number of them.
[[nodiscard]] bool is_global(const Job& job);

// Healthy, or done with what it was for.
[[nodiscard]] bool is_well(const api::Slot& slot);

// How many replicas of the job's current version are healthy or complete.
[[nodiscard]] std::uint64_t count_well(const Job& job);

// The job with each slot as it is to become: where a replica still runs as the job was before it
// changed, its successor stands, or "outdated" until there is one. The old ones serve on meanwhile,
// but whoever waits for the change does not wait for them.
[[nodiscard]] Job looking_ahead(Job job);

// True if all of it runs as it is wanted, and has for so long that waiting would show nothing new.
[[nodiscard]] bool is_settled(const Job& job, WallTime now);

}  // namespace shoal::cli
