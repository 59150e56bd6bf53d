// Fills a cluster of mixed nodes with single replicas of mixed sizes, and a central scheduler's
// model of it with the same ones.
#include "chaos/scale/scale.h"

#include <algorithm>
#include <array>
#include <set>

namespace shoal::chaos {
namespace {

using job::Resources;

constexpr std::uint64_t kGibibyte = 1ULL << 30U;
constexpr std::array<Resources, 4> kNodeSizes{{{16'000, 64 * kGibibyte},
                                               {32'000, 64 * kGibibyte},
                                               {32'000, 256 * kGibibyte},
                                               {64'000, 256 * kGibibyte}}};
constexpr std::array<Resources, 6> kTaskSizes{{{500, kGibibyte},
                                               {1000, 4 * kGibibyte},
                                               {2000, 4 * kGibibyte},
                                               {2000, 16 * kGibibyte},
                                               {4000, 8 * kGibibyte},
                                               {8000, 32 * kGibibyte}}};
constexpr std::size_t kFailuresMax = 10;

class AwardMeter final : public Observer {
public:
    explicit AwardMeter(PackingResult& out) : out_(out) {}

    void stepped(Instant /*now*/, const Machine& /*machine*/, const agent::Input& input,
                 const agent::Effects& /*effects*/) override {
        const auto* receive = std::get_if<agent::Receive>(&input);
        const auto* market =
            receive == nullptr ? nullptr : std::get_if<placement::Message>(&receive->message);
        const auto* answer = market == nullptr ? nullptr : std::get_if<placement::Awarded>(market);
        if (answer == nullptr) return;
        out_.awards += answer->accepted.size() + answer->refused.size();
        out_.refused += answer->refused.size();
    }

private:
    PackingResult& out_;
};

// Each task goes to the node on which it leaves the least room, counting 4 GiB as a CPU.
std::vector<bool> place_by_best_fit(std::vector<Resources> free,
                                    const std::vector<Resources>& tasks) {
    std::vector<bool> out;
    for (const Resources& task : tasks) {
        const auto cost = [&](const Resources& room) {
            const bool fits =
                task.cpu_milli <= room.cpu_milli && task.memory_bytes <= room.memory_bytes;
            return std::pair{!fits, room.cpu_milli + room.memory_bytes * 250 / kGibibyte};
        };
        Resources& best = *std::ranges::min_element(free, {}, cost);
        out.push_back(!cost(best).first);
        if (out.back())
            best = {best.cpu_milli - task.cpu_milli, best.memory_bytes - task.memory_bytes};
    }
    return out;
}

std::vector<bool> place_by_bids(Cluster& cluster, const std::vector<Resources>& tasks) {
    for (std::size_t i = 0; i < tasks.size(); ++i) {
        job::Spec spec{.name = "task" + std::to_string(i), .replicas = 1};
        spec.container.need = tasks[i];
        submit_anywhere(cluster, std::move(spec));
        cluster.run_for(Duration{static_cast<Duration::rep>(cluster.random().below(40'000))});
    }
    cluster.run_for(std::chrono::seconds{10});
    std::vector<bool> out(tasks.size());
    for (const auto& machine : cluster.machines()) {
        for (const auto& [id, container] : machine->containers) {
            out[std::stoul(id.slot.job.substr(4))] = true;
        }
    }
    return out;
}

std::uint64_t cpus_until_full(const std::vector<Resources>& tasks,
                              const std::vector<bool>& placed) {
    std::uint64_t out = 0;
    std::size_t failures = 0;
    for (std::size_t i = 0; i < tasks.size() && failures < kFailuresMax; ++i) {
        out += placed[i] ? tasks[i].cpu_milli : 0;
        failures += placed[i] ? 0U : 1U;
    }
    return out;
}

}  // namespace

std::optional<PackingResult> run_packing(std::uint32_t nodes, std::uint64_t seed) {
    Cluster cluster{large_cluster_options(nodes), seed};
    std::vector<Resources> capacities;
    std::uint64_t cpus = 0;
    for (const auto& machine : cluster.machines()) {
        machine->facts.capacity =
            capacities.emplace_back(kNodeSizes.at(machine->host % kNodeSizes.size()));
        cpus += capacities.back().cpu_milli;
    }
    std::vector<Resources> tasks;
    for (std::uint64_t wanted = 0; wanted < cpus; wanted += tasks.back().cpu_milli) {
        tasks.push_back(kTaskSizes.at(cluster.random().below(kTaskSizes.size())));
    }
    if (!form_cluster(cluster)) return std::nullopt;
    PackingResult out;
    AwardMeter meter{out};
    cluster.set_observer(&meter);
    const auto share_of = [&](const std::vector<bool>& placed) {
        return static_cast<double>(cpus_until_full(tasks, placed)) / static_cast<double>(cpus);
    };
    out.utilization = share_of(place_by_bids(cluster, tasks));
    out.best_fit = share_of(place_by_best_fit(capacities, tasks));
    return out;
}

}  // namespace shoal::chaos
