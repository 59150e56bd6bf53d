#include "chaos/registrations.h"

#include "node/agent/all_logs.h"
#include "node/agent/facts.h"
#include "node/catalog/leases.h"

#include <map>
#include <utility>

namespace shoal::chaos {
namespace {

using catalog::Lease;
using catalog::Registration;
using std::chrono::milliseconds;
using std::chrono::seconds;

std::vector<Lease> leases_at(const Machine& m) {
    return catalog::leases_in(
        agent::facts_below(m.agent->store(), m.id, std::string{agent::kServicePrefix}));
}

agent::HostFacts said(const std::string& id, std::optional<Blob> what) {
    return {{{std::string{agent::kServicePrefix} + id, std::move(what)}}};
}

// Of each service that anybody knows: the running nodes that look after it.
std::map<std::string, std::vector<NodeId>> holders_in(const Cluster& cluster) {
    std::map<std::string, std::vector<NodeId>> out;
    for (const auto& m : cluster.machines()) {
        if (!m->runs()) continue;
        for (const auto& lease : leases_at(*m)) {
            auto& own = out[lease.what.id];
            if (lease.node == m->id) own.push_back(m->id);
        }
    }
    return out;
}

}  // namespace

void Registrations::run_until(Instant end) {
    next(end);
    tend();
}

void Registrations::next(Instant end) {
    const Instant when =
        cluster_.now() + milliseconds{500 + static_cast<std::int64_t>(random_.below(4000))};
    if (when >= end) return;
    cluster_.at(when, [this, end] {
        enter(cluster_.machine(static_cast<Host>(random_.below(cluster_.machines().size()))));
        next(end);
    });
}

// Most clients come again, to whichever node answers them.
void Registrations::enter(Machine& m) {
    if (!m.runs() || m.leaving) return;
    Registration what{.id = "s" + std::to_string(random_.below(5)),
                      .name = "api",
                      .address = "192.0.2.1",
                      .port = 9000,
                      .check = {.kind = catalog::Check::Kind::Tcp, .target = "192.0.2.1:9000"}};
    what.moves = catalog::moves_of(m.id, leases_at(m), what);
    cluster_.feed(m.host, said(what.id, Blob{catalog::encode_registration(what)}));
}

void Registrations::tend() {
    for (const auto& m : cluster_.machines()) {
        if (m->runs() && !m->paused) tend(*m);
    }
    cluster_.at(cluster_.now() + seconds{3}, [this] { tend(); });
}

// As Leases::share() of the daemon.
void Registrations::tend(Machine& m) {
    const auto& placement = m.agent->placement();
    const auto all = leases_at(m);
    const auto gone = catalog::taken_over(placement.view(), all);
    const auto taken = placement.settled() ? catalog::orphans(cluster_.now(), placement.view(), all)
                                           : std::vector<Registration>{};
    for (const auto& id : gone) {
        cluster_.feed(m.host, said(id, std::nullopt));
    }
    for (const auto& what : taken) {
        cluster_.feed(m.host, said(what.id, Blob{catalog::encode_registration(what)}));
    }
}

std::optional<std::string> Registrations::wrong() const {
    auto holders = holders_in(cluster_);
    for (const auto& [id, nodes] : holders) {
        if (nodes.size() == 1) continue;
        return id + " is looked after by " + std::to_string(nodes.size()) + " nodes";
    }
    for (const auto& m : cluster_.machines()) {
        if (!m->runs()) continue;
        const auto all = leases_at(*m);
        const auto named = catalog::current(m->agent->placement().view(), all);
        for (const Lease* lease : named) {
            if (holders[lease->what.id].front() == lease->node) continue;
            return m->facts.name + " names the wrong node for " + lease->what.id;
        }
        if (named.size() != holders.size()) return m->facts.name + " does not name all";
    }
    return std::nullopt;
}

}  // namespace shoal::chaos
