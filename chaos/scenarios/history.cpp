// A run in which a project gets several releases and is rolled back, under the invariants S93 to
// S95, L38 and all others.
#include "chaos/scenarios/scenario_run.h"
#include "chaos/scenarios/scenarios.h"
#include "node/agent/release_records.h"
#include "placement/rules/rollback.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <functional>
#include <string>
#include <vector>

namespace shoal::chaos {
namespace {

constexpr Host kHistoryNodes = 3;
constexpr std::uint64_t kLastRelease = 8;  // Its migration fails.
constexpr std::uint64_t kRestoredRelease = 5;
constexpr const char* kHistoryServer = "shop/web";
constexpr const char* kHistoryMigration = "shop/migrate";

Blob password_of_release(std::uint64_t number) {
    return to_blob("password-" + std::to_string(number));
}

std::string image_of_release(std::uint64_t number) {
    return "good-" + std::to_string(number);
}

class HistoryRun final : public ScenarioRun {
public:
    explicit HistoryRun(const ScenarioOptions& options) : ScenarioRun{kHistoryNodes, options} {}

    std::optional<Violation> run() {
        start(std::chrono::seconds{5});
        const auto restart_after = 1 + random().below(kLastRelease - 1);
        for (std::uint64_t number = 1; number < kLastRelease; ++number) {
            release(number);
            await_server(number);
            if (number != restart_after) continue;
            crash_agent(any_host());
            cluster().run_for(std::chrono::seconds{10});
        }
        release(kLastRelease);
        roll_back();
        await_server(kRestoredRelease);
        await("all nodes keep the same records", [&] { return all_keep(2 * agent::kRecordsKept); });
        workload().remove(any_host(), kHistoryServer);
        workload().remove(any_host(), kHistoryMigration);
        await("the records are deleted with their jobs", [&] { return all_keep(0); });
        return finish();
    }

private:
    // One command writes both jobs, each through any node.
    void release(std::uint64_t number) {
        job::Spec migration{.name = kHistoryMigration, .restart = job::RestartPolicy::Never};
        migration.container.image = number == kLastRelease ? "crash" : "once";
        migration.container.command = {std::to_string(number)};
        job::Spec server{.name = kHistoryServer, .replicas = 2};
        server.container.image = image_of_release(number);
        server.container.files.push_back(
            {.target = "/config", .content = to_blob(image_of_release(number))});
        server.container.files.push_back(
            {.target = "/password", .content = password_of_release(number), .secret = true});
        server.after.push_back(
            {.job = kHistoryMigration, .condition = job::After::Condition::Complete});
        write(migration, number);
        write(server, number);
    }

    void write(const job::Spec& spec, std::uint64_t number) {
        const Host host = any_host();
        workload().submit(host, spec,
                          job::ReleaseInfo{.id = {1, number}, .restores = spec.release.restores});
        cluster().run_for(std::chrono::seconds{2});
        const job::Spec* wish = agent_of(host).placement().view().wish(spec.name);
        if (wish == nullptr || wish->release.number != number) {
            oracles().fail("S95", spec.name + " is not in release " + std::to_string(number));
        }
        for (const Blob& record : records_at(host)) {
            if (to_text(record.view()).find("password-") == std::string::npos) continue;
            oracles().fail("S93", "the record of a release holds a secret");
        }
    }

    void roll_back() {
        const agent::Agent& asked = agent_of(any_host());
        const auto& view = asked.placement().view();
        std::vector<placement::JobHistory> jobs;
        for (const auto& name : agent::released_jobs(view, "shop")) {
            jobs.push_back(agent::read_history(asked.store(), view, name));
        }
        const auto plan =
            placement::plan_rollback(view, jobs, job::ReleaseInfo{.number = kRestoredRelease});
        if (!plan) return oracles().fail("L38", "no rollback: " + plan.error().detail);
        for (const placement::RollbackStep& step : plan->steps) {
            if (step.action == placement::RollbackAction::Keep) continue;
            if (step.job != kHistoryServer) {
                return oracles().fail("S94", "a rollback runs " + step.job + " again");
            }
            if (step.spec.container.files.back().content != password_of_release(kLastRelease)) {
                oracles().fail("S93", "a rollback brings back an old secret");
            }
            write(step.spec, kLastRelease + 1);
        }
    }

    void await(const std::string& what, const std::function<bool()>& holds) {
        expect("L38", "never: " + what, holds, std::chrono::seconds{240});
    }

    // Both replicas run that release, and no node waits for a verdict on it.
    void await_server(std::uint64_t number) {
        const auto image = image_of_release(number);
        const auto is_done = [&](const auto& machine) {
            const auto& placed = machine->agent->placement();
            const job::Spec* spec = placed.view().spec(kHistoryServer);
            return spec != nullptr && spec->container.image == image &&
                   placed.view().release(kHistoryServer).phase !=
                       placement::ReleasePhase::Unproven &&
                   placed.summary_of(*spec).healthy == spec->replicas;
        };
        await("the replicas run " + image, [&] {
            return std::all_of(cluster().machines().begin(), cluster().machines().end(), is_done);
        });
    }

    std::vector<Blob> records_at(Host host) {
        std::vector<Blob> out;
        for (const auto& [key, held] : agent_of(host).store().map().all()) {
            const store::Version& version = held.versions.at(held.winner);
            if (version.tombstone || !key.starts_with(agent::kPastPrefix)) continue;
            out.push_back(version.body);
        }
        return out;
    }

    bool all_keep(std::size_t count) {
        for (Host host = 0; host < kHistoryNodes; ++host) {
            if (records_at(host).size() != count) return false;
        }
        return true;
    }

    const agent::Agent& agent_of(Host host) { return *cluster().machine(host).agent; }
};

}  // namespace

std::optional<Violation> run_history(const ScenarioOptions& options) {
    return HistoryRun{options}.run();
}

}  // namespace shoal::chaos
