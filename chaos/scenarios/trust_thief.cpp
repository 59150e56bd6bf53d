// A thief has the key and the disk of a node. He admits identities of his own, signs records after
// the node was revoked, and gives backdated ones to a node that was away (T1, T2, T5).
#include "chaos/scenarios/scenarios.h"
#include "chaos/scenarios/trust_run.h"
#include "trust/codec.h"

#include <chrono>
#include <set>
#include <utility>
#include <variant>
#include <vector>

namespace shoal::chaos {
namespace {

constexpr Host kThiefHosts = 5;

class ThiefRun final : public TrustRun {
public:
    explicit ThiefRun(const ScenarioOptions& options) : TrustRun{kThiefHosts, options} {}

    std::optional<Violation> run() {
        start(std::chrono::seconds{10});
        honest_ = shuffled_hosts();
        stolen_ = honest_.back();
        honest_.pop_back();
        start_web();
        secure(admin());
        first_heads_ = trust_of(admin()).list().heads();
        admit_puppet();
        revoke_stolen_node();
        const auto kept = slots_of_stolen_node();
        attack(honest_[1]);
        deceive_absent_node();
        check_stolen_node(kept);
        return finish();
    }

private:
    [[nodiscard]] Host admin() const { return honest_.front(); }

    [[nodiscard]] Host absent() const { return honest_.back(); }

    void start_web() {
        job::Spec spec{.name = "web", .replicas = kThiefHosts};
        spec.container.image = "web";
        workload().submit(admin(), std::move(spec));
        cluster().run_for(std::chrono::seconds{10});
    }

    // Signs a record with the stolen key and delivers it. Returns its hash.
    Digest forge(Host to, const std::vector<Digest>& after,
                 const std::variant<trust::Epoch, trust::Admission>& change) {
        const SimSigner& key = cluster().machine(stolen_).signer;
        const trust::Signed record = trust::sign_record(
            {.line = trust_of(admin()).list().line(), .after = after, .change = change}, key);
        deliver(stolen_, to, std::vector<trust::Signed>(1, record));
        return key.digest(record.body.view());
    }

    void admit_puppet() {
        (void)forge(admin(), first_heads_, trust::Admission{new_puppet(), 1});
        expect_agreement("T3", running_hosts());
    }

    void revoke_stolen_node() {
        cluster().kill_agent(absent());
        cluster().run_for(std::chrono::seconds{10});
        revoke(admin(), id_of(stolen_));
        cluster().run_for(std::chrono::seconds{2});
        for (const Host host : running_hosts()) {
            const bool knows =
                host == stolen_ ? trust_of(host).is_excluded()
                                : view_of(host).peers.at(id_of(stolen_)).standing == Standing::Dead;
            if (!knows) oracles().fail("T1", "a connected node lacks the revocation after 2 s");
        }
    }

    void attack(Host host) {
        const Digest before = fingerprint_of(host);
        const std::vector<Digest> heads = trust_of(host).list().heads();
        trust::Epoch takeover;
        takeover.members.push_back(id_of(stolen_));
        takeover.revoked.push_back(id_of(admin()));
        (void)forge(host, first_heads_, takeover);
        (void)forge(host, heads, takeover);
        (void)forge(host, heads, trust::Admission{new_identity(), 1});
        const store::Entry entry{
            .key = "kv/stolen",
            .version = {.gen = 1, .author = id_of(stolen_), .body = to_blob("x")}};
        cluster().feed(host, agent::Receive{id_of(stolen_), cluster().machine(stolen_).endpoint,
                                            agent::Channel::Stream, store::Message{entry}});
        if (fingerprint_of(host) != before ||
            cluster().machine(host).agent->store().find(entry.key) != nullptr) {
            oracles().fail("T1", "a revoked key has changed a node that knows of the revocation");
        }
    }

    // The thief has read the revocation, so he can name it in an admission. In half of the runs he
    // also signs an epoch of his own. The other nodes reject that one, which causes a dispute.
    void deceive_absent_node() {
        cluster().network().partition({{absent(), 1U}});
        cluster().boot(absent());
        std::vector<Digest> after = trust_of(admin()).list().heads();
        const bool backdates = random().below(2) == 0;
        if (backdates) {
            trust::Epoch padded;
            for (const auto& machine : cluster().machines()) {
                padded.members.push_back(machine->id);
            }
            padded.members.push_back(new_puppet());
            after.push_back(forge(absent(), first_heads_, padded));
        }
        (void)forge(absent(), after, trust::Admission{new_puppet(), 1});
        run_up_to(2000);
        cluster().network().heal();
        expect("T3", "a node that was away does not learn of the revocation",
               [this] { return !trust_of(absent()).trusts(id_of(stolen_)); });
        if (backdates) {
            expect("T5", "a node with another list reports no dispute",
                   [this] { return !trust_of(absent()).exchange().disputes().empty(); });
            join(absent(), admin(), make_token(admin()));
        }
        expect_agreement("T3", honest_);
    }

    [[nodiscard]] std::multiset<std::uint32_t> slots_of_stolen_node() const {
        std::multiset<std::uint32_t> out;
        for (const auto& [host, id] : replicas("web")) {
            if (host == stolen_) out.insert(id.slot.index);
        }
        return out;
    }

    // The node keeps its replicas, also after a reboot, and starts no others. The members run all.
    void check_stolen_node(const std::multiset<std::uint32_t>& kept) {
        cluster().run_for(std::chrono::seconds{40});
        const bool has_kept = slots_of_stolen_node() == kept;
        cluster().kill_host(stolen_);
        cluster().boot(stolen_);
        cluster().run_for(std::chrono::seconds{70});
        if (!has_kept || slots_of_stolen_node() != kept) {
            oracles().fail("T5", "the revoked node does not run exactly its own replicas");
        }
        expect("L3", "the replicas of the revoked node do not run elsewhere",
               [&] { return replicas("web").size() == kThiefHosts + kept.size(); });
    }

    Hosts honest_;
    Host stolen_ = 0;
    std::vector<Digest> first_heads_;
};

}  // namespace

std::optional<Violation> run_trust_thief(const ScenarioOptions& options) {
    return ThiefRun{options}.run();
}

}  // namespace shoal::chaos
