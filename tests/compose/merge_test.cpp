// What two files say of one key becomes one value: each rule with an example of its own.
#include "node/compose/loader/merge.h"

#include "node/compose/yaml/json.h"
#include "node/compose/yaml/yaml.h"
#include "tests/compose/files.h"

#include <gmock/gmock.h>

#include <string>

namespace shoal::compose {
namespace {

using ::testing::HasSubstr;

Value read_tree(const std::string& text) {
    auto root = parse_yaml(text);
    EXPECT_TRUE(root) << (root ? "" : to_string("f", root.error()));
    return root ? std::move(*root) : Value{};
}

// The keys of a service in two files, and what they come to; or what is wrong.
std::string sum(const std::string& earlier, const std::string& later) {
    auto into = read_tree(earlier);
    Problems problems;
    merge(into, read_tree(later), {"services", "web"}, problems);
    settle(into);
    return problems.empty() ? to_json(into).dump() : lines_of(problems.take());
}

struct Row {
    const char* earlier = "";
    const char* later = "";
    const char* sum = "";
};

void expect_sums(std::initializer_list<Row> rows) {
    for (const auto& row : rows) {
        EXPECT_EQ(sum(row.earlier, row.later), row.sum) << row.earlier << " + " << row.later;
    }
}

TEST(Merge, MapsKeyByKeyAndTheLaterScalarStays) {
    expect_sums({{"{a: 1, b: 2}", "{b: B, c: 3}", R"({"a":1,"b":"B","c":3})"},
                 {"{deploy: {replicas: 2, mode: replicated}}", "{deploy: {replicas: 3}}",
                  R"({"deploy":{"replicas":3,"mode":"replicated"}})"},
                 {"{image: a}", "{image: }", R"({"image":"a"})"},
                 {"{image: }", "{image: a}", R"({"image":"a"})"},
                 {"{ulimits: {nofile: 10}}", "{ulimits: {nofile: {soft: 1, hard: 2}}}",
                  R"({"ulimits":{"nofile":{"soft":1,"hard":2}}})"}});
}

TEST(Merge, ListsOneBehindTheOtherWithoutTwins) {
    expect_sums(
        {{"{dns: [1.1.1.1]}", "{dns: [8.8.8.8]}", R"({"dns":["1.1.1.1","8.8.8.8"]})"},
         {"{dns: 1.1.1.1}", "{dns: [8.8.8.8, 1.1.1.1]}", R"({"dns":["1.1.1.1","8.8.8.8"]})"},
         {"{cap_add: [KILL, CHOWN]}", "{cap_add: [CHOWN, FOWNER]}",
          R"({"cap_add":["KILL","CHOWN","FOWNER"]})"},
         {"{expose: [80]}", "{expose: ['80', 81]}", R"({"expose":["80",81]})"}});
}

TEST(Merge, CommandsAreReplaced) {
    expect_sums(
        {{"{command: [echo, foo]}", "{command: [echo, bar]}", R"({"command":["echo","bar"]})"},
         {"{command: [echo, foo]}", "{command: }", R"({"command":null})"},
         {"{entrypoint: [a, b]}", "{entrypoint: c}", R"({"entrypoint":"c"})"},
         {"{healthcheck: {test: [CMD, a], retries: 5}}", "{healthcheck: {test: [CMD, b]}}",
          R"({"healthcheck":{"test":["CMD","b"],"retries":5}})"}});
}

TEST(Merge, SettingsGoByNameInWhicheverForm) {
    expect_sums({{"{environment: {A: 1, B: 2}}", "{environment: [B=3, C=4=5, D]}",
                  R"({"environment":{"A":1,"B":"3","C":"4=5","D":null}})"},
                 {"{environment: [A=1, B=2, B=3]}", "{environment: {B: , C: 4}}",
                  R"({"environment":{"A":"1","B":null,"C":4}})"},
                 {"{labels: [a=1]}", "{labels: [a=2, b]}", R"({"labels":{"a":"2","b":null}})"},
                 {"{sysctls: {net.core.somaxconn: 1}}", "{sysctls: [net.core.somaxconn=2]}",
                  R"({"sysctls":{"net.core.somaxconn":"2"}})"},
                 {"{deploy: {labels: {a: 1}}}", "{deploy: {labels: [b=2]}}",
                  R"({"deploy":{"labels":{"a":1,"b":"2"}}})"}});
}

TEST(Merge, NamedThingsGoByName) {
    expect_sums({{"{depends_on: {db: {condition: service_healthy}}}", "{depends_on: [mail]}",
                  R"({"depends_on":{"db":{"condition":"service_healthy"},)"
                  R"("mail":{"condition":"service_started"}}})"},
                 {"{networks: [front]}", "{networks: {front: {aliases: [a]}, back: }}",
                  R"({"networks":{"front":{"aliases":["a"]},"back":null}})"}});
}

TEST(Merge, OfOneMountTheLaterStays) {
    expect_sums(
        {{"{volumes: [foo:/data, x:/x]}", "{volumes: [bar:/data/:ro, y:/y]}",
          R"({"volumes":["bar:/data/:ro","x:/x","y:/y"]})"},
         {"{volumes: [foo:/data]}", "{volumes: [{type: tmpfs, target: /data}]}",
          R"({"volumes":[{"type":"tmpfs","target":"/data"}]})"},
         {"{tmpfs: /run}", "{tmpfs: ['/run:size=1m', /tmp]}",
          R"({"tmpfs":["/run:size=1m","/tmp"]})"},
         {"{devices: ['/dev/a:/dev/x']}", "{devices: ['/dev/b:/dev/x:r']}",
          R"({"devices":["/dev/b:/dev/x:r"]})"},
         {"{secrets: [a, b]}", "{secrets: [{source: c, target: a}]}",
          R"({"secrets":[{"source":"c","target":"a"},"b"]})"},
         {"{configs: [{source: a, target: /etc/a}]}", "{configs: [{source: b, target: /etc/a}, a]}",
          R"({"configs":[{"source":"b","target":"/etc/a"},"a"]})"}});
}

TEST(Merge, PortsGoByAddressTargetPublishedAndProtocol) {
    expect_sums(
        {{"{ports: ['8080:80']}", "{ports: ['8443:443']}", R"({"ports":["8080:80","8443:443"]})"},
         {"{ports: ['8080:80', '53:53/udp']}",
          "{ports: [{target: 80, published: 8080, app_protocol: http}, '53:53']}",
          R"({"ports":[{"target":80,"published":8080,"app_protocol":"http"},)"
          R"("53:53/udp","53:53"]})"},
         {"{ports: ['127.0.0.1:8080:80', '[::1]:81:81']}",
          "{ports: ['8080:80/TCP', '0.0.0.0:8080:80', '[::1]:81:81/tcp']}",
          R"({"ports":["127.0.0.1:8080:80","[::1]:81:81/tcp","8080:80/TCP",)"
          R"("0.0.0.0:8080:80"]})"},
         {"{ports: [80]}", "{ports: ['80', 81]}", R"({"ports":["80",81]})"}});
}

TEST(Merge, HostsAndFilesOfVariablesGoByNameToo) {
    expect_sums({{"{extra_hosts: {db: 10.0.0.1, a: 10.0.0.9}}",
                  "{extra_hosts: ['db:10.0.0.2', 'db=10.0.0.3']}",
                  R"({"extra_hosts":["db:10.0.0.2","db=10.0.0.3","a=10.0.0.9"]})"},
                 {"{env_file: a.env}", "{env_file: [{path: a.env, required: false}, b.env]}",
                  R"({"env_file":[{"path":"a.env","required":false},"b.env"]})"}});
}

TEST(Merge, AFolderToBuildIsItsContext) {
    expect_sums({{"{build: ./web}", "{build: {args: [A=1]}}",
                  R"({"build":{"context":"./web","args":["A=1"]}})"},
                 {"{build: {context: a, args: {A: 1}}}", "{build: {args: [B=2]}}",
                  R"({"build":{"context":"a","args":{"A":1,"B":"2"}}})"}});
}

TEST(Merge, OptionsOfALogBelongToItsDriver) {
    expect_sums({{"{logging: {driver: a, options: {x: 1}}}", "{logging: {options: {y: 2}}}",
                  R"({"logging":{"driver":"a","options":{"x":1,"y":2}}})"},
                 {"{logging: {driver: a, options: {x: 1}}}", "{logging: {driver: b}}",
                  R"({"logging":{"driver":"b"}})"}});
}

TEST(Merge, ResetTakesOutAndOverrideReplaces) {
    expect_sums(
        {{"{image: a, ports: ['8080:80'], environment: {FOO: BAR}}",
          "{ports: !reset [], environment: {FOO: !reset null}}",
          R"({"image":"a","environment":{}})"},
         {"{environment: [FOO=BAR, A=1]}", "{environment: {FOO: !reset }}",
          R"({"environment":{"A":"1"}})"},
         {"{ports: ['8080:80', '81:81']}", "{ports: [!reset '81:81']}", R"({"ports":["8080:80"]})"},
         {"{ports: ['8080:80']}", "{ports: !override ['8443:443']}", R"({"ports":["8443:443"]})"},
         {"{build: {context: a, target: b}}", "{build: !override {context: c}}",
          R"({"build":{"context":"c"}})"},
         {"{}", "{a: !reset null, b: !override 5}", R"({"b":5})"}});
}

TEST(Merge, AMapAndAListDoNotGoTogether) {
    EXPECT_THAT(sum("{x-a: {a: 1}}", "{x-a: [1]}"),
                HasSubstr("f:1:7: services.web.x-a: a list cannot be merged with a map from an "
                          "earlier file; use the same form in both, or put '!override'"));
}

}  // namespace
}  // namespace shoal::compose
