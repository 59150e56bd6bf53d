// The JSON, the shapes and the page's types that follow from the tables of the responses.
#include "node/api/responses/jobs.h"
#include "node/api/responses/nodes.h"
#include "tests/support/source_tree.h"

#include <gtest/gtest.h>

#include <cctype>
#include <cstdlib>
#include <fstream>
#include <sstream>

namespace shoal::api {
namespace {

TEST(Responses, AreReadDespiteMissingUnknownAndMistypedFields) {
    const auto job = read_response<JobDetails>(nlohmann::ordered_json::parse(R"({
        "name": "web", "image": 7, "replicas": -1, "newer": {}, "release": "soon",
        "labels": {"a": "b"}, "slots": [7, {"index": 2, "exit_code": -1, "attempt": null}]})"));
    EXPECT_EQ(job.name, "web");
    EXPECT_EQ(job.image, "");
    EXPECT_EQ(job.replicas, 0U);
    EXPECT_FALSE(job.release);
    EXPECT_EQ(job.labels.at("a"), "b");
    ASSERT_EQ(job.slots.size(), 1U);
    EXPECT_EQ(job.slots[0].index, 2U);
    EXPECT_EQ(job.slots[0].exit_code, -1);
    EXPECT_FALSE(job.slots[0].attempt);
}

TEST(Responses, DistinguishEmptyMissingAndNullFields) {
    EXPECT_EQ(write_response(JobRun{.exit_code = 0}).dump(),
              R"({"detail":"","exit_code":0,"node":"","state":"","time":"","twice":false})");
    const auto idle = write_response(Status{});
    EXPECT_TRUE(idle.at("cluster").is_null());
    EXPECT_TRUE(idle.at("network").is_null());
    EXPECT_FALSE(idle.contains("jobs"));
    EXPECT_EQ(write_response(Status{.cluster = "c"}).at("jobs").dump(), "0");
}

std::string typescript_type(const std::string& type) {
    if (type.ends_with("|null"))
        return typescript_type(type.substr(0, type.size() - 5)) + " | null";
    if (type == "{}") return "Record<string, unknown>";
    const auto inner = type.substr(1, type.size() - 2);
    if (type.starts_with('[')) return typescript_type(inner) + "[]";
    if (type.starts_with('{')) return "Record<string, " + typescript_type(inner) + ">";
    if (type == "number" || std::isupper(type.front()) != 0) return type;
    return type == "flag" ? "boolean" : "string";
}

std::string typescript_interface(const std::string& name, const std::string& shape) {
    std::string bases;
    std::ostringstream fields;
    std::istringstream words{shape};
    for (std::string word; words >> word;) {
        const auto colon = word.find(':');
        if (colon == std::string::npos) {
            bases.append(bases.empty() ? " extends " : ", ").append(word);
        } else {
            fields << "  " << word.substr(0, colon) << ": "
                   << typescript_type(word.substr(colon + 1)) << ";\n";
        }
    }
    return "\nexport interface " + name + bases + " {\n" + fields.str() + "}\n";
}

TEST(Responses, HaveCurrentTypesInThePage) {
    const std::string path = shoal::tests::source_tree() / "ui/src/core/responses.gen.ts";
    std::string wanted =
        "// Generated from node/api/responses/tables.cpp; see node/api/README.md.\n";
    for (const auto& [name, shape] : response_shapes()) {
        wanted += typescript_interface(name, shape);
    }
    if (std::getenv("SHOAL_WRITE_TYPES") != nullptr) std::ofstream{path} << wanted;
    std::ostringstream found;
    found << std::ifstream{path}.rdbuf();
    EXPECT_EQ(found.str(), wanted) << "run this test with SHOAL_WRITE_TYPES=1";
}

}  // namespace
}  // namespace shoal::api
