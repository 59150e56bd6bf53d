// A run of its own, in which operators cordon, drain, reboot and rebalance nodes while jobs are
// updated: first without faults, then with them. It checks S75 to S77, L31 and L32, besides the
// safety invariants of every run.
#include "chaos/nemesis.h"
#include "chaos/scenarios/scenario_run.h"
#include "chaos/scenarios/scenarios.h"
#include "node/agent/node_settings.h"
#include "placement/rules/rebalance.h"

#include <algorithm>
#include <chrono>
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

// Checks S75 and S76 at every step.
class MaintenanceOracle final : public Observer {
public:
    MaintenanceOracle(Cluster& cluster, Oracles& oracles) : cluster_(cluster), oracles_(oracles) {}

    void set_faults(bool faults) { faults_ = faults; }

    void stepped(Instant /*now*/, const Machine& m, const agent::Input& /*input*/,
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
    bool faults_ = false;
    std::set<std::pair<Host, ContainerId>> promised_;
    std::set<std::pair<Host, ContainerId>> ending_;
};

class MaintenanceRun final : public ScenarioRun {
public:
    explicit MaintenanceRun(const ScenarioOptions& options)
        : ScenarioRun{kMaintainedNodes, options}, oracle_{cluster(), oracles()} {
        watch(oracle_);
    }

    std::optional<Violation> run() {
        for (const auto phase :
             {&MaintenanceRun::deploy, &MaintenanceRun::maintain,
              &MaintenanceRun::maintain_in_faults, &MaintenanceRun::drain_and_rebalance,
              &MaintenanceRun::shut_down_together}) {
            if (!oracles().violation()) (this->*phase)();
        }
        if (!oracles().violation()) oracles().check_at_rest();
        return oracles().violation();
    }

private:
    void deploy() {
        start(seconds{5});
        for (const auto* name : {"web", "single", "slow", "data", "logs"}) {
            workload().submit(0, maintained_job(name, 0));
        }
        settle();
        const Host cordoned = any_other();
        set_mode(0, cordoned, {.value = NodeMode::Cordoned});
        cluster().run_for(seconds{3});
        restart_agent(cordoned);
        cluster().run_for(seconds{3});
        workload().submit(0, maintained_job("wide", 0));
        settle();
    }

    void maintain() {
        for (int step = 0; step < 12 && !oracles().violation(); ++step) {
            const auto kind = random().below(6);
            if (kind == 0) {
                reboot(any_other());
            } else if (kind == 1) {
                restart_agent(any_other());
            } else {
                change_something(0, false);
            }
            cluster().run_for(milliseconds{500 + static_cast<int>(random().below(5'000))});
        }
    }

    void maintain_in_faults() {
        oracle_.set_faults(true);
        Faults faults;
        faults.full_disks = faults.rollbacks = faults.leaves = faults.lost_host = false;
        faults.forgeries = faults.graves = false;
        nemesis_.emplace(cluster(), oracles(), faults, random().fork())
            .run_until(cluster().now() + seconds{40});
        for (int step = 0; step < 20; ++step) {
            change_something(any_host(), true);
            cluster().run_for(seconds{2});
            oracles().check_cluster();
        }
        nemesis_->heal();
        expect("L2", "the stores differ",
               [&] { return !oracles().l1_views_are_true() && !oracles().l2_stores_are_equal(); });
        // Faults that were scheduled before the healing end by then.
        cluster().run_for(seconds{15});
    }

    void drain_and_rebalance() {
        const Host drained = any_other();
        for (Host host = 1; host < kMaintainedNodes; ++host) {
            set_mode(0, host, {.value = host == drained ? NodeMode::Drained : NodeMode::Open});
        }
        const auto& containers = cluster().machine(drained).containers;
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
        if (plan.moves.empty()) oracles().fail("L32", "a rebalance leaves a node empty");
        for (const auto& move : plan.moves) {
            carry_out(move);
        }
        settle();
        if (!placement::plan_rebalance(view_of(0)).moves.empty()) {
            oracles().fail("L32", "a second rebalance moves a replica");
        }
    }

    // S77: nodes that shut down together wait for nothing, and move nothing, also when they boot.
    void shut_down_together() {
        const auto before = replicas();
        for (Host host = 0; host < kMaintainedNodes; ++host) {
            cluster().feed(host, agent::PrepareShutdown{kSimulatedDrainMs});
            cluster().run_for(milliseconds{static_cast<int>(random().below(150))});
        }
        cluster().run_for(seconds{2});
        for (Host host = 0; host < kMaintainedNodes; ++host) {
            if (!has_departed(host)) oracles().fail("S77", "a node waits although all shut down");
            cluster().kill_host(host);
        }
        cluster().boot_all();
        settle();
        if (replicas() != before) oracles().fail("S77", "a replica moved although all shut down");
    }

    void change_something(Host asked, bool with_deadline) {
        const auto kind = random().below(5);
        if (kind < 2) {
            const std::vector<std::string> names{"web", "single", "slow", "data", "logs"};
            const auto& name = names[random().below(names.size())];
            workload().submit(asked, maintained_job(name, ++changes_));
            return;
        }
        placement::ModeSetting mode{.value = static_cast<NodeMode>(kind - 2)};
        if (with_deadline && mode.value == NodeMode::Drained && random().below(2) == 0) {
            mode.deadline = WallTime{cluster().wall(cluster().machine(asked)).ms + 2'000};
        }
        set_mode(asked, any_other(), mode);
    }

    void restart_agent(Host host) {
        cluster().feed(host, agent::Restarting{});
        cluster().run_for(milliseconds{150});
        cluster().kill_agent(host);
        cluster().boot(host);
    }

    void reboot(Host host) {
        cluster().feed(host, agent::PrepareShutdown{kSimulatedDrainMs});
        cluster().run_for(milliseconds{500});
        expect("L31", "the drain before a shutdown does not end",
               [&] { return has_departed(host); });
        for (const auto& [id, container] : cluster().machine(host).containers) {
            oracle_.check_is_replaced(cluster().machine(host), id);
        }
        cluster().feed(host, agent::Restarting{});
        cluster().run_for(milliseconds{150});
        cluster().kill_host(host);
        cluster().run_for(seconds{1 + static_cast<int>(random().below(10))});
        cluster().boot(host);
    }

    void carry_out(const placement::PlannedMove& move) {
        const placement::ReplicaMove wish{move.slot, move.epoch, move.to,
                                          cluster().wall(cluster().machine(0))};
        write(0, agent::move_key(move.from), {.move = wish});
        expect("L32", to_string(move.slot) + " does not move as planned", [&] {
            const auto claims = view_of(0).claims_of(move.slot);
            return claims.size() == 1 && claims.front().node == move.to;
        });
    }

    void set_mode(Host asked, Host host, const placement::ModeSetting& mode) {
        write(asked, agent::mode_key(cluster().machine(host).id), {.mode = mode});
    }

    void write(Host asked, std::string key, const placement::NodeSettings& settings) {
        write_entry(asked, std::move(key), placement::encode_settings(settings));
    }

    // Waits until all jobs are complete and up to date, and their trials are over.
    void settle() {
        cluster().run_for(seconds{2});
        expect("L3", "the jobs do not settle", [&] {
            return !oracles().l3_jobs_are_whole() && !oracles().l4_nothing_waits() &&
                   !oracles().l6_jobs_are_up_to_date();
        });
        cluster().run_for(seconds{6});
    }

    [[nodiscard]] bool has_departed(Host host) const {
        const auto& view = view_of(host);
        return view.facts.at(view.self).availability.departure == placement::Departure::Finished;
    }

    [[nodiscard]] Host any_other() {
        return 1 + static_cast<Host>(random().below(kMaintainedNodes - 1));
    }

    MaintenanceOracle oracle_;
    std::optional<Nemesis> nemesis_;  // events that it has scheduled refer to it
    std::uint64_t changes_ = 0;
};

}  // namespace

std::optional<Violation> run_maintenance(const ScenarioOptions& options) {
    return MaintenanceRun{options}.run();
}

}  // namespace shoal::chaos
