#include "chaos/older_node.h"

#include "chaos/workload.h"

#include <map>
#include <string>
#include <utility>

namespace shoal::chaos {
namespace {

constexpr Host kOlder = 3;
constexpr std::uint32_t kOlderNodeJobs = 8;  // enough that the older node is first for some
constexpr Duration kQuietTime = std::chrono::seconds{60};

class OlderNodeRun {
public:
    explicit OlderNodeRun(std::uint64_t seed)
        : cluster_{{.nodes = kOlder + 1}, seed},
          oracles_{cluster_},
          workload_{cluster_, oracles_, Random{seed}},
          level_(seed % 2 == 0 ? kFirstLevel : kOneNetworkLevel),
          returns_(seed % 4 < 2) {
        cluster_.set_observer(&workload_);
        cluster_.machine(kOlder).facts.level = level_;
    }

    std::optional<Violation> run() {
        for (Host host = 0; host < kOlder; ++host) {
            cluster_.boot(host);
        }
        if (returns_) cluster_.boot(kOlder);
        cluster_.run_for(std::chrono::seconds{5});
        submit_all(false, 3);
        cluster_.run_for(std::chrono::seconds{10});
        if (returns_) cluster_.kill_host(kOlder);
        submit_all(true, 2);
        check("while it is away", 2);
        cluster_.boot(kOlder);
        check("when it is there", 2);
        scale_at_older_node(4);
        check("after it has scaled them", 4);
        return oracles_.violation();
    }

private:
    static std::string name_of_job(std::uint32_t number) { return "web-" + std::to_string(number); }

    // Sets or drops a field of the next level.
    void set_field(job::Spec& spec, bool newer) const {
        if (level_ == kFirstLevel) {
            spec.naming.networks.assign(newer ? 1 : 0, "back");
        } else {
            spec.container.reservation.memory_bytes = newer ? 16ULL << 20U : 0;
        }
    }

    void submit_all(bool newer, std::uint32_t replicas) {
        for (std::uint32_t number = 0; number < kOlderNodeJobs; ++number) {
            job::Spec spec{.name = name_of_job(number), .replicas = replicas};
            spec.container.image = "web";
            spec.global = number % 4 == 0;
            set_field(spec, newer);
            workload_.submit(number % kOlder, spec);
        }
    }

    void scale_at_older_node(std::uint32_t replicas) {
        for (std::uint32_t number = 0; number < kOlderNodeJobs; ++number) {
            const auto* known = view_of(kOlder).spec(name_of_job(number));
            if (known == nullptr || known->global) continue;
            job::Spec spec = *known;
            spec.replicas = replicas;
            set_field(spec, false);
            // The workload would move the job's files out of it, which `scale` does not do.
            cluster_.feed(kOlder,
                          agent::ClientJob{.spec = std::move(spec),
                                           .submission = {kOlder, number},
                                           .wall = cluster_.wall(cluster_.machine(kOlder))});
        }
    }

    const placement::View& view_of(Host host) {
        return cluster_.machine(host).agent->placement().view();
    }

    void check(const std::string& when, std::uint32_t replicas) {
        cluster_.run_for(kQuietTime);
        oracles_.check_cluster();
        if (!cluster_.machine(kOlder).containers.empty()) {
            oracles_.fail("S46", "the older node runs a job with newer fields " + when);
        }
        std::map<std::string, std::uint32_t> running;
        for (const auto& machine : cluster_.machines()) {
            for (const auto& [id, container] : machine->containers) {
                ++running[id.slot.job];
            }
        }
        for (std::uint32_t number = 0; number < kOlderNodeJobs; ++number) {
            const auto name = name_of_job(number);
            check_job(name, running[name], replicas, when);
        }
    }

    void check_job(const std::string& name, std::uint32_t running, std::uint32_t replicas,
                   const std::string& when) {
        const job::Spec* spec = view_of(0).spec(name);
        if (spec == nullptr) return oracles_.fail("S46", name + " is gone " + when);
        job::Spec whole = *spec;
        set_field(whole, true);
        if (whole != *spec) oracles_.fail("S46", name + " has lost a field " + when);
        if (running != (spec->global ? kOlder : replicas)) {
            oracles_.fail("L14", name + " has " + std::to_string(running) + " replicas " + when);
        }
    }

    Cluster cluster_;
    Oracles oracles_;
    Workload workload_;
    std::uint32_t level_;
    bool returns_;  // false: it joins
};

}  // namespace

std::optional<Violation> run_beside_older_node(std::uint64_t seed) {
    return OlderNodeRun{seed}.run();
}

}  // namespace shoal::chaos
