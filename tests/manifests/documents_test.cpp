#include "tests/manifests/loading.h"

namespace shoal::manifests {
namespace {

using FileTexts = std::map<std::string, std::string>;

Source kustomized(const FileTexts& files) {
    return {.files = {{"prod/kustomization.yaml", files.at("prod/kustomization.yaml")}},
            .directory = "/shop/prod",
            .read = [files](const std::string& path) -> Result<std::string> {
                if (!files.contains(path)) return fail(Errc::NotFound, "no such file");
                return files.at(path);
            }};
}

std::string pod_in(const std::string& name_space, const std::string& name) {
    return object("Pod", name + ", namespace: " + name_space,
                  "spec: {containers: [{name: a, image: b}]}");
}

TEST(Documents, AManifestHasAVersionAndAKind) {
    EXPECT_TRUE(is_manifest("a: 1\n---\napiVersion: v1\nkind: Pod\n"));
    EXPECT_TRUE(is_manifest("\xEF\xBB\xBF{\"apiVersion\": \"v1\", \"kind\": \"List\"}"));
    EXPECT_TRUE(is_manifest("apiVersion: v1\r\nkind: Pod\r\nspec: [\r\n"));
    EXPECT_FALSE(is_manifest("services: {a: {environment: {apiVersion: v1, kind: x}}}"));
}

TEST(Documents, ReadsUtf16AndLists) {
    std::string wide = "\xFF\xFE";
    for (const char c : "apiVersion: v1\r\nkind: List\r\nitems:\r\n- " + workload({}).substr(4)) {
        wide += {c, '\0'};
    }
    EXPECT_TRUE(is_manifest(wide));
    EXPECT_EQ(loaded(wide).services.at(0).name, "web");
}

TEST(Documents, NamesTheProject) {
    EXPECT_EQ(loaded(workload({})).name, "shop");
    auto source = source_of(workload({}) + pod_in("books", "a"));
    EXPECT_EQ(load_name(source).value().name, "books");
    EXPECT_EQ(loaded(source).named_by, compose::NamedBy::File);
    source.project = "mine";
    EXPECT_EQ(loaded(source).name, "mine");
    EXPECT_EQ(loaded(source).services.at(0).job.naming.name_space, "books");
    source.project = "No Name";
    EXPECT_THAT(errors_of(source), ElementsAre(HasSubstr("not a valid project name")));
    EXPECT_THAT(errors_of(pod_in("one", "a") + pod_in("two", "b")),
                ElementsAre(AllOf(HasSubstr("app.yaml:2:"), HasSubstr("for each namespace"))));
}

TEST(Documents, AnUnknownFieldIsAnErrorWithItsPlace) {
    auto source = source_of(workload({}));
    source.files.push_back({"db.yaml", "\n" + workload({.name = "db", .spec = "replica: 2,"})});
    EXPECT_THAT(
        errors_of(source),
        ElementsAre(AllOf(HasSubstr("db.yaml:2:"),
                          HasSubstr("'replica' in Deployment/db.spec; did you mean 'replicas'?"))));
    EXPECT_THAT(errors_of(workload({.spec = "replicas: many,"})),
                ElementsAre(HasSubstr("spec.replicas: 'many' is not valid")));
    EXPECT_THAT(errors_of(object("ConfigMap", "a", "data: {}")),
                ElementsAre(HasSubstr("no workload")));
}

TEST(Documents, WhatGeneratorsWriteIsNotReported) {
    const auto project =
        loaded(object("Deployment", "web, creationTimestamp: null",
                      "status: {a: 1}, spec: {strategy: {}, " +
                          pod_template({.pod = "hostPID: no, dnsPolicy: ClusterFirst,",
                                        .container = "resources: {},"}) +
                          "}"));
    EXPECT_THAT(project.findings, IsEmpty());
    EXPECT_THAT(project.remarks, IsEmpty());
}

TEST(Documents, ALaterObjectReplacesAnEarlierOne) {
    const auto text = workload({}) + workload({.spec = "replicas: 3,"});
    EXPECT_EQ(first_job(text).replicas, 3U);
    EXPECT_THAT(warned(text), ElementsAre("Deployment/web"));
    EXPECT_THAT(errors_of(workload({}) + workload({.kind = "DaemonSet"})),
                ElementsAre(HasSubstr("the same job")));
}

TEST(Documents, OtherKindsAreReported) {
    const auto text =
        workload({}) + object("NetworkPolicy", "deny", "spec: {}") +
        object("HTTPRoute", "route", "spec: {}") + object("Namespace", "shop", "spec: {}") +
        "--- {apiVersion: serving.knative.dev/v1, kind: Service, metadata: {name: fn}}\n";
    EXPECT_THAT(refused(text), ElementsAre("NetworkPolicy/deny", "Service/fn"));
    EXPECT_THAT(warned(text), ElementsAre("HTTPRoute/route"));
    EXPECT_THAT(paths_with(compose::Treatment::Harmless, text), ElementsAre("Namespace/shop"));
}

TEST(Documents, ReadsManyObjectsFromOneFile) {
    std::string text;
    for (int i = 0; i < 150; ++i) {
        const auto name = "web" + std::to_string(i);
        text += workload({.name = name});
        text += object("Service", name, "spec: {selector: {tier: all, app: " + name + "}}");
    }
    EXPECT_EQ(loaded(text).services.at(149).job.naming.services.at(0).name, "web149");
}

TEST(Kustomization, ReadsResourcesGeneratorsAndImages) {
    const auto project = loaded(kustomized(
        {{"prod/kustomization.yaml",
          "resources: [../base]\nnamespace: live\nimages: [{name: app, newName: own/app, newTag: "
          "'2'}]\n"
          "configMapGenerator: [{name: conf, literals: ['A=\"1\"'], files: [B=b.txt]}]\n"
          "secretGenerator: [{name: keys, envs: [keys.env]}]"},
         {"prod/b.txt", "two"},
         {"prod/keys.env", "# comment\r\nC=$three\r\n"},
         {"base/kustomization.yml", "resources: [web.yaml]"},
         {"base/web.yaml",
          workload({.container =
                        "envFrom: [{configMapRef: {name: conf}}, {secretRef: {name: keys}}],"})}}));
    EXPECT_EQ(project.name, "live");
    const auto& container = project.services.at(0).job.container;
    EXPECT_EQ(container.image, "own/app:2");
    EXPECT_THAT(container.environment,
                ElementsAre(Pair("A", "1"), Pair("B", "two"), Pair("C", "$three")));
}

TEST(Kustomization, ReportsWhatItCannotDo) {
    const auto errors = [](const char* text) {
        return errors_of(kustomized({{"prod/kustomization.yaml", text}}));
    };
    EXPECT_THAT(errors("resources: [., ../prod]"), Contains(HasSubstr("includes itself")));
    EXPECT_THAT(errors("resources: [gone.yaml]"),
                ElementsAre(HasSubstr("'gone.yaml': no such file")));
    const auto project = loaded(kustomized({{"prod/kustomization.yaml", "patches: [{path: a}]"}}));
    EXPECT_TRUE(is_refused(project.findings.at(0)));
    EXPECT_THAT(project.findings.at(0).why, HasSubstr("kubectl kustomize"));
}

}  // namespace
}  // namespace shoal::manifests
