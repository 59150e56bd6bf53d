// The 39 files of awesome-compose: what becomes of each of their keys, and the table of that.
#include "node/base/random.h"
#include "node/compose/loader/keys.h"
#include "node/compose/loader/schema.h"
#include "node/compose/render.h"
#include "node/compose/yaml/yaml.h"
#include "tests/compose/files.h"
#include "tests/support/seeds.h"
#include "tests/support/source_tree.h"

#include <gmock/gmock.h>

#include <algorithm>
#include <cstdlib>
#include <set>
#include <sstream>

namespace shoal::compose {
namespace {

using ::testing::HasSubstr;

bool rewrites() {
    return std::getenv("SHOAL_REWRITE") != nullptr;
}

// Holds a text against a file of the tree, or writes it there.
void expect_file(const std::filesystem::path& path, const std::string& text) {
    if (rewrites()) {
        std::ofstream{path, std::ios::binary} << text;
        return;
    }
    EXPECT_TRUE(read_whole(path) == text)
        << path << " differs; run 'SHOAL_REWRITE=1 ./dev check compose', and review 'git diff'";
}

// Leaves out the newer fields that have their default, so that a new field changes no fixture.
Json without_newer_defaults(Json spec) {
    const auto defaults =
        Json::parse(R"({"ttl_ms": 0, "schedule": [], "manual": "allowed", "batch": {},
                        "standby": {}, "backup": {},
                        "post_start": [], "pre_stop": [], "hooks": {}, "on_change": {},
                        "update": {}, "rollback": {}, "hold": {}, "secrets": []})");
    for (const auto& field : defaults.items()) {
        if (spec.at(field.key()) == field.value()) spec.erase(field.key());
    }
    return spec;
}

std::string verdict_on(const Fixture& fixture) {
    const auto project = load(source_of(fixture));
    if (!project) return lines_of(project.error());
    std::string out = "project " + project->name + "\n";
    for (const auto& finding : project->findings) {
        out += std::string{to_string(finding.treatment)} + ": " + to_string(finding.path) + ": " +
               std::string{finding.why} + "\n";
    }
    for (const auto& remark : project->remarks) {
        out += "remark: " + remark.what + "\n";
    }
    for (const auto& service : project->services) {
        for (const auto& problem : service.privileges) {
            out += "needs privilege: " + problem.what + "\n";
        }
        out += without_newer_defaults(job_of(*project, service, "")).dump(2) + "\n";
    }
    return out;
}

TEST(Fixtures, AreAllThere) {
    EXPECT_EQ(fixtures().size(), 39U);
}

TEST(Fixtures, BecomeWhatIsExpected) {
    for (const auto& fixture : fixtures()) {
        expect_file(fixtures_folder() / "expected" / (fixture.name + ".txt"), verdict_on(fixture));
    }
}

// Calls `see` with every path of a tree, items as "[]".
template <class See>
void walk(const Value& value, Path& path, const See& see) {
    see(path, value);
    for (const auto& member : value.members) {
        path.push_back(member.key);
        walk(member.value, path, see);
        path.pop_back();
    }
    for (const auto& item : value.items) {
        path.emplace_back(kItem);
        walk(item, path, see);
        path.pop_back();
    }
}

std::size_t rules_for(const Path& path) {
    const auto rules = key_rules();
    return static_cast<std::size_t>(
        std::count_if(rules.begin(), rules.end(),
                      [&](const KeyRule& rule) { return matches(rule.pattern, path); }));
}

TEST(Keys, EachPathOfEachFixtureHasExactlyOneRule) {
    for (const auto& fixture : fixtures()) {
        const auto root = parse_yaml(fixture.text);
        ASSERT_TRUE(root) << fixture.name;
        Path path;
        walk(*root, path, [&](const Path& at, const Value&) {
            EXPECT_EQ(rules_for(at), 1U) << fixture.name << ": " << to_string(at);
        });
    }
}

// "services.*.deploy.**" -> {"services", "any", "deploy"}
Path example_of(std::string_view pattern) {
    Path out;
    while (!pattern.empty()) {
        const auto dot = pattern.find('.');
        const auto part = pattern.substr(0, dot);
        if (part == "*") {
            out.emplace_back("any");
        } else if (part != "**") {
            out.emplace_back(part);
        }
        pattern = dot == std::string_view::npos ? std::string_view{} : pattern.substr(dot + 1);
    }
    return out;
}

TEST(Keys, NoTwoRulesClaimOnePlace) {
    for (const auto& rule : key_rules()) {
        EXPECT_EQ(rules_for(example_of(rule.pattern)), 1U) << rule.pattern;
        auto below = example_of(rule.pattern);
        below.emplace_back("below");
        EXPECT_LE(rules_for(below), 1U) << rule.pattern;
        EXPECT_NE(rule.why.empty(), rule.treatment != Treatment::Honoured) << rule.pattern;
    }
}

TEST(Keys, NoneOfTheSpecificationIsForgotten) {
    const auto schema = Json::parse(schema_text());
    const auto all_known = [](const Json& properties, Path path) {
        for (const auto& property : properties.items()) {
            path.push_back(property.key());
            EXPECT_NE(find_rule(path), nullptr) << to_string(path);
            path.pop_back();
        }
    };
    const auto& definitions = schema["definitions"];
    all_known(schema["properties"], {});
    all_known(definitions["service"]["properties"], {"services", "web"});
    all_known(definitions["network"]["properties"], {"networks", "any"});
    all_known(definitions["volume"]["properties"], {"volumes", "any"});
    all_known(definitions["config"]["properties"], {"configs", "any"});
    all_known(definitions["secret"]["properties"], {"secrets", "any"});
    const auto& deploy = definitions["deployment"]["properties"];
    all_known(deploy, {"services", "web", "deploy"});
    for (const auto* part : {"placement", "resources", "restart_policy"}) {
        all_known(deploy[part]["properties"], {"services", "web", "deploy", part});
    }
    for (const auto* part : {"limits", "reservations"}) {
        all_known(deploy["resources"]["properties"][part]["properties"],
                  {"services", "web", "deploy", "resources", part});
    }
    for (const auto& form : definitions["service"]["properties"]["ports"]["items"]["oneOf"]) {
        if (form.contains("properties")) {
            all_known(form["properties"], {"services", "web", "ports", "[]"});
        }
    }
    for (const auto& form : definitions["service"]["properties"]["volumes"]["items"]["oneOf"]) {
        if (!form.contains("properties")) continue;
        all_known(form["properties"], {"services", "web", "volumes", "[]"});
        for (const auto* part : {"bind", "volume", "tmpfs"}) {
            all_known(form["properties"][part]["properties"],
                      {"services", "web", "volumes", "[]", part});
        }
    }
}

// Maps whose keys are the author's to choose, with values of any kind.
bool takes_any_key(const Path& path) {
    return !path.empty() && (path.back() == "environment" || path.back() == "labels" ||
                             path.back() == "args" || path.back() == "driver_opts");
}

std::string with_line(const std::string& text, int before, const std::string& added) {
    std::istringstream in{text};
    std::string out;
    std::string line;
    for (int number = 1; std::getline(in, line); ++number) {
        if (number == before) out += added + "\n";
        out += line + "\n";
    }
    return out;
}

TEST(Keys, AnUnknownOneAnywhereIsAnErrorWithItsPlace) {
    for (const auto seed : tests::seeds(1)) {
        SCOPED_TRACE(tests::replay(seed));
        Random random{seed};
        std::size_t planted = 0;
        for (const auto& fixture : fixtures()) {
            const auto root = parse_yaml(fixture.text);
            ASSERT_TRUE(root);
            Path path;
            walk(*root, path, [&](const Path& at, const Value& map) {
                if (map.members.empty() || takes_any_key(at)) return;
                const auto mark = map.members.front().mark;
                // In a list it follows a dash, where another line does not fit so simply.
                if (!at.empty() && at.back() == kItem) return;
                const auto key = "k" + std::to_string(random.below(1'000'000'000));
                auto other = fixture;
                other.text = with_line(
                    fixture.text, mark.line,
                    std::string(static_cast<std::size_t>(mark.column - 1), ' ') + key + ": 1");
                const auto project = load(source_of(other));
                ASSERT_FALSE(project) << fixture.name << ": " << to_string(at) << " took " << key;
                const auto& problems = project.error();
                EXPECT_TRUE(std::any_of(problems.begin(), problems.end(),
                                        [&](const Problem& problem) {
                                            return problem.mark.line == mark.line &&
                                                   problem.mark.column >= mark.column;
                                        }))
                    << fixture.name << ": " << to_string(at) << "\n"
                    << lines_of(problems);
                ++planted;
            });
        }
        EXPECT_GT(planted, 200U);
    }
}

TEST(Fixtures, ResolvedAreReadAsThemselves) {
    for (const auto& fixture : fixtures()) {
        const auto project = loaded(source_of(fixture));
        const auto first = resolved(project);
        const auto again = loaded(source_of(Fixture{fixture.name, first.dump(1)}));
        EXPECT_EQ(resolved(again).dump(1), first.dump(1)) << fixture.name;
        ASSERT_EQ(again.services.size(), project.services.size());
        for (std::size_t i = 0; i < project.services.size(); ++i) {
            EXPECT_EQ(job_of(again, again.services[i], ""),
                      job_of(project, project.services[i], ""));
        }
    }
}

// The tables of docs/reference/compose.md.

std::string cell(const std::set<std::string>& words) {
    std::string out;
    for (const auto& word : words) {
        out += (out.empty() ? "" : " ") + ("`" + word + "`");
    }
    return out.empty() ? "-" : out;
}

// "services.web.deploy.resources" -> "deploy.resources", so that several services are one word.
std::string short_name(const Finding& finding) {
    Path path = finding.path;
    if (path.size() > 2 && path[0] == "services") path.erase(path.begin(), path.begin() + 2);
    return to_string(path);
}

// Names that share a table row because their other cells are equal, in order of first appearance.
struct Group {
    std::string cells;
    std::string names;
};

void add_name(std::vector<Group>& groups, const std::string& cells, const std::string& name) {
    const auto found = std::ranges::find(groups, cells, &Group::cells);
    if (found == groups.end()) {
        groups.push_back({cells, name});
    } else {
        found->names += ", " + name;
    }
}

std::string rows_of(const std::vector<Group>& groups) {
    std::string out;
    for (const auto& group : groups) {
        out += "| " + group.names + " | " + group.cells + " |\n";
    }
    return out;
}

std::string table_of_files() {
    std::vector<Group> groups;
    for (const auto& fixture : fixtures()) {
        const auto project = load(source_of(fixture));
        std::set<std::string> refused;
        std::set<std::string> ignored;
        bool privileged = false;
        if (project) {
            for (const auto& service : project->services) {
                privileged = privileged || !service.privileges.empty();
            }
            for (const auto& finding : project->findings) {
                const auto name = short_name(finding);
                (is_refused(finding) ? refused : ignored).insert(name);
            }
        }
        const std::string verdict = !project           ? "error"
                                    : !refused.empty() ? "refuses"
                                    : privileged       ? "runs with privileges"
                                                       : "runs";
        add_name(groups, verdict + " | " + cell(refused) + " | " + cell(ignored), fixture.name);
    }
    return "| files | `up` | unsupported | ignored |\n| --- | --- | --- | --- |\n" +
           rows_of(groups);
}

std::string key_of(const KeyRule& rule) {
    std::string key{rule.pattern};
    if (key.ends_with(".**")) key.resize(key.size() - 3);
    return key;
}

std::string table_of_supported_keys() {
    std::vector<Group> groups;
    for (const auto& rule : key_rules()) {
        if (rule.pattern.empty() || rule.treatment != Treatment::Honoured) continue;
        const auto key = key_of(rule);
        const auto dot = key.rfind('.');
        const auto name = key.substr(dot + 1);
        if (name == "*" || name == kItem) continue;
        add_name(groups, dot == std::string::npos ? "top level" : "`" + key.substr(0, dot) + "`",
                 "`" + name + "`");
    }
    std::string out = "| parent | supported keys |\n| --- | --- |\n";
    for (const auto& group : groups) {
        out += "| " + group.cells + " | " + group.names + " |\n";
    }
    return out;
}

std::string table_of_other_keys() {
    std::vector<Group> groups;
    for (const auto& rule : key_rules()) {
        if (rule.pattern.empty() || rule.treatment == Treatment::Honoured) continue;
        std::string why{rule.why};
        if (!rule.as_is.empty()) {
            std::istringstream values{std::string{rule.as_is}};
            std::string shown;
            for (std::string value; std::getline(values, value, '|');) {
                shown += (shown.empty() ? "`" : ", `") + value + "`";
            }
            why += "; supported as " + shown;
        }
        if (!rule.harmless_as.empty())
            why += "; ignored without a warning as `" + std::string{rule.harmless_as} + "`";
        add_name(groups, std::string{to_string(rule.treatment)} + " | " + why,
                 "`" + key_of(rule) + "`");
    }
    return "| keys | status | notes |\n| --- | --- | --- |\n" + rows_of(groups);
}

void replace_between(std::string& text, const std::string& name, const std::string& table) {
    const auto begin = "<!-- begin " + name + " -->\n";
    const auto end = "<!-- end " + name + " -->";
    const auto first = text.find(begin);
    const auto last = text.find(end);
    ASSERT_NE(first, std::string::npos) << begin;
    ASSERT_NE(last, std::string::npos) << end;
    text.replace(first + begin.size(), last - first - begin.size(), table);
}

TEST(Document, HasTheTablesOfThisCode) {
    const auto path = shoal::tests::source_tree() / "docs/reference/compose.md";
    auto text = read_whole(path);
    replace_between(text, "files", table_of_files());
    replace_between(text, "keys", table_of_other_keys());
    replace_between(text, "supported", table_of_supported_keys());
    expect_file(path, text);
}

}  // namespace
}  // namespace shoal::compose
