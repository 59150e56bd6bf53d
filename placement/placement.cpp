#include "placement/placement.h"

#include "node/base/mutant.h"
#include "node/base/overloaded.h"
#include "placement/controllers/alert_controller.h"
#include "placement/controllers/expiry.h"
#include "placement/controllers/project_controller.h"
#include "placement/controllers/release_controller.h"
#include "placement/controllers/removal.h"
#include "placement/controllers/run_controller.h"
#include "placement/copies/copy_machine.h"
#include "placement/model/state_backup.h"
#include "placement/rules/copy_groups.h"
#include "placement/rules/hooks/hook_data.h"
#include "placement/rules/slots.h"

#include <algorithm>
#include <functional>
#include <memory>
#include <set>
#include <utility>

namespace shoal::placement {
namespace {

// The host decides again whether it answers for these jobs at their shared ports.
void note_publishers(View& view, const GatewayPorts& gateway) {
    for (const auto port : gateway.ports) {
        for (const auto& name : view.names.at_ports(job::span_of(Protocol::Tcp, port))) {
            view.changed_jobs.note(name);
        }
    }
}

void forget_deleted_release(View& view, const std::string& name) {
    if (view.project_release(name) == nullptr && !view.notes.contains(name))
        view.releases.erase(name);
}

// Returns the hooks that have to run again, of the jobs whose names begin with `prefix`.
std::vector<std::string> reopen_hooks(View& view, const std::string& prefix) {
    std::vector<std::string> out;
    for (auto at = view.jobs.lower_bound(prefix);
         at != view.jobs.end() && at->first.starts_with(prefix); ++at) {
        if (forget_lost_results(view, at->first)) out.push_back(at->first);
    }
    return out;
}

}  // namespace

Placement::Placement(NodeId self, const Config& config, Random random, const Snapshot& rows)
    : view_{.self = self, .share_spec = config.share_spec},
      executor_(view_, config.executor, random.fork(), rows),
      coordinator_(view_, config.coordinator, random.fork()),
      copies_(std::make_unique<CopyMachine>(view_, executor_, random.fork(), rows)),
      config_(config) {
    controllers_.push_back(std::make_unique<RemovalController>(view_, config.coordinator));
    ExpiryActions actions;
    actions.expire_job = [this](Instant now, const job::Spec& spec, Effects& out) {
        view_.expired[spec.name] = spec.expires;
        executor_.job_changed(now, spec.name, out);
        coordinator_.wake(spec.name);
    };
    actions.set_volume_expiry = std::bind_front(&Executor::set_volume_expiry, &executor_);
    actions.remove_volume = [this](const VolumeId& id, Effects& out) {
        executor_.remove_volume({.volume = id}, out);
    };
    controllers_.push_back(std::make_unique<ExpiryController>(
        view_, executor_.volumes(), config.coordinator, std::move(actions)));
    controllers_.push_back(std::make_unique<ReleaseController>(view_, notes_));
    controllers_.push_back(std::make_unique<ProjectController>(view_, notes_));
    controllers_.push_back(std::make_unique<RunController>(view_, notes_));
    controllers_.push_back(std::make_unique<AlertController>(view_, notes_));
}

Placement::~Placement() = default;

Effects Placement::step(Instant now, const Input& input) {
    Effects out;
    std::visit(Overloaded{
                   [&](const DiskSpace& space) { executor_.set_low_disk(space.low); },
                   [&](const RuntimeTroubled& troubled) { executor_.troubled(troubled.why); },
                   [&](const LocalHealth& health) { executor_.set_unwell(health.bad); },
                   [&](const LogSpace& space) { executor_.set_low_log(space.low); },
                   [&](const SelfExcluded& self) { view_.excluded = self.excluded; },
                   [&](const OutdatedImages& found) { changes_.outdated_images = found; },
                   [&](const AlertSent& sent) { changes_.sent_alerts.push_back(sent); },
                   [&](const WebhookChanged& changed) {
                       view_.webhooks.erase(changed.name);
                       if (changed.webhook) view_.webhooks.emplace(changed.name, *changed.webhook);
                       changes_.webhooks = true;
                       changes_.jobs.insert(webhook_note(changed.name));
                   },
                   [&](const CertificateChanged& changed) {
                       view_.certificates.erase(changed.host);
                       if (changed.status)
                           view_.certificates.emplace(changed.host, *changed.status);
                       if (!view_.webhooks.empty())
                           changes_.jobs.insert(view_.routed.begin(), view_.routed.end());
                   },
                   [&](const DrainChanged& changed) {
                       view_.drained.erase(changed.node);
                       if (changed.drained) view_.drained.insert(changed.node);
                       changes_.jobs.insert(node_note(changed.node));
                   },
                   [&](const AddressSeen& seen) {
                       see_address(view_.addresses, seen);
                       changes_.jobs.insert(address_note(seen.name));
                   },
                   [&](const NearLimits& limits) {
                       view_.near_limits = limits;
                       changes_.nodes = true;
                   },
                   [&](const SelfRegistrations& all) { executor_.registered(now, all, out); },
                   [&](const RestartReplica& wish) { executor_.restart(now, wish.id, out); },
                   [&](const HostDevices& devices) { view_.devices = devices; },
                   [&](const GatewayPorts& gateway) {
                       note_publishers(view_, executor_.ledger().gateway());
                       note_publishers(view_, gateway);
                       executor_.set_gateway(gateway);
                   },
                   [&](const ImageSeen& seen) { executor_.images().seen(seen); },
                   [&](const ImageWeighed& weighed) { executor_.images().weighed(weighed); },
                   [&](const OwnFacts& own) { executor_.set_facts(now, own.facts, out); },
                   [&](const VolumeExamined& seen) {
                       copies_->examined(seen);
                       executor_.volume_examined(seen, out);
                   },
                   [&](const CopyRequest& request) { copies_->request(now, request, out); },
                   [&](const CopyTaskDone& done) { copies_->task_done(now, done); },
                   [&](const ReleaseSeen& seen) {
                       view_.releases[seen.name] = seen.release;
                       forget_deleted_release(view_, seen.name);
                       changes_.jobs.insert(seen.name);
                   },
                   [&](const ClaimRefused& refused) {
                       executor_.claim_refused(now, {refused.slot, refused.epoch});
                   },
                   [&](const auto& event) { on(now, event, out); },
               },
               input);
    coordinator_.run(now, out);
    step_controllers(now, out);
    executor_.line().run(now, out);
    // Messages to this node itself are delivered at once. They may lead to further ones.
    for (std::size_t i = 0; i < out.size();) {
        const auto* send = std::get_if<Send>(&out[i]);
        if (send == nullptr || send->to != view_.self) {
            ++i;
            continue;
        }
        const Message message = send->message;
        out.erase(out.begin() + static_cast<std::ptrdiff_t>(i));
        hear(now, view_.self, message, out);
        coordinator_.run(now, out);
        executor_.line().run(now, out);
    }
    return out;
}

void Placement::step_controllers(Instant now, Effects& out) {
    if (!settled() || view_.excluded) return;
    notes_.step(changes_, out);
    for (const auto& controller : controllers_) {
        controller->step(now, wall_, changes_, out);
    }
    changes_ = {};
    const bool awards_early = SHOAL_MUTANT(AwardBeforeNote);
    if (!awards_early) return;
    for (const Effect& effect : out) {
        const auto* published = std::get_if<PublishNote>(&effect);
        if (published != nullptr &&
            view_.see(NoteSeen{view_.self, published->job, published->note})) {
            coordinator_.wake(published->job);
        }
    }
    coordinator_.run(now, out);
}

void Placement::end_runs_at(Instant time) {
    copies_->end_runs_at(time);
}

Instant Placement::wakeup() const {
    Instant next = std::min({executor_.wakeup(), coordinator_.wakeup(), settle_by_, restart_at_});
    next = std::min({next, reloader_.wakeup(), copies_->wakeup()});
    if (view_.excluded) return next;
    for (const auto& controller : controllers_) {
        next = std::min(next, controller->wakeup());
    }
    return next;
}

std::optional<NodeId> Placement::awaited_peer(Instant now) const {
    const Instant until = notes_.synced_at();
    const auto waits = [&](const auto& controller) { return controller->wakeup() == until; };
    return until > now && std::ranges::any_of(controllers_, waits) ? view_.unsynced.latest()
                                                                   : copies_->awaited_peer();
}

void Placement::on(Instant now, const Start& start, Effects& out) {
    copies_->start(out);
    executor_.start(start, out);
    view_.facts[view_.self] = start.facts;
    if (start.alone) {
        settle(now, out);
        return;
    }
    view_.holds_runs_before = start.holds_runs_before;
    settle_by_ = now + config_.settle_max;
    restart_at_ = now + config_.restart_alone_after;
}

void Placement::settle(Instant now, Effects& out) {
    settle_by_ = restart_at_ = kNever;
    if (coordinator_.is_settled()) return;
    coordinator_.settled();
    executor_.settled(now, out);
    copies_->settle(now);
}

// Starts this node's own promises again if, after the wait, no other node is present. It may take
// longer than the wait until the others are found to be gone, so each loss calls this again.
void Placement::restart_alone(Instant now, Effects& out) {
    if (!waited_ || settled() || !view_.is_alone()) return;
    waited_ = false;
    executor_.may_restart(now, out);
}

void Placement::on(Instant now, const RuntimeListed& listed, Effects& out) {
    executor_.listed(now, listed.containers, out);
    reloader_.listed(out);
}

void Placement::on(Instant now, const RuntimeReported& reported, Effects& out) {
    executor_.reported(now, reported.report, out);
    reloader_.reported(reported.report, out);
    copies_->container_changed(now);
}

void Placement::on(Instant now, const CheckReport& report, Effects& out) {
    executor_.checked(now, report, out);
    reloader_.checked(now, report, out);
}

void Placement::on(Instant now, const JobChanged& changed, Effects& out) {
    // The job may have been the one that forbade others to recreate a volume.
    if (const job::Spec* before = view_.spec(changed.job)) {
        for (const job::Spec* spec :
             jobs_mounting(view_, volumes_of(before->container.mounts, 0))) {
            if (spec->on_volume_loss == OnVolumeLoss::Recreate) coordinator_.wake(spec->name);
        }
    }
    const job::Spec* known = view_.spec(changed.job);
    if ((known == nullptr ? 0 : known->priority) != (changed.spec ? changed.spec->priority : 0))
        coordinator_.priorities_changed();
    view_.see(changed);
    if (changed.spec && changed.spec->hooks.revision != 0) {
        for (const auto& hook : reopen_hooks(view_, changed.job)) {
            coordinator_.wake(hook);
        }
    }
    executor_.job_changed(now, changed.job, out);
    copies_->job_changed(now, changed.job);
    coordinator_.wake(changed.job);
    changes_.jobs.insert(changed.job);
}

void Placement::on(Instant now, const ClaimsSeen& seen, Effects& out) {
    std::set<SlotId> slots;
    for (const ClaimSeen& one : seen.claims) {
        coordinator_.claim_changed(now, one);
        view_.see(one);
        if (one.claim && !(*one.claim)->data.empty()) forget_lost_results(view_, one.slot.job);
        slots.insert(one.slot);
    }
    for (const ClaimSeen& one : seen.claims) {
        if (one.node == view_.self) executor_.own_claim_seen(one, out);
    }
    for (const SlotId& slot : slots) {
        executor_.claims_changed(now, slot, out);
        coordinator_.wake(slot.job);
        changes_.jobs.insert(slot.job);
    }
}

void Placement::on(Instant now, const VolumeSeen& seen, Effects& out) {
    view_.see(seen);
    if (seen.node == view_.self) executor_.own_volume_seen(seen, out);
    if (seen.node == view_.self) changes_.volumes.insert(seen.volume);
    executor_.volume_moved(now, seen.volume, out);
    copies_->volume_changed(now, seen.volume);
    if (seen.record && !seen.record->ancestors.empty()) {
        for (const auto& hook : reopen_hooks(view_, {})) {
            coordinator_.wake(hook);
        }
    }
    const auto users = view_.users.find(seen.volume.name);
    if (users == view_.users.end()) return;
    for (const auto& name : users->second) {
        coordinator_.wake(name);
        if (!view_.webhooks.empty()) changes_.jobs.insert(name);
    }
}

void Placement::on(Instant now, const CopyFactSeen& seen, Effects& out) {
    if (seen.key == kStateBackupKey) changes_.jobs.insert(node_note(seen.node));
    for (const job::Spec* spec : jobs_mounting(view_, copies_->see(now, seen, out))) {
        coordinator_.wake(spec->name);
        changes_.jobs.insert(spec->name);
    }
    executor_.line().review_holds(now);
}

void Placement::on(Instant /*now*/, const SetVolume& wish, Effects& out) {
    if (wish.folder.empty()) {
        executor_.remove_volume({.volume = wish.volume}, out);
    } else {
        executor_.hold_volume(wish.volume, wish.folder, out);
    }
}

void Placement::on(Instant now, const PermitSeen& seen, Effects& /*out*/) {
    view_.permits.see(seen);
    // The node may have declined the job before, for want of this permit.
    coordinator_.facts_changed(now, seen.node);
}

void Placement::on(Instant now, const SecretChanged& changed, Effects& out) {
    if (!view_.secrets.see(changed)) return;
    for (const auto& name : view_.secrets.users(changed.name)) {
        executor_.job_changed(now, name, out);
        coordinator_.secret_changed(name);
        changes_.jobs.insert(name);
    }
}

void Placement::on(Instant now, const NoteSeen& seen, Effects& out) {
    changes_.jobs.insert(seen.job);
    if (!seen.job.starts_with(kReleasePrefix)) {
        if (!view_.see(seen)) return;
        executor_.job_changed(now, seen.job, out);
        return coordinator_.wake(seen.job);
    }
    const bool has_changed = view_.notes.see(seen);
    forget_deleted_release(view_, seen.job);
    if (!has_changed) return;
    for (const auto& name : view_.jobs_of(project_of_release(seen.job))) {
        const JobView& known = view_.jobs.at(name);
        if (!known.marked || release_name(*known.marked) != seen.job) continue;
        on(now, JobChanged{name, known.gen, *known.marked, known.sealed_at}, out);
    }
}

void Placement::on(Instant now, const FactsSeen& seen, Effects& /*out*/) {
    const auto known = view_.facts.find(seen.node);
    const bool same = known == view_.facts.end() ? !seen.facts : seen.facts == known->second;
    if (same) return;
    view_.see(seen);
    coordinator_.facts_changed(now, seen.node);
    changes_.nodes = true;
}

void Placement::on(Instant now, const PeerChanged& changed, Effects& out) {
    if (changed.peer == view_.self) return;
    const bool was_here = view_.is_present(changed.peer);
    const auto known = view_.peers.find(changed.peer);
    const bool was_left_out = known != view_.peers.end() && known->second.left_out;
    coordinator_.peer_changed(now, changed);
    view_.see(now, changed);
    // A node that is admitted again gets the usual time to answer before its volumes are replaced.
    if (was_left_out && !changed.left_out) view_.peers.at(changed.peer).since = now;
    executor_.line().review_holds(now);
    if (was_here && present(changed.standing)) return;  // Alive or suspect: no slot moves.
    executor_.line().asker_lost(changed.peer);
    view_.unsynced.erase(changed.peer);
    if (present(changed.standing)) view_.unsynced.add(changed.peer, now);
    executor_.roster_changed(now, out);
    restart_alone(now, out);
    coordinator_.wake_all();
    changes_.nodes = true;
}

void Placement::on(Instant now, const SyncedWith& synced, Effects& out) {
    if (view_.unsynced.erase(synced.peer)) changes_.nodes = true;
    if (std::exchange(view_.holds_runs_before, {}).ms != 0) changes_.nodes = true;
    settle(now, out);
}

void Placement::on(Instant now, const Receive& receive, Effects& out) {
    if (receive.from != view_.self) hear(now, receive.from, receive.message, out);
}

void Placement::hear(Instant now, NodeId from, const Message& message, Effects& out) {
    std::visit(Overloaded{
                   [&](const BidRequest& m) { executor_.asked(now, m, from, out); },
                   [&](const Award& m) { executor_.awarded(now, m, from, out); },
                   [&](const ReloadRequest& m) { reloader_.requested(m, out); },
                   [&](const Withdrawal& m) { executor_.line().withdraw(m.job, from); },
                   [&](const Invitation& m) { coordinator_.hear(now, from, m, out); },
                   [&](const StatusRequest& m) { coordinator_.hear(now, from, m, out); },
                   [&](const auto& m) { coordinator_.hear(now, from, m); },
               },
               message);
}

void Placement::on(Instant now, const Drain& drain, Effects& out) {
    executor_.drain(now, drain, out);
}

void Placement::on(Instant now, const Persisted& persisted, Effects& out) {
    executor_.persisted(now, persisted.token, out);
    reloader_.persisted(persisted.token, out);
    copies_->persisted(now, persisted.token, out);
}

void Placement::on(Instant now, const PersistFailed& failed, Effects& out) {
    executor_.persist_failed(now, failed.token, out);
    reloader_.persist_failed(failed.token, out);
    copies_->persist_failed(now, failed.token);
}

void Placement::on(Instant now, const Tick& tick, Effects& out) {
    wall_ = tick.wall;
    executor_.set_wall(tick.wall);
    for (const auto& job : view_.notes.set_clock(tick.wall)) {
        changes_.jobs.insert(job);
        if (!view_.apply_note(job)) continue;
        executor_.job_changed(now, job, out);
        coordinator_.wake(job);
    }
    if (settle_by_ <= now) settle(now, out);
    if (restart_at_ <= now) {
        restart_at_ = kNever;
        waited_ = true;
        restart_alone(now, out);
    }
    executor_.tick(now, out);
    reloader_.tick(now, out);
    copies_->tick(now, tick.wall, out);
}

void Placement::on(Instant /*now*/, const Forget& forget, Effects& out) {
    for (const auto& job : forget.jobs) {
        if (!view_.forget(job)) continue;
        executor_.forget(job, out);
    }
    for (const NodeId& peer : forget.peers) {
        view_.forget(peer);
    }
}

std::set<std::string> Placement::gone_jobs() const {
    std::set<std::string> out = executor_.ledger().ended_jobs();
    for (const auto& [name, job] : view_.jobs) {
        if (!job.spec) out.insert(name);
    }
    for (const auto& [name, newest] : view_.begun) {
        out.insert(name);
    }
    std::erase_if(out, [&](const std::string& name) { return view_.spec(name) != nullptr; });
    return out;
}

std::vector<JobSummary> Placement::jobs() const {
    std::vector<JobSummary> out;
    for (const auto& [name, job] : view_.jobs) {
        if (job.spec) out.push_back(summary_of(*job.spec));
    }
    return out;
}

JobSummary Placement::summary_of(const job::Spec& spec) const {
    JobSummary out{.name = spec.name, .spec = spec, .sentence = sentence(spec.name)};
    for (const WantedSlot& slot : wanted_slots(view_, spec)) {
        ++out.wanted;
        const auto claims = view_.claims_of({spec.name, slot.index});
        const bool healthy = std::any_of(claims.begin(), claims.end(), [&](const Held& held) {
            return held.claim.state == ClaimState::Healthy && view_.is_present(held.node);
        });
        if (healthy) ++out.healthy;
    }
    return out;
}

}  // namespace shoal::placement
