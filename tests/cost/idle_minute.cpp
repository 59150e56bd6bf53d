// `idle_minute JOBS [CRON]` runs that many jobs on three simulated nodes, and then has callgrind
// count a minute in which nothing happens. With CRON, the jobs wait for that schedule instead.
// With "unplaced" in its place, they fit on no node.
#include "chaos/cluster.h"
#include "node/base/check.h"

#include <chrono>
#include <string>
#include <valgrind/callgrind.h>

namespace shoal::chaos {
namespace {

constexpr std::uint32_t kNodes = 3;
constexpr const char* kUnplaced = "unplaced";

void submit(Cluster& cluster, std::uint32_t number, const std::string& cron) {
    job::Spec spec{.name = "p" + std::to_string(number / 4) + "/job" + std::to_string(number)};
    spec.container.image = "example/app";
    spec.container.need = {1, 1U << 20U};
    if (cron == kUnplaced) {
        spec.container.need.memory_bytes = 1ULL << 40U;
    } else if (!cron.empty()) {
        spec.restart = job::RestartPolicy::Never;
        spec.schedule.push_back({.cron = cron});
    }
    const Host host = number % kNodes;
    cluster.feed(host, agent::ClientJob{.request = number + 1,
                                        .spec = spec,
                                        .submission = {1, number + 1},
                                        .wall = cluster.wall(cluster.machine(host))});
}

std::size_t running(const Cluster& cluster) {
    std::size_t out = 0;
    for (const auto& machine : cluster.machines()) {
        out += machine->containers.size();
    }
    return out;
}

void idle_minute(std::uint32_t jobs, const std::string& cron) {
    constexpr std::chrono::minutes kMinute{1};
    Cluster cluster{{.nodes = kNodes, .hash = false}, 1};
    for (Host host = 0; host < kNodes; ++host) {
        cluster.boot(host);
    }
    cluster.run_for(kMinute);
    for (std::uint32_t number = 0; number < jobs; ++number) {
        submit(cluster, number, cron);
        cluster.run_for(std::chrono::milliseconds{10});
    }
    cluster.run_for((cron == kUnplaced ? 15 : 2) * kMinute);
    SHOAL_CHECK(cluster.machine(0).agent->placement().view().jobs.size() == jobs);
    SHOAL_CHECK(running(cluster) == (cron.empty() ? jobs : 0));
    CALLGRIND_START_INSTRUMENTATION;
    cluster.run_for(kMinute);
    CALLGRIND_DUMP_STATS;
    CALLGRIND_STOP_INSTRUMENTATION;
}

}  // namespace
}  // namespace shoal::chaos

int main(int count, char** words) {
    if (count != 2 && count != 3) return 2;
    shoal::chaos::idle_minute(static_cast<std::uint32_t>(std::stoul(words[1])),
                              count == 3 ? words[2] : "");
}
