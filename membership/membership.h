// Membership of one node: who is in the cluster, and who has gone.
//
// A pure state machine: told the time and what arrived, it answers with what to send and what
// changed. See Das, Gupta, Motivala, "SWIM" (2002); Dadgar, Phillips, Currey, "Lifeguard" (2018);
// for witnesses, Suresh et al., "Stable and Consistent Membership at Scale with Rapid" (2018).
#pragma once

#include "membership/awareness.h"
#include "membership/claim.h"
#include "membership/inquiry.h"
#include "membership/news.h"
#include "membership/one_way.h"
#include "membership/roster.h"
#include "membership/roster_view.h"
#include "membership/rota.h"
#include "membership/stalls.h"
#include "membership/types.h"
#include "node/base/id.h"
#include "node/base/random.h"
#include "node/base/signer.h"
#include "node/base/standing.h"
#include "node/base/time.h"

#include <map>
#include <optional>
#include <set>
#include <vector>

namespace shoal::membership {

struct Config {
    Duration period = std::chrono::milliseconds{500};  // T', one probe each; see period()
    Duration direct_timeout = std::chrono::milliseconds{200};
    std::uint32_t indirect_probes = 3;    // k
    std::uint32_t suspicion_factor = 4;   // x max(1, log10 N) x T', at the least
    std::uint32_t retransmit_min = 4;     // + retransmit_factor x ceil(log10(N + 1)):
    std::uint32_t retransmit_factor = 2;  // sends per claim
    Duration gossip_interval = std::chrono::milliseconds{100};
    std::uint32_t gossip_fanout = 4;
    Duration vote_deadline = std::chrono::milliseconds{1200};    // twice asked until then
    Duration examine_interval = std::chrono::milliseconds{100};  // of a witness' four pings
    Duration seed_retry_min = std::chrono::milliseconds{500};
    Duration seed_retry_max = std::chrono::seconds{15};
    Duration table_interval = std::chrono::seconds{5};  // between exchanges that found little
    std::uint64_t incarnation_block = 1024;
    // A peer cannot make us remember more.
    std::size_t members_max = 11'000;
};

// How it works, in one paragraph. Each period one member is pinged, in a shuffled round. If its
// answer is late, a few others are asked to ping it and a connection to it is opened at the same
// time. If nobody got an answer, or its host refused us, or a stream to it broke and nobody is
// there, its witnesses are asked: members fixed by its id, who look for themselves and sign what
// they found. One of them that reached it clears it. Enough that did not make a certificate, DEAD
// or AGENT_DOWN, which everybody believes who can check it. Where too few witnesses can be heard
// there is no certificate: the member is a SUSPECT, told so, and unless it speaks up UNREACHABLE,
// which is this node's opinion and never travels. Whoever is held for gone is asked now and then,
// and told, so that it can refute by raising its incarnation.
//
// What always holds between steps: at most one probe is in flight, and never of ourselves; we speak
// on the network only under an incarnation whose block is reserved on disk; wakeup() is never later
// than the earliest deadline we hold.
class Membership {
public:
    // `rows`: what the journal holds of Table::Meta and Table::Members. `signer` must outlive it.
    Membership(NodeId self, const Config& config, Random random, BootNonce boot,
               const Signer& signer, const Snapshot& rows);
    ~Membership();

    // The only way in. `now` never runs backwards.
    Effects step(Instant now, const Input& input);

    [[nodiscard]] Instant wakeup() const;

    // All known, ourselves included, by id.
    [[nodiscard]] std::vector<Member> members() const;
    [[nodiscard]] std::optional<Member> find(NodeId node) const;

    // The address of a node; null if the node is not known.
    [[nodiscard]] const Endpoint* endpoint_of(const NodeId& node) const;

    [[nodiscard]] Incarnation incarnation() const { return self_claim_->incarnation; }

    // True once an incarnation is reserved and the node takes part.
    [[nodiscard]] bool started() const { return speaking_; }

    // From 3 on a node accuses nobody and had better not be given work (Lifeguard, section IV-A).
    [[nodiscard]] std::uint32_t local_health() const { return awareness_.score(); }

    [[nodiscard]] NodeId self() const { return self_claim_->about; }

private:
    // Why a connection was opened to see whether the peer answers.
    enum class Purpose : std::uint8_t { Probe, BrokenStream, Examination };

    struct StreamQuestion {
        NodeId peer{};
        Incarnation incarnation = 0;  // of the process that was asked
        Purpose purpose = Purpose::Probe;
    };

    struct Probe {
        NodeId target{};
        Sequence sequence = 0;
        std::uint64_t stream_question = 0;  // once asked
        Instant started{};
        Instant ask_others_at = kNever;
        Instant ends = kNever;        // without an answer until then it is accused
        std::vector<NodeId> owing{};  // relays lately heard from that owe an answer
        bool others_owed = false;     // there were such relays
        std::size_t relays = 0;       // all relays that owe an answer
        bool answered = false;
        bool itself = false;   // the target answered this node, not only its relays
        bool accused = false;  // already, without waiting for the end of the period
    };

    // A member to which no connection could be opened. It is pinged instead.
    struct Unconnected {
        Incarnation incarnation = 0;
        Sequence ping = 0;
        bool refused = false;   // by its host
        Instant ends = kNever;  // without an answer until then it is accused
    };

    struct Relay {
        NodeId asker{};
        Endpoint asker_at{};
        NodeId target{};
        Sequence asker_sequence = 0;
        Instant nack_at = kNever;
    };

    // How long a suspect has to refute, and who accuses it.
    struct Suspicion {
        Instant since{};
        Instant ends = kNever;
        std::set<NodeId> accusers{};
        // The suspect is probed shortly before the end, to see whether only its agent is stalled.
        Instant probe_at = kNever;
        std::optional<Instant> probed{};
        Instant not_before{};  // no further accuser brings the end before it

        void end_at(Instant now, Instant end);
    };

    struct AbsentSearch {
        std::size_t next = 0;      // where in the roster it goes on
        std::size_t returned = 0;  // since they were last asked
        Instant at = kNever;       // when more are asked, because some returned
    };

    struct Electorate {
        std::size_t size = 0;
        Instant counted = Instant::min();
    };

    // ---- membership.cpp: coming up, going down, the clock, what is written down
    void on(Instant now, const Start& start, Effects& out);
    void on(Instant now, const SeedsResolved& resolved, Effects& out);
    void on(Instant now, const Leave& leave, Effects& out);
    void on(Instant now, const Restarting& restarting, Effects& out);
    void on(Instant now, const Seek& seek, Effects& out);
    void on(Instant now, const Persisted& persisted, Effects& out);
    void on(Instant now, const PersistFailed& failed, Effects& out);
    void on(Instant now, const Tick& tick, Effects& out);
    void follow_deadlines(Instant now, Effects& out);
    void reserve(Effects& out);
    void say_of_ourselves(Incarnation incarnation, Health health);
    void retry_seeds(Instant now, Effects& out);
    void remember(Instant now, Entry& entry);
    void flush_memory(Instant now, Effects& out);
    [[nodiscard]] bool make_room(const Claim& newcomer, Effects& out);
    [[nodiscard]] bool wants_seeds(Instant now) const;

    // ---- probing.cpp: the probe cycle, for ourselves and for others
    void start_probe(Instant now, Effects& out);
    void ask_others(Instant now, Effects& out);
    void finish_probe(Instant now, Effects& out);
    void probe_answered(Instant now, Effects& out);
    void give_nacks(Instant now, Effects& out);
    void ping(const Claim& target, Sequence sequence, Effects& out);
    const Entry* next_target();
    [[nodiscard]] const Entry* next_after(const NodeId& node) const;
    void look_for_the_absent(Instant now, Effects& out);
    std::vector<const Entry*> some_present(std::size_t count, const NodeId& except);
    void hear(Instant now, const Receive& from, const Ping& ping, Effects& out);
    void hear(Instant now, const Receive& from, const PingFor& request, Effects& out);
    void hear(Instant now, const Receive& from, const Ack& ack, Effects& out);
    void hear(Instant now, const Receive& from, const Nack& nack, Effects& out);

    [[nodiscard]] Duration period() const;
    [[nodiscard]] Duration answer_time(const Entry* of) const;
    [[nodiscard]] bool hears_nobody() const;

    // ---- streams.cpp: connections that broke, or were opened to see who answers
    void on(Instant now, const StreamBroken& broken, Effects& out);
    void on(Instant now, const StreamProbed& probed, Effects& out);
    std::uint64_t probe_stream(const Claim& target, Purpose purpose, Effects& out);
    void stream_answered(const StreamProbed& probed, Entry& entry, Effects& out);
    void not_connected(Instant now, const Entry& entry, bool refused, Effects& out);
    void pinged_instead(Entry& entry, Sequence answered, Effects& out);
    void accuse_the_unconnected(Instant now, Effects& out);
    static void datagrams_flow(Entry& entry, Effects& out);
    static void streams_flow(Entry& entry, Effects& out);
    void tell_by_stream(Instant now, const StreamProbed& probed, const Entry& entry, Effects& out);

    // ---- accusing.cpp: from a failed probe to a verdict
    void accuse(Instant now, const NodeId& node, bool refused, Effects& out);
    void hear(Instant now, const Receive& from, const VoteReply& reply, Effects& out);
    void follow_inquiries(Instant now, Effects& out);
    void ask_witness(const Inquiry& inquiry, const NodeId& witness, Effects& out);
    void certify(Instant now, const Inquiry& inquiry, Effects& out);
    void conclude_alone(Instant now, const Inquiry& inquiry, Effects& out);
    void suspect(Instant now, const Entry& entry, Effects& out);
    void give_time(Instant now, const Claim& suspect);
    void doubt_everybody(Instant now);
    void believe_again(Instant now);
    void expire_suspicions(Instant now, Effects& out);
    void find_out(Instant now, const NodeId& node, Finding finding, Effects& out);
    void alive_again(Instant now, Entry& entry, Effects& out);
    [[nodiscard]] std::size_t electorate(Instant now);
    [[nodiscard]] bool holds(Instant now, const Claim& certificate);
    [[nodiscard]] bool may_vote(Instant now, const Claim& claim, const NodeId& voter, bool accuser);

    // ---- witnessing.cpp: what others ask us about somebody
    void hear(Instant now, const Receive& from, const VoteRequest& request, Effects& out);
    void follow_examinations(Instant now, Effects& out);
    void examine(Instant now, const NodeId& node, Examination& examination, Effects& out);
    void stream_examined(Instant now, const StreamProbed& probed, Effects& out);
    void found(Instant now, const NodeId& node, Reach reach, Effects& out);
    void vote(const NodeId& node, const Examination& examination, const Examination::Asker& asker,
              Effects& out) const;

    // ---- hearing.cpp: what is said about whom, and what is made of it
    void on(Instant now, const Receive& receive, Effects& out);
    void on(Instant now, const Forget& forget, Effects& out);
    void on(Instant now, const Stranger& stranger, Effects& out);
    void hear(Instant now, const Receive& from, const Gossip& gossip, Effects& out);
    void hear(Instant now, const Receive& from, const Join& join, Effects& out);
    void hear(Instant now, const Receive& from, const Welcome& welcome, Effects& out);
    void hear(Instant now, const Receive& from, const Restart& restart, Effects& out);
    void proof_of_life(Instant now, const Receive& from, Effects& out);
    void introduce(Instant now, const Receive& from, Effects& out);
    void learn_all(Instant now, const Receive& from, const Claims& claims, Effects& out);
    void learn(Instant now, const Shared<Claim>& claim, Effects& out);
    void confirm(Instant now, const Entry& known, const Shared<Claim>& claim);
    void take(Instant now, const Shared<Claim>& claim, bool tell_others, Effects& out);
    void learn_of_self(Instant now, const Claim& claim, Effects& out);
    void raise_incarnation(Instant now, Incarnation above, Effects& out);
    static void report_change(const Entry& entry, std::optional<Standing> before, Effects& out);

    // ---- telling.cpp: news and whole tables
    void tell(Instant now, const Shared<Claim>& claim, std::uint32_t times);
    std::vector<const Entry*> whom_to_tell();
    void gossip(Instant now, Effects& out);
    [[nodiscard]] std::uint32_t sends() const;
    void compare_tables(Instant now, const Receive& from, std::uint64_t theirs, Effects& out);
    void ask_for_table(Instant now, const NodeId& whom, bool whole, Effects& out);
    void hear(Instant now, const Receive& from, const TableDigest& digest, Effects& out);
    void hear(Instant now, const Receive& from, const TableParts& parts, Effects& out);
    void hear(Instant now, const Receive& from, const TableWanted& wanted, Effects& out);
    void hear(Instant now, const Receive& from, const MemberTable& table, Effects& out);
    void send_table(const NodeId& to, const Claims& claims, Effects& out) const;
    [[nodiscard]] std::uint64_t table_fingerprint() const;
    template <class See>
    void each_claim(const See& see) const;  // ourselves first

    Config config_;
    Random random_;
    const Signer& signer_;
    Shared<Claim> self_claim_{};
    Incarnation reserved_ = 0;  // incarnations up to it are ours to use, on disk
    Incarnation asked_ = 0;     // being reserved
    Incarnation raise_to_ = 0;  // taken as soon as it is reserved
    Token last_token_ = 0;
    Token reserve_token_ = 0;  // outstanding; 0 = none
    bool speaking_ = false;
    bool has_seeds_ = false;
    bool leave_wanted_ = false;  // before we could speak
    Instant started_at_{};
    Instant last_step_ = Instant::min();

    Roster roster_;
    Awareness awareness_;
    Stalls stalls_;
    OneWayDetector one_way_;
    News news_;

    Rota rota_;
    std::uint32_t periods_ = 0;
    AbsentSearch absent_;
    Instant period_ends_ = kNever;
    std::optional<Probe> probe_;
    std::uint32_t unanswered_ = 0;  // probes in a row with no word from anybody
    Duration usual_round_trip_{};   // of all who answered lately; zero: nobody yet
    Sequence next_sequence_ = 1;
    std::uint64_t next_question_ = 1;
    std::map<std::uint64_t, StreamQuestion> questions_;
    std::map<NodeId, Instant> break_checked_;  // last check of a broken stream, per peer
    std::map<NodeId, Unconnected> unconnected_;
    std::map<Sequence, Relay> relays_;

    std::map<NodeId, Inquiry> inquiries_;  // by whom they are about
    std::map<NodeId, Examination> examinations_;
    std::map<NodeId, Suspicion> suspicions_;
    std::map<NodeId, Instant> told_;  // when we last told somebody that it is accused
    Electorate electorate_;

    Instant gossip_at_ = kNever;
    Instant gossiped_at_{};
    NodeId told_up_to_{};  // the last member that was told news in the order of ids
    Instant seeds_at_ = kNever;
    Duration seeds_wait_{};
    Instant seeks_until_ = Instant::min();  // greets seeds until then, even if others are present
    bool seeds_notice_given_ = false;
    Instant seeks_since_{};
    Instant table_next_{};             // no table exchange of ours before
    Instant introduce_next_{};         // strangers are greeted no more often
    bool table_wanted_ = false;        // we have just joined
    std::uint32_t tables_differ_ = 0;  // comparisons in a row
    bool quiet_ = false;               // what is being learnt is known to most: not passed on
    Instant leave_ends_ = kNever;
    Instant memory_at_ = kNever;  // when the roster is written down
    Instant memory_next_{};       // not again before
    Instant retry_reserve_at_ = kNever;
    std::optional<Instant> twin_seen_;
};

}  // namespace shoal::membership
