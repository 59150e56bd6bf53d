#include "node/host/features/replicas/merged_logs.h"

#include "node/api/endpoints/logs.h"
#include "node/host/core/node_names.h"
#include "node/host/features/replicas/all_nodes.h"
#include "node/host/features/replicas/container_choice.h"
#include "node/host/features/replicas/feature.h"
#include "node/host/features/replicas/log_routes.h"
#include "node/host/router/answers.h"
#include "node/host/router/requests.h"
#include "node/platform/sys/secret.h"

#include <asio/steady_timer.hpp>

#include <algorithm>
#include <set>

namespace shoal::host {
namespace {

using nlohmann::json;
using std::chrono::milliseconds;
using std::chrono::steady_clock;

constexpr milliseconds kLogPollInterval{250};
constexpr std::size_t kSourcesAtOnce = 16;
constexpr std::size_t kMergedBytesMax = 2U << 20U;
constexpr std::size_t kCursorsKept = 256;

// Asks the nodes in rounds, until one has a line or the wait is over.
class LogMerge : public std::enable_shared_from_this<LogMerge> {
public:
    LogMerge(const Call& call, std::string subject, LogPositions positions, milliseconds wait)
        : call_{call.loop,        call.node,    call.features.get<ReplicasFeature>().log_cursors(),
                call.ask,         call.respond, call.request,
                call.caller.grant},
          subject_(std::move(subject)),
          positions_(std::move(positions)),
          deadline_(steady_clock::now() + wait),
          timer_(call.loop) {}

    void begin_round() {
        const Member* member = call_.node.member();
        if (member == nullptr)
            return call_.respond(error(Errc::Unavailable, "this node is no longer in a cluster"));
        round_ = {.sources = find_sources(member->cluster().view())};
        auto& sources = round_.sources;
        for (const auto& [job, node] : sources) {
            round_.names[node] = display_name(member->cluster(), node);
        }
        const auto present = present_nodes(member->cluster().view());
        std::erase_if(sources, [&](const auto& source) {
            if (present.contains(source.second)) return false;
            round_.missing[round_.names[source.second]] = "its agent does not respond";
            return true;
        });
        const auto first =
            static_cast<std::ptrdiff_t>(positions_.turn % std::max<std::size_t>(sources.size(), 1));
        std::rotate(sources.begin(), sources.begin() + first, sources.end());
        ask_next();
    }

private:
    // The parts of the call that outlive its function.
    struct KeptCall {
        asio::io_context& loop;
        Node& node;
        std::shared_ptr<LogCursors> cursors;
        Ask ask;
        Respond respond;
        http::Request request;
        access::Grant grant;
    };

    struct Round {
        std::vector<LogPositions::Source> sources{};
        std::map<NodeId, std::string> names{};
        std::map<std::string, std::string> missing{};
        json merged = json::object();
        std::size_t asked = 0;
        std::size_t bytes = 0;
        bool has_more = false;
    };

    [[nodiscard]] std::vector<std::string> jobs_in(const placement::View& view) const {
        if (!subject_.ends_with('/')) return {subject_};
        std::vector<std::string> out;
        for (auto at = view.jobs.lower_bound(subject_);
             at != view.jobs.end() && at->first.starts_with(subject_); ++at) {
            if (at->second.spec && call_.grant.covers_job(at->first)) out.push_back(at->first);
        }
        return out;
    }

    // A small cluster is also searched once for the logs of replicas that are gone.
    std::vector<LogPositions::Source> find_sources(const placement::View& view) {
        std::set<LogPositions::Source> out;
        const bool is_first =
            !std::exchange(has_begun_, true) && !call_.request.query.contains("cursor");
        const auto all = is_first && view.peers.size() < kSourcesAtOnce ? present_nodes(view)
                                                                        : std::set<NodeId>{};
        for (const auto& job : jobs_in(view)) {
            auto nodes = all;
            for (const auto& [slot, claims] : view.claims_of_job(job)) {
                std::ranges::transform(claims, std::inserter(nodes, nodes.end()),
                                       [](const auto& claim) { return claim.first.first; });
            }
            std::ranges::transform(nodes, std::inserter(out, out.end()), [&](const NodeId& node) {
                return std::pair{job, node};
            });
        }
        for (const auto& [source, cursor] : positions_.cursors) {
            if (!view.has_left(source.second)) out.insert(source);
        }
        return {out.begin(), out.end()};
    }

    void ask_next() {
        if (round_.asked == round_.sources.size() || round_.bytes > kMergedBytesMax)
            return end_round();
        std::vector<http::Request> requests;
        for (auto i = round_.asked; i < round_.sources.size() && requests.size() < kSourcesAtOnce;
             ++i) {
            const auto& source = round_.sources[i];
            auto& request = requests.emplace_back(request_to(call_.request, source.second));
            request.path = api::kShowLogs.path_for(source.first);
            if (positions_.cursors.contains(source))
                request.query["cursor"] = positions_.cursors[source];
        }
        ask_each(call_.loop, call_.ask, requests,
                 [self = shared_from_this()](const Responses& responses) {
                     std::ranges::for_each(responses, std::bind_front(&LogMerge::take, self.get()));
                     self->ask_next();
                 });
    }

    void take(const http::Response& response) {
        const auto& source = round_.sources[round_.asked++];
        const auto& node = round_.names[source.second];
        const auto page = body_from(response, node, round_.missing);
        if (!page.value("cursor", json{}).is_string() || page.value("containers", json{}).empty())
            return;
        positions_.cursors[source] = page["cursor"];
        round_.bytes += response.body.size();
        round_.has_more = round_.has_more || page.value("more", json{}) == true;
        for (const char* list : {"lines", "gaps"}) {
            append_items(round_.merged, page, list, {{"job", source.first}, {"node", node}});
        }
    }

    void end_round() {
        json lines = round_.merged.value("lines", json::array());
        const json gaps = round_.merged.value("gaps", json::array());
        const bool has_more = round_.has_more || round_.asked < round_.sources.size();
        positions_.turn += round_.asked;
        if (lines.empty() && gaps.empty() && !has_more && steady_clock::now() < deadline_)
            return wait();
        std::stable_sort(lines.begin(), lines.end(), [](const json& a, const json& b) {
            return a.value("at", json{}) < b.value("at", json{});
        });
        call_.respond(answer({{"lines", std::move(lines)},
                              {"gaps", gaps},
                              {"more", has_more},
                              {"missing", round_.missing},
                              {"cursor", call_.cursors->add(std::move(positions_))}}));
    }

    // The more sources there are, the less often they are asked.
    void wait() {
        const milliseconds interval{static_cast<milliseconds::rep>(10 * round_.sources.size())};
        timer_.expires_at(
            std::min(steady_clock::now() + std::max(kLogPollInterval, interval), deadline_));
        timer_.async_wait([self = shared_from_this()](const std::error_code& cancelled) {
            if (!cancelled) self->begin_round();
        });
    }

    KeptCall call_;
    std::string subject_;  // a job, or a project with a final slash
    LogPositions positions_;
    steady_clock::time_point deadline_;
    asio::steady_timer timer_;
    Round round_;
    bool has_begun_ = false;
};

void merge_logs(const Call& call, const std::string& subject) {
    if (!may_ask_all_nodes(call)) return;
    const auto wait = log_wait_of(call.request, call.clock().wall());
    if (!wait) return call.respond(error(wait.error()));
    LogPositions positions;
    if (const auto cursor = call.request.query.find("cursor"); cursor != call.request.query.end()) {
        const auto* known =
            call.features.get<ReplicasFeature>().log_cursors()->find(cursor->second);
        if (known == nullptr) {
            return call.respond(error(Errc::Conflict, "cursor: this node does not know it",
                                      "begin again with since"));
        }
        positions = *known;
    }
    std::make_shared<LogMerge>(call, subject, std::move(positions), *wait)->begin_round();
}

}  // namespace

std::string LogCursors::add(LogPositions positions) {
    if (known_.size() == kCursorsKept) known_.pop_front();
    return known_.emplace_back(std::to_string(random_u64()), std::move(positions)).first;
}

const LogPositions* LogCursors::find(const std::string& cursor) const {
    const auto found =
        std::ranges::find_if(known_, [&](const auto& one) { return one.first == cursor; });
    return found == known_.end() ? nullptr : &found->second;
}

void show_logs_of_all_nodes(const Call& call) {
    const auto container = chosen_container(call, call.name);
    if (!container) return call.respond(error(container.error()));
    if (job::is_name(call.name)) return merge_logs(call, call.name);
    call.respond(
        error(Errc::Malformed, "'" + call.name.substr(0, 64) + "' is not a valid job name"));
}

void show_project_logs(const Call& call) {
    const auto project = call.request.query.find("project");
    if (project == call.request.query.end() || !job::is_name(project->second)) {
        return call.respond(error(Errc::Malformed, "project: expected the name of a project"));
    }
    if (!call.caller.grant.covers_project(project->second)) {
        return call.respond(
            error(access::deny(call.caller.grant, "read the logs of another project").error()));
    }
    merge_logs(call, project->second + "/");
}

}  // namespace shoal::host
