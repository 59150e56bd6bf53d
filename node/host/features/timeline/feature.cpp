#include "node/host/features/timeline/feature.h"

#include "node/host/core/node_names.h"
#include "node/host/features/audit/feature.h"
#include "node/host/features/replicas/all_nodes.h"
#include "node/host/features/replicas/node_records.h"
#include "node/host/features/timeline/observer.h"
#include "node/host/router/answers.h"

#include <array>
#include <limits>
#include <nlohmann/json.hpp>
#include <utility>
#include <variant>

namespace shoal::host {
namespace {

using TimelineCall = CallOf<api::kShowTimeline>;

void show_own_timeline(const TimelineCall& call, WallTime since) {
    SeriesLog& log = call.features.get<TimelineFeature>().log();
    const ClusterView& cluster = call.member().cluster();
    api::Timeline gaps;
    if (log.lost() > 0) {
        gaps.missing.push_back(
            {display_name(cluster, cluster.self()), "incomplete",
             "it could not write " + std::to_string(log.lost()) + " of its events; see its log"});
    }
    // The size of the files bounds the response.
    log.read({.since = show_time(since), .page_bytes = std::numeric_limits<std::size_t>::max()},
             [gaps, reply = call.reply](const Result<AuditPage>& page) {
                 if (!page) return reply.respond(error(page.error()));
                 api::Timeline out = gaps;
                 for (const auto& line : page->lines) {
                     out.events.push_back(api::read_response<api::TimelineEvent>(
                         nlohmann::ordered_json::parse(line, nullptr, false)));
                 }
                 out.events = timeline::merged(std::move(out.events));
                 reply(std::move(out));
             });
}

void show_timeline_of_all_nodes(const TimelineCall& call, WallTime since) {
    if (!may_ask_all_nodes(call)) return;
    http::Request request = call.request;
    request.query["since"] = std::to_string(since.ms);
    collect_node_records(call, request, [reply = call.reply](NodeRecords records) {
        api::Timeline out{.missing = std::move(records.missing)};
        for (const auto& body : records.bodies) {
            const auto part = api::read_response<api::Timeline>(body);
            out.events.insert(out.events.end(), part.events.begin(), part.events.end());
            out.missing.insert(out.missing.end(), part.missing.begin(), part.missing.end());
        }
        out.events = timeline::merged(std::move(out.events));
        reply(std::move(out));
    });
}

void show_timeline(const TimelineCall& call) {
    const auto query = call.read_query();
    if (!query) return call.respond(error(query.error()));
    const auto since = parse_since(query->since.value_or("24h"), call.clock().wall());
    if (!since) return call.respond(error(since.error()));
    if (query->nodes) return show_timeline_of_all_nodes(call, *since);
    show_own_timeline(call, *since);
}

constexpr std::array kTimelineRoutes{
    route<api::kShowTimeline, show_timeline>(),
};

// A node records its own return, because the others may be down or may not have missed it.
timeline::Observation own_return(const Member& member) {
    const ClusterView& cluster = member.cluster();
    const auto own = cluster.membership().find(cluster.self());
    const std::string& name = member.birth().facts.name;
    return {timeline::Series::Nodes,
            {.time = show_time(member.clock().wall()),
             .id = timeline::presence_id(to_hex(cluster.self()), own ? own->claim.boot : 0, true),
             .code = "node-returned",
             .subject = name,
             .text = name + " has started again",
             .node = name}};
}

void observe_for_timeline(timeline::Observer& observer, const Member& member,
                          const agent::Effect& effect) {
    const auto moment = [&member] {
        return timeline::Moment{member.clock().wall(), member.cluster().settled()};
    };
    if (const auto* node = std::get_if<agent::MemberChanged>(&effect)) {
        observer.see(moment(), *node);
    } else if (const auto* fact = std::get_if<agent::FactChanged>(&effect)) {
        observer.see(moment(), *fact);
    } else if (const auto* entry = std::get_if<agent::EntryChanged>(&effect)) {
        observer.see(*entry);
    }
}

}  // namespace

TimelineFeature::TimelineFeature(asio::io_context& loop) : Feature(kTimelineRoutes), loop_(loop) {}

void TimelineFeature::begin(Member& member) {
    log_ = std::make_shared<SeriesLog>(loop_, member.clock(), "timeline",
                                       member.birth().data_dir + "/timeline", timeline::kSeries);
    const auto record = [weak = std::weak_ptr{log_}](const timeline::Observation& observation) {
        if (const auto log = weak.lock()) {
            log->append(static_cast<std::size_t>(observation.series),
                        timeline::line_of(observation.event));
        }
    };
    if (member.birth().returns) record(own_return(member));
    const auto observer = std::make_shared<timeline::Observer>(member.cluster().view(), record);
    member.on_effect([observer, &member](const agent::Effect& effect) {
        observe_for_timeline(*observer, member, effect);
    });
}

}  // namespace shoal::host
