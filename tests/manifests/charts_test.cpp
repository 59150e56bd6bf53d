// What Helm charts commonly contain besides workloads, and when it is still refused.
#include "node/job/text.h"
#include "tests/manifests/loading.h"

namespace shoal::manifests {
namespace {

std::string with_policy(const std::string& spec) {
    return workload({.container = "ports: [{name: http, containerPort: 80}],"}) +
           object("NetworkPolicy", "p", "spec: {podSelector: {}, " + spec + "}");
}

std::string annotated_set(const std::string& value) {
    return object("StatefulSet", "db, annotations: {x-shoal: " + value + "}",
                  "spec: {volumeClaimTemplates: [{metadata: {name: d}, spec: {}}], " +
                      pod_template({.container = "volumeMounts: [{name: d, mountPath: /d}],"}) +
                      "}");
}

TEST(NetworkPolicy, ThatAdmitsEveryPeerGetsAWarning) {
    for (const char* spec :
         {"ingress: [{}]", "ingress: [{ports: [{port: 80}]}], egress: [{}]",
          "ingress: [{ports: [{port: http}]}]", "ingress: [{ports: [{port: 1, endPort: 90}]}]",
          "policyTypes: [Egress], egress: [{}]"}) {
        EXPECT_THAT(warned(with_policy(spec)), ElementsAre("NetworkPolicy/p")) << spec;
    }
}

TEST(NetworkPolicy, ThatIsolatesIsRefused) {
    for (const char* spec :
         {"", "ingress: [{from: [{podSelector: {}}]}]", "ingress: [{form: [a]}]", "ingress: [a]",
          "ingress: [{ports: [{port: 81}]}]", "ingress: [{ports: [{port: 80, protocol: UDP}]}]",
          "ingress: [{}], policyTypes: [Ingress, Egress]",
          "ingress: [{}], egress: [{ports: [{port: 53}]}]",
          "ingress: [{}], egress: [{to: [{podSelector: {}}]}]"}) {
        EXPECT_THAT(refused(with_policy(spec)), ElementsAre("NetworkPolicy/p")) << spec;
    }
}

TEST(Role, WithoutRulesGrantsNothing) {
    const auto bound = workload({}) + object("RoleBinding", "b",
                                             "roleRef: {kind: ClusterRole, name: r}, subjects: "
                                             "[{kind: ServiceAccount, name: default}]");
    auto source = source_of(bound + object("ClusterRole", "r", "rules: []"));
    EXPECT_THAT(refused(source.files.at(0).text), IsEmpty());
    source.ignored = {{"*", "spec"}};
    EXPECT_EQ(loaded(source).findings.at(0).path.back(), "serviceAccountName");
    for (const auto& role : {object("Role", "r", ""), object("ClusterRole", "r", "rules: [{}]"),
                             object("ClusterRole", "r", "aggregationRule: {}")}) {
        EXPECT_THAT(refused(bound + role), ElementsAre(HasSubstr("serviceAccountName"))) << role;
    }
}

TEST(Storage, AnAnnotationAsksForStandbysAndBackups) {
    const auto spec =
        first_job(annotated_set("'{on_volume_node_loss: standby, backup: {keep: {daily: 2}}}'"));
    EXPECT_EQ(spec.on_volume_loss, job::OnVolumeLoss::Standby);
    EXPECT_EQ(spec.standby.copies, 1U);
    EXPECT_EQ(spec.backup, (job::BackupOptions{.enabled = true, .keep_daily = 2}));
    EXPECT_EQ(first_job(annotated_set("{standby: {copies: 2}}")).standby.copies, 2U);
    EXPECT_EQ(first_job(annotated_set("'linger: 2s'")).linger_ms, 2'000U);
    for (const char* value :
         {"'{standy: true}'", "'standby: {evry: 5s}'", "'{'", "standby", "'backup: 3'"}) {
        EXPECT_THAT(errors_of(annotated_set(value)), ElementsAre(HasSubstr("annotations.x-shoal")))
            << value;
    }
}

TEST(Storage, WhatProtectsNoDataIsReported) {
    const auto text =
        workload({}) +
        object("PersistentVolumeClaim", "c, annotations: {x-shoal: a}",
               "spec: {storageClassName: longhorn}") +
        "--- {apiVersion: longhorn.io/v1beta2, kind: RecurringJob, metadata: {name: daily}}";
    EXPECT_THAT(warned(text), ElementsAre(HasSubstr("x-shoal"), "RecurringJob/daily"));
    EXPECT_THAT(loaded(text).findings.at(1).why,
                AllOf(HasSubstr("x-shoal: '{standby: true}'"), HasSubstr("nfs: {")));
}

TEST(NodeAffinity, MayListSeveralValues) {
    auto source = source_of(workload(
        {.pod = "affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: "
                "{nodeSelectorTerms: [{matchExpressions: [{key: disk, operator: In, values: [b, "
                "a]}]}]}}},"}));
    const auto spec = loaded(source).services.at(0).job;
    EXPECT_EQ(to_string(spec.constraints.at(0)), "node.labels.disk in (a,b)");
    source.ignored = {{"*", "spec", "template", "spec", "affinity"}};
    EXPECT_THAT(loaded(source).services.at(0).job.constraints, IsEmpty());
}

TEST(Pod, MayHaveTheNameOfADeployment) {
    const auto project =
        loaded(object("Pod", "web", "spec: {containers: [{name: a, image: a}]}") + workload({}));
    EXPECT_EQ(project.services.at(0).name, "web-pod");
    EXPECT_EQ(project.services.at(1).name, "web");
}

}  // namespace
}  // namespace shoal::manifests
