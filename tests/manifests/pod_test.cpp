#include "tests/manifests/loading.h"

namespace shoal::manifests {
namespace {

job::Template template_with(const Parts& parts, const std::string& others = {}) {
    return first_job(workload(parts) + others).container;
}

std::string data_objects() {
    return object("ConfigMap", "conf", "data: {A: a, B: '${b}'}") +
           object("Secret", "keys", "data: {P: b2xk, Q: cQ==}, stringData: {P: new}");
}

TEST(Pod, ThePullPolicyAlwaysGetsARemark) {
    EXPECT_THAT(loaded(workload({.container = "imagePullPolicy: Always,"})).remarks,
                ::testing::Contains(::testing::Field(&compose::Problem::what,
                                                     ::testing::HasSubstr("restart --pull"))));
}

TEST(Pod, ContainersHaveRolesAndTheirOwnItems) {
    const auto pod = template_with(
        {.pod =
             "volumes: [{name: tmp, emptyDir: {medium: Memory, sizeLimit: 1Mi}}], initContainers: ["
             "{name: setup, image: b, volumeMounts: [{name: tmp, mountPath: /t}]}, {name: proxy, "
             "image: c, restartPolicy: Always}],",
         .other_containers =
             "{name: logs, image: d, lifecycle: {preStop: {exec: {command: [flush]}}}}"});
    ASSERT_EQ(pod.containers.size(), 3U);
    EXPECT_EQ(pod.containers[0].role, job::ContainerRole::Init);
    EXPECT_EQ(pod.containers[1].role, job::ContainerRole::Sidecar);
    EXPECT_EQ(pod.containers[2].role, job::ContainerRole::Companion);
    EXPECT_THAT(pod.mounts, ElementsAre(job::Mount{.kind = job::MountKind::Scratch,
                                                   .source = "tmp",
                                                   .target = "/t",
                                                   .size_bytes = 1U << 20U,
                                                   .in_memory = true,
                                                   .container = "setup"}));
    EXPECT_THAT(pod.pre_stop,
                ElementsAre(job::ExecHook{.command = {"flush"}, .container = "logs"}));
}

TEST(Pod, QuantitiesAreThoseOfKubernetes) {
    const auto pod = template_with({.container = "resources: {limits: {cpu: 1.1, memory: 128Mi}, "
                                                 "requests: {cpu: 100m, memory: 12e6}},"});
    EXPECT_EQ(pod.need, (job::Resources{1100, 128U << 20U}));
    EXPECT_EQ(pod.reservation, (job::Resources{100, 12'000'000}));
    for (const std::string amount : {"1GB", "-1", "nan", "1e99", "512m"}) {
        EXPECT_THAT(
            errors_of(workload({.container = "resources: {limits: {memory: " + amount + "}},"})),
            ElementsAre(HasSubstr("limits.memory")));
    }
}

TEST(Pod, VariablesComeFromAllSources) {
    const auto pod = template_with(
        {.container = "resources: {limits: {cpu: 1500m}}, envFrom: [{configMapRef: {name: conf}}, "
                      "{prefix: S_, secretRef: {name: keys}}],"
                      "env: [{name: A, value: '$(A)$(IP)$$(A)$HOME'}, {name: IP, valueFrom: "
                      "{fieldRef: {fieldPath: status.podIP}}},"
                      "{name: N, valueFrom: {resourceFieldRef: {resource: limits.cpu}}},"
                      "{name: O, valueFrom: {secretKeyRef: {name: gone, key: k, optional: true}}}],"
                      "command: [run], args: ['$(IP):80'],"},
        data_objects());
    EXPECT_THAT(pod.environment, ElementsAre(Pair("A", "a$(IP)$(A)$HOME"), Pair("B", "${b}"),
                                             Pair("IP", "{{.Replica.Address}}"), Pair("N", "2"),
                                             Pair("S_P", "new"), Pair("S_Q", "q")));
    EXPECT_THAT(pod.entrypoint, ElementsAre("run"));
    EXPECT_THAT(pod.command, ElementsAre("{{.Replica.Address}}:80"));
    EXPECT_TRUE(pod.templates);
}

TEST(Pod, TextIsNeverFilledInAsATemplate) {
    const std::string variable = "env: [{name: A, value: '{{.Node.ID}}'}],";
    EXPECT_THAT(refused(workload({.container = variable})), IsEmpty());
    EXPECT_THAT(refused(workload({.kind = "StatefulSet", .container = variable})),
                ElementsAre(HasSubstr("env[0].value")));
}

TEST(Pod, VariablesCannotGrowWithoutBound) {
    std::string variables = "env: [{name: A, value: xx}";
    for (int i = 0; i < 64; ++i) {
        variables += ", {name: A, value: '$(A)$(A)'}";
    }
    EXPECT_THAT(errors_of(workload({.container = variables + "],"})),
                Contains(HasSubstr("longer than 64 KiB")));
}

TEST(Pod, ConfigMapsAndSecretsAreFiles) {
    const auto pod = template_with({.pod = "securityContext: {fsGroup: 7}, volumes: [{name: c, "
                                           "configMap: {name: conf, defaultMode: 0755}},"
                                           "{name: s, projected: {sources: [{secret: {name: keys, "
                                           "items: [{key: Q, path: d/q, mode: 256}]}}]}}],",
                                    .container = "volumeMounts: [{name: c, mountPath: /etc/a, "
                                                 "subPath: A}, {name: s, mountPath: /keys}],"},
                                   data_objects());
    EXPECT_THAT(pod.files, ElementsAre(job::File{"/etc/a", to_blob("a"), 0, 7, 0755},
                                       job::File{"/keys/d/q", to_blob("q"), 0, 7, 0440, true}));
    EXPECT_THAT(
        pod.mounts,
        ElementsAre(job::Mount{
            .kind = job::MountKind::Tmpfs, .target = "/keys", .read_only = true, .mode = 0755}));
    EXPECT_THAT(errors_of(workload({}) + object("Secret", "s", "data: {a: 'hunter2!'}")),
                ElementsAre(AllOf(HasSubstr("not base64"), testing::Not(HasSubstr("hunter2")))));
}

TEST(Pod, AClaimIsAVolumeOrItsPersistentVolume) {
    const auto user =
        workload({.pod = "volumes: [{name: v, persistentVolumeClaim: {claimName: data}}],",
                  .container = "volumeMounts: [{name: v, mountPath: /v}],"});
    const auto claim = object("PersistentVolumeClaim", "data", "spec: {storageClassName: nas}");
    const auto share = [](const std::string& storage_class) {
        return object("PersistentVolume", "pv",
                      "spec: {storageClassName: " + storage_class +
                          ", mountOptions: [hard], nfs: {server: nas.test, path: /x}}");
    };
    EXPECT_THAT(first_job(user + claim).container.mounts,
                ElementsAre(job::Mount{
                    .source = "shop_data", .target = "/v", .shared = true, .copy = false}));
    EXPECT_THAT(first_job(user + claim + share("nas")).container.mounts,
                ElementsAre(job::Mount{.kind = job::MountKind::Share,
                                       .target = "/v",
                                       .fs_type = "nfs",
                                       .device = ":/x",
                                       .options = "addr=nas.test,hard"}));
    EXPECT_THAT(refused(user + claim + share("other")), ElementsAre("PersistentVolume/pv"));
    EXPECT_TRUE(first_job(user).container.mounts.at(0).external);
}

TEST(Pod, ProbesResolvePortNames) {
    const auto probes =
        template_with(
            {.container =
                 "ports: [{name: http, containerPort: 8080}],"
                 "readinessProbe: {httpGet: {port: http, path: 'a b', httpHeaders: [{name: X, "
                 "value: y}]}, successThreshold: 2},"
                 "livenessProbe: {tcpSocket: {port: 81}, initialDelaySeconds: 5, periodSeconds: 0},"
                 "startupProbe: {grpc: {port: 82, service: s}, failureThreshold: 30},"})
            .probes;
    ASSERT_EQ(probes.size(), 3U);
    EXPECT_THAT(probes[0].check.test, ElementsAre("8080/a%20b", "X: y"));
    EXPECT_EQ(probes[0].successes, 2U);
    EXPECT_EQ(probes[1].check,
              (job::HealthCheck{job::HealthCheck::Kind::Tcp, {"81"}, 10'000, 1'000, 3}));
    EXPECT_EQ(probes[1].delay_ms, 5'000U);
    EXPECT_EQ(probes[2].check,
              (job::HealthCheck{job::HealthCheck::Kind::Grpc, {"82", "s"}, 10'000, 1'000, 30}));
    EXPECT_THAT(errors_of(workload({.container = "livenessProbe: {tcpSocket: {port: web}},"})),
                ElementsAre(HasSubstr("tcpSocket.port")));
}

TEST(Pod, TheContainersSecurityContextOverridesThePods) {
    const auto project = loaded(workload(
        {.pod = "securityContext: {runAsUser: 1, runAsGroup: 2, runAsNonRoot: true, fsGroup: 3},",
         .container = "securityContext: {runAsUser: 9, allowPrivilegeEscalation: false, "
                      "readOnlyRootFilesystem: yes,"
                      "capabilities: {drop: [all], add: [SYS_ADMIN]}},"}));
    const auto& process = project.services.at(0).job.container.process;
    EXPECT_EQ(process.user, "9:2");
    EXPECT_EQ(process.fs_group, 3U);
    EXPECT_TRUE(process.read_only);
    EXPECT_FALSE(job::gains_privileges(process));
    EXPECT_THAT(job::capabilities_of(process), ElementsAre("SYS_ADMIN"));
    EXPECT_EQ(project.services.at(0).privileges.at(0).file, "app.yaml");
    EXPECT_THAT(project.findings, IsEmpty());
}

}  // namespace
}  // namespace shoal::manifests
