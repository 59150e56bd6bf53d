#include "chaos/scale/scale.h"

#include "node/agent/envelope.h"

#include <algorithm>
#include <map>
#include <set>

namespace shoal::chaos {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr std::uint32_t kReplicasPerJob = 100;
constexpr std::size_t kProbes = 200;
constexpr seconds kIdleTime{60};

class TrafficMeter final : public Observer {
public:
    void stepped(Instant /*now*/, const Machine& machine, const agent::Input& /*input*/,
                 const agent::Effects& effects) override {
        for (const auto& effect : effects) {
            const auto* sent = std::get_if<agent::Transmit>(&effect);
            if (sent == nullptr) continue;
            bytes += agent::encode_message(sent->message).size();
            if (sent->channel != agent::Channel::Stream) continue;
            peers[machine.id].insert(sent->to);
            peers[sent->to].insert(machine.id);
        }
    }

    std::uint64_t bytes = 0;
    std::map<NodeId, std::set<NodeId>> peers;
};

class ArrivalMeter final : public Observer {
public:
    struct Arrivals {
        std::size_t count = 0;
        Instant last{};
    };

    void stepped(Instant now, const Machine& /*machine*/, const agent::Input& /*input*/,
                 const agent::Effects& effects) override {
        for (const auto& effect : effects) {
            const auto* changed = std::get_if<agent::EntryChanged>(&effect);
            if (changed != nullptr) of_key[changed->key] = {of_key[changed->key].count + 1, now};
        }
    }

    std::map<std::string, Arrivals> of_key;
};

void measure_idle_traffic(Cluster& cluster, ScaleResult& out) {
    TrafficMeter meter;
    cluster.set_observer(&meter);
    cluster.run_for(kIdleTime);
    cluster.set_observer(nullptr);
    out.idle_bytes = meter.bytes / cluster.machines().size() / kIdleTime.count();
    for (const auto& [node, peers] : meter.peers) {
        out.idle_peers_max = std::max(out.idle_peers_max, peers.size());
    }
}

void measure_spread(Cluster& cluster, ScaleResult& out) {
    ArrivalMeter meter;
    cluster.set_observer(&meter);
    std::map<std::string, Instant> written;
    for (std::uint64_t i = 1; i <= kProbes; ++i) {
        const auto host = static_cast<Host>(cluster.random().below(cluster.machines().size()));
        const auto key = "kv/probe/" + std::to_string(i);
        written[key] = cluster.now();
        cluster.feed(host, agent::ClientWrite{.request = i,
                                              .key = key,
                                              .body = to_blob("value"),
                                              .submission = {i, i},
                                              .wall = cluster.wall(cluster.machine(host))});
        cluster.run_for(milliseconds{100});
    }
    cluster.run_for(seconds{2});
    cluster.set_observer(nullptr);
    std::vector<Duration> times;
    for (const auto& [key, at] : written) {
        const auto& [count, last] = meter.of_key[key];
        times.push_back((count == cluster.machines().size() ? last : cluster.now()) - at);
    }
    std::ranges::sort(times);
    out.spread_median = times[kProbes / 2 - 1];
    out.spread_p99 = times[kProbes * 99 / 100 - 1];
}

// Waits until each of that many slots runs exactly once, and returns when that was.
std::optional<Instant> await_replicas(Cluster& cluster, std::size_t replicas) {
    const auto all_run = [&] {
        std::set<placement::SlotId> slots;
        std::size_t containers = 0;
        for (const auto& machine : cluster.machines()) {
            containers += machine->containers.size();
            for (const auto& [id, container] : machine->containers) {
                slots.insert(id.slot);
            }
        }
        return containers == replicas && slots.size() == replicas;
    };
    return cluster.run_until(all_run, std::chrono::minutes{5}) ? std::optional{cluster.now()}
                                                               : std::nullopt;
}

// Submits a job after each `pause`, and returns the time from the first until all replicas run.
std::optional<Duration> place_replicas(Cluster& cluster, std::uint32_t replicas, Duration pause) {
    const Instant began = cluster.now();
    for (std::uint32_t first = 0; first < replicas; first += kReplicasPerJob) {
        job::Spec spec{.name = "job" + std::to_string(first),
                       .replicas = std::min(kReplicasPerJob, replicas - first)};
        spec.container.need = {125, 256ULL << 20U};  // A node has room for 32.
        submit_anywhere(cluster, std::move(spec));
        cluster.run_for(pause);
    }
    const auto placed = await_replicas(cluster, replicas);
    return placed ? std::optional{*placed - began} : std::nullopt;
}

}  // namespace

std::optional<Duration> run_burst(std::uint32_t nodes, std::uint32_t replicas, std::uint64_t seed) {
    Cluster cluster{large_cluster_options(nodes), seed};
    if (!form_cluster(cluster)) return std::nullopt;
    return place_replicas(cluster, replicas, Duration{});
}

std::optional<ScaleResult> run_scale(std::uint32_t nodes, std::uint32_t replicas,
                                     std::uint64_t seed) {
    Cluster cluster{large_cluster_options(nodes), seed};
    if (!form_cluster(cluster)) return std::nullopt;
    const auto placed = place_replicas(cluster, replicas, milliseconds{100});
    if (!placed) return std::nullopt;
    ScaleResult out{.placed = *placed, .replaced = std::nullopt};
    cluster.run_for(seconds{30});
    measure_idle_traffic(cluster, out);
    measure_spread(cluster, out);
    const Instant lost = cluster.now();
    for (Host host = 9; host < nodes; host += 10) {
        cluster.kill_host(host);
    }
    if (const auto replaced = await_replicas(cluster, replicas)) out.replaced = *replaced - lost;
    return out;
}

}  // namespace shoal::chaos
