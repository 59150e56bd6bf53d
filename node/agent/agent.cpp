#include "node/agent/agent.h"

#include "node/agent/absences.h"
#include "node/agent/epitaph.h"
#include "node/agent/facts.h"
#include "node/agent/job_writes.h"
#include "node/agent/node_settings.h"
#include "node/agent/outdated.h"
#include "node/agent/release_records.h"
#include "node/agent/tokens.h"
#include "node/agent/trust_routing.h"
#include "node/agent/undertaker.h"
#include "node/base/check.h"
#include "node/base/mutant.h"
#include "node/base/overloaded.h"
#include "placement/model/copy_records.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace shoal::agent {
namespace {

constexpr Duration kGravesEvery = std::chrono::hours{1};
// How long a leaving node waits for killed containers to end. A runtime that is away never ends
// any.
constexpr Duration kDeathsMax = std::chrono::seconds{20};
// How long a leaving node tries to hand over what was written here. All others may be out of reach.
constexpr Duration kHandOverMax = std::chrono::seconds{60};
// Wall time older than this is read anew; a node alone may have nothing else to wake for.
constexpr Duration kWallEvery = std::chrono::minutes{1};
constexpr Duration kTellTimeEvery = std::chrono::milliseconds{500};

// Whether this node is the only one. If it has met others, their standing decides, not the seeds.
bool starts_alone(const membership::Membership& membership, const NodeId& self, bool has_seeds) {
    const auto members = membership.members();
    if (members.size() <= 1) return !has_seeds;
    return std::all_of(members.begin(), members.end(), [&](const membership::Member& member) {
        return member.claim.about == self || member.standing == Standing::Left;
    });
}

void queue_writes(auto& errands, std::vector<store::Write> writes) {
    for (auto& write : writes) {
        errands.push_back(store::Input{std::move(write)});
    }
}

}  // namespace

Agent::Agent(Identity identity, const Config& config, Random random, const Signer& signer,
             const Snapshot& rows)
    : self_(identity.self),
      upkeep_{std::make_unique<Absences>(rows), config.deletions_kept},
      membership_(identity.self, config.membership, random.fork(), identity.boot, signer, rows),
      store_(identity.self, config.store, random.fork(), signer, rows),
      placement_(identity.self, config.placement, random.fork(), rows),
      files_(config.files, store_, placement_),
      trust_(identity.self, random.fork(), signer, rows),
      decode_claim_(config.decode_claim) {
    placement_.use_signer(signer);
}

Agent::~Agent() = default;

Effects Agent::step(Instant now, const Input& input) {
    SHOAL_CHECK(now >= last_step_);
    last_step_ = now;
    Effects out;
    const bool tells_time =
        std::holds_alternative<Start>(input) || std::holds_alternative<Tick>(input);
    if (!tells_time) tell_time(now);
    const auto route = Overloaded{
        [&](const AlertSent& sent) { errands_.push_back(placement::Input{sent}); },
        [&](const CopyRequest& request) { errands_.push_back(placement::Input{request}); },
        [&](const CopyTaskDone& done) { errands_.push_back(placement::Input{done}); },
        [&](const VolumeExamined& seen) { errands_.push_back(placement::Input{seen}); },
        [&](const RestartReplica& wish) { errands_.push_back(placement::Input{wish}); },
        [&](const RuntimeTroubled& why) { errands_.push_back(placement::Input{why}); },
        [&](const DiskSpace& space) { errands_.push_back(placement::Input{space}); },
        [&](const Restarting& event) { errands_.push_back(membership::Input{event}); },
        [&](const Seek& event) { errands_.push_back(membership::Input{event}); },
        [&](const trust::Request& request) { errands_.push_back(trust::Input{request}); },
        [&](const auto& event) { on(now, event, out); },
    };
    if (!refuse_untrusted(input, out) && !refuse_outdated(now, input, *this, upkeep_.outdated, out))
        std::visit(route, input);
    run_errands(now, out);
    maintenance_.rebalance(
        now, {placement_.view(), placement_.flaps(), wall_at(now), placement_.settled()});
    placement_.allow_rebalance(maintenance_.may_rebalance());
    if (maintenance_.advance(now, placement_.view())) {
        placement_.end_runs_at(maintenance_.runs_end_at());
        if (leaving_.step == Leaving::Draining && maintenance_.has_departed()) {
            on(now, Leave{false, leaving_.deadline}, out);
        } else {
            publish_facts();
        }
        run_errands(now, out);
    }
    if (const auto peer = placement_.awaited_peer(now)) {
        errands_.push_back(store::Input{store::SyncWith{*peer}});
        run_errands(now, out);
    }
    // A step of leaving may be done as soon as it begins: a node alone has nothing to hand over.
    while (tells_time && leaving_.next_by <= now) {
        follow_leave(now, out);
        run_errands(now, out);
        // Announcing the departure makes gossip due at once.
        if (membership_.wakeup() <= now) errands_.push_back(membership::Input{membership::Tick{}});
        run_errands(now, out);
    }
    if (auto edits = results_.take_edits(); !edits.empty()) {
        errands_.push_back(store::Input{store::Publish{std::move(edits)}});
    }
    if (const auto space = results_.take_space_change())
        errands_.push_back(placement::Input{*space});
    run_errands(now, out);
    drop_untrusted(trust_, out);
    return out;
}

Instant Agent::wakeup() const {
    const Instant next =
        std::min({membership_.wakeup(), store_.wakeup(), placement_.wakeup(), leaving_.next_by});
    return std::min({next, maintenance_.wakeup(), trust_.wakeup(), wall_.read_at + kWallEvery});
}

// The wall time, from the last reading and the time that has passed since.
WallTime Agent::wall_at(Instant now) const {
    return {wall_.time.ms +
            std::chrono::duration_cast<std::chrono::milliseconds>(now - wall_.read_at).count()};
}

// Tells placement the wall time before it handles an input: the last tick may be long ago, and
// claims carry a time.
void Agent::tell_time(Instant now) {
    if (now - wall_.told_at < kTellTimeEvery) return;
    wall_.told_at = now;
    errands_.push_back(placement::Input{placement::Tick{wall_at(now)}});
}

void Agent::tell_of_withheld(bool with_substitutes) {
    if (!releases_.withholds_any()) return;
    for (const auto& entry : releases_.take_complete()) {
        tell_placement(entry);
    }
    if (!with_substitutes) return;
    for (const auto& entry : releases_.substitutes()) {
        tell_placement(entry);
    }
}

void Agent::run_errands(Instant now, Effects& out) {
    while (!errands_.empty()) {
        const Errand errand = std::move(errands_.front());
        errands_.pop_front();
        const auto carry_all = [&](const auto& effects) {
            for (const auto& effect : effects) {
                carry(now, effect, out);
            }
        };
        std::visit(
            Overloaded{
                [&](const membership::Input& in) {
                    carry_all(membership_.step(now, in));
                    tell_own_health();
                },
                [&](const store::Input& in) {
                    carry_all(store_.step(now, in));
                    tell_of_withheld(false);
                    if (leaving_.step == Leaving::HandingOver && store_.is_handed_over()) {
                        leaving_.next_by = std::min(leaving_.next_by, now);
                    }
                },
                [&](const placement::Input& in) { carry_all(placement_.step(now, in)); },
                [&](const trust::Input& in) { carry_all(trust_.step(now, wall_at(now), in)); },
            },
            errand);
    }
}

void Agent::on(Instant now, const Start& start, Effects& out) {
    wall_.time = start.wall;
    wall_.read_at = wall_.told_at = upkeep_.done_at = now;
    upkeep_.absences->start(now, start.wall);
    const bool is_state_old = absences().time_without_contact(now) >= kBuriedAfter;
    errands_.push_back(trust::Input{trust::Start{}});
    errands_.push_back(membership::Input{
        membership::Start{start.advertised, start.has_seeds, start.facts.zone, start.stall_grace}});
    run_errands(now, out);  // Now membership has its incarnation and its old roster.
    maintenance_.start(now, wall_.time, read_settings(store_, self_));
    errands_.push_back(placement::Input{placement::Start{
        maintenance_.applied_to(start.facts), starts_alone(membership_, self_, start.has_seeds),
        start.volumes, start.volume_records, is_state_old ? start.wall : WallTime{}}});
    errands_.push_back(placement::Input{placement::Tick{wall_.time}});
    const auto boot = membership_.find(self_)->claim.boot;
    errands_.push_back(store::Input{store::Start{membership_.incarnation(), boot}});
    facts_ = start.facts;
    publish_facts();
}

void Agent::publish_facts() {
    placement::OwnFacts own{maintenance_.applied_to(facts_)};
    const Blob facts{placement::encode_facts(own.facts)};
    errands_.push_back(store::Input{store::Publish{{{kSelfFact, facts}}}});
    errands_.push_back(placement::Input{std::move(own)});
}

void Agent::on(Instant now, const Receive& receive, Effects& /*out*/) {
    if (receive.from == self_ && !std::holds_alternative<membership::Message>(receive.message)) {
        return;  // A twin of this node: only membership deals with it.
    }
    std::visit(
        Overloaded{
            [&](const membership::Message& m) {
                errands_.push_back(
                    membership::Input{membership::Receive{receive.from, receive.source, m}});
            },
            [&](const store::Message& m) {
                const auto* relay = std::get_if<store::Relay>(&m);
                const auto* entry = relay == nullptr ? std::get_if<store::Entry>(&m)
                                                     : std::get_if<store::Entry>(&relay->news);
                const bool is_lie = entry != nullptr && is_made_up(entry->version, wall_at(now));
                if (is_lie && !SHOAL_MUTANT(BelieveGenerations)) return;
                auto instead =
                    entry == nullptr ? std::nullopt : files_.overrule(*entry, wall_at(now));
                errands_.push_back(instead ? store::Input{std::move(*instead)}
                                           : store::Input{store::Receive{receive.from, m}});
            },
            [&](const placement::Message& m) {
                errands_.push_back(placement::Input{placement::Receive{receive.from, m}});
            },
            [&](const trust::Message& m) {
                errands_.push_back(trust::Input{trust::Receive{receive.from, receive.source, m}});
            },
        },
        receive.message);
}

void Agent::on(Instant /*now*/, const SeedsResolved& resolved, Effects& /*out*/) {
    errands_.push_back(membership::Input{resolved});
}

void Agent::on(Instant /*now*/, const StreamBroken& broken, Effects& /*out*/) {
    errands_.push_back(membership::Input{broken});
    errands_.push_back(store::Input{store::PeerReset{broken.peer}});
}

void Agent::on(Instant /*now*/, const StreamProbed& probed, Effects& /*out*/) {
    errands_.push_back(membership::Input{probed});
}

void Agent::on(Instant /*now*/, const Persisted& persisted, Effects& /*out*/) {
    const Token token = own_token(persisted.token);
    switch (owner_of(persisted.token)) {
        case Owner::Membership:
            errands_.push_back(membership::Input{membership::Persisted{token}});
            break;
        case Owner::Store:
            errands_.push_back(store::Input{store::Persisted{token}});
            break;
        case Owner::Placement:
            errands_.push_back(placement::Input{placement::Persisted{token}});
            break;
        case Owner::Trust:
            errands_.push_back(trust::Input{trust::Persisted{token}});
            break;
    }
}

void Agent::on(Instant /*now*/, const PersistFailed& failed, Effects& /*out*/) {
    const Token token = own_token(failed.token);
    switch (owner_of(failed.token)) {
        case Owner::Membership:
            errands_.push_back(membership::Input{membership::PersistFailed{token}});
            break;
        case Owner::Store:
            errands_.push_back(store::Input{store::PersistFailed{token, failed.why}});
            break;
        case Owner::Placement:
            errands_.push_back(placement::Input{placement::PersistFailed{token}});
            break;
        case Owner::Trust:
            errands_.push_back(trust::Input{trust::PersistFailed{token, failed.why}});
            break;
    }
}

void Agent::on(Instant /*now*/, const RuntimeListed& listed, Effects& /*out*/) {
    errands_.push_back(placement::Input{listed});
}

void Agent::on(Instant /*now*/, const RuntimeReported& reported, Effects& /*out*/) {
    errands_.push_back(placement::Input{reported});
}

void Agent::on(Instant /*now*/, const SetVolume& wish, Effects& /*out*/) {
    errands_.push_back(placement::Input{wish});
}

void Agent::on(Instant /*now*/, const CheckReported& reported, Effects& /*out*/) {
    errands_.push_back(placement::Input{reported.report});
}

void Agent::on(Instant /*now*/, const ClientWrite& write, Effects& out) {
    if (leaving_.step == Leaving::HandingOver) {
        out.push_back(WriteDone{.request = write.request,
                                .outcome = store::WriteOutcome::Failed,
                                .key = write.key,
                                .why = "this node is about to leave the cluster; ask another one"});
        return;
    }
    errands_.push_back(store::Input{
        store::Write{write.request, write.key, write.body, write.submission, write.wall, write.acks,
                     write.only_if_absent, parse_grave(write.key).has_value()}});
}

void Agent::on(Instant now, const ClientJob& job, Effects& out) {
    if (!job.pieces.empty()) {
        errands_.push_back(store::Input{files_.submit(job)});
        return;
    }
    auto writes = writes_of({store_, placement_, now}, job);
    if (!writes) {
        out.push_back(WriteDone{.request = job.request,
                                .outcome = store::WriteOutcome::Failed,
                                .key = job::key_of(job.spec.name),
                                .why = writes.error().detail});
        return;
    }
    if (writes->record) errands_.push_back(store::Input{std::move(*writes->record)});
    on(now, writes->job, out);
}

void Agent::on(Instant now, const ClientRelease& release, Effects& out) {
    if (leaving_.step == Leaving::HandingOver) return on(now, ClientWrite{release.request}, out);
    auto batch = releases_.submit(now, release);
    if (!batch) return out.push_back(std::move(batch.error()));
    errands_.push_back(store::Input{std::move(*batch)});
}

// When the others hear that this node has left, they replace what ran here, so nothing may run on:
// containers that have not ended by the deadline are killed, and the node leaves when they are
// dead.
void Agent::on(Instant now, const Leave& leave, Effects& /*out*/) {
    const Duration grace = leave.now ? Duration{0} : leave.deadline;
    if (leaving_.step == Leaving::HandingOver) return;  // Nothing runs here any more.
    facts_.draining = true;
    if (!leave.now && (leave.drain_ms != 0 || leave.awaits_volumes) &&
        leaving_.step != Leaving::Stopping) {
        leaving_ = {.step = Leaving::Draining, .deadline = leave.deadline};
        maintenance_.depart(now, std::chrono::milliseconds{leave.drain_ms}, leave.awaits_volumes);
        return;
    }
    leaving_.step = Leaving::Stopping;
    leaving_.next_by = SHOAL_MUTANT(LeaveRunning) ? now : now + grace + kDeathsMax;
    publish_facts();
    const auto grace_ms = std::chrono::duration_cast<std::chrono::milliseconds>(grace).count();
    errands_.push_back(
        placement::Input{placement::Drain{true, static_cast<std::uint32_t>(grace_ms)}});
}

void Agent::on(Instant now, const PrepareShutdown& shutdown, Effects& /*out*/) {
    if (leaving_.step == Leaving::Draining) return;  // It must still wait for its volumes.
    maintenance_.depart(now, std::chrono::milliseconds{shutdown.drain_ms});
}

// Begins the next step of leaving, because the last one is done or its time is over.
void Agent::follow_leave(Instant now, Effects& out) {
    leaving_.next_by = kNever;
    if (leaving_.step == Leaving::Stopping && !SHOAL_MUTANT(TakeAlong)) {
        leaving_.step = Leaving::HandingOver;
        leaving_.next_by = now + kHandOverMax;
        errands_.push_back(store::Input{store::HandOver{}});
        return;
    }
    if (!store_.is_handed_over()) {
        out.push_back(store::Notice{store::NoticeKind::NotHandedOver, self_,
                                    std::to_string(kHandOverMax / std::chrono::seconds{1}) + " s"});
    }
    errands_.push_back(membership::Input{membership::Leave{}});
}

void Agent::on(Instant now, const Tick& tick, Effects& out) {
    wall_.time = tick.wall;
    wall_.read_at = wall_.told_at = now;
    if (membership_.wakeup() <= now) errands_.push_back(membership::Input{membership::Tick{}});
    if (store_.wakeup() <= now) errands_.push_back(store::Input{store::Tick{tick.wall}});
    if (trust_.wakeup() <= now) errands_.push_back(trust::Input{trust::Tick{}});
    // Even if placement has nothing due: claims carry this time.
    errands_.push_back(placement::Input{placement::Tick{wall_.time}});
    if (auto row = upkeep_.absences->update(now, wall_.time, membership_, store_))
        out.push_back(Persist{0, false, {std::move(*row)}});
    if (now - upkeep_.done_at >= kGravesEvery) {
        bury_the_long_dead(now);
        forget_the_gone();
        if (placement_.settled() && advances_horizon(now, placement_.view())) {
            auto write = store::advance_horizon(store_.map(), upkeep_.deletions_kept, wall_.time,
                                                forgotten_nodes(store_, placement_.view()));
            if (write) errands_.push_back(store::Input{std::move(*write)});
        }
        // The node that wrote a job may have stopped before it deleted them, or be an older one.
        if (placement_.settled())
            queue_writes(errands_, surplus_records(store_, placement_.view(), wall_.time));
        queue_writes(errands_, releases_.collect(now, wall_.time));
    }
    tell_of_withheld(placement_.settled());
    queue_writes(errands_, files_.collect(now, wall_.time));
}

void Agent::bury_the_long_dead(Instant now) {
    upkeep_.done_at = now;
    for (const Grave& grave :
         graves_due({now, wall_.time, absences()}, membership_, store_, placement_.view())) {
        auto burial = burial_of(grave, placement_.view());
        errands_.push_back(
            store::Input{store::Write{.key = std::move(burial.key),
                                      .body = std::move(burial.epitaph),
                                      .submission = {grave.node.low, grave.incarnation},
                                      .wall = wall_.time,
                                      .makes_room = true}});
    }
}

// Placement remembers deleted jobs, and members that left, until everybody has heard of it: until
// the store and membership have forgotten them.
void Agent::forget_the_gone() {
    if (SHOAL_MUTANT(KeepGoneJobs)) return;
    if (!placement_.settled()) return;  // After the loss of a disk, others may still know jobs.
    placement::Forget forget;
    for (const auto& job : placement_.gone_jobs()) {
        if (store_.find(job::key_of(job)) == nullptr) forget.jobs.push_back(job);
    }
    for (const auto& [peer, seen] : placement_.view().peers) {
        const bool is_known = membership_.find(peer) || store_.log(peer) != nullptr;
        if (seen.standing == Standing::Left && !is_known) forget.peers.push_back(peer);
    }
    if (forget.jobs.empty() && forget.peers.empty()) return;
    errands_.push_back(placement::Input{std::move(forget)});
}

// Takes facts of the host. Facts of the agent itself cannot be written this way.
void Agent::on(Instant /*now*/, const HostFacts& told, Effects& /*out*/) {
    store::Publish publish{told.facts};
    std::erase_if(publish.facts, [](const store::Fact& fact) {
        const std::string_view key{fact.key};
        return !key.starts_with(kImagePrefix) && !key.starts_with(kLoginPrefix) &&
               !key.starts_with(kPermitPrefix) && !key.starts_with(kServicePrefix) &&
               !key.starts_with(kNetworkPrefix) && !key.starts_with(placement::kBackupPrefix) &&
               !key.starts_with(kTrashPrefix) && !key.starts_with(placement::kAddressPrefix);
    });
    if (!publish.facts.empty()) errands_.push_back(store::Input{std::move(publish)});
    if (told.outdated_images) errands_.push_back(placement::Input{*told.outdated_images});
    if (told.limits) errands_.push_back(placement::Input{*told.limits});
    if (told.registered) errands_.push_back(placement::Input{*told.registered});
    if (told.gateway) errands_.push_back(placement::Input{*told.gateway});
    // New facts make the coordinators ask again for the replicas that wait for the former ports.
    if (told.gateway && !placement_.ledger().gateway().ports.empty()) {
        ++facts_.devices_came;
        publish_facts();
    }
    if (told.disk_warning) facts_.disk_warning = *told.disk_warning;
    if (told.short_of_memory) facts_.short_of_memory = *told.short_of_memory;
    if (told.disk_warning || told.short_of_memory) publish_facts();
    if (!told.devices) return;
    if (placement_.view().is_helped_by(*told.devices)) {
        ++facts_.devices_came;
        publish_facts();
    }
    errands_.push_back(placement::Input{*told.devices});
}

}  // namespace shoal::agent
