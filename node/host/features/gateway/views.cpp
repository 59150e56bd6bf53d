#include "node/host/features/gateway/views.h"

#include "node/api/job_json.h"
#include "node/catalog/answers.h"
#include "node/host/core/network_views.h"
#include "node/host/core/node_names.h"
#include "node/job/route_rules.h"
#include "placement/rules/defaults/restrictions.h"

#include <fmt/format.h>

#include <algorithm>

namespace shoal::host::gateway {
namespace {

using shoal::gateway::Entry;

const char* source_name(job::RouteTls tls) {
    constexpr std::array kNames{"acme", "internal", "off", "custom"};
    return kNames.at(static_cast<std::size_t>(tls));
}

// The values of request headers may be credentials of the service.
nlohmann::ordered_json route_settings(const job::Route& route) {
    auto out = api::to_json(route);
    for (const auto& [name, value] : route.request_headers) {
        if (!value.empty()) out["request_headers"][name] = "(hidden)";
    }
    return out;
}

api::GatewayRoute route_head(const std::string& name, const job::Route& route) {
    return {.route = job::route_label(route),
            .host = route.host,
            .path = route.path,
            .job = name,
            .tls = source_name(route.tls),
            .settings = route_settings(route)};
}

bool has_same_targets(const Entry& a, const Entry& b) {
    return std::ranges::equal(a.targets, b.targets, {}, &shoal::gateway::Target::job,
                              &shoal::gateway::Target::job);
}

bool has_same_secret(const std::map<std::string, Result<std::string>>& a,
                     const std::map<std::string, Result<std::string>>& b, const std::string& key) {
    const auto value = [&](const auto& all) {
        return all.contains(key) ? all.at(key).value_or("") : "";
    };
    return value(a) == value(b);
}

std::vector<std::string> missing_tunnel_notes(const Member& member, const Entry& entry) {
    const auto unreached = unreached_nodes(member.sight());
    for (const auto& target : entry.targets) {
        for (const auto& replica : catalog::candidates_for(member.cluster().view(), target.job)) {
            if (!unreached.contains(*replica.node)) continue;
            return {
                fmt::format("the tunnel does not reach its replica on {}; 'shoal node "
                            "reachability' says why",
                            display_name(member.cluster(), *replica.node))};
        }
    }
    return {};
}

// A node has a tunnel only if its containers have networks of their own.
bool lacks_needed_tunnel(const placement::View& view) {
    const auto own = view.facts.find(view.self);
    return own != view.facts.end() && !own->second.routes &&
           std::ranges::any_of(view.facts, [&](const auto& node) {
               return view.is_present(node.first) && placement::needs_tunnel(view, node.first);
           });
}

}  // namespace

std::vector<api::GatewayRoute> GatewayView::routes() const {
    std::vector<api::GatewayRoute> out;
    for (const auto& [key, entry] : snapshot_.wanted.table.entries) {
        if (entry.job.empty() || !entry.targets.empty()) out.push_back(route(entry));
    }
    for (const auto& rejected : snapshot_.wanted.table.rejected) {
        auto one = route_head(rejected.job, rejected.route);
        one.state = "rejected";
        one.problems = {rejected.reason};
        out.push_back(std::move(one));
    }
    return out;
}

api::GatewayRoute GatewayView::route(const Entry& entry) const {
    const job::Route& route = entry.route;
    auto out = route_head(entry.job, route);
    out.url = url_of(route);
    out.state = state_of(entry);
    out.problems = problems_of(entry);
    out.maintenance = snapshot_.wanted.maintenance.contains(route.host);
    const auto error = supervisor_.error();
    if ((out.state == "failed" || supervisor_.is_hung()) && !error.empty())
        out.problems.push_back(error);
    if (route.tls == job::RouteTls::Auto && certificate_of(route.host) == nullptr &&
        out.problems.empty()) {
        out.notes.push_back("requesting a certificate from " +
                            snapshot_.wanted.settings.acme_directory +
                            ", which accepts its terms of service");
    }
    for (const auto& [key, source] :
         {std::pair{"auth", entry.auth}, std::pair{"allow", entry.allow}}) {
        if (!source.is_inherited || !entry.safe_defaults) continue;
        out.notes.push_back(
            fmt::format("it inherits '{0}' from {1}; '{0}: off' prevents that", key, source.route));
    }
    if (!entry.versions.empty()) {
        out.notes.emplace_back("it keeps its earlier settings while the previous version serves");
    }
    for (const auto& target : entry.targets) {
        out.services.push_back({.job = target.job, .port = target.port, .weight = target.weight});
    }
    const auto& servers = snapshot_.wanted.servers.at(entry.id).replicas;
    if (servers.empty()) out.notes.append_range(missing_tunnel_notes(member_, entry));
    double total = 0;
    for (const auto& [name, server] : servers) {
        total += server.weight;
    }
    for (const auto& [name, server] : servers) {
        out.replicas.push_back({.replica = replica_of(entry, name),
                                .node = display_name(member_.cluster(), server.node),
                                .address = server.address,
                                .canary = server.canary,
                                .share = server.weight == 0 ? 0 : server.weight / total});
    }
    return out;
}

bool GatewayView::is_served(const Entry& entry) const {
    const Snapshot* served = supervisor_.served();
    if (served == nullptr) return false;
    const job::Route& route = entry.route;
    const auto& entries = served->wanted.table.entries;
    const auto same = entries.find(shoal::gateway::match_key(route.host, route));
    return same != entries.end() && same->second.route == route &&
           same->second.safe_defaults == entry.safe_defaults &&
           has_same_targets(same->second, entry) && same->second.versions == entry.versions &&
           served->wanted.servers.at(entry.id).cached_versions ==
               snapshot_.wanted.servers.at(entry.id).cached_versions &&
           served->wanted.settings == snapshot_.wanted.settings &&
           has_same_secret(served->auth_secrets, snapshot_.auth_secrets, entry.id) &&
           has_same_secret(served->pems, snapshot_.pems, route.host) &&
           (route.tls != job::RouteTls::Internal || !served->ca.empty());
}

// Only the user can fix such a secret, whereas ACME and the fetching of key sets are retried.
bool GatewayView::has_unusable_secret(const Entry& entry) const {
    const auto& credentials = supervisor_.report().derived.materials.credentials;
    const auto found = credentials.find(entry.id);
    return (found != credentials.end() && !found->second.error.empty() &&
            !job::is_key_url(entry.route.auth.jwt_keys)) ||
           (entry.route.tls == job::RouteTls::Custom &&
            certificate_of(entry.route.host) == nullptr);
}

std::string GatewayView::state_of(const Entry& entry) const {
    if (supervisor_.is_off()) return "off";
    if (is_served(entry)) return has_unusable_secret(entry) ? "failed" : "serving";
    return supervisor_.report().status.error.empty() ? "pending" : "failed";
}

std::vector<std::string> GatewayView::problems_of(const Entry& entry) const {
    std::vector<std::string> out;
    const auto& credentials = supervisor_.report().derived.materials.credentials;
    const job::RouteAuth& auth = entry.route.auth;
    if (const auto found = credentials.find(entry.id); found != credentials.end()) {
        out.push_back(found->second.error);
    }
    if (job::is_key_url(auth.jwt_keys)) {
        const auto set = read_key_set(member_.cluster(), auth.jwt_keys);
        if (!set.body.empty() && !set.error.empty())
            out.push_back("cannot refresh the key set: " + set.error);
    }
    if (!auth.forward_job.empty() && snapshot_.wanted.servers.at(entry.id).forward.empty()) {
        const job::Spec* asked = member_.cluster().view().spec(auth.forward_job);
        const auto port = asked == nullptr ? Result<std::uint16_t>{1}
                                           : job::route_port(*asked, auth.forward_port);
        out.push_back("its authentication service " + auth.forward_job + " cannot be reached" +
                      (port ? "" : ": " + port.error().detail + "; set its 'port'"));
    }
    if (entry.route.tls != job::RouteTls::Off) out.push_back(certificate_problem(entry.route.host));
    std::erase(out, "");
    return out;
}

const Certificate* GatewayView::certificate_of(const std::string& host) const {
    const auto& all = supervisor_.report().derived.certificates;
    const auto found = all.find(host);
    return found == all.end() || !found->second ? nullptr : &*found->second;
}

std::string GatewayView::certificate_problem(const std::string& host) const {
    const auto& own = supervisor_.report().derived.certificates;
    if (const auto found = own.find(host); found != own.end() && !found->second) {
        const bool is_kept = supervisor_.report().derived.kept.contains(host);
        return host + " has no certificate: " + found->second.error().detail +
               (is_kept ? "; this node still presents the previous one" : "");
    }
    const auto& shared = member_.cluster().view().certificates;
    const auto status = shared.find(host);
    if (status == shared.end() || !snapshot_.pems.contains(host)) return {};
    auto problem = placement::certificate_problem(host, status->second, snapshot_.now);
    if (!problem.empty() || status->second.error.empty()) return problem;
    return "the certificate of " + host + " cannot be renewed: " + status->second.error;
}

std::string GatewayView::url_of(const job::Route& route) const {
    const auto& settings = snapshot_.wanted.settings;
    const bool is_plain = route.tls == job::RouteTls::Off;
    const auto port = is_plain ? settings.http_port : settings.https_port;
    return fmt::format("{}://{}{}{}", is_plain ? "http" : "https", route.host,
                       port == (is_plain ? 80 : 443) ? "" : ":" + std::to_string(port), route.path);
}

std::vector<api::RouteCertificate> GatewayView::certificates() const {
    std::vector<api::RouteCertificate> out;
    for (const auto& [host, wanted] : snapshot_.certificates) {
        api::RouteCertificate one{.host = host,
                                  .job = wanted.job,
                                  .source = source_name(wanted.source),
                                  .problem = certificate_problem(host)};
        if (const Certificate* certificate = certificate_of(host)) {
            one.issuer = certificate->issuer;
            one.issued = show_time(certificate->not_before);
            one.expires = show_time(certificate->not_after);
        }
        out.push_back(std::move(one));
    }
    return out;
}

api::Warnings GatewayView::warnings() const {
    constexpr std::size_t kWarningsMax = 20;
    api::Warnings out;
    const auto error = supervisor_.error();
    if (!error.empty()) out.push_back({"gateway", "the gateway of this node: " + error});
    if (!supervisor_.is_off() && lacks_needed_tunnel(member_.cluster().view())) {
        out.push_back({"tunnel",
                       "this node has no tunnel, so its gateway does not reach the containers of "
                       "other nodes; set 'gateway: off' here, or allow plain text with "
                       "'tunnel-only: false' on all nodes"});
    }
    const auto add = [&](const std::string& name, const job::Route& route,
                         const std::string& text) {
        if (out.size() == kWarningsMax) return;
        out.push_back({.kind = "route",
                       .text = fmt::format("a route of {}: {}: {}", name.empty() ? "the API" : name,
                                           job::route_label(route), text),
                       .job = name});
    };
    for (const auto& rejected : snapshot_.wanted.table.rejected) {
        add(rejected.job, rejected.route, "it is not served: " + rejected.reason);
    }
    for (const auto& [key, entry] : snapshot_.wanted.table.entries) {
        for (const auto& problem : problems_of(entry)) {
            add(entry.job, entry.route, problem);
        }
    }
    return out;
}

}  // namespace shoal::host::gateway
