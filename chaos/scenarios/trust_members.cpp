// Runs in which honest operators change the member list: nodes that are away or left out, join
// tokens, and the recovery from a dispute (T3 to T6).
#include "chaos/scenarios/scenarios.h"
#include "chaos/scenarios/trust_run.h"

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>
#include <vector>

namespace shoal::chaos {
namespace {

class AbsenceRun final : public TrustRun {
public:
    explicit AbsenceRun(const ScenarioOptions& options) : TrustRun{kNewcomer + 1, options} {}

    std::optional<Violation> run() {
        cluster().machine(kNewcomer).lost = true;
        start(std::chrono::seconds{10});
        const Hosts hosts = shuffled_hosts();
        secure(hosts[0]);
        miss_three_revocations(hosts[0], hosts[1], hosts[2]);
        leave_out_volume_holder();
        return finish();
    }

private:
    static constexpr Host kNewcomer = 5;

    // Two of the revocations are concurrent. The returning node meets only a node that it has never
    // known.
    void miss_three_revocations(Host admin, Host other, Host absent) {
        cluster().kill_host(absent);
        cluster().run_for(std::chrono::seconds{10});
        join(kNewcomer, other, make_token(admin));
        cluster().run_for(std::chrono::seconds{15});
        revoke(kNewcomer, new_identity());
        expect_agreement("T3", running_hosts());
        cluster().network().partition({{admin, 1U}});
        revoke(admin, new_identity());
        revoke(other, new_identity());
        run_up_to(5000);
        cluster().network().heal();
        expect_agreement("T3", running_hosts());
        cluster().network().partition({{absent, 1U}, {kNewcomer, 1U}});
        cluster().boot(absent);
        expect("T3", "a node that was away does not get the records from a newcomer",
               [&] { return fingerprint_of(absent) == fingerprint_of(kNewcomer); });
        cluster().network().heal();
        expect_agreement("T3", running_hosts());
        if (trust_of(absent).list().revoked().size() != 3) {
            oracles().fail("T3", "a revocation was lost");
        }
    }

    // If the holder were dead or only unreachable, the job would get an empty volume elsewhere.
    void leave_out_volume_holder() {
        cluster().run_for(std::chrono::seconds{15});
        start_database(job::OnVolumeLoss::Recreate);
        const Replicas before = replicas("db");
        if (before.empty()) return;
        const Host holder = before.begin()->first;
        const Host admin = (holder + 1) % (kNewcomer + 1);
        revoke(admin, new_identity(), id_of(holder));
        cluster().run_for(std::chrono::seconds{60});
        check_database("T6", before);
        join(holder, admin, make_token(admin));
        expect_agreement("T3", running_hosts());
        cluster().run_for(std::chrono::seconds{10});
        check_database("T6", before);
    }
};

class TokenRun final : public TrustRun {
public:
    explicit TokenRun(const ScenarioOptions& options) : TrustRun{kNewcomer + 1, options} {}

    std::optional<Violation> run() {
        cluster().machine(kNewcomer).lost = true;
        start(std::chrono::seconds{10});
        const Hosts hosts = shuffled_hosts();
        secure(hosts[0]);
        use_up_token(hosts[0], hosts[1]);
        end_tokens(hosts[1], hosts[2]);
        remove_used_token(hosts[2], hosts[0]);
        remove_node(hosts[0], hosts[1]);
        return finish();
    }

private:
    static constexpr Host kNewcomer = 3;
    static constexpr std::uint32_t kUses = 2;

    std::uint64_t redeem(Host seed, trust::TokenId token) {
        return ask(seed, trust::Redeem{.token = token, .node = new_identity()});
    }

    // The maker crashes while it counts.
    void use_up_token(Host maker, Host seed) {
        const trust::TokenId token = make_token(maker, {.uses = kUses});
        std::vector<std::uint64_t> requests;
        for (std::uint32_t attempt = 0; attempt < 2 * kUses; ++attempt) {
            requests.push_back(redeem(random().below(4) == 0 ? seed : maker, token));
            cluster().run_for(Duration{static_cast<Duration::rep>(random().below(3000))});
            cluster().kill_agent(maker);
            cluster().boot(maker);
        }
        cluster().run_for(std::chrono::seconds{10});
        for (std::uint32_t attempt = 0; attempt <= kUses; ++attempt) {
            requests.push_back(redeem(seed, token));
        }
        cluster().run_for(std::chrono::seconds{10});
        expect_agreement("T3", running_hosts());
        const auto admitted = std::count_if(requests.begin(), requests.end(),
                                            [&](std::uint64_t one) { return has_succeeded(one); });
        const auto counted = trust_of(seed).list().admitted_with(token).size();
        if (static_cast<std::size_t>(admitted) > counted || counted != kUses) {
            oracles().fail("T4", "a token with 2 uses has " + std::to_string(counted) +
                                     " admissions, and " + std::to_string(admitted) + " joins");
        }
    }

    void end_tokens(Host maker, Host seed) {
        const WallTime expires{cluster().wall(cluster().machine(maker)).ms + 10'000};
        const trust::TokenId brief = make_token(maker, {.expires = expires});
        const trust::TokenId lasting = make_token(maker);
        require("T4", redeem(seed, brief));
        cluster().run_for(std::chrono::seconds{7});
        if (succeeds(redeem(seed, brief))) oracles().fail("T4", "an expired token admits a node");
        require("T4", redeem(seed, lasting));
        revoke(maker, new_identity());
        expect_agreement("T3", running_hosts());
        if (succeeds(redeem(seed, lasting))) {
            oracles().fail("T4", "a token admits a node after a revocation");
        }
    }

    void remove_used_token(Host maker, Host seed) {
        const trust::TokenId token = make_token(maker);
        join(kNewcomer, seed, token);
        expect_agreement("T3", running_hosts());
        job::Spec spec{.name = "web"};
        spec.container.image = "web";
        spec.global = true;
        workload().submit(maker, std::move(spec));
        expect("L3", "web does not run on every node",
               [this] { return replicas("web").size() == kNewcomer + 1; });
        const Replicas before = replicas("web");
        cluster().feed(maker, agent::ClientWrite{.key = trust::ticket_key(token),
                                                 .submission = {token, 1},
                                                 .wall = cluster().wall(cluster().machine(maker))});
        cluster().run_for(std::chrono::seconds{20});
        if (succeeds(redeem(seed, token))) oracles().fail("T4", "a removed token admits a node");
        expect_agreement("T6", running_hosts());
        if (replicas("web") != before) oracles().fail("T6", "removing a token changed a replica");
    }

    void remove_node(Host maker, Host seed) {
        const trust::TokenId earlier = make_token(maker);
        cluster().kill_agent(kNewcomer);
        require("T4", ask(maker, trust::Remove{.node = id_of(kNewcomer)}));
        cluster().run_for(std::chrono::seconds{10});
        if (succeeds(ask(seed, trust::Redeem{.token = earlier, .node = id_of(kNewcomer)}))) {
            oracles().fail("T4", "a removed node returns with a token from before its removal");
        }
        if (!succeeds(redeem(seed, earlier))) {
            oracles().fail("T4", "the removal of a node has ended a token for other nodes");
        }
        join(kNewcomer, seed, make_token(maker));
        expect_agreement("T3", running_hosts());
    }
};

class RecoveryRun final : public TrustRun {
public:
    explicit RecoveryRun(const ScenarioOptions& options) : TrustRun{4, options} {}

    std::optional<Violation> run() {
        start(std::chrono::seconds{10});
        const Hosts hosts = shuffled_hosts();
        secure(hosts[0]);
        start_database(job::OnVolumeLoss::Wait);
        const Replicas before = replicas("db");
        cause_dispute(hosts);
        const auto old_records = records_of(hosts[3]);
        recover(hosts[2]);
        const Digest recovered = fingerprint_of(hosts[2]);
        deliver(hosts[3], hosts[2], old_records);
        if (fingerprint_of(hosts[2]) != recovered) {
            oracles().fail("T5", "a record from before the recovery has changed the list");
        }
        cluster().run_for(std::chrono::seconds{10});
        check_database("T5", before);
        return finish();
    }

private:
    // The first two nodes revoke each other, and each of the other two follows one of them.
    void cause_dispute(const Hosts& hosts) {
        cluster().network().partition({{hosts[1], 1U}, {hosts[3], 1U}});
        revoke(hosts[0], id_of(hosts[1]));
        revoke(hosts[1], id_of(hosts[0]));
        cluster().run_for(std::chrono::seconds{2});
        cluster().network().heal();
        expect("T5", "nodes with different lists report no dispute", [&] {
            return !trust_of(hosts[2]).exchange().disputes().empty() &&
                   !trust_of(hosts[3]).exchange().disputes().empty();
        });
    }

    void recover(Host root) {
        require("T5", ask(root, trust::Recover{.line = {2, 2}}));
        const trust::TokenId token = make_token(root);
        for (const Host host : shuffled_hosts()) {
            run_up_to(15'000);
            if (host != root) join(host, root, token);
        }
        expect_agreement("T5", running_hosts());
    }
};

}  // namespace

std::optional<Violation> run_trust_absence(const ScenarioOptions& options) {
    return AbsenceRun{options}.run();
}

std::optional<Violation> run_trust_recovery(const ScenarioOptions& options) {
    return RecoveryRun{options}.run();
}

std::optional<Violation> run_trust_tokens(const ScenarioOptions& options) {
    return TokenRun{options}.run();
}

}  // namespace shoal::chaos
