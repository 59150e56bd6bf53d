// A service table that is kept up to date equals one that is derived whole.
#include "node/runtime/service_index.h"

#include "node/base/random.h"
#include "node/runtime/shared_ports.h"
#include "tests/support/seeds.h"

#include <gtest/gtest.h>

#include <array>

namespace shoal::host {
namespace {

// Has few names, so that jobs meet in projects, in networks and at ports.
class ChangingCluster {
public:
    explicit ChangingCluster(std::uint64_t seed) : random_(seed) {
        view_.self = kNodes[0];
        from_.address_of = [this](const NodeId& node, const placement::ContainerId& id) {
            return addresses_[{node, id}];
        };
        for (const NodeId& node : kNodes) {
            change_node(node);
        }
    }

    // Makes one change, and adds the job to `readdressed` if it is one of an address.
    void change(std::set<std::string>& readdressed) {
        const placement::ContainerId id{{any(kJobs), below(2)}, 1 + below(2)};
        const NodeId node = any(kNodes);
        const auto kind = below(20);
        if (kind < 4) return view_.see({.job = id.slot.job, .spec = any_spec(id.slot.job)});
        if (kind < 5) return view_.see(placement::JobChanged{.job = id.slot.job});
        if (kind < 6) return (void)view_.forget(id.slot.job);
        if (kind < 11) return change_claim(node, id);
        if (kind < 13) return (void)ledger_.add({id.slot, id.epoch, any_spec(id.slot.job)});
        if (kind < 16) return (void)ledger_.end(id);
        if (kind < 18) return ledger_.forget(id);
        if (kind < 19) return change_node(node);
        addresses_[{node, id}] = subnet_of(node) + below(4);
        readdressed.insert(id.slot.job);
    }

    // Derives all jobs at once. Who has a port depends on who had it in the table `before`.
    [[nodiscard]] ServiceTable whole(const ServiceTable& before,
                                     const ServiceIndex::DeletedJobs& deleted) const {
        ServiceIndex fresh{deleted};
        fresh.update(from_);
        ServiceTable out = fresh.table();
        out.shared.clear();
        for (const std::uint16_t number : kPorts) {
            std::string holder;
            for (const auto& one : before.shared) {
                if (one.port.number == number && one.why_not.empty()) holder = one.service.name;
            }
            const auto all = shared_port(from_, ServedReplicas{from_}, {number},
                                         {kJobs.begin(), kJobs.end()}, holder);
            out.shared.insert(out.shared.end(), all.begin(), all.end());
        }
        return out;
    }

    [[nodiscard]] const ServiceSources& sources() const { return from_; }

private:
    static constexpr std::array kNodes{NodeId{0, 1}, NodeId{0, 2}, NodeId{0, 3}};
    static constexpr std::array kJobs{"a", "a/db", "a/web", "a-b/db", "b/db", "b/web", "b/x", "z"};
    static constexpr std::array kNetworks{"front", "a_default", "b_default", "_default"};
    static constexpr std::array<std::uint16_t, 3> kPorts{22, 80, 20'001};

    std::uint32_t below(std::uint32_t bound) {
        return static_cast<std::uint32_t>(random_.below(bound));
    }

    template <class Item, std::size_t Count>
    Item any(const std::array<Item, Count>& all) {
        return all.at(random_.below(Count));
    }

    static std::uint32_t subnet_of(const NodeId& node) {
        return 0x0ac00000 + static_cast<std::uint32_t>(node.low << 8U);
    }

    job::Spec any_spec(const std::string& name) {
        job::Spec out{.name = name, .replicas = below(3)};
        out.naming = {.isolated = below(6) == 0, .internal = below(10) == 0};
        if (below(3) == 0) out.naming.aliases = {"alias"};
        if (below(3) == 0) out.naming.services = {{"name", {}, below(2) == 0, below(2) == 0}};
        if (below(4) == 0) out.container.probes = {{job::ProbeType::Readiness}};
        if (below(3) == 0) out.naming.links["link"] = any(kJobs);
        while (below(3) == 0) {
            out.naming.networks.emplace_back(any(kNetworks));
        }
        while (below(2) == 0) {
            out.container.ports.push_back(
                {.host_port = any(kPorts), .container_port = any(kPorts), .shared = below(4) > 0});
        }
        return out;
    }

    void change_claim(const NodeId& node, const placement::ContainerId& id) {
        using enum placement::ClaimState;
        placement::ClaimSeen seen{node, id.slot, id.epoch};
        if (below(3) > 0) {
            seen.claim = placement::Claim{
                .slot = id.slot,
                .epoch = id.epoch,
                .state = any(std::array{Healthy, Healthy, Starting, Draining, Failed}),
                .since = {below(9)},
                .host_ports = {any(kPorts)},
                .serves = {{{any(kPorts)}, any(kPorts)}},
                .on_trial = below(5) == 0};
        }
        view_.see(seen);
    }

    void change_node(const NodeId& node) {
        using enum Standing;
        const auto kind = below(4);
        if (kind == 0) from_.subnets[node] = {subnet_of(any(kNodes)), 24, below(3)};
        if (kind == 1) from_.subnets[node] = {subnet_of(node), 24, 1};
        const auto address = "192.0.2." + std::to_string(below(4));
        if (kind == 2) (node == view_.self ? from_.self : from_.addresses[node]) = address;
        if (kind < 3 || node == view_.self) return;
        view_.see({}, {node, any(std::array{Alive, Alive, Suspect, Unreachable, Dead, Left})});
    }

    Random random_;
    placement::View view_;
    placement::Ledger ledger_{{}, {}};
    std::map<std::pair<NodeId, placement::ContainerId>, std::uint32_t> addresses_;
    ServiceSources from_{.view = view_, .ledger = ledger_};
};

TEST(ServiceIndex, EqualsTheWholeDerivationAfterAnyChanges) {
    constexpr std::size_t kTooManyToRemember = 5 * placement::ChangedJobs::kRemembered;
    for (const auto seed : tests::seeds(6)) {
        SCOPED_TRACE(tests::replay(seed));
        ChangingCluster cluster{seed};
        ServiceIndex index;
        for (std::size_t round = 0; round < 400; ++round) {
            std::set<std::string> readdressed;
            for (std::size_t i = 0; i < (round == 300 ? kTooManyToRemember : round % 4); ++i) {
                cluster.change(readdressed);
            }
            const ServiceTable before = index.table();
            const bool changed = index.update(cluster.sources(), readdressed);
            ASSERT_TRUE(index.table() == cluster.whole(before, index.deleted_jobs()))
                << "round " << round;
            ASSERT_EQ(changed, index.table() != before) << "round " << round;
        }
    }
}

}  // namespace
}  // namespace shoal::host
