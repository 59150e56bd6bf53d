// What `up` and `config` say about ports, volumes and replacements before anything is written.
#include "tests/cli/shop.h"

namespace shoal::cli {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;

class PlanWarnings : public Compose {
protected:
    static std::string file(const std::string& db, const std::string& more = {}) {
        return "name: shop\nvolumes: {d: }\nservices:\n  db: {image: a, " + db + "}\n" + more;
    }

    // Returns what `up` writes to standard error. Replicas 0 and 1 have had volumes on a and b.
    std::string up(const std::string& before, const std::string& after, const char* flag = "-q") {
        if (!before.empty()) node_has(running(jobs_of(before)));
        node_takes_everything();
        node_.answers("GET /v1/nodes", R"([{"name": "a"}, {"name": "b"}])");
        node_.answers("GET /v1/volumes", R"([
            {"name": "shop_d.0", "volume": "shop_d", "index": 0, "node": "a", "holder": true},
            {"name": "shop_d.1", "volume": "shop_d", "index": 1, "node": "b", "holder": true}])");
        const auto ran = run({"up", "-y", flag, "--detach", "-"}, after);
        EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
        return ran.err;
    }

    const std::string two_ = "volumes: ['d:/data'], deploy: {replicas: 2}";
    const std::string global_ = "volumes: ['d:/data'], deploy: {mode: global}";
    const std::string reader_ = "  backup: {image: a, profiles: [x], volumes: ['d:/data:ro']}\n";
};

TEST_F(PlanWarnings, AReaderMakesAVolumeShared) {
    EXPECT_THAT(up(file(two_), file(two_, reader_)),
                AllOf(HasSubstr("warning: shop/db: volume shop_d: it becomes shared"),
                      HasSubstr("all replicas mount shop_d.0"),
                      HasSubstr("the data in shop_d.1 on b stays on disk")));
}

TEST_F(PlanWarnings, AVolumeWithADotIsNoFormerHostDirectory) {
    node_has(running(jobs_of(
        "name: shop\nvolumes: {d: {name: my.d}}\nservices: {db: {image: a, volumes: ['d:/d']}}")));
    node_.answers("GET /v1/nodes", R"([{"name": "a"}])");
    node_.answers("GET /v1/volumes", R"([{"name": "my.d.0", "volume": "my.d", "node": "a",
                                          "holder": true, "used": true, "size": 1}])");
    EXPECT_THAT(run({"up", "--dry-run", "-"}, "name: shop\nservices: {db: {image: a}}").err,
                HasSubstr("shoal volume restore my.d.0 --as VOLUME"));
}

TEST_F(PlanWarnings, AReaderMakesAVolumeSharedAfterDown) {
    node_has({});
    EXPECT_THAT(up("", file(two_, reader_)), HasSubstr("the data in shop_d.1 on b"));
}

TEST_F(PlanWarnings, WithoutTheReaderEachReplicaHasItsOwnVolume) {
    EXPECT_THAT(up(file(two_, reader_), file(two_)), HasSubstr("only replica 0 keeps the data"));
}

TEST_F(PlanWarnings, AGlobalServiceMountsOtherVolumes) {
    EXPECT_THAT(up(file(two_), file(global_), "--pull=false"),
                AllOf(HasSubstr("becomes global"), HasSubstr("in shop_d.0 on a, shop_d.1 on b"),
                      HasSubstr("mode; its containers are replaced")));
}

TEST_F(PlanWarnings, AReplicatedServiceMountsOtherVolumes) {
    node_has(jobs_of(file(global_)));
    EXPECT_THAT(up("", file(two_)), AllOf(HasSubstr("becomes replicated"), Not(HasSubstr("d.0"))));
}

TEST_F(PlanWarnings, OtherChangesKeepTheVolumes) {
    EXPECT_EQ(up(file(two_), file(two_ + ", init: true")), "");
}

TEST_F(PlanWarnings, AReplicaStaysWithItsVolumeAlsoWhenNothingChanges) {
    const auto text =
        file("volumes: ['d:/data'], deploy: {placement: {constraints: [node.hostname==b]}}");
    EXPECT_THAT(up(text, text), HasSubstr("db.0 stays on a because its volume shop_d.0 is there"));
}

TEST_F(PlanWarnings, AChangedConstraintMovesReplicas) {
    EXPECT_THAT(up(file("init: true"),
                   file("init: true, deploy: {placement: {constraints: [node.hostname==b]}}"),
                   "--pull=false"),
                HasSubstr("constraints; replicas on excluded nodes move\n"));
}

TEST_F(PlanWarnings, AnExternalVolumeIsMissing) {
    const auto with = [](const std::string& name) {
        return "name: shop\nservices: {db: {image: a, volumes: ['e:/data']}}\n"
               "volumes: {e: {external: true, name: " +
               name + "}}\n";
    };
    node_has({});
    EXPECT_THAT(up("", with("ext")), AllOf(HasSubstr("the external volume ext does not exist"),
                                           HasSubstr("shoal run --rm -v ext:/data IMAGE true")));
    EXPECT_THAT(up("", with("shop_d")), Not(HasSubstr("does not exist")));
}

TEST_F(PlanWarnings, TwoServicesPublishOnePort) {
    const auto with = [](const std::string& ports) {
        return file("ports: ['9000-9003:80-83', '127.0.0.1:9100:80']",
                    "  web: {image: a, ports: [" + ports + "]}\n");
    };
    const auto warning = HasSubstr("warning: shop/db and shop/web both publish port 9002,");
    EXPECT_THAT(run({"config", "-"}, with("'9002:80'")).err, warning);
    EXPECT_EQ(run({"config", "-"}, with("'9002:80/udp', '127.0.0.2:9100:80', '80'")).err, "");
    node_has({});
    EXPECT_THAT(up("", with("'9002:80'")), warning);
}

TEST_F(PlanWarnings, AnotherProjectPublishesThePort) {
    node_.answers("GET /v1/jobs", R"([{"name": "wiki/app", "replicas": 1, "ports": ["9100:80"]}])");
    EXPECT_THAT(up("", file("ports: ['9100:80']")),
                HasSubstr("wiki/app and shop/db both publish port 9100,"));
}

}  // namespace
}  // namespace shoal::cli
