// Who is asked for an image: hosts.toml, certificates in Docker's way, and the folders they lie in.
#include "node/api/default_registry.h"
#include "node/images/registry/endpoints.h"
#include "node/images/registry/hosts_file.h"
#include "tests/support/folder.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

namespace shoal::host::registry {
namespace {

using ::testing::AllOf;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

constexpr auto kCertificate = "-----BEGIN CERTIFICATE-----\n";

std::vector<std::string> urls(const Result<std::vector<Endpoint>>& endpoints) {
    if (!endpoints) return {endpoints.error().detail};
    std::vector<std::string> out;
    for (const auto& endpoint : *endpoints) {
        out.push_back(endpoint.url() + (endpoint.registry ? "" : " mirror"));
    }
    return out;
}

TEST(HostsFile, IsReadInItsOwnOrderWithTheServerLast) {
    const auto read = parse_hosts(R"(
server = "https://registry.example"
[host."https://zebra.example"]
  capabilities = ["pull"]
  ca = "ca.pem"
  skip_verify = true
[host."https://ant.example/hub"]
  override_path = true
  ca = ["/a.pem", "b.pem"]
  client = [["me.cert", "me.key"], ["other.cert", ""]]
  dial_timeout = "3s"
[host."https://ant.example/hub".header]
  X-Key = ["one", "two"]
)",
                                  "/etc/hosts.d/hosts.toml");
    ASSERT_TRUE(read) << read.error().detail;
    EXPECT_THAT(urls(read),
                ElementsAre("https://zebra.example/v2 mirror", "https://ant.example/hub mirror",
                            "https://registry.example/v2"));
    const auto& zebra = read->at(0);
    EXPECT_TRUE(zebra.pulls);
    EXPECT_FALSE(zebra.resolves);
    EXPECT_TRUE(zebra.identity.anybody);
    EXPECT_THAT(zebra.identity.authorities, ElementsAre("/etc/hosts.d/ca.pem"));
    const auto& ant = read->at(1);
    EXPECT_TRUE(ant.resolves);
    EXPECT_THAT(ant.identity.authorities, ElementsAre("/a.pem", "/etc/hosts.d/b.pem"));
    EXPECT_EQ(ant.identity.certificate, "/etc/hosts.d/me.cert");
    EXPECT_EQ(ant.identity.key, "/etc/hosts.d/me.key");
    EXPECT_EQ(ant.connect_in, std::chrono::seconds{3});
    EXPECT_THAT(ant.headers, ElementsAre("X-Key: one", "X-Key: two"));
}

TEST(HostsFile, SaysInWhichLineWhatIsWrong) {
    const auto complaint = [](const std::string& text) {
        const auto read = parse_hosts(text, "hosts.toml");
        return read ? "read" : read.error().detail;
    };
    EXPECT_THAT(complaint("a = 1\nserver = \n"), HasSubstr("hosts.toml:2: "));
    EXPECT_THAT(complaint("\n[!host]"), AllOf(HasSubstr("hosts.toml:2: "), HasSubstr("saw '!'")));
    EXPECT_THAT(complaint("[[[a]]]"), HasSubstr("hosts.toml:1: "));
    EXPECT_THAT(complaint("[host] \xc3\xa9"), HasSubstr("hosts.toml:1: "));
    EXPECT_THAT(complaint("\n[host.\"ftp://a\"]"),
                AllOf(HasSubstr("hosts.toml:2: "), HasSubstr("ftp://a")));
    EXPECT_THAT(complaint("capabilities = ['pul']"),
                HasSubstr("unknown capability 'pul'; valid capabilities are pull, resolve"));
    EXPECT_THAT(complaint("ca = 5"), HasSubstr("'ca' must be a string or a list"));
    EXPECT_THAT(complaint("ca = [5]"), HasSubstr("'ca' contains a value that is not a string"));
    EXPECT_THAT(complaint("client = [['a']]"), HasSubstr("must have exactly two files"));
    EXPECT_THAT(complaint("dial_timeout = 'soon'"), HasSubstr("such as \"10s\""));
    EXPECT_THAT(complaint("[header]\n'a b' = 'c'"),
                HasSubstr("hosts.toml:2: 'a b' cannot be a header"));
    EXPECT_THAT(complaint("[header]\na = \"b\\r\\nc: d\""), HasSubstr("cannot be a header"));
    EXPECT_THAT(complaint("host = 5"), HasSubstr("'host' must consist of tables"));
    EXPECT_EQ(complaint("of_the_future = 5\nclient = []\ncapabilities = []"), "read");
}

class Folders : public ::testing::Test {
protected:
    void write(const std::string& name, const std::string& text) const {
        const auto path = folder_.path() / name;
        std::filesystem::create_directories(path.parent_path());
        std::ofstream{path} << text;
    }

    [[nodiscard]] Result<std::vector<Endpoint>> of(const std::string& host,
                                                   bool insecure = false) const {
        return endpoints_of(host, folder_.path().string(), insecure,
                            (folder_.path() / "docker").string());
    }

    tests::Folder folder_;
};

TEST_F(Folders, AreNotNeeded) {
    EXPECT_THAT(urls(of("registry.example:5000")), ElementsAre("https://registry.example:5000/v2"));
    EXPECT_THAT(urls(of(std::string{api::kDefaultRegistry})),
                ElementsAre("https://" + std::string{api::kDefaultRegistryServer} + "/v2"));
}

TEST_F(Folders, OfDockerGiveCertificatesWhereContainerdHasNone) {
    const auto authorities = [&](const std::string& host) {
        return of(host).value().back().identity.authorities;
    };
    write("docker/a.example:5000/ca.crt", kCertificate);
    EXPECT_THAT(authorities("a.example:5000"), ElementsAre(HasSubstr("docker/a.example:5000/")));
    EXPECT_THAT(authorities("b.example:5000"), ElementsAre());
    write("_default/hosts.toml", "[host.'https://all.example']");
    EXPECT_THAT(authorities("a.example:5000"), ElementsAre(HasSubstr("docker/a.example:5000/")));
    write("a.example:5000/own.crt", kCertificate);
    EXPECT_THAT(authorities("a.example:5000"), ElementsAre(HasSubstr("own.crt")));
}

TEST_F(Folders, AreNamedAfterTheHostOrForAllOthers) {
    write("_default/hosts.toml", "[host.'https://all.example']");
    write("a.example:5000/hosts.toml", "[host.'https://colon.example']");
    write("b.example:5000/hosts.toml", "[host.'https://colon.example']");
    write("b.example_5000_/hosts.toml", "[host.'https://lines.example']");
    EXPECT_THAT(urls(of("a.example:5000")),
                ElementsAre("https://colon.example/v2 mirror", "https://a.example:5000/v2"));
    EXPECT_THAT(urls(of("b.example:5000")),
                ElementsAre("https://lines.example/v2 mirror", "https://b.example:5000/v2"));
    EXPECT_THAT(urls(of("c.example")),
                ElementsAre("https://all.example/v2 mirror", "https://c.example/v2"));
}

TEST_F(Folders, HoldCertificatesWhereThereIsNoFileOfHosts) {
    write("a.example/one.crt", kCertificate);
    write("a.example/two.crt", kCertificate);
    write("a.example/me.cert", kCertificate);
    const auto missing = of("a.example");
    ASSERT_FALSE(missing);
    EXPECT_THAT(missing.error().detail,
                AllOf(HasSubstr("its key is missing"), HasSubstr("me.key")));
    write("a.example/me.key", "");
    const auto read = of("a.example");
    ASSERT_TRUE(read) << read.error().detail;
    const auto& identity = read->front().identity;
    EXPECT_EQ(identity.authorities.size(), 2U);
    EXPECT_THAT(identity.authorities_text, HasSubstr(kCertificate));
    EXPECT_THAT(identity.certificate, HasSubstr("a.example/me.cert"));
    EXPECT_THAT(identity.place, HasSubstr("a.example/ca.crt"));
    write("a.example/one.crt", "no certificate");
    EXPECT_THAT(urls(of("a.example")),
                ElementsAre(HasSubstr("one.crt: contains no certificate in PEM")));
}

TEST_F(Folders, NameFilesThatAreNotThere) {
    write("a.example/hosts.toml", "ca = 'gone.pem'");
    EXPECT_THAT(urls(of("a.example")), ElementsAre(HasSubstr("a.example/gone.pem: No such file")));
}

TEST_F(Folders, PlainHttpIsForThisMachineAndWhereItIsAllowed) {
    EXPECT_THAT(urls(of("localhost:5000")),
                ElementsAre("https://localhost:5000/v2", "http://localhost:5000/v2"));
    EXPECT_THAT(urls(of("localhost")), ElementsAre("https://localhost/v2"));
    EXPECT_THAT(urls(of("127.0.0.1:80")), ElementsAre("http://127.0.0.1:80/v2"));
    EXPECT_THAT(urls(of("a.example:5000", true)),
                ElementsAre("https://a.example:5000/v2", "http://a.example:5000/v2"));
    EXPECT_THAT(urls(of("a.example:80")), ElementsAre("https://a.example:80/v2"));
    EXPECT_THAT(urls(of("a.example:80", true)), ElementsAre("http://a.example:80/v2"));
    write("a.example/hosts.toml",
          "server = 'http://a.example:5000'\n[host.'http://b.example']\nskip_verify = true");
    EXPECT_THAT(urls(of("a.example")),
                ElementsAre("https://b.example/v2 mirror", "http://b.example/v2 mirror",
                            "http://a.example:5000/v2"));
}

}  // namespace
}  // namespace shoal::host::registry
