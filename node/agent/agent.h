// One whole node, pure: membership, store, placement and trust composed into one machine.
//
// It only routes: an effect of one machine becomes an input of another (a member's change, a claim
// for the own log, a job's new version), or an effect for the driver. Whatever decides anything is
// a machine with a name of its own, in a folder of its own.
//
// The driver's law, numbered in both drivers: (1) wait for a packet, a finished job, a request or
// the wakeup; (2) read the clock once; (3) step with exactly one input; (4) carry out the effects
// in order; (5) arm the timer for wakeup(); (6) back to 1.
#pragma once

#include "membership/membership.h"
#include "node/agent/facts.h"
#include "node/agent/file_keeper.h"
#include "node/agent/grave.h"
#include "node/agent/release_keeper.h"
#include "node/agent/result_keeper.h"
#include "node/agent/types.h"
#include "node/base/random.h"
#include "node/base/signer.h"
#include "placement/controllers/node_maintenance.h"
#include "placement/placement.h"
#include "store/horizon.h"
#include "store/store.h"
#include "trust/trust.h"

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <variant>

namespace shoal::agent {

class Absences;

using ClaimDecoder = std::function<Result<Shared<placement::Claim>>(ByteView)>;

struct Config {
    membership::Config membership{};
    store::Config store{.history_of = std::string{kKvPrefix},
                        .latest_only_of = std::string{placement::kSecretPrefix},
                        .minor_prefixes = {std::string{kImagePrefix}, std::string{kKvPrefix}}};
    placement::Config placement{};
    FileKeeperConfig files{};
    // A simulator replaces this to share one decoded claim among its agents.
    ClaimDecoder decode_claim = placement::decode_claim;
    store::DeletionsKept deletions_kept{};
};

class Agent {
public:
    struct Identity {
        NodeId self{};
        std::uint64_t boot = 0;  // drawn anew at every process start
    };

    // `rows`: all the journal holds. `signer` must outlive the agent.
    Agent(Identity identity, const Config& config, Random random, const Signer& signer,
          const Snapshot& rows);
    ~Agent();

    // The only way in. `now` never runs backwards.
    Effects step(Instant now, const Input& input);

    // When step(Tick) is due next; early and repeated ticks are harmless.
    [[nodiscard]] Instant wakeup() const;

    // To answer people and for oracles. The driver must not decide anything by them.
    [[nodiscard]] const membership::Membership& membership() const { return membership_; }

    [[nodiscard]] const store::Store& store() const { return store_; }

    [[nodiscard]] const placement::Placement& placement() const { return placement_; }

    [[nodiscard]] const trust::Trust& trust() const { return trust_; }

    [[nodiscard]] const Absences& absences() const { return *upkeep_.absences; }

    [[nodiscard]] NodeId self() const { return self_; }

private:
    // What one machine is to be told next. First in, first out: the order of effects is the order
    // in which they were asked for, and no machine is entered while it is inside a step.
    using Errand =
        Choice<std::variant<membership::Input, store::Input, placement::Input, trust::Input>>;

    void on(Instant now, const Start& start, Effects& out);
    void on(Instant now, const Receive& receive, Effects& out);
    void on(Instant now, const SeedsResolved& resolved, Effects& out);
    void on(Instant now, const StreamBroken& broken, Effects& out);
    void on(Instant now, const StreamProbed& probed, Effects& out);
    void on(Instant now, const Persisted& persisted, Effects& out);
    void on(Instant now, const PersistFailed& failed, Effects& out);
    void on(Instant now, const RuntimeListed& listed, Effects& out);
    void on(Instant now, const RuntimeReported& reported, Effects& out);
    void on(Instant now, const SetVolume& wish, Effects& out);
    void on(Instant now, const CheckReported& reported, Effects& out);
    void on(Instant now, const ClientWrite& write, Effects& out);
    void on(Instant now, const ClientJob& job, Effects& out);
    void on(Instant now, const Leave& leave, Effects& out);
    void on(Instant now, const PrepareShutdown& shutdown, Effects& out);
    void on(Instant now, const Tick& tick, Effects& out);
    void on(Instant now, const HostFacts& told, Effects& out);
    void on(Instant now, const ClientRelease& release, Effects& out);

    void run_errands(Instant now, Effects& out);
    void carry(Instant now, const membership::Effect& effect, Effects& out);
    void carry(Instant now, const store::Effect& effect, Effects& out);
    void carry(Instant now, const placement::Effect& effect, Effects& out);
    void carry(Instant now, const trust::Effect& effect, Effects& out);
    [[nodiscard]] bool refuse_untrusted(const Input& input, Effects& out);
    void bury(const Grave& grave, const Blob& epitaph);
    void bury_the_long_dead(Instant now);
    void forget_the_gone();
    void tell_of_volume(const store::FactChanged& changed);
    void weigh_image(ByteView record);
    void tell_of_withheld(bool with_substitutes);
    void tell_of_job(const store::EntryChanged& changed);
    void tell_placement(const store::FactChanged& changed);
    void tell_placement(const store::EntryChanged& changed);
    void publish_facts();
    [[nodiscard]] WallTime wall_at(Instant now) const;
    void tell_time(Instant now);
    void follow_leave(Instant now, Effects& out);
    void tell_own_health();
    void tell_job(const NodeId& to, const std::string& name, Effects& out);
    void ask_for_strangers(Instant now);
    void send_stream(NodeId to, Message message, Effects& out);

    NodeId self_;
    Instant last_step_ = Instant::min();

    struct WallReading {
        WallTime time{};
        Instant read_at{};
        Instant told_at{};  // to placement
    };

    WallReading wall_{};
    placement::NodeFacts facts_{};  // without what maintenance_ applies to them
    placement::NodeMaintenance maintenance_{};
    bool unwell_ = false;  // as placement was told last

    // The steps of leaving: move replicas away, stop what still runs here, hand over what was
    // written here, then go.
    enum class Leaving : std::uint8_t { No, Draining, Stopping, HandingOver };

    struct LeaveProgress {
        Leaving step = Leaving::No;
        Instant next_by = kNever;  // the next step begins then at the latest
        Duration deadline{};       // for stopping, once the drain has ended
    };

    LeaveProgress leaving_{};

    struct Asking {
        Instant next{};
        Duration pause{};
    };

    struct Upkeep {
        std::unique_ptr<Absences> absences;
        store::DeletionsKept deletions_kept{};
        Instant done_at{};  // the hourly part
        // The nodes that the horizon names, and when each is next told that it is refused.
        std::map<NodeId, Instant> outdated{};
        Asking strangers{};
    };

    Upkeep upkeep_;

    membership::Membership membership_;
    store::Store store_;
    placement::Placement placement_;
    FileKeeper files_;
    ReleaseKeeper releases_{store_, placement_};
    ResultKeeper results_{store_, placement_.view()};
    trust::Trust trust_;
    ClaimDecoder decode_claim_;
    std::deque<Errand> errands_;
};

}  // namespace shoal::agent
