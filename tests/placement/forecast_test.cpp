// The forecast of a failover, compared with what whole placements then do.
#include "placement/failover/forecast.h"

#include "node/base/level.h"
#include "placement/rules/copy_rules.h"
#include "tests/placement/world.h"

#include <gtest/gtest.h>

namespace shoal::placement {
namespace {

using Codes = std::vector<std::string>;

Codes codes_of(const JobForecast& forecast) {
    Codes out;
    for (const Weakness& weakness : forecast.weaknesses) {
        out.push_back(weakness.code);
    }
    return out;
}

NodeLoss loss_of(const NodeId& node, Standing verdict = Standing::Dead) {
    return {node, verdict, kMorning + minutes{1}, {}, [](const auto&...) { return true; }};
}

job::Spec with_data(OnVolumeLoss policy, job::StandbyOptions standby = {}, bool implied = false) {
    auto spec = job();
    spec.container.mounts = {{.source = "data", .target = "/data", .implied = implied}};
    spec.template_hash = job::template_hash(spec.container);
    spec.on_volume_loss = policy;
    spec.standby = std::move(standby);
    return spec;
}

void deploy_with_copies(World& world, std::size_t nodes, const job::Spec& spec) {
    for (std::size_t i = 0; i < nodes; ++i) {
        auto facts = world[i].view().facts.at(world.id(i));
        facts.level = kLevel;
        for (std::size_t other = 0; other < nodes; ++other) {
            world.sees(other, FactsSeen{world.id(i), facts});
            if (other != i) world.sees(other, SyncedWith{world.id(i)});
        }
    }
    world.submits(spec);
}

// Returns the node of the first replica, or the number of nodes if none runs.
std::size_t node_of_web(const World& world) {
    const auto counts = world.running("web");
    return static_cast<std::size_t>(std::ranges::find(counts, 1U) - counts.begin());
}

void expect_forecast_comes_true(std::size_t nodes, const job::Spec& spec, Fate fate,
                                const Codes& codes = {}) {
    SCOPED_TRACE(testing::PrintToString(std::tuple{nodes, static_cast<int>(fate), codes}));
    World world{nodes};
    deploy_with_copies(world, nodes, spec);
    world.runs(minutes{1});
    const auto lost = node_of_web(world);
    ASSERT_LT(lost, nodes);
    const auto loss = loss_of(world.id(lost), nodes > 2 ? Standing::Dead : Standing::Unreachable);
    JobForecast forecast;
    for (std::size_t asked = 0; asked < nodes; ++asked) {
        forecast = forecast_loss(world[asked].view(), loss).at("web");
        EXPECT_EQ(std::pair(forecast.fate, codes_of(forecast)), std::pair(fate, codes));
    }
    world.dies(lost, loss.verdict);
    world.runs(fate == Fate::Waits ? minutes{10} : forecast.after - milliseconds{1});
    EXPECT_EQ(node_of_web(world), nodes);
    world.runs(seconds{3});
    EXPECT_EQ(node_of_web(world) == nodes, fate == Fate::Waits);
}

TEST(Forecast, ComesTrueWithoutVolumes) {
    auto spec = job();
    expect_forecast_comes_true(1, spec, Fate::Waits, {"no-other-node"});
    expect_forecast_comes_true(2, spec, Fate::Moves);
    spec.on_partition = OnPartition::Keep;
    expect_forecast_comes_true(2, spec, Fate::Waits, {"on-partition-keep"});
    expect_forecast_comes_true(3, spec, Fate::Moves);
    spec.constraints = {{.attribute = "node.name", .value = "n1"}};
    expect_forecast_comes_true(3, spec, Fate::Waits, {"constraint"});
}

TEST(Forecast, ComesTrueWithVolumes) {
    expect_forecast_comes_true(3, with_data(OnVolumeLoss::Wait), Fate::Waits, {"no-standby"});
    expect_forecast_comes_true(2, with_data(OnVolumeLoss::Recreate), Fate::StartsEmpty);
    expect_forecast_comes_true(3, with_data(OnVolumeLoss::Wait, {}, true), Fate::Waits,
                               {"no-standby"});
}

TEST(Forecast, ComesTrueWithStandbys) {
    auto spec = with_data(OnVolumeLoss::Wait, {.copies = 1});
    expect_forecast_comes_true(3, spec, Fate::Waits, {"manual-takeover"});
    spec.on_volume_loss = OnVolumeLoss::Standby;
    expect_forecast_comes_true(3, spec, Fate::TakesOver);
    expect_forecast_comes_true(2, spec, Fate::Waits, {"no-witness"});
    spec.standby.unwitnessed = true;
    expect_forecast_comes_true(2, spec, Fate::TakesOver);
}

TEST(Forecast, ARoundIsNotSuggestedIfNoNodeCanTakeAStandby) {
    World world{1};
    deploy_with_copies(world, 1, with_data(OnVolumeLoss::Standby, {.copies = 1}));
    world.runs(minutes{1});
    View view = world[0].view();
    const NodeId other{99, 0};
    view.facts[other] = view.facts.at(world.id(0));
    view.peers[other].standing = Standing::Alive;
    const auto weaknesses = forecast_loss(view, loss_of(world.id(0))).at("web").weaknesses;
    const auto missing = std::ranges::find(weaknesses, "standby-not-ready", &Weakness::code);
    ASSERT_NE(missing, weaknesses.end());
    EXPECT_FALSE(missing->fix.starts_with("shoal volume sync")) << missing->fix;
}

TEST(Forecast, ACopyThatIsTooOldDoesNotTakeOver) {
    World world{3};
    deploy_with_copies(world, 3, with_data(OnVolumeLoss::Standby, {.copies = 1}));
    world.runs(minutes{1});
    auto loss = loss_of(world.id(node_of_web(world)));
    loss.wall.ms = 86'400'000;
    EXPECT_EQ(codes_of(forecast_loss(world[0].view(), loss).at("web")), Codes{"standby-not-ready"});
}

TEST(Forecast, AStandbyWhoseRoundsFailIsAWeaknessAlthoughItTakesOver) {
    World world{3};
    deploy_with_copies(world, 3, with_data(OnVolumeLoss::Standby, {.copies = 1}));
    world.runs(minutes{1});
    const auto standby = usable_copies(world[0].view(), {"data", 0}).at(0);
    CopyRecord failing = *standby.record;
    failing.error = "the disk is full";
    const auto forecast_with = [&, node = standby.node](const CopyRecord& copy) {
        world.sees(0, CopyFactSeen{node, copy_key(copy.id), Blob{encode_copy(copy)}});
        const auto job =
            forecast_loss(world[0].view(), loss_of(world.id(node_of_web(world)))).at("web");
        return std::pair{job.fate, codes_of(job)};
    };
    EXPECT_EQ(forecast_with(failing), std::pair(Fate::TakesOver, Codes{"standby-not-ready"}));
    failing.damaged = true;
    EXPECT_EQ(forecast_with(failing), std::pair(Fate::Waits, Codes{"standby-not-ready"}));
}

TEST(Forecast, ReplacementsCompeteForTheRoom) {
    World world{2};
    world.submits(job(6));
    world.runs(minutes{1});
    const auto forecast = forecast_loss(world[0].view(), loss_of(world.id(0))).at("web");
    EXPECT_EQ(std::tuple(forecast.lost, forecast.remaining, forecast.replaced),
              std::tuple(3U, 3U, 1U));
    EXPECT_EQ(codes_of(forecast), Codes{});
}

TEST(Forecast, ATakeoverGetsTheRoomBeforeOtherServicesOfItsPriority) {
    World world{2};
    deploy_with_copies(world, 2,
                       with_data(OnVolumeLoss::Standby, {.copies = 1, .unwitnessed = true}));
    world.runs(minutes{1});
    const auto loss = loss_of(world.id(node_of_web(world)), Standing::Unreachable);
    View view = world[0].view();
    auto large = job(1, 1, "api");
    large.container.need = view.facts.at(loss.node).capacity;
    view.see(ClaimSeen{loss.node, {"api", 0}, 1, claim_of(large, 0, 1)});
    const auto fates = [&] {
        view.see(JobChanged{"api", 1, large});
        const auto forecast = forecast_loss(view, loss);
        return std::pair{forecast.at("web").fate, forecast.at("api").fate};
    };
    EXPECT_EQ(fates(), std::pair(Fate::TakesOver, Fate::Waits));
    large.priority = 1;
    EXPECT_EQ(fates(), std::pair(Fate::Waits, Fate::Moves));
}

TEST(Forecast, TheOtherNodeNeedsTheImageAndTheVersion) {
    World world{2};
    world.submits(job());
    world.runs(minutes{1});
    const auto lost = node_of_web(world);
    View view = world[lost].view();
    auto loss = loss_of(view.self);
    loss.can_fetch = [](const auto&...) { return false; };
    EXPECT_EQ(codes_of(forecast_loss(view, loss).at("web")), Codes{"image"});
    auto facts = facts_of("old");
    view.facts.at(view.self).level = kLevel;
    facts.level = kSupportedLevel - 1;
    view.see(FactsSeen{world.id(1 - lost), facts});
    EXPECT_EQ(codes_of(forecast_loss(view, loss).at("web")), Codes{"older-node"});
}

TEST(Forecast, AnAddressNeedsAnotherFitNode) {
    View view{.self = kSelf};
    view.see(kMorning, PeerChanged{kAnn});
    auto& address = view.addresses["192.0.2.1"];
    address = {AddressSpec{}, {{kSelf, {.fit = true, .holds = true}}}};
    EXPECT_EQ(lost_addresses(view, kSelf).size(), 1U);
    EXPECT_EQ(lost_addresses(view, kAnn).size(), 0U);
    address.nodes[kAnn].fit = true;
    EXPECT_EQ(lost_addresses(view, kSelf).size(), 0U);
    address.spec = AddressSpec{.provider = "cloud"};
    EXPECT_TRUE(lost_addresses(view, kSelf).at(0).fix.ends_with("--unwitnessed"));
}

TEST(Forecast, TheThirdLossOfTenWithinAMinuteIsBraked) {
    World world{10};
    world.submits(job(10));
    world.runs(minutes{1});
    const auto delay = [&] {
        return forecast_loss(world[0].view(), loss_of(world.id(0))).at("web").after;
    };
    world.dies(1, Standing::Dead);
    EXPECT_EQ(delay(), seconds{1});
    world.dies(2, Standing::Dead);
    EXPECT_EQ(delay(), seconds{125});
}

TEST(Forecast, ADrainedNodeTakesAnAddressAndTwoHoldersAreAWeakness) {
    View view{.self = kSelf};
    view.see(kMorning, PeerChanged{kAnn});
    auto& address = view.addresses["192.0.2.1"];
    address = {AddressSpec{}, {{kSelf, {.fit = true, .holds = true}}, {kAnn, {.candidate = true}}}};
    EXPECT_EQ(lost_addresses(view, kSelf).size(), 1U);
    view.drained.insert(kAnn);
    EXPECT_EQ(lost_addresses(view, kSelf).size(), 0U);
    address.nodes[kAnn].holds = true;
    EXPECT_EQ(lost_addresses(view, kSelf).at(0).code, "address-split");
}

TEST(Forecast, AdvisesToForgetANodeThatWasReplaced) {
    View view{.self = kSelf};
    view.see(kMorning, PeerChanged{kAnn, Standing::Dead});
    view.see(FactsSeen{kAnn, facts_of("n1")});
    view.see(FactsSeen{kSelf, facts_of("n1")});
    EXPECT_EQ(too_few_nodes("", "", view).fix, "shoal node forget " + to_short(kAnn));
}

TEST(Forecast, AdvisesToForgetARevokedNode) {
    View view{.self = kSelf};
    view.see(kMorning, PeerChanged{kAnn, Standing::Dead});
    EXPECT_TRUE(too_few_nodes("", "", view).fix.starts_with("bring "));
    view.see(kMorning, PeerChanged{.peer = kAnn, .standing = Standing::Dead, .revoked = true});
    EXPECT_EQ(too_few_nodes("", "", view).fix, "shoal node forget " + to_short(kAnn));
}

}  // namespace
}  // namespace shoal::placement
