// What people are told of a job and its replicas.
#include "node/host/features/jobs/views.h"

#include "node/agent/facts.h"
#include "node/base/cause.h"
#include "node/base/level.h"
#include "tests/agent/lone.h"
#include "tests/store/lone.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <vector>

namespace shoal::host {
namespace {

// All replicas are on one other node.
struct JobView : testing::Test {
    JobView() {
        lone.sets_level(kLevel);
        (void)lone.starts();
        (void)lone.meets(ann.id());
        auto facts = agent::our_facts();
        facts.name = "ann";
        facts.level = kLevel;
        says(agent::kSelfFact, placement::encode_facts(facts));
    }

    void says(const std::string& key, const Bytes& value) {
        (void)lone.synced(lone.hears(ann.id(), store::Message{ann.says(key, to_text(value))}));
    }

    void runs_at_anns(const job::Spec& spec) {
        for (std::uint32_t index = 0; index < spec.replicas; ++index) {
            const placement::Claim claim{.slot = {spec.name, index},
                                         .epoch = 1,
                                         .template_gen = 1,
                                         .template_hash = job::template_hash(spec.container),
                                         .state = placement::ClaimState::Healthy};
            says(placement::claim_key(claim.slot, claim.epoch), placement::encode_claim(claim));
        }
        (void)lone.submits(spec);
    }

    static job::Spec for_bob(bool implied) {
        auto spec = agent::job();
        spec.constraints = {{"node.name", job::Constraint::Op::Equals, "bob"}};
        spec.container.mounts = {{.source = "data", .target = "/data", .implied = implied}};
        return spec;
    }

    // Which slots are to be others, or elsewhere.
    std::vector<std::uint32_t> outdated() {
        std::vector<std::uint32_t> out;
        const auto job = view_job(lone.agent(), "web", Instant{}, WallTime{}).value();
        for (const auto& slot : job["slots"]) {
            EXPECT_EQ(slot["state"], "healthy") << slot;
            if (slot.contains("outdated")) out.push_back(slot["index"]);
        }
        return out;
    }

    store::Author ann{2};
    agent::Lone lone;
};

TEST_F(JobView, ShowsWhichReplicasAreTooManyForTheirNode) {
    auto spec = agent::job(4);
    spec.per_node_max = 2;
    runs_at_anns(spec);
    EXPECT_EQ(outdated(), (std::vector<std::uint32_t>{2, 3}));
}

TEST_F(JobView, CountsNoReplicaThatHasToMoveAsUpdated) {
    auto spec = agent::job(3);
    spec.per_node_max = 2;
    runs_at_anns(spec);
    const auto view = view_job(lone.agent(), "web", Instant{}, WallTime{}).value();
    EXPECT_EQ(view.at("state"), "healthy");
    EXPECT_EQ(view.at("release").dump(),
              R"({"awaits_verdict":false,"cause":"other",)"
              R"("generation":1,"healthy":2,"number":1,"state":"current",)"
              R"("steady":false,"summary":"release 1 is current","updated":2,"wait_ms":0,)"
              R"("wanted":3})");
}

TEST_F(JobView, ShowsAFailedUpdateOfAnAdoptedReplica) {
    auto spec = agent::job(1);
    placement::Claim claim{.slot = {spec.name, 0},
                           .epoch = 1,
                           .template_gen = 1,
                           .template_hash = job::template_hash(spec.container),
                           .state = placement::ClaimState::Healthy};
    claim.detail = "adopted after an agent restart";
    claim.detail_code = {Cause::Adopted};
    says(placement::claim_key(claim.slot, claim.epoch), placement::encode_claim(claim));
    (void)lone.submits(spec);
    const auto detail = [&] {
        const auto view = view_job(lone.agent(), "web", Instant{}, WallTime{}).value();
        return view.at("slots").at(0).at("detail").get<std::string>();
    };
    EXPECT_EQ(detail(), "adopted after an agent restart");

    spec.container.environment = {{"VERSION", "2"}};
    (void)lone.submits(spec);
    claim.epoch = 2;
    claim.template_gen = 2;
    claim.template_hash = job::template_hash(spec.container);
    claim.state = placement::ClaimState::Backoff;
    claim.detail = "exited with status 2";
    claim.detail_code = {Cause::Exited};
    says(placement::claim_key(claim.slot, claim.epoch), placement::encode_claim(claim));
    EXPECT_EQ(detail(),
              "runs the previous version of the job; its replacement on ann keeps crashing: "
              "exited with status 2");
}

// Whoever waits for the job to be as it is written would wait for ever.
TEST_F(JobView, WaitsForNobodyToMoveWhoseVolumeDoesNot) {
    says("volume/data/0", placement::encode_volume({.used = true}));
    runs_at_anns(for_bob(false));
    EXPECT_EQ(outdated(), std::vector<std::uint32_t>{});
}

TEST_F(JobView, SaysWhoIsToMoveAndLeaveAVolumeOfItsImageBehind) {
    says("volume/data/0", placement::encode_volume({.used = true, .job = "web"}));
    auto spec = for_bob(true);
    spec.on_volume_loss = job::OnVolumeLoss::Recreate;
    runs_at_anns(spec);
    EXPECT_EQ(outdated(), std::vector<std::uint32_t>{0});
}

}  // namespace
}  // namespace shoal::host
