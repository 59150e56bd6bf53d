// The Model checks "What fits runs" of docs/guarantees.md#room, and "Agreement" and "Releases".
#include "chaos/operator/oracles/oracle.h"
#include "chaos/operator/oracles/witness.h"

#include <algorithm>
#include <set>

namespace shoal::chaos::ops {
namespace {

constexpr Duration kOwedAtMost = 5min;

class Model final : public Oracle {
public:
    explicit Model(const Evidence& evidence) : Oracle{"model", evidence} {}

    void before(const Action& /*action*/) override { owed_since_.clear(); }

    void accepted(const Action& action) override {
        if (action.verb == Verb::Up || action.verb == Verb::Rollback)
            hindered_.erase(action.subject);
    }

    void every_second() override {
        const auto earlier = std::exchange(owed_since_, {});
        for (const Side& side : world().sides()) {
            if (!declared().is_all_known(side)) continue;
            for (const auto& [slot, witness] : owed_on(side)) {
                note_demand();
                const auto key = std::pair{side.front(), slot};
                const auto found = earlier.find(key);
                const Instant since = owed_since_[key] =
                    found == earlier.end() ? now() : found->second;
                if (now() < since + kOwedAtMost) continue;
                fail(to_string(slot) + " has not run for five minutes, although it fits on " +
                     world().name(witness));
            }
        }
        for (const DeclaredJob& job : declared().jobs()) {
            if (!job.earlier.empty() && is_hindered(job)) ++hindered_[job.file.project()];
            follow_wait(job);
        }
    }

    // A task does not take the room of a waiting service, also on a node that has just started or
    // opened (docs/reference/priorities.md#the-waiting-line). An endless one would hide the
    // witness.
    void container_runs(Instant /*now*/, const Machine& m,
                        const placement::ContainerId& id) override {
        constexpr Duration kLossIsNoticedIn = 45s;
        const Service& task = declared().job(id.slot.job).file;
        if (!task.is_batch() || task.task_seconds != 0) return;
        const Side side = world().members();
        for (const auto& [name, since] : waiting_since_) {
            const DeclaredJob& job = declared().job(name);
            if (now() < since + kLossIsNoticedIn || job.file.priority != task.priority) continue;
            // A service gets no room while it waits for its hook
            // (docs/reference/priorities.md#room-follows-the-volume).
            if (!world().replicas(hook_of(name)).empty()) continue;
            usurpers_[name].emplace(m.host, id);
            if (!world().is_whole() ||
                !Witnesses{world(), declared(), side, usurpers_}.has_free_room(job, m.host))
                usurpers_[name].erase({m.host, id});
        }
    }

    void settled() override {
        if (!world().is_whole(1min) || !declared().is_all_known(world().members())) return;
        for (const DeclaredJob& job : declared().jobs()) {
            std::set<std::uint32_t> slots;
            for (const Replica& replica : world().replicas(job.file.name)) {
                const auto name = to_string(replica.slot) + " on " + world().name(replica.host);
                if (!slots.insert(replica.slot.index).second && !declared().is_broken(job))
                    fail(name + " runs on another node too");
                if (replica.slot.index >= job.most_replicas()) fail(name + " is not declared");
                check_version(job, name, version_of(*replica.container));
            }
        }
    }

private:
    // A service is not owed before its dependency runs (docs/reference/api.md#dependencies).
    [[nodiscard]] bool has_dependency(const DeclaredJob& job, const Side& side) const {
        if (job.file.after.empty()) return true;
        const DeclaredJob& other = declared().job(job.file.project() + "/" + job.file.after);
        return other.least_replicas() != 0 && !declared().is_broken(other) &&
               missing_slots(world(), other, side, other.most_replicas()).empty() &&
               !is_outdated(other);
    }

    void follow_wait(const DeclaredJob& job) {
        if (is_waiting(job)) {
            waiting_since_.try_emplace(job.file.name, now());
        } else {
            waiting_since_.erase(job.file.name);
            usurpers_.erase(job.file.name);
        }
        // A node keeps room for only one replica (docs/reference/priorities.md#the-waiting-line).
        const auto running = world().replicas(job.file.name);
        const auto holder = world().holder(volume_of(job.file));
        std::erase_if(usurpers_[job.file.name], [&](const auto& task) {
            return std::ranges::contains(running, task.first, &Replica::host) ||
                   holder.value_or(task.first) != task.first;
        });
    }

    [[nodiscard]] bool is_waiting(const DeclaredJob& job) const {
        return !job.file.is_batch() &&
               world().replicas(job.file.name).size() < job.least_replicas() &&
               !declared().is_broken(job) && has_dependency(job, world().members());
    }

    [[nodiscard]] bool is_outdated(const DeclaredJob& job) const {
        return std::ranges::any_of(world().replicas(job.file.name), [&](const Replica& replica) {
            return version_of(*replica.container) != job.wanted.version;
        });
    }

    // A job waits for its hook (docs/reference/hooks.md#run-a-migration-before-a-release).
    [[nodiscard]] bool can_start(const DeclaredJob& job, const Side& side) const {
        return !declared().is_broken(job) && has_dependency(job, side) &&
               world().replicas(hook_of(job.file.name)).empty();
    }

    // Returns the owed slots with a witness each.
    [[nodiscard]] std::map<placement::SlotId, Host> owed_on(const Side& side) const {
        const Witnesses witnesses{world(), declared(), side, usurpers_};
        // Services come before tasks (docs/reference/priorities.md#the-order-for-free-room).
        const bool owes_tasks = world().is_whole() && !do_services_need_room(side);
        std::map<placement::SlotId, Host> out;
        for (const DeclaredJob& job : declared().jobs()) {
            if (job.file.is_batch() && !owes_tasks) continue;
            // A batch has no deadline (docs/reference/releases.md#the-deadline).
            const auto wanted = job.file.is_batch() ? job.wanted.replicas : job.least_replicas();
            const auto missing = missing_slots(world(), job, side, wanted);
            if (missing.empty() || !can_start(job, side)) continue;
            const auto witness =
                job.file.is_batch() ? witnesses.of_task(job) : witnesses.of_service(job);
            if (witness) out[{job.file.name, missing.front()}] = *witness;
        }
        return out;
    }

    [[nodiscard]] bool do_services_need_room(const Side& side) const {
        const auto is_closed = [&](Host host) { return !declared().is_open(host); };
        return std::ranges::any_of(declared().jobs(), [&](const DeclaredJob& job) {
            if (job.file.is_batch()) return false;
            const auto running = world().replicas(job.file.name);
            return !missing_slots(world(), job, side, job.most_replicas()).empty() ||
                   std::ranges::any_of(running, is_closed, &Replica::host) || is_outdated(job) ||
                   (!job.file.volume.empty() &&
                    world().active_move(volume_of(job.file)) != nullptr);
        });
    }

    // Whether the job's release lacks something that it needs. A release waits for room and nodes,
    // and then fails (docs/reference/releases.md#when-an-update-fails).
    [[nodiscard]] bool is_hindered(const DeclaredJob& job) const {
        if (job.file.is_batch()) return false;
        const Side side = world().members();
        if (!world().is_whole() || !declared().is_all_known(side)) return true;
        const Witnesses witnesses{world(), declared(), side, usurpers_};
        const bool is_short = !missing_slots(world(), job, side, job.wanted.replicas).empty();
        if (!is_short && !is_outdated(job)) return false;
        if (!has_dependency(job, side) || (is_short && !witnesses.of_service(job)) ||
            (job.file.hook_seconds != 0 && !witnesses.can_run_hook(job)))
            return true;
        return std::ranges::any_of(world().replicas(job.file.name), [&](const Replica& replica) {
            return !witnesses.can_replace(job, replica);
        });
    }

    void check_version(const DeclaredJob& job, const std::string& name, const Version& version) {
        if (version == job.wanted.version) return;
        if (!job.allows(version)) return fail(name + " runs a version that a release has replaced");
        constexpr std::uint32_t kHarmlessSeconds = 60;
        const auto has_failed = [&](const DeclaredJob& other) {
            return other.file.project() == job.file.project() &&
                   (other.has_crashed || other.wanted.version.image == kBadImage);
        };
        if (hindered_[job.file.project()] < kHarmlessSeconds &&
            std::ranges::none_of(declared().jobs(), has_failed))
            fail(name + " runs an earlier version, although nothing has hindered its release");
    }

    std::map<std::pair<Host, placement::SlotId>, Instant> owed_since_;  // by a side's first node
    std::map<std::string, Instant> waiting_since_;
    Witnesses::Usurpers usurpers_;
    std::map<std::string, std::uint32_t> hindered_;  // the seconds since each project's release
};

}  // namespace

std::unique_ptr<Oracle> make_model(const Evidence& evidence) {
    return std::make_unique<Model>(evidence);
}

}  // namespace shoal::chaos::ops
