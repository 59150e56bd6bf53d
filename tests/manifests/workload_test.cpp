#include "tests/manifests/loading.h"

namespace shoal::manifests {
namespace {

TEST(Workload, ADeploymentHasTheDefaultsOfKubernetes) {
    const auto service = loaded(workload({})).services.at(0);
    EXPECT_FALSE(service.says_replicas);
    EXPECT_EQ(service.job.restart, job::RestartPolicy::Always);
    const auto& container = service.job.container;
    EXPECT_EQ(container.stop_grace_ms, 30'000U);
    EXPECT_EQ(container.health.kind, job::HealthCheck::Kind::Off);
    EXPECT_EQ(container.container_name, "main");
    EXPECT_EQ(container.labels.at("shoal.service-variables"), "true");
    EXPECT_FALSE(container.templates);
    EXPECT_TRUE(first_job(workload({.kind = "DaemonSet"})).global);
    const auto scaler =
        object("HorizontalPodAutoscaler", "a",
               "spec: {minReplicas: 2, scaleTargetRef: {kind: Deployment, name: web}}");
    EXPECT_EQ(first_job(workload({}) + scaler).replicas, 2U);
}

TEST(Workload, TheStrategyIsTheUpdatePolicy) {
    const auto policy = [](const std::string& strategy) {
        const auto update =
            first_job(workload({.spec = "replicas: 10, strategy: {" + strategy + "},"})).update;
        return std::pair{update.order, update.parallelism};
    };
    EXPECT_EQ(policy("type: Recreate"), std::pair(job::UpdateOrder::StopFirst, 0U));
    EXPECT_EQ(policy("rollingUpdate: {maxSurge: 25%}"),
              std::pair(job::UpdateOrder::StartFirst, 3U));
    EXPECT_EQ(policy("rollingUpdate: {maxSurge: 0}"), std::pair(job::UpdateOrder::StopFirst, 2U));
}

TEST(Workload, AStatefulSetHasNamesAndVolumesForEachReplica) {
    const auto spec = first_job(workload(
        {.kind = "StatefulSet",
         .name = "db",
         .spec = "serviceName: pg, volumeClaimTemplates: [{metadata: {name: data}, spec: {}}],",
         .pod = "volumes: [{name: data, persistentVolumeClaim: {claimName: overridden}}],",
         .container = "volumeMounts: [{name: data, mountPath: /data/, subPath: ./pg}],"}));
    EXPECT_TRUE(spec.ordered_start);
    EXPECT_EQ(spec.container.process.hostname, "db-{{.Replica.Index}}");
    EXPECT_EQ(spec.container.process.domainname, "pg.default.svc.cluster.local");
    EXPECT_THAT(spec.container.mounts,
                ElementsAre(job::Mount{
                    .source = "shop_data-db", .target = "/data", .copy = false, .subpath = "pg"}));
    EXPECT_FALSE(
        first_job(workload({.kind = "StatefulSet", .spec = "podManagementPolicy: Parallel,"}))
            .ordered_start);
}

TEST(Workload, AJobCannotWaitForASecondContainer) {
    const auto job = workload({.kind = "Job", .other_containers = "{name: b, image: 'b:1'},"});
    EXPECT_THAT(refused(job), ElementsAre("Job/web.spec.template.spec.containers[1]"));
}

TEST(Workload, AMisspeltKindGetsASuggestion) {
    const auto project = loaded(workload({.kind = "Deploymnet"}));
    EXPECT_EQ(project.findings.at(0).why, "unknown kind; did you mean 'Deployment'?");
}

TEST(Workload, AJobIsABatch) {
    const auto spec =
        first_job(workload({.kind = "Job",
                            .spec = "completions: 8, parallelism: 3, activeDeadlineSeconds: 60, "
                                    "completionMode: Indexed,"}));
    EXPECT_EQ(spec.replicas, 8U);
    EXPECT_EQ(spec.batch, (job::BatchOptions{true, 3, 6, 60'000}));
    EXPECT_EQ(spec.container.environment.at("JOB_COMPLETION_INDEX"), "{{.Replica.Index}}");
    EXPECT_EQ(first_job(workload({.kind = "Job", .spec = "completions: 2,"})).batch.parallelism,
              1U);
}

TEST(Workload, ACronJobIsASchedule) {
    const auto cron_job = [](const std::string& settings) {
        return object("CronJob", "report",
                      "spec: {" + settings + ", jobTemplate: {spec: {" + pod_template({}) + "}}}");
    };
    const auto spec = first_job(cron_job(
        "schedule: '0 2 * * ?', timeZone: Asia/Tokyo, concurrencyPolicy: Forbid, suspend: on"));
    EXPECT_THAT(spec.schedule, ElementsAre(job::Schedule{"0 2 * * *", "Asia/Tokyo"}));
    EXPECT_TRUE(job::is_suspended(spec));
    EXPECT_THAT(warned(cron_job("schedule: '@daily', concurrencyPolicy: Allow")),
                ElementsAre("CronJob/report.spec.concurrencyPolicy"));
    EXPECT_THAT(errors_of(cron_job("schedule: often")), ElementsAre(HasSubstr("spec.schedule")));
}

TEST(Workload, TheLongestProgressDeadlineIsThatOfTheProject) {
    const auto with = [](const std::string& seconds) {
        return workload(
            {.name = "w" + seconds, .spec = "progressDeadlineSeconds: " + seconds + ","});
    };
    EXPECT_EQ(loaded(workload({})).deadline_ms, 0U);
    EXPECT_EQ(loaded(with("600") + with("30") + workload({})).deadline_ms, 600'000U);
    EXPECT_EQ(loaded(with("5000000")).deadline_ms, 86'400'000U);
    EXPECT_EQ(loaded(with("2147483647")).deadline_ms, 0U);
    EXPECT_THAT(errors_of(with("soon")), ElementsAre(HasSubstr("progressDeadlineSeconds")));
}

TEST(Workload, SchedulingRulesAreConstraints) {
    const auto spec = first_job(workload(
        {.pod = "nodeSelector: {kubernetes.io/os: linux, kubernetes.io/hostname: n1, disk: ssd},"
                "topologySpreadConstraints: [{topologyKey: topology.kubernetes.io/zone}],"
                "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: ["
                "{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: "
                "web}}}]}},"}));
    EXPECT_THAT(spec.constraints,
                ElementsAre(job::Constraint{.attribute = "node.name", .value = "n1"},
                            job::Constraint{.attribute = "node.labels.disk", .value = "ssd"}));
    EXPECT_THAT(spec.spread, ElementsAre("node.zone"));
    EXPECT_EQ(spec.per_node_max, 1U);
}

TEST(Workload, WhatIsolatesOrGuardsIsRefused) {
    for (const char* setting :
         {"hostPID: true,", "hostUsers: false,", "runtimeClassName: gvisor,",
          "securityContext: {runAsNonRoot: true},",
          "securityContext: {seLinuxOptions: {level: s0}},",
          "securityContext: {seccompProfile: {type: Localhost}},",
          "nodeSelector: {kubernetes.io/os: windows},", "volumes: [{name: a, csi: {driver: b}}],",
          "volumes: [{name: a, hostPath: {path: /run/containerd/containerd.sock}}],",
          "volumes: [{name: a, secret: {secretName: gone}}],",
          "volumes: [{name: a, persistentVolumeClaim: {claimName: gone}}],"}) {
        EXPECT_THAT(refused(workload({.pod = setting})),
                    ElementsAre(HasSubstr("Deployment/web.spec.template.spec.")))
            << setting;
    }
}

TEST(Workload, AnAccountWithARoleIsRefusedIfThePodGetsItsToken) {
    const auto binding =
        object("RoleBinding", "b", "subjects: [{kind: ServiceAccount, name: api}]");
    EXPECT_THAT(refused(binding + workload({.pod = "serviceAccountName: api,"})),
                ElementsAre("Deployment/web.spec.template.spec.serviceAccountName"));
    EXPECT_THAT(refused(binding + workload({})), IsEmpty());
    EXPECT_THAT(
        refused(binding +
                workload({.pod = "serviceAccount: api, automountServiceAccountToken: false,"})),
        IsEmpty());
}

}  // namespace
}  // namespace shoal::manifests
