// Users move, copy and replace volumes at random, and a fault strikes at a random step of each.
#include "chaos/scenarios/volume_run.h"
#include "node/agent/node_settings.h"
#include "placement/rules/copy_rules.h"

namespace shoal::chaos {
namespace {

using placement::CopyAction;
using placement::CopyState;
using std::chrono::milliseconds;
using std::chrono::seconds;

class VolumeFaultRun final : public VolumeRun {
public:
    VolumeFaultRun(VolumeFaults level, const ScenarioOptions& options)
        : VolumeRun{static_cast<Host>(options.seed % 16 == 0 ? 1 : 2 + options.seed % 4), options},
          level_{level} {}

    std::optional<Violation> run() {
        jobs().standby.copies = static_cast<std::uint32_t>(random().below(3));
        if (level_ != VolumeFaults::Moves) {
            jobs().on_loss = job::OnVolumeLoss::Standby;
            contents().forbid_divergence(nullptr);
        }
        deploy();
        expect_rest();
        for (int phase = 0; phase < 2 && !oracles().violation(); ++phase) {
            disturb();
            recover();
            expect_rest();
        }
        if (level_ == VolumeFaults::Moves) check_nothing_is_kept();
        return finish();
    }

private:
    void choose_conditions() {
        auto& conditions = hosts().conditions();
        conditions.failure_percent = random().below(2) * 3;
        conditions.transfer_ms = random().below(3) == 0 ? 5'000 : 300;
        conditions.on_event = [this](const VolumeHosts::Event& event) {
            if (--events_until_fault_ != 0) return;
            const Host victim = random().below(3) == 0 ? any_host() : event.host;
            after(milliseconds{random().below(12)}, [this, victim] { strike(victim); });
        };
    }

    void disturb() {
        choose_conditions();
        const Host fragile = any_host();
        DiskImage image;
        for (int step = 0; step < 14 && !oracles().violation(); ++step) {
            events_until_fault_ = 1 + static_cast<std::int64_t>(random().below(40));
            act(any_host(), random().below(3) == 0 ? kExtraVolume : kDataVolume);
            run_up_to(random().below(2) == 0 ? 600 : 20'000);
            if (step == 4) image = take_image(fragile);
            if (step == 8 && level_ == VolumeFaults::Disks) break_disk(fragile, image);
        }
    }

    void act(Host host, const job::VolumeId& volume) {
        switch (random().below(level_ == VolumeFaults::Moves ? 11 : 15)) {
            case 0:
                return hosts().request(holder(volume),
                                       {.action = CopyAction::Sync, .volumes = {volume}});
            case 1:
                move(volume, std::nullopt);
                run_up_to(400);
                return hosts().request(holder(volume),
                                       {.action = CopyAction::CancelMove, .volumes = {volume}});
            case 2:
                jobs().tied = !jobs().tied;
                return submit_jobs(host);
            case 3:
                jobs().standby.copies = static_cast<std::uint32_t>(random().below(3));
                jobs().standby.exclude.assign(level_ == VolumeFaults::Moves ? random().below(2) : 0,
                                              kExtraVolume.name);
                return submit_jobs(host);
            case 4:
                return drain(holder(volume));
            case 5:
                return shut_down(holder(volume));
            case 6:
                return remove_copy(host);
            case 11:
            case 12:
                return use(host, any_copy(host));
            case 13:
                return strike(holder(volume));
            case 14:
                return restore_backup(holder(volume));
            case 7:
            case 8:
                return move(volume, host);
            default:
                return move(volume, std::nullopt);
        }
    }

    void strike(Host host) {
        const milliseconds duration{300 + random().below(random().below(3) == 0 ? 80'000 : 4'000)};
        Machine& m = cluster().machine(host);
        switch (random().below(7)) {
            case 0:
                say(host, "its agent is killed");
                cluster().kill_agent(host);
                return boot_after(duration, host);
            case 1:
                say(host, "is cut off");
                cluster().network().partition({{host, 1}, {any_host(), 1}});
                return after(duration, [this] { cluster().network().heal(); });
            case 2:
                say(host, "its disk is full");
                m.disk.set_full(true);
                return after(duration, [&m] { m.disk.set_full(false); });
            case 3:
                say(host, "its clock steps");
                m.wall_skew_ms = static_cast<std::int64_t>(random().below(7'200'000)) - 3'600'000;
                return;
            case 4:
                say(host, "is paused");
                cluster().pause(host);
                return after(duration, [this, host] { cluster().resume(host); });
            default:
                say(host, "loses power");
                cluster().kill_host(host);
                return boot_after(duration, host);
        }
    }

    // A holder may have released a copy just before it lost its disk, so these writes are excused.
    // The scenarios of volume_takeovers.cpp lose disks without that.
    void break_disk(Host host, const DiskImage& image) {
        contents().excuse_all(host);
        if (lost_ || cluster().machines().size() == 1 || random().below(2) == 0) {
            restore_image(host, image);
            return boot_after(seconds{2}, host);
        }
        say(host, "is lost");
        lose(host);
        lost_ = host;
        contents().files(host) = {};
    }

    void drain(Host host) {
        set_mode(host, placement::NodeMode::Drained);
        after(seconds{10}, [this, host] { set_mode(host, placement::NodeMode::Open); });
    }

    void set_mode(Host host, placement::NodeMode mode) {
        write_entry(host, agent::mode_key(cluster().machine(host).id),
                    placement::encode_settings({.mode = {.value = mode}}));
    }

    void shut_down(Host host) {
        cluster().feed(host, agent::PrepareShutdown{10'000});
        run_up_to(10'000);
        cluster().kill_host(host);
        boot_after(seconds{5}, host);
    }

    void remove_copy(Host host) {
        const placement::CopyId id = any_copy(host);
        if (id == 0 || !cluster().machine(host).runs()) return;
        for (const auto& [key, group] : placement::copy_index(view_of(host)).groups()) {
            if (group.phase == placement::GroupPhase::Transferred &&
                group.move.to == view_of(host).self) {
                removed_last_round_ = true;
            }
        }
        // Without takeovers, the holder has every write, and the machine must keep it so.
        if (level_ != VolumeFaults::Moves)
            contents().excuse(contents().files(host).copies[id].directories);
        hosts().request(host, {.action = CopyAction::Remove, .copy = id});
    }

    void restore_backup(Host host) {
        const placement::CopyId id = random().next() | 1U;
        contents().files(host).copies[id] = {.directories = {{kDataVolume, {1}}, {kLogVolume, {1}}},
                                             .complete = true};
        hosts().request(
            host,
            {.action = CopyAction::Register, .volumes = {kDataVolume, kLogVolume}, .copy = id});
        use(host, id);
    }

    void recover() {
        heal();
        cluster().run_for(seconds{20});
        const Host asked = running().front();
        if (lost_) forget(asked, *lost_);
        for (const Host host : running()) {
            set_mode(host, placement::NodeMode::Open);
        }
        cluster().run_for(seconds{30});
        if (level_ == VolumeFaults::Disks || removed_last_round_) {
            rescue(kDataVolume);
            rescue(kExtraVolume);
        }
        jobs().tied = jobs().tied && holder() == holder(kExtraVolume);
        jobs().standby.exclude.clear();
        submit_jobs(asked);
        cluster().run_for(seconds{15});
    }

    // A lost disk can leave only kept copies, or a transfer whose copy is gone. A user then
    // decides.
    void rescue(const job::VolumeId& volume) {
        for (const Host host : running()) {
            const auto& view = view_of(host);
            const auto copies = placement::usable_copies(view, volume);
            const bool has_best =
                !view.holder(volume) && !copies.empty() && copies.front().node == view.self;
            if (!has_best && !view.locked_volumes.contains(volume)) continue;
            hosts().request(host, {.action = CopyAction::Use,
                                   .volumes = {volume},
                                   .copy = has_best ? copies.front()->id : 0,
                                   .force = true});
            cluster().run_for(seconds{15});
        }
    }

    void check_nothing_is_kept() {
        if (oracles().violation() || removed_last_round_) return;
        for (const auto& [key, copy] : placement::copy_index(view_of(0)).copies()) {
            if (copy.state == CopyState::Kept)
                oracles().fail("D9", "a copy is kept although nothing has diverged");
        }
    }

    [[nodiscard]] placement::CopyId any_copy(Host host) {
        const auto& copies = contents().files(host).copies;
        if (copies.empty()) return 0;
        return std::next(copies.begin(), static_cast<std::ptrdiff_t>(random().below(copies.size())))
            ->first;
    }

    void after(Duration delay, std::function<void()> action) {
        cluster().at(cluster().now() + delay, std::move(action));
    }

    void boot_after(Duration delay, Host host) {
        after(delay, [this, host, instance = cluster().machine(host).instance] {
            if (cluster().machine(host).instance == instance) cluster().boot(host);
        });
    }

    VolumeFaults level_;
    std::int64_t events_until_fault_ = 0;
    std::optional<Host> lost_;
    bool removed_last_round_ = false;  // A user may have deleted the copy that a move needs.
};

}  // namespace

std::optional<Violation> run_volume_faults(VolumeFaults level, const ScenarioOptions& options) {
    return VolumeFaultRun{level, options}.run();
}

}  // namespace shoal::chaos
