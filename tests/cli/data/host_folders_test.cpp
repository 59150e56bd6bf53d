// The directories of the host that `shoal up` turns into volumes.
#include "cli/data/host_folders.h"

#include "node/job/mounts.h"
#include "tests/cli/shop.h"

#include <algorithm>

namespace shoal::cli {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

const std::string kNotes =
    "name: notes\nservices:\n  db:\n    image: redis\n    volumes: ['./data:/data', "
    "'/srv/all:/all:ro']\n";

TEST_F(Compose, UpGivesFoldersOfThisMachineToTheNodeItAsks) {
    const auto file = write("notes/compose.yaml", kNotes);
    const auto data = std::filesystem::path{file}.parent_path().string() + "/data";
    node_.answers("GET /v1/jobs", "[]");
    node_.answers("GET /v1/nodes",
                  R"([{"name": "a", "binds": []}, {"name": "b", "binds": ["/srv"]}])");
    node_.answers("GET /v1/volumes", "[]");
    node_.answers("PUT /v1/volumes/notes.data.0", R"({"name": "notes.data.0"})");
    node_releases("notes", {answer_for("notes/db")});
    const auto ran = run({"up", "-y", "-d", file});
    EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
    EXPECT_THAT(ran.err, HasSubstr("volumes  " + data + " on this node -> /data"));
    EXPECT_EQ(ran.err.find("external volume"), std::string::npos) << ran.err;
    EXPECT_THAT(writes(),
                ElementsAre("PUT /v1/volumes/notes.data.0", "POST /v1/releases/notes%2F"));
    const auto mounts = releases().at(0)["jobs"][0]["mounts"];
    ASSERT_EQ(mounts.size(), 2U) << mounts;
    EXPECT_EQ(mounts[0]["source"], "notes.data");
    EXPECT_EQ(mounts[0]["external"], true) << "no other node may make it anew";
    EXPECT_EQ(mounts[0]["copy"], true) << "as a node shows it";
    EXPECT_EQ(mounts[1]["type"], "bind") << "node b gives that folder to everybody";
}

TEST_F(Compose, UpFindsAFolderWhereItWasFirst) {
    const auto file = write("notes/compose.yaml", kNotes);
    node_.answers("GET /v1/jobs", "[]");
    node_.answers("GET /v1/nodes",
                  R"([{"name": "a", "binds": ["/"]}, {"name": "b", "binds": []}])");
    node_.answers("GET /v1/volumes", R"([{"name": "notes.data.0", "volume": "notes.data",
        "holder": true, "node": "b", "path": "/srv/bob/notes/data"}])");
    node_releases("notes", {answer_for("notes/db")});
    const auto ran = run({"up", "-y", "-d", file});
    EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
    EXPECT_THAT(ran.err, HasSubstr("/srv/bob/notes/data on b -> /data"));
    EXPECT_THAT(writes(), ElementsAre("POST /v1/releases/notes%2F"));
    EXPECT_EQ(releases().at(0)["jobs"][0]["mounts"][0]["source"], "notes.data");
}

TEST_F(Compose, UpDoesNotLinkAFolderOfWhichOnlyACopyIsKnown) {
    node_.answers("GET /v1/jobs", "[]");
    node_.answers("GET /v1/nodes", R"([{"name": "a", "binds": ["/"]}])");
    node_.answers("GET /v1/volumes", R"([{"volume": "notes.data", "state": "copies-only"}])");
    node_releases("notes", {answer_for("notes/db")});
    const auto ran = run({"up", "-y", "-d", write("notes/compose.yaml", kNotes)});
    EXPECT_THAT(ran.err, HasSubstr("volume notes.data.0, of which only a copy is left"));
    EXPECT_THAT(writes(), ElementsAre("POST /v1/releases/notes%2F"));
    EXPECT_EQ(releases().at(0)["jobs"][0]["mounts"][0]["source"], "notes.data");
}

TEST_F(Compose, RunFindsTheMovedFolderOfAnotherNode) {
    node_.answers("GET /v1/nodes", R"([{"name": "b", "binds": ["/all"]}])");
    node_.answers("GET /v1/volumes", R"([{"volume": "a..-srv-x", "holder": true, "node": "c"},
        {"volume": "a..-srv-y", "holder": true, "node": "c", "slots": ["other.0"]}])");
    node_.answers("PUT /v1/jobs/db", answer_for("db"));
    const auto ran = run(
        {"run", "-d", "--name", "db", "--backup", "-v", "/srv/x:/x", "-v", "/all:/all", "redis"});
    EXPECT_THAT(ran.err, HasSubstr("its data is in volume a..-srv-x.0 on c"));
    EXPECT_THAT(ran.err, HasSubstr("/all gets no standby or backup"));
    const auto asked = node_.asked();
    const auto put = std::ranges::find_if(
        asked, [](const auto& request) { return request.line.starts_with("PUT /v1/jobs/"); });
    ASSERT_NE(put, asked.end());
    EXPECT_EQ(nlohmann::json::parse(put->body)["mounts"][0]["source"], "a..-srv-x");
    EXPECT_EQ(run({"run", "-d", "-v", "/srv/y:/y", "redis"}).exit, Exit::Conflict);
    EXPECT_THAT(writes(), ElementsAre("PUT /v1/jobs/db"));
}

TEST(HostFolders, HaveNamesThatTellThemApart) {
    const FolderOwner owner{"shop", "/srv/ann/shop"};
    EXPECT_EQ(folder_volume(owner, "/srv/ann/shop/data/db"), "shop.data-db");
    EXPECT_EQ(folder_volume(owner, "/srv/data"), "shop.-srv-data");
    const std::string dashed = folder_volume(owner, "/srv/ann/shop/data-db");
    EXPECT_THAT(dashed, testing::StartsWith("shop.data-db-"));
    EXPECT_EQ(folder_volume({"shop", "/srv/bob/shop"}, "/srv/bob/shop/data-db"), dashed)
        << "the same on every machine";
    EXPECT_NE(folder_volume(owner, "/srv/ann/shop/a b"), folder_volume(owner, "/srv/ann/shop/a_b"));
    EXPECT_TRUE(job::is_volume_name(folder_volume(owner, "/" + std::string(400, 'x'))));
}

}  // namespace
}  // namespace shoal::cli
