// Jobs that depend on a database, and a pod whose companions wait or run once, while agents restart
// and all hosts boot. It checks S170 to S172 and L55.
#include "chaos/scenarios/scenario_run.h"

#include <algorithm>
#include <chrono>
#include <set>
#include <string>
#include <utility>

namespace shoal::chaos {
namespace {

constexpr Host kDependencyHosts = 3;
constexpr Host kDatabaseHost = 0;
constexpr Host kClientHost = 1;

class DependencyRun final : public ScenarioRun, public Observer {
public:
    explicit DependencyRun(const ScenarioOptions& options)
        : ScenarioRun{kDependencyHosts, options} {
        watch(*this);
    }

    std::optional<Violation> run() {
        start(std::chrono::seconds{5});
        submit_jobs();
        run_up_to(12'000);
        restart_agent(kClientHost);
        settle();
        restart_agent(kClientHost);
        settle();
        reboot_all_hosts();
        settle();
        boot_without_database();
        return finish();
    }

    void container_runs(Instant /*now*/, const Machine& /*machine*/,
                        const placement::ContainerId& id) override {
        const std::string& job = id.slot.job;
        if (id.name == "app" && !healthy_.contains("vpn")) {
            oracles().fail("S170", "a companion starts before the main container is healthy");
        } else if (id.name == "seed" && !seeded_.insert(id).second) {
            oracles().fail("S171", "a companion that has completed runs again");
        } else if ((job == "near" || job == "far") && !healthy_.contains("db") && has_database_) {
            oracles().fail("S172", job + " starts before its database is healthy");
        }
    }

    void check_passed(Instant /*now*/, const Machine& /*machine*/,
                      const placement::ContainerId& id) override {
        healthy_.insert(id.slot.job);
    }

private:
    job::Spec job_on(Host host, const std::string& name) {
        job::Spec spec{.name = name};
        spec.container.image = "web";
        spec.constraints = {
            {.attribute = "node.name", .value = cluster().machine(host).facts.name}};
        return spec;
    }

    void submit_jobs() {
        job::Spec db = job_on(kDatabaseHost, "db");
        start_slowly(db);
        workload().submit(0, db);
        for (job::Spec client : {job_on(kDatabaseHost, "near"), job_on(kClientHost, "far")}) {
            client.after.push_back({.job = "db", .condition = job::After::Condition::Healthy});
            workload().submit(0, client);
        }
        job::Spec vpn = job_on(kClientHost, "vpn");
        start_slowly(vpn);
        vpn.container.container_name = "vpn";
        vpn.container.containers = {{.name = "app", .image = "web", .after = {"vpn"}},
                                    {.name = "seed",
                                     .image = "once",
                                     .restart = job::CompanionRestart::Never,
                                     .must_complete = true}};
        workload().submit(0, vpn);
    }

    void settle() {
        cluster().run_for(std::chrono::seconds{15});
        expect("L55", "the jobs do not start", [&] {
            return replicas("near").size() == 1 && replicas("far").size() == 1 &&
                   replicas("vpn").size() == 2 && !seeded_.empty();
        });
        cluster().run_for(std::chrono::seconds{10});
    }

    void restart_agent(Host host) {
        kill_agent_after_sync(host);
        run_up_to(4'000);
        cluster().boot(host);
    }

    void reboot_all_hosts() {
        for (Host host = 0; host < kDependencyHosts; ++host) {
            cluster().kill_host(host);
        }
        healthy_.clear();
        const Host first = any_host();
        for (Host step = 0; step < kDependencyHosts; ++step) {
            run_up_to(random().below(2) == 0 ? 1'000 : 20'000);
            cluster().boot((first + step) % kDependencyHosts);
        }
    }

    void boot_without_database() {
        has_database_ = false;
        lose(kDatabaseHost);
        cluster().kill_host(kClientHost);
        healthy_.clear();
        run_up_to(4'000);
        cluster().boot(kClientHost);
        expect("L55", "a replica waits without a limit for its database",
               [&] { return replicas("far").size() == 1; });
    }

    std::set<std::string> healthy_;  // the jobs that have passed a check since their host booted
    std::set<placement::ContainerId> seeded_;
    bool has_database_ = true;
};

}  // namespace

std::optional<Violation> run_dependencies(const ScenarioOptions& options) {
    return DependencyRun{options}.run();
}

}  // namespace shoal::chaos
