// Scripted events after which another directory could be taken for a volume: lost, replaced and
// cloned disks, and nodes that are alone.
#include "chaos/scenarios/volume_run.h"

#include <algorithm>
#include <array>

namespace shoal::chaos {
namespace {

using std::chrono::seconds;

class IdentityRun final : public VolumeRun {
public:
    struct Story {
        void (IdentityRun::*play)() = nullptr;
        Host nodes = 3;
    };

    IdentityRun(Host nodes, const ScenarioOptions& options) : VolumeRun{nodes, options} {
        contents().forbid_divergence("D10");
    }

    std::optional<Violation> run(const Story& story) {
        (this->*story.play)();
        return finish();
    }

    void disk_is_mounted_late() {
        prepare();
        const HostFiles original = boot_with_empty_disk();
        move(kDataVolume, std::nullopt);
        cluster().run_for(seconds{60});
        mount(first_, original);
        expect_rest();
    }

    void loss_is_accepted() {
        prepare();
        boot_with_empty_disk();
        cluster().run_for(seconds{30});
        contents().forbid_divergence(nullptr);
        contents().allow_empty_start();
        accept();
        cluster().run_for(seconds{60});
    }

    void standby_replaces_a_lost_disk() {
        jobs().on_loss = job::OnVolumeLoss::Standby;
        prepare();
        contents().forbid_divergence(nullptr);
        boot_with_empty_disk();
        expect_rest();
    }

    void older_directory_is_restored() {
        prepare();
        HostFiles older = contents().files(first_);
        ++older.fingerprint;
        cluster().run_for(seconds{20});
        contents().forbid_divergence(nullptr);
        cluster().kill_host(first_);
        mount(first_, older);
        cluster().boot(first_);
        cluster().run_for(seconds{40});
        accept();
    }

    void machine_is_cloned() {
        jobs().standby.copies = 0;
        prepare();
        Machine& clone = cluster().machine(first_ == 1 ? 2 : 1);
        cluster().kill_host(clone.host);
        mount(clone.host, contents().files(first_));
        clone.volume_records = cluster().machine(first_).volume_records;
        clone.left = true;
        (void)cluster().join_anew(clone.host);
        oracles().disk_lost();
        expect_first_holder(kDataVolume);
    }

    void isolated_node_deploys_too() {
        start(seconds{5});
        cluster().network().partition({{2, 1}});
        run_up_to(30'000);
        run_cache(0, false);
        first_ = holder(kExtraVolume);
        contents().forbid_divergence(nullptr);
        run_cache(2, false);
        run_cache(2, false, "reader");  // No replica on the holder competes with this one.
        heal();
        expect_first_holder(kExtraVolume);
        expect("D13", "a replica stays on a stale copy", [&] {
            const auto all = replicas();
            return all.size() == 2 && std::ranges::count(all, first_, &Replica::first) == 2;
        });
    }

    void anonymous_volume_outlasts_doubt() {
        start(seconds{5});
        run_cache(0, true);
        first_ = holder(kExtraVolume);
        contents().forbid_divergence("D11");
        cluster().network().partition({{(first_ + 1) % 3, 1}});
        cluster().run_for(seconds{400});
        heal();
        cluster().run_for(seconds{30});
        cluster().kill_agent(first_);
        cluster().run_for(seconds{400});
        cluster().boot(first_);
        expect_first_holder(kExtraVolume);
        cluster().kill_host(first_);
        cluster().run_for(seconds{400});
        cluster().boot(first_);
        expect_first_holder(kExtraVolume);
    }

    void former_holder_boots_alone() {
        jobs().on_loss = job::OnVolumeLoss::Standby;
        prepare();
        contents().forbid_divergence(nullptr);
        cluster().kill_host(first_);
        expect("D9", "no standby takes over", [&] { return replicas().size() == 2; });
        cluster().run_for(seconds{5});
        contents().forbid_divergence("D10");
        for (const Host host : running()) {
            cluster().kill_host(host);
        }
        cluster().boot(first_);
        cluster().run_for(seconds{120});
        heal();
        expect_rest();
    }

private:
    void prepare() {
        deploy();
        expect_rest();
        cluster().run_for(seconds{30});
        run_up_to(5'000);
        first_ = holder();
    }

    void mount(Host host, const HostFiles& disk) {
        contents().files(host) = disk;
        auto& directories = cluster().machine(host).volumes;
        directories.clear();
        for (const auto& [id, writes] : disk.volumes) {
            directories.insert(id);
        }
    }

    // The directories are missing, or are empty mount points. Returns the former disk.
    HostFiles boot_with_empty_disk() {
        cluster().kill_host(first_);
        HostFiles original = contents().files(first_);
        HostFiles empty{.fingerprint = original.fingerprint + 1};
        if (random().below(2) == 0)
            empty.volumes = {{kDataVolume, {}}, {kLogVolume, {}}, {kExtraVolume, {}}};
        mount(first_, empty);
        cluster().boot(first_);
        cluster().run_for(seconds{5});
        return original;
    }

    void accept() {
        hosts().examine(first_, {kDataVolume, kLogVolume, kExtraVolume}, true);
        expect_rest();
    }

    void run_cache(Host asked, bool is_anonymous, const char* name = "cache") {
        job::Spec spec{.name = name, .replicas = 1};
        spec.container.image = "web";
        spec.container.mounts = {
            {.source = kExtraVolume.name, .target = "/cache", .implied = is_anonymous}};
        const auto before = replicas().size();
        workload().submit(asked, std::move(spec));
        expect("D9", "the cache does not start", [&] { return replicas().size() > before; });
        cluster().run_for(seconds{20});
    }

    void expect_first_holder(const job::VolumeId& volume) {
        cluster().run_for(seconds{60});
        for (const Host host : running()) {
            if (view_of(host).holder(volume) != cluster().machine(first_).id)
                oracles().fail("D11", "another node has taken the volume from its holder");
        }
    }

    Host first_ = 0;  // the first holder
};

}  // namespace

std::optional<Violation> run_volume_identity(const ScenarioOptions& options) {
    static constexpr auto kStories = std::to_array<IdentityRun::Story>({
        {&IdentityRun::disk_is_mounted_late},
        {&IdentityRun::disk_is_mounted_late, 1},
        {&IdentityRun::loss_is_accepted, 2},
        {&IdentityRun::standby_replaces_a_lost_disk, 2},
        {&IdentityRun::standby_replaces_a_lost_disk},
        {&IdentityRun::older_directory_is_restored},
        {&IdentityRun::machine_is_cloned},
        {&IdentityRun::isolated_node_deploys_too},
        {&IdentityRun::anonymous_volume_outlasts_doubt},
        {&IdentityRun::former_holder_boots_alone},
    });
    const auto& story = kStories.at(options.seed % kStories.size());
    return IdentityRun{story.nodes, options}.run(story);
}

}  // namespace shoal::chaos
