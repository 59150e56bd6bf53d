// An agent stalls for short and long times, and then its host hangs or loses power. The seed
// selects the size of the cluster. It checks P1 to P4.
#include "chaos/scenarios/scenario_run.h"
#include "chaos/scenarios/scenarios.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <string>
#include <variant>

namespace shoal::chaos {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

bool is_ping_effect(const agent::Effect& effect) {
    const auto* sent = std::get_if<agent::Transmit>(&effect);
    const auto* message =
        sent == nullptr ? nullptr : std::get_if<membership::Message>(&sent->message);
    return message != nullptr && std::holds_alternative<membership::Ping>(*message);
}

class StallRun final : public ScenarioRun, public Observer {
public:
    StallRun(Host nodes, const ScenarioOptions& options)
        : ScenarioRun{nodes, options}, nodes_{nodes} {
        watch(*this);
        // A handshake that takes a hundred times as long counts as lost, and P1 excludes losses.
        cluster().network().set_weather({.spike_per_million = 0});
    }

    std::optional<Violation> run() {
        start(seconds{5});
        submit("web", nodes_, job::RestartPolicy::Always);
        submit("migration", 1, job::RestartPolicy::Never);
        expect("L3", "the jobs do not start", [&] { return replicas().size() == nodes_ + 1; });
        if (oracles().violation()) return finish();
        victim_ = replicas("migration").begin()->first;

        allowed_ = Allowed::Suspicion;
        for (const std::uint64_t ms : {random().below(2'000), random().below(9'900)}) {
            stall_for(milliseconds{static_cast<std::int64_t>(ms)});
        }
        stall_for(milliseconds{9'900});
        allowed_ = Allowed::AgentDown;
        stall_for(seconds{59});

        allowed_ = Allowed::Loss;
        cluster().stall(victim_);
        expect_standing("P3", Standing::AgentDown, seconds{15});
        expect_standing("P3", lost(), seconds{50});
        resume();
        cluster().kill_host(victim_);
        expect_standing("P2", lost(), milliseconds{3'500});
        return finish();
    }

    void stepped(Instant now, const Machine& machine, const agent::Input& /*input*/,
                 const agent::Effects& effects) override {
        if (!allowed_) return;
        if (machine.host == victim_ && stalls_after_ping_ &&
            std::ranges::any_of(effects, is_ping_effect)) {
            stalls_after_ping_ = false;
            cluster().at(now, [this] { cluster().stall(victim_); });
        }
        for (const auto& effect : effects) {
            if (const auto* change = std::get_if<agent::MemberChanged>(&effect)) {
                check(machine, *change);
            }
        }
    }

    void container_runs(Instant /*now*/, const Machine& /*machine*/,
                        const placement::ContainerId& id) override {
        if (allowed_ == Allowed::Suspicion ||
            (allowed_ == Allowed::AgentDown && id.slot.job == "migration")) {
            oracles().fail("P1", to_string(id.slot) + " is replaced during a stall");
        }
    }

private:
    enum class Allowed : std::uint8_t { Suspicion, AgentDown, Loss };

    void submit(const std::string& name, std::uint32_t count, job::RestartPolicy restart) {
        job::Spec spec{.name = name, .replicas = count};
        spec.container.image = "web";
        spec.restart = restart;
        workload().submit(0, spec);
    }

    void check(const Machine& observer, const agent::MemberChanged& change) {
        const auto finding =
            observer.facts.name + " takes a node for " + std::string{to_string(change.after)};
        if (change.node != cluster().machine(victim_).id) {
            if (change.after != Standing::Alive) oracles().fail("P4", finding + " that responds");
            return;
        }
        const Allowed needed =
            change.after == Standing::AgentDown ? Allowed::AgentDown : Allowed::Loss;
        if (!present(change.after) && allowed_ < needed) {
            oracles().fail("P1", finding + " that is only stalled");
        }
    }

    // The stall begins while the agent waits for an answer.
    void stall_for(Duration duration) {
        stalls_after_ping_ = true;
        expect(
            "L1", "the node sends no ping", [&] { return cluster().machine(victim_).paused; },
            seconds{10}, milliseconds{10});
        cluster().run_for(duration);
        resume();
    }

    void resume() {
        cluster().resume(victim_);
        expect_standing("L1", Standing::Alive, seconds{5});
    }

    // All other nodes must see that standing after that time.
    void expect_standing(const char* invariant, Standing standing, Duration after) {
        cluster().run_for(after);
        for (Host host = 0; host < nodes_; ++host) {
            if (host == victim_) continue;
            const Standing seen = view_of(host).peers.at(cluster().machine(victim_).id).standing;
            if (seen == standing) continue;
            oracles().fail(invariant, "the node is " + std::string{to_string(seen)} +
                                          " instead of " + std::string{to_string(standing)});
        }
    }

    [[nodiscard]] Standing lost() const {
        return nodes_ == 2 ? Standing::Unreachable : Standing::Dead;
    }

    Host nodes_;
    Host victim_ = 0;
    std::optional<Allowed> allowed_;  // nothing while the jobs start
    bool stalls_after_ping_ = false;
};

}  // namespace

std::optional<Violation> run_stalls(const ScenarioOptions& options) {
    constexpr std::array<Host, 4> kSizes{16, 3, 2, 5};
    return StallRun{kSizes.at(options.seed % kSizes.size()), options}.run();
}

}  // namespace shoal::chaos
