// A cluster with one node of an older level, which returns or joins after jobs with newer fields
// were written (S46, L14).
//
// The older node runs today's code at a lower level, so it cannot open sealed jobs. It drops
// the newer fields of a job that it rewrites.
#include "chaos/scenarios/scenario_run.h"
#include "chaos/scenarios/scenarios.h"
#include "node/base/level.h"

#include <map>
#include <string>
#include <utility>

namespace shoal::chaos {
namespace {

constexpr Host kOlder = 3;
constexpr std::uint32_t kOlderNodeJobs = 8;  // enough that the older node is first for some
constexpr Duration kQuietTime = std::chrono::seconds{60};

class OlderNodeRun final : public ScenarioRun {
public:
    explicit OlderNodeRun(const ScenarioOptions& options)
        : ScenarioRun{kOlder + 1, options},
          level_(options.seed % 2 == 0 ? kSupportedLevel : kSupportedLevel - 1),
          returns_(options.seed % 4 < 2) {
        cluster().machine(kOlder).facts.level = level_;
    }

    std::optional<Violation> run() {
        for (Host host = 0; host < kOlder; ++host) {
            cluster().boot(host);
        }
        if (returns_) cluster().boot(kOlder);
        cluster().run_for(std::chrono::seconds{5});
        submit_all(false, 3);
        cluster().run_for(std::chrono::seconds{10});
        if (returns_) cluster().kill_host(kOlder);
        submit_all(true, 2);
        check("while it is away", 2);
        cluster().boot(kOlder);
        check("when it is there", 2);
        scale_at_older_node(4);
        check("after it has scaled them", 4);
        return oracles().violation();
    }

private:
    static std::string name_of_job(std::uint32_t number) { return "web-" + std::to_string(number); }

    // Sets or drops a field of the open level. A known node that is older than the last release
    // must get no job even without one.
    void set_field(job::Spec& spec, bool newer) const {
        spec.separate_volumes = newer && (level_ == kSupportedLevel || !returns_);
    }

    void submit_all(bool newer, std::uint32_t replicas) {
        for (std::uint32_t number = 0; number < kOlderNodeJobs; ++number) {
            job::Spec spec{.name = name_of_job(number), .replicas = replicas};
            spec.container.image = "web";
            spec.global = number % 4 == 0;
            set_field(spec, newer);
            workload().submit(number % kOlder, spec);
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
            cluster().feed(kOlder,
                           agent::ClientJob{.spec = std::move(spec),
                                            .submission = {kOlder, number},
                                            .wall = cluster().wall(cluster().machine(kOlder))});
        }
    }

    void check(const std::string& when, std::uint32_t replicas) {
        cluster().run_for(kQuietTime);
        oracles().check_cluster();
        if (!cluster().machine(kOlder).containers.empty()) {
            oracles().fail("S46", "the older node runs a job with newer fields " + when);
        }
        std::map<std::string, std::uint32_t> running;
        for (const auto& machine : cluster().machines()) {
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
        if (spec == nullptr) return oracles().fail("S46", name + " is gone " + when);
        job::Spec whole = *spec;
        set_field(whole, true);
        if (whole != *spec) oracles().fail("S46", name + " has lost a field " + when);
        if (running != (spec->global ? kOlder : replicas)) {
            oracles().fail("L14", name + " has " + std::to_string(running) + " replicas " + when);
        }
    }

    std::uint32_t level_;
    bool returns_;  // false: it joins
};

}  // namespace

std::optional<Violation> run_beside_older_node(const ScenarioOptions& options) {
    return OlderNodeRun{options}.run();
}

}  // namespace shoal::chaos
