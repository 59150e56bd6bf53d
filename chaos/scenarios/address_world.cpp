#include "chaos/scenarios/address_world.h"

#include <chrono>
#include <utility>

namespace shoal::chaos {

AddressWorld::AddressWorld(Cluster& cluster, Random random, std::function<void()> check)
    : cluster_(cluster),
      random_(random),
      check_(std::move(check)),
      ports_(cluster.machines().size()) {
    for (const auto& machine : cluster.machines()) {
        machine->facts.routes = true;
        port(machine->host).host = {.advertised = machine->endpoint.ip,
                                    .macs = {1 + random_.below(1ULL << 40U)}};
    }
    cluster_.at(cluster_.now(), [this] { tick(); });
}

bool AddressWorld::is_driven(Host host) const {
    const Machine& machine = cluster_.machine(host);
    return machine.runs() && !machine.paused && ports_[host].machine &&
           ports_[host].instance == machine.instance;
}

bool AddressWorld::has_address(Host host) const {
    return cluster_.machine(host).power != Power::HostDown && cluster_.now() < ports_[host].expires;
}

std::vector<Host> AddressWorld::holders() const {
    std::vector<Host> out;
    for (Host host = 0; host < ports_.size(); ++host) {
        if (has_address(host)) out.push_back(host);
    }
    return out;
}

placement::AddressMachine::Inputs AddressWorld::inputs(Host host) {
    const Machine& machine = cluster_.machine(host);
    port(host).host.is_settled = machine.agent->placement().settled();
    port(host).host.is_configured = has_address(host);
    return {machine.agent->placement().view(), port(host).host, cluster_.now(),
            cluster_.wall(machine)};
}

void AddressWorld::tick() {
    const Instant now = cluster_.now();
    cluster_.at(now + std::chrono::milliseconds{20}, [this] { tick(); });
    for (const auto& machine : cluster_.machines()) {
        Port& own = port(machine->host);
        if (machine->power == Power::HostDown) own.expires = {};
        if (!machine->runs() || machine->paused) continue;
        const auto& known = machine->agent->placement().view().addresses;
        if (own.instance != machine->instance && known.contains(kFloatingAddress) &&
            known.at(kFloatingAddress).spec) {
            own.instance = machine->instance;
            own.machine.emplace(kFloatingAddress);
            own.next_update = now;
        }
        if (!is_driven(machine->host) || now < std::min(own.next_update, own.machine->wakeup()))
            continue;
        own.next_update = now + std::chrono::seconds{1};
        own.allowed_until = now + std::chrono::seconds{11};
        carry_out(machine->host, own.machine->advance(inputs(machine->host)));
    }
    check_();
}

bool AddressWorld::request(Host host) {
    if (!is_driven(host)) return false;
    Result<void> result;
    carry_out(host, port(host).machine->request(inputs(host), result));
    return result.has_value();
}

void AddressWorld::stop_gracefully(Host host) {
    cluster_.feed(host, agent::Restarting{});
    cluster_.run_for(std::chrono::milliseconds{150});
    port(host).allowed_until = cluster_.now() + std::chrono::seconds{61};
    if (is_driven(host)) carry_out(host, port(host).machine->stop(inputs(host)));
    cluster_.kill_agent(host);
}

void AddressWorld::carry_out(Host host, const placement::AddressEffects& effects) {
    using Kind = placement::AddressEffect::Kind;
    for (const auto& [kind, lifetime, state] : effects) {
        switch (kind) {
            case Kind::Announce:
                announce(host);
                [[fallthrough]];
            case Kind::Configure:
                port(host).expires = lifetime == Duration{} ? kNever : cluster_.now() + lifetime;
                break;
            case Kind::Remove:
                port(host).expires = {};
                check_();
                break;
            case Kind::Probe:
                probe(host);
                break;
            case Kind::Get:
                call_provider(host, std::nullopt);
                break;
            case Kind::Set:
                call_provider(host, port(host).machine->state().target);
                break;
            case Kind::Publish:
                store::Fact fact{std::string{placement::kAddressPrefix} + kFloatingAddress, {}};
                if (state) fact.value = Blob{placement::encode_address(*state)};
                cluster_.feed(host, agent::HostFacts{.facts = {std::move(fact)}});
        }
    }
}

void AddressWorld::send(Host from, Host to, const std::function<void()>& arrive) {
    if (port(from).part != port(to).part || random_.below(100) < loss_percent_) return;
    const std::chrono::microseconds delay{100 + static_cast<int>(random_.below(3'000))};
    cluster_.at(cluster_.now() + delay, arrive);
}

void AddressWorld::announce(Host from) {
    for (Host to = 0; to < ports_.size(); ++to) {
        send(from, to, [this, from, to] {
            port(to).cached = from;
            deliver(from, to, true);
        });
    }
}

// A kernel that has the address answers, whatever its agent does.
void AddressWorld::probe(Host prober) {
    for (const Host holder : holders()) {
        const auto reply = [this, holder, prober] { deliver(holder, prober, false); };
        send(prober, holder, [this, holder, prober, reply] { send(holder, prober, reply); });
    }
}

void AddressWorld::deliver(Host from, Host to, bool is_announcement) {
    if (!is_driven(to)) return;
    carry_out(to,
              port(to).machine->hear(inputs(to), {port(from).host.macs.front(), is_announcement}));
}

void AddressWorld::call_provider(Host host, const std::optional<std::string>& target) {
    const auto within = [this](std::uint64_t ms) {
        return cluster_.now() + std::chrono::milliseconds{static_cast<int>(1 + random_.below(ms))};
    };
    const auto instance = port(host).instance;
    if (target) ++provider_.sets;
    if (target && !inputs(host).view.reaches_majority()) ++provider_.sets_in_minority;
    if (random_.below(100) < provider_.faults_percent) {
        if (target && random_.below(2) == 0)
            cluster_.at(within(90'000), [this, late = *target] { provider_.target = late; });
        return cluster_.at(within(30'000), [this, host, instance] {
            answer(host, instance, fail(Errc::TimedOut, "no answer"));
        });
    }
    cluster_.at(within(1'000), [this, host, instance, target, within] {
        if (target) provider_.target = *target;
        cluster_.at(within(500), [this, host, instance, read = provider_.target] {
            answer(host, instance, read);
        });
    });
}

void AddressWorld::answer(Host host, std::uint64_t instance, const Result<std::string>& result) {
    if (cluster_.machine(host).instance != instance || !cluster_.machine(host).runs()) return;
    if (is_driven(host)) return carry_out(host, port(host).machine->answered(inputs(host), result));
    cluster_.at(cluster_.now() + std::chrono::seconds{1},
                [this, host, instance, result] { answer(host, instance, result); });
}

}  // namespace shoal::chaos
