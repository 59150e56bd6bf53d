#include "node/host/features/callers/feature.h"

#include "node/api/endpoints/callers.h"
#include "node/host/core/node_names.h"
#include "node/host/features/callers/collector.h"
#include "node/host/features/replicas/all_nodes.h"
#include "node/host/features/replicas/node_records.h"
#include "node/host/router/answers.h"
#include "node/network/netlink/files.h"

#include <algorithm>
#include <array>
#include <tuple>
#include <utility>
#include <variant>

namespace shoal::host {
namespace {

using CallersCall = CallOf<api::kListCallers>;

const char* kind_of_caller(network::Origin origin) {
    if (origin == network::Origin::Container) return "job";
    return origin == network::Origin::Gateway ? "gateway" : "outside";
}

api::Callers view_callers(const Member& member, const access::Grant& grant,
                          const callers::CallLog& log) {
    const auto& view = member.cluster().view();
    const std::int64_t booted = member.clock().wall().ms - callers::milliseconds_since_boot();
    api::Callers out{.since = show_time(WallTime{booted + log.since()})};
    for (const auto& [ends, last] : log.calls()) {
        const bool is_job = ends.origin == network::Origin::Container;
        const bool is_visible =
            grant.covers_job(ends.service) || (is_job && grant.covers_job(ends.caller));
        if (!is_visible || view.spec(ends.service) == nullptr) continue;
        out.calls.push_back({.service = ends.service,
                             .port = ends.port,
                             .protocol = to_string(ends.protocol),
                             .kind = kind_of_caller(ends.origin),
                             .caller = ends.caller,
                             .last = show_time(WallTime{booted + last.at}),
                             .open = last.is_open,
                             .caller_removed = is_job && view.spec(ends.caller) == nullptr});
    }
    return out;
}

std::vector<std::string> jobs_on_host_network(const placement::View& view) {
    std::vector<std::string> out;
    for (const auto& [name, known] : view.jobs) {
        if (known.spec && known.spec->container.process.host_network) out.push_back(name);
    }
    return out;
}

// The collector answers with a log only while the member exists.
void list_own_callers(const CallersCall& call) {
    const Member& member = call.member();
    const auto name = display_name(member.cluster(), member.cluster().self());
    call.features.get<CallersFeature>().collector().request(
        [&member, name, grant = call.caller.grant, reply = call.reply,
         unrecorded = jobs_on_host_network(member.cluster().view())](const auto& log) {
            if (!log && log.error().code != Errc::Refused) return reply.respond(error(log.error()));
            auto out = log ? view_callers(member, grant, **log) : api::Callers{};
            if (!log) out.missing.push_back({name, "unrecorded", log.error().detail});
            out.unrecorded = unrecorded;
            reply(std::move(out));
        });
}

// Keeps the latest of the calls that several nodes have seen. Times have a fixed format in UTC.
void merge_calls(std::vector<api::ServiceCall>& calls) {
    const auto ends = [](const api::ServiceCall& call) {
        return std::tie(call.service, call.kind, call.caller, call.port, call.protocol);
    };
    std::ranges::sort(calls, [&](const api::ServiceCall& a, const api::ServiceCall& b) {
        if (ends(a) != ends(b)) return ends(a) < ends(b);
        return std::tie(a.open, a.last) > std::tie(b.open, b.last);
    });
    const auto has_same_ends = [&](const auto& a, const auto& b) { return ends(a) == ends(b); };
    calls.erase(std::unique(calls.begin(), calls.end(), has_same_ends), calls.end());
}

void list_callers_of_all_nodes(const CallersCall& call) {
    if (!may_ask_all_nodes(call)) return;
    const auto unrecorded = jobs_on_host_network(call.member().cluster().view());
    collect_node_records(call, call.request, [unrecorded, reply = call.reply](NodeRecords records) {
        api::Callers out{.unrecorded = unrecorded, .missing = std::move(records.missing)};
        for (const auto& body : records.bodies) {
            const auto part = api::read_response<api::Callers>(body);
            out.since = std::max(out.since, part.since);
            out.calls.insert(out.calls.end(), part.calls.begin(), part.calls.end());
            out.missing.insert(out.missing.end(), part.missing.begin(), part.missing.end());
        }
        merge_calls(out.calls);
        reply(std::move(out));
    });
}

void list_callers(const CallersCall& call) {
    const auto query = call.read_query();
    if (!query) return call.respond(error(query.error()));
    if (query->nodes) return list_callers_of_all_nodes(call);
    list_own_callers(call);
}

constexpr std::array kCallerRoutes{
    route<api::kListCallers, list_callers>(),
};

}  // namespace

// The directory of the socket is empty after the host has booted.
CallersFeature::CallersFeature(asio::io_context& loop, const AgentOptions& options)
    : Feature(kCallerRoutes),
      loop_(loop),
      file_(options.socket.substr(0, options.socket.rfind('/') + 1) + "callers.json") {}

void CallersFeature::begin(Member& member) {
    collector_ = std::make_shared<callers::Collector>(loop_, member, file_);
    member.on_effect([weak = std::weak_ptr{collector_}](const agent::Effect& effect) {
        const auto* fact = std::get_if<agent::FactChanged>(&effect);
        if (fact == nullptr) return;
        if (const auto collector = weak.lock()) collector->see(*fact);
    });
}

// The jobs of another cluster may have the same names.
void CallersFeature::end() {
    collector_.reset();
    (void)network::remove_file(file_);
}

}  // namespace shoal::host
