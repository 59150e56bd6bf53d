// Jobs with priorities on nodes that are too small for all of them: three scripts, and generated
// jobs under faults. The invariants are S1, S9 and those of preemption_oracle.h.
#include "chaos/scenarios/room/full_nodes.h"
#include "chaos/scenarios/room/preemption_oracle.h"
#include "chaos/scenarios/scenario_run.h"

#include <algorithm>
#include <array>
#include <span>
#include <string>
#include <utility>
#include <vector>

namespace shoal::chaos {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

// Its tasks never end, and have no retry.
job::Spec as_endless_batch(job::Spec spec) {
    spec.restart = job::RestartPolicy::Never;
    spec.batch.enabled = true;
    return spec;
}

class PriorityRun final : public ScenarioRun {
public:
    struct Story {
        void (PriorityRun::*play)() = nullptr;
        Host nodes = 3;
    };

    PriorityRun(Host nodes, const ScenarioOptions& options)
        : ScenarioRun{nodes, options},
          full_{cluster(), oracles(), workload(), options.narrate},
          oracle_{cluster(), oracles()} {
        watch(oracle_);
    }

    std::optional<Violation> run(const Story& story) {
        start(seconds{5});
        (this->*story.play)();
        expect_rest();
        full_.report(std::to_string(oracle_.preemptions()) + " replicas have preempted others");
        oracles().check_at_rest();
        return finish();
    }

    // The task is the first candidate, but only the large service frees enough room.
    void victims_are_slow_to_stop() {
        for (const job::Spec& spec :
             {FullNodes::service("small", 1000, -5), FullNodes::service("large", 2000, -5),
              as_endless_batch(FullNodes::service("tasks", 1000, -5))}) {
            full_.place(0, spec);
        }
        for (auto& [id, container] : cluster().machine(0).containers) {
            container.deaf = true;
        }
        full_.submit(FullNodes::service("equal", 1000, -5));
        cluster().run_for(seconds{3});
        workload().remove(0, "equal");
        full_.submit(FullNodes::service("first", 2000, 5));
        expect_running("first");
        full_.submit(FullNodes::service("second", 1000, 5));
        crash_while_victims_stop();
        expect_running("second");
        workload().remove(0, "first");
        workload().remove(0, "second");
        expect_running("tasks");
    }

    // The database preempts with the priority of the site, which also protects it.
    void dependency_has_a_lower_priority() {
        job::Spec low = FullNodes::service("low", 2000, 1);
        low.replicas = 2;
        full_.place(0, low);
        job::Spec site = FullNodes::service("shop/site", 1000, 10);
        site.after = {{.job = "shop/db"}};
        full_.submit(site);
        full_.submit(FullNodes::service("shop/db", 2000));
        expect_running(site.name);
        full_.submit(FullNodes::service("middle", 2000, 5));
    }

    // Two nodes cannot confirm a death. Each runs one replica of both jobs.
    void replicas_run_beyond_a_partition() {
        for (job::Spec spec :
             {FullNodes::service("site", 2000, 10), FullNodes::service("low", 2000)}) {
            spec.replicas = 2;
            spec.per_node_max = 1;
            full_.submit(spec);
            expect("L3", "the jobs do not start", [&] { return replicas(spec.name).size() == 2; });
            spec.per_node_max = 0;
            full_.submit(spec);
        }
        run_up_to(3'000);
        cluster().network().partition({{any_host(), 1}});
        cluster().run_for(seconds{30});
        cluster().network().heal();
    }

    void generated_jobs_meet_faults() {
        std::vector<job::Spec> jobs = generate_jobs();
        const std::size_t at_first = jobs.size() - 5;
        for (std::size_t i = 0; i < jobs.size(); ++i) {
            workload().submit(any_host(), jobs[i]);
            if (i < at_first) {
                run_up_to(500);
                continue;
            }
            inject_fault();
            run_up_to(3'000);
            change_priority(jobs[random().below(i)]);
            oracles().check_cluster();
        }
    }

private:
    std::int32_t any_priority() { return 5 * static_cast<std::int32_t>(random().below(4)) - 5; }

    job::Spec any_service(const char* name, std::uint64_t most_replicas = 1) {
        const auto cpu_milli = 500 * static_cast<std::uint32_t>(1 + random().below(4));
        job::Spec spec = FullNodes::service(name, cpu_milli, any_priority());
        spec.replicas = 1 + static_cast<std::uint32_t>(random().below(most_replicas));
        return spec;
    }

    std::vector<job::Spec> generate_jobs() {
        std::vector<job::Spec> out;
        const auto add = [&](const char* name, std::uint64_t most_replicas = 1) -> job::Spec& {
            return out.emplace_back(any_service(name, most_replicas));
        };
        const job::Mount common{.source = "common", .target = "/common", .shared = true};
        add("plain", 3);
        add("shop/cache", 2);
        add("shop/db").container.mounts = {{.source = "data", .target = "/data"}};
        add("shop/api", 2).after = {{.job = "shop/db"}, {.job = "shop/cache"}};
        add("shop/site").after = {{.job = "shop/api"}};
        add("files/writer").container.mounts = {common};
        add("files/reader").container.mounts = {common};
        add("kept").on_partition = job::OnPartition::Keep;
        add("migration").restart = job::RestartPolicy::Never;
        add("patient").preempts = false;
        job::Spec& global = add("global");
        global.global = true;
        global.container.need.cpu_milli = 500;
        out.push_back(as_endless_batch(any_service("night/tasks", 3)));
        random().shuffle(std::span{out});
        return out;
    }

    // A node that lacks the job would write it with a new template.
    void change_priority(job::Spec& spec) {
        const Host host = any_host();
        spec.priority = any_priority();
        if (view_of(host).spec(spec.name) != nullptr) workload().submit(host, spec);
    }

    void inject_fault() {
        const auto kind = random().below(5);
        if (kind < 2) return crash_while_victims_stop();
        const Host host = any_host();
        run_up_to(1'000);
        if (kind == 2) cluster().kill_agent(host);
        if (kind == 3) cluster().kill_host(host);
        if (kind == 4) cluster().network().partition({{host, 1}});
        run_up_to(25'000);
        cluster().network().heal();
        cluster().boot(host);
    }

    // The crash comes before the promise is on disk, before the stop, or soon after it.
    void crash_while_victims_stop() {
        const auto& all = cluster().machines();
        const auto has_victims = [](const auto& m) {
            return m->agent->placement().ledger().preempted() != job::Resources{};
        };
        const auto has_begun = [&] { return std::ranges::any_of(all, has_victims); };
        if (!cluster().run_until(has_begun, seconds{1}, milliseconds{1})) return;
        const Host host = (*std::ranges::find_if(all, has_victims))->host;
        cluster().run_for(milliseconds{static_cast<int>(random().below(10))});
        if (random().below(2) == 0) return crash_agent(host);
        cluster().kill_host(host);
        run_up_to(2'000);
        cluster().boot(host);
    }

    void expect_running(const std::string& name) {
        expect(
            "L67", name + " does not start", [&] { return !replicas(name).empty(); }, seconds{30});
    }

    // Nothing has been left to do, and nothing has changed, for longer than any retry takes.
    void expect_rest() {
        Replicas known;
        Instant since = cluster().now();
        std::string reason;
        const auto rests = [&] {
            reason = oracle_.unrest();
            const Replicas current = replicas();
            if (std::exchange(known, current) != current) reason = "replicas still start and stop";
            if (!reason.empty()) since = cluster().now();
            return oracles().violation() || cluster().now() - since >= seconds{12};
        };
        if (!cluster().run_until(rests, seconds{170}, seconds{1}))
            oracles().fail("L67", reason.empty() ? "the cluster does not stay at rest" : reason);
    }

    FullNodes full_;
    PreemptionOracle oracle_;
};

}  // namespace

std::optional<Violation> run_priorities(const ScenarioOptions& options) {
    static constexpr auto kStories = std::to_array<PriorityRun::Story>({
        {&PriorityRun::generated_jobs_meet_faults, 4},
        {&PriorityRun::victims_are_slow_to_stop, 1},
        {&PriorityRun::dependency_has_a_lower_priority, 1},
        {&PriorityRun::replicas_run_beyond_a_partition, 2},
        {&PriorityRun::generated_jobs_meet_faults, 2},
        {&PriorityRun::generated_jobs_meet_faults, 3},
        {&PriorityRun::generated_jobs_meet_faults, 2},
        {&PriorityRun::generated_jobs_meet_faults, 3},
    });
    const auto& story = kStories.at(options.seed % kStories.size());
    return PriorityRun{story.nodes, options}.run(story);
}

}  // namespace shoal::chaos
