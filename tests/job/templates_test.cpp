// Swarm's templates: what a replica gets, and which jobs are valid.
#include "node/job/templates.h"

#include "node/job/words.h"

#include <gmock/gmock.h>

#include <set>
#include <string>
#include <utility>
#include <vector>

namespace shoal::job {
namespace {

using ::testing::HasSubstr;
using ::testing::MatchesRegex;

ReplicaIdentity second_replica() {
    return {.job = "shop/db",
            .index = 1,
            .epoch = 7,
            .node_id = std::string(32, 'a'),
            .node_name = "n1",
            .architecture = "x86_64"};
}

Spec templated(const std::string& value, const std::string& hostname = {}) {
    return {.name = "shop/db",
            .container = {.image = "db",
                          .environment = {{"V", value}},
                          .labels = {{"a.b", "{{.Task.Slot}}"}, {"tier", "back end"}},
                          .process = {.hostname = hostname},
                          .templates = true}};
}

std::string filled_value(const std::string& text,
                         const ReplicaIdentity& replica = second_replica()) {
    auto container = templated(text).container;
    fill_in_templates(container, replica);
    return container.environment.at("V");
}

std::string filled_hostname(const std::string& text, const ReplicaIdentity& replica) {
    auto container = templated("", text).container;
    fill_in_templates(container, replica);
    return container.process.hostname;
}

TEST(Templates, GiveAReplicaItsOwnNamesAndAddresses) {
    auto replica = second_replica();
    replica.node_address = "10.0.0.1";
    replica.default_hostname = "shop-db-1";
    EXPECT_EQ(filled_value("{{.Replica.Hostname}}"
                           " {{.Replica.NodeName}} {{.Replica.NodeAddress}}",
                           replica),
              "shop-db-1 n1 10.0.0.1");
    EXPECT_EQ(filled_value("{{.Replica.ID}}"), filled_value("{{.Task.ID}}"));
    auto spec = templated("{{.Replica.Hostname}}@{{.Replica.Address}}", "db-{{.Replica.Index}}");
    EXPECT_EQ(templated_slot_name(spec, 0), "db-0");
    auto& container = spec.container;
    container.entrypoint = {"{{.Replica.Index}}{{.Task.Slot}}"};
    container.command = {"--bind={{.Replica.Address}}"};
    fill_in_templates(container, replica);
    fill_in_address(container, "10.1.0.2");
    EXPECT_EQ(container.environment.at("V"), "db-1@10.1.0.2");
    EXPECT_EQ(container.entrypoint.at(0), "1{{.Task.Slot}}");
    EXPECT_EQ(container.command.at(0), "--bind=10.1.0.2");
    EXPECT_FALSE(validate(templated("", "{{.Replica.Address}}")));
}

TEST(Templates, AreFilledIn) {
    for (const auto& [text, value] : std::vector<std::pair<std::string, std::string>>{
             {"{{.Task.Slot}}", "2"},
             {"a{{ .Task.Slot }}b{{\t.Node.Hostname}}", "a2bn1"},
             {"{{.Service.Name}}", "shop_db"},
             {"{{.Node.ID}}", std::string(32, 'a')},
             {"{{.Node.Platform.OS}}/{{.Node.Platform.Architecture}}", "linux/x86_64"},
             {"{{.Service.Labels.tier}}", "back end"},
             {R"({{index .Service.Labels "a.b"}})", "{{.Task.Slot}}"},
             {R"({{ index .Service.Labels "com.docker.stack.namespace" }})", "shop"},
             {R"({{index .Service.Labels "none"}})", ""},
             {R"({"a":{"b":{{.Task.Slot}}}})", R"({"a":{"b":2}})"},
             {"{{ x }} {{{.Task.Slot}}} {{", "{{ x }} {2} {{"}}) {
        EXPECT_EQ(filled_value(text), value) << text;
    }
}

TEST(Templates, LeaveOtherBraces) {
    for (const std::string text :
         {"{{ .Value }}", "{{}}", "}}{{", "{{.Task.Slot", "{.Task.Slot}}", "{{.Task.Slots}}",
          "{{.Service.Labels}}", "{{.Task.Slot | printf}}", R"({{index .Service.Labels "}})"}) {
        EXPECT_EQ(filled_value(text), text);
        EXPECT_FALSE(has_fields(text)) << text;
    }
}

TEST(Templates, StayInAJobThatDoesNotAskForThem) {
    auto container = templated("{{.Task.Slot}}").container;
    container.templates = false;
    fill_in_templates(container, second_replica());
    EXPECT_EQ(container.environment.at("V"), "{{.Task.Slot}}");
}

TEST(Templates, GiveEachTaskItsOwnIdAndAServiceOne) {
    std::vector replicas(4, second_replica());
    replicas[1].index = 2;
    replicas[2].epoch = 8;
    replicas[3].node_id = "b";
    std::set<std::string> tasks;
    std::set<std::string> services;
    for (const auto& replica : replicas) {
        tasks.insert(filled_value("{{.Task.ID}}", replica));
        services.insert(filled_value("{{.Service.ID}}", replica));
    }
    EXPECT_EQ(tasks.size(), 4U);
    EXPECT_EQ(services.size(), 1U);
    EXPECT_EQ(filled_value("{{.Task.Name}}"), "shop_db.2." + filled_value("{{.Task.ID}}"));
    replicas[3].global = true;
    EXPECT_EQ(filled_value("{{.Task.Slot}}", replicas[3]), "b");
}

TEST(Templates, MakeValidAndDistinctHostNames) {
    auto replica = second_replica();
    EXPECT_EQ(filled_hostname("db-{{.Task.Slot}}.{{.Node.Hostname}}", replica), "db-2.n1");
    EXPECT_THAT(filled_hostname("{{.Service.Labels.tier}}", replica),
                MatchesRegex("back-end-[0-9a-f]{8}"));
    std::set<std::string> names;
    for (const auto& name : {std::string(70, 'n'), std::string(71, 'n'), std::string{"-\n.."}}) {
        replica.node_name = name;
        const auto hostname = filled_hostname("{{.Node.Hostname}}", replica);
        EXPECT_TRUE(is_host_name(hostname)) << hostname;
        names.insert(hostname);
    }
    EXPECT_EQ(names.size(), 3U);
}

TEST(Templates, NameASlotIfNoNodeIsNeededForThat) {
    EXPECT_EQ(templated_slot_name(templated("", "{{.Service.Name}}-{{.Task.Slot}}"), 0),
              "shop_db-1");
    for (const auto* text : {"db", "{{.Service.Name}}", "{{.Task.Slot}}-{{.Node.Hostname}}"}) {
        EXPECT_EQ(templated_slot_name(templated("", text), 0), "") << text;
    }
}

TEST(Templates, AreValidated) {
    auto spec = templated("", "db-{{.Task.Slot}}");
    EXPECT_TRUE(validate(spec));
    spec.container.templates = false;
    EXPECT_THAT(validate(spec).error().detail, HasSubstr("--templates"));
    for (const auto* text : {"db {{.Task.Slot}}", "{{.Task.Other}}"}) {
        EXPECT_THAT(validate(templated("", text)).error().detail, HasSubstr("process.hostname"));
    }
    spec = templated("{{.Service.Labels.big}}{{.Service.Labels.big}}");
    spec.container.labels["big"] = std::string(40'000, 'x');
    EXPECT_THAT(validate(spec).error().detail, HasSubstr("once its templates are filled in"));
}

}  // namespace
}  // namespace shoal::job
