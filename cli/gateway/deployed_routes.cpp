#include "cli/gateway/deployed_routes.h"

#include "cli/frame/write.h"
#include "cli/text/text.h"
#include "node/api/content.h"
#include "node/api/endpoints/gateway.h"
#include "node/api/endpoints/secrets.h"
#include "node/api/job_json.h"
#include "node/base/ascii.h"
#include "node/compose/routes.h"
#include "node/job/port_range.h"

#include <fmt/format.h>

#include <algorithm>

namespace shoal::cli {
namespace {

bool publishes_tcp_port(const job::Spec& spec, std::uint16_t port) {
    return (spec.replicas != 0 || spec.global) &&
           std::ranges::any_of(spec.container.ports, [&](const job::PortWish& wish) {
               return wish.reach == job::PortReach::Published && wish.host_port != 0 &&
                      job::span_at(wish.host_port, wish)
                          .overlaps(job::span_of(job::Protocol::Tcp, port));
           });
}

}  // namespace

std::vector<std::string> routed_jobs(const compose::Project& project,
                                     const std::vector<std::string>& jobs) {
    std::vector<std::string> out;
    for (const auto& service : project.services) {
        auto name = compose::job_name(project.name, service.name);
        if (!service.job.routes.empty() && std::ranges::count(jobs, name) != 0)
            out.push_back(std::move(name));
    }
    return out;
}

Outcome<void> check_gateway_ports(Context& context, const compose::Project& project) {
    const auto routed = std::ranges::find_if(
        project.services, [](const auto& one) { return !one.job.routes.empty(); });
    if (routed == project.services.end()) return {};
    const auto wanted = "bring up project '" + project.name + "'";
    const auto gateway = context.client.call(api::kShowGateway, {wanted});
    if (!gateway) return failed(gateway.error());
    const auto ports = value_in(gateway->settings, "ports");
    for (const auto port : split(ports, ',')) {
        for (const auto& service : project.services) {
            if (!publishes_tcp_port(service.job, parse_number<std::uint16_t>(port).value_or(0)))
                continue;
            return failed(
                {Exit::Conflict, wanted,
                 fmt::format("{} publishes port {}, which the gateway needs for the routes of {}",
                             path_in_file(service), port, path_in_file(*routed)),
                 "give " + service.name +
                     " a route instead of the port, or move the gateway: shoal gateway set "
                     "ports=8080,8443"});
        }
    }
    return {};
}

Outcome<void> store_route_secrets(Context& context, const compose::Project& project) {
    std::map<std::string, std::string> secrets;
    for (const auto& service : project.services) {
        secrets.insert(service.route_secrets.begin(), service.route_secrets.end());
    }
    for (const auto& [name, content] : secrets) {
        const auto answer = write(context, api::kPutSecret,
                                  {.wanted = "store secret '" + name + "'",
                                   .name = name,
                                   .query = {.project = project.name},
                                   .body = {.value_base64 = api::to_base64(content)}});
        if (!answer) return failed(answer.error());
        if (context.talkative()) context.world.err << "secret '" << name << "' saved\n";
    }
    return {};
}

void remove_unused_route_secrets(Context& context, const std::string& project,
                                 const std::vector<Step>& steps) {
    // A job keeps the secrets of its previous routes for a rollback, even if it has no route now.
    const auto may_free_secrets = [](const Step& step) {
        return step.kind == Step::Kind::Remove || !step.there.routes.empty();
    };
    if (std::ranges::none_of(steps, may_free_secrets)) return;
    const auto secrets = context.client.call(api::kListSecrets, {.query = {project}});
    if (!secrets) return;
    for (const auto& secret : *secrets) {
        const auto& name = secret.name;
        if (!name.starts_with(compose::route_secret_prefix(project)) || !secret.used_by.empty())
            continue;
        const auto removed =
            send(context, api::kRemoveSecret, {.name = name, .query = {.project = project}});
        if (!removed)
            warn(context, "secret '" + name + "' was not removed: " + removed.error().happened);
    }
}

// The job becomes a Compose file with one service, which the Compose reader translates.
Outcome<void> add_routes_from_labels(Json& job) {
    Json service{{"image", "unused"}, {"x-shoal", {{"routes", "labels"}}}};
    for (const char* key : {"labels", "environment"}) {
        for (const auto& setting : member(job, key).items()) {
            service[key][setting.key()] =
                compose::escaped_dollars(setting.value().get<std::string>());
        }
    }
    const auto project = compose::load({.text = dump({{"services", {{"job", service}}}}),
                                        .project = "run",
                                        .read = [](const std::string&) -> Result<std::string> {
                                            return fail(Errc::NotFound, "no file");
                                        }});
    Failure failure{Exit::Usage, "run the job",
                    "--routes-from-labels: ", "describe the job in a Compose file"};
    if (!project) {
        const std::string_view what = project.error().front().what;
        failure.happened += what.starts_with("services.job: ") ? what.substr(14) : what;
        return failed(failure);
    }
    for (const auto& route : project->services.front().job.routes) {
        if (route.auth != job::RouteAuth{}) {
            failure.happened += "authentication is translated only by 'shoal up'";
            return failed(failure);
        }
        job["routes"].push_back(api::to_json(route));
    }
    return {};
}

}  // namespace shoal::cli
