// Volumes move by themselves on full nodes: for a stranded service, and at a departure (S198, S199,
// L74 to L78).
#include "chaos/scenarios/room/full_nodes.h"
#include "chaos/scenarios/volume_run.h"
#include "node/agent/node_settings.h"
#include "placement/model/copy_index.h"
#include "placement/model/rebalance_setting.h"

#include <algorithm>
#include <string>

namespace shoal::chaos {
namespace {

using std::chrono::milliseconds;
using std::chrono::minutes;
using std::chrono::seconds;

constexpr const char* kShopDatabase = "shop/db";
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

    std::optional<Violation> free_room_during_move() {
        occupy_other_nodes();
        preempt_wiki();
        turn_rebalance_on();
        expect(
            "L74", "the volume of a stranded service does not begin to move",
            [&] { return is_wiki_moving(); }, minutes{1});
        workload().remove(home_, "urgent");
        expect("L3", "the service does not return",
               [&] { return !replicas(kWikiDatabase).empty(); });
        const Replicas returned = replicas(kWikiDatabase);
        empty_other_nodes();
        cluster().run_for(minutes{1});
        if (replicas(kWikiDatabase) != returned)
            oracles().fail("S198", "the automatic rebalance has stopped a service with a volume");
        return finish();
    }

    std::optional<Violation> uncordon_during_move() {
        occupy_other_nodes();
        const Replicas before = replicas(kWikiDatabase);
        for (int drain = 0; drain < 2; ++drain) {
            set_home_mode(placement::NodeMode::Drained);
            expect(
                "L75", "the drain does not begin a move", [&] { return is_wiki_moving(); },
                seconds{5});
            set_home_mode(placement::NodeMode::Open);
            cluster().run_for(seconds{2});
        }
        empty_other_nodes();
        cluster().run_for(minutes{1});
        if (replicas(kWikiDatabase) != before)
            oracles().fail("S199", "a drain that has ended has stopped a service with a volume");
        return finish();
    }

    // The shop may preempt the tasks, whereas the wiki has to wait for them.
    std::optional<Violation> shut_down_holder(bool wiki_moves_already) {
        place_database(kShopDatabase, kLogVolume, 100);
        occupy_other_nodes();
        if (wiki_moves_already) move(kExtraVolume, std::nullopt);
        run_up_to(3'000);
        cluster().feed(home_, agent::PrepareShutdown{30'000});
        expect_elsewhere("L75", kShopDatabase);
        const auto has_departed = [&] {
            const auto& own = view_of(home_).facts.at(cluster().machine(home_).id);
            return own.availability.departure == placement::Departure::Finished;
        };
        expect("L75", "the shutdown does not end", has_departed, seconds{35}, milliseconds{10});
        cluster().run_for(milliseconds{200});
        if (is_wiki_moving() != wiki_moves_already)
            oracles().fail("S199", "the end of the shutdown has left the wrong moves active");
        return finish();
    }

    // One node has room for two replicas, and three have to move.
    std::optional<Violation> shut_down_beside_spare_replica() {
        place_database(kShopDatabase, kLogVolume, 0);
        job::Spec web = FullNodes::service("front/web", 1000);
        web.replicas = 2;
        full_.submit(web);
        expect("L3", "the site does not start", [&] { return replicas(web.name).size() == 2; });
        const Host other = running().front() == home_ ? running().back() : running().front();
        full_.pin(other, FullNodes::service("base", 1000));
        cluster().feed(home_, agent::PrepareShutdown{30'000});
        expect_elsewhere("L76", kShopDatabase);
        expect_elsewhere("L76", kWikiDatabase);
        return finish();
    }

    std::optional<Violation> leave_full_cluster(bool with_tasks) {
        occupy_other_nodes(with_tasks);
        cluster().machine(home_).leaving = true;
        cluster().feed(home_, agent::Leave{.drain_ms = 30'000});
        cluster().run_for(minutes{1});
        empty_other_nodes();
        expect_elsewhere("L77", kWikiDatabase);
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

    static std::string task_name(Host host) { return "night/task-" + std::to_string(host); }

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

    // These tasks do not end.
    void occupy_other_nodes(bool with_tasks = true) {
        for (const Host host : running()) {
            job::Spec task = FullNodes::service(task_name(host), kWholeNode / 4);
            task.replicas = 4;
            task.batch.enabled = with_tasks;
            if (with_tasks) task.restart = job::RestartPolicy::Never;
            if (host != home_) full_.pin(host, task);
        }
    }

    void empty_other_nodes() {
        for (const Host host : running()) {
            if (host != home_) workload().remove(host, task_name(host));
        }
    }

    void set_home_mode(placement::NodeMode mode) {
        write_entry(home_, agent::mode_key(cluster().machine(home_).id),
                    placement::encode_settings({.mode = {.value = mode}}));
    }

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
    const auto script = options.seed % 10;
    VolumeRoomRun run{script == 5 || options.seed / 10 % 2 == 0 ? Host{2} : Host{3}, options};
    switch (script) {
        case 1:
            return run.strand_beside_backlog();
        case 2:
            return run.free_room_during_move();
        case 3:
        case 4:
            return run.shut_down_holder(script == 3);
        case 5:
            return run.shut_down_beside_spare_replica();
        case 7:
        case 8:
            return run.stop_beside_backlog(script == 7);
        case 9:
            return run.uncordon_during_move();
        default:
            return run.leave_full_cluster(script == 6);
    }
}

}  // namespace shoal::chaos
