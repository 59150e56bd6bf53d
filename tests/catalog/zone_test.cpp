// What names mean in DNS.
#include "node/catalog/zone_index.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace shoal::catalog {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::IsEmpty;
using testing::Key;
using testing::Not;

Instance replica(const std::string& slot, const std::string& address, std::uint16_t at) {
    return {.slot = slot,
            .address = address,
            .doors = {{{80, job::Protocol::Tcp}, at, true}},
            .answers = true};
}

// Where both parts have a name, the nodes keep it.
Zone zone_of(const std::vector<Service>& services) {
    const ZoneOptions options{
        .nodes = {{"n1", "192.0.2.1"}, {"n2", "2001:db8::1"}},
        .plain_name = [](const Service& service) { return "plain-" + service.name; }};
    auto out = zone_of_nodes(options);
    out.merge(zone_of_services(options, services));
    return out;
}

TEST(Zone, HasServicesReplicasAndPorts) {
    const Service web{
        .name = "shop/web",
        .instances = {replica("0", "192.0.2.1", 8080), replica("1", "192.0.2.2", 8081)}};
    const auto zone = zone_of({web});
    EXPECT_THAT(zone.at("web.shop.shoal.internal").addresses,
                ElementsAre("192.0.2.1", "192.0.2.2"));
    EXPECT_THAT(zone.at("1.web.shop.shoal.internal").addresses, ElementsAre("192.0.2.2"));
    const PlaceRecord first{8080, 1, "0.web.shop.shoal.internal", 80};
    const PlaceRecord second{8081, 1, "1.web.shop.shoal.internal", 80};
    for (const auto* name : {"_80._tcp", "_http._tcp"}) {
        EXPECT_THAT(zone.at(std::string{name} + ".web.shop.shoal.internal").places,
                    ElementsAre(first, second));
    }
    EXPECT_THAT(zone.at("web.shop.shoal.internal").places, ElementsAre(first, second));
    EXPECT_THAT(zone.at("1.web.shop.shoal.internal").places, ElementsAre(second));
}

// Musl takes "no such name" for a name that has others below it as final.
TEST(Zone, HasTheNamesAboveOthers) {
    const auto zone = zone_of({{.name = "shop/web", .instances = {replica("0", "192.0.2.1", 80)}}});
    for (const auto* name : {"shop.shoal.internal", "shoal.internal",
                             "_tcp.web.shop.shoal.internal", "node.shoal.internal"}) {
        ASSERT_THAT(zone, Contains(Key(name)));
        EXPECT_THAT(zone.at(name).addresses, IsEmpty()) << name;
    }
    EXPECT_THAT(zone, Not(Contains(Key("internal"))));
}

TEST(Zone, LeavesOutWhoDoesNotAnswer) {
    auto ill = replica("0", "192.0.2.1", 80);
    ill.answers = false;
    const auto zone = zone_of({{.name = "web", .instances = {ill}}});
    EXPECT_THAT(zone.at("web.shoal.internal").addresses, IsEmpty()) << "the service is there";
    EXPECT_THAT(zone, Not(Contains(Key("0.web.shoal.internal"))));
}

TEST(Zone, NamesInstancesWhoseIdIsTooLongForAName) {
    const auto zone = zone_of(
        {{.name = "web", .instances = {replica(std::string(64, 'x') + ":8080", "192.0.2.1", 80)}},
         {.name = std::string(64, 'y'), .instances = {replica("0", "192.0.2.1", 80)}}});
    EXPECT_THAT(zone.at("i1.web.shoal.internal").addresses, ElementsAre("192.0.2.1"));
    EXPECT_EQ(zone.at("web.shoal.internal").places.at(0).host, "i1.web.shoal.internal");
    for (const auto& [name, records] : zone) {
        EXPECT_FALSE(name.starts_with("yy")) << name;
    }
}

TEST(Zone, HasNodesAndTheWayBack) {
    const auto zone = zone_of({});
    EXPECT_THAT(zone.at("n1.node.shoal.internal").addresses, ElementsAre("192.0.2.1"));
    EXPECT_EQ(zone.at("1.2.0.192.in-addr.arpa").name, "n1.node.shoal.internal");
}

TEST(Zone, LeadsBackToAServiceFromAnAddressOfItsOwn) {
    const auto zone =
        zone_of({{.name = "web",
                  .registered = true,
                  .instances = {replica("a", "192.0.2.1", 80), replica("b", "192.0.2.9", 80)}}});
    EXPECT_EQ(zone.at("9.2.0.192.in-addr.arpa").name, "web.shoal.internal");
    EXPECT_EQ(zone.at("1.2.0.192.in-addr.arpa").name, "n1.node.shoal.internal");
}

TEST(Zone, HasInstancesThatNameAHost) {
    const auto zone = zone_of({{.name = "web",
                                .instances = {replica("a", "App.example", 80),
                                              replica("b", "n1", 81), replica("c", "short", 82)}}});
    const auto& web = zone.at("web.shoal.internal");
    EXPECT_THAT(web.hosts, ElementsAre("app.example", "short"));
    EXPECT_THAT(web.addresses, ElementsAre("192.0.2.1")) << "n1 is a node";
    EXPECT_THAT(zone.at("a.web.shoal.internal").hosts, ElementsAre("app.example"));
    EXPECT_THAT(web.places, ElementsAre(PlaceRecord{80, 1, "app.example", 80},
                                        PlaceRecord{81, 1, "b.web.shoal.internal", 80},
                                        PlaceRecord{82, 1, "c.web.shoal.internal", 80}));
}

TEST(Zone, TellsInstancesWithOneIdApart) {
    const auto zone = zone_of(
        {{.name = "web",
          .instances = {replica("web:80", "192.0.2.1", 80), replica("web:80", "192.0.2.2", 80)}}});
    EXPECT_THAT(zone.at("web-80.web.shoal.internal").addresses, ElementsAre("192.0.2.1"));
    EXPECT_THAT(zone.at("i2.web.shoal.internal").addresses, ElementsAre("192.0.2.2"));
}

TEST(Zone, HasTheNamesOfConsul) {
    const auto zone = zone_of({{.name = "web", .instances = {replica("0", "192.0.2.1", 80)}}});
    EXPECT_THAT(zone.at("plain-web.service.consul").addresses, ElementsAre("192.0.2.1"));
}

TEST(Zone, HasTheTagsAndNodesOfConsul) {
    auto tagged = replica("a", "192.0.2.7", 80);
    tagged.tags = {"Primary", "b", "no name"};
    const auto zone = zone_of(
        {{.name = "pg", .registered = true, .instances = {tagged, replica("b", "192.0.2.8", 81)}},
         {.name = "web",
          .labels = {{"consul.tags", "v1,blue"}},
          .instances = {replica("0", "192.0.2.1", 80)}}});
    EXPECT_THAT(zone.at("primary.plain-pg.service.consul").addresses, ElementsAre("192.0.2.7"));
    EXPECT_EQ(zone.at("primary.plain-pg.service.consul").places.at(0).port, 80);
    EXPECT_THAT(zone.at("b.plain-pg.service.consul").addresses, ElementsAre("192.0.2.7"))
        << "a tag comes before an id";
    EXPECT_THAT(zone.at("i2.plain-pg.service.consul").addresses, ElementsAre("192.0.2.8"));
    EXPECT_THAT(zone.at("blue.plain-web.service.consul").addresses, ElementsAre("192.0.2.1"));
    EXPECT_THAT(zone.at("n1.node.consul").addresses, ElementsAre("192.0.2.1"));
    EXPECT_THAT(zone, Not(Contains(Key("no name.plain-pg.service.consul"))));
}

TEST(Zone, LeavesOutWhatIsNoDnsName) {
    const auto zone = zone_of({{.name = "my service", .instances = {replica("0", "192.0.2.1", 80)}},
                               {.name = "api", .instances = {replica("a@b#1", "192.0.2.1", 80)}}});
    EXPECT_THAT(zone, Not(Contains(Key("my service.shoal.internal"))));
    EXPECT_EQ(zone.at("api.shoal.internal").places.at(0).host, "i1.api.shoal.internal");
}

TEST(ConsulNames, HaveOneCanonicalSpelling) {
    const std::map<std::string, std::string> spellings{
        {"pg.service.dc1.consul", "pg.service.consul"},
        {"v1.pg.service.dc1.dc.consul", "v1.pg.service.consul"},
        {"n1.node.dc1.consul", "n1.node.consul"},
        {"_pg._tcp.service.consul", "pg.service.consul"},
        {"_pg._tcp.consul", "pg.service.consul"},
        {"_pg._v1.service.dc1.consul", "v1.pg.service.consul"},
        {"pg.service.dc2.consul", "pg.service.dc2.consul"},
        {"_pg._tcp.example.org", "_pg._tcp.example.org"}};
    for (const auto& [asked, canonical] : spellings) {
        EXPECT_EQ(canonical_consul_name(asked), canonical);
    }
}

TEST(ZoneIndex, HasANameAsLongAsAnyPartHasIt) {
    ZoneIndex index;
    index.replace("b", {{"shop", {}}, {"web", {.addresses = {"192.0.2.2"}, .name = "b"}}});
    index.replace("a", {{"shop", {}}, {"web", {.addresses = {"192.0.2.1"}, .name = "a"}}});
    EXPECT_EQ(*index.find("web"), (Records{.addresses = {"192.0.2.1", "192.0.2.2"}, .name = "a"}));
    index.replace("a", {{"db", {.addresses = {"192.0.2.3"}}}});
    EXPECT_THAT(index.find("web")->addresses, ElementsAre("192.0.2.2"));
    EXPECT_EQ(*index.find("shop"), Records{});
    index.replace("b", {});
    EXPECT_EQ(index.find("web"), nullptr);
    EXPECT_EQ(index.find("shop"), nullptr);
    EXPECT_THAT(index.find("db")->addresses, ElementsAre("192.0.2.3"));
}

TEST(ReverseName, IsOfAddressesAlone) {
    EXPECT_EQ(reverse_name("192.0.2.1"), "1.2.0.192.in-addr.arpa");
    EXPECT_EQ(reverse_name("2001:db8::567:89ab"),
              "b.a.9.8.7.6.5.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.8.b.d.0.1.0.0.2.ip6.arpa");
    EXPECT_EQ(reverse_name("::1").substr(0, 8), "1.0.0.0.");
    EXPECT_EQ(reverse_name("web"), "");
}

TEST(Zone, AJobsOwnRegistrationsDecideItsPorts) {
    auto registration = replica("b1", "192.0.2.9", 8080);
    registration.doors = {{{8080, job::Protocol::Tcp}, 8080, true}};
    registration.tags = {"v1"};
    const auto zone = zone_of({{.name = "web",
                                .instances = {replica("0", "192.0.2.1", 20'001)},
                                .self_registered = {registration}}});
    for (const auto* name : {"plain-web.service.consul", "v1.plain-web.service.consul"}) {
        EXPECT_THAT(zone.at(name).addresses, ElementsAre("192.0.2.9"));
        EXPECT_THAT(zone.at(name).places,
                    ElementsAre(PlaceRecord{8080, 1, "b1.plain-web.service.consul", 8080}));
    }
    EXPECT_THAT(zone.at("web.shoal.internal").places,
                ElementsAre(PlaceRecord{8080, 1, "b1.web.shoal.internal", 8080}));
    EXPECT_THAT(zone.at("b1.web.shoal.internal").addresses, ElementsAre("192.0.2.9"));
    EXPECT_THAT(zone.at("web.shoal.internal").addresses, ElementsAre("192.0.2.1"));
    EXPECT_EQ(zone.at("_80._tcp.web.shoal.internal").places.at(0).port, 20'001);
}

TEST(Zone, ClientsOfConsulGetThePortThatItsApiLists) {
    auto two_ports = replica("0", "192.0.2.1", 8080);
    two_ports.doors.insert(two_ports.doors.begin(), Door{{22, job::Protocol::Tcp}, 20'001, false});
    const auto zone = zone_of({{.name = "web", .instances = {two_ports}}});
    EXPECT_EQ(zone.at("plain-web.service.consul").places.at(0).port, 8080);
}

}  // namespace
}  // namespace shoal::catalog
