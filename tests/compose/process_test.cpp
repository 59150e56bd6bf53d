// How a service's program runs and what it may do: each key in each of its forms, as the job has
// it.
#include "node/api/job_json.h"
#include "node/compose/render.h"
#include "node/job/pod.h"
#include "node/job/text.h"
#include "tests/compose/files.h"

#include <gmock/gmock.h>

namespace shoal::compose {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

// "process" of the job, as one line.
std::string process(const std::string& keys) {
    const auto json = api::to_json(service(keys).job, [](const auto&...) {});
    return nlohmann::json(json.at("process")).dump();  // in the order of the alphabet
}

std::vector<std::string> privileges(const std::string& keys) {
    std::vector<std::string> out;
    for (const auto& problem : service(keys).privileges) {
        out.push_back(to_string("f", problem));
    }
    return out;
}

std::string process_complaint(const std::string& keys) {
    return complaints("services:\n  web:\n    image: web\n" + keys);
}

TEST(Process, SaysNothingWhereTheFileDoesNot) {
    EXPECT_EQ(process(""), "{}");
    EXPECT_EQ(process("    privileged: false\n    read_only: false\n    tty: false\n"
                      "    cap_add: []\n    shm_size: 0\n"),
              "{}");
}

TEST(Process, KeepsAnOomScoreOfZeroOutsideTheTemplate) {
    const std::string zero = "    oom_score_adj: 0\n";
    EXPECT_EQ(process(zero), R"({"oom_score_adj":0})");
    EXPECT_TRUE(service(zero).job.container == service("").job.container);
}

TEST(Process, RunsAsWhoAndWhereTheFileSays) {
    EXPECT_EQ(process("    user: 1000:1000\n    group_add: [audio, 44]\n    working_dir: /srv\n"
                      "    hostname: db\n    domainname: fish.example\n    stop_signal: SIGUSR1\n"),
              R"({"domainname":"fish.example","group_add":["audio","44"],"hostname":"db",)"
              R"("stop_signal":"SIGUSR1","user":"1000:1000","working_dir":"/srv"})");
    EXPECT_EQ(
        process("    user: fish\n    tty: true\n    stdin_open: 'true'\n    read_only: true\n"),
        R"({"read_only":true,"stdin_open":true,"tty":true,"user":"fish"})");
    EXPECT_TRUE(service("    init: true\n").job.container.init);
    EXPECT_FALSE(service("    init: false\n").job.container.init);
    EXPECT_THAT(process_complaint("    user: 'a:b:c'\n"),
                HasSubstr("f:4:11: user: 'a:b:c' is not valid; expected USER or USER:GROUP"));
    EXPECT_THAT(process_complaint("    working_dir: srv\n"), HasSubstr("an absolute path"));
    EXPECT_THAT(process_complaint("    hostname: a b\n"), HasSubstr("f:4:15: hostname: 'a b'"));
    EXPECT_THAT(process_complaint("    stop_signal: SIGNONE\n"),
                HasSubstr("a signal, such as SIGINT or 2"));
    EXPECT_THAT(process_complaint("    group_add: [a, 'b c']\n"),
                HasSubstr("f:4:20: group_add: 'b c'"));
    EXPECT_EQ(process("    user: '${NO_UID}:${NO_GID}'\n"), "{}");
}

TEST(Process, HasCapabilitiesInEitherSpelling) {
    EXPECT_EQ(process("    cap_add: [CAP_IPC_LOCK, chown, CHOWN]\n    cap_drop: [all]\n"),
              R"({"cap_add":["CHOWN","IPC_LOCK"],"cap_drop":["ALL"]})");
    EXPECT_THAT(privileges("    cap_add: [IPC_LOCK]\n    cap_drop: [ALL]\n"), IsEmpty());
    EXPECT_THAT(
        privileges("    cap_add:\n      - CHOWN\n      - NET_ADMIN\n"),
        ElementsAre("f:6:9: services.web.cap_add: NET_ADMIN gives access beyond the container"));
    EXPECT_THAT(process_complaint("    cap_add: [SYS_ADMINISTRATOR]\n"),
                HasSubstr("f:4:15: cap_add: 'SYS_ADMINISTRATOR' is not valid; expected ALL or a "
                          "Linux capability"));
}

TEST(Process, MayGainPrivilegesOnlyWhereAsked) {
    EXPECT_EQ(process("    security_opt: ['label:disable']\n"), "{}");
    for (const std::string yes : {"", ":true", "=true"}) {
        EXPECT_EQ(process("    security_opt: ['no-new-privileges" + yes + "']\n"),
                  R"({"no_new_privileges":true})");
    }
    EXPECT_EQ(process("    security_opt: ['no-new-privileges=false']\n"),
              R"({"no_new_privileges":false})");
    EXPECT_THAT(privileges("    security_opt: ['no-new-privileges:false']\n"), IsEmpty());
    EXPECT_EQ(process("    privileged: true\n"), R"({"privileged":true})");
    EXPECT_THAT(privileges("    privileged: true\n"),
                ElementsAre("f:4:17: services.web.privileged: gives full access to the host"));
}

TEST(Process, MayGoWithoutTheFilterOfSystemCalls) {
    for (const std::string sign : {":", "="}) {
        const auto keys = "    security_opt: ['seccomp" + sign + "unconfined']\n";
        EXPECT_EQ(process(keys), R"({"seccomp":"unconfined"})");
        EXPECT_THAT(privileges(keys),
                    ElementsAre(HasSubstr("security_opt: disables the seccomp filter")));
    }
}

TEST(Process, ChoosesItsAppArmorProfile) {
    EXPECT_EQ(process("    security_opt: ['apparmor=web']\n"), R"({"apparmor":"web"})");
    const std::string unconfined = "    security_opt: ['apparmor:unconfined']\n";
    EXPECT_EQ(process(unconfined), R"({"apparmor":"unconfined"})");
    EXPECT_THAT(privileges(unconfined), IsEmpty());
    EXPECT_THAT(process_complaint("    security_opt: ['apparmor=a b']\n"),
                HasSubstr("the name of an AppArmor profile"));
}

TEST(Process, HasSwitchesOfItsOwnAlone) {
    EXPECT_EQ(process("    sysctls: {net.core.somaxconn: 1024, kernel.shmmax: 0x10}\n"),
              R"({"sysctls":{"kernel.shmmax":"0x10","net.core.somaxconn":"1024"}})");
    EXPECT_EQ(process("    sysctls: [net.ipv4.tcp_syncookies=0]\n"),
              R"({"sysctls":{"net.ipv4.tcp_syncookies":"0"}})");
    EXPECT_THAT(process_complaint("    sysctls: {vm.max_map_count: 262144}\n"),
                HasSubstr("f:4:33: sysctls: 'vm.max_map_count' affects the whole node"));
    EXPECT_THAT(process_complaint("    sysctls: [net.core.somaxconn]\n"),
                HasSubstr("has no value"));
}

TEST(Process, HasLimitsOfOneNumberOrTwo) {
    EXPECT_EQ(process("    ulimits: {nproc: 65535, nofile: {soft: 2, hard: 4}, memlock: -1}\n"),
              R"({"ulimits":{"memlock":{"hard":-1,"soft":-1},"nofile":{"hard":4,"soft":2},)"
              R"("nproc":{"hard":65535,"soft":65535}}})");
    EXPECT_THAT(privileges("    ulimits: {rtprio: 99}\n"), ElementsAre(HasSubstr("rtprio")));
    EXPECT_THAT(
        process_complaint("    ulimits: {files: 5}\n"),
        HasSubstr("f:4:15: ulimits: 'files' is not a known limit; valid names are as, core"));
    EXPECT_THAT(process_complaint("    ulimits: {nofile: {soft: 5, hard: 4}}\n"),
                HasSubstr("the soft limit exceeds the hard limit"));
    EXPECT_THAT(
        process_complaint("    ulimits: {nofile: {soft: 5}}\n"),
        HasSubstr("f:4:15: ulimits: nofile: expected one number, or both 'soft' and 'hard'"));
    EXPECT_EQ(process_complaint("    ulimits: {nofile: lots}\n"),
              "f:4:23: ulimits: nofile: 'lots' is not valid; expected a whole number, or -1 for no "
              "limit\n");
    EXPECT_THAT(process_complaint("    ulimits: 5\n"), HasSubstr("a map, such as {nofile: 4096}"));
}

TEST(Process, HasBounds) {
    EXPECT_EQ(process("    pids_limit: 100\n    cpu_shares: 512\n    shm_size: 128m\n"
                      "    oom_score_adj: 500\n"),
              R"({"cpu_shares":512,"oom_score_adj":500,"pids_limit":100,"shm_size":134217728})");
    EXPECT_EQ(process("    deploy: {resources: {limits: {pids: 7}}}\n"), R"({"pids_limit":7})");
    EXPECT_EQ(process("    pids_limit: -1\n"), R"({"pids_limit":4194304})");
    EXPECT_THAT(
        process_complaint("    pids_limit: 5\n    deploy: {resources: {limits: {pids: 7}}}\n"),
        HasSubstr("f:4:17: pids_limit: conflicts with 'deploy.resources'"));
    EXPECT_THAT(process_complaint("    cpu_shares: 1\n"), HasSubstr("0, or 2 to 262144"));
    EXPECT_THAT(process_complaint("    shm_size: big\n"), HasSubstr("a size, such as 512m"));
    EXPECT_THAT(process_complaint("    oom_score_adj: 2000\n"), HasSubstr("-1000 to 1000"));
    EXPECT_THAT(privileges("    oom_score_adj: -5\n"),
                ElementsAre(HasSubstr("kill other processes first")));
}

TEST(Process, SwapsAsFarAsItsMemoryAndMore) {
    EXPECT_EQ(process("    mem_limit: 64m\n    memswap_limit: 128m\n"),
              R"({"memswap_limit":134217728})");
    EXPECT_EQ(process("    mem_limit: 64m\n    memswap_limit: -1\n"), R"({"memswap_limit":-1})");
    for (const auto* bad :
         {"    memswap_limit: 64m\n", "    mem_limit: 64m\n    memswap_limit: 32m\n"}) {
        EXPECT_THAT(process_complaint(bad), HasSubstr("the total of memory and swap")) << bad;
    }
}

TEST(Process, HasFoldersInMemory) {
    EXPECT_EQ(process("    tmpfs: /run\n"), R"({"tmpfs":["/run"]})");
    EXPECT_EQ(process("    tmpfs:\n      - /run:size=64m,mode=1770\n      - /tmp\n"),
              R"({"tmpfs":["/run:size=64m,mode=1770","/tmp"]})");
    for (const auto* bad : {"/proc", "run", "/run:suid", "/run:size=much"}) {
        EXPECT_THAT(process_complaint(std::string{"    tmpfs: ['"} + bad + "']\n"),
                    HasSubstr("f:4:13: tmpfs: '" + std::string{bad} + "' is not valid"));
    }
}

TEST(Process, LimitsBlockIoWithoutPrivileges) {
    const std::string keys =
        "    blkio_config: {weight: 300, weight_device: [{path: /dev/a, weight: 10}],\n"
        "      device_read_bps: [{path: '/dev/pci-0:1', rate: 1mb}],\n"
        "      device_write_iops: [{path: /dev/a, rate: 30}]}\n";
    EXPECT_EQ(process(keys),
              R"({"blkio_weight":300,"blkio_weight_device":["/dev/a:10"],)"
              R"("device_read_bps":["/dev/pci-0:1:1048576"],"device_write_iops":["/dev/a:30"]})");
    EXPECT_THAT(privileges(keys), IsEmpty());
    EXPECT_THAT(job::devices_of(service(keys).job.container),
                ElementsAre("/dev/a", "/dev/pci-0:1"));
    for (const char* bad : {"weight: 9", "weight: 1001", "device_read_bps: [{path: /dev/a}]",
                            "device_read_iops: [{path: /dev/a, rate: 1mb}]",
                            "device_write_bps: [{path: /dev/../a, rate: 5}]"}) {
        EXPECT_THAT(process_complaint(std::string{"    blkio_config: {"} + bad + "}\n"),
                    HasSubstr("expected"))
            << bad;
    }
}

TEST(Process, DeviceRulesNeedPrivileges) {
    const std::string keys = "    device_cgroup_rules: ['c 188:* rmw', 'a *:* rwm']\n";
    EXPECT_THAT(privileges(keys), ElementsAre(HasSubstr("device_cgroup_rules")));
    job::Spec pod;
    pod.container.containers = {{.process = service(keys).job.container.process}};
    EXPECT_TRUE(job::needs_privilege(pod.container));
    for (const char* bad : {"", "c", "c 1:3", "c 1 r", "c :3 r", "x 1:3 r", "c 1:3 x", "c -1:3 r",
                            "a 1:3 rwm", "a *:* r", "a *:* rrr"}) {
        EXPECT_THAT(process_complaint(std::string{"    device_cgroup_rules: ['"} + bad + "']\n"),
                    HasSubstr("MAJOR:MINOR"))
            << bad;
    }
}

TEST(Process, FindsHostsAndNameServers) {
    const auto* all = R"({"extra_hosts":["db=10.0.0.5","six=::1","here=host-gateway"]})";
    EXPECT_EQ(process("    extra_hosts: ['db:10.0.0.5', 'six=[::1]', 'here:host-gateway']\n"), all);
    EXPECT_EQ(process("    extra_hosts: {db: 10.0.0.5, six: '::1', here: host-gateway}\n"), all);
    EXPECT_EQ(process("    extra_hosts: {db: [10.0.0.5, 10.0.0.6]}\n"),
              R"({"extra_hosts":["db=10.0.0.5","db=10.0.0.6"]})");
    EXPECT_EQ(process("    dns: 10.0.0.53\n    dns_search: [a.example, b.example]\n"
                      "    dns_opt: [ndots:2]\n"),
              R"({"dns":["10.0.0.53"],"dns_opt":["ndots:2"],)"
              R"("dns_search":["a.example","b.example"]})");
    EXPECT_THAT(process_complaint("    extra_hosts: ['db']\n"),
                HasSubstr("f:4:19: extra_hosts: 'db='"));
    EXPECT_THAT(process_complaint("    extra_hosts: db\n"),
                HasSubstr("a map NAME: ADDRESS or a list"));
    EXPECT_THAT(process_complaint("    dns: [resolver]\n"), HasSubstr("f:4:11: dns: 'resolver'"));
}

TEST(Quota, IsAnotherWayToSayCpus) {
    EXPECT_EQ(service("    cpu_quota: 50000\n").job.container.need.cpu_milli, 500U);
    EXPECT_EQ(service("    cpu_quota: 50000\n    cpu_period: 25000\n").job.container.need.cpu_milli,
              2000U);
    EXPECT_EQ(service("    cpu_quota: -1\n").job.container.need.cpu_milli, 0U);
    EXPECT_THAT(process_complaint("    cpus: 1\n    cpu_quota: 50000\n"),
                HasSubstr("cpu_quota: conflicts with 'deploy.resources'"));
}

TEST(LabelFiles, AreCoveredByLabels) {
    const auto project = loaded(source_of(
        "services:\n  web:\n    image: web\n    label_file: a.labels\n    labels: {B: own}\n",
        {{"a.labels", "A=1\nB=file\n"}}));
    EXPECT_EQ(project.services[0].job.container.labels,
              (std::map<std::string, std::string>{{"A", "1"}, {"B", "own"}}));
    EXPECT_THAT(process_complaint("    label_file: [gone]\n"),
                HasSubstr("label_file 'gone': not there"));
}

TEST(Preferences, AreAttributesToSpreadOver) {
    EXPECT_THAT(service("    deploy: {placement: {preferences: [{spread: node.labels.rack}, "
                        "{spread: node.hostname}]}}\n")
                    .job.spread,
                ElementsAre("node.labels.rack", "node.name"));
    EXPECT_THAT(process_complaint("    deploy: {placement: {preferences: [{spread: engine.x}]}}\n"),
                HasSubstr("preferences: 'engine.x' is not valid; expected {spread: "));
    EXPECT_THAT(process_complaint("    deploy: {placement: {preferences: [{}]}}\n"),
                HasSubstr("preferences: a map is not valid"));
}

TEST(Process, MayHaveTheNetworkAndDevicesOfItsNode) {
    const auto web = service(
        "    network_mode: host\n    ports: ['8080:80']\n    expose: [81]\n"
        "    devices: [/dev/ttyUSB0, '/dev/sda:/dev/disk:r', {source: /dev/dri, target: "
        "/dev/gpu}]\n");
    const auto& container = web.job.container;
    EXPECT_TRUE(container.process.host_network);
    EXPECT_THAT(container.process.devices,
                ElementsAre("/dev/ttyUSB0", "/dev/sda:/dev/disk:r", "/dev/dri:/dev/gpu"));
    EXPECT_EQ(web.privileges.size(), 2U);
    ASSERT_EQ(container.ports.size(), 1U);
    EXPECT_EQ(job::to_string(container.ports[0]), "80:80") << "a port inside is the node's own";
    const auto gpus = [](const std::string& keys) {
        return loaded("services:\n  web:\n    image: web\n" + keys)
            .services[0]
            .job.container.process.devices;
    };
    EXPECT_THAT(gpus("    gpus: all\n"), ElementsAre("nvidia.com/gpu=all"));
    EXPECT_THAT(gpus("    gpus: [{driver: amd, count: 2}]\n"),
                ElementsAre("amd.com/gpu=0", "amd.com/gpu=1"));
    EXPECT_THAT(gpus("    deploy: {resources: {reservations: {devices: [{capabilities: [gpu], "
                     "device_ids: ['3']}]}}}\n"),
                ElementsAre("nvidia.com/gpu=3"));
    EXPECT_THAT(gpus("    gpus: [{driver: cdi, device_ids: ['a.b/c=d']}]\n"),
                ElementsAre("a.b/c=d"));
    EXPECT_THAT(complaints("services: {a: {image: a, devices: [/etc/passwd]}}"),
                HasSubstr("expected /dev/NAME"));
}

}  // namespace
}  // namespace shoal::compose
