// What programs outside of containers are told of a service.
#include "node/catalog/services.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace shoal::catalog {
namespace {

using placement::Claim;
using placement::ClaimState;
using testing::ElementsAre;
using testing::IsEmpty;
using testing::SizeIs;

constexpr NodeId kSelf{0, 100};
constexpr NodeId kAnn{0, 1};
constexpr NodeId kBob{0, 2};

class Services : public testing::Test {
protected:
    Services() {
        view_.self = kSelf;
        for (const NodeId& node : {kAnn, kBob}) {
            view_.see(Instant{}, placement::PeerChanged{node, Standing::Alive});
        }
        view_.facts[kAnn] = {.name = "ann", .zone = "west"};
        addresses_ = {{kSelf, "192.0.2.9"}, {kAnn, "192.0.2.1"}, {kBob, "192.0.2.2"}};
    }

    void submit(job::Spec spec) { view_.see({.job = spec.name, .gen = 1, .spec = spec}); }

    void claims(const NodeId& node, Claim claim) {
        claim.epoch = 1;
        view_.see(placement::ClaimSeen{node, claim.slot, 1, claim});
    }

    [[nodiscard]] std::vector<Service> all() const {
        return services({view_, addresses_, leases_});
    }

    placement::View view_;
    std::map<NodeId, std::string> addresses_;
    std::vector<Lease> leases_;
};

TEST_F(Services, AreAllThatRunAndThoseThatShall) {
    submit({.name = "shop/web"});
    submit({.name = "shop/migrate", .restart = job::RestartPolicy::OnFailure});
    ASSERT_THAT(all(), SizeIs(1));
    EXPECT_EQ(all()[0].name, "shop/web");
    EXPECT_THAT(all()[0].instances, IsEmpty());
    claims(kAnn, {.slot = {"shop/migrate", 0}, .state = ClaimState::Healthy});
    ASSERT_THAT(all(), SizeIs(2)) << "a server that nobody wants restarted serves, too";
    claims(kAnn, {.slot = {"shop/migrate", 0}, .state = ClaimState::Complete});
    EXPECT_THAT(all(), SizeIs(1));
}

TEST_F(Services, ListOnlyThePublishedPortsOfAnUnreachedNode) {
    const placement::ServedPort fallback{{80}, 20001};
    const placement::ServedPort published{{443}, 8443};
    submit({.name = "shop/web", .replicas = 2});
    claims(kAnn, {.slot = {"shop/web", 0}, .state = ClaimState::Healthy, .serves = {fallback}});
    Claim both{
        .slot = {"shop/web", 1}, .state = ClaimState::Healthy, .serves = {fallback, published}};
    both.host_ports = {8443};
    claims(kAnn, both);
    EXPECT_THAT(all().at(0).instances, SizeIs(2));
    const auto listed = services({view_, addresses_, {}, {{kAnn, "192.0.2.1"}}}).at(0).instances;
    ASSERT_THAT(listed, SizeIs(1));
    EXPECT_THAT(listed[0].doors, ElementsAre(Door{{443}, 8443, true}));
}

TEST_F(Services, GiveCanariesTheirWeightAndAnIdOfTheirOwn) {
    job::Spec spec{.name = "shop/web", .replicas = 2, .template_gen = 2};
    spec.hold = {.canary = 1, .weight = 10};
    spec.before = job::Before{.template_gen = 1};
    submit(spec);
    claims(kAnn, {.slot = {"shop/web", 0}, .state = ClaimState::Healthy});
    claims(kBob, {.slot = {"shop/web", 0}, .state = ClaimState::Healthy, .canary = true});
    claims(kBob, {.slot = {"shop/web", 1}, .state = ClaimState::Healthy});
    const auto found = all();
    std::vector<std::string> weights;
    for (const Instance& instance : found.at(0).instances) {
        weights.push_back(instance.slot);
        weights.back().append("=").append(std::to_string(instance.weight));
    }
    EXPECT_THAT(weights, ElementsAre("0=9", "0-canary=2", "1=9"));
}

TEST_F(Services, DoNotAnswerAtAReturnedNodeWhoseReplicaWasReplaced) {
    job::Spec spec{.name = "shop/db"};
    spec.container.mounts.push_back({.source = "rows", .target = "/rows"});
    submit(spec);
    claims(kAnn, {.slot = {"shop/db", 0}, .state = ClaimState::Healthy});
    const auto answering_after = [&](placement::ReplaceKind kind) {
        Claim next{.slot = {"shop/db", 0}, .epoch = 2, .state = ClaimState::Healthy};
        next.replaces = placement::Replaces{kAnn, 1, kind};
        view_.see(placement::ClaimSeen{kBob, next.slot, 2, next});
        std::vector<NodeId> nodes;
        const auto found = all();
        for (const Instance& instance : found.at(0).instances) {
            if (instance.answers) nodes.push_back(instance.node);
        }
        return nodes;
    };
    EXPECT_THAT(answering_after(placement::ReplaceKind::PresumedLost), ElementsAre(kBob));
    EXPECT_THAT(answering_after(placement::ReplaceKind::Moved), SizeIs(2));
    view_.see(placement::VolumeSeen{kAnn, {"rows", 0}, placement::VolumeRecord{}});
    EXPECT_THAT(answering_after(placement::ReplaceKind::PresumedLost), SizeIs(2));
}

TEST_F(Services, SayWhereEachInstanceIs) {
    submit({.name = "shop/web"});
    claims(kAnn, {.slot = {"shop/web", 3}, .state = ClaimState::Healthy, .since = {7000}});
    const auto one = all().at(0).instances.at(0);
    EXPECT_EQ(one.slot, "3");
    EXPECT_EQ(one.node_name, "ann");
    EXPECT_EQ(one.zone, "west");
    EXPECT_EQ(one.address, "192.0.2.1");
    EXPECT_EQ(one.since, WallTime{7000});
    EXPECT_TRUE(one.answers);
}

TEST_F(Services, NameThoseThatDoNotAnswerYetToo) {
    submit({.name = "shop/web"});
    claims(kAnn, {.slot = {"shop/web", 0}, .state = ClaimState::Starting});
    claims(kBob, {.slot = {"shop/web", 1}, .state = ClaimState::Healthy});
    const auto instances = all().at(0).instances;
    ASSERT_THAT(instances, SizeIs(2));
    EXPECT_FALSE(instances[0].answers);
    EXPECT_TRUE(instances[1].answers);
}

TEST_F(Services, OfAGlobalJobAreCalledAfterTheirNodes) {
    submit({.name = "log/agent", .global = true});
    claims(kAnn, {.slot = {"log/agent", placement::slot_of(kAnn)}, .state = ClaimState::Healthy});
    EXPECT_EQ(all().at(0).instances.at(0).slot, "ann");
}

// Port 80 is published, and also open to members at another port of the node.
TEST_F(Services, HaveOneDoorForEachPortAndThePublishedOneIfThereIsOne) {
    submit({.name = "shop/web"});
    const job::PlainPort http{80, job::Protocol::Tcp};
    const job::PlainPort metrics{9100, job::Protocol::Tcp};
    claims(kAnn, {.slot = {"shop/web", 0},
                  .state = ClaimState::Healthy,
                  .host_ports = {8080},
                  .serves = {{http, 20'001}, {http, 8080}, {metrics, 20'002}}});
    EXPECT_THAT(all().at(0).instances.at(0).doors,
                ElementsAre(Door{http, 8080, true}, Door{metrics, 20'002, false}));
}

TEST_F(Services, WithoutSiblingsHaveTheirPublishedPorts) {
    job::Spec web{.name = "web"};
    web.container.ports = {{.container_port = 80},
                           {.host_ip = "127.0.0.1", .container_port = 81},
                           {.container_port = 82, .reach = job::PortReach::Exposed}};
    submit(web);
    claims(kAnn,
           {.slot = {"web", 0}, .state = ClaimState::Healthy, .host_ports = {20'000, 20'001}});
    EXPECT_THAT(all().at(0).instances.at(0).doors,
                ElementsAre(Door{{80, job::Protocol::Tcp}, 20'000, true}));
}

Registration billing(const std::string& id, Health health = Health::Passing) {
    return {.id = id, .name = "billing", .address = "192.0.2.77", .port = 9000, .health = health};
}

TEST_F(Services, AreAlsoThoseThatWereRegistered) {
    submit({.name = "shop/web"});
    leases_ = {{kAnn, billing("b1")}, {kBob, billing("b2", Health::Critical)}};
    ASSERT_THAT(all(), SizeIs(2));
    const auto known = all()[1];
    EXPECT_TRUE(known.registered);
    ASSERT_THAT(known.instances, SizeIs(2));
    EXPECT_TRUE(known.instances[0].answers);
    EXPECT_EQ(known.instances[0].slot, "b1");
    EXPECT_EQ(known.instances[0].address, "192.0.2.77");
    EXPECT_THAT(known.instances[0].doors,
                ElementsAre(Door{{9000, job::Protocol::Tcp}, 9000, true}));
    EXPECT_FALSE(known.instances[1].answers);
    EXPECT_EQ(known.instances[1].state, "critical");
}

TEST_F(Services, ThatWereRegisteredNeverTakeTheNameOfAJob) {
    submit({.name = "billing"});
    leases_ = {{kAnn, billing("b1")}};
    ASSERT_THAT(all(), SizeIs(1));
    EXPECT_FALSE(all()[0].registered);
}

TEST_F(Services, ThatWereRegisteredEndWithTheirNode) {
    leases_ = {{kAnn, billing("b1")}, {kBob, billing("b2")}};
    view_.see(Instant{}, placement::PeerChanged{kAnn, Standing::Unreachable});
    EXPECT_FALSE(all()[0].instances[0].answers) << "another one is surer to answer";
    EXPECT_TRUE(all()[0].instances[1].answers);
    view_.see(Instant{}, placement::PeerChanged{kAnn, Standing::Dead});
    EXPECT_THAT(all()[0].instances, SizeIs(1));
}

TEST(Registrations, ComeBackAsTheyWent) {
    auto one = billing("b1");
    one.labels = {{"zone", "west"}};
    one.check = {.kind = Check::Kind::Http, .target = "http://192.0.2.77:9000/health"};
    const auto back = decode_registration(encode_registration(one));
    ASSERT_TRUE(back);
    EXPECT_EQ(*back, one);
}

TEST(Registrations, SayWhatIsWrongWithThem) {
    const auto wrong = [](auto change) {
        auto one = billing("b1");
        change(one);
        const auto good = validate(one);
        return good ? std::string{} : good.error().detail;
    };
    using testing::StartsWith;
    EXPECT_EQ(wrong([](auto&) {}), "");
    EXPECT_THAT(wrong([](auto& one) { one.name = "a b"; }), StartsWith("name: "));
    EXPECT_THAT(wrong([](auto& one) { one.id = ""; }), StartsWith("id: "));
    EXPECT_THAT(wrong([](auto& one) { one.address = "no address"; }), StartsWith("address: "));
    EXPECT_THAT(wrong([](auto& one) { one.weight = 0; }), StartsWith("weight: "));
    EXPECT_THAT(wrong([](auto& one) {
                    one.check = {Check::Kind::Http, "file:///etc"};
                }),
                StartsWith("check.target: "));
    EXPECT_THAT(wrong([](auto& one) { one.check.every_ms = 10; }), StartsWith("check.every_ms: "));
    EXPECT_EQ(wrong([](auto& one) { one.check.headers = {"X-Token: a b"}; }), "");
    for (const std::string header : {"X-Token", ": a", "X Token: a", "X-Token: a\r\nHost: b"}) {
        EXPECT_THAT(wrong([&](auto& one) { one.check.headers = {header}; }),
                    StartsWith("check.headers: "));
    }
}

TEST_F(Services, NameASharedPortAndNotTheOneForMembers) {
    job::Spec spec{.name = "web"};
    spec.container.ports = {{.host_port = 8080, .container_port = 80, .shared = true}};
    submit(spec);
    const job::PlainPort port{80, job::Protocol::Tcp};
    claims(kAnn, {.slot = {"web", 0},
                  .state = ClaimState::Healthy,
                  .host_ports = {8080},
                  .serves = {{port, 20'000}}});
    EXPECT_THAT(all().at(0).instances.at(0).doors, ElementsAre(Door{port, 8080, true}));
}

}  // namespace
}  // namespace shoal::catalog
