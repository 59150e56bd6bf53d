// Three services with one image and a volume each go through good and bad releases, while agents
// restart and a node is without power. It checks M1 to M3.
#include "chaos/scenarios/scenario_run.h"

namespace shoal::chaos {
namespace {

constexpr std::size_t kGroupMembers = 3;

class ImageGroupRun final : public ScenarioRun {
public:
    explicit ImageGroupRun(const ScenarioOptions& options)
        : ScenarioRun{static_cast<Host>(3 + options.seed % 4), options},
          has_dependency_(options.seed % 3 == 0) {}

    std::optional<Violation> run() {
        start(std::chrono::seconds{5});
        release("good-1");
        expect("M3", "the members do not start", [&] { return are_all("good-1"); });
        std::set<Host> hosts;
        for (const Replica& one : replicas()) {
            hosts.insert(one.first);
        }
        if (hosts.size() != kGroupMembers) oracles().fail("M1", "two members share a node");
        watch_for(std::chrono::seconds{15});
        release("good-2");
        watch_for(std::chrono::milliseconds{random().below(15'000)});
        crash_agent(any_host());
        await("good-2");
        release(random().below(2) == 0 ? "sick" : "crash");
        watch_for(std::chrono::seconds{150});
        const auto* repair = random().below(2) == 0 ? "good-2" : "good-3";
        release(repair);
        await(repair);
        lose(std::next(replicas().begin(), any_host() % 2)->first);
        watch_for(std::chrono::seconds{10});
        release("good-4");
        watch_for(std::chrono::seconds{40});
        return finish();
    }

private:
    // The writes are not in the order of the names, and may reach a coordinator one by one.
    void release(const std::string& image) {
        const auto running = replicas();
        const Host host = running.empty() ? any_host() : running.begin()->first;
        for (const std::string name : {"db3", "db1", "db2"}) {
            job::Spec spec{.name = "kv/" + name};
            spec.container.image = image;
            spec.container.health = quick_check();
            spec.container.mounts.push_back({.source = "kv_" + name, .target = "/data"});
            if (has_dependency_ && name == "db1") spec.after.push_back({.job = "kv/db2"});
            workload().submit(host, spec);
        }
    }

    [[nodiscard]] std::size_t running(const std::string& prefix) {
        return static_cast<std::size_t>(std::ranges::count_if(replicas(), [&](const Replica& one) {
            return cluster().machine(one.first).containers.at(one.second).image.starts_with(prefix);
        }));
    }

    [[nodiscard]] bool are_all(const std::string& image) {
        const auto is_open = [](const auto& job) {
            return job.second.release.phase == placement::ReleasePhase::Unproven;
        };
        return running(image) == kGroupMembers && !oracles().l6_jobs_are_up_to_date() &&
               std::ranges::none_of(view_of(0).jobs, is_open);
    }

    void check_quorum() {
        if (running("good") < kGroupMembers - 1) oracles().fail("M2", "two members are down");
    }

    void watch_for(Duration duration) {
        for (Duration spent{}; spent < duration && !oracles().violation(); spent += kCadence) {
            cluster().run_for(kCadence);
            check_quorum();
        }
    }

    void await(const std::string& image) {
        const auto has_ended = [&] {
            check_quorum();
            return are_all(image);
        };
        expect("M3", "the members do not all get " + image, has_ended, std::chrono::seconds{240},
               kCadence);
    }

    static constexpr Duration kCadence = std::chrono::milliseconds{20};
    bool has_dependency_;
};

}  // namespace

std::optional<Violation> run_image_groups(const ScenarioOptions& options) {
    return ImageGroupRun{options}.run();
}

}  // namespace shoal::chaos
