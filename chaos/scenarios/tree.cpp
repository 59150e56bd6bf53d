// A cluster that is large enough for the broadcast tree and for sketches. It checks G1 to G4.
#include "chaos/scenarios/scenario_run.h"
#include "chaos/scenarios/scenarios.h"
#include "node/agent/facts.h"

#include <algorithm>
#include <chrono>
#include <string>

namespace shoal::chaos {
namespace {

constexpr Host kTreeNodes = 70;
constexpr std::size_t kChildrenMax = 16;

class TreeRun final : public ScenarioRun, public Observer {
public:
    explicit TreeRun(const ScenarioOptions& options) : ScenarioRun{kTreeNodes, options} {
        watch(*this);
    }

    std::optional<Violation> run() {
        start(std::chrono::seconds{5});
        expect("L1", "the nodes do not meet", [&] { return !oracles().l1_views_are_true(); });
        write_keys(0, "kv/old/", 200);
        expect("L2", "the stores differ", [&] { return !oracles().l2_stores_are_equal(); });
        spread_down_the_tree();
        catch_up_after_a_restart();
        start_a_burst();
        spread_past_failed_nodes();
        return finish();
    }

    void stepped(Instant /*now*/, const Machine& machine, const agent::Input& input,
                 const agent::Effects& effects) override {
        const auto* receive = std::get_if<agent::Receive>(&input);
        const auto* message =
            receive == nullptr ? nullptr : std::get_if<store::Message>(&receive->message);
        if (message != nullptr && std::holds_alternative<store::Relay>(*message)) ++relays_;
        const auto* done = message == nullptr ? nullptr : std::get_if<store::DigestDone>(message);
        if (done != nullptr && !done->more && restarted_ == machine.host) {
            restarted_.reset();
            if (machine.agent->store().map().all().size() != keys_) {
                oracles().fail("G3",
                               "an exchange has ended, and " + machine.facts.name + " lacks keys");
            }
        }
        const auto is_stream = [](const agent::Effect& effect) {
            const auto* sent = std::get_if<agent::Transmit>(&effect);
            return sent != nullptr && std::holds_alternative<store::Message>(sent->message);
        };
        most_sent_ = std::max(most_sent_,
                              static_cast<std::size_t>(std::ranges::count_if(effects, is_stream)));
    }

private:
    void write_keys(Host host, const std::string& prefix, std::size_t count) {
        for (std::size_t i = 0; i < count; ++i, ++keys_) {
            write_entry(host, prefix + std::to_string(i), to_bytes("value"));
        }
    }

    // Writes a key and a fact, and waits until every running node has both.
    void spread(const char* invariant, Host host, const std::string& name) {
        const std::string fact = std::string{agent::kLoginPrefix} + name;
        write_keys(host, "kv/" + name, 1);
        cluster().feed(host, agent::HostFacts{{{fact, to_blob("value")}}});
        const auto has_both = [&, author = cluster().machine(host).id](const auto& machine) {
            return !machine->runs() ||
                   (machine->agent->store().map().all().size() == keys_ &&
                    machine->agent->store().log(author)->records().contains(fact));
        };
        expect(
            invariant, "a change does not reach all nodes within 2 s",
            [&] { return std::ranges::all_of(cluster().machines(), has_both); },
            std::chrono::seconds{2});
    }

    void spread_down_the_tree() {
        cluster().run_for(std::chrono::seconds{2});
        relays_ = most_sent_ = 0;
        spread("G1", any_host(), "healthy");
        cluster().run_for(std::chrono::seconds{2});
        if (relays_ != std::size_t{2} * (kTreeNodes - 1) || most_sent_ > kChildrenMax)
            oracles().fail("G1", "two changes take " + std::to_string(relays_) + " relays");
    }

    // A restarted agent remembers all members, so its first exchange uses sketches.
    void catch_up_after_a_restart() {
        const Host host = 1 + static_cast<Host>(random().below(kTreeNodes - 1));
        cluster().kill_agent(host);
        cluster().run_for(std::chrono::seconds{1});
        write_keys(0, "kv/missed/", 10 + random().below(70));
        cluster().run_for(std::chrono::seconds{2});
        restarted_ = host;
        cluster().boot(host);
        expect("L1", "the node does not return", [&] { return !oracles().l1_views_are_true(); });
        expect("L2", "the stores differ",
               [&] { return !restarted_ && !oracles().l2_stores_are_equal(); });
    }

    void start_a_burst() {
        constexpr std::uint32_t kJobs = 8;
        constexpr std::uint32_t kReplicas = 20;
        relays_ = 0;
        for (std::uint32_t number = 0; number < kJobs; ++number) {
            job::Spec spec{.name = "burst" + std::to_string(number), .replicas = kReplicas};
            spec.container.image = "web";
            workload().submit(any_host(), spec);
            cluster().run_for(std::chrono::milliseconds{100});
        }
        const Machine& author = cluster().machine(any_host());
        const std::string fact = std::string{agent::kLoginPrefix} + "urgent";
        cluster().feed(author.host, agent::HostFacts{{{fact, to_blob("value")}}});
        expect(
            "G4", "an urgent fact waits", [&] { return !author.agent->store().is_pending(fact); },
            std::chrono::milliseconds{100}, std::chrono::milliseconds{10});
        cluster().run_for(std::chrono::seconds{3});
        keys_ = author.agent->store().map().all().size();
        const std::size_t heads = relays_ / (kTreeNodes - 1);
        if (heads >= std::size_t{kJobs} * kReplicas)
            oracles().fail("G4", "a burst takes " + std::to_string(heads) + " heads");
    }

    void spread_past_failed_nodes() {
        for (Host host = 1; host <= 5; ++host) {
            lose(host);
        }
        spread("G2", 6 + static_cast<Host>(random().below(kTreeNodes - 6)), "broken");
    }

    std::size_t keys_ = 0;
    std::size_t relays_ = 0;
    std::size_t most_sent_ = 0;        // by one node in one step
    std::optional<Host> restarted_{};  // until its first exchange has ended
};

}  // namespace

std::optional<Violation> run_tree(const ScenarioOptions& options) {
    return TreeRun{options}.run();
}

}  // namespace shoal::chaos
