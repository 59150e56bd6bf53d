// A job as JSON: every member there and back, what is wrong with one, and the table in the manual.
#include "node/api/job_json.h"

#include "node/api/content.h"
#include "node/job/members.h"
#include "tests/support/arbitrary.h"
#include "tests/support/source_tree.h"

#include <gmock/gmock.h>

#include <filesystem>
#include <fstream>

namespace shoal::api {
namespace {

using nlohmann::json;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

void tell_all(const job::File& file, nlohmann::ordered_json& out) {
    out["content_base64"] = to_base64(to_text(file.content.view()));
}

json shown(const job::Spec& spec) {
    return api::to_json(spec, tell_all);
}

json job_with(const char* member, json value) {
    return {{"name", "web"}, {"image", "web:1"}, {member, std::move(value)}};
}

std::string complaint(const char* member, const char* value) {
    const auto read = parse_job(job_with(member, json::parse(value)));
    return read ? std::string{} : read.error().detail;
}

job::ProcessWish process(const json& said) {
    const auto read = parse_job(job_with("process", said));
    EXPECT_TRUE(read) << read.error().detail;
    return read ? read->container.process : job::ProcessWish{};
}

json process_json(const job::ProcessWish& wish) {
    job::Spec spec;
    spec.container.process = wish;
    return shown(spec)["process"];
}

TEST(JobJson, OfNothingButANameIsAllDefaults) {
    const auto read = parse_job({{"name", "web"}, {"image", "web:1"}});
    ASSERT_TRUE(read) << read.error().detail;
    job::Spec plain;
    plain.name = "web";
    plain.container.image = "web:1";
    EXPECT_EQ(*read, plain);
    EXPECT_EQ(shown(plain)["mode"], "replicated");
    EXPECT_EQ(shown(plain)["process"], json::object());
    EXPECT_EQ(shown(plain)["health"], json::object());
}

TEST(JobJson, ComesBackAsItWent) {
    const auto job = json::parse(R"({
        "name": "shop/web", "image": "web:1", "mode": "replicated", "replicas": 4,
        "entrypoint": "", "command": ["serve", "x y"], "environment": {"K": "v"}, "labels": {"a": ""},
        "cpus": 0.5, "memory": 67108864, "ports": ["8080:80", "127.0.0.1:9000:90/udp", "[::1]:1:2", "7"],
        "publish": "all", "expose": ["53/udp"],
        "routes": [{"host": "shop.test", "tls": "off", "auth": {"basic": "users"}, "cache_ms": 1000}],
        "aliases": ["front"], "links": {"database": "shop/db"},
        "networks": ["proxy"], "isolated": true, "internal": true, "endpoint_mode": "dnsrr",
        "cpu_reservation": 0.25, "memory_reservation": 33554432, "templates": true,
        "constraints": ["node.labels.disk == ssd", "node.zone != west", "node.labels.gpu"],
        "max_replicas_per_node": 2, "restart": "on-failure", "remove_after_ms": 60000,
        "ttl_ms": 7200000, "schedule": [], "manual": "allowed", "batch": {},
        "on_partition": "keep", "reconcile": "newest",
        "stop_grace_ms": 500, "init": true, "spread": ["node.zone"],
        "process": {"user": "1000:1000", "ulimits": {"nofile": {"soft": 5, "hard": -1}}, "oom_score_adj": -5},
        "mounts": [{"type": "volume", "source": "d", "target": "/d", "read_only": false, "shared": true,
                    "external": false, "copy": false},
                   {"type": "bind", "source": "/srv", "target": "/s", "read_only": true},
                   {"type": "tmpfs", "target": "/t", "read_only": false, "size": 1024, "mode": "0700"}],
        "files": [{"target": "/k", "uid": 1, "gid": 2, "mode": "0400", "secret": true,
                   "content_base64": "AP8="}],
        "secrets": [{"source": "db", "target": "/db", "uid": 3, "gid": 4, "mode": "0440"}],
        "on_change": {"signal": "SIGHUP", "check": ["CMD", "nginx", "-t"]},
        "on_volume_node_loss": "recreate",
        "standby": {"copies": 2, "every_ms": 9000, "unwitnessed": true},
        "backup": {"enabled": true, "keep_daily": 3, "from": "running"},
        "post_start": [{"command": ["warm", "up"], "user": "root", "working_dir": "/srv",
                        "environment": {"K": "w"}, "timeout_ms": 5000}],
        "probes": [{"type": "liveness", "test": ["HTTP", "80/up", "Host: a"], "delay_ms": 5, "interval_ms": 2000,
                    "timeout_ms": 500, "retries": 4, "successes": 1}],
        "services": [{"name": "api", "ports": [{"port": 53, "target": 5353, "protocol": "udp"}],
                      "headless": false, "publish_not_ready": true}],
        "namespace": "prod", "ordered_start": true, "container_name": "web", "containers": [],
        "pre_stop": [], "hooks": {"revision": 7, "verify": true},
        "health": {"test": ["CMD", "curl", "x"], "interval_ms": 1000},
        "update": {"parallelism": 1, "order": "stop-first", "delay_ms": 0, "monitor_ms": 30000,
                   "max_failure_ratio": 0.25, "failure_action": "rollback"},
        "rollback": {"parallelism": 0, "failure_action": "continue"},
        "hold": {"paused": true, "canary": 2, "weight": 10},
        "after": [{"job": "db", "condition": "healthy", "required": false}]})");
    const auto read = parse_job(job);
    ASSERT_TRUE(read) << read.error().detail;
    EXPECT_EQ(shown(*read), job);
}

TEST(JobJson, HasAPriorityOnlyWhereItIsSet) {
    EXPECT_FALSE(shown({}).contains("priority"));
    EXPECT_FALSE(shown({}).contains("preempts"));
    EXPECT_EQ(shown(parse_job(job_with("priority", INT32_MIN)).value())["priority"], INT32_MIN);
    EXPECT_EQ(shown(parse_job(job_with("preempts", false)).value())["preempts"], false);
    EXPECT_THAT(complaint("priority", "2147483648"),
                HasSubstr("priority: expected a whole number"));
}

TEST(JobJson, OfAPodComesBackAsItWent) {
    const auto pod = json::parse(R"({"name": "web", "image": "web:1",
        "containers": [{"name": "proxy", "role": "sidecar", "image": "proxy:1", "entrypoint": "",
                        "command": ["run"], "environment": {"K": "v"}, "cpus": 0.5, "memory": 67108864,
                        "cpu_reservation": 0.25, "memory_reservation": 33554432, "init": true,
                        "process": {"fs_group": 70}}],
        "mounts": [{"type": "scratch", "source": "s", "target": "/s", "read_only": false,
                    "in_memory": true, "size": 1024, "subpath": "a/b", "container": "proxy"}]})");
    const auto read = parse_job(pod);
    ASSERT_TRUE(read) << read.error().detail;
    EXPECT_EQ(shown(*read)["containers"], pod["containers"]);
    EXPECT_EQ(shown(*read)["mounts"], pod["mounts"]);
}

TEST(JobJson, OfABatchIsNeverRestartedAndHasValidSchedules) {
    const auto schedule = json::parse(R"([{"cron": "@daily", "timezone": "Asia/Tokyo",
                                           "concurrency": "queue", "missed_fires": "skip"}])");
    const auto read = parse_job(job_with("schedule", schedule));
    ASSERT_TRUE(read) << read.error().detail;
    EXPECT_EQ(read->restart, job::RestartPolicy::Never);
    EXPECT_EQ(shown(*read)["schedule"], schedule);
    EXPECT_THAT(complaint("schedule", R"([{"cron": "61 * * * *"}])"),
                HasSubstr("schedule[0].cron: '61 * * * *': minute '61'"));
    EXPECT_THAT(complaint("schedule", R"([{"cron": "@daily", "timezone": "localtime"}])"),
                HasSubstr("schedule[0].timezone: 'localtime' is not a time zone"));
    EXPECT_THAT(complaint("batch", R"({"retries": 101})"), HasSubstr("batch.retries"));
}

TEST(JobJson, HoldsWhateverAProcessMayBe) {
    for (std::uint64_t seed = 0; seed < 50; ++seed) {
        Random random{seed};
        job::ProcessWish wish;
        tests::draw(random, wish);
        wish = {.tty = wish.tty,
                .stdin_open = wish.stdin_open,
                .read_only = wish.read_only,
                .privileged = wish.privileged,
                .cap_add = {"CHOWN", "NET_ADMIN"},
                .sysctls = {{"net.core.somaxconn", "1"}},
                .ulimits = {{"nofile", {-1, -1}}},
                .new_privileges = wish.new_privileges};
        const auto once = process(process_json(wish));
        EXPECT_EQ(process(process_json(once)), once);
    }
}

TEST(JobJson, TellsOfPrivilegesOnlyWhatTheJobSaid) {
    using job::NewPrivileges;
    for (const bool no : {true, false}) {
        const json said{{"no_new_privileges", no}};
        const auto wish = process(said);
        EXPECT_EQ(wish.new_privileges, no ? NewPrivileges::Never : NewPrivileges::Asked);
        EXPECT_EQ(process_json(wish), said);
    }
    EXPECT_EQ(process_json({.new_privileges = NewPrivileges::Usual}), json::object());
    EXPECT_EQ(process_json({.no_new_privileges = false}), json({{"no_new_privileges", false}}))
        << "as a job of before has it";
}

TEST(JobJson, TakesCapabilitiesInEachSpelling) {
    EXPECT_THAT(process({{"cap_add", {"sys_time", "CAP_CHOWN", "CHOWN"}}}).cap_add,
                ElementsAre("CHOWN", "SYS_TIME"));
}

TEST(JobJson, SaysWhatIsWrongAndWhere) {
    EXPECT_EQ(complaint("replica", "3"), "replica: unknown field; did you mean 'replicas'?");
    EXPECT_EQ(complaint("frobnicate", "3"),
              "frobnicate: unknown field (docs/reference/api.md lists the fields)");
    EXPECT_EQ(complaint("process", R"({"usr": "x"})"),
              "process.usr: unknown field; did you mean 'user'?");

    const struct {
        const char* member;
        const char* value;
        const char* says;
    } cases[] = {
        {"replicas", "-1", "replicas: expected a whole number from 0 to 4294967295"},
        {"replicas", "1e99", "replicas: expected a whole number"},
        {"mode", R"("both")", "mode: expected one of replicated, global"},
        {"entrypoint", R"("sh")",
         "entrypoint: expected a list of strings, or \"\" to clear the image's value"},
        {"command", R"(["a\u0000b"])", "command: expected arguments without NUL bytes"},
        {"environment", R"({"K": 5})", "environment.K: expected a string"},
        {"cpus", R"("many")", "cpus: expected a number of CPUs"},
        {"memory", R"("64 apples")", "memory: expected a number of bytes or a size"},
        {"ports", R"(["80", "0"])",
         R"(PORT[/tcp|udp]" or ranges of equal length, such as "90-99:80-89", got "0")"},
        {"expose", "[80]",
         R"(expose: expected "PORT[/tcp|udp]" or a range, such as "80-89", got 80)"},
        {"constraints", R"(["node.zone=x"])", "ATTRIBUTE == VALUE"},
        {"update", R"({"max_failure_ratio": 1.5})",
         "update.max_failure_ratio: expected a number from 0 to 1"},
        {"update", R"({"order": "random"})", "update.order: expected one of"},
        {"post_start", "[{}]", "post_start[0].command: expected a program"},
        {"pre_stop", R"([{"command": ["x"], "timeout_ms": 0}])", "pre_stop[0].timeout_ms"},
        {"hooks", R"({"verify": true})", "hooks.revision: expected"},
        {"hooks", R"({"kind": "verify", "revision": 1})", "hooks.kind: expected the job name"},
        {"before", "{}", "before: unknown field"},
        {"process", "[]", "process: expected an object"},
        {"process", R"({"user": 1})", "process.user: expected a string"},
        {"process", R"({"tty": "yes"})", "process.tty: expected true or false"},
        {"process", R"({"pids_limit": -1})", "process.pids_limit: expected a whole number from 0"},
        {"process", R"({"oom_score_adj": 99999999999})", "process.oom_score_adj"},
        {"process", R"({"memswap_limit": 18446744073709551615})", "process.memswap_limit"},
        {"process", R"({"cap_add": "ALL"})", "process.cap_add: expected a list"},
        {"process", R"({"ulimits": {"nofile": 5}})", "process.ulimits.nofile"},
        {"process", R"({"sysctls": {"a": 5}})", "process.sysctls.a"},
        {"mounts", R"([{"type": "disk", "target": "/a"}])",
         "mounts[0].type: expected one of volume, bind, tmpfs"},
        {"mounts", R"([{"target": "/a", "mode": "8"}])",
         "mounts[0].mode: expected a string of octal digits"},
        {"files", R"([{"target": "/a"}])", "files[0].content: expected the content of the file"},
        {"files", R"([{"target": "/a", "content_base64": "?"}])",
         "files[0].content_base64: expected base64"},
        {"secrets", R"([{"source": "shoal/acme"}])", "secrets: 'shoal/acme' is reserved"},
        {"secrets", R"([{"target": "/a"}])", "secrets: '' is not a valid name of a secret"},
        {"secrets", R"([{"source": "a", "target": "../a"}])", "must be an absolute file path"},
        {"secrets", R"([{"source": "a"}, {"source": "a"}])", "'/run/secrets/a': is listed twice"},
        {"health", R"({"test": ["curl"]})", "health.test: expected [\"NONE\"]"},
        {"health", R"({"test": []})", "health.test: expected [\"NONE\"]"},
        {"after", R"([{"job": "db", "condition": "tired"}])",
         "after[0].condition: expected one of"},
    };

    for (const auto& [member, value, says] : cases) {
        EXPECT_THAT(complaint(member, value), HasSubstr(says)) << member << ": " << value;
    }
    EXPECT_EQ(parse_job({{"name", "web"}}).error().detail, "image: missing");
    EXPECT_EQ(parse_job(json::array()).error().detail, "expected an object that describes a job");
}

TEST(JobJson, RefusesInvalidStandbysAndBackups) {
    const std::map<std::string, std::string> cases{
        {R"({"standby": {"copies": 5}})", "at most 4 copies"},
        {R"({"standby": {"copies": 1, "every_ms": "4s"}})", "'every' must be"},
        {R"({"standby": {"copies": 1, "max_pause_ms": 0}})", "'max_pause' must be"},
        {R"({"standby": {"copies": 1, "after_ms": "25h"}})", "'after' must be"},
        {R"({"standby": {"copies": 1, "exclude": ["x"]}})", "'x' is not the source"},
        {R"({"standby": {"copies": 1}, "mode": "global"})", "of a global job"},
        {R"({"standby": {"every_ms": "9s"}})", "need 'copies'"},
        {R"({"standby": {"copies": 0}, "on_volume_node_loss": "standby"})", "is disabled"},
        {R"({"standby": {"every_ms": "1h"}, "on_volume_node_loss": "standby"})", "'max_loss'"},
        {R"({"backup": {"keep_daily": 1}})", "need 'enabled'"},
        {R"({"backup": {"enabled": true, "keep_daily": 10001}})", "at most 10000"},
        {R"({"backup": {"enabled": true, "schedule": "often"}})", "backup.schedule: "},
        {R"({"backup": {"enabled": true, "timezone": "../x"}})", "backup.timezone: "}};
    for (const auto& [text, expected] : cases) {
        json object{{"name", "db"}, {"image", "db"}};
        object.update(json::parse(text));
        const auto parsed = parse_job(object);
        EXPECT_THAT(parsed ? "" : parsed.error().detail, HasSubstr(expected)) << text;
    }
}

TEST(JobJson, TellsAStatedOomScoreOfZeroFromNone) {
    const auto pod_with = [](const char* process) {
        const json side = {{"name", "side"}, {"image", "s:1"}, {"process", json::parse(process)}};
        return parse_job(job_with("containers", json::array({side}))).value();
    };
    const auto silent = pod_with("{}");
    const auto zero = pod_with(R"({"oom_score_adj": 0})");
    EXPECT_FALSE(parse_job(shown(silent)).value().zero_oom_score);
    EXPECT_TRUE(zero.zero_oom_score);
    EXPECT_TRUE(parse_job(shown(zero)).value().zero_oom_score);
    EXPECT_TRUE(zero.container == silent.container);
}

// ---- the manual

// The cell of docs/reference/api.md that lists the fields of T and their flags.
template <class T>
std::string cell_of() {
    std::string fields;
    T any{};  // Of one that cannot be changed, a mount has the members of its kind alone.
    job::each_member(any, [&](const job::Member& member, const auto&...) {
        fields += (fields.empty() ? "`" : ", `") + std::string{member.name} + "`";
        const std::string flag = member.flag;
        if (!flag.empty()) fields += " (`" + flag.substr(flag.rfind(',') + 1) + "`)";
    });
    return "| " + fields + " |\n";
}

TEST(Manual, HasTheMembersOfAJob) {
    std::ifstream file{shoal::tests::source_tree() / "docs/reference/api.md"};
    const std::string manual{std::istreambuf_iterator<char>{file}, {}};
    for (const auto& cell : {cell_of<job::Spec>(),           cell_of<job::ProcessWish>(),
                             cell_of<job::Mount>(),          cell_of<job::File>(),
                             cell_of<job::OnChange>(),       cell_of<job::HealthCheck>(),
                             cell_of<job::After>(),          cell_of<job::ExecHook>(),
                             cell_of<job::ReleaseHooks>(),   cell_of<job::Schedule>(),
                             cell_of<job::BatchOptions>(),   cell_of<job::UpdatePolicy>(),
                             cell_of<job::RollbackPolicy>(), cell_of<job::Hold>(),
                             cell_of<job::SecretMount>(),    cell_of<job::StandbyOptions>(),
                             cell_of<job::BackupOptions>(),  cell_of<job::Route>(),
                             cell_of<job::RouteAuth>(),      cell_of<job::FixedResponse>(),
                             cell_of<job::Probe>(),          cell_of<job::PodContainer>(),
                             cell_of<job::ServiceName>(),    cell_of<job::ServicePort>()}) {
        EXPECT_NE(manual.find(cell), std::string::npos)
            << "docs/reference/api.md lacks this cell:\n"
            << cell;
    }
}

}  // namespace
}  // namespace shoal::api
