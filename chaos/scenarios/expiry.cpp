// A run in which jobs expire, or are removed after their end, while clocks step, the network is
// partitioned and an agent restarts (S70 to S72, L30).
#include "chaos/scenarios/scenario_run.h"
#include "chaos/scenarios/scenarios.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <string>
#include <utility>

namespace shoal::chaos {
namespace {

constexpr Host kExpiryHosts = 3;
// There are so many jobs of each kind. The even ones are changed during the partition.
constexpr std::uint32_t kExpiryJobs = 6;
constexpr std::uint32_t kExpiryReplicas = 2;
constexpr std::chrono::seconds kFirstTtl{90};
constexpr std::chrono::seconds kRenewedTtl{300};
constexpr std::chrono::seconds kExpiryPatience{120};

class ExpiryRun final : public ScenarioRun {
public:
    explicit ExpiryRun(const ScenarioOptions& options) : ScenarioRun{kExpiryHosts, options} {}

    std::optional<Violation> run() {
        start(std::chrono::seconds{15});
        create_jobs();
        step_clocks();
        change_jobs_in_partition();
        await_renewals();
        await_expiry();
        return finish();
    }

private:
    static std::string web(std::uint32_t number) { return "pr/web-" + std::to_string(number); }

    static std::string task(std::uint32_t number) { return "task-" + std::to_string(number); }

    static std::string volume(std::uint32_t number) { return "pr_data-" + std::to_string(number); }

    static job::Spec server(const std::string& name) {
        job::Spec spec{.name = name};
        spec.container.image = "web";
        return spec;
    }

    static job::Spec web_server(std::uint32_t number) {
        auto spec = server(web(number));
        spec.replicas = kExpiryReplicas;
        spec.container.mounts.push_back({.source = volume(number), .target = "/data"});
        return spec;
    }

    void submit_with_ttl(Host host, job::Spec spec, std::chrono::milliseconds ttl) {
        job::set_ttl(spec, static_cast<std::uint32_t>(ttl.count()),
                     cluster().wall(cluster().machine(host)));
        workload().submit(host, std::move(spec));
    }

    // The volume "common" is created under a time to live, and a permanent job mounts it later.
    void create_jobs() {
        for (std::uint32_t number = 0; number < kExpiryJobs; ++number) {
            submit_with_ttl(any_host(), web_server(number), kFirstTtl);
        }
        auto sharing = server("pr/db");
        sharing.container.mounts.push_back({.source = "common", .target = "/c", .shared = true});
        submit_with_ttl(any_host(), sharing, kFirstTtl);
        cluster().run_for(std::chrono::seconds{10});
        sharing.name = "other/db";
        workload().submit(any_host(), std::move(sharing));
        cluster().run_for(std::chrono::seconds{5});
    }

    void step_clocks() {
        const auto before = replicas();
        for (const std::int64_t direction : {1, -1}) {
            for (Host host = 0; host < kExpiryHosts; ++host) {
                const auto hours = 1 + static_cast<std::int64_t>(random().below(48));
                cluster().machine(host).wall_skew_ms = direction * hours * 3'600'000;
                cluster().run_for(std::chrono::seconds{3});
            }
        }
        for (Host host = 0; host < kExpiryHosts; ++host) {
            cluster().machine(host).wall_skew_ms = 0;
        }
        const auto after = replicas();
        if (!std::includes(after.begin(), after.end(), before.begin(), before.end())) {
            oracles().fail("S70", "a replica stopped when a clock stepped");
        }
    }

    // All jobs come due while one node is isolated, and a client changes half of them there.
    void change_jobs_in_partition() {
        for (std::uint32_t number = 0; number < kExpiryJobs; ++number) {
            auto spec = server(task(number));
            spec.container.image = "once";
            spec.restart = job::RestartPolicy::Never;
            spec.remove_after_ms = 40'000;
            workload().submit(any_host(), std::move(spec));
        }
        cluster().run_for(std::chrono::seconds{10});
        const Host isolated = any_host();
        cluster().network().partition({{isolated, 1U}});
        for (std::uint32_t number = 0; number < kExpiryJobs; number += 2) {
            submit_with_ttl(isolated, web_server(number), kRenewedTtl);
            workload().submit(isolated, server(task(number)));
        }
        cluster().run_for(std::chrono::seconds{90});
        for (std::uint32_t number = 0; number < kExpiryJobs; ++number) {
            for (const auto& name : {web(number), task(number)}) {
                if (nodes_knowing(name) == kExpiryHosts) continue;
                oracles().fail("S71", name + " was deleted while a member was away");
            }
            if (number % 2 == 1 && running(web(number)) != 0) {
                oracles().fail("L30", web(number) + " still runs after its time to live");
            }
        }
        cluster().network().heal();
    }

    void await_renewals() {
        const auto is_settled = [this] {
            for (std::uint32_t number = 0; number < kExpiryJobs; number += 2) {
                const bool changed_run =
                    running(web(number)) == kExpiryReplicas && running(task(number)) == 1;
                const bool others_gone =
                    is_gone(number + 1) && nodes_knowing(task(number + 1)) == 0;
                if (!changed_run || !others_gone) return false;
            }
            return true;
        };
        const auto volumes = volumes_named(volume(0));
        if (!cluster().run_until(is_settled, kExpiryPatience)) {
            oracles().fail("L30", "after the partition, not exactly the changed jobs are left");
        }
        if (volumes_named(volume(0)) < volumes) {
            oracles().fail("S72", "a volume of a renewed job was deleted");
        }
    }

    void await_expiry() {
        const Host restarted = any_host();
        cluster().kill_agent(restarted);
        cluster().boot(restarted);
        const auto all_gone = [this] {
            for (std::uint32_t number = 0; number < kExpiryJobs; ++number) {
                if (!is_gone(number)) return false;
            }
            return nodes_knowing("pr/db") == 0;
        };
        if (!cluster().run_until(all_gone, kRenewedTtl + kExpiryPatience)) {
            oracles().fail("L30", "an expired job or its volume is left");
        }
        // Nothing mounts the volume any more, and its first time to live is long over.
        workload().remove(any_host(), "other/db");
        cluster().run_for(std::chrono::seconds{30});
        if (volumes_named("common") == 0) {
            oracles().fail("S72", "a volume that a permanent job has mounted was deleted");
        }
    }

    [[nodiscard]] std::size_t running(const std::string& name) const {
        return replicas(name).size();
    }

    [[nodiscard]] std::size_t nodes_knowing(const std::string& name) const {
        std::size_t out = 0;
        for (const auto& machine : cluster().machines()) {
            if (machine->runs() && machine->agent->placement().view().spec(name) != nullptr) ++out;
        }
        return out;
    }

    [[nodiscard]] std::size_t volumes_named(const std::string& name) const {
        std::size_t out = 0;
        for (const auto& machine : cluster().machines()) {
            for (const auto& id : machine->volumes) {
                if (id.name == name) ++out;
            }
        }
        return out;
    }

    [[nodiscard]] bool is_gone(std::uint32_t number) const {
        return nodes_knowing(web(number)) == 0 && running(web(number)) == 0 &&
               volumes_named(volume(number)) == 0;
    }
};

}  // namespace

std::optional<Violation> run_expiry(const ScenarioOptions& options) {
    return ExpiryRun{options}.run();
}

}  // namespace shoal::chaos
