// The jobs that wait for room on this node (docs/decisions/scarce-room.md). The line decides who
// gets free room, and invites that job's coordinator. It never stops a replica, and is not stored.
#pragma once

#include "placement/executor/volume_holds.h"
#include "placement/model/ledger.h"
#include "placement/model/view.h"
#include "placement/rules/room/allotment.h"

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace shoal::placement {

// A request for bids or an award, as far as it concerns CPUs and memory.
struct RoomRequest {
    const std::string& job;
    Resources need{};  // of one replica, beyond that of a replica whose place it takes
    std::uint32_t slots = 1;
    NodeId asker{};  // If it is zero, the job keeps a place until its coordinator asks.
    bool keeps_room = false;
    bool is_award = false;
    Preemption preempts = Preemption::None;
};

class WaitingLine {
public:
    WaitingLine(const View& view, const Ledger& ledger, const VolumeBook& volumes)
        : view_(view), ledger_(ledger), holds_(view, ledger, volumes) {}

    // Returns how many of the replicas the line lets pass. The job enters the line unless there is
    // room that nobody waits for.
    [[nodiscard]] std::uint32_t admit(Instant now, const RoomRequest& request);
    // The job has got a promise.
    void served(Instant now, const std::string& job);
    void withdraw(const std::string& job, const NodeId& asker);

    void job_changed(Instant now, const std::string& job);
    void room_freed(Instant now);
    // A framework asks for room only after it has seen a task end, so its project gets a place for
    // that moment. A backlog, which is always in the line, would otherwise take the room.
    void replica_ended(Instant now, const job::Spec& spec);

    // A replica has begun to stop.
    void room_expected() { is_outdated_ = true; }

    // The jobs that the node has asked for lose their places, because it cannot withdraw them.
    void asker_lost(const NodeId& node);
    // Keeps room for the replicas of volume_holds.h. The line also does that before it admits any.
    void review_holds(Instant now);

    [[nodiscard]] std::uint64_t granted_move(HistoryId history) const {
        return holds_.granted_move(history);
    }

    // Does what is due. Call at the end of every step.
    void run(Instant now, Effects& out);

    [[nodiscard]] Instant wakeup() const { return std::min(due_, holds_due_); }

    [[nodiscard]] bool contains(const std::string& job) const { return entries_.contains(job); }

    // Whether the job waits here, and fits once the batch tasks and stopping replicas have ended.
    [[nodiscard]] bool will_have_room(Instant now, const std::string& job, Resources beside = {});
    // The room that is kept for jobs with a better rank than this one.
    [[nodiscard]] std::vector<KeptRoom> kept_before(Instant now, const std::string& job);

private:
    static constexpr Duration kFirstPatience = std::chrono::minutes{10};

    struct Entry {
        Waiter waiter{};
        std::optional<NodeId> asker{};
        bool wants_room_kept = false;
        bool is_held = false;  // It stays without a request.
        bool is_from_offer = false;
        Instant answer_by = kNever;  // of an invitation or a bid
        Instant expires = kNever;    // unless it is held, or asked for again
        // Running tasks may be waiting for their peers. So if no room was freed for that long, the
        // job lets others pass until some is. The time doubles, to outlast long tasks in the end.
        Duration patience = kFirstPatience;
        Instant lets_pass_at{};
    };

    Entry& enter(Instant now, const job::Spec& spec);
    void update(Entry& entry, const Waiter& waiter);
    void release_holds(Instant now, const std::map<std::string, Hold>& kept);
    [[nodiscard]] Resources kept_above(std::int32_t priority) const;
    void plan(Instant now);
    void drop_overdue(Instant now);
    [[nodiscard]] NodeRoom survey_room() const;
    [[nodiscard]] Resources preemptible_for(const job::Spec& spec, Preemption scope) const;
    [[nodiscard]] std::uint32_t free_slots_of(const std::string& job) const;

    const View& view_;
    const Ledger& ledger_;
    VolumeHolds holds_;
    std::map<std::string, Entry> entries_;
    std::map<Tenant, std::uint64_t> served_;  // see TenantUse
    std::uint64_t last_turn_ = 0;
    // The plan follows from the entries and from the ledger as it was then.
    std::vector<KeptRoom> kept_;
    Resources eventual_{};
    Resources planned_free_{};
    bool is_outdated_ = true;
    bool has_new_plan_ = false;  // run() has yet to send its invitations.
    Instant due_ = kNever;
    Instant holds_due_ = kNever;
};

}  // namespace shoal::placement
