// A node loses power, or a volume moves, while the other nodes are full (S122, L64 to L66).
#include "chaos/scenarios/room/full_nodes.h"
#include "chaos/scenarios/volume_run.h"
#include "node/base/rendezvous.h"

#include <algorithm>
#include <array>
#include <map>
#include <string>

namespace shoal::chaos {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

// The standby has room for two tasks, or for the volumes' replicas and one task. A service of the
// holder would need all of that room.
class FullStandbyRun final : public VolumeRun {
public:
    FullStandbyRun(Host nodes, const ScenarioOptions& options)
        : VolumeRun{nodes, options}, full_{cluster(), oracles(), workload(), options.narrate} {
        watch(full_);
        jobs().standby.after_ms = 15'000;  // Other replicas are replaced after 1 or 10 seconds.
    }

    std::optional<Violation> lose_holder() {
        jobs().on_loss = job::OnVolumeLoss::Standby;
        jobs().standby.unwitnessed = cluster().machines().size() == 2;
        prepare();
        contents().forbid_divergence(nullptr);
        cluster().kill_host(holder());
        return expect_arrival();
    }

    std::optional<Violation> move_to_standby() {
        prepare();
        move(kDataVolume, standby_);
        return expect_arrival();
    }

private:
    void prepare() {
        deploy();
        expect_rest();
        const Host first = holder();
        full_.place(first, FullNodes::service("shop/web", 1000));
        for (const Host host : running()) {
            std::uint32_t taken = host == first ? 2000 : 4000;
            if (host != first && !contents().files(host).copies.empty()) {
                standby_ = host;
                taken = 3000;
            }
            full_.pin(host, FullNodes::service("base-" + std::to_string(host), taken));
        }
        full_.fill({.cpu_milli = 500});
        run_up_to(3'000);
    }

    std::optional<Violation> expect_arrival() {
        const Instant began = cluster().now();
        const Machine& m = cluster().machine(standby_);
        expect(
            "L64", "the volumes do not arrive on " + m.facts.name,
            [&] { return m.volumes.contains(kDataVolume); }, seconds{60}, milliseconds{10});
        std::uint32_t room = m.facts.capacity.cpu_milli;
        for (const auto& [id, container] : m.containers) {
            if (container.volumes.empty()) room -= container.need.cpu_milli;
        }
        if (room < 200) oracles().fail("S122", m.facts.name + " has volumes, but no room for them");
        const auto has_volumes = [](const auto& item) { return !item.second.volumes.empty(); };
        expect(
            "L64", "the replicas do not follow their volumes",
            [&] { return std::ranges::count_if(m.containers, has_volumes) == 2; }, seconds{10});
        full_.report("the database runs again after", cluster().now() - began);
        return finish();
    }

    FullNodes full_;
    Host standby_ = 0;
};

class PowerCutRun final : public ScenarioRun {
public:
    // For each service, the time from the verdict on its node to its last start. The time until the
    // verdict is random, and does not depend on what the nodes run.
    using Outages = std::map<std::string, Duration>;

    PowerCutRun(Host nodes, const ScenarioOptions& options)
        : ScenarioRun{nodes, options},
          nodes_{nodes},
          lost_{any_host()},
          full_{cluster(), oracles(), workload(), options.narrate} {
        watch(full_);
        start(seconds{5});
    }

    // One survivor has room for one replica, and coordinates the previews. A third node coordinates
    // the site, and is slow at that moment.
    std::optional<Violation> lose_site_and_previews() {
        const Host spare = (lost_ + 1) % nodes_;
        const Host last = (lost_ + nodes_ - 1) % nodes_;
        const std::string site = project_coordinated_by(last, "shop-") + "/site";
        const std::string previews = project_coordinated_by(spare, "pr-");
        full_.pin(spare, FullNodes::service("base", 3000));
        if (last != spare) full_.pin(last, FullNodes::service("other", 4000));
        full_.place(lost_, FullNodes::service(site, 1000));
        for (const char* name : {"/api", "/web", "/worker"}) {
            job::Spec spec = FullNodes::service(previews + name, 1000);
            job::set_ttl(spec, 7'200'000, cluster().wall(cluster().machine(0)));
            full_.place(lost_, spec);
        }
        cut_power();
        if (last != spare) {
            cluster().stall(last);
            cluster().run_for(milliseconds{1'600});
            cluster().resume(last);
        }
        expect(
            "L65", "a preview has taken the room of the site",
            [&] { return !replicas(site).empty(); }, seconds{30});
        return finish();
    }

    std::optional<Violation> lose_services(Outages& outages) {
        place_services();
        outages = measure_outages();
        return finish();
    }

    // The site fits only if it preempts a service, and the API when two tasks have ended.
    std::optional<Violation> lose_services_when_full(const Outages& on_empty_nodes) {
        place_services();
        for (Host host = 0; host < nodes_; ++host) {
            if (host == lost_) continue;
            full_.pin(host, FullNodes::service("high-" + std::to_string(host), 1000, 10));
            full_.pin(host, FullNodes::service("low-" + std::to_string(host), 2000));
        }
        full_.fill({.cpu_milli = 500, .waiting = 2 * nodes_});
        full_.expect_full(FullNodes::kTaskTime);
        for (const auto& [name, outage] : measure_outages()) {
            const Duration later = outage - on_empty_nodes.at(name);
            const milliseconds victims_stop{name == kSite ? FullNodes::kGraceMs : 0};
            full_.report("compared with empty nodes, " + name + " is later by", later);
            if (later > seconds{5} + victims_stop)
                oracles().fail("L66", name + " is back much later than on empty nodes");
        }
        return finish();
    }

private:
    static constexpr const char* kSite = "shop/site";
    static constexpr const char* kApi = "shop/api";

    void place_services() {
        full_.place(lost_, FullNodes::service(kSite, 2000, 10));
        full_.place(lost_, FullNodes::service(kApi, 1000));
    }

    // Returns when all survivors have their verdict.
    void cut_power() {
        run_up_to(3'000);
        cluster().kill_host(lost_);
        const NodeId lost = cluster().machine(lost_).id;
        const Standing verdict = nodes_ == 2 ? Standing::Unreachable : Standing::Dead;
        const auto knows = [&](const auto& m) {
            return !m->runs() || view_of(m->host).peers.at(lost).standing == verdict;
        };
        expect(
            "L1", "the loss of the node is not noticed",
            [&] { return std::ranges::all_of(cluster().machines(), knows); }, seconds{30},
            milliseconds{10});
    }

    Outages measure_outages() {
        cut_power();
        const Instant verdict = cluster().now();
        const auto are_back = [&] { return !replicas(kSite).empty() && !replicas(kApi).empty(); };
        expect("L66", "a service does not come back", are_back, seconds{30});
        cluster().run_for(FullNodes::kTaskTime);
        if (!are_back()) oracles().fail("L66", "a service has stopped again");
        Outages out{{kSite, {}}, {kApi, {}}};
        for (auto& [name, outage] : out) {
            for (const auto& [host, id] : replicas(name)) {
                outage = cluster().machine(host).containers.at(id).up_at - verdict;
            }
            full_.report(name + " is back after the verdict and", outage);
        }
        return out;
    }

    [[nodiscard]] std::string project_coordinated_by(Host host, const std::string& stem) const {
        for (int number = 0;; ++number) {
            auto project = stem + std::to_string(number);
            const job::Spec spec = FullNodes::service(project + "/any", 1000);
            placement::View view;
            view.see(placement::JobChanged{spec.name, 1, spec});
            const auto key = view.order_key(spec.name);
            const auto score = [&](const auto& m) { return rendezvous_score(key, m->id); };
            if ((*std::ranges::max_element(cluster().machines(), {}, score))->host == host)
                return project;
        }
    }

    Host nodes_;
    Host lost_;
    FullNodes full_;
};

std::optional<Violation> compare_with_empty_nodes(Host nodes, const ScenarioOptions& options) {
    PowerCutRun::Outages on_empty_nodes;
    if (auto violation = PowerCutRun{nodes, options}.lose_services(on_empty_nodes))
        return violation;
    return PowerCutRun{nodes, options}.lose_services_when_full(on_empty_nodes);
}

}  // namespace

std::optional<Violation> run_full_failover(const ScenarioOptions& options) {
    const Host nodes = options.seed / 4 % 2 == 0 ? 3 : 2;
    switch (options.seed % 4) {
        case 1:
            return PowerCutRun{nodes, options}.lose_site_and_previews();
        case 2:
            return FullStandbyRun{nodes, options}.lose_holder();
        case 3:
            return compare_with_empty_nodes(nodes, options);
        default:
            return FullStandbyRun{nodes, options}.move_to_standby();
    }
}

}  // namespace shoal::chaos
