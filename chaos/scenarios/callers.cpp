// Replicas register themselves some time after their start, and a caller on each node keeps its
// list for 35 s. They are released, moved and scaled while agents restart. It checks C1 to C3.
#include "chaos/scenarios/scenario_run.h"
#include "chaos/scenarios/scenarios.h"
#include "node/agent/all_logs.h"
#include "node/agent/facts.h"
#include "node/agent/node_settings.h"
#include "node/catalog/binding.h"

#include <chrono>
#include <map>
#include <string>
#include <utility>

namespace shoal::chaos {
namespace {

using catalog::BoundState;
using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr Host kCallerNodes = 3;
constexpr Duration kListLifetime = seconds{35};

class CallerRun final : public ScenarioRun, public Observer {
public:
    explicit CallerRun(const ScenarioOptions& options)
        : ScenarioRun{kCallerNodes, options},
          count_{options.seed % 2 == 0 ? 1U : 3U},
          is_tight_{options.seed % 4 == 1} {
        watch(*this);
    }

    std::optional<Violation> run() {
        start(seconds{5});
        tend();
        release();
        settle();
        is_deployed_ = true;
        for (const auto change : {&CallerRun::release, &CallerRun::move, &CallerRun::drain,
                                  &CallerRun::release_twice, &CallerRun::scale_down}) {
            if (oracles().violation()) break;
            (this->*change)();
            for (Host host = 0; host < kCallerNodes; ++host) {
                run_up_to(25'000);
                restart_agent(host);
            }
            settle();
        }
        return finish();
    }

    void container_runs(Instant now, const Machine& machine,
                        const placement::ContainerId& id) override {
        clients_.try_emplace({machine.host, id},
                             Client{now + seconds{static_cast<int>(random().below(25))}});
    }

private:
    struct Client {
        Instant registers_at{};
        catalog::Registration what{.id = "api-8080",
                                   .name = "api",
                                   .address = "api",
                                   .health = catalog::Health::Passing};
    };

    void release() {
        ++version_;
        submit();
    }

    void release_twice() {
        release();
        run_up_to(30'000);
        if (!is_tight_) release();
    }

    void scale_down() {
        count_ = 1;
        submit();
    }

    // In a tight cluster, the two nodes that a drain leaves have room for just one more replica.
    void submit() {
        job::Spec spec{.name = "shop/api", .replicas = count_};
        spec.container.image = "web";
        spec.container.command = {std::to_string(version_)};
        if (is_tight_)
            spec.container.need.memory_bytes = cluster().machine(0).facts.capacity.memory_bytes / 2;
        workload().submit(0, spec);
    }

    void move() {
        const auto [host, id] = *replicas().begin();
        const placement::ReplicaMove wish{id.slot, id.epoch,
                                          cluster().machine((host + 1) % kCallerNodes).id,
                                          cluster().wall(cluster().machine(0))};
        write_entry(0, agent::move_key(cluster().machine(host).id),
                    placement::encode_settings({.move = wish}));
    }

    void drain() {
        const NodeId node = cluster().machine(replicas().begin()->first).id;
        write_entry(0, agent::mode_key(node),
                    placement::encode_settings({.mode = {.value = placement::NodeMode::Drained}}));
    }

    void restart_agent(Host host) {
        cluster().feed(host, agent::Restarting{});
        cluster().run_for(milliseconds{150});
        kill_agent_after_sync(host);
        cluster().boot(host);
        tend(cluster().machine(host));
    }

    void settle() {
        cluster().run_for(seconds{30});
        const auto is_settled = [&] {
            return replicas().size() == count_ && listed_at(cluster().machine(0)) == replicas() &&
                   !oracles().l6_jobs_are_up_to_date();
        };
        expect("C3", "the list and the replicas do not settle", is_settled, seconds{400});
    }

    void tend() {
        for (const auto& machine : cluster().machines()) {
            if (!machine->runs()) continue;
            tend(*machine);
            if (machine->agent->placement().settled()) call_from(*machine);
        }
        cluster().at(cluster().now() + milliseconds{250}, [this] { tend(); });
    }

    // Does what the daemon does for the registrations of this node's containers.
    void tend(const Machine& machine) {
        const Replicas listed = listed_at(machine);
        agent::HostFacts news{.registered = placement::SelfRegistrations{}};
        for (auto& [replica, client] : clients_) {
            if (replica.first != machine.host || client.registers_at > cluster().now()) continue;
            auto& what = client.what;
            const auto claim = machine.agent->placement().own_claim(replica.second);
            if (claim && !what.binding) catalog::bind_to(machine.id, *claim, "consul", what);
            const auto state = what.binding ? bound_state(*what.binding, claim) : BoundState::Ended;
            if (state != BoundState::Ended) add_bound(what, *news.registered);
            std::optional<Blob> record;
            if (state == BoundState::Listed) record = Blob{encode_registration(what)};
            if (record.has_value() == listed.contains(replica)) continue;
            news.facts.push_back({std::string{agent::kServicePrefix} + what.id, std::move(record)});
        }
        cluster().feed(machine.host, std::move(news));
    }

    [[nodiscard]] Replicas listed_at(const Machine& machine) const {
        const auto all = catalog::leases_in(agent::facts_below(machine.agent->store(), machine.id,
                                                               std::string{agent::kServicePrefix}));
        Replicas out;
        for (const auto* lease : catalog::current(view_of(machine.host), all)) {
            for (const auto& other : cluster().machines()) {
                if (other->id == lease->node)
                    out.emplace(other->host, container_of(*lease->what.binding));
            }
        }
        return out;
    }

    void call_from(const Machine& machine) {
        const Replicas listed = listed_at(machine);
        if (is_deployed_ && listed.empty())
            oracles().fail("C1", machine.facts.name + " lists no instance");
        for (const Replica& replica : listed) {
            called_until_[replica] = cluster().now() + kListLifetime;
        }
        for (const auto& [replica, until] : called_until_) {
            if (until < cluster().now() ||
                cluster().machine(replica.first).containers.contains(replica.second))
                continue;
            oracles().fail("C2",
                           to_string(replica.second.slot) + " has stopped while a caller lists it");
        }
    }

    std::uint32_t count_;
    bool is_tight_;
    std::uint32_t version_ = 0;
    bool is_deployed_ = false;
    std::map<Replica, Client> clients_;
    std::map<Replica, Instant> called_until_;
};

}  // namespace

std::optional<Violation> run_callers(const ScenarioOptions& options) {
    return CallerRun{options}.run();
}

}  // namespace shoal::chaos
