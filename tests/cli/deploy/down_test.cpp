// `shoal down`: what is removed, and when it is done.
#include "tests/cli/shop.h"

#include <algorithm>

namespace shoal::cli {
namespace {

using nlohmann::json;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

TEST_F(Compose, DownRemovesAllOfTheProjectAndNothingElse) {
    auto jobs = jobs_of(kShop);
    auto other = jobs[0];
    other["name"] = "shop/other";
    other["labels"] = json::object();
    jobs.push_back(other);
    node_has(jobs);
    node_takes_everything();
    node_.answers("GET /v1/slots", "[]");
    auto ran = run({"down", "-p", "shop"});
    EXPECT_EQ(ran.exit, Exit::Usage) << "it destroys, so it wants a yes";
    ran = run({"down", "-y", "-p", "shop"});
    EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
    EXPECT_THAT(writes(), ElementsAre("DELETE /v1/jobs/shop%2Fweb", "DELETE /v1/jobs/shop%2Fdb"));
    EXPECT_EQ(ran.out,
              "job 'shop/web' removed: generation 4, stored on 3 nodes\n"
              "job 'shop/db' removed: generation 4, stored on 3 nodes\n");
    ran = run({"down", "-"}, "name: fish\nservices: {web: {image: \"${NEEDED:?}\"}}\n");
    EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
    EXPECT_EQ(ran.out, "nothing of project 'fish' runs\n");
}

TEST_F(Compose, AProjectIsReadAgainIfAReleaseArrivesMeanwhile) {
    node_.answers("GET /v1/jobs", R"([{"name": "shop/web", "generation": 2}])");
    node_has(jobs_of(kShop));
    node_takes_everything();
    node_.answers("GET /v1/slots", "[]");
    EXPECT_EQ(run({"down", "-y", "-p", "shop"}).exit, Exit::Ok);
    EXPECT_THAT(writes(), ElementsAre("DELETE /v1/jobs/shop%2Fweb", "DELETE /v1/jobs/shop%2Fdb"));
}

class Downs : public Compose {
protected:
    Downs() {
        node_has(jobs_of(kShop));
        node_takes_everything();
    }

    // What of jobs that are removed still has its grace.
    void still(const std::vector<std::string>& jobs, const std::string& standing = "alive") {
        auto slots = json::array();
        for (const auto& job : jobs) {
            slots.push_back({{"job", job},
                             {"index", 0},
                             {"node", "n1"},
                             {"state", "draining"},
                             {"standing", standing},
                             {"reachable", standing == "alive"}});
        }
        node_.answers("GET /v1/slots", slots.dump());
    }
};

TEST_F(Downs, EndsWhenAllHasStopped) {
    still({"shop/web", "shop/db", "other/web"});
    still({"shop/db", "other/web"});
    still({"other/web"});
    const auto ran = run({"down", "-y", "-p", "shop"});
    EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
    EXPECT_EQ(ran.err,
              "shop/web.0 stops on n1\nshop/db.0 stops on n1\nall replicas have stopped\n");
    const auto asked = node_.lines();
    EXPECT_EQ(std::count(asked.begin(), asked.end(), "GET /v1/slots?ending=1"), 3);
}

TEST_F(Downs, NamesTheNodesThatAreAwayAndWaitsForNone) {
    still({"shop/web"}, "unreachable");
    const auto ran = run({"down", "-y", "-p", "shop"});
    EXPECT_EQ(ran.exit, Exit::Ok);
    EXPECT_EQ(ran.err,
              "warning: shop/web.0 may still run on n1, which is unreachable; it stops when "
              "that node is back\n");
}

TEST_F(Downs, EndsWithTheTimeGivenAndNeverWaitsWhenDetached) {
    still({"shop/web"});
    auto ran = run({"down", "-y", "-p", "shop", "--timeout", "3s"});
    EXPECT_EQ(ran.exit, Exit::TimedOut);
    EXPECT_THAT(ran.err, HasSubstr("shop/web.0 stops on n1"));
    EXPECT_THAT(ran.out, HasSubstr("job 'shop/web' removed")) << "that is done all the same";
    now_ = {};
    ran = run({"down", "-y", "-d", "-p", "shop"});
    EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
    EXPECT_EQ(now_.count(), 0);
}

// The database is listed first, and "web" depends on it through a job that has completed.
class StopsInOrder : public Compose, public ::testing::WithParamInterface<std::string> {
protected:
    StopsInOrder() {
        node_has(jobs_of(R"({name: shop, services: {db: {image: db},
            migrate: {image: m, depends_on: [db]},
            web: {image: web, depends_on: {migrate: {condition: service_completed_successfully}}}}})"));
        for (const std::string name : {"db", "migrate", "web"}) {
            node_.answers("DELETE /v1/jobs/shop%2F" + name, answer_for(name));
            node_.answers("POST /v1/jobs/shop%2F" + name + "/stop", answer_for(name));
        }
        node_.answers("GET /v1/slots",
                      R"([{"job": "shop/web", "index": 0, "node": "n1", "reachable": true}])");
    }

    auto stop(std::vector<std::string> words = {}) {
        words.insert(words.begin(), {GetParam(), "-y"});
        if (GetParam() == "down") words.emplace_back("-p");
        words.emplace_back("shop");
        return run(words);
    }

    // The services that were stopped, with "wait" for each run of questions about the replicas.
    [[nodiscard]] std::vector<std::string> story() const {
        std::vector<std::string> out;
        for (const auto& line : node_.lines()) {
            if (line.starts_with("GET /v1/slots")) out.emplace_back("wait");
            if (line.starts_with("GET")) continue;
            const auto name = line.substr(line.find("%2F") + 3);
            out.push_back(name.substr(0, name.find_first_of("/?")));
        }
        out.erase(std::unique(out.begin(), out.end()), out.end());
        return out;
    }
};

INSTANTIATE_TEST_SUITE_P(Commands, StopsInOrder, ::testing::Values("down", "stop"));

TEST_P(StopsInOrder, DependentsFirst) {
    node_.answers("GET /v1/slots", "[]");
    const auto ran = stop();
    EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
    EXPECT_THAT(story(), ElementsAre("web", "wait", "migrate", "wait", "db", "wait"));
}

TEST_P(StopsInOrder, UntilTheTimeout) {
    const auto ran = stop({"--timeout", "3s"});
    EXPECT_EQ(ran.exit, Exit::TimedOut);
    EXPECT_THAT(ran.err, HasSubstr("the remaining jobs are stopped at once"));
    EXPECT_THAT(story(), ElementsAre("web", "wait", "migrate", "db", "wait"));
}

TEST_P(StopsInOrder, AnInterruptionLeavesTheDependenciesRunning) {
    stops_after(1);
    const auto ran = stop();
    EXPECT_EQ(ran.exit, Exit::Interrupted);
    EXPECT_THAT(ran.err, HasSubstr("run the same command again"));
    EXPECT_THAT(story(), ElementsAre("web", "wait"));
}

TEST_P(StopsInOrder, NotWhenDetached) {
    EXPECT_EQ(stop({"-d"}).exit, Exit::Ok);
    EXPECT_THAT(story(), ElementsAre("db", "migrate", "web"));
}

TEST_F(Downs, AgainWaitsOn) {
    FakeNode other;
    environment_["SHOAL_ADDR"] = other.address();
    other.answers("GET /v1/jobs", "[]");
    other.answers("GET /v1/slots",
                  R"([{"job": "shop/web", "index": 0, "node": "n1", "reachable": true}])");
    other.answers("GET /v1/slots", "[]");
    const auto ran = run({"down", "-p", "shop"});
    EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
    EXPECT_EQ(ran.out, "nothing of project 'shop' runs\n");
    EXPECT_GT(now_.count(), 0);
}

TEST_F(Downs, TheFileMayStandBeforeTheCommand) {
    node_.answers("GET /v1/slots", "[]");
    const auto file = write("x/other.yaml", "name: shop\nservices: {web: {image: a}}\n");
    for (const auto& words : {std::vector<std::string>{"-f", file, "down", "-y"},
                              {"-q", "--file", file, "-y", "down"},
                              {"-p", "shop", "--timeout", "3s", "down", "-y"}}) {
        const auto ran = run(words);
        EXPECT_EQ(ran.exit, Exit::Ok) << ::testing::PrintToString(words) << ran.err;
    }
    EXPECT_EQ(writes().size(), 6U);
    EXPECT_THAT(run({"-f", file, "config"}).out, HasSubstr("name: shop"));
    EXPECT_EQ(run({"-f", file, "ps"}).exit, Exit::Usage) << "that reads no file";
}

TEST_F(Compose, DownRemovesStaleCopiesAndNamesThoseOnAbsentNodes) {
    node_has({});
    node_.answers("GET /v1/slots", "[]");
    node_.answers("GET /v1/volumes", R"([
        {"name": "v_d.0", "volume": "v_d", "node": "a", "standing": "alive", "holder": true},
        {"name": "v_d.0", "volume": "v_d", "node": "b", "standing": "alive", "holder": false},
        {"name": "v_d.0", "volume": "v_d", "node": "c", "standing": "dead", "holder": false}])");
    node_.answers("DELETE /v1/volumes/v_d.0", "{}");
    const auto file =
        write("v/compose.yaml", "name: v\nservices: {db: {image: a}}\nvolumes: {d: }\n");
    EXPECT_THAT(run({"down", "-v", file}).err, HasSubstr("the stale copies v_d.0 on b;"));
    const auto ran = run({"down", "-y", "-v", file});
    EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
    EXPECT_EQ(writes().size(), 2U);
    EXPECT_THAT(ran.out, HasSubstr("volume 'v_d.0' on b removed"));
    EXPECT_THAT(ran.err, HasSubstr("stale copy of volume v_d.0 on c was not removed"));
}

class DownVolumes : public Compose {
protected:
    DownVolumes() {
        auto volumes = json::array();
        for (const std::string name :
             {"v_d", "v_old", "fixed", "v_ext", "v_host", "v_2_d", "w_d"}) {
            const auto id = name + ".0";
            volumes.push_back({{"name", id}, {"volume", name}, {"node", "a"}, {"holder", true}});
            if (name == "v_host") volumes.back()["path"] = "/srv";
            node_.answers("DELETE /v1/volumes/" + id, "{}");
        }
        node_.answers("GET /v1/volumes", volumes.dump());
        node_.answers("GET /v1/slots", "[]");
    }

    std::string text_ =
        "name: v\nservices: {web: {image: a}, db: {image: a, volumes: ['d:/data']}}\n"
        "volumes: {d: , old: , f: {name: fixed}, ext: {external: true, name: v_ext}, host: }\n";
    std::string file_ = write("v/compose.yaml", text_);
};

TEST_F(DownVolumes, ThoseOfTheFileAreRemovedAlsoWhenNothingRuns) {
    node_has({});
    const auto asked = run({"down", "-v", file_});
    EXPECT_EQ(asked.exit, Exit::Usage);
    EXPECT_THAT(asked.err, HasSubstr("remove volumes fixed, v_d, v_old and all their data"));
    const auto ran = run({"down", "-y", "-v", "-"}, text_);
    EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
    EXPECT_THAT(writes(), ElementsAre("DELETE /v1/volumes/v_d.0", "DELETE /v1/volumes/v_old.0",
                                      "DELETE /v1/volumes/fixed.0"));
}

TEST_F(DownVolumes, ThatOfAServiceThatWasRemovedEarlierGoesToo) {
    node_has({jobs_of(text_).front()});
    node_.answers("DELETE /v1/jobs/v%2Fweb", answer_for("v/web"));
    EXPECT_THAT(run({"down", "-y", "-v", file_}).out, HasSubstr("volume 'v_d.0' on a removed"));
}

TEST_F(DownVolumes, ThoseOfOtherProjectsStay) {
    node_has(
        jobs_of("name: x\nservices: {db: {image: a, volumes: ['d:/d']}}\n"
                "volumes: {d: {name: v_old}}\n"));
    EXPECT_EQ(run({"down", "-y", "-v", "-p", "w", file_}).exit, Exit::Ok);
    EXPECT_THAT(writes(), ElementsAre("DELETE /v1/volumes/w_d.0"));
    const auto ran = run({"down", "-y", "-v", file_});
    EXPECT_EQ(ran.exit, Exit::Conflict);
    EXPECT_THAT(ran.err, HasSubstr("volume v_old stays, because job 'x/db' mounts it"));
    EXPECT_THAT(writes(), ElementsAre("DELETE /v1/volumes/w_d.0", "DELETE /v1/volumes/v_d.0",
                                      "DELETE /v1/volumes/fixed.0"));
}

TEST_F(DownVolumes, WithoutAFileNoneIsGuessed) {
    node_has({});
    const auto ran = run({"down", "-y", "-v", "-p", "w"});
    EXPECT_EQ(ran.exit, Exit::Failed);
    EXPECT_THAT(ran.err, HasSubstr("belong to the project: w_d"));
    EXPECT_TRUE(writes().empty());
}

}  // namespace
}  // namespace shoal::cli
