// Looks after the slots of the jobs that this node coordinates: finds what is missing, asks for
// bids, awards, and tries again. The coordinator of a job is the node that is first in an order
// everybody can compute; the two behind it stand in if it does not answer.
//
// The role is nobody's property. It is computed from who is present, keeps nothing durable and is
// rebuilt from claims; two nodes holding it at once cost a refused award or a duplicate that the
// winner rule settles, never more than an executor's ledger allows.
#pragma once

#include "node/base/random.h"
#include "node/base/time.h"
#include "placement/coordinator/brake.h"
#include "placement/coordinator/flaps.h"
#include "placement/coordinator/line_places.h"
#include "placement/coordinator/room_news.h"
#include "placement/model/agenda.h"
#include "placement/model/types.h"
#include "placement/model/view.h"
#include "placement/rules/coordinator_config.h"
#include "placement/rules/pins.h"
#include "placement/rules/rank.h"
#include "placement/rules/release_rules.h"
#include "placement/rules/rollout.h"
#include "placement/rules/slots.h"
#include "placement/rules/spread.h"

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

namespace shoal::placement {

class Gathering;

class Coordinator {
public:
    Coordinator(const View& view, const CoordinatorConfig& config, Random random);
    ~Coordinator();

    // Something about the job changed: look at all its slots now.
    void wake(const std::string& job);
    void wake_all();
    void settled();
    // Call before the view hears of it.
    void peer_changed(Instant now, const PeerChanged& changed);
    void claim_changed(Instant now, const ClaimSeen& seen);
    void facts_changed(Instant now, const NodeId& node);
    // Other nodes than before can read a secret of the job.
    void secret_changed(const std::string& name);
    // A job that rests may now have replicas to preempt. wake() notices such changes.
    void priorities_changed();

    void hear(Instant now, NodeId from, const Bid& bid);
    void hear(Instant now, NodeId from, const NoBid& no);
    void hear(Instant now, NodeId from, const Awarded& answer);
    void hear(Instant now, NodeId from, const StatusRequest& asked, Effects& out) const;
    void hear(Instant now, NodeId from, const Status& answer);
    void hear(Instant now, NodeId from, const Invitation& invitation, Effects& out);

    // Does what is due. Call at the end of every step.
    void run(Instant now, Effects& out);

    [[nodiscard]] Instant wakeup() const;

    // How often any job was looked at since the start: a measure of what coordinating costs.
    [[nodiscard]] std::uint64_t looks() const { return looks_; }

    [[nodiscard]] bool is_settled() const { return settled_; }

    // The last word of each node on this job, and one sentence about what is missing; empty if
    // nothing is known to be.
    [[nodiscard]] std::vector<Verdict> verdicts(const std::string& job) const;
    [[nodiscard]] std::string sentence(const std::string& job) const;
    // Since when the job has waited for room that a node has promised; kNever if it does not.
    [[nodiscard]] Instant queued_since(const std::string& job) const;

    [[nodiscard]] const Brake& brake() const { return brake_; }

    [[nodiscard]] const Flaps& flaps() const { return flaps_; }

private:
    // The claim that says how a slot stands, out of all claims of the slot.
    struct Holding {
        const NodeId* node = nullptr;
        const Claim* claim = nullptr;
        bool is_held = false;             // its node is there, or may be
        bool is_current = false;          // runs what the job wants now
        std::optional<ClaimState> end{};  // the slot needs no more replicas, and why
    };

    struct Job;

    // One look at all slots of a job, and what it has found so far.
    struct Survey {
        Instant now{};
        const job::Spec& spec;
        Job& job;
        std::vector<Need> missing{};
        std::vector<Due> due{};
        std::size_t starting = 0;  // replicas that start, or have failed for good
        bool slowed = false;       // a slot waits for its turn (brake.h)
        std::size_t on_trial = 0;
        std::map<NodeId, std::uint32_t> beside{};  // replicas on each node so far
        std::optional<Instant> takeover{};
        Instant again = kNever;  // when time alone changes something
        RolloutRules rules{};
        std::vector<Need> canaries{};                  // to be placed beside the replicas above
        std::optional<std::uint32_t> first_unready{};  // see ordered_start.h
        bool lacks_volume = false;  // A slot without a replica waits for its volume.

        // The job as a new replica of that slot gets it.
        [[nodiscard]] const job::Spec& spec_for(const View& view, std::uint32_t index) const {
            return rules.held ? held_template(view, spec, index) : spec;
        }
    };

    struct Round {
        Request request = 0;
        Instant deadline{};
        std::set<NodeId> asked{};
        std::map<NodeId, Bid> bids{};
        std::optional<Instead> instead{};
        Preemption preempts = Preemption::None;
        // The share of each node that other jobs of the project have won since the request.
        std::map<NodeId, std::uint32_t> won_since{};
    };

    struct Winner {
        NodeId node{};
        Ticket ticket = 0;
        std::vector<AwardedSlot> slots{};
        Preemption preempts = Preemption::None;
    };

    struct OpenAward {
        NodeId to{};
        Award award{};
        Instant expires{};
        Instant resend_at{};
    };

    struct Failures {
        Instant until{};                         // the node is not asked before
        std::map<std::uint32_t, Epoch> known{};  // per slot, the last failure that counted
    };

    struct Accepted {
        NodeId by{};
        Epoch epoch = 0;
        Instant until{};  // the claim should have come by then
    };

    // A job that all nodes have declined rests (unplaced.cpp).
    struct Rest {
        std::vector<Need> missing{};
        Instant until{};            // then all nodes are asked again
        std::set<NodeId> places{};  // nodes that may have a place by now
    };

    struct Job {
        // When the job needs attention next, should nothing change before.
        [[nodiscard]] Instant due() const;
        // The node of each awarded slot whose claim has not come yet.
        [[nodiscard]] std::vector<NodeId> unclaimed(Instant now, const View& view,
                                                    const std::string& name) const;

        Instant look_at{};               // when all its slots are looked at again
        std::uint64_t gen = 0;           // the job's, at the last look
        std::uint64_t template_gen = 0;  // the one in force then, which a rollback changes
        std::uint32_t failures = 0;      // rounds in a row that left something unplaced
        bool change_next = false;        // the last one was for slots without a replica
        bool holder_was_late = false;    // in the last failed replacement; see is_holder_late()
        std::optional<Round> round{};
        std::map<Request, OpenAward> awards{};
        std::map<std::uint32_t, Accepted> accepted{};  // slots whose claims have not come yet
        std::map<std::uint32_t, Epoch> issued{};       // highest epoch tried per slot
        std::map<NodeId, Verdict> verdicts{};
        std::string sentence{};
        std::string not_placed{};                        // slots without a replica, and why
        std::string not_changed{};                       // why replicas are not replaced yet
        std::map<std::uint32_t, std::string> waiting{};  // slots, and for what
        std::map<std::uint32_t, std::string> staying{};  // slots, and why nothing changes there
        bool waits = false;                              // for other jobs
        std::uint32_t placed_slots = 0;                  // see ordered_start.h
        Instant held_for_runs = kNever;  // since when running dependents have delayed an update
        Instant gathers_until = kNever;  // the end of the wait for the rest of its volume group
        std::size_t project_size = 0;    // the number of jobs in its project when that wait began
        Rank rank{};
        std::optional<Rest> rest{};
        LinePlaces places{};
        std::shared_ptr<const job::Spec> known{};  // the job in force when it was last woken
        Request status_request = 0;
        Instant status_deadline = kNever;
        Instant stood_down_at{};       // when a node of a higher rank said that it coordinates
        std::uint32_t stood_down = 0;  // so often in a row
    };

    void rest(Instant now, const std::string& name, Job& job, std::vector<Need> missing);
    void wake_from_rest(const std::string& name, Job& job);
    [[nodiscard]] static bool rests(Instant now, const Job& job, const std::vector<Need>& missing);
    [[nodiscard]] std::set<NodeId> places_for(const std::string& name, Job& job);
    [[nodiscard]] bool has_declined(const Job& job, const NodeId& node) const;
    void tell_of_room(Instant now);
    [[nodiscard]] Instant stands_down_until(const Job& job) const;
    void drop(const std::string& name);
    // Returns false if this node looks for no room for the job now.
    bool consider(Instant now, const std::string& name, Job& job, Effects& out);
    bool may_begin(const job::Spec& spec, Job& job, Effects& out) const;
    void say_missing(const job::Spec& spec, Job& job, std::string text, Effects& out) const;
    bool may_act(Instant now, const std::string& name, Job& job, Effects& out);
    std::vector<Need> needs(Instant now, const job::Spec& spec, Job& job, Instant& again) const;
    void note_failure(Instant now, const NodeId& node, const Claim& claim,
                      const job::Spec& spec) const;
    static bool is_on_its_way(std::uint32_t index, Survey& survey);
    Holding holding_of(std::uint32_t index, Survey& survey) const;
    void look_at(const WantedSlot& slot, Survey& survey) const;
    void look_at(const Holding& holding, Survey& survey) const;
    bool is_to_move(const Holding& holding, Survey& survey) const;
    void tell_unseen(const Holding& holding, Survey& survey) const;
    void miss(const WantedSlot& slot, const Holding& holding, Survey& survey) const;
    bool waits_for_takeover(Survey& survey) const;
    bool waits_for_volume(std::uint32_t index, Pins::Pin& pin, Survey& survey) const;
    [[nodiscard]] bool is_in_vain(const job::Spec& spec, const Job& job,
                                  const std::vector<Need>& missing) const;
    std::vector<Need> changes_of(Survey& survey, std::size_t slots) const;
    [[nodiscard]] bool has_failed(const job::Spec& spec, std::uint32_t index) const;
    [[nodiscard]] Spread spread_of(Instant now, const job::Spec& spec, const Job& job,
                                   const std::vector<Need>& missing) const;
    [[nodiscard]] Gathering gathering_of(Instant now, const job::Spec& spec, Job& job) const;
    [[nodiscard]] Need update_of(const Survey& survey, const Due& due) const;
    [[nodiscard]] std::string who_waits(const job::Spec& spec, const Job& job) const;
    void tell_waiting(const std::string& name, const job::Spec& spec, Job& job, Effects& out);
    void hold_back_for_partners(Survey& survey) const;
    void line_up(Instant now);
    bool waits_for_turn(Instant now, const SlotId& slot, const NodeId& lost, Job& job,
                        Instant& again) const;
    [[nodiscard]] std::vector<Reason> doubts_about(Instant now, const NodeId& node) const;
    void solicit(Instant now, const job::Spec& spec, Job& job, const std::vector<Need>& missing,
                 Effects& out);
    [[nodiscard]] std::vector<NodeId> candidates(Instant now, const job::Spec& spec, Job& job,
                                                 const std::vector<Need>& missing);
    [[nodiscard]] std::vector<Reason> unfit(Instant now, const NodeId& node,
                                            const job::Spec& spec) const;
    void order_candidates(const Job& job, const std::set<NodeId>& wanted, std::vector<NodeId>& fit);
    void forget_failures(const std::string& job, std::uint64_t but);
    void clear(Instant now, const job::Spec& asked, Job& job, Effects& out);
    void award(Instant now, const job::Spec& spec, Job& job, const Winner& won, Effects& out);
    void tend_awards(Instant now, Job& job, Effects& out);
    void explain_missing(const job::Spec& spec, Job& job, std::size_t missing, bool changes,
                         Effects& out);
    [[nodiscard]] std::string all_that_lacks(const job::Spec& spec, const Job& job) const;
    [[nodiscard]] Duration retry_after(std::uint32_t failures);
    // The job that sent this request and still waits for bids; null if there is none.
    [[nodiscard]] Job* asking(Request request);

    const View& view_;
    CoordinatorConfig config_;
    Random random_;
    bool settled_ = false;
    Request last_request_ = 0;
    Agenda<std::string, Job> jobs_;
    std::map<Request, std::string> rounds_;  // -> the job that asked for bids
    RoomNews room_;
    std::uint64_t looks_ = 0;
    Pins pins_;
    Brake brake_;
    Flaps flaps_;
    // While the brake holds: the slots that silent nodes had, and the place of each in the order of
    // replacement.
    std::map<SlotId, std::size_t> line_;
    bool lined_up_ = false;  // line_ is up to date for this step
    // Executors that gave up on a template lately, by (job, template_gen, node). A new template is
    // tried on all of them again.
    mutable std::map<std::tuple<std::string, std::uint64_t, NodeId>, Failures> failed_on_;
};

}  // namespace shoal::placement
