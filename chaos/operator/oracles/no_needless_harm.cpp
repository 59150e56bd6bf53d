// This oracle checks "No needless stops" of docs/guarantees.md#room: each stop of a healthy replica
// of a service needs a licence.
#include "chaos/operator/oracles/oracle.h"

#include <algorithm>

namespace shoal::chaos::ops {
namespace {

constexpr Duration kLicenceLingers = 5s;
constexpr Duration kPreemptorStartsIn = 30s;
constexpr Duration kMoveGapAtMost = 1min;

class NoNeedlessHarm final : public Oracle {
public:
    explicit NoNeedlessHarm(const Evidence& evidence) : Oracle{"no-needless-harm", evidence} {}

    void before(const Action& action) override {
        // A step can take away the job for which a victim has stopped.
        std::erase_if(stops_, [&](const Stop& stop) { return has_higher_priority(*stop.job); });
        if (action.verb == Verb::Leave || (action.is_fault() && action.verb != Verb::FailRounds))
            disturbed_ = now();
    }

    void accepted(const Action& action) override {
        if (action.verb == Verb::Move) requested_[action.subject] = now();
        if (action.verb != Verb::Restore) return;
        // The replica stops before the restore is acknowledged.
        restored_[action.subject] = now();
        const auto is_restored = [&](const Stop& stop) {
            return stop.job->file.name == action.subject;
        };
        std::ranges::copy_if(stops_, std::back_inserter(gaps_), is_restored);
        std::erase_if(stops_, is_restored);
    }

    void stepped(Instant /*now*/, const Machine& m, const agent::Input& /*input*/,
                 const agent::Effects& effects) override {
        for (const auto& effect : effects) {
            if (const auto* stop = std::get_if<agent::StopContainer>(&effect)) judge(m, *stop);
            const auto* start = std::get_if<agent::StartContainer>(&effect);
            if (start == nullptr) continue;
            const DeclaredJob& job = declared().job(start->id.slot.job);
            // A higher priority takes the room (docs/reference/priorities.md#preemption).
            std::erase_if(stops_, [&](const Stop& stop) {
                return stop.host == m.host && stop.job->file.priority < job.file.priority;
            });
            std::erase_if(gaps_, [&](const Stop& gap) {
                return gap.job == &job || gap.job->file.priority < job.file.priority;
            });
        }
    }

    void container_runs(Instant /*now*/, const Machine& m,
                        const placement::ContainerId& id) override {
        last_ran_[id.slot][m.host] = now();
        first_ran_.try_emplace({m.host, id}, now());
    }

    void every_second() override {
        for (const Host host : world().members()) {
            for (const auto& [id, container] : world().machine(host).containers) {
                last_ran_[id.slot][host] = now();
            }
        }
        for (const Stop& stop : stops_) {
            if (now() >= stop.at + kPreemptorStartsIn)
                fail(stop.text + " without a reason that still holds");
        }
        const auto is_due = [&](const Stop& stop) { return now() >= stop.at + kLicenceLingers; };
        for (const Stop& stop : only_replicas_) {
            if (is_due(stop)) check_spared_tasks(stop);
        }
        std::erase_if(only_replicas_, is_due);
        std::erase_if(gaps_, [&](const Stop& gap) { return is_gap_excused(gap); });
        for (const Stop& gap : gaps_) {
            if (now() >= gap.at + kMoveGapAtMost)
                fail(gap.text + ", and it does not run again within a minute");
        }
    }

private:
    struct Stop {
        const DeclaredJob* job = nullptr;
        Host host = 0;
        Instant at{};
        std::string text{};
    };

    void judge(const Machine& m, const agent::StopContainer& request) {
        const auto first_run = first_ran_.extract({m.host, request.id});
        const auto found = m.containers.find(request.id);
        const DeclaredJob& job = declared().job(request.id.slot.job);
        if (found == m.containers.end() || is_hook(request.id.slot.job) || job.file.is_batch() ||
            world().crashes(job.file.name))
            return;
        note_demand();
        const Replica replica{m.host, request.id.slot, &found->second};
        const Stop stop{&job, m.host, now(),
                        m.facts.name + " stops " + to_string(replica.slot) + " (" +
                            std::string{to_string(request.reason)} + ")"};
        if (request.reason == placement::StopReason::Preempted) {
            if (job.most_replicas() == 1 && world().replicas(job.file.name).size() == 1)
                only_replicas_.push_back(stop);
            // The preemptor may be a job whose removal the node has not heard of yet.
            if (!declared().is_all_known({m.host})) return;
        }
        // A node that was off during the removal may have started the container again.
        if (was_removed_since(job, replica, first_run ? first_run.mapped() : found->second.up_at))
            return;
        demand_licence(m, replica, stop);
    }

    void demand_licence(const Machine& m, const Replica& replica, const Stop& stop) {
        const DeclaredJob& job = *stop.job;
        // Only a healthy replica needs a licence (docs/guarantees.md#room).
        if (job.file.start_seconds != 0 && !replica.container->passed && job.file.volume.empty())
            return;
        // A node that leaves stops all that is left
        // (docs/reference/maintenance.md#remove-a-node-from-the-cluster).
        if (is_removed(job, replica) || has_successor(job, replica) || m.leaving) return;
        if (is_released(job, replica)) {
            // A larger successor may have to wait
            // (docs/reference/priorities.md#updates-and-drains-beside-a-backlog).
            if (job.most_cpus() <= cpus_of(*replica.container) && !job.file.volume.empty())
                gaps_.push_back(stop);
            return;
        }
        const bool moves =
            may_move(job, m.host) && world().active_move(volume_of(job.file)) != nullptr;
        (moves || has_run_at_restore(job, replica) ? gaps_ : stops_).push_back(stop);
    }

    // The only replica of a service is a victim only after the tasks of its priority
    // (docs/reference/priorities.md#preemption). Tasks that have started since do not count.
    void check_spared_tasks(const Stop& stop) {
        std::int64_t spared = 0;
        for (const auto& [id, container] : world().machine(stop.host).containers) {
            const Service& other = declared().job(id.slot.job).file;
            const bool may_be_victim = other.is_batch() && container.up_at + 1s < stop.at &&
                                       other.priority <= stop.job->file.priority;
            if (may_be_victim) spared += cpus_of(container);
        }
        if (spared >= stop.job->most_cpus())
            fail(stop.text + ", although the room of tasks would have been enough");
    }

    [[nodiscard]] bool has_run_at_restore(const DeclaredJob& job, const Replica& replica) const {
        const auto found = restored_.find(job.file.name);
        return found != restored_.end() &&
               replica.container->up_at <= found->second + kLicenceLingers;
    }

    // A node acts on the last command that it has heard of (docs/guides/writes.md#conflicts).
    [[nodiscard]] bool is_removed(const DeclaredJob& job, const Replica& replica) const {
        return !declared().is_known(job, replica.host) ||
               replica.slot.index >= job.least_replicas();
    }

    static bool was_removed_since(const DeclaredJob& job, const Replica& replica, Instant since) {
        const auto found = job.removed.find(replica.slot.index);
        return found != job.removed.end() && since <= found->second + kLicenceLingers;
    }

    // An update or its rollback replaces it (docs/reference/releases.md#how-an-update-runs).
    static bool is_released(const DeclaredJob& job, const Replica& replica) {
        const auto differs = [&](const Setting& other) {
            return other.version != job.wanted.version;
        };
        return version_of(*replica.container) != job.wanted.version ||
               (job.may_be_undone && std::ranges::any_of(job.earlier, differs));
    }

    // Of two replicas of one slot, one stops (docs/reference/nodes.md#node-statuses). So does one
    // whose volume a takeover has superseded (docs/reference/standbys.md#kept-copies).
    [[nodiscard]] bool has_successor(const DeclaredJob& job, const Replica& replica) {
        const auto is_twin = [&](const Replica& other) {
            return other.slot == replica.slot && other.container != replica.container;
        };
        const auto ran_elsewhere = [&](const auto& seen) {
            return seen.first != replica.host && seen.second >= replica.container->up_at &&
                   now() <= seen.second + 2 * kLicenceLingers;
        };
        const auto has_directory = [&](Host host) {
            return host != replica.host &&
                   world().files(host).volumes.contains(volume_of(job.file));
        };
        return std::ranges::any_of(world().replicas(job.file.name), is_twin) ||
               std::ranges::any_of(last_ran_[replica.slot], ran_elsewhere) ||
               std::ranges::any_of(world().members(), has_directory);
    }

    // The rules are in docs/reference/standbys.md#move-a-volume,
    // docs/reference/maintenance.md#drain-a-node and
    // docs/reference/maintenance.md#shut-down-or-reboot.
    [[nodiscard]] bool may_move(const DeclaredJob& job, Host host) const {
        const Move* move = world().last_move(volume_of(job.file));
        const auto request = requested_.find(job.file.name);
        // A holder that loses power at once announces the move only after its boot.
        const auto has_hidden_it = [&](const Outage& outage) {
            return outage.host == host && outage.began >= request->second &&
                   outage.began <= request->second + 1s &&
                   outage.ended >= move->began - kLicenceLingers;
        };
        const bool is_requested = move != nullptr && request != requested_.end() &&
                                  (move->began <= request->second + kLicenceLingers ||
                                   std::ranges::any_of(world().outages(), has_hidden_it)) &&
                                  move->began >= request->second - kLicenceLingers;
        return is_requested || declared().may_move_all_volumes(host) ||
               (job.file.standby != Standby::None && declared().may_be_drained(host)) ||
               (job.file.takes_over() && world().departure(host) == Verb::Shutdown);
    }

    // The replicas wait for a lost source or target (docs/reference/standbys.md#move-a-volume).
    [[nodiscard]] bool is_gap_excused(const Stop& gap) const {
        const auto& nodes = world().sequence().nodes;
        const Move* move = world().last_move(volume_of(gap.job->file));
        const auto interrupts_move = [&](const Outage& outage) {
            return outage.began >= gap.at &&
                   (outage.host == gap.host || (move != nullptr && outage.host == move->to));
        };
        return std::ranges::any_of(world().outages(), interrupts_move) ||
               disturbed_ + 10s >= gap.at || gap.job->changed >= gap.at ||
               gap.job->least_replicas() == 0 || declared().is_broken(*gap.job) ||
               std::ranges::any_of(nodes, &Node::is_older);
    }

    [[nodiscard]] bool has_higher_priority(const DeclaredJob& job) const {
        return std::ranges::any_of(declared().jobs(), [&](const DeclaredJob& other) {
            return other.file.priority > job.file.priority;
        });
    }

    std::vector<Stop> stops_;  // Only a preemption can still justify them.
    std::vector<Stop>
        only_replicas_;       // They were preempted, and other victims may still be stopping.
    std::vector<Stop> gaps_;  // The replica has stopped for a moment, and has not started again.
    std::map<std::string, Instant> restored_;   // by job
    std::map<std::string, Instant> requested_;  // the last move, by job
    std::map<placement::SlotId, std::map<Host, Instant>> last_ran_;
    std::map<std::pair<Host, placement::ContainerId>, Instant> first_ran_;
    Instant disturbed_{};
};

}  // namespace

std::unique_ptr<Oracle> make_no_needless_harm(const Evidence& evidence) {
    return std::make_unique<NoNeedlessHarm>(evidence);
}

}  // namespace shoal::chaos::ops
