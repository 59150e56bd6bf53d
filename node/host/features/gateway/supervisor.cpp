#include "node/host/features/gateway/supervisor.h"

#include "node/agent/facts.h"
#include "node/gateway/admission.h"
#include "node/gateway/gaps.h"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <mutex>

namespace shoal::host::gateway {
namespace {

// Changes of claims, jobs and members often come together.
constexpr std::chrono::milliseconds kRefreshDelay{10};
constexpr std::chrono::milliseconds kTickInterval{500};
constexpr std::chrono::milliseconds kGapInterval{200};

// The keys that matter besides those of jobs and claims, which the view reports.
Changes::Prefixes state_prefixes() {
    return {"node/", std::string{agent::kNetworkPrefix}, std::string{placement::kSecretPrefix},
            std::string{kStatePrefix}};
}

std::set<std::string> jobs_of(const Snapshot& snapshot) {
    std::set<std::string> out;
    for (const auto& [key, entry] : snapshot.wanted.table.entries) {
        out.insert({entry.job, entry.route.auth.forward_job});
        for (const auto& target : entry.targets) {
            out.insert(target.job);
        }
    }
    for (const auto& rejected : snapshot.wanted.table.rejected) {
        out.insert(rejected.job);
    }
    return out;
}

Report failure_report(std::shared_ptr<const Snapshot> snapshot, const Error& error) {
    const auto retry_at = std::chrono::steady_clock::now() + 4 * kTickInterval;
    return {std::move(snapshot), {}, {.error = error.detail, .retry_at = retry_at}};
}

}  // namespace

// The part that runs on a thread. The loop reads it only while no work is in progress.
struct Supervisor::Worker {
    Directory directory;
    Proxy proxy{directory};
    MaterialCache cache{directory};
    shoal::gateway::GapTracker gap_tracker{};
    std::mutex mutex{};  // It orders shut_down() with work that is in progress.
    bool has_ended = false;

    // Without a setup, HAProxy must not run.
    Report apply(std::shared_ptr<const Snapshot> snapshot,
                 const std::optional<shoal::gateway::NodeSetup>& setup,
                 const std::set<std::string>& lost) {
        const std::scoped_lock lock{mutex};
        Report out{.snapshot = std::move(snapshot)};
        const auto& wanted = out.snapshot->wanted;
        if (!wanted.table.empty()) out.derived = cache.derive(*out.snapshot);
        if (!setup || has_ended) {
            gap_tracker = {};
            if (directory.exists()) proxy.stop();
            return out;
        }
        const auto gaps = gap_tracker.update(wanted, out.snapshot->now, accepts_connections);
        out.status = proxy.apply(render(wanted, out.derived.materials, *setup, gaps));
        if (!gaps.empty()) out.status.retry_at = std::chrono::steady_clock::now() + kGapInterval;
        out.derived.materials.certificates.clear();
        std::ranges::for_each(lost, destroy_connections);
        proxy.delete_retired_servers();
        out.is_running = proxy.is_running();
        return out;
    }
};

Supervisor::Supervisor(asio::io_context& loop, Node& node, MakeApiServer make_api_server)
    : loop_(loop),
      node_(node),
      make_api_server_(std::move(make_api_server)),
      worker_(new Worker{Directory{node.options().socket}}),
      issuer_(std::make_shared<Issuer>(*node.member())),
      refresh_alarm_(loop),
      tick_alarm_(loop) {
    progress_.is_active = worker_->directory.exists();
}

void Supervisor::watch() {
    auto prefixes = state_prefixes();
    prefixes.insert(prefixes.end(),
                    {std::string{agent::kJobPrefix}, std::string{agent::kClaimPrefix},
                     std::string{placement::kNotePrefix}});
    node_.changes().await(std::move(prefixes), node_.changes().now(), std::chrono::years{100},
                          [weak = weak_from_this()] {
                              if (const auto self = weak.lock()) self->watch();
                          });
    if (read_changes()) refresh_soon();
    reserve_ports();
}

// Admission cannot see an automatic rollback, or a write through another node at the same time.
void Supervisor::reserve_ports() {
    Member& member = *node_.member();
    const auto settings = read_settings(member.cluster());
    placement::GatewayPorts wanted;
    if (!is_off() && shoal::gateway::is_in_use({member.cluster().view(), settings})) {
        const auto& option = node_.options().gateway;
        wanted = {{settings.http_port, settings.https_port}, option == "on" ? "" : option};
    }
    if (!is_off()) wanted.configured = {settings.http_port, settings.https_port};
    if (std::exchange(progress_.reserved, wanted) != wanted) member.publish({.gateway = wanted});
}

// Returns true if a change concerns the gateway.
bool Supervisor::read_changes() {
    const ClusterView& cluster = node_.member()->cluster();
    const auto since = std::exchange(progress_.change, node_.changes().now());
    std::set<std::string> jobs;
    const bool knows_jobs = cluster.view().changed_jobs.read(progress_.job_position, jobs);
    if (!progress_.is_active) {
        return !cluster.view().routed.empty() || !read_settings(cluster).ui.empty();
    }
    const auto keys = node_.changes().after(state_prefixes(), since);
    if (!knows_jobs || !keys) return true;
    for (const auto& key : *keys) {
        if (key.starts_with(agent::kVirtualAddressPrefix)) continue;
        const auto container =
            key.starts_with(agent::kNetworkPrefix)
                ? placement::parse_claim_key(key.substr(agent::kNetworkPrefix.size()))
                : std::nullopt;
        if (!container) return true;
        jobs.insert(container->slot.job);
    }
    return std::ranges::any_of(jobs, [&](const std::string& name) {
        return progress_.jobs.contains(name) || cluster.view().routed.contains(name);
    });
}

void Supervisor::refresh_soon() {
    const bool is_scheduled =
        progress_.is_active && progress_.is_dirty && report_.snapshot->now.ms != 0;
    progress_.is_active = progress_.is_dirty = true;
    if (!is_scheduled) refresh_alarm_.set_in(kRefreshDelay, [this] { refresh(); });
}

void Supervisor::refresh() {
    Member& member = *node_.member();
    if (progress_.is_busy) return;
    tick_alarm_.set_in(kTickInterval, [this] { tick(); });
    const auto snapshot = std::make_shared<const Snapshot>(take_snapshot(member));
    const bool serves = !is_off() && !snapshot->wanted.table.empty();
    const bool has_earlier_proxy = report_.snapshot->now.ms == 0 && worker_->directory.has_master();
    if (!serves) {
        listeners_.reset();
        hang_watch_.reset();
    } else if (!listeners_) {
        hang_watch_ = std::make_shared<HangWatch>(worker_->directory);
        listeners_ = std::make_shared<Listeners>(loop_, member, worker_->directory,
                                                 node_setup(node_.options().gateway));
    }
    const auto opened = serves ? listeners_->serve(snapshot, make_api_server_) : Result<void>{};
    // The HAProxy of an earlier agent knows more than a node that has just started.
    if (has_earlier_proxy && !member.cluster().settled()) return;
    progress_.is_dirty = false;
    progress_.jobs = jobs_of(*snapshot);
    if (!opened) return finish(failure_report(snapshot, opened.error()));
    progress_.is_busy = true;
    member.birth().disks->run(
        {.place = "gateway", .what = "configuring the gateway"},
        [worker = worker_, snapshot, lost = take_lost_addresses(*snapshot),
         setup = serves ? std::optional{listeners_->setup()} : std::nullopt]() -> Result<Report> {
            return worker->apply(snapshot, setup, lost);
        },
        [weak = weak_from_this(), snapshot](Result<Report> report) {
            const auto self = weak.lock();
            if (!self) return;
            self->finish(report ? std::move(*report) : failure_report(snapshot, report.error()));
        });
}

void Supervisor::finish(Report report) {
    progress_.is_busy = false;
    if (!report.status.error.empty() && report.status.error != report_.status.error) {
        spdlog::warn("gateway: {}", report.status.error);
    }
    report_ = std::move(report);
    if (report_.status.is_current) served_ = report_.snapshot;
    if (!report_.is_running) served_.reset();
    if (progress_.is_dirty) return refresh_alarm_.set_in(kRefreshDelay, [this] { refresh(); });
    if (report_.snapshot->wanted.table.empty()) {
        progress_.is_active = false;
        return tick_alarm_.call_off();
    }
    const auto retry_at = report_.status.retry_at;
    if (retry_at) {
        tick_alarm_.set_at(std::min(*retry_at, std::chrono::steady_clock::now() + kTickInterval),
                           [this] { tick(); });
    }
    if (node_.member()->cluster().settled()) issuer_->check(*report_.snapshot, report_.derived);
}

// Notices what no change of the cluster state announces.
void Supervisor::tick() {
    tick_alarm_.set_in(kTickInterval, [this] { tick(); });
    const Member& member = *node_.member();
    if (hang_watch_) hang_watch_->check(*member.birth().disks);
    if (progress_.is_busy) return;
    const auto* network = member.sight().network;
    const auto detours = network == nullptr ? decltype(progress_.detours){} : network->detours;
    const auto retry_at = report_.status.retry_at;
    const bool is_due = std::exchange(progress_.detours, detours) != detours || read_changes() ||
                        progress_.is_dirty ||
                        member.clock().wall() >= report_.snapshot->outdated_at ||
                        (retry_at && *retry_at <= std::chrono::steady_clock::now()) ||
                        report_.is_running != worker_->proxy.is_running();
    if (is_due) return refresh();
    if (member.cluster().settled()) issuer_->check(*report_.snapshot, report_.derived);
}

// Returns the addresses that HAProxy has used on nodes which have gone silent since.
std::set<std::string> Supervisor::take_lost_addresses(const Snapshot& snapshot) {
    const auto& view = node_.member()->cluster().view();
    std::map<NodeId, std::set<std::string>> current;
    for (const auto& [id, servers] : snapshot.wanted.servers) {
        for (const auto* group : {&servers.replicas, &servers.forward}) {
            for (const auto& [name, server] : *group) {
                current[server.node].insert(server.address);
            }
        }
    }
    std::set<std::string> out;
    for (auto& [node, addresses] : addresses_) {
        const auto peer = view.peers.find(node);
        const auto standing = peer == view.peers.end() ? Standing::Alive : peer->second.standing;
        if (standing == Standing::Suspect || standing == Standing::AgentDown) {
            current[node].merge(addresses);
        }
        if (standing != Standing::Dead && standing != Standing::Unreachable) continue;
        std::ranges::set_difference(addresses, current[node], std::inserter(out, out.end()));
    }
    addresses_ = std::move(current);
    return out;
}

void Supervisor::shut_down() {
    const std::scoped_lock lock{worker_->mutex};
    worker_->has_ended = true;
    if (worker_->directory.exists()) worker_->proxy.stop();
}

const shoal::gateway::AccessLog* Supervisor::log() const {
    return listeners_ ? &listeners_->log() : nullptr;
}

}  // namespace shoal::host::gateway
