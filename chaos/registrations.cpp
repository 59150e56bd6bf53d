#include "chaos/registrations.h"

#include "node/agent/all_logs.h"
#include "node/agent/facts.h"
#include "node/catalog/leases.h"

#include <algorithm>
#include <map>
#include <utility>

namespace shoal::chaos {
namespace {

using catalog::Lease;
using catalog::Registration;
using std::chrono::milliseconds;
using std::chrono::seconds;

catalog::ServiceFacts service_facts_at(const Machine& m) {
    return agent::facts_below(m.agent->store(), m.id, std::string{agent::kServicePrefix});
}

std::vector<Lease> leases_at(const Machine& m) {
    return catalog::leases_in_force(m.agent->placement().view(), service_facts_at(m));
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
    what.moves = catalog::moves_of(m.id, catalog::leases_in(service_facts_at(m)), what);
    cluster_.feed(m.host, said(what.id, Blob{catalog::encode_registration(what)}));
}

void Registrations::tend() {
    for (const auto& m : cluster_.machines()) {
        if (m->runs() && !m->paused) tend(*m);
    }
    cluster_.at(cluster_.now() + seconds{1}, [this] { tend(); });
}

// Applies the plan that the daemon would make. The node's log holds its registrations.
void Registrations::tend(Machine& m) {
    const auto& placement = m.agent->placement();
    auto& schedule = schedules_[{m.host, m.instance}];
    if (!schedule.is_due(cluster_.now(), placement.settled(), m.catalog_changes)) return;
    const auto facts = service_facts_at(m);
    const auto all = catalog::leases_in(facts);
    const auto find = [&](const std::string& id) -> const Registration* {
        const auto own = std::find_if(all.begin(), all.end(), [&](const Lease& lease) {
            return lease.node == m.id && lease.what.id == id;
        });
        return own == all.end() ? nullptr : &own->what;
    };
    const auto plan = catalog::plan_takeover(
        cluster_.now(), placement.view(), facts,
        {.settled = placement.settled(), .find = find, .is_host_bound = [](const Registration&) {
             return false;
         }});
    for (const auto& what : plan.reclaim) {
        cluster_.feed(m.host, said(what.id, Blob{catalog::encode_registration(what)}));
    }
    for (const auto& one : plan.revoke) {
        cluster_.feed(m.host, said(catalog::name_of(one), Blob{catalog::encode_revocation(one)}));
    }
    for (const auto& id : plan.release) {
        cluster_.feed(m.host, said(id, std::nullopt));
    }
    for (const auto& one : plan.withdraw) {
        cluster_.feed(m.host, said(catalog::name_of(one), std::nullopt));
    }
    for (const auto& what : plan.adopt) {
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
