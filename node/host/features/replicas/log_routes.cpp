#include "node/host/features/replicas/log_routes.h"

#include "node/api/content.h"
#include "node/api/quantities.h"
#include "node/api/responses/replicas.h"
#include "node/api/values.h"
#include "node/base/ascii.h"
#include "node/base/utf8.h"
#include "node/host/core/node_names.h"
#include "node/host/features/replicas/container_choice.h"
#include "node/host/features/replicas/merged_logs.h"
#include "node/host/router/answers.h"
#include "node/host/router/requests.h"
#include "node/job/spec.h"
#include "node/platform/sys/clock.h"
#include "node/runtime/logs/layout.h"

#include <asio/steady_timer.hpp>

#include <algorithm>
#include <chrono>
#include <limits>
#include <memory>
#include <optional>
#include <string_view>
#include <utility>

namespace shoal::host {
namespace {

using std::chrono::milliseconds;
using std::chrono::steady_clock;

constexpr std::uint64_t kWaitMax = 30'000;
constexpr std::uint64_t kTailMax = 10'000;
constexpr std::uint64_t kTimeMax = 253'402'300'799'999;  // the last moment of the year 9999
constexpr milliseconds kLookAgain{200};                  // while somebody waits for the next line

struct Asked {
    logs::Question question{};
    milliseconds wait{};
};

// Nothing: not given.
Result<std::optional<std::uint64_t>> number(const http::Request& request, const std::string& name,
                                            std::uint64_t max) {
    const auto found = request.query.find(name);
    if (found == request.query.end()) return std::nullopt;
    const auto value = parse_number<std::uint64_t>(found->second);
    if (value && *value <= max) return value;
    return fail(Errc::Malformed, name + ": a whole number from 0 to " + std::to_string(max));
}

// Milliseconds since 1970, a time in RFC 3339, or a duration before `now`.
Result<std::optional<std::uint64_t>> since_of(const http::Request& request, WallTime now) {
    if (auto ms = number(request, "since", kTimeMax)) return ms;
    const auto& text = request.query.at("since");
    if (const auto ago = api::parse_duration(text)) {
        return static_cast<std::uint64_t>(std::max<std::int64_t>(0, now.ms - ago->count()));
    }
    const auto time = api::parse_time(text);
    if (time && time->ms >= 0) return static_cast<std::uint64_t>(time->ms);
    return fail(
        Errc::Malformed,
        "since: milliseconds since 1970, a time as 2026-01-31T10:00:00Z, or a duration as 1h30m");
}

Result<void> read_epoch_range(const http::Request& request, logs::Question& question) {
    const auto first = number(request, "first_epoch", std::numeric_limits<placement::Epoch>::max());
    if (!first) return fail(first.error());
    const auto last = number(request, "last_epoch", std::numeric_limits<placement::Epoch>::max());
    if (!last) return fail(last.error());
    question.first_epoch = *first;
    question.last_epoch = *last;
    return {};
}

Result<Asked> read_question(const http::Request& request, const std::string& name, WallTime now) {
    if (!job::is_name(name)) {
        return fail(Errc::Malformed, "'" + name.substr(0, 64) + "' is not a valid job name");
    }
    const auto slot = number(request, "slot", std::numeric_limits<std::uint32_t>::max());
    if (!slot) return fail(slot.error());
    const auto tail = number(request, "tail", kTailMax);
    if (!tail) return fail(tail.error());
    const auto epoch = number(request, "epoch", std::numeric_limits<placement::Epoch>::max());
    if (!epoch) return fail(epoch.error());
    const auto raw = flag_of(request, "raw");
    if (!raw) return fail(raw.error());
    const auto per_replica = flag_of(request, "per_replica");
    if (!per_replica) return fail(per_replica.error());
    const auto since = since_of(request, now);
    if (!since) return fail(since.error());
    const auto wait = milliseconds_of(request, "wait_ms");
    if (!wait || *wait > kWaitMax) return fail(Errc::Malformed, "wait_ms: at most 30000, or 30s");

    Asked out{.question = {.job = name, .epoch = *epoch, .raw = *raw, .per_replica = *per_replica},
              .wait = milliseconds{*wait}};
    if (*slot) out.question.slot = static_cast<std::uint32_t>(**slot);
    if (*tail) out.question.tail = static_cast<std::size_t>(**tail);
    if (*since) out.question.since_ms = static_cast<std::int64_t>(**since);
    if (const auto read = read_epoch_range(request, out.question); !read) return fail(read.error());
    if (const auto cursor = request.query.find("cursor"); cursor != request.query.end()) {
        auto decoded = logs::decode_cursor(cursor->second);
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
    Reading(asio::io_context& loop, Node& node, Asked asked, Respond respond)
        : node_(node),
          timer_(loop),
          question_(std::move(asked.question)),
          deadline_(steady_clock::now() + asked.wait),
          respond_(std::move(respond)) {}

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
            respond_(typed_answer(view_page(name, question_, page)));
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
    Respond respond_;
};

}  // namespace

Result<milliseconds> log_wait_of(http::Request request, WallTime now) {
    request.query.erase("cursor");
    return read_question(request, "any", now).map([](const Asked& asked) { return asked.wait; });
}

void show_logs(const Call& call) {
    if (call.request.query.contains("nodes")) return show_logs_of_all_nodes(call);
    auto asked = read_question(call.request, call.name, call.clock().wall());
    if (!asked) return call.respond(error(asked.error()));
    const auto container = chosen_container(call, call.name);
    if (!container) return call.respond(error(container.error()));
    asked->question.container = *container;
    std::make_shared<Reading>(call.loop, call.node, std::move(*asked), call.respond)->look();
}

}  // namespace shoal::host
