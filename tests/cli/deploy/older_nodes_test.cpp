// `shoal up` beside a node of a release: what is sent, what is said and what is refused.
#include "node/compose/pods.h"
#include "tests/cli/shop.h"

namespace shoal::cli {
namespace {

using ::testing::AllOf;
using ::testing::Contains;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

class OlderNodes : public Compose {
protected:
    auto up(const std::string& keys) {
        node_takes_everything();
        return run({"up", "-y", "-d", "-"}, file_with(keys));
    }

    static std::string file_with(const std::string& keys) {
        return "{name: shop, services: {web: {image: web, " + keys + "}}}";
    }

    void other_node_has(const std::string& members,
                        const std::vector<nlohmann::ordered_json>& jobs = {}) {
        node_has(jobs);
        node_.answers("GET /v1/nodes",
                      R"([{"name": "a", "self": true, "level": 4, "counts_for_level": true},
                          {"name": "b", )" +
                          members + "}]");
    }

    [[nodiscard]] nlohmann::json last_job() const {
        nlohmann::json out;
        for (const auto& one : node_.asked()) {
            if (one.line.starts_with("PUT")) out = nlohmann::json::parse(one.body);
        }
        return out;
    }
};

TEST_F(OlderNodes, GetOneNumberForReservationAndLimit) {
    other_node_has(R"("level": 3, "counts_for_level": true)");
    const auto ran = up("cpus: 1, deploy: {resources: {reservations: {memory: 64M, cpus: 0.5}}}");
    EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
    EXPECT_THAT(ran.err, AllOf(HasSubstr("node b runs an older shoal, so the memory reservation is "
                                         "the limit too"),
                               HasSubstr("so the whole CPU limit is reserved")));
    EXPECT_EQ(last_job()["memory"], 64 << 20);
    EXPECT_EQ(last_job()["cpus"], 1);
    EXPECT_THAT(last_job().dump(), Not(HasSubstr("reservation")));
}

class ReleasedCompanions : public OlderNodes {
protected:
    auto up_with_companion(const std::string& image = "seed") {
        node_takes_everything();
        return run({"up", "-y", "-d", "-"}, file_with_companion(image));
    }

    static std::string file_with_companion(const std::string& image, const std::string& more = {}) {
        return "{name: shop, services: {web: {image: web, restart: always}, seed: {image: " +
               image + ", network_mode: 'service:web'" + more + "}}}";
    }
};

TEST_F(ReleasedCompanions, KeepThePolicyOfTheirJobBesideAnOlderNode) {
    other_node_has(R"("level": 5, "counts_for_level": true)");
    const auto ran = up_with_companion();
    EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
    EXPECT_THAT(ran.err,
                HasSubstr("restarts seed even after an exit with status 0, because a node"));
    EXPECT_FALSE(last_job()["containers"][0].contains("restart"));
}

TEST_F(ReleasedCompanions, KeepItUntilTheirContainersAreReplaced) {
    const auto project = compose::loaded(file_with_companion("seed", ", restart: always"));
    auto stored = compose::job_of(project, compose::assemble_pods(project.services).at(0), {});
    stored["generation"] = 3;
    node_has({stored});
    node_.answers("GET /v1/nodes",
                  R"([{"name": "a", "self": true, "level": 6, "counts_for_level": true}])");
    const auto ran = up_with_companion();
    EXPECT_THAT(ran.err, HasSubstr("until a change replaces its containers"));
    EXPECT_THAT(writes(), IsEmpty());
    node_.answers("POST /v1/releases/shop%2F", R"({"jobs": [)" + answer_for("shop/web") + "]}");
    const auto changed = up_with_companion("seed2");
    ASSERT_EQ(changed.exit, Exit::Ok) << changed.err;
    std::string sent;
    for (const auto& request : node_.asked()) {
        if (request.line.starts_with("POST")) sent = nlohmann::json::parse(request.body).dump();
    }
    EXPECT_THAT(sent, HasSubstr(R"("restart":"on-failure")"));
}

TEST_F(OlderNodes, GetNoUpdateSettings) {
    other_node_has(R"("level": 3, "counts_for_level": true)");
    const auto ran = up("deploy: {update_config: {order: stop-first}}");
    EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
    EXPECT_THAT(ran.err, HasSubstr("node b runs an older shoal, so 'update_config' is ignored"));
    EXPECT_FALSE(last_job().contains("update"));
}

TEST_F(OlderNodes, GetAServiceThatDisablesAppArmor) {
    other_node_has(R"("level": 3, "counts_for_level": true)");
    const auto ran = up("security_opt: ['apparmor=unconfined']");
    EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
    EXPECT_THAT(ran.err, HasSubstr("node b runs an older shoal, so 'apparmor=unconfined'"));
    EXPECT_THAT(last_job().dump(), Not(HasSubstr("apparmor")));
}

TEST_F(OlderNodes, DoNotCountOnceTheyHaveBeenAwayForLong) {
    other_node_has(R"("level": 3, "counts_for_level": false)");
    EXPECT_THAT(up("mem_reservation: 64m").err, Not(HasSubstr("older")));
    EXPECT_EQ(last_job()["memory_reservation"], 64 << 20);
}

TEST_F(OlderNodes, RefuseWhatTheReleaseRefusedBeforeAnythingIsWritten) {
    other_node_has(R"("level": 1, "counts_for_level": true)");
    const auto ran = up("hostname: 'db-{{.Task.Slot}}'");
    EXPECT_EQ(ran.exit, Exit::Conflict);
    EXPECT_THAT(ran.err, AllOf(HasSubstr("'hostname': node b runs"), HasSubstr("upgrade b first")));
    EXPECT_THAT(writes(), IsEmpty());
}

TEST_F(OlderNodes, AreNotLookedForByAProjectThatUsesNothingNew) {
    node_has(running(jobs_of(file_with("mem_limit: 64m"))));
    EXPECT_EQ(up("mem_limit: 64m").exit, Exit::Ok);
    EXPECT_THAT(node_.lines(), Not(Contains("GET /v1/nodes")));
}

TEST_F(OlderNodes, LeaveJobsThatChangeOnlyWhereAValueIsCorrected) {
    other_node_has(R"("level": 4, "counts_for_level": true)",
                   running(jobs_of(file_with("cpus: 1"))));
    EXPECT_EQ(up("cpus: 1, deploy: {resources: {reservations: {cpus: 1}}}").exit, Exit::Ok);
    EXPECT_THAT(writes(), IsEmpty());
    EXPECT_THAT(up("cpus: 1, deploy: {resources: {reservations: {cpus: 0.5}}}").err,
                HasSubstr("cpu_reservation"));
}

}  // namespace
}  // namespace shoal::cli
