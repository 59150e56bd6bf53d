#include "chaos/operator/player.h"

#include "chaos/observer_list.h"
#include "chaos/operator/direct_driver.h"
#include "chaos/operator/faults.h"
#include "chaos/operator/names.h"
#include "chaos/operator/oracles/oracle.h"
#include "chaos/operator/phases.h"
#include "membership/expected_verdict.h"
#include "node/base/level.h"
#include "placement/failover/forecast.h"

#include <algorithm>
#include <cstdio>

namespace shoal::chaos::ops {
namespace {

constexpr Duration kCommandTimeout = 2min;
constexpr Duration kPhaseTimeout = 1min;
// The oracles wait for five minutes, from the moment when a command has spread.
constexpr Duration kQuietTime = 5min + 10s;
constexpr Duration kSettleTimeout = 30min;

// This is what `doctor --failover` computes at a survivor.
std::map<std::string, Prediction> predict(const Cluster& cluster, const World& world, Host lost) {
    const auto members = world.members();
    const Machine& asked = world.machine(members[members[0] == lost ? 1 : 0]);
    const NodeId& node = world.machine(lost).id;
    const auto& roster = asked.agent->membership();
    const auto verdict = membership::expected_verdict(roster.members(),
                                                      roster.find(node).value().claim, world.now());
    const placement::NodeLoss loss{
        node, verdict.standing, world.now(), cluster.wall(asked),
        [](const auto& /*image*/, const auto& /*node*/) { return true; }};
    std::map<std::string, Prediction> out;
    for (const auto& [name, job] :
         placement::forecast_loss(asked.agent->placement().view(), loss)) {
        out[name] = {job.remaining, job.replaced, job.queued, verdict.after + job.after};
        if (job.fate == placement::Fate::TakesOver) out[name].data_loss = job.data_loss;
    }
    return out;
}

class Player {
public:
    Player(const Sequence& sequence, const PlayOptions& options)
        : sequence_(sequence),
          narrates_(options.narrates),
          cluster_{{.nodes = static_cast<Host>(sequence.nodes.size()),
                    .wire = false,
                    .hash = options.hashes,
                    .narrate = options.narrates},
                   sequence.seed} {
        const Evidence evidence{world_, declared_, invariants_};
        oracles_.push_back(make_model(evidence));
        oracles_.push_back(make_volumes_first(evidence));
        oracles_.push_back(make_writes(evidence, contents_));
        oracles_.push_back(make_no_needless_harm(evidence));
        oracles_.push_back(make_forecast(
            evidence, contents_, [this](Host lost) { return predict(cluster_, world_, lost); }));
        observers_.add(invariants_);
        observers_.add(world_);
        for (const auto& oracle : oracles_) {
            observers_.add(*oracle);
        }
        // A replica writes when it starts, so the hosts come after the oracles.
        for (Observer* observer :
             std::initializer_list<Observer*>{&hosts_, &phases_, &faults_, &driver_}) {
            observers_.add(*observer);
        }
        cluster_.set_observer(&observers_);
        contents_.forbid_divergence(nullptr);  // The oracle "writes" judges that.
    }

    PlayResult play() {
        boot();
        for (const Step& step : sequence_.steps) {
            const bool is_at_phase = await_start(step);
            if (invariants_.violation()) break;
            ++result_.steps;
            if (!start(step)) {
                ++result_.skipped_steps;
            } else if (is_at_phase) {
                result_.pairs.set(static_cast<std::size_t>(step.phase.value()) * kVerbs.size() +
                                  static_cast<std::size_t>(step.verb));
            }
        }
        end();
        if (const auto& violation = invariants_.violation()) {
            result_.set_failure(violation->invariant,
                                "at " + std::to_string(violation->at.time_since_epoch() / 1s) +
                                    " s, " + violation->what);
        }
        for (std::size_t index = 0; index < oracles_.size(); ++index) {
            SHOAL_CHECK(oracles_[index]->name() == kOracleNames.at(index));
            result_.judged.set(index, oracles_[index]->has_demanded());
        }
        result_.trace = cluster_.trace();
        return result_;
    }

private:
    struct Progress {
        Instant started{};        // the previous step
        Completion completion{};  // of that step; empty if nothing waits for it
        Instant acted{};          // the last action that was accepted
    };

    void boot() {
        for (Host host = 0; host < sequence_.nodes.size(); ++host) {
            const Node& node = sequence_.nodes[host];
            auto& facts = cluster_.machine(host).facts;
            facts.name = node.name;
            facts.capacity = {node.cpus * 1000, 1ULL << 40U};
            if (node.is_older) facts.level = kSupportedLevel;
            cluster_.boot(host);
            cluster_.run_for(100ms);
        }
        cluster_.run_for(5s);
        if (sequence_.rebalances) driver_.turn_rebalance_on();
        cluster_.run_for(30s);
        tick();
    }

    void tick() {
        declared_.tick();
        for (const auto& oracle : oracles_) {
            oracle->every_second();
        }
        cluster_.at(cluster_.now() + 1s, [this] { tick(); });
    }

    bool run_until(const std::function<bool()>& holds, Duration limit, Duration cadence) {
        return cluster_.run_until([&] { return invariants_.violation() || holds(); }, limit,
                                  cadence);
    }

    // Returns true if the step's phase has come.
    bool await_start(const Step& step) {
        const std::chrono::seconds delay{step.delay_seconds.value_or(0)};
        Instant at = progress_.started + delay;
        bool has_come = false;
        if (step.phase) {
            has_come = run_until([&] { return phases_.has_come(*step.phase); }, kPhaseTimeout, 2ms);
            if (!has_come) say("  the phase of the next step has not come");
            at = cluster_.now() + delay;
        } else if (!step.delay_seconds && progress_.completion) {
            run_until(progress_.completion, kCommandTimeout, 250ms);
        }
        run_until([] { return false; }, at - cluster_.now(), 1s);
        return has_come;
    }

    // Returns false if the step is skipped.
    bool start(const Step& step) {
        say(print(step));
        phases_.reset();
        progress_.completion = {};
        progress_.started = cluster_.now();
        if (step.verb == Verb::Settle) {
            settle();
            return true;
        }
        const auto action = resolve(world_, declared_, step);
        const auto completion = action ? act(*action) : Completion{};
        if (!completion) say("  is skipped");
        if (!step.is_detached) progress_.completion = completion;
        return static_cast<bool>(completion);
    }

    Completion act(const Action& action) {
        if (action.is_fault() && !faults_.is_possible(action)) return {};
        for (const auto& oracle : oracles_) {
            oracle->before(action);
        }
        auto completion = action.is_fault() ? faults_.run(action) : driver_.run(action);
        if (!completion) return {};
        if (action.verb == Verb::Forget) {
            invariants_.disk_lost();
            contents_.excuse_all(action.node);
        }
        for (const auto& oracle : oracles_) {
            oracle->accepted(action);
        }
        progress_.acted = cluster_.now();
        return completion;
    }

    void settle() {
        const auto is_quiet = [&] {
            return cluster_.now() >= std::max(progress_.acted, world_.last_change()) + kQuietTime;
        };
        if (!run_until(is_quiet, kSettleTimeout, 1s))
            invariants_.fail("model", "services still start or stop after 30 minutes");
        invariants_.check_cluster();
        for (const auto& oracle : oracles_) {
            oracle->settled();
        }
        if (!narrates_) return;
        for (const Host host : world_.members()) {
            std::string line = "  " + world_.name(host) + " runs";
            for (const auto& [id, container] : world_.machine(host).containers) {
                line += " " + to_string(id.slot);
            }
            say(line);
        }
    }

    // The cluster is judged with its faults, then without, and then after `up` has been repeated.
    void end() {
        settle();
        if (invariants_.violation()) return;
        const bool has_faults =
            !world_.is_whole() || world_.rounds_fail() ||
            std::ranges::any_of(sequence_.services, [&](const Service& service) {
                return world_.crashes(service.name);
            });
        if (has_faults) {
            start({.verb = Verb::Heal});
            while (start({.verb = Verb::Boot, .subject = "absent"})) {
            }
            settle();
        }
        for (const auto& project : driver_.repeatable_projects()) {
            if (!invariants_.violation()) start({.verb = Verb::Up, .subject = project});
        }
        run_until([] { return false; }, 40s, 1s);
    }

    void say(const std::string& text) const {
        if (!narrates_) return;
        const std::chrono::duration<double> now = cluster_.now().time_since_epoch();
        std::printf("%10.6f $ %s\n", now.count(), text.c_str());
    }

    const Sequence& sequence_;
    bool narrates_;
    Cluster cluster_;
    Oracles invariants_{cluster_};
    VolumeOracle contents_{cluster_, invariants_};
    VolumeHosts hosts_{cluster_, invariants_, contents_, cluster_.random().fork()};
    World world_{sequence_, cluster_, contents_};
    Declared declared_{world_};
    Phases phases_{world_};
    Faults faults_{cluster_, hosts_, world_, declared_};
    DirectDriver driver_{{cluster_, contents_, hosts_, world_, declared_}};
    std::vector<std::unique_ptr<Oracle>> oracles_;
    ObserverList observers_;
    Progress progress_;
    PlayResult result_;
};

}  // namespace

PlayResult play(const Sequence& sequence, const PlayOptions& options) {
    return Player{sequence, options}.play();
}

}  // namespace shoal::chaos::ops
