// The logs of a container or of a service, read page by page from the nodes of the replicas.
#include "node/api/endpoints/logs.h"

#include "node/api/content.h"
#include "node/api/json.h"
#include "node/api/values.h"
#include "node/base/ascii.h"
#include "node/compat/docker/feeds.h"
#include "node/compat/docker/routes.h"
#include "node/host/router/answers.h"

#include <chrono>
#include <map>
#include <optional>
#include <utility>
#include <vector>

namespace shoal::host::docker {
namespace {

using nlohmann::json;
using std::chrono::milliseconds;

constexpr std::int64_t kTailLinesMax = 10'000;  // of /v1/logs
constexpr std::uint64_t kLineWaitMs = 15'000;
// Each request that waits holds one of the 256 connections that a node accepts from another.
constexpr std::size_t kWaitingMax = 128;
constexpr std::size_t kPendingMax = 160;
constexpr std::size_t kCatchingUpMax = 4;  // containers of one feed whose pages are read at once
// Above this no page is added, so that a slow reader stays below the limit of the stream.
constexpr std::size_t kRoomyBacklog = 128U << 10U;
constexpr milliseconds kPagePause{200};
constexpr milliseconds kPollPause{1000};

enum class FrameType : char { Stdout = 1, Stderr = 2, Error = 3 };

void add_frame(std::string& out, FrameType type, std::string_view text) {
    out.append({static_cast<char>(type), '\0', '\0', '\0'});
    for (const unsigned shift : {24U, 16U, 8U, 0U}) {
        out += static_cast<char>(text.size() >> shift);
    }
    out += text;
}

struct LogOptions {
    std::string container_id{};  // Either this is given,
    std::string job{};           // or the job of a service.
    bool has_stdout = false;
    bool has_stderr = false;
    bool has_timestamps = false;
    bool has_details = false;
    bool follows = false;
    std::optional<std::int64_t> tail{};
    std::optional<WallTime> since{};
    std::optional<WallTime> until{};
    std::vector<std::string> ignored{};
};

Result<LogOptions> read_log_options(const Query& query) {
    const auto since = query.time("since");
    if (!since) return fail(since.error());
    const auto until = query.time("until");
    if (!until) return fail(until.error());
    LogOptions out{.has_stdout = query.flag("stdout"),
                   .has_stderr = query.flag("stderr"),
                   .has_timestamps = query.flag("timestamps"),
                   .has_details = query.flag("details"),
                   .follows = query.flag("follow"),
                   .since = *since,
                   .until = *until};
    if (!out.has_stdout && !out.has_stderr) {
        return fail(Errc::Malformed, "you must choose at least one stream: stdout=1 or stderr=1");
    }
    const auto tail = query.text("tail");
    if (tail.empty() || tail == "all") return out;
    const auto count = parse_number<std::int64_t>(tail);
    if (!count) return fail(Errc::Malformed, "tail: expected all, or a number");
    // Log viewers ask for a large number to get everything.
    if (*count > kTailLinesMax) {
        out.ignored.emplace_back("tail");
    } else if (*count >= 0) {
        out.tail = count;
    }
    return out;
}

class LogFeed : public Feed {
public:
    LogFeed(const Query& query, LogOptions options)
        : Feed(query.feeds), scope_(query.scope), options_(std::move(options)) {}

    void see(const std::shared_ptr<const Snapshot>& snapshot) override {
        if (!has_begun_ || (options_.follows && !options_.job.empty())) add_sources(*snapshot);
        has_begun_ = true;
        for (const auto& [id, source] : sources_) {
            const auto* container = snapshot->container(scope_, id);
            source->is_listed = container != nullptr;
            if (container == nullptr) {
                source->may_write = may_return(*snapshot, source->node, source->job);
            } else {
                // The log of a service goes on when a container restarts.
                source->may_write =
                    options_.job.empty() ? container->is_running() : !container->has_ended();
            }
            if (!source->may_write && source->step == Step::Waiting) enter(*source, Step::Ready);
        }
        advance();
    }

private:
    enum class Step : std::uint8_t { Ready, Reading, Waiting, Pausing };

    struct Source {
        explicit Source(asio::io_context& loop) : pause(loop) {}

        std::string id{};
        NodeId node{};
        std::string job{};
        std::string path{};
        http::Fields query{};
        std::string details{};
        Step step = Step::Ready;
        std::uint64_t turn = 0;  // counts the steps, so that a late response is dropped
        bool is_listed = true;
        bool may_write = true;
        bool has_caught_up = false;
        WallTime last_time{};
        std::uint32_t repeats = 0;  // of `last_time`
        Alarm pause;
    };

    static void enter(Source& source, Step step) {
        source.step = step;
        ++source.turn;
    }

    void on_drained() override { advance(); }

    [[nodiscard]] bool has_service(const Snapshot& snapshot, const std::string& job) const {
        return std::ranges::any_of(snapshot.services(scope_),
                                   [&](const Workload* one) { return one->spec.name == job; });
    }

    // The containers of a lost node leave the list, but may be running when it returns.
    [[nodiscard]] bool may_return(const Snapshot& snapshot, const NodeId& node,
                                  const std::string& job) const {
        const auto is_away = [&](const NodeEntry* one) {
            return one->id == node && !present(one->standing);
        };
        return std::ranges::any_of(snapshot.nodes(scope_), is_away) && has_service(snapshot, job);
    }

    void add_sources(const Snapshot& snapshot) {
        if (options_.job.empty()) {
            const auto* container = snapshot.container(scope_, options_.container_id);
            if (container != nullptr) add_source(*container);
            return;
        }
        auto tasks = tasks_;
        std::erase_if(tasks, [&](const auto& one) {
            return !may_return(snapshot, one.second, options_.job);
        });
        for (const auto* one : snapshot.containers(scope_)) {
            if (one->spec().name != options_.job || !one->is_task()) continue;
            tasks[one->id] = one->node->id;
            if (!tasks_.contains(one->id) && !sources_.contains(one->id)) add_source(*one);
        }
        tasks_ = std::move(tasks);
        awaits_tasks_ = options_.follows && has_service(snapshot, options_.job);
    }

    void add_source(const Container& container) {
        const auto source = std::make_shared<Source>(feeds().loop());
        source->id = container.id;
        source->node = container.node->id;
        source->job = container.spec().name;
        source->path = api::kShowLogs.path_for(container.spec().name);
        source->query = {{"slot", std::to_string(container.claim.slot.index)},
                         {"epoch", std::to_string(container.claim.epoch)}};
        if (!container.is_task()) source->query["container"] = container.workload->key;
        if (options_.tail && !has_begun_) source->query["tail"] = std::to_string(*options_.tail);
        if (options_.since) source->query["since"] = std::to_string(options_.since->ms);
        if (options_.has_details) {
            source->details = "com.docker.swarm.node.id=" + to_hex(source->node) +
                              ",com.docker.swarm.service.id=" + container.workload->service_id +
                              ",com.docker.swarm.task.id=" + container.task_id + " ";
        }
        sources_[container.id] = source;
    }

    [[nodiscard]] bool is_following() const {
        return options_.follows && (!options_.until || feeds().now() < *options_.until);
    }

    void advance() {
        if (sources_.empty() && !(awaits_tasks_ && is_following())) {
            std::string frame;
            if (!failure_.empty()) add_frame(frame, FrameType::Error, failure_);
            stream().send(frame);
            return end();
        }
        if (stream().backlog() > kRoomyBacklog) return;
        auto reading =
            static_cast<std::size_t>(std::ranges::count_if(sources_, [](const auto& one) {
                return one.second->step == Step::Reading && !one.second->has_caught_up;
            }));
        for (const auto& [id, source] : sources_) {
            if (source->step != Step::Ready) continue;
            if (source->has_caught_up || ++reading <= kCatchingUpMax) request_page(source);
        }
    }

    void request_page(const std::shared_ptr<Source>& source) {
        if (feeds().pending(source->node) >= kPendingMax) return pause(*source, kPagePause);
        const bool is_last = !source->may_write || !is_following();
        const bool waits =
            !is_last && source->has_caught_up && feeds().pending(source->node) < kWaitingMax;
        auto query = source->query;
        if (waits) {
            const auto wait = time_until(options_.until.value_or(WallTime{INT64_MAX}),
                                         feeds().now(), kLineWaitMs);
            query["wait_ms"] = std::to_string(std::chrono::ceil<milliseconds>(wait).count());
        }
        enter(*source, waits ? Step::Waiting : Step::Reading);
        feeds().ask(source->node, source->path, std::move(query),
                    [this, feed = weak_from_this(), weak = std::weak_ptr{source},
                     turn = source->turn, is_last](const Result<json>& page) {
                        const auto held = feed.lock();
                        const auto asked = weak.lock();
                        if (!held || !asked || asked->turn != turn) return;
                        page ? on_page(*asked, *page, is_last)
                             : on_failure(*asked, page.error(), is_last);
                        advance();
                    });
    }

    // A follower tries again for as long as the container may write.
    void on_failure(Source& source, const Error& why, bool is_last) {
        if (!is_last) return pause(source, kPollPause);
        if (!options_.follows) failure_ = why.detail;
        sources_.erase(source.id);
    }

    void on_page(Source& source, const json& page, bool is_last) {
        const bool is_polling = source.has_caught_up && source.step == Step::Reading;
        enter(source, Step::Ready);
        // The page is read again when the client has caught up.
        if (stream().backlog() > kRoomyBacklog) return;
        const bool is_past_until = !send_lines(source, api::items_at(page, "lines"));
        source.query["cursor"] = api::text_at(page, "cursor");
        source.has_caught_up = !api::is_set(page, "more");
        // The container of a removed job leaves the list before it has written its last lines.
        const bool is_stopping =
            is_following() && !source.is_listed &&
            std::ranges::any_of(api::items_at(page, "containers"),
                                [](const json& one) { return api::is_set(one, "live"); });
        if (is_past_until || (source.has_caught_up && is_last && !is_stopping)) {
            sources_.erase(source.id);
        } else if (source.has_caught_up) {
            pause(source, is_polling ? kPollPause : kPagePause);
        }
    }

    void pause(Source& source, milliseconds time) {
        enter(source, Step::Pausing);
        source.pause.set_in(time, [this, &source] {
            const auto held = shared_from_this();
            enter(source, Step::Ready);
            advance();
        });
    }

    static std::string content_of(const json& line) {
        auto text = line.contains("text_base64")
                        ? api::from_base64(api::text_at(line, "text_base64")).value_or("")
                        : api::text_at(line, "text");
        if (!api::is_set(line, "partial")) text += '\n';
        return text;
    }

    // The lines of about a second share their time, and Loki drops a line that repeats both the
    // text and the time. So the nanoseconds count these lines.
    static std::string distinct_time(Source& source, WallTime at) {
        const bool is_repeated = std::exchange(source.last_time, at) == at;
        source.repeats = is_repeated ? (source.repeats + 1) % 1'000'000 : 0;
        auto out = docker_time(at);
        if (!out.ends_with("000000Z")) return out;
        const auto count = std::to_string(source.repeats);
        out.resize(out.size() - 1 - count.size());
        return out + count + "Z";
    }

    // Returns false if it has met a line after `until`.
    bool send_lines(Source& source, const json& lines) {
        std::string frames;
        bool is_in_time = true;
        for (const auto& line : lines) {
            const auto at = api::parse_time(api::text_at(line, "at")).value_or(WallTime{});
            is_in_time = !options_.until || at <= *options_.until;
            if (!is_in_time) break;
            const bool is_stderr = api::text_at(line, "stream") == "stderr";
            if (is_stderr ? !options_.has_stderr : !options_.has_stdout) continue;
            std::string text = options_.has_timestamps ? distinct_time(source, at).append(" ") : "";
            text.append(source.details).append(content_of(line));
            add_frame(frames, is_stderr ? FrameType::Stderr : FrameType::Stdout, text);
        }
        stream().send(frames);
        return is_in_time;
    }

    Scope scope_;
    LogOptions options_;
    std::map<std::string, std::shared_ptr<Source>> sources_;  // by the ID of the container
    std::map<std::string, NodeId> tasks_;  // the containers of the service that it has seen
    bool has_begun_ = false;
    bool awaits_tasks_ = false;
    std::string failure_;
};

// `container` is null for the logs of a service.
void open_logs(const Query& query, const Container* container, const std::string& job) {
    if (!query.scope.options.shows_logs) {
        return query.refuse(403,
                            "shoal: this socket shows no logs; remove no-logs from the label "
                            "shoal.docker-socket of the service that mounts it");
    }
    const auto project = job::project_of(container == nullptr ? job : container->spec().name);
    if (!query.scope.options.shows_all_logs && project != query.scope.own_project) {
        return query.refuse(403,
                            "shoal: this socket shows only the logs of its own project; add the "
                            "label 'shoal.docker-logs: all' to the service that mounts it");
    }
    auto options = read_log_options(query);
    if (!options) return query.refuse(400, options.error().detail);
    options->job = job;
    if (container != nullptr) {
        if (!present(container->node->standing) && !options->follows) {
            return query.refuse(
                503, "the log is on node " + container->node->name + ", which does not respond");
        }
        options->container_id = container->id;
    }
    query.respond(with_ignored(query.feeds.open("application/vnd.docker.multiplexed-stream",
                                                std::make_shared<LogFeed>(query, *options)),
                               options->ignored));
}

}  // namespace

void stream_container_logs(const Query& query) {
    if (const auto* container = find_container(query)) open_logs(query, container, "");
}

void stream_service_logs(const Query& query) {
    if (const auto* service = find_service(query)) open_logs(query, nullptr, service->spec.name);
}

void stream_task_logs(const Query& query) {
    if (const auto* task = find_task(query)) open_logs(query, task, "");
}

}  // namespace shoal::host::docker
