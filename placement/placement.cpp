#include "placement/placement.h"

#include "node/base/mutant.h"
#include "node/base/overloaded.h"
#include "placement/cluster_changes.h"
#include "placement/controllers/alert_controller.h"
#include "placement/controllers/expiry.h"
#include "placement/controllers/project_controller.h"
#include "placement/controllers/release_controller.h"
#include "placement/controllers/removal.h"
#include "placement/controllers/run_controller.h"
#include "placement/copies/copy_machine.h"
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
                   [&](const BackupDefaultChanged& changed) {
                       view_.backs_up_by_default = changed.is_on;
                       for (const auto& [volume, jobs] : view_.users) {
                           changes_.jobs.insert(jobs.begin(), jobs.end());
                       }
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

void Placement::allow_rebalance(bool is_allowed) {
    copies_->allow_rebalance(is_allowed);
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
    copies_->containers_listed();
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

void Placement::on(Instant /*now*/, const SetVolume& wish, Effects& out) {
    if (wish.folder.empty()) {
        executor_.remove_volume({.volume = wish.volume, .recoverable = wish.recoverable}, out);
    } else {
        executor_.hold_volume(wish.volume, wish.folder, out);
    }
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
