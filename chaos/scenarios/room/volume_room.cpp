// The room of a service with a volume, where chaos/operator makes no demand: beside a backlog, and
// while the automatic rebalance is off (S198, L74, L78).
#include "chaos/scenarios/room/full_nodes.h"
#include "chaos/scenarios/volume_run.h"
#include "placement/model/copy_index.h"
#include "placement/model/rebalance_setting.h"

#include <algorithm>
#include <string>

namespace shoal::chaos {
namespace {

using std::chrono::minutes;
using std::chrono::seconds;

constexpr const char* kWikiDatabase = "wiki/db";
constexpr std::uint32_t kWholeNode = 4000;

class VolumeRoomRun final : public VolumeRun {
public:
    VolumeRoomRun(Host nodes, const ScenarioOptions& options)
        : VolumeRun{nodes, options},
          full_{cluster(), oracles(), workload(), options.narrate},
          home_{any_host()} {
        watch(full_);
        start(seconds{5});
        place_database(kWikiDatabase, kExtraVolume, 0);
    }

    std::optional<Violation> strand_beside_backlog() {
        preempt_wiki();
        full_.fill({.cpu_milli = 500});
        cluster().run_for(minutes{1});
        if (is_wiki_moving() || holder(kExtraVolume) != home_)
            oracles().fail("S198", "a volume moves although the automatic rebalance is off");
        turn_rebalance_on();
        expect(
            "L74", "a service stays down on the node of its volume",
            [&] { return !replicas(kWikiDatabase).empty(); }, minutes{1});
        return finish();
    }

    // The backlog may use only the database's node, and its tasks do not end.
    std::optional<Violation> stop_beside_backlog(bool returns_soon) {
        job::Spec tasks = FullNodes::service("night/tasks", 1000);
        tasks.replicas = 8;
        tasks.restart = job::RestartPolicy::Never;
        tasks.batch.enabled = true;
        tasks.constraints = {
            {"node.name", job::Constraint::Op::Equals, cluster().machine(home_).facts.name}};
        full_.submit(tasks);
        cluster().run_for(seconds{10});
        workload().remove(home_, kWikiDatabase);
        cluster().run_for(seconds{returns_soon ? 30 : 70});
        if (replicas(tasks.name).size() != (returns_soon ? 3U : 4U))
            oracles().fail("L78", "tasks get a stopped service's room too early or too late");
        full_.submit(database(kWikiDatabase, kExtraVolume, 0));
        if (returns_soon) {
            expect(
                "L78", "the service does not get its room back",
                [&] { return !replicas(kWikiDatabase).empty(); }, seconds{10});
        } else {
            turn_rebalance_on();
            cluster().run_for(seconds{30});
            expect_elsewhere("L74", kWikiDatabase);
        }
        return finish();
    }

private:
    void expect_elsewhere(const char* invariant, const std::string& name) {
        const auto has_moved = [&] {
            const Replicas found = replicas(name);
            return !found.empty() && found.begin()->first != home_;
        };
        expect(invariant, name + " does not start on another node", has_moved, seconds{30});
    }

    job::Spec database(const char* name, const job::VolumeId& volume, std::int32_t priority) {
        job::Spec spec = FullNodes::service(name, 1000, priority);
        spec.standby = jobs().standby;
        spec.on_volume_loss = job::OnVolumeLoss::Standby;
        spec.container.mounts.push_back({.source = volume.name, .target = "/data"});
        spec.container.mounts.back().shared = true;
        return spec;
    }

    void place_database(const char* name, const job::VolumeId& volume, std::int32_t priority) {
        full_.place(home_, database(name, volume, priority));
        cluster().run_for(seconds{15});
    }

    void preempt_wiki() { full_.pin(home_, FullNodes::service("urgent", kWholeNode, 100)); }

    void turn_rebalance_on() {
        write_entry(home_, std::string{placement::kRebalanceKey},
                    placement::encode_rebalance_setting({true, 10'000}));
    }

    [[nodiscard]] bool is_wiki_moving() const {
        return std::ranges::any_of(placement::copy_index(view_of(home_)).groups_of(kExtraVolume),
                                   [](const auto& group) { return group->move.active; });
    }

    FullNodes full_;
    Host home_;
};

}  // namespace

std::optional<Violation> run_volume_room(const ScenarioOptions& options) {
    const auto script = options.seed % 3;
    VolumeRoomRun run{options.seed / 3 % 2 == 0 ? Host{2} : Host{3}, options};
    return script == 1 ? run.strand_beside_backlog() : run.stop_beside_backlog(script == 2);
}

}  // namespace shoal::chaos
