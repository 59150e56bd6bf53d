// A floating address on 1 to 7 nodes, under planned handovers and random faults. It checks A1 to
// A6.
#include "chaos/scenarios/address_world.h"
#include "chaos/scenarios/scenario_run.h"
#include "node/agent/node_settings.h"
#include "placement/rules/address_status.h"

#include <algorithm>
#include <chrono>

namespace shoal::chaos {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

class AddressRun final : public ScenarioRun {
public:
    AddressRun(const ScenarioOptions& options, placement::AddressSpec spec)
        : ScenarioRun{static_cast<Host>(1 + options.seed % 7), options},
          nodes_{static_cast<Host>(cluster().machines().size())},
          spec_{std::move(spec)},
          world_{cluster(), random().fork(), [this] { check_always(); }} {
        start(seconds{5});
        write_entry(0, std::string{placement::kAddressPrefix} + kFloatingAddress,
                    placement::encode_address(spec_));
        cluster().run_for(seconds{15});
    }

    std::optional<Violation> on_lan() {
        check_link();
        restart_and_boot();
        split_link();
        if (nodes_ > 1) hand_over();
        if (nodes_ > 2) block_agent_of_holder();
        for (int round = 0; round < 3 && !oracles().violation(); ++round) {
            world_.set_loss(random().below(50));
            const bool has_stopped = cause_faults();
            world_.set_loss(0);
            cluster().run_for(seconds{has_stopped ? 90 : 30});
            check_link();
            repair();
            cluster().run_for(seconds{30});
            check_link();
        }
        return finish();
    }

    std::optional<Violation> with_provider() {
        check_provider();
        restart_and_boot();
        if (nodes_ > 1) hand_over();
        world_.provider().faults_percent = 30;
        for (int round = 0; round < 3; ++round) {
            (void)cause_faults();
            run_up_to(30'000);
            repair();
        }
        world_.provider().faults_percent = 0;
        cluster().run_for(seconds{180});
        check_provider();
        if (nodes_ < (spec_.unwitnessed ? 2U : 3U)) return finish();
        const Host lost = holder();
        cluster().kill_host(lost);
        expect(
            "A6", "the address stays with a lost node", [&] { return holder() != lost; },
            seconds{20});
        check_provider();
        world_.provider().target = cluster().machine(lost).endpoint.ip;
        expect(
            "A6", "a late call is not corrected", [&] { return holder() != lost; }, seconds{1'000});
        return finish();
    }

private:
    [[nodiscard]] Host holder() {
        if (spec_.uses_arp()) return world_.holders().empty() ? 0 : world_.holders().front();
        for (const auto& machine : cluster().machines()) {
            if (machine->endpoint.ip == world_.provider().target) return machine->host;
        }
        oracles().fail("A6", "the address has no target");
        return 0;
    }

    [[nodiscard]] Host other_than(Host host) {
        return (host + 1 + static_cast<Host>(random().below(nodes_ - 1))) % nodes_;
    }

    void check_always() {
        if (!spec_.uses_arp()) {
            if (!spec_.unwitnessed && world_.provider().sets_in_minority != 0) {
                oracles().fail("A6", "a node has moved the address without a majority");
            }
            if (stays_at_ && holder() != *stays_at_) oracles().fail("A3", "the address has moved");
            return;
        }
        const auto holders = world_.holders();
        for (const Host host : holders) {
            if (cluster().now() <= world_.port(host).allowed_until) continue;
            oracles().fail("A2", "a host keeps the address without its agent");
        }
        if (stays_at_ && holders != std::vector{*stays_at_})
            oracles().fail("A3", "the address has moved");
        if (is_handing_over_ && holders.empty()) oracles().fail("A5", "no host has the address");
    }

    void check_link() {
        for (const auto& machine : cluster().machines()) {
            if (!machine->runs() || machine->paused) continue;
            const auto& port = world_.port(machine->host);
            auto holders = world_.holders();
            std::erase_if(holders, [&](Host host) { return world_.port(host).part != port.part; });
            if (holders.size() != 1) {
                oracles().fail("A1", std::to_string(holders.size()) +
                                         " hosts have the address beside " + machine->facts.name);
            } else if (port.cached != holders.front()) {
                oracles().fail("A1", "a client has the MAC address of a former holder");
            }
        }
    }

    void check_provider() {
        cluster().run_for(seconds{10});
        const auto sets = world_.provider().sets;
        cluster().run_for(seconds{70});
        if (world_.provider().sets != sets)
            oracles().fail("A6", "the address moves without a reason");
        if (!is_only_on(holder())) oracles().fail("A6", "the nodes do not know the holder");
    }

    [[nodiscard]] bool is_only_on(Host host) {
        if (holder() != host || !cluster().machine(host).runs()) return false;
        const auto& view = view_of(host);
        const auto status = placement::address_status(view, view.addresses.at(kFloatingAddress));
        return status.is_settled && status.holder == view.self;
    }

    void restart_and_boot() {
        const Host first = holder();
        stays_at_ = first;
        world_.stop_gracefully(first);
        run_up_to(55'000);
        cluster().boot(first);
        cluster().run_for(seconds{10});
        cluster().stall(first);
        run_up_to(7'800);
        cluster().resume(first);
        cluster().run_for(seconds{3});
        if (nodes_ > 1) {
            const Host other = other_than(first);
            cluster().kill_host(other);
            run_up_to(20'000);
            cluster().boot(other);
        }
        cluster().run_for(seconds{20});
        stays_at_.reset();
    }

    void expect_move_from(Host from, const std::string& reason) {
        expect(
            "A5", "the address stays despite " + reason,
            [&] { return holder() != from && is_only_on(holder()); }, seconds{20});
    }

    void set_mode(Host host, placement::NodeMode mode) {
        write_entry(host, agent::mode_key(cluster().machine(host).id),
                    placement::encode_settings({.mode = {mode}}));
    }

    void hand_over() {
        is_handing_over_ = true;
        Host from = other_than(holder());
        if (!world_.request(from)) oracles().fail("A5", "a fit node refuses the address");
        expect(
            "A5", "the address does not move on request", [&] { return is_only_on(from); },
            seconds{10});

        set_mode(from, placement::NodeMode::Drained);
        expect_move_from(from, "a drain");
        set_mode(from, placement::NodeMode::Open);

        from = holder();
        world_.port(from).host.gateway_fault = "has no running gateway";
        expect_move_from(from, "a failed gateway");
        world_.port(from).host.gateway_fault.clear();
        cluster().run_for(seconds{3});

        from = holder();
        cluster().feed(from, agent::PrepareShutdown{30'000});
        const auto has_departed = [&] {
            return view_of(from).facts.at(view_of(from).self).availability.departure ==
                   placement::Departure::Finished;
        };
        expect("A5", "the shutdown does not end", has_departed, seconds{20}, milliseconds{10});
        cluster().kill_host(from);
        if (holder() == from) oracles().fail("A5", "a host shuts down with the address");
        cluster().run_for(seconds{5});
        cluster().boot(from);
        cluster().run_for(seconds{10});
        is_handing_over_ = false;
    }

    void split_link() {
        const Host first = holder();
        for (const std::uint32_t part : {1U, 0U}) {
            world_.port(first).part = part;
            cluster().run_for(seconds{10});
            check_link();
        }
    }

    void block_agent_of_holder() {
        const Host blocked = holder();
        const Host witness = other_than(blocked);
        // A holder that still hears the others does not know that they take it for dead.
        for (Host host = 0; host < nodes_; ++host) {
            cluster().network().block(blocked, host);
        }
        if (random().below(2) == 0) cluster().network().partition({{blocked, 1}});
        expect("L2", "no death is certified", [&] {
            return view_of(witness).peers.at(cluster().machine(blocked).id).standing ==
                   Standing::Dead;
        });
        cluster().run_for(seconds{20});
        if (world_.holders().size() != 1 || holder() == blocked) {
            oracles().fail("A4", "the majority is not alone in holding the address");
        }
        stays_at_ = holder();
        cluster().run_for(seconds{10});
        repair();
        cluster().run_for(seconds{20});
        stays_at_.reset();
    }

    // Returns true if an agent has stopped gracefully.
    bool cause_faults() {
        bool has_stopped = false;
        std::map<Host, std::uint32_t> groups;
        for (auto count = 1 + random().below(4); count > 0; --count) {
            const Host host = random().below(2) == 0 ? holder() : any_host();
            if (!cluster().machine(host).runs() || cluster().machine(host).paused) continue;
            const auto fault = random().below(8);
            harm(host, fault);
            if (fault >= 5) separate(host, fault != 5, fault != 6, groups);
            has_stopped |= fault == 3;
            run_up_to(6'000);
        }
        return has_stopped;
    }

    void harm(Host host, std::uint64_t fault) {
        if (fault == 0) cluster().kill_host(host);
        if (fault == 1) cluster().kill_agent(host);
        if (fault == 2) cluster().stall(host);
        if (fault == 3) world_.stop_gracefully(host);
        if (fault == 4) world_.port(host).host.gateway_fault = "has no running gateway";
    }

    void separate(Host host, bool link, bool agents, std::map<Host, std::uint32_t>& groups) {
        const auto part = static_cast<std::uint32_t>(1 + random().below(2));
        if (link) world_.port(host).part = part;
        if (agents) groups[host] = part;
        cluster().network().partition(groups);
    }

    void repair() {
        cluster().network().heal();
        for (const auto& machine : cluster().machines()) {
            world_.port(machine->host).part = 0;
            world_.port(machine->host).host.gateway_fault.clear();
            if (machine->paused) cluster().resume(machine->host);
            if (!machine->runs()) cluster().boot(machine->host);
        }
    }

    Host nodes_;
    placement::AddressSpec spec_;
    AddressWorld world_;
    std::optional<Host> stays_at_;
    bool is_handing_over_ = false;
};

}  // namespace

std::optional<Violation> run_addresses(const ScenarioOptions& options) {
    return AddressRun{options, {}}.on_lan();
}

std::optional<Violation> run_provider_addresses(const ScenarioOptions& options) {
    return AddressRun{options, {.provider = "cloud", .unwitnessed = options.seed % 2 == 1}}
        .with_provider();
}

}  // namespace shoal::chaos
