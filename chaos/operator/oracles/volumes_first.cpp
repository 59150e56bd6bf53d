// This oracle checks "Volumes first" of docs/guarantees.md#room. The Model excuses a service whose
// room has been given away, so this one looks at the room before anything moves.
#include "chaos/operator/oracles/oracle.h"
#include "chaos/operator/oracles/room.h"

#include <algorithm>

namespace shoal::chaos::ops {
namespace {

class VolumesFirst final : public Oracle {
public:
    explicit VolumesFirst(const Evidence& evidence) : Oracle{"volumes-first", evidence} {}

    void before(const Action& action) override {
        demands_.clear();
        event_ = action;
        const bool empties_node = action.verb == Verb::Drain || action.verb == Verb::PowerOff ||
                                  action.verb == Verb::Shutdown || action.verb == Verb::Leave;
        // A shutdown does not wait for a hook to end
        // (docs/reference/maintenance.md#shut-down-or-reboot).
        planned_ = empties_node && declared().is_resting(action.verb == Verb::Shutdown)
                       ? list_demands()
                       : std::vector<Demand>{};
    }

    void accepted(const Action& /*action*/) override {
        demands_ = std::exchange(planned_, {});
        deadline_ = now() + 5min;
        if (!demands_.empty()) note_demand();
    }

    void stepped(Instant /*now*/, const Machine& m, const agent::Input& input,
                 const agent::Effects& /*effects*/) override {
        const auto* reported = std::get_if<agent::RuntimeReported>(&input);
        if (reported != nullptr && reported->report.state == placement::ContainerState::Exited)
            last_exit_[m.host] = now();
    }

    void every_second() override {
        constexpr Duration kStartTime = 3s;
        if (departs() && !world().departure(event_.node))
            deadline_ = std::min(deadline_, now() + kStartTime);
        std::erase_if(demands_, [&](const Demand& demand) { return is_met(demand); });
        if (demands_.empty() || now() < deadline_) return;
        const Demand& demand = demands_.front();
        fail(demand.job->file.name +
             (demand.has_room ? " does not run" : " does not have its data") +
             " elsewhere after '" + std::string{syntax_of(event_.verb).name} + " " +
             world().name(event_.node) + "', although " + world().name(demand.standby) +
             (demand.has_room ? " had room" : " was open"));
    }

private:
    struct Demand {
        const DeclaredJob* job = nullptr;
        Host standby = 0;
        bool has_room = false;
    };

    [[nodiscard]] bool departs() const {
        return event_.verb == Verb::Shutdown || event_.verb == Verb::Leave;
    }

    // The rules are in docs/reference/maintenance.md#drain-a-node,
    // docs/reference/maintenance.md#shut-down-or-reboot and
    // docs/reference/standbys.md#automatic-takeover.
    [[nodiscard]] bool must_go(const DeclaredJob& job) const {
        const Service& file = job.file;
        if (file.volume.empty() || world().holder(volume_of(file)) != event_.node) return false;
        if (event_.with_volumes || declared().may_move_all_volumes(event_.node)) return true;
        if (file.standby == Standby::None) return false;
        if (event_.verb == Verb::Drain || event_.verb == Verb::Leave) return true;
        const bool needs_person =
            world().members().size() == 2 && file.standby != Standby::Unwitnessed;
        return file.takes_over() && (event_.verb == Verb::Shutdown || !needs_person);
    }

    [[nodiscard]] std::vector<Demand> list_demands() const {
        std::vector<Demand> out;
        for (const DeclaredJob& job : declared().jobs()) {
            if (!must_go(job) || world().replicas(job.file.name).empty() ||
                waits_for_other_move(job))
                continue;
            for (const Round& round : destinations(job)) {
                const bool is_usable = world().machine(round.host).instance == round.instance &&
                                       now() - round.began < 2min &&
                                       declared().is_open(round.host) &&
                                       may_run_on(world(), job, round.host);
                const bool has_room = is_usable && !is_between_tasks(round.host) &&
                                      spare_room(job, round.host) >= job.most_cpus();
                if (has_room || (is_usable && event_.verb == Verb::Leave))
                    out.push_back({&job, round.host, has_room});
            }
        }
        return out;
    }

    // The room of a task that has just ended may be promised to the next one already, and the line
    // stops no replica (docs/reference/priorities.md#the-waiting-line).
    [[nodiscard]] bool is_between_tasks(Host host) const {
        const auto found = last_exit_.find(host);
        return found != last_exit_.end() && now() < found->second + 1s;
    }

    // `drain --volumes` can use any node, as if each had a standby
    // (docs/reference/maintenance.md#drain-a-node).
    [[nodiscard]] std::vector<Round> destinations(const DeclaredJob& job) const {
        if (!event_.with_volumes) return world().standbys(volume_of(job.file));
        std::vector<Round> out;
        for (const Host host : world().members()) {
            if (host != event_.node)
                out.push_back({host, event_.node, now(), world().machine(host).instance});
        }
        return out;
    }

    // Only the moves of a lower priority give way
    // (docs/reference/maintenance.md#shut-down-or-reboot).
    [[nodiscard]] bool waits_for_other_move(const DeclaredJob& job) const {
        return std::ranges::any_of(declared().jobs(), [&](const DeclaredJob& other) {
            return other.file.priority >= job.file.priority &&
                   world().active_move(volume_of(other.file)) != nullptr;
        });
    }

    // The order is that of docs/reference/priorities.md#the-order-for-free-room.
    [[nodiscard]] std::int64_t spare_room(const DeclaredJob& job, Host standby) const {
        std::int64_t out = room_for(world(), declared(), job, standby, {.lower_priorities = true});
        for (const DeclaredJob& other : declared().jobs()) {
            if (&other != &job)
                out -= other.most_cpus() * std::ssize(world().replicas(hook_of(other.file.name)));
            const bool is_group_ahead = must_go(other) && other.file.priority >= job.file.priority;
            const bool is_higher = other.file.priority > job.file.priority;
            if (&other == &job || (!is_group_ahead && !is_higher)) continue;
            if (!may_run_on(world(), other, standby)) continue;
            // A volume keeps the replica on its node, unless it must go.
            if (!other.file.volume.empty() && !must_go(other) &&
                world().holder(volume_of(other.file)) != standby)
                continue;
            auto side = world().members();
            std::erase(side, event_.node);
            out -= other.most_cpus() *
                   std::ssize(missing_slots(world(), other, side, other.most_replicas()));
        }
        return out;
    }

    [[nodiscard]] bool is_met(const Demand& demand) const {
        const Service& file = demand.job->file;
        // A release without progress may be undone meanwhile
        // (docs/reference/releases.md#the-deadline).
        if (demand.job->least_replicas() == 0) return true;
        if (!demand.has_room) return world().holder(volume_of(file)) != event_.node;
        return std::ranges::any_of(world().replicas(file.name), [&](const Replica& replica) {
            return replica.host != event_.node;
        });
    }

    Action event_;
    std::vector<Demand> planned_;
    std::vector<Demand> demands_;
    std::map<Host, Instant> last_exit_;
    Instant deadline_{};
};

}  // namespace

std::unique_ptr<Oracle> make_volumes_first(const Evidence& evidence) {
    return std::make_unique<VolumesFirst>(evidence);
}

}  // namespace shoal::chaos::ops
