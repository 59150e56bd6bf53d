// Scripted losses of a holder or of the target of a move. The script knows what really happened,
// and so whether a copy may become current (D4) and which one must stay current (D7).
#include "chaos/scenarios/volume_run.h"
#include "placement/model/copy_index.h"

#include <algorithm>
#include <array>

namespace shoal::chaos {
namespace {

using placement::CopyTaskKind;
using std::chrono::milliseconds;
using std::chrono::seconds;

class TakeoverRun final : public VolumeRun {
public:
    struct Story {
        void (TakeoverRun::*play)() = nullptr;
        Host nodes = 3;
    };

    TakeoverRun(Host nodes, const ScenarioOptions& options) : VolumeRun{nodes, options} {
        jobs().on_loss = job::OnVolumeLoss::Standby;
        contents().forbid_divergence("D4");
    }

    std::optional<Violation> run(const Story& story) {
        (this->*story.play)();
        heal();
        expect_rest();
        if (must_stay_ == 0) return finish();
        cluster().run_for(seconds{30});
        const Writes& writes = contents().files(holder()).volumes[kDataVolume];
        if (!std::binary_search(writes.begin(), writes.end(), must_stay_)) {
            oracles().fail("D7", "an older state has replaced the volume");
        }
        return finish();
    }

    void holder_dies() {
        jobs().standby.copies = 1 + static_cast<std::uint32_t>(random().below(2));
        jobs().standby.after_ms = 40'000;
        if (random().below(3) == 0) jobs().on_loss = job::OnVolumeLoss::Recreate;
        prepare();
        cluster().machine(standby_).wall_skew_ms = -3'600'000;
        isolate(first_);
        if (random().below(2) == 0) cluster().kill_host(first_);
        cluster().run_for(seconds{40});
        expect_takeover();
    }

    void only_the_agent_dies() {
        prepare();
        cluster().kill_agent(first_);
        cluster().run_for(seconds{60});
    }

    // The verdict takes longer than max_loss.
    void holder_hangs() {
        jobs().standby.max_loss_ms = 40'000;
        prepare();
        cluster().stall(first_);
        cluster().run_for(seconds{60});
        expect_takeover();
        cluster().resume(first_);
    }

    void copy_is_too_old() {
        jobs().standby.max_loss_ms = 40'000;
        prepare();
        hosts().conditions().rounds_fail = true;
        cluster().run_for(seconds{45});
        cluster().machine(standby_).wall_skew_ms = -45'000;
        if (random().below(2) == 0) crash_agent(standby_);
        cluster().kill_host(first_);
        cluster().run_for(seconds{60});
    }

    // The holder keeps writing, and fails just before the standby's link returns.
    void standby_is_cut_off() {
        jobs().standby.max_loss_ms = 20'000;
        jobs().standby.unwitnessed = true;
        prepare();
        isolate(standby_);
        hosts().conditions().without_gateway = standby_;
        cluster().run_for(seconds{40});
        cluster().kill_host(first_);
        hosts().conditions().without_gateway.reset();
        cluster().network().heal();
        cluster().run_for(seconds{60});
    }

    void holder_reboots() {
        jobs().standby.unwitnessed = true;
        prepare();
        hosts().conditions().rounds_fail = true;
        cluster().feed(first_, agent::PrepareShutdown{10'000});
        cluster().run_for(seconds{12});
        cluster().feed(first_, agent::Restarting{});
        cluster().run_for(milliseconds{150});
        cluster().kill_host(first_);
        cluster().run_for(seconds{590});
        if (random().below(2) == 0) expect_takeover();
    }

    void first_round_is_incomplete() {
        hosts().conditions().rounds_fail = true;
        deploy();
        cluster().run_for(seconds{5});
        cluster().kill_host(holder());
        cluster().run_for(seconds{60});
    }

    void crashes_interrupt_a_use() {
        jobs().on_loss = job::OnVolumeLoss::Wait;
        prepare();
        await(CopyTaskKind::Fetch, true);
        cluster().kill_host(first_);
        crash_agent(standby_);
        cluster().run_for(seconds{40});
        use_copy_on(standby_);
        await(CopyTaskKind::Install, true);
        crash_agent(standby_);
        expect_takeover();
    }

    void holder_is_forgotten() {
        jobs().on_loss = job::OnVolumeLoss::Wait;
        prepare();
        cluster().kill_host(first_);
        cluster().run_for(seconds{40});
        forget(standby_, first_);
        expect_takeover();
    }

    void holder_is_rolled_back() {
        jobs().on_loss = job::OnVolumeLoss::Wait;
        prepare();
        const DiskImage image = take_image(first_);
        cluster().run_for(seconds{12});
        restore_image(first_, image);
        if (random().below(2) == 0) return;
        // While it is alone, requests try to raise its round above that of the standby.
        boot_isolated(first_);
        for (int i = 0; i < 30; ++i) {
            hosts().request(first_,
                            {.action = placement::CopyAction::Sync, .volumes = {kDataVolume}});
        }
    }

    // The machine keeps its directories, and joins under a new identity.
    void holder_loses_its_database() {
        jobs().on_loss = job::OnVolumeLoss::Wait;
        prepare();
        if (first_ == 0) {  // That host has no seeds, so it could not join again.
            move(kDataVolume, standby_);
            cluster().run_for(seconds{30});
            std::swap(first_, standby_);
        }
        cluster().kill_host(first_);
        cluster().run_for(seconds{20});
        forget(standby_, first_);
        run_up_to(4'000);
        cluster().machine(first_).left = true;
        (void)cluster().join_anew(first_);
    }

    void target_dies_while_sealed() {
        prepare_move();
        expect(
            "D9", "the group is not sealed",
            [&] { return !view_of(first_).locked_volumes.empty(); }, seconds{30}, milliseconds{1});
        cluster().kill_host(target_);
        cluster().run_for(seconds{15});
        expect("D9", "the group stays sealed", [&] { return runs_on(first_); });
    }

    void target_is_cut_off_after_the_transfer() {
        prepare_move();
        await(CopyTaskKind::Verify, false);
        isolate(target_);
        cluster().run_for(seconds{60});
    }

    void move_completes_after_a_takeover() {
        prepare_move();
        await(random().below(4) == 0 ? CopyTaskKind::Install : CopyTaskKind::Verify, false);
        cluster().kill_host(first_);
        cluster().kill_host(target_);
        cluster().run_for(seconds{20});
        use_copy_on(standby_);
        expect_takeover();
        boot_isolated(target_);
    }

    // The former holder never hears that the move was completed.
    void target_is_forgotten_after_the_move() {
        prepare_move();
        await(CopyTaskKind::Verify, false);
        isolate(first_);
        expect_takeover();
        cluster().run_for(seconds{30});
        lose(target_);
        cluster().run_for(seconds{20});
        forget(first_, target_);
        forget(standby_, target_);
        run_up_to(30'000);
    }

    void second_standby_returns_alone() {
        jobs().on_loss = job::OnVolumeLoss::Wait;
        jobs().standby.copies = 2;
        prepare();
        lose(first_);
        cluster().run_for(seconds{20});
        forget(standby_, first_);
        cluster().run_for(seconds{1});
        cluster().kill_host(standby_);
        expect_takeover();
        boot_isolated(standby_);
    }

    void two_nodes_are_partitioned() {
        prepare();
        isolate(standby_);
        cluster().run_for(seconds{60});
        heal();
        jobs().standby.unwitnessed = true;
        submit_jobs(first_);
        cluster().run_for(seconds{30});
        isolate(standby_);
        hosts().conditions().without_gateway = standby_;
        cluster().run_for(seconds{60});
        heal();
        cluster().run_for(seconds{30});
        cluster().kill_host(first_);
        expect_takeover();
    }

    // Above 11 nodes, a minority can certify a death. Here it has learned of one that is over.
    void standby_is_in_a_minority() {
        jobs().standby.after_ms = 30'000;
        prepare();
        isolate(first_);
        const NodeId id = cluster().machine(first_).id;
        expect("D9", "the holder is not declared dead",
               [&] { return view_of(standby_).peers.at(id).standing == Standing::Dead; });
        std::map<Host, std::uint32_t> minority{{standby_, 1}};
        for (Host host = 0; minority.size() < 6; ++host) {
            if (host != first_) minority[host] = 1;
        }
        cluster().network().partition(minority);
        cluster().run_for(seconds{60});
    }

    void volumes_are_removed() {
        prepare();
        cluster().kill_host(standby_);
        workload().remove(first_, "db");
        workload().remove(first_, "worker");
        cluster().run_for(seconds{30});
        contents().excuse_all(first_);
        contents().forbid_divergence(nullptr);
        for (const job::VolumeId& volume : {kDataVolume, kLogVolume, kExtraVolume}) {
            cluster().feed(first_, agent::SetVolume{volume});
        }
        run_up_to(120'000);
        heal();
        expect("D9", "a removed volume leaves a copy or a record", [&] {
            return contents().files(standby_).copies.empty() &&
                   placement::copy_index(view_of(first_)).groups().empty();
        });
        deploy();
    }

    void holder_leaves() {
        prepare();
        contents().forbid_divergence("D3");
        cluster().machine(first_).leaving = true;
        cluster().feed(first_, agent::Leave{.drain_ms = 120'000});
        expect("D9", "the holder does not leave", [&] { return cluster().machine(first_).left; });
        expect_rest();
        (void)cluster().join_anew(first_);
    }

    void former_holder_is_released() {
        jobs().standby.copies = 0;
        prepare_move();
        cluster().run_for(seconds{590});
        const auto& copies = contents().files(first_).copies;
        if (copies.empty()) oracles().fail("D9", "the former holder deletes its copy early");
        expect("D9", "a move leaves a copy or a record", [&] {
            return copies.empty() && placement::copy_index(view_of(first_)).groups().empty();
        });
    }

private:
    void prepare() {
        deploy();
        expect_rest();
        run_up_to(10'000);
        first_ = holder();
        for (const Host host : running()) {
            if (host != first_) (contents().files(host).copies.empty() ? target_ : standby_) = host;
        }
    }

    void prepare_move() {
        jobs().on_loss = job::OnVolumeLoss::Wait;
        contents().forbid_divergence("D3");
        prepare();
        move(kDataVolume, target_);
    }

    // Runs until a task of that kind has begun, or has changed a directory.
    void await(CopyTaskKind kind, bool changed_directory) {
        bool begun = false;
        bool reached = false;
        hosts().conditions().on_event = [&](const VolumeHosts::Event& event) {
            if (event.task != kind) return;
            begun = begun || !event.changed_directory;
            reached = begun && event.changed_directory == changed_directory;
        };
        expect(
            "D9", "a task does not begin", [&] { return reached; }, seconds{60}, milliseconds{1});
        hosts().conditions().on_event = {};
    }

    void expect_takeover() {
        contents().forbid_divergence(nullptr);
        expect("D9", "no other node takes the volumes over", [&] {
            for (const Host host : running()) {
                if (host != first_ && runs_on(host))
                    must_stay_ = contents().files(host).volumes.at(kDataVolume).back();
            }
            return must_stay_ != 0;
        });
    }

    void use_copy_on(Host host) {
        const auto& copies = contents().files(host).copies;
        use(host, copies.empty() ? 0 : copies.begin()->first);
    }

    void isolate(Host host) { cluster().network().partition({{host, 1}}); }

    void boot_isolated(Host host) {
        isolate(host);
        cluster().boot(host);
        cluster().run_for(seconds{80});
    }

    [[nodiscard]] bool runs_on(Host host) const {
        const auto all = replicas("db");
        return std::any_of(all.begin(), all.end(),
                           [&](const Replica& one) { return one.first == host; });
    }

    Host first_ = 0;  // the first holder
    Host standby_ = 0;
    Host target_ = 0;              // a node without a copy
    std::uint32_t must_stay_ = 0;  // a write that the current volume must have in the end
};

}  // namespace

std::optional<Violation> run_volume_takeovers(const ScenarioOptions& options) {
    static constexpr auto kStories = std::to_array<TakeoverRun::Story>({
        {&TakeoverRun::holder_dies, 13},
        {&TakeoverRun::holder_is_forgotten},
        {&TakeoverRun::holder_dies, 4},
        {&TakeoverRun::only_the_agent_dies},
        {&TakeoverRun::copy_is_too_old},
        {&TakeoverRun::first_round_is_incomplete},
        {&TakeoverRun::crashes_interrupt_a_use},
        {&TakeoverRun::standby_is_in_a_minority, 13},
        {&TakeoverRun::holder_is_rolled_back},
        {&TakeoverRun::target_dies_while_sealed},
        {&TakeoverRun::target_is_cut_off_after_the_transfer},
        {&TakeoverRun::move_completes_after_a_takeover},
        {&TakeoverRun::target_is_forgotten_after_the_move, 4},
        {&TakeoverRun::second_standby_returns_alone, 4},
        {&TakeoverRun::two_nodes_are_partitioned, 2},
        {&TakeoverRun::holder_is_forgotten, 2},
        {&TakeoverRun::holder_is_rolled_back, 2},
        {&TakeoverRun::holder_loses_its_database},
        {&TakeoverRun::volumes_are_removed},
        {&TakeoverRun::holder_leaves},
        {&TakeoverRun::former_holder_is_released, 2},
        {&TakeoverRun::holder_hangs},
        {&TakeoverRun::standby_is_cut_off, 2},
        {&TakeoverRun::standby_is_cut_off},
        {&TakeoverRun::holder_reboots, 2},
        {&TakeoverRun::holder_reboots},
    });
    const auto& story = kStories.at(options.seed % kStories.size());
    return TakeoverRun{story.nodes, options}.run(story);
}

}  // namespace shoal::chaos
