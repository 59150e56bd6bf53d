// The bodies, queries and schemas that follow from a table of fields.
#include "node/api/endpoints/access.h"
#include "node/api/fields/request.h"
#include "node/api/fields/schema.h"
#include "tests/api/sample_request.h"

#include <gtest/gtest.h>

namespace shoal::api {
namespace {

// Returns the fields that were read, or the error.
std::string body_as_read(const char* text, const BodyRules& rules = {}) {
    SampleRequest request;
    const auto done = read_body(table_of(request), nlohmann::json::parse(text), rules);
    return done ? write_json(request).dump() : done.error().detail;
}

std::string parameter_as_read(const std::string& name, const std::string& value) {
    SampleQuery query;
    const auto done = read_query(table_of(query), {std::pair{name, value}});
    return done ? write_json(query).dump() : done.error().detail;
}

TEST(Bodies, AreReadIntoNestedStructsListsAndMaps) {
    const char* text =
        R"({"count":9,"labels":{"a":"b"},"steps":[{"all":true}],"tags":["x"],"weights":{"a":null}})";
    EXPECT_EQ(body_as_read(text), text);
    EXPECT_EQ(body_as_read(R"({"wait_ms":"1m30s"})"), R"({"wait_ms":90000})");
    EXPECT_EQ(body_as_read(R"({"limit":0})"), R"({"limit":0})");
}

TEST(Bodies, AreRefusedWithTheNameOfTheInvalidField) {
    EXPECT_EQ(body_as_read("[]"), "expected an object");
    EXPECT_EQ(body_as_read(R"({"name":1})"), "name: expected a string");
    EXPECT_EQ(body_as_read(R"({"tags":["a",1]})"), "tags: expected a list of strings");
    EXPECT_EQ(body_as_read(R"({"labels":{"a":1}})"), "labels: a: expected a string");
    EXPECT_EQ(body_as_read(R"({"steps":[{"all":1}]})"), "steps: all: expected true or false");
    EXPECT_EQ(body_as_read(R"({"steps":[{"new":1}]})"), "steps: new: unknown field");
}

TEST(Bodies, HaveOnlyNumbersThatFit) {
    for (const char* text :
         {R"({"count":10})", R"({"count":-1})", R"({"count":1.5})", R"({"count":"1"})"}) {
        EXPECT_EQ(body_as_read(text), "count: expected a number from 0 to 9");
    }
    EXPECT_EQ(body_as_read(R"({"limit":65536})"), "limit: a small number");
    for (const char* text : {R"({"wait_ms":"50d"})", R"({"wait_ms":4294967296})"}) {
        EXPECT_EQ(
            body_as_read(text),
            R"(wait_ms: expected milliseconds, or a duration of at most 49 days, as "1m30s")");
    }
    EXPECT_EQ(body_as_read(R"({"hint":"x"})"), "{}");
}

TEST(Bodies, MayGiveTheLifetimeOfATokenWithAFraction) {
    NewAccessToken token;
    ASSERT_TRUE(read_body(table_of(token), {{"lifetime_ms", 1500.5}}, {}));
    EXPECT_EQ(token.lifetime_ms, 1500);
    EXPECT_FALSE(read_body(table_of(token), {{"lifetime_ms", -1.5}}, {}));
}

TEST(Bodies, MayHaveOtherSpellingsNullsAndUnsetUnknownFields) {
    EXPECT_EQ(body_as_read(R"({"WaitMs":1})"), R"({"wait_ms":1})");
    EXPECT_EQ(body_as_read(R"({"WaitMs":1,"wait_ms":2})"), R"({"wait_ms":2})");
    EXPECT_EQ(body_as_read(R"({"limit":null,"labels":{"a":null},"new":[0,"",false,{}]})"), "{}");
    EXPECT_EQ(body_as_read(R"({"new":1})"), "new: unknown field");
}

TEST(Bodies, FollowTheRulesOfTheirEndpoint) {
    const BodyRules exact{.is_exact = true};
    EXPECT_EQ(body_as_read(R"({"WaitMs":1})", exact), "WaitMs: unknown field");
    EXPECT_EQ(body_as_read(R"({"name":null})", exact), "name: expected a string");
    EXPECT_EQ(body_as_read(R"({"new":0})", exact), "new: unknown field");
    EXPECT_EQ(body_as_read(R"({"new":1})", {.ignores_unknown = true}), "{}");
}

TEST(Queries, AreReadByTheTypesOfTheirFields) {
    EXPECT_EQ(parameter_as_read("name", "7"), R"({"name":"7"})");
    EXPECT_EQ(parameter_as_read("count", "7"), R"({"count":7})");
    EXPECT_EQ(parameter_as_read("count", ""), "count: expected a number from 0 to 9");
    EXPECT_EQ(parameter_as_read("wait_ms", "1.5s"), R"({"wait_ms":1500})");
    EXPECT_EQ(parameter_as_read("all", ""), R"({"all":true})");
    EXPECT_EQ(parameter_as_read("all", "false"), "{}");
    EXPECT_EQ(parameter_as_read("all", "maybe"), "all: true or false");
    EXPECT_EQ(parameter_as_read("hint", "x"), "{}");
    EXPECT_EQ(parameter_as_read("new", "1"), "{}");
}

TEST(Queries, AreWrittenWithoutUnsetFields) {
    SampleQuery query{.name = "a b", .all = true, .force = true, .limit = 0};
    const std::vector<std::pair<std::string, std::string>> expected{
        {"name", "a b"}, {"all", "true"}, {"force", "1"}, {"limit", "0"}};
    EXPECT_EQ(write_query(table_of(query)), expected);
}

TEST(Schemas, HaveTheTypesAndMarksOfTheRows) {
    SampleRequest request;
    nlohmann::json named;
    const auto fields = schema_of(table_of(request), named).at("properties");
    EXPECT_EQ(fields.at("name").dump(), R"({"type":"string","x-owner":"job"})");
    EXPECT_EQ(fields.at("tags").dump(),
              R"({"items":{"type":"string","x-confidential":"whole"},"type":"array"})");
    EXPECT_EQ(fields.at("wait_ms").dump(), R"({"anyOf":[{"type":"number"},{"type":"string"}]})");
    EXPECT_EQ(fields.at("limit").dump(), R"({"type":"number"})");
    EXPECT_EQ(fields.at("weights").at("additionalProperties").dump(),
              R"({"nullable":true,"type":"number"})");
    EXPECT_FALSE(fields.contains("hint"));
    EXPECT_TRUE(named.empty());
}

TEST(Schemas, ReferToNamedStructs) {
    RemovedAccessToken response;
    nlohmann::json named;
    const auto parts = schema_of(table_of(response), named).at("allOf");
    EXPECT_EQ(parts.at(0).dump(), R"({"$ref":"#/components/schemas/Written"})");
    EXPECT_EQ(parts.at(1).at("required").dump(), R"(["name"])");
    EXPECT_TRUE(named.at("Written").at("properties").contains("generation"));
}

TEST(Endpoints, PutANameIntoTheirPath) {
    EXPECT_EQ(kAddAccessToken.path_for("a/{b}"), "/v1/access/a/{b}");
    EXPECT_EQ(kListAccessTokens.path_for("a"), "/v1/access");
}

}  // namespace
}  // namespace shoal::api
