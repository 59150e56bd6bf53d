// A forgotten node returns with its old disk after a job was deleted. The seed selects whether that
// deletion has aged out, an earlier one, or none. It checks H1 and H2. The general invariants do
// not apply, because they allow for neither skipped months nor a node that stays apart.
#include "chaos/cluster.h"
#include "chaos/scenarios/scenarios.h"
#include "node/agent/epitaph.h"
#include "node/agent/undertaker.h"

#include <chrono>
#include <set>
#include <string>

namespace shoal::chaos {
namespace {

class LateReturnRun final : public Observer {
public:
    enum class AgedOut : std::uint8_t { Nothing, MissedDeletion, KnownDeletion };

    explicit LateReturnRun(const ScenarioOptions& options)
        : cluster_{{.nodes = 4,
                    .hash = false,
                    .narrate = options.narrate,
                    .agent = {.deletions_kept = {.count = 0}}},
                   options.seed} {
        cluster_.set_observer(this);
    }

    std::optional<Violation> run(AgedOut aged_out) {
        deploy();
        if (aged_out == AgedOut::KnownDeletion) pass_days(170);
        forget_and_delete();
        pass_days(aged_out == AgedOut::MissedDeletion ? 181 : 20);
        check("H2", (find(0, "kv/early") == nullptr) == (aged_out != AgedOut::Nothing),
              "a deletion does not age out after 180 days");
        // Neither a restarted member nor a new one may let the node in.
        cluster_.kill_agent(1);
        cluster_.boot(1);
        cluster_.boot(kNewcomer);
        settle();
        cluster_.boot(kReturning);
        settle();
        if (aged_out == AgedOut::MissedDeletion) {
            check_deleted({0, 1, kNewcomer});
            check("H2", told_ == std::set{kReturning}, "the outdated node is not told");
            cluster_.kill_host(kReturning);
            cluster_.machine(kReturning).left = true;
            (void)cluster_.join_anew(kReturning);
            settle();
        } else {
            check("H2", told_.empty(), "a node that can catch up is refused");
        }
        check_deleted({0, 1, kReturning, kNewcomer});
        const Machine& returned = cluster_.machine(kReturning);
        check("H2", first().placement().view().is_present(returned.id), "the node does not rejoin");
        check("H2", returned.volumes.size() == 1, "the node has lost its volume");
        return violation_;
    }

    void stepped(Instant /*now*/, const Machine& machine, const agent::Input& /*input*/,
                 const agent::Effects& effects) override {
        for (const auto& effect : effects) {
            const auto* notice = std::get_if<store::Notice>(&effect);
            if (notice != nullptr && notice->kind == store::NoticeKind::SelfOutdated)
                told_.insert(machine.host);
        }
    }

private:
    static constexpr Host kReturning = 2;
    static constexpr Host kNewcomer = 3;

    void deploy() {
        for (Host host = 0; host < kNewcomer; ++host) {
            cluster_.boot(host);
            cluster_.run_for(std::chrono::seconds{2});
        }
        job::Spec spec{.name = "db", .replicas = 1};
        spec.container.image = "db";
        spec.container.mounts.push_back({.source = "data", .target = "/data"});
        spec.constraints.push_back({.attribute = "node.name", .value = "n2"});
        cluster_.feed(0, agent::ClientJob{.request = ++requests_,
                                          .spec = spec,
                                          .submission = {2, 1},
                                          .wall = cluster_.wall(cluster_.machine(0))});
        write("kv/early", std::nullopt);
    }

    void forget_and_delete() {
        cluster_.kill_host(kReturning);
        settle();
        const auto member = first().membership().find(cluster_.machine(kReturning).id);
        const auto burial = agent::burial_of(agent::grave_of(member.value(), first().store()),
                                             first().placement().view());
        write(burial.key, burial.epitaph);
        write("job/db", std::nullopt);
    }

    void write(const std::string& key, std::optional<Blob> body) {
        ++requests_;
        cluster_.feed(0, agent::ClientWrite{.request = requests_,
                                            .key = key,
                                            .body = std::move(body),
                                            .submission = {1, requests_},
                                            .wall = cluster_.wall(cluster_.machine(0))});
        settle();
    }

    // The horizon advances once an hour, unless a member is in doubt at that moment.
    void pass_days(int days) {
        cluster_.skip(std::chrono::days{days});
        for (int hour = 0; hour < 3; ++hour) {
            cluster_.skip(std::chrono::hours{1});
            settle();
        }
    }

    void settle() { cluster_.run_for(std::chrono::seconds{30}); }

    const agent::Agent& first() { return *cluster_.machine(0).agent; }

    const store::Version* find(Host host, const std::string& key) {
        return cluster_.machine(host).agent->store().find(key);
    }

    void check_deleted(std::initializer_list<Host> hosts) {
        for (const Host host : hosts) {
            const auto* version = find(host, "job/db");
            check("H1", version == nullptr || version->tombstone, "a deleted job has returned");
        }
    }

    void check(const char* invariant, bool holds, const char* otherwise) {
        if (!holds && !violation_) violation_ = Violation{invariant, otherwise, cluster_.now()};
    }

    Cluster cluster_;
    std::uint64_t requests_ = 0;
    std::set<Host> told_;
    std::optional<Violation> violation_;
};

}  // namespace

std::optional<Violation> run_late_return(const ScenarioOptions& options) {
    return LateReturnRun{options}.run(static_cast<LateReturnRun::AgedOut>(options.seed % 3));
}

}  // namespace shoal::chaos
