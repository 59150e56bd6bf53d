#include "chaos/scenarios/trust_run.h"

#include <algorithm>
#include <chrono>
#include <span>

namespace shoal::chaos {
namespace {

constexpr ClusterId kTrustCluster{1, 1};

}  // namespace

TrustRun::TrustRun(Host nodes, const ScenarioOptions& options) : ScenarioRun{nodes, options} {
    watch(*this);
}

void TrustRun::stepped(Instant /*now*/, const Machine& machine, const agent::Input& /*input*/,
                       const agent::Effects& effects) {
    for (const agent::Effect& effect : effects) {
        if (const auto* done = std::get_if<trust::Done>(&effect)) answers_[done->request] = *done;
        check_effect(machine, effect);
    }
    const trust::MemberList& list = machine.agent->trust().list();
    const auto is_member = [&](const NodeId& node) { return list.is_member(node); };
    if (!list.revoked().empty() && std::any_of(puppets_.begin(), puppets_.end(), is_member)) {
        oracles().fail("T2", machine.facts.name + " has an identity of the thief as a member");
    }
}

void TrustRun::check_effect(const Machine& machine, const agent::Effect& effect) {
    const trust::Trust& own = machine.agent->trust();
    const auto* sent = std::get_if<agent::Transmit>(&effect);
    if (sent != nullptr && own.list().revoked().contains(sent->to) &&
        !std::holds_alternative<trust::Message>(sent->message)) {
        oracles().fail("T1", machine.facts.name + " sends more than records to a revoked node");
    }
    if (own.is_excluded() && (std::holds_alternative<agent::StopContainer>(effect) ||
                              std::holds_alternative<agent::DeleteVolume>(effect))) {
        oracles().fail("T5", machine.facts.name + " is excluded, and stops or deletes something");
    }
    const auto* changed = std::get_if<agent::MemberChanged>(&effect);
    if (changed != nullptr && changed->after == Standing::Dead &&
        own.list().exclusion_of(changed->node) == Exclusion::LeftOut) {
        oracles().fail("T6", machine.facts.name + " considers a node dead that is only left out");
    }
}

const trust::Trust& TrustRun::trust_of(Host host) const {
    return cluster().machines()[host]->agent->trust();
}

Digest TrustRun::fingerprint_of(Host host) const {
    return trust_of(host).exchange().fingerprint();
}

NodeId TrustRun::id_of(Host host) const {
    return cluster().machines()[host]->id;
}

TrustRun::Hosts TrustRun::running_hosts() const {
    Hosts out;
    for (const auto& machine : cluster().machines()) {
        if (machine->runs()) out.push_back(machine->host);
    }
    return out;
}

TrustRun::Hosts TrustRun::shuffled_hosts() {
    Hosts out = running_hosts();
    random().shuffle(std::span<Host>{out});
    return out;
}

NodeId TrustRun::new_identity() {
    return {1, ++last_identity_};
}

NodeId TrustRun::new_puppet() {
    return *puppets_.insert(new_identity()).first;
}

bool TrustRun::has_succeeded(std::uint64_t request) const {
    const auto found = answers_.find(request);
    return found != answers_.end() && !found->second.error;
}

bool TrustRun::succeeds(std::uint64_t request) {
    expect(
        "T3", "a request is not answered", [&] { return answers_.contains(request); },
        std::chrono::seconds{10}, std::chrono::milliseconds{5});
    return has_succeeded(request);
}

void TrustRun::require(const char* invariant, std::uint64_t request) {
    if (succeeds(request)) return;
    oracles().fail(invariant, "a valid request fails: " + answers_[request].why);
}

void TrustRun::secure(Host host) {
    trust::Secure request{.cluster = kTrustCluster};
    for (const Host member : running_hosts()) {
        request.members.push_back(id_of(member));
    }
    require("T3", ask(host, std::move(request)));
    expect_agreement("T3", running_hosts());
}

void TrustRun::revoke(Host host, const NodeId& revoked, const NodeId& left_out) {
    trust::Revoke request{.cluster = kTrustCluster};
    request.revoked.push_back(revoked);
    for (const auto& machine : cluster().machines()) {
        if (machine->id != left_out && trust_of(host).list().is_member(machine->id)) {
            request.members.push_back(machine->id);
        }
    }
    require("T3", ask(host, std::move(request)));
}

trust::TokenId TrustRun::make_token(Host host, trust::Ticket ticket) {
    const trust::TokenId token = ++last_token_;
    ticket.secret = Blob{Bytes(trust::kTokenSecretBytes, std::uint8_t{7})};
    auto value =
        trust::sign_ticket(trust_of(host).list(), token, ticket, cluster().machine(host).signer);
    if (value) {
        write_entry(host, trust::ticket_key(token), std::move(*value));
    } else {
        oracles().fail("T4", "a member cannot create a token: " + value.error().detail);
    }
    cluster().run_for(std::chrono::seconds{2});
    return token;
}

void TrustRun::join(Host host, Host seed, trust::TokenId token) {
    require("T4", ask(seed, trust::Redeem{.token = token, .node = id_of(host)}));
    cluster().machine(host).lost = false;
    cluster().boot(host);
    require("T4", ask(host, trust::Adopt{.records = records_of(seed)}));
}

void TrustRun::deliver(Host from, Host to, std::vector<trust::Signed> records) {
    cluster().feed(
        to, agent::Receive{id_of(from), cluster().machine(from).endpoint, agent::Channel::Stream,
                           trust::Message{trust::Records{std::move(records)}}});
}

std::vector<trust::Signed> TrustRun::records_of(Host host) const {
    std::vector<trust::Signed> out;
    for (const trust::Records& part : trust_of(host).exchange().missing({})) {
        out.insert(out.end(), part.records.begin(), part.records.end());
    }
    return out;
}

void TrustRun::expect_agreement(const char* invariant, const Hosts& hosts) {
    const auto agrees = [&](Host host) {
        const auto& roster = cluster().machine(host).agent->membership();
        const auto is_alive = [&](Host other) {
            const auto member = roster.find(id_of(other));
            return member && member->standing == Standing::Alive;
        };
        return fingerprint_of(host) == fingerprint_of(hosts.front()) &&
               trust_of(host).exchange().disputes().empty() &&
               std::all_of(hosts.begin(), hosts.end(), is_alive);
    };
    expect(invariant, "the members do not agree on the list, or do not see each other alive",
           [&] { return std::all_of(hosts.begin(), hosts.end(), agrees); });
}

void TrustRun::start_database(job::OnVolumeLoss policy) {
    job::Spec spec{.name = "db", .replicas = 1};
    spec.container.image = "web";
    spec.container.mounts.push_back({.source = "data", .target = "/data"});
    spec.on_volume_loss = policy;
    workload().submit(running_hosts().front(), std::move(spec));
    expect("L3", "db does not start", [this] { return replicas("db").size() == 1; });
    cluster().run_for(std::chrono::seconds{5});
}

void TrustRun::check_database(const char* invariant, const Replicas& expected) {
    std::size_t volumes = 0;
    for (const auto& machine : cluster().machines()) {
        volumes += machine->volumes.size();
    }
    if (volumes != 1 || replicas("db") != expected) {
        oracles().fail(invariant, "the replica or the volume of db has changed");
    }
}

}  // namespace shoal::chaos
