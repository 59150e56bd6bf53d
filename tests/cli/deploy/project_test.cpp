// A project before and after `up`: what is in its way, what it will be, where it is to be found.
#include "cli/deploy/neighbours.h"
#include "cli/deploy/project_tree.h"
#include "cli/text/port_text.h"
#include "node/compose/render.h"
#include "tests/cli/cli_test.h"
#include "tests/compose/files.h"

#include <gmock/gmock.h>

namespace shoal::cli {
namespace {

using ::testing::AllOf;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::SizeIs;

Json node(const std::string& name, const std::string& zone = "") {
    return {{"name", name},
            {"zone", zone},
            {"standing", "alive"},
            {"runtime", true},
            {"draining", false},
            {"labels", {{"disk", "ssd"}}},
            {"address", name + ":7373"}};
}

Json slot(const std::string& job, const std::string& on, const std::string& state = "healthy") {
    return {{"job", job}, {"node", on}, {"state", state}};
}

Step creates(std::vector<std::string> ports, std::uint64_t replicas = 1,
             std::vector<std::string> constraints = {}) {
    return {.kind = Step::Kind::Create,
            .name = "shop/web",
            .job = Job({{"name", "shop/web"},
                        {"ports", std::move(ports)},
                        {"replicas", replicas},
                        {"constraints", std::move(constraints)}})};
}

// other/api has 8080 on a and b of a, b and c.
Neighbours town() {
    Neighbours out;
    out.nodes = read_list<ClusterNode>({node("a"), node("b"), node("c", "west")});
    out.jobs = {Job({{"name", "other/api"}, {"ports", {"8080:80", "53:53/udp"}}})};
    out.slots = read_list<Replica>({slot("other/api", "a"), slot("other/api", "b")});
    return out;
}

TEST(Ports, AreReadFromTheirText) {
    EXPECT_EQ(to_string(*parse_published("80")), "0");
    EXPECT_EQ(to_string(*parse_published("8080:80")), "8080");
    EXPECT_EQ(to_string(*parse_published("53:53/udp")), "53/udp");
    EXPECT_EQ(parse_published("127.0.0.1:8080:80")->host_ip, "127.0.0.1");
    EXPECT_EQ(parse_published("[::1]:8080:80/udp")->host_ip, "[::1]");
    EXPECT_EQ(parse_published("[::1]:8080:80/udp")->host_port, 8080);
    EXPECT_EQ(parse_published("0.0.0.0:8080:80")->host_ip, "");
    EXPECT_FALSE(parse_published("70000:80"));
    for (const auto* text : {"80", "80/tcp", "8080:80", "127.0.0.1:53:80/udp"}) {
        EXPECT_EQ(parse_published(text)->container_port, 80) << text;
    }
}

TEST(Collisions, AreSaidWhenTooFewNodesHaveThePortFree) {
    EXPECT_THAT(collisions({creates({"8080:80"})}, town()), IsEmpty()) << "c has it free";
    EXPECT_THAT(collisions({creates({"80", "9000:80"}, 9)}, town()), IsEmpty());
    EXPECT_THAT(collisions({creates({"8080:80"}, 3)}, town()),
                ElementsAre("shop/web: port 8080 is free on 1 node, but is needed by 3 replicas; "
                            "it is taken by other/api on a, b"));
    EXPECT_THAT(collisions({creates({"8080:80/udp"}, 3)}, town()), IsEmpty()) << "another protocol";
    EXPECT_THAT(collisions({creates({"53:53/udp"}, 1, {"node.zone != west"})}, town()),
                ElementsAre("shop/web: port 53/udp is taken on every node that could run it, by "
                            "other/api on a, b"));
}

TEST(Collisions, AreSaidOnceForARange) {
    EXPECT_THAT(collisions({creates({"8079-8081:79-81"}, 3)}, town()),
                ElementsAre(HasSubstr("port range 8079-8081 is free on 1 node")));
    EXPECT_THAT(collisions({creates({"10000-20000:10000-20000/udp"})}, town()),
                ElementsAre(HasSubstr("10000-20000/udp answer only on the node of each replica")));
}

TEST(Collisions, AreNoneWhereReplicasShareTheFreeNode) {
    auto around = town();
    for (auto& node : around.nodes) {
        node.routes = true;
    }
    auto step = creates({"8080:80"}, 3);
    EXPECT_THAT(collisions({step}, around), IsEmpty());
    step.job.publish = "host";
    EXPECT_THAT(collisions({step}, around), ElementsAre(HasSubstr("is free on 1 node")));
}

TEST(Collisions, CountOnlyNodesThatCouldRunIt) {
    auto around = town();
    around.nodes[2].draining = true;
    EXPECT_THAT(collisions({creates({"8080:80"})}, around), ElementsAre(HasSubstr("every node")));
    around = town();
    EXPECT_THAT(collisions({creates({"8080:80"}, 1, {"node.name == a"})}, around),
                ElementsAre(HasSubstr("by other/api on a")));
    EXPECT_THAT(collisions({creates({"8080:80"}, 1, {"node.labels.gpu"})}, around), IsEmpty());
    around.slots[0].state = "failed";
    EXPECT_THAT(collisions({creates({"8080:80"}, 2)}, around), IsEmpty());
}

TEST(Collisions, AreSaidOfServicesOfOneFile) {
    auto api = creates({"9000:80"}, 2);
    api.name = "shop/api";
    EXPECT_THAT(collisions({creates({"9000:80"}), api}, town()), IsEmpty()) << "three nodes";
    EXPECT_THAT(collisions({creates({"9000:80"}, 2), api}, town()),
                ElementsAre("shop/api: port 9000 is also published by shop/web; it is needed by 4 "
                            "replicas in total, and there are 3 nodes for them"));
    api.job.constraints = {"node.zone == west"};
    api.job.replicas = 1;
    EXPECT_THAT(collisions({creates({"9000:80"}, 2, {"node.zone != west"}), api}, town()),
                IsEmpty())
        << "they never meet";
    api.job.constraints.clear();
    api.job.mode = "global";
    EXPECT_THAT(collisions({creates({"9000:80"}), api}, town()), SizeIs(1));
}

TEST(Collisions, AreNoneWithOneselfAndWithWhatGoes) {
    auto around = town();
    around.jobs[0].name = "shop/web";
    for (auto& one : around.slots) {
        one.job = "shop/web";
    }
    EXPECT_THAT(collisions({creates({"8080:80"}, 3)}, around), IsEmpty());
    auto goes = creates({});
    goes.kind = Step::Kind::Remove;
    goes.name = "other/api";
    EXPECT_THAT(collisions({creates({"8080:80"}, 3), goes}, town()), IsEmpty());
}

TEST(Tree, ShowsEachServiceWithAllThatMatters) {
    ComposeFile file;
    file.file = "compose.yaml";
    file.project = compose::loaded(
        "name: shop\nservices:\n  db:\n    image: redis\n    ports: ['6379:6379', '53:53/udp']\n"
        "    volumes: ['data:/data:ro', '/srv/media:/media', {type: tmpfs, target: /tmp}]\n"
        "volumes: {data: }\n");
    Json job = compose::job_of(file.project, file.project.services[0], "");
    const Json there{{"slots", {slot("shop/db", "b"), slot("shop/db", "a"), slot("shop/db", "")}}};
    const std::vector<Step> steps{{Step::Kind::Change, "shop/db", Job(job), 3, Job(there)}};
    EXPECT_EQ(project_tree(file, steps),
              "project shop, from compose.yaml\n"
              "  change db: 1 replica of redis\n"
              "    ports    6379:6379, 53:53/udp\n"
              "    volumes  shop_data -> /data:ro, /srv/media -> /media\n"
              "    now on   a, b\n");
    EXPECT_THAT(
        project_tree(file, {{Step::Kind::Create, "shop/db", Job(Json{{"mode", "global"}})}}),
        HasSubstr(": one replica on each node of "));
}

TEST(Places, AreThoseOfThePortsThatWereGivenAndLinksWhereABrowserIsOfUse) {
    const auto project = compose::loaded(
        "name: shop\nservices:\n  web:\n    image: a\n    ports:\n"
        "      - '80'\n      - 127.0.0.1:8080:6379\n      - 53:53/udp\n      - 8443:443\n"
        "      - {target: 7000, published: 7000, app_protocol: http}\n"
        "      - {target: 8000, published: 8000, app_protocol: grpc}\n");
    auto job = compose::job_of(project, project.services[0], "");
    const std::vector<unsigned> given{31000, 8080, 53, 8443, 7000, 8000};
    job["slots"] = {{{"index", 0}, {"node", "10.0.0.1"}, {"ports", given}},
                    {{"index", 1}, {"node", "gone"}, {"ports", given}}};
    EXPECT_EQ(list_of_places(project, {Job(job)}, {ClusterNode(node("10.0.0.1"))}),
              "shop/web.0  http://10.0.0.1:31000\n"
              "shop/web.0  127.0.0.1:8080\n"
              "shop/web.0  10.0.0.1:53/udp\n"
              "shop/web.0  https://10.0.0.1:8443\n"
              "shop/web.0  http://10.0.0.1:7000\n"
              "shop/web.0  10.0.0.1:8000\n");
}

class Privileged : public CliTest {
protected:
    Ran up_where_nodes_allow(bool allowed, const std::string& asked = {}) {
        auto one = node("a");
        one["privileged"] = allowed;
        node_.answers("GET /v1/nodes", Json::array({one}).dump());
        node_.answers("GET /v1/jobs", "[]");
        node_.answers("GET /v1/slots", "[]");
        node_.answers("POST /v1/releases/shop%2F",
                      R"({"jobs": [{"name": "shop/web", "generation": 1,
                      "acked": 1, "wanted": 1, "missing": []}]})");
        std::vector<std::string> words{"up", "-y", "-d", "-"};
        if (!asked.empty()) words.insert(words.end(), {"--node", asked});
        return run(words,
                   "name: shop\nservices:\n  web:\n    image: a\n    cap_add: [SYS_ADMIN]\n");
    }
};

TEST_F(Privileged, IsRefusedFromElsewhereWhileNoNodeAllowsIt) {
    const auto ran = up_where_nodes_allow(false, "b");
    EXPECT_EQ(ran.exit, Exit::Failed);
    EXPECT_THAT(
        ran.err,
        AllOf(HasSubstr("no node allows the host privileges that the project requests\n"),
              HasSubstr("standard input:5:15: services.web.cap_add: SYS_ADMIN gives access"),
              HasSubstr("shoal agent --allow-privileged")));
}

TEST_F(Privileged, GoesUpOnTheNodeOfWhoeverAsks) {
    const auto ran = up_where_nodes_allow(false);
    EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
    EXPECT_THAT(
        ran.err,
        HasSubstr("SYS_ADMIN gives access beyond the container; so it runs only on this node\n"));
}

TEST_F(Privileged, GoesUpWhereANodeDoes) {
    const auto ran = up_where_nodes_allow(true);
    EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
}

}  // namespace
}  // namespace shoal::cli
