// The base of the scenarios about the member list: an operator's commands, and the parts of T1, T2,
// T5 and T6 that are checked after every step.
#pragma once

#include "chaos/scenarios/scenario_run.h"
#include "trust/trust.h"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace shoal::chaos {

class TrustRun : public ScenarioRun, public Observer {
public:
    void stepped(Instant now, const Machine& machine, const agent::Input& input,
                 const agent::Effects& effects) override;

protected:
    using Hosts = std::vector<Host>;

    TrustRun(Host nodes, const ScenarioOptions& options);

    // The host's agent must be running.
    [[nodiscard]] const trust::Trust& trust_of(Host host) const;
    [[nodiscard]] Digest fingerprint_of(Host host) const;
    [[nodiscard]] NodeId id_of(Host host) const;
    [[nodiscard]] Hosts running_hosts() const;
    [[nodiscard]] Hosts shuffled_hosts();
    // A new identity that no machine has.
    [[nodiscard]] NodeId new_identity();
    // An identity of the thief, which must not be a member where any node is known to be revoked.
    [[nodiscard]] NodeId new_puppet();

    // Returns the number of the request.
    template <class Request>
    std::uint64_t ask(Host host, Request request) {
        request.request = ++last_request_;
        cluster().feed(host, trust::Request{std::move(request)});
        return last_request_;
    }

    [[nodiscard]] bool has_succeeded(std::uint64_t request) const;
    // Runs until the request is answered.
    [[nodiscard]] bool succeeds(std::uint64_t request);
    void require(const char* invariant, std::uint64_t request);

    // Lists all running machines, and waits until they agree.
    void secure(Host host);
    // All machines that are members stay, except the two that are named.
    void revoke(Host host, const NodeId& revoked, const NodeId& left_out = {});
    [[nodiscard]] trust::TokenId make_token(Host host, trust::Ticket ticket = {});
    // Boots the host if it is not running.
    void join(Host host, Host seed, trust::TokenId token);
    // Delivers records as if `from` had sent them.
    void deliver(Host from, Host to, std::vector<trust::Signed> records);
    [[nodiscard]] std::vector<trust::Signed> records_of(Host host) const;

    // Runs until the hosts have the same list, report no dispute, and see each other alive.
    void expect_agreement(const char* invariant, const Hosts& hosts);

    // Submits the job "db" with one replica and a volume, and waits until it runs.
    void start_database(job::OnVolumeLoss policy);
    // Fails unless "db" has exactly these replicas, and its volume exists once.
    void check_database(const char* invariant, const Replicas& expected);

private:
    void check_effect(const Machine& machine, const agent::Effect& effect);

    std::uint64_t last_request_ = 0;
    std::uint64_t last_identity_ = 0;
    trust::TokenId last_token_ = 0;
    std::map<std::uint64_t, trust::Done> answers_;
    std::set<NodeId> puppets_;
};

}  // namespace shoal::chaos
