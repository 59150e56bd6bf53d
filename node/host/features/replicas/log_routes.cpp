#include "node/host/features/replicas/log_routes.h"

#include "node/api/content.h"
#include "node/api/quantities.h"
#include "node/api/values.h"
#include "node/base/ascii.h"
#include "node/base/utf8.h"
#include "node/host/core/node_names.h"
#include "node/host/features/replicas/container_choice.h"
#include "node/host/features/replicas/merged_logs.h"
#include "node/host/router/answers.h"
#include "node/job/spec.h"
#include "node/platform/sys/clock.h"
#include "node/runtime/logs/layout.h"

#include <asio/steady_timer.hpp>

#include <algorithm>
#include <chrono>
#include <memory>
#include <optional>
#include <string_view>
#include <utility>

namespace shoal::host {
namespace {

using std::chrono::milliseconds;
using std::chrono::steady_clock;

constexpr std::uint64_t kTimeMax = 253'402'300'799'999;  // the last moment of the year 9999
constexpr milliseconds kLookAgain{200};                  // while somebody waits for the next line

struct Asked {
    logs::Question question{};
    milliseconds wait{};
};

// Milliseconds since 1970, a time in RFC 3339, or a duration before `now`.
Result<std::int64_t> since_of(const std::string& text, WallTime now) {
    const auto ms = parse_number<std::uint64_t>(text);
    if (ms && *ms <= kTimeMax) return static_cast<std::int64_t>(*ms);
    if (const auto ago = api::parse_duration(text)) {
        return std::max<std::int64_t>(0, now.ms - ago->count());
    }
    const auto time = api::parse_time(text);
    if (time && time->ms >= 0) return time->ms;
    return fail(
        Errc::Malformed,
        "since: milliseconds since 1970, a time as 2026-01-31T10:00:00Z, or a duration as 1h30m");
}

Result<Asked> read_question(const http::Request& request, const std::string& name, WallTime now) {
    if (!job::is_name(name)) {
        return fail(Errc::Malformed, "'" + name.substr(0, 64) + "' is not a valid job name");
    }
    api::LogQuery query;
    const auto read = api::read_query(api::table_of(query), request.query);
    if (!read) return fail(read.error());
    Asked out{.question = {.job = name,
                           .slot = query.slot,
                           .tail = query.range.tail,
                           .epoch = query.epoch,
                           .raw = query.raw,
                           .per_replica = query.range.per_replica,
                           .first_epoch = query.first_epoch,
                           .last_epoch = query.last_epoch},
              .wait = milliseconds{query.range.wait_ms}};
    if (query.range.since) {
        const auto since = since_of(*query.range.since, now);
        if (!since) return fail(since.error());
        out.question.since_ms = *since;
    }
    if (query.range.cursor) {
        auto decoded = logs::decode_cursor(*query.range.cursor);
        if (!decoded) return fail(decoded.error());
        out.question.cursor = std::move(*decoded);
    }
    return out;
}

api::Stream view_stream(const placement::ContainerId& id, std::size_t stream) {
    return {.slot = id.slot.index, .epoch = id.epoch, .stream = logs::kStreams.at(stream)};
}

api::LogPage view_page(const std::string& node, const logs::Question& question,
                       const logs::Page& page) {
    api::LogPage out{.node = node,
                     .job = question.job,
                     .cursor = logs::encode_cursor(page.next),
                     .more = page.more};
    for (const auto& line : page.lines) {
        api::LogLine one{view_stream(line.id, line.stream)};
        one.at = show_time({line.ms});
        one.text = question.raw ? "" : line.text;
        if (question.raw || !is_utf8(line.text)) one.text_base64 = api::to_base64(line.text);
        one.partial = line.partial;
        out.lines.push_back(std::move(one));
    }
    for (const auto& gap : page.gaps) {
        out.gaps.push_back({view_stream(gap.id, gap.stream), gap.bytes});
    }
    for (const auto& known : page.containers) {
        out.containers.push_back({.slot = known.id.slot.index,
                                  .epoch = known.id.epoch,
                                  .live = known.live,
                                  .stdout_bytes = known.bytes[0],
                                  .stderr_bytes = known.bytes[1],
                                  .written = show_time({known.written_ms})});
        if (known.attachment) {
            out.containers.back().attached = {.run = known.attachment->run,
                                              .state = known.attachment->state};
        }
    }
    return out;
}

// One question until it has an answer: something to show, or the end of the wait.
class Reading : public std::enable_shared_from_this<Reading> {
public:
    Reading(asio::io_context& loop, Node& node, Asked asked, Reply<api::JobLogs> reply)
        : node_(node),
          timer_(loop),
          question_(std::move(asked.question)),
          deadline_(steady_clock::now() + asked.wait),
          reply_(std::move(reply)) {}

    void look() {
        node_.logs().read(
            question_, [self = shared_from_this()](const logs::Page& page) { self->seen(page); });
    }

private:
    void seen(const logs::Page& page) {
        const bool said = !page.lines.empty() || !page.gaps.empty();
        if (said || steady_clock::now() >= deadline_) {
            const auto* member = node_.member();
            const auto name = member == nullptr
                                  ? std::string{}
                                  : display_name(member->cluster(), member->cluster().self());
            reply_({view_page(name, question_, page)});
            return;
        }
        // What was asked of the beginning is answered: it is the next line that is waited for.
        question_.cursor = page.next;
        // All readers look at the same moments, so that the threads wake once for all of them.
        const auto now = steady_clock::now();
        timer_.expires_at(
            std::min(now + kLookAgain - now.time_since_epoch() % kLookAgain, deadline_));
        timer_.async_wait([self = shared_from_this()](const std::error_code& error) {
            if (!error) self->look();
        });
    }

    Node& node_;
    asio::steady_timer timer_;
    logs::Question question_;
    steady_clock::time_point deadline_;
    Reply<api::JobLogs> reply_;
};

}  // namespace

Result<milliseconds> log_wait_of(http::Request request, WallTime now) {
    request.query.erase("cursor");
    return read_question(request, "any", now).transform([](const Asked& asked) {
        return asked.wait;
    });
}

void show_logs(const CallOf<api::kShowLogs>& call) {
    if (call.request.query.contains("nodes")) return show_logs_of_all_nodes(call);
    auto asked = read_question(call.request, call.name, call.clock().wall());
    if (!asked) return call.respond(error(asked.error()));
    const auto container = chosen_container(call, call.name);
    if (!container) return call.respond(error(container.error()));
    asked->question.container = *container;
    std::make_shared<Reading>(call.loop, call.node, std::move(*asked), call.reply)->look();
}

}  // namespace shoal::host
