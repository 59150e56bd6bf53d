// `shoal run`: what its words become, and what happens to a name that is taken.
#include "cli/data/host_folders.h"
#include "cli/deploy/run_job.h"
#include "tests/cli/cli_test.h"
#include "tests/cli/job_story.h"

#include <filesystem>
#include <fstream>

namespace shoal::cli {
namespace {

using nlohmann::json;
using ::testing::AllOf;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;
using ::testing::SizeIs;

const std::string kSevens(32, '7');
const std::string kRunWritten =
    R"({"name": "web", "generation": 3, "acked": 3, "wanted": 3, "missing": []})";

class Runs : public CliTest {
protected:
    Runs() {
        for (const auto* question :
             {"GET /v1/images", "GET /v1/jobs", "GET /v1/nodes", "GET /v1/volumes"}) {
            node_.overlooks(question);
        }
        node_.answers("GET /v1/nodes", R"([{"name": "a", "id": "id-a", "binds": ["/srv"]}])");
        node_.answers("GET /v1/volumes", "[]");
        node_.answers("PUT /v1/jobs/web-7777", kRunWritten);
        node_.answers("PUT /v1/jobs/web", kRunWritten);
    }

    // The job that `shoal run -d WORDS` sends.
    json sent(std::vector<std::string> words) {
        words.insert(words.begin(), {"run", "-d"});
        const auto before = node_.asked().size();
        const auto ran = run(words);
        EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
        const auto asked = node_.asked();
        if (asked.size() != before + 1) return {};
        return json::parse(asked.back().body);
    }
};

TEST_F(Runs, ConstraintsTakeTheAttributesOfAComposeFile) {
    const auto job = sent({"--constraint", "node.hostname==x", "--constraint", "node.id != id-a",
                           "--constraint", "node.Labels.Disk==ssd", "--constraint",
                           "node.platform.os==linux", "--spread", "node.hostname", "web"});
    EXPECT_EQ(job["constraints"],
              json({"node.name == x", "node.name != a", "node.labels.Disk == ssd"}));
    EXPECT_EQ(job["spread"], json::array({"node.name"}));
    EXPECT_THAT(run({"run", "-d", "--constraint", "node.role==manager", "web"}).err,
                HasSubstr("warning: --constraint 'node.role==manager': nodes have no roles"));
    const auto ran = run({"run", "-d", "--constraint", "node.platform.arch==armv7l", "web"});
    EXPECT_EQ(ran.exit, Exit::Failed);
    EXPECT_THAT(ran.err, HasSubstr("no node matches"));
}

TEST_F(Runs, ProbesAndServicesHaveFlags) {
    const auto job = sent({"--probe", "header=Accept: a,b,http=8080/healthz,interval=5s", "--probe",
                           "type=startup,grpc=9000/a.B,retries=30", "--service", "api:80:8080",
                           "--service", "peers", "--service", "api:53:5353/udp", "web"});
    EXPECT_EQ(job["probes"], json::parse(R"([
        {"test": ["HTTP", "8080/healthz", "Accept: a,b"], "interval_ms": 5000},
        {"type": "startup", "test": ["GRPC", "9000", "a.B"], "retries": 30}])"));
    EXPECT_EQ(job["services"], json::parse(R"([
        {"name": "api", "ports": [{"port": 80, "target": 8080, "protocol": "tcp"},
                                  {"port": 53, "target": 5353, "protocol": "udp"}]},
        {"name": "peers"}])"));
    for (const char* flag :
         {"--probe=", "--probe=type=startup", "--probe=tcp=1,http=2", "--probe=tcp=1,intervall=5s",
          "--probe=tcp=1,header=A: b", "--service=api:80", "--sidecar=image=a"}) {
        EXPECT_EQ(run({"run", "-d", flag, "web"}).exit, Exit::Usage) << flag;
    }
}

TEST_F(Runs, AdditionalContainersGetTheVolumesOfTheJob) {
    const auto job =
        sent({"-v", "d:/d", "--init-container", "name=own,user=root,command=chown 'a b' /d",
              "--sidecar", "name=proxy,image=proxy:1,env=A=b,c", "web"});
    EXPECT_EQ(job["containers"], json::parse(R"([
        {"name": "own", "role": "init", "image": "web", "process": {"user": "root"},
         "command": ["chown", "a b", "/d"]},
        {"name": "proxy", "role": "sidecar", "image": "proxy:1", "environment": {"A": "b,c"}}])"));
    ASSERT_THAT(job["mounts"], SizeIs(3));
    EXPECT_EQ(job["mounts"][2]["container"], "proxy");
}

TEST_F(Runs, APlatformIsAConstraint) {
    EXPECT_EQ(sent({"--platform", "linux/aarch64", "web"})["constraints"],
              json::array({"node.platform.arch == arm64"}));
    EXPECT_EQ(run({"run", "-d", "--platform", "linux/arm/v7", "web"}).exit, Exit::Usage);
}

TEST_F(Runs, ReservationsHaveTheFlagsOfDockerAndOfSwarm) {
    for (const std::string flag : {"--memory-reservation", "--reserve-memory"}) {
        const auto job = sent({flag, "64m", "--reserve-cpu", "0.5", "web"});
        EXPECT_EQ(job["memory_reservation"], 64 << 20);
        EXPECT_EQ(job["cpu_reservation"], "0.5");
        EXPECT_FALSE(job.contains("memory"));
        EXPECT_THAT(run({"run", "-d", flag, "64", "web"}).err, HasSubstr("64MiB"));
    }
}

TEST_F(Runs, AnImageAloneIsAJobNamedAfterIt) {
    const auto ran = run({"run", "-d", "example/web:1"});
    EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
    EXPECT_EQ(ran.out,
              "job 'web-7777' accepted: generation 3, stored on 3 nodes\n"
              "next: shoal ps web-7777 · shoal logs web-7777 · shoal explain web-7777\n");
    EXPECT_EQ(ran.err, "");
    ASSERT_THAT(node_.lines(),
                ElementsAre("PUT /v1/jobs/web-7777?if_absent=1&submission=" + kSevens));
    EXPECT_EQ(json::parse(node_.asked()[0].body), (json{{"name", "web-7777"},
                                                        {"image", "example/web:1"},
                                                        {"replicas", 1},
                                                        {"restart", "on-failure"}}));
    EXPECT_EQ(run({"run", "-d", "-q", "web"}).out, "web-7777\n");
    EXPECT_EQ(json::parse(run({"run", "-d", "-o", "json", "web"}).out), json::parse(kRunWritten));
}

TEST_F(Runs, AFolderOfThisMachineIsGivenToItsNode) {
    const auto here = std::filesystem::current_path().string();
    const auto volume = folder_volume({"a.", {}}, here + "/data");
    node_.answers("PUT /v1/volumes/" + volume + ".0", "{}");
    const auto ran = run({"run", "-d", "-v", "./data:/data", "web"});
    EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
    ASSERT_THAT(node_.asked(), SizeIs(2));
    EXPECT_EQ(json::parse(node_.asked()[0].body), (json{{"path", here + "/data"}}));
    EXPECT_EQ(json::parse(node_.asked()[1].body)["mounts"][0]["source"], volume);
}

TEST_F(Runs, OneOnEachNodeHasNoNumber) {
    EXPECT_EQ(
        sent({"--name", "web", "--global", "example/web"}),
        (json{
            {"name", "web"}, {"image", "example/web"}, {"mode", "global"}, {"restart", "always"}}));
}

TEST_F(Runs, ACommandIsDoneWhenItEndsWellAndWhatServesIsNot) {
    const auto restart = [&](std::vector<std::string> words) {
        words.insert(words.begin(), {"--name", "web"});
        return sent(std::move(words)).value("restart", "");
    };
    EXPECT_EQ(restart({"debian:12", "echo", "hi"}), "on-failure");
    EXPECT_EQ(restart({"nginx"}), "on-failure");
    EXPECT_EQ(restart({"--replicas", "1", "nginx"}), "always");
    EXPECT_EQ(restart({"-p", "80", "nginx"}), "always");
    EXPECT_EQ(restart({"--global", "nginx"}), "always");
    EXPECT_EQ(restart({"--restart", "always", "debian:12", "echo", "hi"}), "always");
    EXPECT_EQ(restart({"-p", "80", "--restart", "never", "nginx"}), "never");
    EXPECT_EQ(restart({"--restart", "unless-stopped", "nginx"}), "always");
    EXPECT_EQ(restart({"--restart", "no", "--rm", "nginx"}), "never");
}

TEST_F(Runs, FlagsTakeValuesAsComposeFilesDo) {
    const auto job = sent({"--stop-timeout", "1m30s", "--memory-swap", "1g", "web", "--json"});
    EXPECT_EQ(job["stop_grace_ms"], 90'000);
    EXPECT_EQ(job["process"]["memswap_limit"], 1 << 30);
    EXPECT_EQ(job["command"], json::array({"--json"}));
}

TEST_F(Runs, LinesOfAnEnvFileThatUpReadsDifferentlyAreNamed) {
    const auto ran = run({"run", "-d", "--env-file", "-", "web"}, "A=\"b\"\nB=b # c\nC=a#b\n");
    EXPECT_THAT(ran.err, HasSubstr("-:1: the quotes are part of the value of A"));
    EXPECT_THAT(ran.err, HasSubstr("-:2: the comment is part of the value of B"));
    EXPECT_THAT(ran.err, Not(HasSubstr("of C")));
}

TEST_F(Runs, NamesOutsideAProjectAreReported) {
    EXPECT_THAT(run({"run", "-d", "--link", "db=shop/db", "img"}).err, HasSubstr("no effect"));
    EXPECT_THAT(run({"run", "-d", "--network-alias", "db", "img"}).err, HasSubstr("no effect"));
    EXPECT_THAT(run({"run", "-d", "--name", "shop/x", "--link", "db=shop/db", "img"}).err,
                Not(HasSubstr("no effect")));
}

TEST_F(Runs, WhatNobodyWaitsForRemovesItself) {
    const auto job = sent({"--rm", "--name", "web", "img", "true"});
    EXPECT_EQ(job["remove_after_ms"], 60'000);
    EXPECT_EQ(job["restart"], "never");
}

TEST_F(Runs, EveryMemberOfAJobWithAFlagCanBeSaid) {
    const auto job = sent({"--name",
                           "web",
                           "-u",
                           "1000:1000",
                           "-w",
                           "/srv",
                           "-v",
                           "data:/data",
                           "-v",
                           "/srv:/s:ro",
                           "--ulimit",
                           "nofile=10:20",
                           "--sysctl",
                           "net.a=1",
                           "--tmpfs",
                           "/run",
                           "--read-only",
                           "-m",
                           "64m",
                           "--health-cmd",
                           "curl localhost",
                           "--health-interval",
                           "5s",
                           "--stop-timeout",
                           "3",
                           "--cap-add",
                           "net_admin",
                           "--pids-limit",
                           "100",
                           "img"});
    EXPECT_EQ(job["process"], (json{{"user", "1000:1000"},
                                    {"working_dir", "/srv"},
                                    {"ulimits", {{"nofile", {{"soft", 10}, {"hard", 20}}}}},
                                    {"sysctls", {{"net.a", "1"}}},
                                    {"tmpfs", {"/run"}},
                                    {"read_only", true},
                                    {"cap_add", {"net_admin"}},
                                    {"pids_limit", 100}}));
    EXPECT_EQ(
        job["mounts"],
        (json{{{"type", "volume"},
               {"source", "data"},
               {"target", "/data"},
               {"read_only", false},
               {"copy", true}},
              {{"type", "bind"}, {"source", "/srv"}, {"target", "/s"}, {"read_only", true}}}));
    EXPECT_EQ(job["memory"], 64 << 20);
    EXPECT_EQ(job["health"],
              (json{{"test", {"CMD-SHELL", "curl localhost"}}, {"interval_ms", 5000}}));
    EXPECT_EQ(job["stop_grace_ms"], 3000);
    for (const auto& words : {std::vector<std::string>{"-v", "/data"},
                              {"-m", "much"},
                              {"--ulimit", "nofile=x"},
                              {"--pids-limit", "many"},
                              {"--health-interval", "soon"},
                              {"--on-partition", "flee"}}) {
        auto all = words;
        all.insert(all.begin(), "run");
        all.emplace_back("img");
        const auto ran = run(all);
        EXPECT_EQ(ran.exit, Exit::Usage) << words[0];
        EXPECT_THAT(ran.err, HasSubstr(words[0] == "-v"   ? "--volume: "
                                       : words[0] == "-m" ? "--memory: "
                                                          : words[0]));
    }
}

TEST_F(Runs, AnEntrypointIsOneProgramOrNoneAtAll) {
    const auto job = [&](std::vector<std::string> words) {
        words.insert(words.begin(), {"--name", "web"});
        return sent(std::move(words));
    };
    EXPECT_EQ(job({"--entrypoint", "/bin/a b", "img", "x"})["entrypoint"], (json{"/bin/a b"}));
    for (const auto& words : {std::vector<std::string>{"--entrypoint", "", "img", "sh", "-c", "x"},
                              {"--entrypoint=", "img", "sh", "-c", "x"},
                              {"img", "--entrypoint=", "sh", "-c", "x"}}) {
        const auto sent = job(words);
        EXPECT_EQ(sent["entrypoint"], "") << ::testing::PrintToString(words);
        EXPECT_EQ(sent["image"], "img");
        EXPECT_EQ(sent["command"], (json{"sh", "-c", "x"}));
    }
    EXPECT_FALSE(job({"img"}).contains("entrypoint"));
}

TEST_F(Runs, NamesAreMadeOfWhatANameMayHold) {
    const std::string id = "0123456789abcdef0123456789abcdef";
    EXPECT_EQ(derived_name("example/web:1.2", id), "web-0123");
    EXPECT_EQ(derived_name("host:5000/a/My.App@sha256:ff", id), "my-app-0123");
    EXPECT_EQ(derived_name("redis", id), "redis-0123");
    EXPECT_EQ(derived_name("a/:x", id), "job-0123");
    EXPECT_EQ(derived_name("--", id), "job-0123");
    EXPECT_EQ(derived_name(std::string(500, 'x'), id), std::string(40, 'x') + "-0123");
}

TEST_F(Runs, WarnsOfAPortThatAnotherJobPublishes) {
    node_.answers("GET /v1/jobs", R"([{"name": "shop/app", "replicas": 1, "ports": ["8081:80"]},
        {"name": "web", "replicas": 1, "ports": ["8082:80"]}])");
    const auto ran = run({"run", "-d", "--name", "web", "-p", "8081:8000", "example/web"});
    EXPECT_EQ(ran.exit, Exit::Ok);
    EXPECT_THAT(ran.err, HasSubstr("warning: shop/app and web both publish port 8081,"));
    EXPECT_THAT(run({"run", "-d", "--name", "web", "-p", "8082:80", "example/web"}).err,
                Not(HasSubstr("both publish")));
}

TEST_F(Runs, EveryFlagHasItsMember) {
    environment_["HERE"] = "from the shell";
    EXPECT_EQ(sent({"--name",    "web",        "--replicas",   "3",
                    "-p",        "8080:80",    "--publish",    "[::1]:53:53/udp",
                    "-e",        "A=1",        "-e",           "B=x=y",
                    "--env",     "HERE",       "--cpus",       "500m",
                    "--memory",  "64MiB",      "--label",      "tier=front",
                    "--label",   "plain",      "--constraint", "node.labels.disk == ssd",
                    "--restart", "on-failure", "--init",       "example/web"}),
              (json{{"name", "web"},
                    {"image", "example/web"},
                    {"replicas", 3},
                    {"ports", {"8080:80", "[::1]:53:53/udp"}},
                    {"environment", {{"A", "1"}, {"B", "x=y"}, {"HERE", "from the shell"}}},
                    {"cpus", "500m"},
                    {"memory", 64 << 20},
                    {"labels", {{"tier", "front"}, {"plain", ""}}},
                    {"constraints", {"node.labels.disk == ssd"}},
                    {"restart", "on-failure"},
                    {"init", true}}));
}

TEST_F(Runs, WordsAfterTheImageAreTheContainers) {
    const auto command = [&](std::vector<std::string> words) {
        words.insert(words.begin(), {"--name", "web"});
        return sent(std::move(words)).value("command", json::array());
    };
    EXPECT_EQ(command({"img", "ls", "-l", "--replicas", "9", "-q"}),
              (json{"ls", "-l", "--replicas", "9", "-q"}));
    EXPECT_EQ(command({"img", "echo", "[1,2]", "", "%%", "status"}),
              (json{"echo", "[1,2]", "", "%%", "status"}));
    EXPECT_EQ(command({"img", "--appendonly", "yes"}), (json{"--appendonly", "yes"}));
    EXPECT_EQ(command({"img", "--", "--replicas", "9"}), (json{"--replicas", "9"}));
    EXPECT_EQ(command({"img", "-i", "a.mp4"}), (json{"-i", "a.mp4"}));
    EXPECT_EQ(command({"img", "--pid", "/run/pid"}), (json{"--pid", "/run/pid"}));
    EXPECT_EQ(command({"img", "--priority", "high"}), (json{"--priority", "high"}));
    EXPECT_EQ(command({"img", "ls", "--", "x"}), (json{"ls", "--", "x"}));
    EXPECT_EQ(command({"img", "-eA=1", "-p", "1:1", "serve"}), (json{"serve"}));
    EXPECT_EQ(command({"run", "run"}), (json{"run"})) << "an image may be called that";
}

TEST_F(Runs, FlagsRightAfterTheImageAreStillOurs) {
    const auto job = sent({"example/web", "--name", "web", "--replicas=4", "-e", "A=1", "go"});
    EXPECT_EQ(job["replicas"], 4);
    EXPECT_EQ(job["environment"], (json{{"A", "1"}}));
    EXPECT_EQ(job["command"], (json{"go"}));
}

TEST_F(Runs, VariablesComeFromFilesToo) {
    const auto file = node_.folder() + "/env";
    std::ofstream{file} << "# a remark\n\nA=file\r\n  B=\"as it is\" # all of it\nHERE\n";
    environment_["HERE"] = "shell";
    EXPECT_EQ(sent({"--name", "web", "--env-file", file, "-e", "A=flag", "img"})["environment"],
              (json{{"A", "flag"}, {"B", "\"as it is\" # all of it"}, {"HERE", "shell"}}));
    std::ofstream{file} << std::string{
        "\xFF\xFE"
        "A\0=\0b\0\n\0",
        10};
    EXPECT_EQ(sent({"--name", "web", "--env-file", file, "img"})["environment"],
              (json{{"A", "b"}}));
    for (const auto* foreign : {"export A=b\n", "A = b\n"}) {
        std::ofstream{file} << foreign;
        EXPECT_THAT(run({"run", "-d", "--env-file", file, "img"}).err,
                    HasSubstr("is not a valid variable name"))
            << foreign;
    }
    std::ofstream{file} << "A=1\n=2\n";
    const auto ran = run({"run", "-d", "--env-file", file, "img"});
    EXPECT_EQ(ran.exit, Exit::Usage);
    EXPECT_THAT(ran.err, HasSubstr("/env:2: '=2' has no name before its '='"));
    EXPECT_EQ(run({"run", "-d", "--env-file", node_.folder() + "/none", "img"}).exit, Exit::Failed);
}

TEST_F(Runs, MistakesAreSaidBeforeANodeIsAsked) {
    const std::vector<std::vector<std::string>> mistakes = {
        {"run"},
        {"run", "-d"},
        {"run", "--frobnicate", "img"},
        {"run", "--replicas", "many", "img"},
        {"run", "--replicas", "-1", "img"},
        {"run", "--global", "--replicas", "2", "img"},
        {"run", "--restart", "sometimes", "img"},
        {"run", "-e", "NOT_SET_HERE", "img"},
        {"run", "-e", "=x", "img"},
        {"run", "--label", "=x", "img"},
        {"run", "--submission", "7", "img"},
        {"run", "--memory", "512", "img"},
        {"run", "-w", "img"},
    };
    for (const auto& words : mistakes) {
        const auto ran = run(words);
        EXPECT_EQ(ran.exit, Exit::Usage) << ::testing::PrintToString(words) << ran.out;
        EXPECT_EQ(ran.out, "");
    }
    EXPECT_THAT(run({"run", "-e", "NOT_SET_HERE", "img"}).err,
                HasSubstr("--env: NOT_SET_HERE is not set in the current environment"));
    EXPECT_THAT(node_.asked(), IsEmpty());
}

TEST_F(Runs, ANameThatIsTakenIsAConflictWithAWayOut) {
    FakeNode other;
    other.overlooks("GET /v1/images");
    environment_["SHOAL_ADDR"] = other.address();
    other.refuses("PUT /v1/jobs/web", 409, "conflict", "name 'web' already exists", {},
                  "already-exists");
    const auto ran = run({"run", "--name", "web", "img"});
    EXPECT_EQ(ran.exit, Exit::Conflict);
    EXPECT_EQ(ran.err,
              "shoal: cannot run job 'web'\n"
              "       name 'web' already exists\n"
              "       try: choose another --name, or run 'shoal rm web' first; 'shoal inspect web' "
              "shows the existing job\n");
    EXPECT_THAT(other.lines(), ElementsAre("PUT /v1/jobs/web?if_absent=1&submission=" + kSevens));
}

TEST_F(Runs, AnotherConflictDoesNotBlameTheName) {
    node_.refuses("PUT /v1/jobs/t", 409, "conflict", "the image was loaded for another project");
    const auto ran = run({"run", "--name", "t", "img"});
    EXPECT_EQ(ran.exit, Exit::Conflict);
    EXPECT_EQ(ran.err,
              "shoal: cannot run job 't'\n       the image was loaded for another project\n");
}

TEST_F(Runs, AMadeUpNameThatIsTakenGivesWayToAnother) {
    ids_ = "27";
    node_.refuses("PUT /v1/jobs/web-2222", 409, "conflict", "already exists", {}, "already-exists");
    EXPECT_EQ(run({"run", "-d", "-q", "web"}).out, "web-7777\n");
    ids_ = "2";
    EXPECT_EQ(run({"run", "-d", "-q", "web"}).exit, Exit::Conflict) << "but not for ever";
    EXPECT_EQ(node_.asked().size(), 5U);
}

TEST_F(Runs, ASubmissionGivenIsUsedAsItIs) {
    const std::string id = "00112233445566778899aabbccddeeff";
    node_.answers("PUT /v1/jobs/web-0011", kRunWritten);
    EXPECT_EQ(run({"run", "-d", "-q", "web", "--submission", id}).out, "web-0011\n");
    EXPECT_THAT(node_.lines(), ElementsAre("PUT /v1/jobs/web-0011?if_absent=1&submission=" + id));
}

TEST_F(Runs, GlobalFlagsAndAcksApply) {
    node_.answers("PUT /v1/jobs/web", kRunWritten);
    EXPECT_EQ(run({"--node", "b", "run", "--name", "web", "-d", "--acks", "2", "img"}).exit,
              Exit::Ok);
    EXPECT_THAT(node_.lines(), ElementsAre("PUT /v1/jobs/web?if_absent=1&submission=" + kSevens +
                                           "&acks=2&node=b"));
}

TEST_F(Runs, WhatIsLostWithTheContainerIsSaid) {
    auto answer = json::parse(kRunWritten);
    answer["unkept"] = {"/data", "/log"};
    node_.answers("PUT /v1/jobs/once", answer.dump());
    const auto ran = run({"run", "-d", "-o", "json", "--name", "once", "example/db"});
    EXPECT_EQ(json::parse(ran.out), answer);
    EXPECT_EQ(ran.err,
              "warning: web: /data, /log are lost whenever a container restarts or is replaced: "
              "the image declares them as a volume, and nothing is mounted there; use -v NAME:PATH "
              "to keep the data\n");
    job_becomes(node_, "once", {{.state = "complete"}});
    EXPECT_THAT(run({"run", "--rm", "--name", "once", "example/db"}).err, Not(HasSubstr("lost")))
        << "it goes anyway";
}

TEST_F(Runs, HelpNamesItsWords) {
    const auto help = run({"run", "--help"});
    EXPECT_EQ(help.exit, Exit::Ok);
    EXPECT_THAT(help.out, AllOf(HasSubstr("IMAGE"), HasSubstr("CMD"), HasSubstr("--publish"),
                                HasSubstr("[[IP:]HOST:]CONTAINER[/udp]")));
}

}  // namespace
}  // namespace shoal::cli
