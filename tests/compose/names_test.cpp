// What services are called by one another, and who reaches whom.
#include "node/compose/names.h"

#include "node/api/job_json.h"
#include "node/compose/render.h"
#include "tests/compose/files.h"

#include <gmock/gmock.h>

namespace shoal::compose {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Pair;

std::string name_complaint(const std::string& keys) {
    return complaints("services:\n  web:\n    image: web\n" + keys);
}

// "web: why" for each service that is refused something.
std::string refused(const std::string& services) {
    std::string out;
    for (const auto& finding : loaded("services:\n" + services).findings) {
        if (is_refused(finding))
            out += to_string(finding.path) + ": " + std::string{finding.why} + "\n";
    }
    return out;
}

TEST(Expose, HasPortsOfTheContainerAlone) {
    const auto json = api::to_json(service("    expose: [80, '53/udp', '8000-8002']\n").job,
                                   [](const auto&...) {});
    EXPECT_EQ(json.at("expose"), (Json{"80", "53/udp", "8000-8002"}));
    for (const auto* bad : {"'80:80'", "'1.2.3.4::80'", "0", "'80/sctp'", "x"}) {
        EXPECT_THAT(name_complaint(std::string{"    expose: ["} + bad + "]\n"),
                    HasSubstr("expose: "))
            << bad;
    }
}

TEST(Aliases, AreAllNamesBesideTheJobs) {
    EXPECT_THAT(service("    container_name: front\n    hostname: www\n").job.naming.aliases,
                ElementsAre("front", "www"));
    EXPECT_THAT(service("    container_name: web\n").job.naming.aliases, IsEmpty());
    const auto project = loaded("services:\n  Web.App:\n    image: a\n");
    EXPECT_THAT(project.services[0].job.naming.aliases, ElementsAre("Web.App"));
    const auto networked = loaded(
        "services:\n  web:\n    image: a\n    networks: {n: {aliases: [x, y]}, m: {aliases: [y]}}\n"
        "networks: {n: , m: }\n");
    EXPECT_THAT(networked.services[0].job.naming.aliases, ElementsAre("x", "y"));
    EXPECT_THAT(name_complaint("    container_name: 'a b'\n"),
                HasSubstr("f:4:21: container_name: "));
}

TEST(Links, AreNamesForSiblings) {
    const auto project = loaded(
        "services:\n  web:\n    image: a\n    links: [db, 'db:database']\n  db:\n    image: b\n");
    EXPECT_THAT(project.services[0].job.naming.links, ElementsAre(Pair("database", "shop/db")));
    EXPECT_THAT(name_complaint("    links: [nobody]\n"),
                HasSubstr("'nobody' is not defined; declare it under the top-level 'services'"));
    EXPECT_THAT(name_complaint("    links: ['web:a b']\n"), HasSubstr("SERVICE or SERVICE:NAME"));
}

TEST(Names, AreSaidInTheJob) {
    const auto project = loaded(
        "services:\n  web:\n    image: a\n    expose: [80]\n    container_name: front\n"
        "    links: ['db:database']\n  db:\n    image: b\n");
    const auto job = job_of(project, project.services[0], "");
    EXPECT_EQ(job["expose"], Json::array({"80"}));
    EXPECT_EQ(job["aliases"], Json::array({"front"}));
    EXPECT_EQ(job["links"], (Json{{"database", "shop/db"}}));
}

TEST(Networks, ThatAllShareAreHonoured) {
    EXPECT_EQ(refused("  a:\n    image: a\n    networks: [n]\n"
                      "  b:\n    image: b\n    networks: {n: }\nnetworks: {n: }\n"),
              "");
    EXPECT_EQ(refused("  a:\n    image: a\n    networks: [n, m]\n"
                      "  b:\n    image: b\n    networks: [m]\nnetworks: {n: , m: }\n"),
              "");
    EXPECT_EQ(refused("  a:\n    image: a\n    networks: [default]\n  b:\n    image: b\n"), "");
}

// "a: shop_n isolated; " for each service.
std::string joined(const std::string& services, const std::string& networks = "n: , m: ") {
    const auto text = "  {" + services + "}\nnetworks: {" + networks + "}\n";
    EXPECT_EQ(refused(text), "");
    std::string out;
    for (const auto& one : loaded("services:\n" + text).services) {
        out += one.name + ":";
        for (const auto& network : one.job.naming.networks) {
            out += " " + network;
        }
        out += one.job.naming.isolated ? " isolated" : "";
        out += one.job.naming.internal ? " internal; " : "; ";
    }
    return out;
}

TEST(Networks, KeepServicesApart) {
    const std::string a = "a: {image: a, networks: [n]}, ";
    EXPECT_EQ(joined(a + "b: {image: b, networks: [n, m]}, c: {image: c, networks: [m]}"),
              "a: shop_n isolated; b: shop_m shop_n isolated; c: shop_m isolated; ");
    EXPECT_EQ(joined(a + "b: {image: b, networks: [n, default]}, c: {image: c}"),
              "a: shop_n isolated; b: shop_n; c:; ");
    EXPECT_EQ(joined(a + "b: {image: b}", "n: {name: proxy}"), "a: proxy isolated; b:; ");
}

TEST(Networks, ThatKeepNobodyApartAreTheProject) {
    const std::string a = "a: {image: a, networks: {n: {ipv4_address: 10.5.0.2}}}, ";
    EXPECT_EQ(joined(a + "b: {image: b, networks: [n, m]}"), "a:; b:; ");
    EXPECT_EQ(joined(a + "b: {image: b, profiles: [x]}"), "a:; ");
    EXPECT_EQ(joined(a + "b: {image: b, network_mode: host}"), "a:; b:; ");
}

TEST(Networks, HaveNoWayOutIfAllAreInternal) {
    EXPECT_EQ(joined("a: {image: a, networks: [n]}, b: {image: b, networks: [n, m]}",
                     "n: {internal: true}, m: "),
              "a: internal; b:; ");
    EXPECT_EQ(joined("a: {image: a}", "default: {internal: true}"), "a: internal; ");
    EXPECT_THAT(name_complaint("networks: {n: {internal: maybe}}\n"), HasSubstr("true or false"));
}

TEST(Publish, IsSaidByAPortOrForTheService) {
    const auto where = [](const char* keys) { return service(keys).job.container.publish; };
    EXPECT_EQ(where("    ports: [{target: 80, mode: ingress}]\n"), job::Publish::Usual);
    EXPECT_EQ(where("    ports: [81, {target: 80, mode: host}]\n"), job::Publish::Host);
    EXPECT_EQ(where("    x-shoal: {publish: all}\n"), job::Publish::All);
    const auto project = loaded("services: {a: {image: a, ports: [{target: 80, mode: host}]}}\n");
    EXPECT_EQ(resolved(project)["services"]["a"]["ports"][0]["mode"], "host");
}

TEST(Networks, ThatOtherProjectsNameAreTheJobs) {
    const auto networks = [](const std::string& keys, const std::string& declared) {
        const auto project =
            loaded("services:\n  a:\n    image: a\n" + keys + "networks: {" + declared + "}\n");
        EXPECT_TRUE(project.findings.empty());
        return project.services[0].job.naming.networks;
    };
    const std::string in_n = "    networks: [n]\n";
    EXPECT_THAT(networks(in_n, "n: {external: true}"), ElementsAre("n"));
    EXPECT_THAT(networks(in_n, "n: {external: {name: proxy}}"), ElementsAre("proxy"));
    EXPECT_THAT(networks(in_n, "n: {name: proxy}"), ElementsAre("proxy"));
    EXPECT_THAT(networks(in_n, "n: "), IsEmpty()) << "nobody else can name it";
    EXPECT_THAT(networks("", "default: {external: true, name: proxy}"), ElementsAre("proxy"));
}

TEST(Networks, MayGiveOneAliasToSeveralServices) {
    const auto project = loaded(
        "services:\n  a: {image: a, networks: {n: {aliases: [x]}}}\n"
        "  b: {image: b, networks: {n: {aliases: [x]}}}\nnetworks: {n: }\n");
    EXPECT_THAT(project.findings, IsEmpty());
    for (const auto& one : project.services) {
        EXPECT_THAT(one.job.naming.aliases, ElementsAre("x"));
    }
}

TEST(Links, OrderServicesAsDependsOnDoes) {
    const auto with_key = [](const std::string& key) {
        return loaded("services: {web: {image: a, " + key + ": [db]}, db: {image: b}}");
    };
    const auto linked = with_key("links");
    const auto ordered = with_key("depends_on");
    EXPECT_EQ(job_of(linked, linked.services.at(0), ""),
              job_of(ordered, ordered.services.at(0), ""));
    EXPECT_TRUE(resolved(linked)["services"]["web"]["depends_on"].contains("db"));
    EXPECT_EQ(complaints("services: {web: {image: a, links: [db]}, db: {image: b, profiles: [x]}}"),
              "none");
}

}  // namespace
}  // namespace shoal::compose
