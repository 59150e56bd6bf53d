// `shoal logs NAME[.N]`: what replicas have written, wherever they run or ran, in the order of
// time. NAME is a job, or a project and all its jobs.
//
// Nodes that cannot be asked are named on standard error and do not end it: their lines come when
// they are back. A job that is no more has logs as long as some node keeps them.
#include "cli/commands.h"
#include "cli/compose_file.h"
#include "cli/job.h"
#include "cli/log_jobs.h"
#include "cli/log_line.h"
#include "cli/log_nodes.h"
#include "cli/named_jobs.h"
#include "cli/text.h"
#include "node/api/quantities.h"
#include "node/api/values.h"

#include <fmt/format.h>

#include <chrono>
#include <ctime>
#include <deque>
#include <memory>
#include <optional>
#include <utility>

namespace shoal::cli {
namespace {

using std::chrono::milliseconds;

constexpr milliseconds kLogsPoll{400};  // while several nodes are followed
// How often to look for nodes that came or went. It is also how long a single node may wait for
// something new.
constexpr milliseconds kLookAroundEvery{2'000};
constexpr std::uint64_t kTailMax = 10'000;

struct Words {
    std::string name{};
    std::string tail{};
    std::string since{};
    std::string until{};
    bool follow = false;
    bool timestamps = false;
};

Failure usage(const std::string& happened, const std::string& hint) {
    return {Exit::Usage, "read logs", happened, hint};
}

// "2026-01-31" and "2026-01-31T10:00:00" are in this machine's time zone, as with Docker.
std::optional<WallTime> parse_local_time(const std::string& text) {
    const bool has_clock = text.find('T') != std::string::npos;
    const auto as_utc = api::parse_time(text + (has_clock ? "Z" : "T00:00:00Z"));
    if (!as_utc) return std::nullopt;
    const std::time_t seconds = as_utc->ms / 1000;
    std::tm fields{};
    ::gmtime_r(&seconds, &fields);
    fields.tm_isdst = -1;
    return WallTime{as_utc->ms + (std::mktime(&fields) - seconds) * 1000};
}

// Returns milliseconds since 1970 for a duration before now or a time, and nothing for no text.
Outcome<std::optional<std::int64_t>> moment_of(const std::string& flag, const std::string& text,
                                               WallTime now) {
    if (text.empty()) return std::nullopt;
    if (const auto ago = api::parse_duration(text)) {
        return std::max<std::int64_t>(0, now.ms - ago->count());
    }
    // A smaller number is more likely a duration without its unit than a Unix time.
    constexpr std::uint32_t kUnixTimeMin = 1'000'000'000;
    const auto seconds = api::parse_number<std::uint32_t>(text).value_or(0);
    if (seconds >= kUnixTimeMin) return std::int64_t{seconds} * 1000;
    auto time = api::parse_time(text);
    if (!time) time = parse_local_time(text);
    if (time && time->ms >= 0) return time->ms;
    return failed(usage(flag + " " + text + ": neither a duration nor a time",
                        flag + " 1h30m, or " + flag + " 2026-01-31T10:00:00Z"));
}

Outcome<LogWish> wish_of(const Words& words, Context& context) {
    const auto replica = replica_word(words.name);
    LogWish wish{.job = replica.job, .slot = replica.slot};
    if (!replica.node.empty()) {
        const auto found = find_replica(context, replica, "read logs");
        if (!found) return failed(found.error());
        wish.slot = count_at(*found, "index");
    }
    if (!words.tail.empty() && words.tail != "all") {
        wish.tail = parse_number(words.tail);
        if (!wish.tail || *wish.tail > kTailMax) {
            return failed(usage("--tail " + words.tail + ": not a number of lines",
                                "--tail 100; at most 10000, or all"));
        }
    }
    const auto since = moment_of("--since", words.since, context.world.wall());
    if (!since) return failed(since.error());
    wish.since_ms = *since;
    return wish;
}

// The job, or what else has this name (cli/named_jobs.h). One that is no more has logs as well.
std::vector<std::string> jobs_named(Context& context, const LogWish& wish) {
    if (wish.slot || wish.job.find('/') != std::string::npos) return {wish.job};
    const auto all = context.client.call({.wanted = "list the jobs", .path = "/v1/jobs"});
    if (!all) return {wish.job};
    auto out = jobs_meant(texts_of(all->body, "name"), wish.job);
    return out.empty() ? std::vector{wish.job} : out;
}

// A node's last lines may all be after `until_ms`, so then the last ones are picked here alone.
LogWish asked_of_nodes(LogWish wish, std::optional<std::int64_t> until_ms) {
    if (until_ms) wish.tail.reset();
    return wish;
}

class Logs {
public:
    Logs(Context& context, const LogWish& wish, const Words& words,
         std::optional<std::int64_t> until_ms)
        : context_(context),
          wish_(wish),
          jobs_(jobs_named(context, wish)),
          until_ms_(until_ms),
          nodes_(context, asked_of_nodes(wish, until_ms), jobs_,
                 words.follow ? Until::Stopped : Until::Now),
          printer_(context, words.timestamps ? LogPrinter::Times::On : LogPrinter::Times::Off) {}

    Outcome<Exit> show() {
        if (auto found = nodes_.discover(); !found) return failed(found.error());
        nodes_.ask_all();
        if (!nodes_.anything()) {
            if (auto known = exists(); !known) return failed(known.error());
        }
        print_last();
        return Exit::Ok;
    }

    // Until somebody stops it, or the time of --until has passed. Whatever goes away meanwhile may
    // come back.
    Exit follow() {
        auto look_around_at = context_.world.now() + kLookAroundEvery;
        bool quiet = false;
        while (context_.world.pause(nodes_.has_waited() ? milliseconds{0} : kLogsPoll)) {
            const auto now = context_.world.now();
            // Waiting in vain at one node is as good as time that has passed.
            if (now >= look_around_at || (quiet && nodes_.has_waited())) {
                look_around();
                look_around_at = now + kLookAroundEvery;
            }
            if (!reachable_) continue;
            const bool is_last = until_ms_ && context_.world.wall().ms >= *until_ms_;
            nodes_.ask_all(is_last ? milliseconds{0} : kLookAroundEvery);
            quiet = !print_all();
            if (is_last || !context_.world.out) break;
        }
        return Exit::Ok;
    }

private:
    // Called if no node has logs: fails if that is because there is no such job.
    Outcome<void> exists() {
        const auto job = context_.client.call(
            {.wanted = "read the logs of '" + wish_.job + "'", .path = job_path(jobs_.front())});
        if (job) {
            if (wish_.slot) {
                const auto replica =
                    find_replica(context_, {wish_.job, wish_.slot, {}}, "read logs");
                if (!replica) return failed(replica.error());
            }
            if (context_.talkative()) {
                context_.world.err << printable(wish_.job) << " has not written anything yet\n";
            }
            return {};
        }
        auto failure = job.error();
        if (failure.exit == Exit::Failed) {
            failure.hint = "shoal ls lists the jobs; of one that was removed, logs stay 7 days";
            if (wish_.job.find('/') == std::string::npos) {
                failure.hint += ": of a project's, shoal logs " + wish_.job + "/SERVICE";
            }
        }
        return failed(std::move(failure));
    }

    void look_around() {
        const auto found = nodes_.discover();
        if (!found && reachable_) cli::print(found.error(), context_.world.err);
        reachable_ = found.has_value();
    }

    // Lines come in the order of time, so none follows one that is too late.
    std::optional<LogLine> take() {
        auto line = nodes_.take();
        if (!line || !until_ms_) return line;
        const auto at = api::parse_time(line->at);
        if (at && at->ms > *until_ms_) return std::nullopt;
        return line;
    }

    // False: there was nothing.
    bool print_all() {
        bool any = false;
        while (const auto line = take()) {
            printer_.print(*line);
            any = true;
        }
        context_.world.out.flush();
        return any;
    }

    // Each node gave its own last ones; of these, the last.
    void print_last() {
        if (!wish_.tail) {
            print_all();
            return;
        }
        std::deque<LogLine> last;
        while (auto line = take()) {
            last.push_back(std::move(*line));
            if (last.size() > *wish_.tail) last.pop_front();
        }
        for (const auto& line : last) {
            printer_.print(line);
        }
        context_.world.out.flush();
    }

    Context& context_;
    LogWish wish_;
    std::vector<std::string> jobs_;  // the one it names, or those of the project
    std::optional<std::int64_t> until_ms_;
    LogJobs nodes_;
    LogPrinter printer_;
    bool reachable_ = true;  // somebody answers at all
};

Outcome<Exit> show_logs(Context& context, Words words) {
    if (words.name.empty()) {
        const auto project = project_name(context, {});
        if (!project) {
            return failed(usage("no job is named, and this folder has no usable Compose file\n" +
                                    project.error().happened,
                                "shoal logs NAME"));
        }
        words.name = project->name;
    }
    const auto wish = wish_of(words, context);
    if (!wish) return failed(wish.error());
    const auto until = moment_of("--until", words.until, context.world.wall());
    if (!until) return failed(until.error());
    Logs logs{context, *wish, words, *until};
    auto shown = logs.show();
    if (!shown || !words.follow) return shown;
    return logs.follow();
}

}  // namespace

void add_logs_command(Program& program) {
    auto words = std::make_shared<Words>();
    auto command =
        program.command(program.root(), "logs",
                        "what replicas have written, on all nodes, also those that are gone",
                        [words](Context& context) { return show_logs(context, *words); },
                        {.objects = Objects::Jobs});
    command.add_option(
        "NAME[.N]", words->name,
        "a job, one of its replicas, or a project (default: the project of this folder)");
    command.add_flag("-f,--follow", words->follow, "go on with what is written next");
    command.add_option("-n,--tail", words->tail, "only the last lines: 100 (default: all)")
        .type_name("N");
    command.add_option("--since", words->since, "only what is newer: 1h30m, 2026-01-31T10:00:00Z")
        .type_name("TIME");
    command.add_option("--until", words->until, "only what is older; it ends --follow")
        .type_name("TIME");
    command.add_flag("-t,--timestamps", words->timestamps, "say when, right to about a second");
}

}  // namespace shoal::cli
