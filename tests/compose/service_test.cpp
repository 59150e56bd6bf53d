// One service: each honoured key in each of its forms, and what is said of what fits none.
#include "node/compose/render.h"
#include "node/job/text.h"
#include "tests/compose/files.h"

#include <gmock/gmock.h>

namespace shoal::compose {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::SizeIs;

// What is said of a service of these keys.
std::string complaint(const std::string& keys) {
    return complaints("services:\n  web:\n    image: web\n" + keys);
}

std::vector<std::string> ports(const std::string& list) {
    std::vector<std::string> out;
    for (const auto& port : service("    ports: [" + list + "]\n").job.container.ports) {
        out.push_back(to_string(port));
    }
    return out;
}

TEST(Ports, HaveManyForms) {
    EXPECT_THAT(ports("80"), ElementsAre("80"));
    EXPECT_THAT(ports("'8080:80'"), ElementsAre("8080:80"));
    // What YAML 1.1 takes for a number to the base of sixty.
    EXPECT_THAT(ports("22:22"), ElementsAre("22:22"));
    EXPECT_THAT(ports("'53:53/udp', '53:53/tcp'"), ElementsAre("53:53/udp", "53:53"));
    EXPECT_THAT(ports("'53:53/UDP', '80/TCP'"), ElementsAre("53:53/udp", "80"));
    EXPECT_THAT(ports("'3000-3002'"), ElementsAre("3000-3002"));
    EXPECT_THAT(ports("'9090-9091:8080-8081'"), ElementsAre("9090-9091:8080-8081"));
    EXPECT_THAT(ports("'10000-20000:10000-20000/udp', {target: 80-89, published: 90-99}"),
                ElementsAre("10000-20000:10000-20000/udp", "90-99:80-89"));
    EXPECT_THAT(ports("'127.0.0.1:8001:80'"), ElementsAre("127.0.0.1:8001:80"));
    EXPECT_THAT(ports("'127.0.0.1:50-51:60-61/udp'"), ElementsAre("127.0.0.1:50-51:60-61/udp"));
    EXPECT_THAT(ports("{target: 80, published: '8080', protocol: udp, host_ip: 10.0.0.1}"),
                ElementsAre("10.0.0.1:8080:80/udp"));
    EXPECT_THAT(ports("{target: 80}, {target: '81', published: 82}"), ElementsAre("80", "82:81"));
    EXPECT_THAT(ports("'8000-8010:80', {target: 81, published: 83-90}"),
                ElementsAre("8000-8010:80", "83-90:81"))
        << "any free one";
    EXPECT_THAT(ports("'127.0.0.1::80'"), ElementsAre("127.0.0.1::80")) << "any port there";
    EXPECT_THAT(ports("':80:80', {target: 81, published: 81, host_ip: ''}"),
                ElementsAre("80:80", "81:81"));
    EXPECT_THAT(ports("'0:80', ':81', '::82', '127.0.0.1:0:83', {target: 84, published: 0}"),
                ElementsAre("80", "81", "82", "127.0.0.1::83", "84"));
    EXPECT_THAT(ports("'80-82', '81'"), ElementsAre("80-82")) << "said twice, meant once";
    EXPECT_THAT(ports("'91:81', '90-94:80-84'"), ElementsAre("91:81", "90:80", "92-94:82-84"));
}

TEST(Ports, SayWhatIsWrongWithOne) {
    for (const auto* bad : {"'0-1:80'", "'80:0'", "'65536'", "'80-79'", "'a:80'", "'80/sctp'",
                            "'80:'", "''", "'x.y:80:80'", "'80:80:80:80x'"}) {
        EXPECT_THAT(complaint(std::string{"    ports: ["} + bad + "]\n"),
                    HasSubstr("f:4:13: ports: "))
            << bad;
    }
    EXPECT_THAT(complaint("    ports: ['80-82:80-81']\n"), HasSubstr("3 host ports for 2"));
    EXPECT_THAT(complaint("    ports: ['1-1000:1-1000', '900-1100:1900-2100']\n"),
                HasSubstr("host port 900 is published twice"));
    std::string many = "    ports: [1";
    for (int port = 2; port <= 257; ++port) {
        many += ", " + std::to_string(port);
    }
    EXPECT_THAT(complaint(many + "]\n"), HasSubstr("more than 256 entries"));
    EXPECT_THAT(complaint("    ports: ['80:80', '127.0.0.1:80:81']\n"),
                HasSubstr("f:4:22: ports: host port 80 is published twice"));
    EXPECT_THAT(ports("'80:80', '80:80/udp', '127.0.0.1:81:80', '127.0.0.2:81:81'"), SizeIs(4));
    EXPECT_THAT(complaint("    ports: 80\n"),
                HasSubstr("f:4:12: ports: '80' is not valid; expected a list"));
    EXPECT_THAT(complaint("    ports: [{published: 80}]\n"),
                HasSubstr("'target' (the container port) is missing"));
    EXPECT_THAT(complaint("    ports: [{target: 80, protocol: sctp}]\n"),
                HasSubstr("f:4:36: protocol: 'sctp' is not valid; expected tcp or udp"));
}

TEST(Ports, AtAddressesOfIpv6AreRefusedAndTheOthersStay) {
    const auto project = loaded(
        "services:\n  web:\n    image: web\n    ports: ['[::1]:80:80', '::1:81:81', '82:82']\n");
    EXPECT_THAT(project.services[0].job.container.ports, SizeIs(1));
    ASSERT_EQ(project.findings.size(), 2U);
    EXPECT_EQ(to_string(project.findings[1].path), "services.web.ports[1]");
    EXPECT_TRUE(is_refused(project.findings[1]));
}

TEST(Words, OfALineAreTakenApartAsAShellWould) {
    EXPECT_THAT(service("    command: npm  run 'a b' \"c \\\" $$d\" e\\ f\n").job.container.command,
                ElementsAre("npm", "run", "a b", "c \" $d", "e f"));
    EXPECT_THAT(
        service("    command: ['a b', c]\n    entrypoint: /bin/sh -c\n").job.container.entrypoint,
        ElementsAre("/bin/sh", "-c"));
    EXPECT_THAT(service("    command:\n").job.container.command, IsEmpty());
    EXPECT_THAT(service("    command: ''''''\n").job.container.command, ElementsAre(""));
    EXPECT_THAT(
        complaint("    command: echo 'x\n"),
        HasSubstr(
            "f:4:14: command: 'echo 'x' is not valid; expected a string with balanced quotes"));
}

TEST(Words, HaveTheEscapesOfDockerCompose) {
    EXPECT_THAT(service(R"(    command: 'printf "a\nb" c\nd "\t\." ''\n''')").job.container.command,
                ElementsAre("printf", "a\nb", "c\nd", "\t.", "\\n"));
}

TEST(Words, WithOperatorsOfAShellGetARemark) {
    const auto remarks = [](const std::string& key) {
        return lines_of(loaded("services:\n  web:\n    image: web\n    " + key).remarks);
    };
    for (const auto* key : {"command: migrate && serve", "command: a; b", "entrypoint: a >log",
                            "command: a $$(b)", "command: [a, '|', b]"}) {
        EXPECT_THAT(remarks(key), HasSubstr("no shell runs this")) << key;
    }
    for (const auto* key :
         {"command: sh -c 'a && b'", "command: a \"b;\" \\;", "command: [a, 'b && c']"}) {
        EXPECT_EQ(remarks(key), "") << key;
    }
}

TEST(Words, ThatAreEmptyAreNoneAndNotTheImages) {
    const auto job = [](const std::string& keys) {
        const auto project = loaded("services:\n  web:\n    image: web\n" + keys);
        const auto json = job_of(project, project.services.at(0), "");
        return json.at("entrypoint").dump() + json.at("command").dump();
    };
    EXPECT_EQ(job(""), "[][]");
    EXPECT_EQ(job("    entrypoint:\n    command:\n"), "[][]");
    EXPECT_EQ(job("    entrypoint: []\n    command: [echo, hi]\n"), R"(""["echo","hi"])");
    EXPECT_EQ(job("    entrypoint: ''\n"), R"(""[])");
    EXPECT_EQ(job("    command: []\n"), R"([]"")");
    EXPECT_EQ(job("    command: ''''''\n"), R"([][""])") << "one word without letters";
    EXPECT_THAT(
        complaint("    entrypoint: []\n    command: ''\n"),
        HasSubstr(
            "f:5:14: command: both 'command' and 'entrypoint' are empty, so there is nothing"));
}

TEST(Environment, ComesFromMapListFilesAndWhereTheCommandRuns) {
    auto source = source_of(
        "services:\n  web:\n    image: web\n"
        "    env_file:\n      - a.env\n      - {path: b.env, required: false}\n"
        "      - {path: raw.env, format: raw}\n"
        "    environment:\n      - OWN=1\n      - HERE\n      - NOWHERE\n      - BOTH=own\n",
        {{"a.env", "A=1\nBOTH=file\nREF=${HERE}\n"}, {"raw.env", "R='x'\n"}});
    source.environment = {{"HERE", "shell"}};
    EXPECT_EQ(loaded(source).services[0].job.container.environment, (Variables{{"OWN", "1"},
                                                                               {"HERE", "shell"},
                                                                               {"BOTH", "own"},
                                                                               {"A", "1"},
                                                                               {"REF", "shell"},
                                                                               {"R", "'x'"}}));
    // As written: what looks like a number or a truth is not changed on the way.
    EXPECT_EQ(service("    environment: {MODE: 0755, V: 1.10, T: true, S: on, E: '', N:}\n")
                  .job.container.environment,
              (Variables{{"MODE", "0755"}, {"V", "1.10"}, {"T", "true"}, {"S", "on"}, {"E", ""}}));
    EXPECT_THAT(complaint("    env_file: gone.env\n"),
                HasSubstr("f:4:15: env_file 'gone.env': not there"));
    EXPECT_THAT(complaints("services:\n  web:\n    image: web\n    env_file: a.env\n",
                           {{"a.env", "A=1\n=x\n"}}),
                HasSubstr("f:4:15: env_file: a.env:2:1: '' is not a valid variable name"));
    EXPECT_THAT(complaint("    environment: text\n"),
                HasSubstr("expected a map NAME: VALUE or a list"));
    EXPECT_THAT(complaint("    environment: {A: [1]}\n"),
                HasSubstr("f:4:22: environment: a list is not valid"));
    EXPECT_THAT(complaint("    environment: ['=1']\n"),
                HasSubstr("f:4:19: environment: a name is missing"));
}

TEST(Environment, NameAloneOverridesAFileEvenIfItIsNotSet) {
    for (const std::string form : {"[B]", "{B: }"}) {
        EXPECT_THAT(service("    env_file: e\n    environment: " + form, {{"e", "B=one"}})
                        .job.container.environment,
                    IsEmpty());
    }
}

TEST(Environment, LaterFilesAndLinesSeeTheLatestValue) {
    const Files files{{"one.env", "B=one\nC=1"}, {"two.env", "X=${B}\nC=2\nY=${C}${OWN:-}"}};
    auto source = source_of(
        "services: {web: {image: 'web${Y}', env_file: [one.env, two.env], environment: [OWN=3], "
        "label_file: [one.env, two.env]}}",
        files);
    const auto container = loaded(source).services.at(0).job.container;
    EXPECT_EQ(container.environment,
              (Variables{{"B", "one"}, {"C", "2"}, {"X", "one"}, {"Y", "23"}, {"OWN", "3"}}));
    EXPECT_EQ(container.labels.at("X"), "one");
    source.env_files = {"one.env", "two.env"};
    EXPECT_EQ(loaded(source).services.at(0).job.container.image, "web2");
}

TEST(Environment, MaySayTheSameTwice) {
    EXPECT_EQ(service("    environment: [A=1, A=1, B=2]\n").job.container.environment,
              (Variables{{"A", "1"}, {"B", "2"}}));
}

TEST(Environment, TellsOfLinesThatSetNothing) {
    const auto project =
        loaded("services:\n  web:\n    image: web\n    environment: ['A: 1', 'B=2']\n");
    EXPECT_EQ(lines_of(project.remarks),
              "f:4:19: environment: 'A: 1' does not set a variable; expected NAME=VALUE\n");
}

TEST(Service, ThatIsAKeyIsIndentedTooLittle) {
    EXPECT_THAT(complaints("services:\n  web:\n    image: web\n  ports:\n  - '80:80'\n"),
                HasSubstr("f:5:3: services.ports: a list is not valid; expected a map of keys; if "
                          "it belongs to the service above, indent it further"));
}

TEST(Keys, ThatAreEmptyAreAsIfTheyWereMissing) {
    const auto project = loaded(
        "services:\n  web:\n    image: web\n    platform: ${P:-}\n    user: ${U:-}\n"
        "    hostname: ''\n    restart: ${R:-}\n    network_mode: ''\n");
    EXPECT_THAT(project.findings, IsEmpty());
    const auto job = job_of(project, project.services.at(0), "");
    EXPECT_EQ(job.at("process").dump(), "{}");
    EXPECT_EQ(job.at("restart"), "never");
}

TEST(Labels, AreMapsOrLists) {
    using Labels = std::map<std::string, std::string>;
    EXPECT_EQ(service("    labels: [a=1, b, 'c=x=y']\n").job.container.labels,
              (Labels{{"a", "1"}, {"b", ""}, {"c", "x=y"}}));
    EXPECT_EQ(service("    labels: {a: 1, b:}\n").job.container.labels,
              (Labels{{"a", "1"}, {"b", ""}}));
    EXPECT_THAT(complaint("    labels: {shoal.project: x}\n"), HasSubstr("are reserved"));
    EXPECT_EQ(service("    labels: {shoal.name: a, shoal.service-variables: 'true'}\n")
                  .job.container.labels.size(),
              2U);
}

TEST(Replicas, AreSaidInOneOfTwoPlaces) {
    EXPECT_EQ(service("").job.replicas, 1U);
    EXPECT_EQ(service("    scale: 3\n").job.replicas, 3U);
    EXPECT_EQ(service("    deploy: {replicas: '${N:-4}'}\n").job.replicas, 4U);
    EXPECT_EQ(service("    deploy: {replicas: 0}\n").job.replicas, 0U);
    EXPECT_FALSE(service("    deploy: {mode: replicated}\n").job.global);
    EXPECT_TRUE(service("    deploy: {mode: global}\n").job.global);
    EXPECT_THAT(complaint("    deploy: {mode: global, replicas: 2}\n"),
                HasSubstr("f:4:38: deploy.replicas: a global service has one replica on each"));
    EXPECT_THAT(complaint("    scale: 3\n    deploy: {replicas: 4}\n"),
                HasSubstr("f:4:12: scale: conflicts with 'deploy.replicas'"));
    for (const auto* bad : {"-1", "1.5", "many", "10001", "[1]"}) {
        EXPECT_THAT(complaint(std::string{"    scale: "} + bad + "\n"),
                    HasSubstr("expected a whole number from 0 to 10000"))
            << bad;
    }
}

TEST(Needs, AreLimitsAndReservations) {
    auto need = service("    deploy: {resources: {limits: {cpus: '0.50', memory: 1.5G}}}\n")
                    .job.container.need;
    EXPECT_EQ(need.cpu_milli, 500U);
    EXPECT_EQ(need.memory_bytes, 3ULL << 29U);
    need =
        service("    cpus: .25\n    mem_limit: 64m\n    mem_reservation: 32m\n").job.container.need;
    EXPECT_EQ(need.cpu_milli, 250U);
    EXPECT_EQ(need.memory_bytes, 64ULL << 20U);
    EXPECT_THAT(complaint("    cpus: 1\n    deploy: {resources: {reservations: {cpus: 2}}}\n"),
                HasSubstr("reservations.cpus: exceeds the limit"));
    EXPECT_THAT(complaint("    mem_limit: 32m\n    mem_reservation: 64m\n"),
                HasSubstr("mem_reservation: exceeds the limit"));
    EXPECT_THAT(complaint("    cpus: 1\n    deploy: {resources: {limits: {cpus: 2}}}\n"),
                HasSubstr("f:4:11: cpus: conflicts with 'deploy.resources'"));
    EXPECT_THAT(complaint("    cpus: many\n"),
                HasSubstr("cpus: 'many' is not valid; expected a number of CPUs"));
    EXPECT_THAT(complaint("    mem_limit: 512\n"),
                HasSubstr("f:4:16: mem_limit: '512' is not valid; expected at least 1m; a number "
                          "without a unit counts bytes"));
    EXPECT_THAT(complaint("    mem_limit: 5 apples\n"),
                HasSubstr("expected a size, such as 512m or 1.5g"));
}

TEST(Placement, ConstraintsAreThoseOfJobs) {
    const auto placed =
        service(
            "    deploy:\n      placement:\n        max_replicas_per_node: 2\n"
            "        constraints: [node.labels.disk==ssd, 'node.hostname != b', node.labels.gpu]\n")
            .job;
    EXPECT_EQ(placed.per_node_max, 2U);
    std::vector<std::string> constraints;
    for (const auto& constraint : placed.constraints) {
        constraints.push_back(to_string(constraint));
    }
    EXPECT_THAT(constraints,
                ElementsAre("node.labels.disk == ssd", "node.name != b", "node.labels.gpu"));
    for (const auto* bad : {"node.rolle == manager", "node.labels.", "node.labels.a = b",
                            "node.labels.a b == c", "engine.x == y"}) {
        EXPECT_THAT(
            complaint(std::string{"    deploy: {placement: {constraints: ['"} + bad + "']}}\n"),
            HasSubstr("constraints: '" + std::string{bad} +
                      "' is not valid; expected node.hostname"))
            << bad;
    }
}

TEST(Placement, RolesAreNobodysHere) {
    const auto project = loaded(
        "services:\n  web:\n    image: web\n    deploy: {placement: {constraints: [node.role == "
        "manager, node.platform.os==linux, node.zone == a]}}\n");
    EXPECT_THAT(project.services[0].job.constraints, SizeIs(1));
    ASSERT_EQ(project.findings.size(), 2U);
    EXPECT_EQ(to_string(project.findings[0].path), "services.web.deploy.placement.constraints[0]");
    EXPECT_FALSE(is_refused(project.findings[0]));
}

TEST(Restart, IsSaidInEitherVocabulary) {
    using job::RestartPolicy;
    EXPECT_EQ(service("").job.restart, RestartPolicy::Never) << "the default of the specification";
    EXPECT_EQ(service("    restart: no\n").job.restart, RestartPolicy::Never);
    EXPECT_EQ(service("    restart: always\n").job.restart, RestartPolicy::Always);
    EXPECT_EQ(service("    restart: unless-stopped\n").job.restart, RestartPolicy::Always);
    EXPECT_EQ(service("    restart: on-failure:3\n").job.restart, RestartPolicy::OnFailure);
    EXPECT_EQ(service("    deploy: {restart_policy: {condition: none}}\n").job.restart,
              RestartPolicy::Never);
    EXPECT_EQ(service("    deploy: {restart_policy: {condition: on-failure}}\n").job.restart,
              RestartPolicy::OnFailure);
    EXPECT_EQ(service("    restart: no\n    deploy: {restart_policy: {delay: 5s}}\n").job.restart,
              RestartPolicy::Always);
    EXPECT_EQ(service("    deploy: {restart_policy: {condition: unless-stopped}}\n").job.restart,
              RestartPolicy::Always);
    EXPECT_EQ(complaint("    restart: sometimes\n").find("false"), std::string::npos);
    EXPECT_THAT(complaint("    restart: sometimes\n"),
                HasSubstr("restart: 'sometimes' is not valid; expected one of no, always, "
                          "unless-stopped, on-failure"));
}

TEST(Grace, IsADuration) {
    EXPECT_EQ(service("").job.container.stop_grace_ms, 10'000U);
    EXPECT_EQ(service("    stop_grace_period: 1m30s\n").job.container.stop_grace_ms, 90'000U);
    EXPECT_EQ(service("    stop_grace_period: 1500ms\n").job.container.stop_grace_ms, 1'500U);
    EXPECT_EQ(service("    stop_grace_period: 0s\n").job.container.stop_grace_ms, 0U);
    EXPECT_EQ(service("    stop_grace_period: 1.5s\n").job.container.stop_grace_ms, 1'500U);
    EXPECT_EQ(service("    stop_grace_period: 1m0.25s\n").job.container.stop_grace_ms, 60'250U);
    EXPECT_EQ(service("    stop_grace_period: 0.5d1.s\n").job.container.stop_grace_ms, 43'201'000U);
    for (const auto* bad : {"10", "5x", "25h", "s", "99999999999999999999s", "1..s", ".s"}) {
        EXPECT_THAT(complaint(std::string{"    stop_grace_period: '"} + bad + "'\n"),
                    HasSubstr("expected a duration of up to 24h, such as 1m30s"))
            << bad;
    }
}

TEST(Ours, StandsUnderXShoal) {
    const auto ours = service("    x-shoal: {on_partition: keep, reconcile: newest}\n").job;
    EXPECT_EQ(ours.on_partition, job::OnPartition::Keep);
    EXPECT_EQ(ours.reconcile, job::Reconcile::Newest);
    EXPECT_THAT(
        complaint("    x-shoal: {on_partiton: keep}\n"),
        HasSubstr(
            "unknown key 'on_partiton' in services.web.x-shoal; did you mean 'on_partition'?"));
    EXPECT_THAT(complaint("    x-shoal: {on_partition: flee}\n"),
                HasSubstr("expected one of replace, keep"));
    EXPECT_THAT(complaint("    x-shoal: 5\n"),
                HasSubstr("x-shoal: '5' is not valid; expected a map"));
}

TEST(Job, HasEveryMemberInTheFormOfTheApi) {
    const auto project = loaded(
        "services:\n  Web.App:\n    image: nginx\n    command: [a]\n    ports: ['8080:80']\n"
        "    deploy: {replicas: 2, resources: {limits: {cpus: 0.5}}}\n    labels: {tier: front}\n");
    EXPECT_EQ(
        job_of(project, project.services[0], "a:/srv/shop"),
        Json::parse(
            R"({"name":"shop/web-app","image":"nginx","mode":"replicated","replicas":2,"entrypoint":[],"command":["a"],)"
            R"("environment":{},"labels":{"shoal.project":"shop","shoal.project.folder":"a:/srv/shop",)"
            R"("shoal.service":"Web.App","tier":"front"},"cpus":0.5,"memory":0,)"
            R"("cpu_reservation":0.0,"memory_reservation":0,"ports":["8080:80"],)"
            R"("publish":"default","expose":[],"routes":[],"aliases":["Web.App"],)"
            R"("services":[],"namespace":"","links":{},"networks":[],)"
            R"("isolated":false,"internal":false,"endpoint_mode":"vip",)"
            R"("constraints":[],"max_replicas_per_node":0,"restart":"on-failure","remove_after_ms":0,)"
            R"("ttl_ms":0,"schedule":[],"manual":"allowed","batch":{},)"
            R"("on_partition":"replace",)"
            R"("reconcile":"oldest","stop_grace_ms":10000,"init":false,"templates":false,"process":{},"spread":[],)"
            R"("mounts":[],"files":[],"secrets":[],)"
            R"("on_change":{},"on_volume_node_loss":"wait","standby":{},"backup":{},"health":{},)"
            R"("probes":[],"container_name":"","containers":[],)"
            R"("post_start":[],"pre_stop":[],"hooks":{},"after":[],"ordered_start":false,)"
            R"("update":{},"rollback":{},"hold":{}})"));
}

}  // namespace
}  // namespace shoal::compose
