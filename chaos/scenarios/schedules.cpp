// Runs of scheduled jobs and chains under faults (S85 to S89, L34, L35).
#include "chaos/scenarios/scenario_run.h"
#include "chaos/scenarios/scenarios.h"
#include "placement/controllers/note_keeper.h"

#include <chrono>
#include <map>
#include <string>
#include <tuple>
#include <utility>
#include <variant>
#include <vector>

namespace shoal::chaos {
namespace {

constexpr Host kScheduleHosts = 3;

// Its replicas succeed after 3 s.
job::Spec triggered_job(const std::string& name, const std::string& cron) {
    job::Spec spec{.name = name};
    spec.container.image = "once";
    spec.container.stop_grace_ms = 500;
    spec.restart = job::RestartPolicy::Never;
    if (cron.empty()) {
        spec.manual = job::ManualStart::Only;
    } else {
        spec.schedule.push_back({.cron = cron});
    }
    return spec;
}

// Checks the containers that start against the runs that any node has recorded.
class ScheduleOracle final : public Observer {
public:
    ScheduleOracle(Cluster& cluster, Oracles& oracles, ScheduleStory story)
        : cluster_(cluster), oracles_(oracles), story_(story) {}

    void stepped(Instant /*now*/, const Machine& machine, const agent::Input& /*input*/,
                 const agent::Effects& effects) override {
        for (const auto& effect : effects) {
            std::visit([&](const auto& one) { this->check(machine, one); }, effect);
        }
    }

    void container_runs(Instant /*now*/, const Machine& machine,
                        const placement::ContainerId& id) override {
        const std::int64_t run = run_of_.at({machine.host, id});
        const int starts = ++starts_[{id.slot.job, run, id.slot.index}];
        if (story_ == ScheduleStory::HostKills || story_ == ScheduleStory::Partitions) return;
        if (starts > 1) {
            oracles_.fail("S85", to_string(id.slot) + " starts twice for " + std::to_string(run));
        }
        if (id.slot.job == "report" && !has_finished("settle", run)) {
            oracles_.fail("S87", "report starts before settle for " + std::to_string(run));
        }
    }

    // L34: each tick in that time has a final record, and at least half of them have run.
    void check_ticks(const std::string& job, std::int64_t period_ms, WallTime from, WallTime to) {
        std::int64_t balance = 0;
        for (auto time = (from.ms / period_ms + 1) * period_ms; time <= to.ms; time += period_ms) {
            const auto found = records_[job].find(time);
            if (found == records_[job].end() ||
                found->second.state == placement::RunState::Running) {
                return oracles_.fail("L34", job + " has no result for " + std::to_string(time));
            }
            const bool has_run = starts_.contains({job, time, 0U});
            if (has_succeeded(found->second) && !has_run) {
                return oracles_.fail("L34", job + " has not run for " + std::to_string(time));
            }
            balance += has_run ? 1 : -1;
        }
        if (balance < 0) oracles_.fail("L34", "most ticks of " + job + " have not run");
    }

    [[nodiscard]] std::size_t all_starts() const { return starts_.size(); }

private:
    void check(const Machine& /*machine*/, const auto& /*effect*/) {}

    void check(const Machine& /*machine*/, const agent::FactChanged& changed) {
        if (!changed.key.starts_with(placement::kNotePrefix) || !changed.value) return;
        auto& known = records_[changed.key.substr(placement::kNotePrefix.size())];
        const auto note = placement::decode_note(changed.value->view());
        if (!note) return oracles_.fail("S86", changed.key + " does not decode");
        for (const auto& run : note->runs) {
            auto& record = known.try_emplace(run.time_ms, run).first->second;
            const std::vector<placement::RunRecord> both{record, run};
            record = placement::join_runs(both, {}).front();
        }
    }

    void check(const Machine& machine, const agent::StartContainer& start) {
        const auto* promise = machine.agent->placement().ledger().find(start.id);
        run_of_[{machine.host, start.id}] = promise == nullptr ? 0 : promise->spec.run.time_ms;
    }

    // S86: no node asks for bids for a run that is in nobody's log.
    void check(const Machine& machine, const agent::Transmit& sent) {
        const auto* market = std::get_if<placement::Message>(&sent.message);
        if (market == nullptr) return;
        const auto* request = std::get_if<placement::BidRequest>(market);
        if (request == nullptr) return;
        const auto* spec = machine.agent->placement().view().spec(request->job);
        if (spec != nullptr && !records_[spec->name].contains(spec->run.time_ms)) {
            oracles_.fail("S86", machine.facts.name + " places " + spec->name + " before its note");
        }
    }

    // S89: no node starts a run while it has not synced with a member that has just returned.
    void check(const Machine& machine, const agent::SlotDecided& decided) {
        if (story_ != ScheduleStory::KeptPartitions || !decided.sentence.ends_with(": running")) {
            return;
        }
        const auto& unsynced = machine.agent->placement().view().unsynced;
        if (cluster_.now() < unsynced.all_present_for(placement::NoteKeeper::kSyncWaitMax))
            oracles_.fail("S89", machine.facts.name + " starts a run before it has synced");
    }

    // Whether both replicas of the step have started for that run, and none of them runs any more.
    [[nodiscard]] bool has_finished(const std::string& job, std::int64_t run) const {
        for (const auto& machine : cluster_.machines()) {
            for (const auto& [id, container] : machine->containers) {
                if (id.slot.job == job && run_of_.at({machine->host, id}) == run) return false;
            }
        }
        return starts_.contains({job, run, 0U}) && starts_.contains({job, run, 1U});
    }

    Cluster& cluster_;
    Oracles& oracles_;
    ScheduleStory story_;
    std::map<std::string, std::map<std::int64_t, placement::RunRecord>> records_;
    std::map<std::pair<Host, placement::ContainerId>, std::int64_t> run_of_;
    std::map<std::tuple<std::string, std::int64_t, std::uint32_t>, int> starts_;  // job, run, slot
};

class ScheduleRun final : public ScenarioRun {
public:
    ScheduleRun(ScheduleStory story, const ScenarioOptions& options)
        : ScenarioRun{kScheduleHosts, options},
          oracle_{cluster(), oracles(), story},
          story_(story) {
        watch(oracle_);
    }

    std::optional<Violation> run() {
        start(std::chrono::seconds{5});
        if (story_ == ScheduleStory::ClocksGoBack) {
            set_clocks_back();
        } else if (story_ == ScheduleStory::KeptPartitions) {
            partition_around_ticks();
        } else if (story_ == ScheduleStory::UnreachableCoordinator) {
            block_connections_around_ticks();
        } else {
            tick_under_faults();
        }
        return finish();
    }

private:
    [[nodiscard]] WallTime wall() const { return cluster().wall(*cluster().machines().front()); }

    void inject_fault() {
        const auto host = any_host();
        if (story_ == ScheduleStory::AgentKills) {
            kill_agent_after_sync(host);
            run_up_to(8'000);
        } else if (story_ == ScheduleStory::HostKills) {
            cluster().kill_host(host);
            run_up_to(30'000);
        } else {
            cluster().network().partition({{host, 1}});
            run_up_to(40'000);
            return cluster().network().heal();
        }
        cluster().boot(host);
    }

    void tick_under_faults() {
        auto settle = triggered_job("settle", "");
        settle.replicas = 2;
        settle.batch.parallelism = 1;
        auto report = triggered_job("report", "@every 30s");
        report.after.push_back({.job = "settle", .condition = job::After::Condition::Complete});
        workload().submit(0, settle);
        workload().submit(1, report);
        workload().submit(2, triggered_job("pulse", "@every 10s"));
        cluster().run_for(std::chrono::seconds{1});
        const WallTime from = wall();
        const WallTime to{from.ms + (story_ == ScheduleStory::AgentKills ? 2'000'000 : 600'000)};
        while (wall() < to && !oracles().violation()) {
            run_up_to(40'000);
            inject_fault();
        }
        cluster().run_for(std::chrono::seconds{90});
        oracle_.check_ticks("pulse", 10'000, from, to);
        oracle_.check_ticks("report", 30'000, from, to);
        check_growth();
    }

    // L35: a slot keeps the claims of its last runs only.
    void check_growth() {
        for (const auto& machine : cluster().machines()) {
            for (const auto& [slot, claims] : machine->agent->placement().view().claims) {
                if (claims.size() > 3) oracles().fail("L35", to_string(slot) + " keeps old claims");
            }
        }
    }

    // First no side has a majority, and then each node is alone in turn. No partition begins in the
    // seconds of a tick.
    void partition_around_ticks() {
        auto spec = triggered_job("pulse", "* * * * *");
        spec.on_partition = job::OnPartition::Keep;
        workload().submit(0, spec);
        const WallTime from = wall();
        for (Host round = 0; round <= kScheduleHosts; ++round) {
            cluster().run_for(std::chrono::milliseconds{75'000 - wall().ms % 60'000});
            if (round == 0) {
                cluster().network().partition({{0, 1}, {1, 2}});
            } else {
                cluster().network().partition({{round - 1, 1}});
            }
            cluster().run_for(std::chrono::seconds{55});
            run_up_to(10'000);
            cluster().network().heal();
        }
        const WallTime to = wall();
        cluster().run_for(std::chrono::seconds{90});
        oracle_.check_ticks("pulse", 60'000, from, to);
    }

    // Each pair of nodes in turn exchanges only datagrams. No node has room for the run at first,
    // so the coordinator and its stand-ins all see it waiting.
    void block_connections_around_ticks() {
        auto spec = triggered_job("pulse", "* * * * *");
        spec.on_partition = job::OnPartition::Keep;
        workload().submit(0, spec);
        const auto set_disks = [&](const std::string& problem) {
            for (Host host = 0; host < kScheduleHosts; ++host) {
                cluster().run_low(host, problem);
            }
        };
        const WallTime from = wall();
        for (Host round = 0; round < 2 * kScheduleHosts; ++round) {
            cluster().run_for(std::chrono::milliseconds{115'000 - wall().ms % 60'000});
            set_disks("the disk is full");
            cluster().run_for(std::chrono::seconds{7});
            cluster().network().wall(round % kScheduleHosts, (round + 1) % kScheduleHosts,
                                     Call::Dropped);
            cluster().run_for(std::chrono::seconds{35});
            set_disks("");
            cluster().run_for(std::chrono::seconds{5});
            cluster().network().heal();
        }
        const WallTime to = wall();
        cluster().run_for(std::chrono::seconds{90});
        oracle_.check_ticks("pulse", 60'000, from, to);
    }

    // S88. The zone's clocks go back by two minutes, half a minute after the daily tick.
    void set_clocks_back() {
        const job::UnixSeconds tick = (wall().ms / 60'000 + 1) * 60;
        const job::UnixSeconds local = (tick + 120) % job::kSecondsPerDay;
        auto spec = triggered_job("daily", std::to_string(local / 60 % 60) + " " +
                                               std::to_string(local / 3600) + " * * *");
        spec.schedule.front().offsets.push_back({0, 120});
        spec.schedule.front().offsets.push_back({tick + 30, 0});
        workload().submit(0, spec);
        cluster().run_for(std::chrono::minutes{4});
        if (oracle_.all_starts() != 1) {
            oracles().fail("S88", "daily has " + std::to_string(oracle_.all_starts()) + " runs");
        }
    }

    ScheduleOracle oracle_;
    ScheduleStory story_;
};

}  // namespace

std::optional<Violation> run_schedules(ScheduleStory story, const ScenarioOptions& options) {
    return ScheduleRun{story, options}.run();
}

}  // namespace shoal::chaos
