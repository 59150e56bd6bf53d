#include "tests/manifests/loading.h"

namespace shoal::manifests {
namespace {

std::string web_service(const std::string& settings, const std::string& name = "front") {
    return object("Service", name, "spec: {selector: {tier: all}, " + settings + "}");
}

std::string ingress_with(const std::string& annotations, const std::string& path,
                         const std::string& tls = {}) {
    return workload({}) + web_service("ports: [{name: http, port: 80, targetPort: 8080}]") +
           object("Ingress", "in, annotations: {" + annotations + "}",
                  "spec: {tls: [" + tls + "], rules: [{host: shop.test, http: {paths: [{" + path +
                      ", backend: {service: {name: front, port: {name: http}}}}]}}]}");
}

TEST(Service, NamesEveryWorkloadThatItSelects) {
    const auto project =
        loaded(workload({.name = "a", .container = "ports: [{name: http, containerPort: 81}],"}) +
               workload({.name = "b", .container = "ports: [{name: http, containerPort: 82}],"}) +
               workload({.name = "c"}) + web_service("ports: [{port: 80, targetPort: http}]"));
    EXPECT_THAT(project.services.at(0).job.naming.services,
                ElementsAre(job::ServiceName{"front", {{80, 81}}}));
    EXPECT_THAT(project.services.at(1).job.naming.services,
                ElementsAre(job::ServiceName{"front", {{80, 82}}}));
    EXPECT_THAT(project.services.at(2).job.naming.services, IsEmpty());
    EXPECT_THAT(project.services.at(0).job.container.ports,
                ElementsAre(job::PortWish{.container_port = 81, .reach = job::PortReach::Exposed}));
}

TEST(Service, AHeadlessNameListsItsTargets) {
    const auto spec = first_job(
        workload({}) + web_service("clusterIP: None, publishNotReadyAddresses: true, "
                                   "ports: [{name: peer, port: 80, targetPort: 81}, {port: 81}]"));
    EXPECT_THAT(
        spec.naming.services,
        ElementsAre(job::ServiceName{"front", {{81, 81, job::Protocol::Tcp, "peer"}}, true, true}));
}

TEST(Service, PublishesPorts) {
    const auto ports = [](const std::string& settings) {
        return first_job(workload({}) + web_service(settings)).container.ports;
    };
    EXPECT_THAT(ports("type: LoadBalancer, ports: [{port: 80, targetPort: 81}]"),
                ElementsAre(job::PortWish{.host_port = 80, .container_port = 81}));
    EXPECT_THAT(ports("type: NodePort, ports: [{port: 80, nodePort: 30001}]"),
                ElementsAre(job::PortWish{.host_port = 30'001, .container_port = 80}));
    EXPECT_THAT(ports("type: NodePort, ports: [{port: 80}]").at(0).host_port,
                AllOf(testing::Ge(30'000), testing::Le(32'767)));
}

TEST(Service, ReportsWhatItCannotDo) {
    const std::string balancer = "type: LoadBalancer, ports: [{port: 80}]";
    EXPECT_THAT(refused(workload({}) + web_service(balancer) + web_service(balancer, "second")),
                ElementsAre("Service/second.spec.ports[0].port"));
    EXPECT_THAT(
        refused(workload({}) + web_service(balancer + ", loadBalancerSourceRanges: [10.0.0.0/8]")),
        ElementsAre("Service/front.spec.loadBalancerSourceRanges"));
    EXPECT_THAT(
        refused(workload({}) +
                web_service(balancer, "a, annotations: {cloud/load-balancer-internal: 'true'}")),
        ElementsAre(HasSubstr("load-balancer-internal")));
    EXPECT_THAT(warned(workload({}) + object("Service", "db",
                                             "spec: {type: ExternalName, externalName: db.test}")),
                ElementsAre("Service/db"));
}

TEST(Ingress, APathIsARouteToTheTargetPort) {
    const auto route = [](const std::string& path) {
        return first_job(ingress_with("", path)).routes.at(0);
    };
    EXPECT_EQ(
        route("path: /api/, pathType: Prefix"),
        (job::Route{.host = "shop.test", .path = "/api", .port = 8080, .tls = job::RouteTls::Off}));
    EXPECT_TRUE(route("path: /a, pathType: Exact").exact);
    EXPECT_TRUE(route("path: /a").prefix);
    EXPECT_THAT(refused(ingress_with("", "path: '/a[0-9]+'")),
                ElementsAre(HasSubstr("paths[0].path")));
}

TEST(Ingress, ACertificateComesFromItsSecretOrFromTheGateway) {
    const std::string tls = "{hosts: ['*.test'], secretName: cert}";
    const auto service = loaded(ingress_with("", "path: /", tls) +
                                object("Secret", "cert", "stringData: {tls.crt: c, tls.key: k}"))
                             .services.at(0);
    EXPECT_EQ(service.job.routes.at(0).cert, "route.shop.cert.crt");
    EXPECT_THAT(service.route_secrets,
                ElementsAre(Pair("route.shop.cert.crt", "c"), Pair("route.shop.cert.key", "k")));
    EXPECT_THAT(refused(ingress_with("", "path: /", tls)),
                ElementsAre("Ingress/in.spec.tls[0].secretName"));
    const auto issued = ingress_with("cert-manager.io/cluster-issuer: a", "path: /", tls);
    EXPECT_THAT(refused(issued), IsEmpty());
    EXPECT_EQ(first_job(issued).routes.at(0).tls, job::RouteTls::Auto);
}

TEST(Ingress, TheTimeoutAndTheProtocolOfTheBackendApply) {
    const auto route = [](const std::string& annotation) {
        return first_job(ingress_with("nginx.ingress.kubernetes.io/" + annotation, "path: /"))
            .routes.at(0);
    };
    EXPECT_EQ(route("proxy-read-timeout: '3600'").timeout_ms, 3'600'000U);
    EXPECT_EQ(route("proxy-read-timeout: '604800'").timeout_ms, 86'400'000U);
    EXPECT_EQ(route("proxy-read-timeout: long").timeout_ms, 0U);
    EXPECT_TRUE(route("backend-protocol: HTTPS").replica_tls);
}

TEST(Ingress, AnAnnotationThatMayGuardAppliesOrIsRefused) {
    const auto route =
        first_job(ingress_with(
                      "nginx.ingress.kubernetes.io/whitelist-source-range: '10.0.0.0/8, 192.0.2.1',"
                      "nginx.ingress.kubernetes.io/rewrite-target: /$2",
                      "path: '/api(/|$)(.*)'"))
            .routes.at(0);
    EXPECT_THAT(route.allow, ElementsAre("10.0.0.0/8", "192.0.2.1"));
    EXPECT_EQ(route.path, "/api");
    EXPECT_TRUE(route.strip_path);
    for (const char* annotation :
         {"nginx.ingress.kubernetes.io/auth-url: a",
          "nginx.ingress.kubernetes.io/server-snippet: a",
          "nginx.ingress.kubernetes.io/whitelist-source-rang: a",
          "traefik.ingress.kubernetes.io/router.middlewares: a",
          "traefik.ingress.kubernetes.io/router.entrypoints: lan",
          "kubernetes.io/ingress.class: tailscale", "nginx.ingress.kubernetes.io/auth-type: basic",
          "konghq.com/plugins: a"}) {
        EXPECT_THAT(refused(ingress_with(annotation, "path: /")),
                    ElementsAre(HasSubstr("annotations")))
            << annotation;
    }
}

TEST(Ingress, APrivateClassAdmitsPrivateAddresses) {
    const std::string internal = "kubernetes.io/ingress.class: internal,";
    EXPECT_THAT(first_job(ingress_with(internal, "path: /")).routes.at(0).allow,
                Contains("192.168.0.0/16"));
    const auto listed = ingress_with(
        internal + "nginx.ingress.kubernetes.io/allowlist-source-range: 10.0.0.0/8", "path: /");
    EXPECT_THAT(refused(listed), IsEmpty());
    EXPECT_THAT(first_job(listed).routes.at(0).allow, ElementsAre("10.0.0.0/8"));
}

TEST(Ingress, LimitsAndPasswordsApplyUnlessTheyAreLeftOut) {
    std::string annotations = "kubernetes.io/ingress.class: internal";
    for (const char* one :
         {"limit-rps: '5'", "limit-connections: '9'", "auth-type: basic",
          "auth-secret: default/users", "auth-realm: a", "proxy-read-timeout: '9'"}) {
        annotations.append(", nginx.ingress.kubernetes.io/").append(one);
    }
    const auto text = ingress_with(annotations, "path: /");
    EXPECT_THAT(refused(text), ElementsAre(HasSubstr("auth-secret")));
    auto source = source_of(text + object("Secret", "users", "stringData: {auth: 'a:b'}"));
    const auto service = loaded(source).services.at(0);
    EXPECT_EQ(service.job.routes.at(0).rate, "5/s");
    EXPECT_EQ(service.job.routes.at(0).concurrent, 9U);
    EXPECT_THAT(service.route_secrets,
                ElementsAre(Pair(service.job.routes.at(0).auth.basic, "a:b")));
    source.ignored = {{"Ingress/in", "metadata", "annotations"}};
    EXPECT_EQ(loaded(source).services.at(0).job.routes,
              first_job(ingress_with("", "path: /")).routes);
}

TEST(Services, ANodePortRequiresItsType) {
    const auto service = object("Service", "web", "spec: {ports: [{port: 80, nodePort: 30080}]}");
    EXPECT_THAT(errors_of(workload({}) + service), ElementsAre(HasSubstr("the type NodePort")));
}

}  // namespace
}  // namespace shoal::manifests
