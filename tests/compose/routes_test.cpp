// `x-shoal.routes`, and the labels of other proxies.
#include "node/api/job_json.h"
#include "node/compose/hook_jobs.h"
#include "node/compose/render.h"
#include "tests/compose/files.h"

#include <gmock/gmock.h>

namespace shoal::compose {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Pair;

// As JSON with single quotes.
std::vector<std::string> routes_of(const Service& service) {
    std::vector<std::string> out;
    for (const auto& route : service.job.routes) {
        std::ranges::replace(out.emplace_back(api::to_json(route).dump()), '"', '\'');
    }
    return out;
}

std::string file_with_route(const std::string& route) {
    return "services:\n  web:\n    image: web\n    x-shoal:\n      routes: [" + route + "]\n";
}

std::string file_with_labels(const std::vector<std::string>& labels) {
    return Json{{"x-shoal", {{"routes", "labels"}}},
                {"services", {{"web", {{"image", "web"}, {"labels", labels}}}}}}
        .dump();
}

std::string file_with_redirect(const std::string& regex, const std::string& replacement,
                               const std::string& rule = "Host(`a.test`)") {
    const std::string router = "traefik.http.routers.r.";
    const std::string option = "traefik.http.middlewares.m.redirectregex.";
    return file_with_labels({router + "rule=" + rule, router + "tls=true", router + "middlewares=m",
                             option + "regex=" + regex, option + "replacement=" + replacement,
                             option + "permanent=true"});
}

TEST(Routes, ARegexRedirectOfTraefikBecomesRoutes) {
    const auto routes = [](const auto&... parts) {
        return routes_of(loaded(file_with_redirect(parts...)).services.at(0));
    };
    const char* plain = "{'host':'a.test'}";
    EXPECT_THAT(routes("^https://a.test/old", "https://b.test/new"),
                ElementsAre("{'host':'a.test','path':'/"
                            "old','prefix':true,'strip_path':true,'redirect':'https://b.test/new'}",
                            plain));
    EXPECT_THAT(
        routes("https://(.*)/.well-known/(?:card|cal)dav", "https://$${1}/dav/"),
        ElementsAre(HasSubstr("/.well-known/carddav"), HasSubstr("'https://a.test/dav/'"), plain));
    EXPECT_THAT(routes(R"(^https?://(?:www\.)?(.+))", "https://$$1",
                       "Host(`www.a.test`) || Host(`a.test`)"),
                ElementsAre("{'host':'www.a.test','redirect':'https://a.test'}", plain));
    EXPECT_THAT(
        routes("^(https?://[^/]+/[a-z0-9_]+)$$", "$${1}/", "Host(`a.test`) && PathPrefix(`/app`)")
            .at(0),
        HasSubstr("'/app','exact':true,'strip_path':true,'redirect':'https://a.test/app/'"));
    EXPECT_THAT(routes("^https://b.test/(.*)", "https://c.test/$$1"), ElementsAre(plain));
    EXPECT_THAT(loaded(file_with_redirect("^https://a.test/old", "/new")).remarks,
                testing::Contains(testing::Field(&Problem::what, HasSubstr("308"))));
    for (const char* regex : {"(.*).php$$", "^https://a.test/(.*)/edit", "^https://a.test/[0-9]+",
                              "/admin", "^https://a.test/a.*", "(", "a)", "[", "a{2}", "\\"}) {
        EXPECT_THAT(complaints(file_with_redirect(regex, "https://b.test/")),
                    HasSubstr("only a fixed path"))
            << regex;
    }
}

TEST(Routes, AreReadWithTheirSecretsAndAreNotGivenToHooks) {
    const auto project = loaded(R"(
services:
  web:
    image: web
    pre_start: [{command: migrate}]
    x-shoal:
      routes:
        - Shop.Example.com:8080/app
        - {host: api.test, auth: {bearer: tokens}, max_body: 1k, cache: 1m, tls: false}
        - {host: own.test, tls: {cert: pem, key: pem}, auth: {forward: {service: web}}}
secrets:
  tokens: {file: tokens.txt}
  pem: {external: true, name: own-pem}
)",
                                {{"tokens.txt", "t1"}});
    const Service& web = project.services.at(0);
    EXPECT_THAT(routes_of(web), ElementsAre("{'host':'shop.example.com','path':'/app','port':8080}",
                                            "{'host':'api.test','tls':'off','auth':{'bearer':'"
                                            "route.shop.tokens'},'max_body':1024,'cache_ms':60000}",
                                            "{'host':'own.test','tls':'custom','cert':'own-pem','"
                                            "key':'own-pem','auth':{'forward_job':'shop/web'}}"));
    EXPECT_THAT(web.route_secrets, ElementsAre(Pair("route.shop.tokens", "t1")));
    EXPECT_THAT(services_to_deploy(project).at(0).job.routes, IsEmpty());
}

TEST(Routes, AGuardThatIsEmptyOrMisspelledIsAnError) {
    for (const auto& [route, expected] : std::map<std::string, std::string>{
             {"{host: a.test, alow: [10.0.0.0/8]}",
              "f:5:31: routes: unknown key 'alow'; did you mean 'allow'?"},
             {"{host: a.test, allow: []}", "at least one entry"},
             {"{host: a.test, allow: [office]}", "'office' is not an address"},
             {"{host: a.test, auth: {}}", "expected basic, bearer"},
             {"{host: a.test, auth: }", "a map of allow_preflight, basic, bearer"},
             {"{host: a.test, auth: {basic: ''}}", "not empty"},
             {"{host: a.test, auth: {basic: users}}", "'users' is not defined"},
             {"{host: a.test, auth: {jwt: {issuer: a}}}", "keys"},
             {"{host: a.test, auth: {forward: {service: login}}}", "a service of this file"},
             {"{host: a.test, concurrent: 0}", "at least 1"},
             {"{host: a.test, rate: 5}", "such as 20/s"},
             {"a.test/api:8000", "the port comes before the path"},
             {"{host: a.test, redirect: 'https://a.test/'}", "redirects to itself"},
             {"https://a.test", "without a scheme"}}) {
        EXPECT_THAT(complaints(file_with_route(route)), HasSubstr(expected)) << route;
    }
}

constexpr const char* kTraefikFile = R"(
services:
  proxy:
    image: traefik:v3.1
    command: [--providers.docker.exposedByDefault=false, --entryPoints.a.address=:80, --entryPoints.b.address=:443]
    ports: ["80:80", "443:443"]
    volumes: ["/var/run/docker.sock:/var/run/docker.sock:ro"]
    labels:
      traefik.http.middlewares.users.basicauth.users: "a:$$apr1$$x,b:$$apr1$$y"
      traefik.http.middlewares.to-https.redirectscheme.scheme: https
  web:
    image: web
    depends_on: [proxy]
    deploy:
      labels:
        traefik.enable: "true"
        traefik.http.routers.plain.rule: HostRegexp(`.+`)
        traefik.http.routers.plain.entrypoints: a
        traefik.http.routers.plain.middlewares: to-https
        traefik.http.routers.web.rule: (Host(`a.example`) || Host(`b.example`)) && PathPrefix(`/api`)
        traefik.http.routers.web.entrypoints: b
        traefik.http.routers.web.middlewares: all@docker
        traefik.http.middlewares.all.chain.middlewares: users, strip, limit
        traefik.http.middlewares.strip.stripprefix.prefixes: /api
        traefik.http.middlewares.limit.ratelimit.average: 10
        traefik.http.middlewares.limit.ratelimit.period: 10s
        traefik.http.services.web.loadbalancer.server.port: 8080
  hidden:
    image: web
    labels: [traefik.http.routers.hidden.rule=Host(`c.example`)]
)";

TEST(ProxyLabels, MeanNothingUnlessTheyAreRequested) {
    const auto project = loaded(kTraefikFile);
    EXPECT_THAT(project.services.at(1).job.routes, IsEmpty());
    EXPECT_EQ(project.services.at(0).job.replicas, 1U);
    EXPECT_THAT(lines_of(project.remarks), HasSubstr("x-shoal: {routes: labels}"));
}

TEST(ProxyLabels, OfTraefikBecomeRoutesAndTheProxyIsRetired) {
    auto source = source_of(kTraefikFile);
    source.routes_from_labels = true;
    const auto project = loaded(source);
    const std::string rest =
        "','path':'/"
        "api','prefix':true,'strip_path':true,'port':8080,'auth':{'basic':'route.shop.traefik-"
        "users'},'rate':'60/m'}";
    const Service& web = project.services.at(1);
    EXPECT_THAT(routes_of(web),
                ElementsAre("{'host':'a.example" + rest, "{'host':'b.example" + rest));
    EXPECT_THAT(web.route_secrets,
                ElementsAre(Pair("route.shop.traefik-users", "a:$apr1$x\nb:$apr1$y\n")));
    EXPECT_THAT(web.after, IsEmpty());
    EXPECT_THAT(project.services.at(2).job.routes, IsEmpty());
    EXPECT_EQ(project.services.at(0).job.replicas, 0U);
    EXPECT_THAT(project.services.at(0).job.container.ports, IsEmpty());
    const auto again = loaded(resolved(project).dump());
    EXPECT_EQ(again.services.at(1).job.routes, web.job.routes);
    EXPECT_EQ(again.services.at(1).route_secrets, web.route_secrets);
}

TEST(ProxyLabels, ThatMayBeGuardsAreRefused) {
    const std::string router = "traefik.http.routers.web.";
    for (const auto& labels : std::vector<std::vector<std::string>>{
             {router + "middlewares=auth@file"},
             {router + "middlewares=m", "traefik.http.middlewares.m.plugin.crowdsec.enabled=true"},
             {router + "middlewares=m", "traefik.http.middlewares.m.basicauth.usersfile=/users"},
             {router + "middlewares=m", "traefik.http.middlewares.m.basicauth.users="},
             {router + "middlewares=m",
              "traefik.http.middlewares.m.ipallowlist.sourcerange=10.0.0.0/8",
              "traefik.http.middlewares.m.ipallowlist.ipstrategy.depth=2"},
             {router + "middlewares=m",
              "traefik.http.middlewares.m.forwardauth.address=https://sso.example"},
             {router + "rule=Host(`a.test`) && ClientIP(`10.0.0.1`)"},
             {router + "rule=Host(`a.test`) && !PathPrefix(`/admin`)"},
             {router + "rule=" + std::string(5000, '(')},
             {router + "entrypoints=vpn"},
             {router + "tls.options=mtls@file"},
             {router + "priority=100", "traefik.http.routers.b.rule=Host(`a.test`) && Path(`/b`)"},
             {"traefik.tcp.routers.db.rule=HostSNI(`*`)"},
             {"traefik.frontend.auth.basic=a:b"},
             {"caddy=b.test", "caddy.reverse_proxy={{upstreams 80}}",
              "caddy.basicauth.ann=hash"}}) {
        std::vector all{router + "rule=Host(`a.test`)"};
        all.insert(all.end(), labels.begin(), labels.end());
        EXPECT_THAT(complaints(file_with_labels(all)), HasSubstr("it may be a guard"))
            << labels.back();
    }
}

TEST(ProxyLabels, OfCaddyAndNginxProxyBecomeRoutes) {
    const auto services = loaded(R"(
x-shoal: {routes: labels}
services:
  proxy: {image: nginxproxy/nginx-proxy}
  a:
    image: web
    labels: {caddy_0: "a.example, http://b.example", caddy_0.reverse_proxy: "{{upstreams 81}}"}
  b:
    image: web
    environment: {VIRTUAL_HOST: "c.example,d.example", VIRTUAL_PORT: 82, LETSENCRYPT_HOST: c.example}
)")
                              .services;
    EXPECT_THAT(routes_of(services.at(1)),
                ElementsAre("{'host':'a.example','port':81}",
                            "{'host':'b.example','port':81,'tls':'off'}"));
    EXPECT_THAT(routes_of(services.at(2)),
                ElementsAre("{'host':'c.example','port':82}",
                            "{'host':'d.example','port':82,'tls':'off'}"));
    EXPECT_THAT(loaded("x-shoal: {routes: labels}\nservices: {a: {image: pihole, environment: "
                       "[VIRTUAL_HOST=a.test]}}")
                    .services.at(0)
                    .job.routes,
                IsEmpty());
}

TEST(Routes, InheritedGuardsAreTurnedOffOnlyByAWord) {
    const auto file = file_with_route("{host: a.test, auth: off, allow: false}");
    EXPECT_THAT(routes_of(loaded(file).services.at(0)),
                ElementsAre("{'host':'a.test','auth_off':true,'allow_off':true}"));
    EXPECT_THAT(complaints(file_with_route("{host: a.test, auth: ''}")), HasSubstr("auth"));
    EXPECT_THAT(complaints(file_with_route("{host: a.test, allow: []}")), HasSubstr("allow"));
}

TEST(Routes, APathStoresTheGuardsThatItInheritsInItsFile) {
    const auto project = loaded(R"(services:
  api: {image: a, x-shoal: {routes: [a.test:80/api, {host: a.test, port: 80, path: /x, allow: off}]}}
  other: {image: a, x-shoal: {routes: [b.test:80/api]}}
  web: {image: a, x-shoal: {routes: [{host: a.test, port: 80, allow: [10.0.0.0/8]}]}})");
    const auto& routes = project.services.at(0).job.routes;
    EXPECT_THAT(routes.at(0).allow, ElementsAre("10.0.0.0/8"));
    EXPECT_THAT(routes.at(1).allow, IsEmpty());
    EXPECT_THAT(project.services.at(1).job.routes.at(0).allow, IsEmpty());
}

TEST(Routes, ARouterOfTraefikHasOnlyItsOwnGuards) {
    const std::string router = "traefik.http.routers.";
    const auto project = loaded(
        file_with_labels({router + "site.rule=Host(`a.test`)", router + "site.middlewares=office",
                          "traefik.http.middlewares.office.ipallowlist.sourcerange=10.0.0.0/8",
                          router + "hooks.rule=Host(`a.test`) && PathPrefix(`/hooks`)"}));
    for (const job::Route& route : project.services.at(0).job.routes) {
        EXPECT_EQ(route.allow_off, route.path == "/hooks") << route.path;
        EXPECT_FALSE(route.auth_off);
    }
}

}  // namespace
}  // namespace shoal::compose
