// Volumes move by themselves on full nodes: for a stranded service, and at a shutdown (S198, S199,
// L74, L75).
#include "chaos/scenarios/room/full_nodes.h"
#include "chaos/scenarios/volume_run.h"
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
        for (const Host host : running()) {
            if (host != home_) workload().remove(home_, task_name(host));
        }
        cluster().run_for(minutes{1});
        if (replicas(kWikiDatabase) != returned)
            oracles().fail("S198", "the automatic rebalance has stopped a service with a volume");
        return finish();
    }

    // The shop may preempt the tasks, whereas the wiki has to wait for them.
    std::optional<Violation> shut_down_holder(bool wiki_moves_already) {
        place_database(kShopDatabase, kLogVolume, 100);
        occupy_other_nodes();
        if (wiki_moves_already) move(kExtraVolume, std::nullopt);
        run_up_to(3'000);
        cluster().feed(home_, agent::PrepareShutdown{30'000});
        const auto has_left = [&] {
            const Replicas found = replicas(kShopDatabase);
            return !found.empty() && found.begin()->first != home_;
        };
        expect("L75", "the database with the higher priority stays", has_left, seconds{30});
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

private:
    static std::string task_name(Host host) { return "night/task-" + std::to_string(host); }

    void place_database(const char* name, const job::VolumeId& volume, std::int32_t priority) {
        job::Spec spec = FullNodes::service(name, 1000, priority);
        spec.standby = jobs().standby;
        spec.on_volume_loss = job::OnVolumeLoss::Standby;
        spec.container.mounts.push_back({.source = volume.name, .target = "/data"});
        spec.container.mounts.back().shared = true;
        full_.place(home_, spec);
        cluster().run_for(seconds{15});
    }

    void preempt_wiki() { full_.pin(home_, FullNodes::service("urgent", kWholeNode, 100)); }

    // These tasks do not end.
    void occupy_other_nodes() {
        for (const Host host : running()) {
            job::Spec task = FullNodes::service(task_name(host), kWholeNode / 4);
            task.replicas = 4;
            task.restart = job::RestartPolicy::Never;
            task.batch.enabled = true;
            if (host != home_) full_.pin(host, task);
        }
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
    VolumeRoomRun run{options.seed / 4 % 2 == 0 ? Host{2} : Host{3}, options};
    switch (options.seed % 4) {
        case 1:
            return run.strand_beside_backlog();
        case 2:
            return run.free_room_during_move();
        default:
            return run.shut_down_holder(options.seed % 4 == 3);
    }
}

}  // namespace shoal::chaos
