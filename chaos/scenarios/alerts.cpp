// A run in which jobs, releases and nodes fail while webhooks listen: first without other faults,
// then with a failing receiver, a sender that dies and network partitions (S90 to S92, S106, S107,
// L36, L37).
#include "chaos/scenarios/scenario_run.h"
#include "chaos/scenarios/scenarios.h"
#include "node/agent/node_settings.h"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>

namespace shoal::chaos {
namespace {

using placement::AlertKind;
using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr Host kAlertHosts = 3;

// Plays the webhooks, and checks what arrives at them.
class AlertReceiver final : public Observer {
public:
    struct Attempt {
        Host host = 0;
        std::string id{};
    };

    AlertReceiver(Cluster& cluster, Oracles& oracles) : cluster_(cluster), oracles_(oracles) {}

    void stepped(Instant now, const Machine& machine, const agent::Input& /*input*/,
                 const agent::Effects& effects) override {
        for (const auto& effect : effects) {
            const auto* send = std::get_if<agent::SendAlert>(&effect);
            if (send == nullptr) continue;
            const milliseconds latency{20 + static_cast<int>(cluster_.random().below(200))};
            cluster_.at(now + latency, [this, host = machine.host, instance = machine.instance,
                                        copy = *send] { answer(host, instance, copy); });
        }
    }

    void set_failing(bool failing) { failing_ = failing; }

    // The webhook is on the other side: the host does not reach it while it is in a minority.
    void isolate(Host host) { isolated_ = host; }

    void allow_repeats() { allows_repeats_ = true; }

    void expect_outage(const std::string& subject) { may_fail_.insert(subject); }

    // Whether that is the last alert of its series about the subject.
    [[nodiscard]] bool was_told(const std::string& subject, AlertKind kind) const {
        const auto found = last_.find({subject, placement::series_of(kind)});
        return found != last_.end() && found->second == kind;
    }

    [[nodiscard]] bool has_received(const std::string& id) const { return ids_.contains(id); }

    // The last refused request with an alert about a job.
    [[nodiscard]] const Attempt& refused() const { return refused_; }

    [[nodiscard]] std::size_t heartbeats() const { return heartbeats_; }

private:
    void answer(Host host, std::uint64_t instance, const agent::SendAlert& send) {
        const bool fails = failing_ || (isolated_ == host && send.alert.is_from_minority());
        if (!fails) receive(send);
        if (failing_ && send.alert.kind == AlertKind::JobDown) refused_ = {host, send.id};
        if (cluster_.machine(host).instance != instance) return;
        cluster_.feed(host, agent::AlertSent{send.request, send.name, fails ? "HTTP 503" : ""});
    }

    void check_missed_run(const agent::SendAlert& send) {
        for (const auto& machine : cluster_.machines()) {
            if (!machine->runs()) continue;
            for (const auto& run :
                 machine->agent->placement().view().notes.joined(send.subject).runs) {
                if (static_cast<std::uint64_t>(run.time_ms) == send.alert.number &&
                    placement::has_succeeded(run)) {
                    oracles_.fail("S106", "the run has completed: " + send.alert.message);
                }
            }
        }
    }

    void receive(const agent::SendAlert& send) {
        const AlertKind kind = send.alert.kind;
        if (kind == AlertKind::Heartbeat) {
            ++heartbeats_;
            return;
        }
        if (!ids_.insert(send.id).second) {
            if (!allows_repeats_) oracles_.fail("S90", send.id + " has arrived twice");
            return;
        }
        if (!may_fail_.contains(send.subject)) {
            oracles_.fail("S91", "a false alarm: " + send.alert.message);
        }
        if (kind == AlertKind::RunMissed) check_missed_run(send);
        if (kind == AlertKind::RunMissed || kind == AlertKind::RunFailed) return;
        if (kind == AlertKind::NodeDown && isolated_ &&
            send.subject != cluster_.machine(*isolated_).facts.name) {
            oracles_.fail("S107", "the node was in the majority: " + send.alert.message);
        }
        const AlertKind series = placement::series_of(kind);
        const bool is_in_order =
            kind == series ? !was_told(send.subject, kind) : was_told(send.subject, series);
        if (!is_in_order) oracles_.fail("S92", send.id + " is out of order, or has a second ID");
        last_[{send.subject, series}] = kind;
    }

    Cluster& cluster_;
    Oracles& oracles_;
    bool failing_ = false;
    bool allows_repeats_ = false;
    std::optional<Host> isolated_;
    std::set<std::string> may_fail_;
    std::set<std::string> ids_;
    std::map<std::pair<std::string, AlertKind>, AlertKind> last_;  // by subject and series
    Attempt refused_;
    std::size_t heartbeats_ = 0;
};

class AlertRun final : public ScenarioRun {
public:
    explicit AlertRun(const ScenarioOptions& options)
        : ScenarioRun{kAlertHosts, options}, receiver_{cluster(), oracles()} {
        watch(receiver_);
    }

    std::optional<Violation> run() {
        start(seconds{15});
        add_webhooks();
        fail_a_job_and_a_release();
        restart_and_drain();
        lose_the_sender();
        partition_and_heal();
        isolate_each_node();
        return finish();
    }

private:
    std::string name_of(Host host) { return cluster().machine(host).facts.name; }

    void write(Host host, std::string key, Bytes body) {
        write_entry(host, std::move(key), std::move(body));
        cluster().run_for(seconds{2});
    }

    void await(const char* invariant, const std::string& what, const std::function<bool()>& holds) {
        expect(invariant, "never: " + what, holds, seconds{180});
    }

    void await_alert(const std::string& subject, AlertKind kind) {
        await("L36", std::string{to_string(kind)} + " about " + subject,
              [&] { return receiver_.was_told(subject, kind); });
    }

    void add_webhooks() {
        write(any_host(), "notify/ops", placement::encode_webhook({.id = 1}));
        placement::Webhook pulse{.id = 2, .heartbeat_ms = 5'000};
        pulse.kinds.push_back(AlertKind::Heartbeat);
        write(any_host(), "notify/pulse", placement::encode_webhook(pulse));
    }

    // Each name is a job of one replica. No node can run it unless it is `placeable`.
    void submit(const std::string& name, bool placeable) {
        job::Spec spec{.name = name};
        spec.container.image = "web";
        if (!placeable) {
            spec.constraints.push_back({"node.name", job::Constraint::Op::Equals, "nowhere"});
            receiver_.expect_outage(name);
        }
        workload().submit(any_host(), std::move(spec));
    }

    void fail_a_job_and_a_release() {
        job::Spec api{.name = "api"};
        api.container.image = "web";
        api.container.health = quick_check();
        api.update.monitor_ms = 20'000;
        api.update.failure_action = job::FailureAction::Rollback;
        workload().submit(any_host(), api);
        submit("steady", true);
        submit("picky", false);
        await_alert("picky", AlertKind::JobDown);
        submit("picky", true);
        await_alert("picky", AlertKind::JobUp);
        receiver_.expect_outage("api");
        api.container.image = "sick";
        workload().submit(any_host(), api);
        await_alert("api", AlertKind::ReleaseFailed);
        await_alert("api", AlertKind::ReleaseRolledBack);
        cluster().run_for(seconds{10});
    }

    void set_mode(Host host, placement::NodeMode mode) {
        write(host, agent::mode_key(cluster().machine(host).id),
              placement::encode_settings({.mode = {.value = mode}}));
    }

    // Neither raises an alert, and no new sender repeats an earlier one.
    void restart_and_drain() {
        const Host restarted = any_host();
        cluster().feed(restarted, agent::Restarting{});
        cluster().run_for(milliseconds{500});
        cluster().kill_agent(restarted);
        cluster().run_for(seconds{18});
        cluster().boot(restarted);
        cluster().run_for(seconds{15});

        const Host drained = any_host();
        set_mode(drained, placement::NodeMode::Drained);
        cluster().run_for(seconds{45});
        cluster().kill_host(drained);
        cluster().run_for(seconds{45});
        cluster().boot(drained);
        cluster().run_for(seconds{15});
        set_mode(drained, placement::NodeMode::Open);
    }

    void lose_the_sender() {
        receiver_.allow_repeats();
        for (const char* name : {"steady", "picky"}) {
            receiver_.expect_outage(name);
        }
        receiver_.set_failing(true);
        submit("stuck", false);
        await("L36", "a request", [&] { return !receiver_.refused().id.empty(); });
        cluster().run_for(milliseconds{500 + static_cast<int>(random().below(5'000))});
        const auto attempt = receiver_.refused();
        receiver_.expect_outage(name_of(attempt.host));
        cluster().kill_host(attempt.host);
        cluster().run_for(seconds{1 + static_cast<int>(random().below(30))});
        receiver_.set_failing(false);
        await("L36", "a successor sends " + attempt.id,
              [&] { return receiver_.has_received(attempt.id); });
        await_alert(name_of(attempt.host), AlertKind::NodeDown);
        const auto before = receiver_.heartbeats();
        await("L37", "heartbeats continue", [&] { return receiver_.heartbeats() >= before + 3; });
        cluster().boot(attempt.host);
        await_alert(name_of(attempt.host), AlertKind::NodeUp);
        cluster().run_for(seconds{10});
    }

    // Both sides reach the webhook, and each reports the nodes of the other.
    void partition_and_heal() {
        for (Host host = 0; host < kAlertHosts; ++host) {
            receiver_.expect_outage(name_of(host));
        }
        cluster().network().partition({{any_host(), 1U}});
        for (Host host = 0; host < kAlertHosts; ++host) {
            await_alert(name_of(host), AlertKind::NodeDown);
        }
        cluster().run_for(seconds{2});
        cluster().network().heal();
        for (Host host = 0; host < kAlertHosts; ++host) {
            await_alert(name_of(host), AlertKind::NodeUp);
        }
    }

    // The isolated node misses the runs that the majority starts. It meets one node of the majority
    // again before the other.
    void isolate_each_node() {
        job::Spec tick{.name = "tick"};
        tick.container.image = "once";
        tick.container.stop_grace_ms = 500;
        tick.restart = job::RestartPolicy::Never;
        tick.on_partition = job::OnPartition::Keep;
        tick.schedule.push_back({.cron = "@every 10s"});
        receiver_.expect_outage(tick.name);  // A run may be lost with the isolated node.
        workload().submit(any_host(), tick);
        cluster().run_for(seconds{10});
        for (Host host = 0; host < kAlertHosts; ++host) {
            receiver_.isolate(host);
            cluster().network().partition({{host, 1U}});
            cluster().run_for(seconds{28});
            await_alert(name_of(host), AlertKind::NodeDown);
            const Host late = (host + 1) % kAlertHosts;
            cluster().network().heal();
            cluster().network().block(host, late);
            cluster().network().block(late, host);
            cluster().run_for(seconds{3});
            cluster().network().heal();
            await_alert(name_of(host), AlertKind::NodeUp);
            cluster().run_for(seconds{10});
        }
    }

    AlertReceiver receiver_;
};

}  // namespace

std::optional<Violation> run_alerts(const ScenarioOptions& options) {
    return AlertRun{options}.run();
}

}  // namespace shoal::chaos
