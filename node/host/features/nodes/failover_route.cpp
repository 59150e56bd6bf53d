#include "node/host/features/nodes/failover_route.h"

#include "membership/expected_verdict.h"
#include "node/api/image_name.h"
#include "node/host/core/node_names.h"
#include "node/host/features/nodes/auto_rebalance.h"
#include "node/host/router/answers.h"
#include "node/images/records.h"
#include "node/job/pod.h"
#include "placement/failover/forecast.h"
#include "placement/rules/address_status.h"
#include "placement/rules/room/precedence.h"
#include "placement/rules/slots.h"

#include <fmt/format.h>

#include <algorithm>

namespace shoal::host {
namespace {

using placement::Fate;

// Each forecast copies the view on the agent's loop, so one request handles only so many records.
constexpr std::size_t kForecastRecordsMax = 4000;

bool can_fetch_without(const ClusterView& cluster, const NodeId& lost, const std::string& image,
                       const NodeId& node) {
    const auto remains = [&](const NodeId& one) {
        return one != lost && cluster.view().is_present(one);
    };
    const auto holders = images::holders_of(cluster, std::string{api::digest_in(image)});
    const auto is_source = [&](const images::Holder& one) {
        return remains(one.node) &&
               job::has_architecture(one.record.architectures,
                                     cluster.view().facts.at(node).architecture);
    };
    // An image that no node reports does not come from the lost one either.
    if (holders.empty() || std::ranges::any_of(holders, is_source)) return true;
    const auto logins = images::logged_in(cluster, api::place_of(image).host);
    return images::is_from_registry(cluster, image) &&
           (logins.empty() || std::ranges::any_of(logins, remains));
}

std::uint64_t forecast_ms(Duration duration) {
    return static_cast<std::uint64_t>(std::chrono::ceil<std::chrono::seconds>(duration).count()) *
           1000;
}

bool is_public_port(const job::PortWish& port) {
    return port.reach == job::PortReach::Published && port.host_port != 0 &&
           !port.host_ip.starts_with("127.");
}

const char* failover_outcome(const placement::JobForecast& job) {
    if (job.is_down()) return "waits";
    if (!job.waits_for.empty()) return "blocked";
    if (job.fate == Fate::StartsEmpty) return "starts-empty";
    if (job.fate == Fate::TakesOver) return "takes-over";
    return job.remaining != 0 ? "continues" : "moves";
}

std::string failover_detail(const job::Spec& spec, const placement::JobForecast& job,
                            const api::JobFailover& shown) {
    if (job.is_down() && job.lost == 0) return "it is down until there is room for it again";
    if (job.is_down()) return "it is down until the node returns";
    if (!job.waits_for.empty()) return "it depends on " + job.waits_for;
    const auto all = job.remaining + job.lost + job.preempted;
    auto text = job.remaining == 0 ? "" : fmt::format("with {} of {} replicas", job.remaining, all);
    if (job.replaced == 0) return text;
    if (job.replaced < all)
        text += fmt::format("{}{} replaced ", text.empty() ? "only " : "; ", job.replaced);
    text += fmt::format("on {} after about {}s", job.to ? shown.to : "another node",
                        shown.after_ms / 1000);
    if (job.queued != 0) text += " plus an unknown time, until batch tasks have ended";
    if (job.needs_gateway) text += ", if its default gateway answers a ping";
    if (shown.data_loss_ms != 0)
        text += fmt::format("; up to {}s of writes are lost", shown.data_loss_ms / 1000);
    const auto& container = spec.container;
    if (!job::devices_of(container).empty() ||
        std::ranges::count(container.mounts, job::MountKind::Bind, &job::Mount::kind) != 0) {
        text += "; that host must have the devices and directories that it mounts";
    }
    const auto is_local = [](const job::PortWish& port) {
        return is_public_port(port) && !port.shared;
    };
    if (std::ranges::any_of(container.ports, is_local))
        text += "; its host port answers only at the node that runs it";
    return text;
}

api::NodeFailover forecast_node(const Call& call, const membership::Claim& lost) {
    const auto& cluster = call.member().cluster();
    const Instant now = call.clock().now();
    const auto verdict = membership::expected_verdict(cluster.membership().members(), lost, now);
    const auto can_fetch = [&](const std::string& image, const NodeId& node) {
        return can_fetch_without(cluster, lost.about, image, node);
    };
    api::NodeFailover out{display_name(cluster, lost.about),
                          std::string{to_string(verdict.standing)}};
    const placement::NodeLoss loss{lost.about, verdict.standing, now, call.clock().wall(),
                                   can_fetch};
    for (const auto& [name, job] : placement::forecast_loss(cluster.view(), loss)) {
        api::JobFailover shown{name,     failover_outcome(job), {},
                               job.lost, job.remaining,         job.replaced};
        if (job.replaced != 0) {
            shown.after_ms = forecast_ms(verdict.after + job.after);
            shown.data_loss_ms = forecast_ms(job.data_loss);
        }
        if (job.to) shown.to = display_name(cluster, *job.to);
        shown.preempted = job.preempted;
        shown.queued = job.queued;
        shown.awaits.assign(job.awaited.begin(), job.awaited.end());
        shown.preempts.assign(job.victims.begin(), job.victims.end());
        shown.detail = failover_detail(*cluster.view().spec(name), job, shown);
        if (job.preempted != 0) shown.detail += "; it gives way to a higher priority";
        out.jobs.push_back(std::move(shown));
        for (const auto& [code, detail, fix] : job.weaknesses) {
            out.weaknesses.push_back({code, name, detail, fix});
        }
    }
    for (const auto& [code, detail, fix] : placement::lost_addresses(cluster.view(), lost.about)) {
        out.weaknesses.push_back({code, {}, detail, fix});
    }
    return out;
}

void forecast_addresses(const ClusterView& cluster, api::Failover& out) {
    for (const auto& [name, address] : cluster.view().addresses) {
        if (!address.spec) continue;
        const auto holder = placement::address_status(cluster.view(), address).holder;
        out.addresses.push_back(
            {name, holder ? display_name(cluster, *holder) : "",
             holder && placement::survives_loss_of(cluster.view(), address, *holder)});
    }
    const bool has_clients = std::ranges::any_of(cluster.view().jobs, [](const auto& job) {
        const auto& spec = job.second.spec;
        return spec && (!spec->routes.empty() ||
                        std::ranges::any_of(spec->container.ports, is_public_port));
    });
    if (!has_clients || !out.addresses.empty() || cluster.view().members() == 1) return;
    out.advice.push_back({"no-address",
                          {},
                          "clients keep calling a failed node, unless you have a load balancer",
                          "shoal address add IP"});
}

// A forecast without weaknesses must not suggest that all services run.
void advise_on_down_services(const placement::View& view, api::Failover& out) {
    for (const auto& [name, known] : view.jobs) {
        const job::Spec* spec = view.spec(name);
        if (spec == nullptr || !placement::is_movable(view, *spec) ||
            placement::count_healthy(view, name) != 0 ||
            placement::wanted_slots(view, *spec).empty()) {
            continue;
        }
        out.advice.push_back(
            {api::kServiceDownAdvice, name, "it has no healthy replica now", "shoal status"});
    }
}

}  // namespace

void show_failover(const CallOf<api::kShowFailover>& call) {
    const auto& cluster = call.member().cluster();
    const auto& view = cluster.view();
    std::optional<NodeId> only;
    if (const auto named = call.read_query().value().of) {
        const auto node = find_node(cluster, *named);
        if (!node) return call.respond(error(node.error()));
        if (!view.is_present(*node)) {
            return call.respond(error(Errc::Conflict, "node " + *named + " is already down"));
        }
        only = *node;
    }
    std::map<std::string, membership::Claim> members;
    for (const auto& member : cluster.membership().members()) {
        if (member.standing != Standing::Left)
            members.emplace(display_name(cluster, member.claim.about), member.claim);
    }
    const auto records = view.jobs.size() + view.claims.size() + members.size();
    api::Failover out;
    for (const auto& [name, claim] : members) {
        const bool has_time = out.nodes.size() * records < kForecastRecordsMax;
        if (!view.is_present(claim.about)) {
            out.absent.push_back(name);
        } else if (only.value_or(claim.about) == claim.about && has_time) {
            out.nodes.push_back(forecast_node(call, claim));
        } else if (!only) {
            out.omitted.push_back(name);
        }
    }
    out.advice = shared_replica_advice(call.member());
    advise_on_down_services(view, out);
    forecast_addresses(cluster, out);
    call.reply(std::move(out));
}

}  // namespace shoal::host
