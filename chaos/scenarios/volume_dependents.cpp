// A migration and a batch depend on a database with a standby. The migration runs again if a
// takeover loses it (D14), and neither a drain nor a release stops the database under a run (D15).
#include "chaos/scenarios/scenarios.h"
#include "chaos/scenarios/volume_run.h"
#include "node/agent/node_settings.h"

#include <algorithm>
#include <array>
#include <variant>

namespace shoal::chaos {
namespace {

constexpr const char* kMigrationJob = "app/pre-1";
constexpr const char* kSecondHookJob = "app/pre-2";

class DependentsRun final : public VolumeRun, Observer {
public:
    explicit DependentsRun(const ScenarioOptions& options) : VolumeRun{3, options} {
        jobs().on_loss = job::OnVolumeLoss::Standby;
        jobs().standby.every_ms = 120'000;
        watch(*this);
    }

    std::optional<Violation> run(void (DependentsRun::*play)()) {
        deploy();
        cluster().run_for(std::chrono::seconds{20});
        first_ = holder();
        (this->*play)();
        return finish();
    }

    void takeover_loses_the_migration() {
        hosts().conditions().rounds_fail = true;
        migrate_and_fail_over();
        if (migrations_ != 2) oracles().fail("D14", "a lost migration does not run once more");
    }

    void standby_has_the_migration() {
        migrate_and_fail_over();
        if (migrations_ != 1) oracles().fail("D14", "a release does not update the standby");
    }

    void takeover_fails_a_second_hook() {
        const bool loses_first = random().below(2) == 0;
        hosts().conditions().rounds_fail = loses_first;
        job::Spec second = pre_start(kSecondHookJob, "endless");
        second.after = {{.job = kMigrationJob, .condition = job::After::Condition::Complete}};
        second.constraints = {{.attribute = "node.name",
                               .op = job::Constraint::Op::NotEquals,
                               .value = cluster().machine(first_).facts.name}};
        workload().submit(first_, std::move(second));
        submit_service(kSecondHookJob);
        const auto runs = [&] { return !replicas(kSecondHookJob).empty(); };
        expect("D14", "the second hook does not start", runs);
        lose_holder();
        const bool fails_late = random().below(2) == 0;
        expect("D9", "the holder is not replaced",
               [&] { return fails_late ? !replicas("db").empty() : is_holder_known_lost(); });
        cluster().run_for(std::chrono::seconds{2});
        end_second_hook(1);
        expect("D14", "a hook that a takeover has cut off does not run again", runs);
        if (replicas("db").empty() || (loses_first && migrations_ != 2))
            oracles().fail("D14", "the second hook runs again too early");
        cluster().run_for(std::chrono::seconds{2});
        end_second_hook(0);
        expect("D14", "the service does not start", [&] { return !replicas("app").empty(); });
    }

    void shutdown_meets_a_run() {
        job::Spec dump = batch_after_database("dump", "endless");
        dump.container.mounts = view_of(first_).spec("db")->container.mounts;
        workload().submit(first_, std::move(dump));
        expect("D15", "the batch does not start", [&] { return !replicas("dump").empty(); });
        const auto before = replicas("dump");
        cluster().feed(first_, agent::PrepareShutdown{60'000});
        cluster().run_for(std::chrono::seconds{29});
        if (replicas("dump") != before) oracles().fail("D15", "a shutdown gives a batch no time");
        expect(
            "D15", "a batch keeps its volume on a node that shuts down",
            [&] {
                return holder() != first_ && !replicas("db").empty() && !replicas("dump").empty();
            },
            std::chrono::seconds{31});
    }

    void drain_meets_a_run() {
        start_run();
        write_entry(0, agent::mode_key(cluster().machine(first_).id),
                    placement::encode_settings({.mode = {.value = placement::NodeMode::Drained}}));
        expect_replacement_after_run();
    }

    void release_meets_a_run() {
        start_run();
        job::Spec spec = *view_of(first_).spec("db");
        spec.container.image = "web-2";
        workload().submit(first_, std::move(spec), job::ReleaseInfo{.id = {0, 1}});
        expect_replacement_after_run();
    }

private:
    void stepped(Instant /*now*/, const Machine& /*machine*/, const agent::Input& /*input*/,
                 const agent::Effects& effects) override {
        for (const auto& effect : effects) {
            const auto* start = std::get_if<agent::StartContainer>(&effect);
            if (start == nullptr || start->id.slot.job != kMigrationJob) continue;
            ++migrations_;
            if (replicas("db").empty()) oracles().fail("D14", "a migration lacks its database");
        }
    }

    [[nodiscard]] static job::Spec batch_after_database(const char* name, const char* image) {
        job::Spec spec{.name = name, .restart = job::RestartPolicy::Never};
        spec.container.image = image;
        spec.batch.enabled = true;
        spec.after.push_back({.job = "db"});
        return spec;
    }

    [[nodiscard]] static job::Spec pre_start(const char* name, const char* image) {
        job::Spec spec = batch_after_database(name, image);
        spec.hooks = {.kind = job::HookKind::PreStart, .revision = 1};
        return spec;
    }

    void submit_service(const char* last_hook) {
        job::Spec service{.name = "app", .replicas = 1};
        service.container.image = "web";
        service.after = {{.job = "db"},
                         {.job = last_hook, .condition = job::After::Condition::Complete}};
        service.hooks = {.revision = 1};
        workload().submit(first_, pre_start(kMigrationJob, "once"));
        workload().submit(first_, std::move(service));
    }

    void lose_holder() {
        cluster().run_for(std::chrono::seconds{10});
        contents().forbid_divergence(nullptr);
        lose(first_);
    }

    [[nodiscard]] bool is_holder_known_lost() {
        return std::ranges::none_of(running(), [&](Host host) {
            return view_of(host).is_present(cluster().machine(first_).id);
        });
    }

    void end_second_hook(std::int32_t exit_code) {
        for (const Host host : running()) {
            auto& containers = cluster().machine(host).containers;
            const auto hook = std::ranges::find_if(
                containers, [](const auto& one) { return one.first.slot.job == kSecondHookJob; });
            if (hook == containers.end()) continue;
            const auto id = containers.extract(hook).key();
            cluster().feed(host, agent::RuntimeReported{{.id = id,
                                                         .state = placement::ContainerState::Exited,
                                                         .exit_code = exit_code}});
        }
    }

    void migrate_and_fail_over() {
        submit_service(kMigrationJob);
        expect("D14", "the service does not start", [&] { return !replicas("app").empty(); });
        lose_holder();
        expect("D9", "the standby does not take over", [&] { return !replicas("db").empty(); });
        cluster().run_for(std::chrono::seconds{30});
    }

    void start_run() {
        workload().submit(first_, batch_after_database("report", "endless"));
        expect("D15", "the batch does not start", [&] { return !replicas("report").empty(); });
        cluster().run_for(std::chrono::seconds{2});
    }

    void expect_replacement_after_run() {
        const auto before = replicas("db");
        cluster().run_for(std::chrono::seconds{90});
        if (replicas("db") != before) oracles().fail("D15", "the database stops under a batch");
        workload().remove(first_, "report");
        expect(
            "D15", "the database is not replaced soon after the batch",
            [&] { return !replicas("db").empty() && replicas("db") != before; },
            std::chrono::seconds{30});
    }

    Host first_ = 0;  // the first holder
    int migrations_ = 0;
};

}  // namespace

std::optional<Violation> run_volume_dependents(const ScenarioOptions& options) {
    static constexpr std::array kStories{&DependentsRun::takeover_loses_the_migration,
                                         &DependentsRun::standby_has_the_migration,
                                         &DependentsRun::drain_meets_a_run,
                                         &DependentsRun::release_meets_a_run,
                                         &DependentsRun::takeover_fails_a_second_hook,
                                         &DependentsRun::shutdown_meets_a_run};
    return DependentsRun{options}.run(kStories.at(options.seed % kStories.size()));
}

}  // namespace shoal::chaos
