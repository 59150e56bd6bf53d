// The logins of Docker's configuration, as they go along with a request for an image.
#include "node/api/content.h"
#include "node/api/default_registry.h"
#include "tests/cli/cli_test.h"

#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <fstream>

namespace shoal::cli {
namespace {

using nlohmann::json;
using ::testing::HasSubstr;

const json kAnn = {{"user", "ann"}, {"password", "open sesame&co"}};

class DockerLogin : public CliTest {
protected:
    DockerLogin() : path_before_(std::getenv("PATH")) {
        node_.answers("POST /v1/pulls", R"({"id": "1"})");
        node_.answers("GET /v1/pulls/1", R"({"state": "done", "name": "hub.example/app:1"})");
        environment_["DOCKER_CONFIG"] = node_.folder();
        ::setenv("PATH", (node_.folder() + ":" + path_before_).c_str(), 1);
    }

    void TearDown() override { ::setenv("PATH", path_before_.c_str(), 1); }

    void configure(const json& config) {
        std::ofstream{node_.folder() + "/config.json"} << config.dump();
    }

    // A program docker-credential-NAME, found in PATH, that does what `script` says.
    void helper(const std::string& name, const std::string& script) {
        const auto file = node_.folder() + "/docker-credential-" + name;
        std::ofstream{file} << "#!/bin/sh\n" << script;
        std::filesystem::permissions(file, std::filesystem::perms::owner_all);
    }

    // Which knows ann's password for `registry` alone, and fails as others do.
    void keychain(const std::string& name, const std::string& registry) {
        helper(name, "[ \"$*\" = get ] && [ \"$(cat)\" = '" + registry + R"(' ] || {
    echo credentials not found in native keychain
    exit 1
}
echo '{"ServerURL": "x", "Username": "ann", "Secret": "open sesame&co"}')");
    }

    // The login that goes along; null: none does.
    json sent(const std::string& image = "hub.example/app:1") {
        ran_ = run({"pull", image, "--timeout", "20s"});
        EXPECT_EQ(ran_.exit, Exit::Ok) << ran_.err;
        const auto asked = node_.asked();
        return json::parse(asked.at(asked.size() - 2).body).value("login", json{});
    }

    [[nodiscard]] std::string pid_file() const { return node_.folder() + "/pid"; }

    // 0: nobody has written it.
    [[nodiscard]] pid_t told_pid() const {
        pid_t out = 0;
        std::ifstream{pid_file()} >> out;
        return out;
    }

    Ran ran_;

private:
    std::string path_before_;
};

TEST_F(DockerLogin, IsThatOfTheConfiguration) {
    const auto plain = [](const std::string& text) { return json{{"auth", api::to_base64(text)}}; };
    configure({{"auths",
                {{"hub.example", plain("ann:open sesame&co")},
                 {"https://old.example/v1/", plain("ann:a:b")},
                 {"token.example", {{"identitytoken", "t"}}},
                 {"broken.example", {{"auth", "no base64"}}},
                 {std::string{api::kDefaultRegistryLogin}, plain("bob:b")}}}});
    EXPECT_EQ(sent(), kAnn);
    EXPECT_EQ(sent("old.example/app"), json({{"user", "ann"}, {"password", "a:b"}}));
    EXPECT_EQ(sent("token.example/app"), json({{"identity_token", "t"}}));
    EXPECT_EQ(sent("nginx"), json({{"user", "bob"}, {"password", "b"}}));
    EXPECT_EQ(sent("broken.example/app"), nullptr);
    EXPECT_EQ(sent("hub.example:5000/app"), nullptr);
}

TEST_F(DockerLogin, IsThatOfTheVariableOnlyForTheRegistriesThatItNames) {
    configure({{"credsStore", "all"}});
    keychain("all", "hub.example");
    const json bob = {{"auth", api::to_base64("bob:b")}};
    environment_["DOCKER_AUTH_CONFIG"] = json{{"auths", {{"ci.example", bob}}}}.dump();
    EXPECT_EQ(sent(), kAnn);
    environment_["DOCKER_AUTH_CONFIG"] = json{{"auths", {{"hub.example", bob}}}}.dump();
    EXPECT_EQ(sent(), json({{"user", "bob"}, {"password", "b"}}));
}

TEST_F(DockerLogin, IsThatOfTheHelperForAllRegistries) {
    keychain("all", "hub.example");
    configure({{"credsStore", "all"}, {"auths", {{"hub.example", json::object()}}}});
    EXPECT_EQ(sent(), kAnn);
    EXPECT_EQ(sent("other.example/app"), nullptr);
    EXPECT_EQ(ran_.err, "") << "most images are everybody's";
    keychain("all", std::string{api::kDefaultRegistryLogin});
    EXPECT_EQ(sent("nginx"), kAnn);
    keychain("all", "[::1]:5000");
    EXPECT_EQ(sent("[::1]:5000/app"), kAnn);
}

TEST_F(DockerLogin, IsThatOfTheRegistrysOwnHelperFirst) {
    helper("all", R"(echo '{"Username": "all", "Secret": "a"}')");
    helper("own", R"(echo '{"Username": "<token>", "Secret": "t"}')");
    configure({{"credsStore", "all"}, {"credHelpers", {{"hub.example", "own"}}}});
    EXPECT_EQ(sent(), json({{"identity_token", "t"}}));
    EXPECT_EQ(sent("other.example/app"), json({{"user", "all"}, {"password", "a"}}));
}

TEST_F(DockerLogin, GoesWithoutAHelperThatIsOfNoUseAndSaysSo) {
    configure({{"credsStore", "x"}});
    EXPECT_EQ(sent(), nullptr);
    EXPECT_THAT(ran_.err, HasSubstr("warning: docker-credential-x: No such file or directory; "
                                    "continuing without its credentials\n"));
    helper("x", "echo the keyring is locked; exit 3");
    EXPECT_EQ(sent(), nullptr);
    EXPECT_THAT(ran_.err, HasSubstr("docker-credential-x: the keyring is locked; continuing"));
    helper("x", "exit 3");
    EXPECT_EQ(sent(), nullptr);
    EXPECT_THAT(ran_.err, HasSubstr("docker-credential-x failed; continuing"));
    helper("x", "echo rubbish");
    EXPECT_EQ(sent(), nullptr);
    EXPECT_THAT(ran_.err, HasSubstr("docker-credential-x did not return valid JSON; continuing"));
    helper("x", "echo '[7]'");
    EXPECT_EQ(sent(), nullptr);
    helper("x", "exec yes");
    EXPECT_EQ(sent(), nullptr);
    EXPECT_THAT(ran_.err, HasSubstr("docker-credential-x: y; continuing"))
        << "there is only so much room";
}

TEST_F(DockerLogin, DoesNotWaitForeverForAHelper) {
    configure({{"credsStore", "x"}});
    helper("x", "echo $$ >" + pid_file() + "; exec sleep 1000");
    const auto ran = run({"pull", "hub.example/app:1", "--timeout", "1s"});
    EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
    EXPECT_THAT(ran.err, HasSubstr("docker-credential-x does not answer; continuing without"));
    const auto process = told_pid();  // None if it was killed before it could tell.
    EXPECT_TRUE(process == 0 || ::kill(process, 0) != 0);
}

TEST_F(DockerLogin, DoesNotWaitForWhatAHelperLeavesBehind) {
    configure({{"credsStore", "x"}});
    helper("x", "sleep 1000 &\necho $! >" + pid_file() + R"(
echo '{"Username": "ann", "Secret": "open sesame&co"}')");
    EXPECT_EQ(sent(), kAnn);
    EXPECT_EQ(::kill(told_pid(), SIGKILL), 0);
}

}  // namespace
}  // namespace shoal::cli
