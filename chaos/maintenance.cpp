#include "chaos/maintenance.h"

#include "chaos/nemesis.h"
#include "chaos/workload.h"
#include "node/agent/node_settings.h"
#include "placement/maintenance/rebalance.h"

#include <algorithm>
#include <chrono>
#include <functional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace shoal::chaos {
namespace {

using placement::ContainerId;
using placement::NodeMode;
using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr Host kMaintainedNodes = 4;  // Host 0 stays open, so there is always a place.
constexpr std::uint64_t kSettingRequests = std::uint64_t{1} << 41U;  // far from all others
constexpr std::uint32_t kSimulatedDrainMs = 180'000;

bool is_tied_to_node(const std::string& name) {
    return name == "data" || name == "logs";
}

job::Spec maintained_job(const std::string& name, std::uint64_t version) {
    job::Spec spec{.name = name, .replicas = 1};
    spec.container.image = "web";
    spec.container.command = {std::to_string(version)};
    spec.container.need = {100, 64ULL << 20U};
    spec.global = name == "logs";
    if (name == "web") spec.container.health = quick_check();
    if (name == "slow") start_slowly(spec);
    if (name == "web" || name == "slow") spec.replicas = 2;
    if (name == "wide") spec.replicas = 6;
    if (name == "data") spec.container.mounts.push_back({.source = "data", .target = "/data"});
    return spec;
}

bool is_serving(const Container& container) {
    return container.passed || !job::asks(container.check);
}

// Checks S75 and S76 at every step, and passes the step on.
class MaintenanceOracle final : public Observer {
public:
    MaintenanceOracle(Cluster& cluster, Oracles& oracles, Observer& next)
        : cluster_(cluster), oracles_(oracles), next_(next) {}

    void set_faults(bool faults) { faults_ = faults; }

    void stepped(Instant now, const Machine& m, const agent::Input& input,
                 const agent::Effects& effects) override {
        bool settings_changed = false;
        for (const auto& effect : effects) {
            const auto* entry = std::get_if<agent::EntryChanged>(&effect);
            if (entry != nullptr && agent::is_settings_key(entry->key, m.id)) {
                settings_changed = true;
            }
            // An update that finds no room stops first, whatever the nodes' modes are.
            const auto* stop = std::get_if<agent::StopContainer>(&effect);
            if (stop != nullptr && stop->reason != placement::StopReason::Replaced) {
                check_is_replaced(m, stop->id);
            }
        }
        for (const auto& [id, promise] : m.agent->placement().ledger().all()) {
            const bool is_new = promised_.emplace(m.host, id).second;
            if (is_new && !settings_changed) check_may_accept(m, promise);
        }
        next_.stepped(now, m, input, effects);
    }

    void container_runs(Instant now, const Machine& m, const ContainerId& id) override {
        next_.container_runs(now, m, id);
    }

    void check_passed(Instant now, const Machine& m, const ContainerId& id) override {
        next_.check_passed(now, m, id);
    }

    // S75: without faults, a replica that serves ends only while another of its slot serves.
    // Jobs with `order: stop-first` are exempt.
    void check_is_replaced(const Machine& m, const ContainerId& id) {
        const auto own = m.containers.find(id);
        if (faults_ || own == m.containers.end() || !is_serving(own->second)) return;
        const job::Spec* spec = m.agent->placement().view().spec(id.slot.job);
        if (spec != nullptr && spec->update.order == job::UpdateOrder::StopFirst) return;
        if (is_tied_to_node(id.slot.job) || !ending_.emplace(m.host, id).second) return;
        for (const auto& other : cluster_.machines()) {
            for (const auto& [its, container] : other->containers) {
                const bool ends = ending_.contains({other->host, its});
                if (its.slot == id.slot && is_serving(container) && !ends) return;
            }
        }
        oracles_.fail("S75", m.facts.name + " ends " + to_string(id.slot) + " before it has moved");
    }

private:
    // S76: a node that knows of its cordon takes no replica but those that a cordon allows.
    void check_may_accept(const Machine& m, const placement::Promise& promise) {
        if (agent::read_settings(m.agent->store(), m.id).mode.value == NodeMode::Open) return;
        const bool in_place = promise.replaces && promise.replaces->node == m.id;
        const bool has_volume = promise.slot.job == "data" && !m.volumes.empty();
        if (promise.spec.global || in_place || has_volume) return;
        oracles_.fail("S76", m.facts.name + " is cordoned and takes " + to_string(promise.slot));
    }

    Cluster& cluster_;
    Oracles& oracles_;
    Observer& next_;
    bool faults_ = false;
    std::set<std::pair<Host, ContainerId>> promised_;
    std::set<std::pair<Host, ContainerId>> ending_;
};

class MaintenanceRun {
public:
    explicit MaintenanceRun(std::uint64_t seed)
        : cluster_{{.nodes = kMaintainedNodes}, seed},
          oracles_{cluster_},
          workload_{cluster_, oracles_, Random{seed}},
          oracle_{cluster_, oracles_, workload_},
          random_{~seed} {
        cluster_.set_observer(&oracle_);
    }

    std::optional<Violation> run() {
        for (const auto phase :
             {&MaintenanceRun::deploy, &MaintenanceRun::maintain,
              &MaintenanceRun::maintain_in_faults, &MaintenanceRun::drain_and_rebalance,
              &MaintenanceRun::shut_down_together}) {
            if (!oracles_.violation()) (this->*phase)();
        }
        if (!oracles_.violation()) oracles_.check_at_rest();
        return oracles_.violation();
    }

private:
    void deploy() {
        cluster_.boot_all();
        cluster_.run_for(seconds{5});
        for (const auto* name : {"web", "single", "slow", "data", "logs"}) {
            workload_.submit(0, maintained_job(name, 0));
        }
        settle();
        const Host cordoned = any_other();
        set_mode(0, cordoned, {.value = NodeMode::Cordoned});
        cluster_.run_for(seconds{3});
        restart_agent(cordoned);
        cluster_.run_for(seconds{3});
        workload_.submit(0, maintained_job("wide", 0));
        settle();
    }

    void maintain() {
        for (int step = 0; step < 12 && !oracles_.violation(); ++step) {
            const auto kind = random_.below(6);
            if (kind == 0) {
                reboot(any_other());
            } else if (kind == 1) {
                restart_agent(any_other());
            } else {
                change_something(0, false);
            }
            cluster_.run_for(milliseconds{500 + static_cast<int>(random_.below(5'000))});
        }
    }

    void maintain_in_faults() {
        oracle_.set_faults(true);
        Faults faults;
        faults.full_disks = faults.rollbacks = faults.leaves = faults.lost_host = false;
        faults.forgeries = faults.graves = false;
        nemesis_.emplace(cluster_, oracles_, faults, random_.fork())
            .run_until(cluster_.now() + seconds{40});
        for (int step = 0; step < 20; ++step) {
            change_something(static_cast<Host>(random_.below(kMaintainedNodes)), true);
            cluster_.run_for(seconds{2});
            oracles_.check_cluster();
        }
        nemesis_->heal();
        expect("L2", "the stores differ",
               [&] { return !oracles_.l1_views_are_true() && !oracles_.l2_stores_are_equal(); });
        // Faults that were scheduled before the healing end by then.
        cluster_.run_for(seconds{15});
    }

    void drain_and_rebalance() {
        const Host drained = any_other();
        for (Host host = 1; host < kMaintainedNodes; ++host) {
            set_mode(0, host, {.value = host == drained ? NodeMode::Drained : NodeMode::Open});
        }
        const auto& containers = cluster_.machine(drained).containers;
        expect("L31", "a drained node keeps a replica that could move", [&] {
            return std::all_of(containers.begin(), containers.end(), [](const auto& item) {
                return is_tied_to_node(item.first.slot.job);
            });
        });
        settle();
        set_mode(0, drained, {});
        settle();
        oracle_.set_faults(false);
        const auto plan = placement::plan_rebalance(view_of(0));
        if (plan.moves.empty()) oracles_.fail("L32", "a rebalance leaves a node empty");
        for (const auto& move : plan.moves) {
            carry_out(move);
        }
        settle();
        if (!placement::plan_rebalance(view_of(0)).moves.empty()) {
            oracles_.fail("L32", "a second rebalance moves a replica");
        }
    }

    // S77: nodes that shut down together wait for nothing, and move nothing, also when they boot.
    void shut_down_together() {
        const auto before = running();
        for (Host host = 0; host < kMaintainedNodes; ++host) {
            cluster_.feed(host, agent::PrepareShutdown{kSimulatedDrainMs});
            cluster_.run_for(milliseconds{static_cast<int>(random_.below(150))});
        }
        cluster_.run_for(seconds{2});
        for (Host host = 0; host < kMaintainedNodes; ++host) {
            if (!has_departed(host)) oracles_.fail("S77", "a node waits although all shut down");
            cluster_.kill_host(host);
        }
        cluster_.boot_all();
        settle();
        if (running() != before) oracles_.fail("S77", "a replica moved although all shut down");
    }

    void change_something(Host asked, bool with_deadline) {
        const auto kind = random_.below(5);
        if (kind < 2) {
            const std::vector<std::string> names{"web", "single", "slow", "data", "logs"};
            const auto& name = names[random_.below(names.size())];
            workload_.submit(asked, maintained_job(name, ++changes_));
            return;
        }
        placement::ModeSetting mode{.value = static_cast<NodeMode>(kind - 2)};
        if (with_deadline && mode.value == NodeMode::Drained && random_.below(2) == 0) {
            mode.deadline = WallTime{cluster_.wall(cluster_.machine(asked)).ms + 2'000};
        }
        set_mode(asked, any_other(), mode);
    }

    void restart_agent(Host host) {
        cluster_.feed(host, agent::Restarting{});
        cluster_.run_for(milliseconds{150});
        cluster_.kill_agent(host);
        cluster_.boot(host);
    }

    void reboot(Host host) {
        cluster_.feed(host, agent::PrepareShutdown{kSimulatedDrainMs});
        cluster_.run_for(milliseconds{500});
        expect("L31", "the drain before a shutdown does not end",
               [&] { return has_departed(host); });
        for (const auto& [id, container] : cluster_.machine(host).containers) {
            oracle_.check_is_replaced(cluster_.machine(host), id);
        }
        cluster_.feed(host, agent::Restarting{});
        cluster_.run_for(milliseconds{150});
        cluster_.kill_host(host);
        cluster_.run_for(seconds{1 + static_cast<int>(random_.below(10))});
        cluster_.boot(host);
    }

    void carry_out(const placement::PlannedMove& move) {
        const placement::ReplicaMove wish{move.slot, move.epoch, move.to,
                                          cluster_.wall(cluster_.machine(0))};
        write(0, agent::move_key(move.from), {.move = wish});
        expect("L32", to_string(move.slot) + " does not move as planned", [&] {
            const auto claims = view_of(0).claims_of(move.slot);
            return claims.size() == 1 && claims.front().node == move.to;
        });
    }

    void set_mode(Host asked, Host host, const placement::ModeSetting& mode) {
        write(asked, agent::mode_key(cluster_.machine(host).id), {.mode = mode});
    }

    void write(Host asked, std::string key, const placement::NodeSettings& settings) {
        ++changes_;
        cluster_.feed(asked, agent::ClientWrite{.request = kSettingRequests + changes_,
                                                .key = std::move(key),
                                                .body = Blob{placement::encode_settings(settings)},
                                                .submission = {kSettingRequests, changes_},
                                                .wall = cluster_.wall(cluster_.machine(asked))});
    }

    void expect(const char* invariant, const std::string& otherwise,
                const std::function<bool()>& holds) {
        if (oracles_.violation() || cluster_.run_until(holds, seconds{170})) return;
        oracles_.fail(invariant, otherwise);
    }

    // Waits until all jobs are complete and up to date, and their trials are over.
    void settle() {
        cluster_.run_for(seconds{2});
        expect("L3", "the jobs do not settle", [&] {
            return !oracles_.l3_jobs_are_whole() && !oracles_.l4_nothing_waits() &&
                   !oracles_.l6_jobs_are_up_to_date();
        });
        cluster_.run_for(seconds{6});
    }

    [[nodiscard]] std::set<std::pair<Host, ContainerId>> running() const {
        std::set<std::pair<Host, ContainerId>> out;
        for (const auto& m : cluster_.machines()) {
            for (const auto& [id, container] : m->containers) {
                out.emplace(m->host, id);
            }
        }
        return out;
    }

    [[nodiscard]] bool has_departed(Host host) const {
        const auto& view = view_of(host);
        return view.facts.at(view.self).availability.departure == placement::Departure::Finished;
    }

    [[nodiscard]] const placement::View& view_of(Host host) const {
        return cluster_.machines()[host]->agent->placement().view();
    }

    [[nodiscard]] Host any_other() {
        return 1 + static_cast<Host>(random_.below(kMaintainedNodes - 1));
    }

    Cluster cluster_;
    Oracles oracles_;
    Workload workload_;
    MaintenanceOracle oracle_;
    Random random_;
    std::optional<Nemesis> nemesis_;  // events that it has scheduled refer to it
    std::uint64_t changes_ = 0;
};

}  // namespace

std::optional<Violation> run_maintenance(std::uint64_t seed) {
    return MaintenanceRun{seed}.run();
}

}  // namespace shoal::chaos
