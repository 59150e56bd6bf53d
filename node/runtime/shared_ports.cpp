#include "node/runtime/shared_ports.h"

#include <algorithm>
#include <limits>
#include <map>
#include <optional>
#include <set>
#include <tuple>
#include <utility>

namespace shoal::host {
namespace {

// While sshd restarts, or before it has started, its port is free. Taking it would lock people out.
constexpr job::PlainPort kSsh{22, job::Protocol::Tcp};

// New connections go to the replicas of least doubt. So where none is healthy, the port leads to
// whatever runs, as a port of the host does, unless the job needs readiness.
enum class Doubt : std::uint8_t {
    None,
    OnTrial,  // Without a check it is healthy before it listens.
    Unwell,
    Unclaimed,  // What is promised here may run before its claim says so.
};

Doubt doubt_of(const catalog::Candidate& one, catalog::Trust needed) {
    if (!one.is_healthy() || one.trust != needed) return Doubt::Unwell;
    // A canary gets its share as soon as a check or its monitor period has shown that it runs.
    const bool is_tested = one.claim->health == placement::Health::Healthy || !one.claim->watched;
    if (one.claim->canary && is_tested) return Doubt::None;
    return one.claim->on_trial ? Doubt::OnTrial : Doubt::None;
}

// Each port of a range lists the replicas. Without this, each list would repeat the whole range.
void keep_port_of_range(const placement::Claim& claim, job::PlainPort port,
                        ServedReplica& replica) {
    if (std::ranges::all_of(claim.serves, [](const auto& one) { return one.count == 1; })) return;
    std::erase_if(replica.ports, [&](const auto& one) { return one.port != port; });
    replica.ports.shrink_to_fit();
}

// What one version of a job wants of a port.
struct PortUse {
    SharedPort shared{};
    std::vector<placement::ContainerId> promised{};
    bool healthy = false;
    std::int64_t since = std::numeric_limits<std::int64_t>::max();
};

class PortUses {
public:
    PortUses(const ServiceSources& from, const ServedReplicas& replicas, job::PlainPort port)
        : from_(from), replicas_(replicas), port_(port) {}

    void add(const placement::Promise& promise) {
        const auto& wishes = promise.spec.container.ports;
        for (std::size_t i = 0; i < std::min(wishes.size(), promise.host_ports.size()); ++i) {
            if (has_port(promise.host_ports[i], wishes[i])) taken_by_ = promise.slot.job;
            if (!is_shared_by(wishes[i])) continue;
            use_of(promise.spec, wishes[i]).promised.push_back({promise.slot, promise.epoch});
        }
    }

    void add(const job::Spec& spec) {
        for (const auto& wish : spec.container.ports) {
            if (is_shared_by(wish) && (spec.replicas > 0 || spec.global)) (void)use_of(spec, wish);
        }
    }

    [[nodiscard]] std::vector<SharedPort> decide(const std::string& holder) {
        std::vector<PortUse> all;
        for (auto& entry : uses_) {
            add_replicas(entry.second);
            all.push_back(std::move(entry.second));
        }
        const auto order = [&](const PortUse& use) {
            const bool holds = use.shared.service.name == holder;
            return std::tuple{use.promised.empty(), !holds, !use.healthy, use.since};
        };
        std::stable_sort(all.begin(), all.end(),
                         [&](const auto& a, const auto& b) { return order(a) < order(b); });
        std::vector<SharedPort> out;
        std::set<std::string> named;
        for (PortUse& use : all) {
            SharedPort& one = use.shared;
            if (!named.insert(one.service.name).second) continue;
            if (taken_by_) {
                one.why_not = "job " + *taken_by_ + " has that port on this node";
            } else if (one.port == kSsh && use.promised.empty()) {
                one.why_not = "a node without a replica keeps port 22 for its SSH server";
            } else if (is_of_gateway() && use.promised.empty()) {
                one.why_not = "the gateway has that port on this node";
            }
            if (!taken_by_) taken_by_ = one.service.name;
            one.everywhere = one.ipv6 || !use.promised.empty();
            out.push_back(std::move(one));
        }
        return out;
    }

private:
    [[nodiscard]] bool is_of_gateway() const {
        const job::PortWish wish{.host_port = port_.number, .protocol = port_.protocol};
        return from_.ledger.gateway().named_by(wish) != 0;
    }

    // Whether the port is among the host ports of a wish, if these begin at `first`.
    [[nodiscard]] bool has_port(std::uint16_t first, const job::PortWish& wish) const {
        return first != 0 &&
               span_at(first, wish).overlaps(job::span_of(port_.protocol, port_.number));
    }

    [[nodiscard]] bool is_shared_by(const job::PortWish& wish) const {
        return wish.shared && has_port(wish.host_port, wish);
    }

    PortUse& use_of(const job::Spec& spec, const job::PortWish& wish) {
        const auto inside =
            static_cast<std::uint16_t>(wish.container_port + port_.number - wish.host_port);
        PortUse& use = uses_[{spec.name, inside}];
        use.shared = {.port = port_,
                      .container_port = inside,
                      .ipv6 = spec.container.publish == job::Publish::All,
                      .service = {.name = spec.name}};
        return use;
    }

    void add_replicas(PortUse& use) const {
        NamedService& service = use.shared.service;
        const job::PlainPort inside{use.shared.container_port, use.shared.port.protocol};
        const auto all = replicas_.candidates(service.name);
        const auto needed = catalog::trust_needed(all);
        std::map<Doubt, std::vector<ServedReplica>> by_doubt;
        for (const auto& one : all) {
            auto replica = replicas_.replica_of(one);
            keep_port_of_range(*one.claim, inside, replica);
            const bool serves = std::any_of(replica.ports.begin(), replica.ports.end(),
                                            [&](const auto& port) { return port.port == inside; });
            if (!serves || one.is_untried) {
                service.staying.push_back(std::move(replica));
                continue;
            }
            by_doubt[doubt_of(one, needed)].push_back(std::move(replica));
            use.since = std::min(use.since, one.claim->since.ms);
        }
        use.healthy = !by_doubt.empty() && by_doubt.begin()->first < Doubt::Unwell;
        for (const auto& id : use.promised) {
            const bool known = std::any_of(all.begin(), all.end(), [&](const auto& one) {
                return *one.node == from_.view.self && one.claim->slot == id.slot &&
                       one.claim->epoch == id.epoch;
            });
            if (!known) by_doubt[Doubt::Unclaimed].push_back({.here = true, .container = id});
        }
        const bool needs_readiness = catalog::needs_readiness(from_.view, service.name);
        for (const auto& [doubt, some] : by_doubt) {
            const bool is_eligible = !needs_readiness || doubt < Doubt::Unwell;
            auto& into =
                is_eligible && service.replicas.empty() ? service.replicas : service.staying;
            into.insert(into.end(), some.begin(), some.end());
        }
    }

    const ServiceSources& from_;
    const ServedReplicas& replicas_;
    job::PlainPort port_;
    std::map<std::pair<std::string, std::uint16_t>, PortUse> uses_;  // by job and container port
    std::optional<std::string> taken_by_;
};

}  // namespace

std::vector<SharedPort> shared_port(const ServiceSources& from, const ServedReplicas& replicas,
                                    job::PlainPort port, const std::set<std::string>& jobs,
                                    const std::string& holder) {
    PortUses uses{from, replicas, port};
    for (const auto* promise : from.ledger.at_ports(job::span_of(port.protocol, port.number))) {
        uses.add(*promise);
    }
    for (const auto& job : jobs) {
        if (const auto* spec = from.view.spec(job)) uses.add(*spec);
    }
    return uses.decide(holder);
}

}  // namespace shoal::host
