// The oracles: they check what must always hold (invariants S1 and up) and what must come true once
// the faults stop (L1 and up). They see every step; the first violation is named and ends the run.
//
// S2 and S5 compare heads of one boot alone, S3 holds within one boot, S6 and S7 within one life of
// the disk.
#pragma once

#include "chaos/awards.h"
#include "chaos/cluster.h"
#include "chaos/preemptions.h"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

namespace shoal::chaos {

struct Violation {
    std::string invariant{};
    std::string what{};
    Instant at{};
};

class Oracles final : public Observer {
public:
    explicit Oracles(Cluster& cluster) : cluster_(cluster) {}

    void stepped(Instant now, const Machine& machine, const agent::Input& input,
                 const agent::Effects& effects) override;
    void container_runs(Instant now, const Machine& machine,
                        const placement::ContainerId& id) override;
    void check_passed(Instant now, const Machine& machine,
                      const placement::ContainerId& id) override;

    // S1, S2, S3, S5 over the whole cluster; called at the run's cadence.
    void check_cluster();

    // What was acknowledged to a client, and to how many disks.
    struct Acked {
        std::string key{};
        store::VersionId version = 0;
        std::uint64_t gen = 0;
        std::uint32_t copies = 0;
        std::uint32_t disks_lost_before = 0;
    };

    void acknowledged(Acked acked) { acked_.push_back(std::move(acked)); }

    void disk_lost() { ++disks_lost_; }

    // Rolled back, gone with their host, or gone with a node that left.
    [[nodiscard]] std::uint32_t disks_lost() const;

    // ---- after healing. Each returns nothing once it holds, or what is still wrong.
    [[nodiscard]] std::optional<std::string> l1_views_are_true() const;
    [[nodiscard]] std::optional<std::string> l2_stores_are_equal() const;
    [[nodiscard]] std::optional<std::string> l3_jobs_are_whole() const;
    [[nodiscard]] std::optional<std::string> l4_nothing_waits() const;
    [[nodiscard]] std::optional<std::string> l8_ended_jobs_are_gone() const;
    [[nodiscard]] std::optional<std::string> l6_jobs_are_up_to_date() const;
    [[nodiscard]] std::optional<std::string> l5_disks_hold_what_is_shown() const;
    [[nodiscard]] std::optional<std::string> l7_all_run_where_they_may() const;
    [[nodiscard]] std::optional<std::string> l11_all_answer_alike() const;
    // S10, S15, S25, S33 and S35 at rest.
    void check_at_rest();

    [[nodiscard]] const std::optional<Violation>& violation() const { return violation_; }

    void fail(const std::string& invariant, std::string what);

private:
    void effect(const Machine& m, const agent::Transmit& e);
    void effect(const Machine& m, const agent::Persist& e);
    void effect(const Machine& m, const agent::StartContainer& e);
    void effect(const Machine& m, const agent::StopContainer& e);
    void effect(const Machine& m, const agent::SlotDecided& e);
    void effect(const Machine& m, const agent::MemberChanged& e);
    void effect(const Machine& m, const agent::FactChanged& e);
    void effect(const Machine& m, const agent::EntryChanged& e);
    void effect(const Machine& m, const agent::MustStop& e);

    template <class Other>
    void effect(const Machine& /*m*/, const Other& /*e*/) {}

    [[nodiscard]] bool was_rolled_back(const NodeId& node) const;
    void hear_of_trouble(const Machine& m, const agent::Input& input);
    void hear_of_disk(const Machine& m, const agent::Input& input);
    void check_incarnation(const Machine& m);
    void check_ledger(const Machine& m);
    [[nodiscard]] bool waits_rightly(const placement::SlotId& slot, const job::Spec& spec) const;
    [[nodiscard]] bool has_place_for(const job::Spec& spec) const;
    [[nodiscard]] bool stays_empty_rightly(const placement::SlotId& slot,
                                           const job::Spec& spec) const;
    void check_handed_over(const Machine& m);
    void check_known(const Machine& m, const placement::ContainerId& id);
    void check_run_once(const Machine& m, const agent::SlotDecided& e);
    void check_own_head(const Machine& m);
    void check_offer(const Machine& m, const placement::Message& message);
    void check_positions(const Machine& m);
    void check_contents(const Machine& m);
    void check_room(const Machine& m);
    void check_health(const Machine& m, const agent::FactChanged& e);
    void hear_of_ends(const Machine& m, const agent::Input& input);
    void check_not_over(const Machine& m, const placement::ContainerId& id);
    void note_placed(const Machine& m);
    void check_verdict(const Machine& m, const agent::MemberChanged& e);
    [[nodiscard]] bool could_reach(const NodeId& witness, const Machine& target) const;
    void check_brake(const Machine& m, const agent::SlotDecided& e);
    void check_takers(const Machine& m, const agent::Effects& effects);
    void note_asked(const Machine& m, NodeId to, const placement::BidRequest& request);
    void check_wellness(const Machine& m);
    [[nodiscard]] bool has_been(const placement::View& view, const job::After& after) const;

    using Position = std::tuple<std::uint64_t, std::uint64_t, std::uint64_t>;  // epoch, seq, floor

    struct PerProcess {  // of one process of one host; forgotten when the next starts
        std::uint64_t instance = 0;
        std::map<NodeId, std::uint64_t> incarnations{};
        std::map<NodeId, Position> positions{};
        std::map<std::pair<NodeId, std::string>, std::pair<std::uint64_t, std::uint64_t>> facts{};
        std::map<std::string, store::Version> entries{};
        std::set<std::string> changed{};  // of these, in this step
        bool troubled = false;            // was told that its runtime is away
        bool low = false;                 // was told that its disk is nearly full
        Token own_words = 0;              // the last batch of its own log
        std::map<placement::ContainerId, std::int32_t> ended{};  // was told so, and the status
        RecentAwards awards{};
        Instant list_changed = Instant::min();
        // For each question to witnesses: the process that asked it. The next process inherits
        // this.
        std::map<std::uint64_t, std::uint64_t> questions{};
        // For each job: the last request for bids, and the nodes that got it.
        std::map<std::string, std::pair<placement::Request, std::set<NodeId>>> asked{};
    };

    struct PerDisk {  // of one life of one disk
        std::uint32_t life = 0;
        // Containers whose last start the node's own log on this disk does not record yet, and the
        // process that started each. If that process dies first, the start is never recorded.
        std::map<placement::ContainerId, std::uint64_t> unrecorded{};
        std::map<placement::SlotId, std::set<placement::Epoch>> started{};
        std::set<placement::ContainerId> stopped{};
        std::set<std::string> volumes{};  // keys of those it has held
        std::uint64_t instance = 0;       // the process the next was told by
        std::uint64_t incarnation = 0;
        Preemptions preemptions{};
    };

    struct Slowed {  // a replacement, decided while its coordinator's brake held
        Instant at{};
        Host by = 0;
        placement::SlotId slot{};
    };

    PerProcess& process(const Machine& m);
    PerDisk& disk_of(const Machine& m);

    Cluster& cluster_;
    std::map<Host, PerProcess> processes_;
    std::map<Host, PerDisk> disks_;
    std::map<std::tuple<NodeId, std::uint64_t, std::uint64_t, std::uint64_t>, Digest> contents_;
    std::vector<Acked> acked_;
    std::set<placement::SlotId> have_run_;        // at some time, somewhere
    std::set<placement::SlotId> have_been_well_;  // the same, and their check passed
    std::map<std::string, std::uint64_t>
        placed_;  // -> newest template anybody ever promised to run
    std::vector<Slowed> slowed_;
    std::map<NodeId, std::uint64_t> said_;  // the highest incarnation each ever spoke under
    std::uint64_t network_changes_ = 0;
    Instant network_changed_{};
    std::uint32_t disks_lost_ = 0;
    std::optional<Violation> violation_;
};

}  // namespace shoal::chaos
