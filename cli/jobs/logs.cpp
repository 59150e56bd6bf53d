// `shoal logs NAME[.N]...`: what replicas have written, wherever they run or ran, in the order of
// time. NAME is a job, or a project and all its jobs.
//
// Nodes that cannot be asked are named on standard error and do not end it: their lines come when
// they are back. A job that is no more has logs as long as some node keeps them.
#include "cli/client/access_denial.h"
#include "cli/frame/commands.h"
#include "cli/jobs/job.h"
#include "cli/jobs/log_jobs.h"
#include "cli/jobs/log_line.h"
#include "cli/jobs/log_nodes.h"
#include "cli/jobs/log_targets.h"
#include "cli/jobs/named_jobs.h"
#include "cli/jobs/run_history.h"
#include "cli/text/duration.h"
#include "cli/text/text.h"
#include "node/api/quantities.h"
#include "node/api/values.h"
#include "node/base/ascii.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <deque>
#include <list>
#include <map>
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
    std::vector<std::string> names{};
    std::string project{};
    std::string tail{};
    std::string since{};
    std::string until{};
    std::string run{};
    std::string container{};
    bool follow = false;
    bool timestamps = false;
};

Failure usage(const std::string& happened, const std::string& hint) {
    return {Exit::Usage, "read logs", happened, hint};
}

// Returns milliseconds since 1970 for a duration before now or a time, and nothing for no text.
Outcome<std::optional<std::int64_t>> moment_of(const std::string& flag, const std::string& text,
                                               WallTime now) {
    if (text.empty()) return std::nullopt;
    if (const auto moment = parse_moment(text, now)) return moment;
    return failed(usage(flag + " " + text + ": neither a duration nor a time",
                        flag + " 1h30m, or " + flag + " 2026-01-31T10:00:00Z"));
}

Outcome<LogWish> wish_of(const Words& words, const Context& context) {
    LogWish wish{.container = words.container};
    if (!words.tail.empty() && words.tail != "all") {
        wish.tail = parse_number(words.tail);
        if (!wish.tail || *wish.tail > kTailMax) {
            const char* problem = wish.tail ? ": the maximum is 10000" : ": not a number of lines";
            return failed(
                usage("--tail " + words.tail + problem, "--tail 100; at most 10000, or all"));
        }
    }
    const auto since = moment_of("--since", words.since, context.world.wall());
    if (!since) return failed(since.error());
    wish.since_ms = *since;
    return wish;
}

// A node's last lines may all be after `until_ms`, so then the last ones are picked here alone.
LogWish asked_of_nodes(LogWish wish, std::optional<std::int64_t> until_ms) {
    if (until_ms) wish.tail.reset();
    return wish;
}

class Logs {
public:
    Logs(Context& context, std::vector<LogTarget> targets, const LogWish& wish, const Words& words,
         std::optional<std::int64_t> until_ms)
        : context_(context),
          targets_(std::move(targets)),
          tail_(wish.tail),
          until_ms_(until_ms),
          is_of_one_run_(!words.run.empty()),
          nodes_(context, wishes_for(targets_, asked_of_nodes(wish, until_ms)),
                 words.follow ? Until::Stopped : Until::Now),
          printer_(context, words.timestamps ? LogPrinter::Times::On : LogPrinter::Times::Off) {}

    Outcome<Exit> show() {
        if (auto found = nodes_.discover(); !found) return failed(found.error());
        nodes_.ask_all();
        for (const auto& target : targets_) {
            const auto has_logs = [&](const auto& job) {
                return nodes_.anything_of(job, target.slot);
            };
            if (std::any_of(target.jobs.begin(), target.jobs.end(), has_logs)) continue;
            if (auto known = exists(target); !known) return failed(known.error());
        }
        print_last();
        return result();
    }

    // Until somebody stops it, or the time of --until has passed. Whatever goes away meanwhile may
    // come back.
    Outcome<Exit> follow() {
        looked_around_ = context_.world.now();
        bool quiet = false;
        while (context_.world.pause(nodes_.has_waited() ? milliseconds{0} : kLogsPoll)) {
            // Waiting in vain at one node is as good as time that has passed.
            const auto found = look_around(quiet && nodes_.has_waited());
            if (!found) return failed(found.error());
            if (!reachable_) continue;
            const bool is_last = until_ms_ && context_.world.wall().ms >= *until_ms_;
            nodes_.ask_all(is_last ? milliseconds{0} : kLookAroundEvery);
            quiet = !print_all();
            if (is_last || !context_.world.out || nodes_.denial()) break;
        }
        return result();
    }

private:
    [[nodiscard]] Outcome<Exit> result() const {
        if (const auto denial = nodes_.denial()) return failed(*denial);
        return Exit::Ok;
    }

    [[nodiscard]] const char* why_no_output() const {
        if (nodes_.misses_a_node()) return " has no output on the nodes that answer\n";
        return is_of_one_run_ ? " has no output from this run; 'shoal history -o wide' shows "
                                "whether it started, and the logs of a removed node are gone\n"
                              : " has not written anything yet\n";
    }

    // Called if no node has logs: fails if that is because there is no such job.
    Outcome<void> exists(const LogTarget& target) {
        const auto job = fetch_job(context_.client, target.jobs.front(),
                                   "read the logs of '" + target.name + "'");
        if (job) {
            if (target.slot) {
                const auto replica =
                    find_replica(context_, {target.jobs.front(), target.slot, {}}, "read logs");
                if (!replica) return failed(replica.error());
            }
            if (context_.talkative() && !nodes_.denial()) {
                context_.world.err << printable(target.name) << why_no_output();
            }
            return {};
        }
        auto failure = job.error();
        if (failure.exit == Exit::Failed) {
            failure.hint = "shoal ls lists the jobs; the logs of a removed job are kept for 7 days";
            if (target.name.find('/') == std::string::npos) {
                failure.hint +=
                    "; for a service of a project: shoal logs " + target.name + "/SERVICE";
            }
            const auto container = arguments_for_container(context_, target.jobs.front());
            if (!container.empty()) failure.hint = "shoal logs " + container;
        }
        return failed(std::move(failure));
    }

    // Fails only if the access token is no longer accepted.
    Outcome<void> look_around(bool at_once) {
        const auto now = context_.world.now();
        if (!at_once && now < looked_around_ + kLookAroundEvery) return {};
        looked_around_ = now;
        auto found = nodes_.discover();
        if (!found && is_access_denial(found.error())) return found;
        if (!found && reachable_) cli::print(found.error(), context_.world.err);
        reachable_ = found.has_value();
        return {};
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

    // Prints the last lines of each replica, which may have run on several nodes.
    void print_last() {
        if (!tail_) {
            print_all();
            return;
        }
        std::list<LogLine> last;
        std::map<std::pair<std::string, std::uint64_t>, std::deque<std::list<LogLine>::iterator>>
            by_replica;
        while (auto line = take()) {
            auto& own = by_replica[{line->job, line->slot}];
            own.push_back(last.insert(last.end(), std::move(*line)));
            if (own.size() <= *tail_) continue;
            last.erase(own.front());
            own.pop_front();
        }
        for (const auto& line : last) {
            printer_.print(line);
        }
        context_.world.out.flush();
    }

    Context& context_;
    std::vector<LogTarget> targets_;
    std::optional<std::uint64_t> tail_;
    std::optional<std::int64_t> until_ms_;
    bool is_of_one_run_;
    LogJobs nodes_;
    LogPrinter printer_;
    bool reachable_ = true;  // somebody answers at all
    std::chrono::milliseconds looked_around_{};
};

// Restricts the wish to the containers of the run that `word` names.
Outcome<void> select_run(Context& context, const std::vector<LogTarget>& targets,
                         const std::string& word, LogWish& wish) {
    if (word.empty()) return {};
    if (targets.size() != 1 || targets.front().jobs.size() != 1) {
        return failed(usage("--run applies to a single job", "shoal logs shop/report --run last"));
    }
    const auto& name = targets.front().jobs.front();
    const auto job = fetch_job(context.client, name, "read logs");
    if (!job) return failed(job.error());
    const auto run = find_started_run(*job, word);
    if (!run) return failed(run.error());
    wish.first_epoch = run->first_epoch.value_or(0);
    wish.last_epoch = run->last_epoch.value_or(0);
    return {};
}

// Keeps the jobs that have the container. It fails for a target in which no job has it.
Outcome<void> select_container(Context& context, std::vector<LogTarget>& targets,
                               const std::string& container) {
    if (container.empty()) return {};
    for (LogTarget& target : targets) {
        Failure refusal;
        std::erase_if(target.jobs, [&](const std::string& job) {
            const auto page = context.client.call(
                api::kShowLogs, {.wanted = "read the logs of '" + target.name + "'",
                                 .name = job,
                                 .query = {.container = container, .range = {.tail = 0}}});
            if (!page) refusal = page.error();
            return !page;
        });
        if (target.jobs.empty()) return failed(std::move(refusal));
    }
    return {};
}

Outcome<Exit> show_logs(Context& context, const Words& words) {
    auto wish = wish_of(words, context);
    if (!wish) return failed(wish.error());
    const auto until = moment_of("--until", words.until, context.world.wall());
    if (!until) return failed(until.error());
    if (*until && wish->since_ms && **until < *wish->since_ms) {
        warn(context, "--until is before --since, so no line can match");
    }
    auto targets = log_targets(context, words.names, words.project);
    if (!targets) return failed(targets.error());
    if (auto one = select_run(context, *targets, words.run, *wish); !one)
        return failed(one.error());
    if (auto some = select_container(context, *targets, words.container); !some)
        return failed(some.error());
    Logs logs{context, std::move(*targets), *wish, words, *until};
    auto shown = logs.show();
    if (!shown || !words.follow) return shown;
    return logs.follow();
}

}  // namespace

void add_logs_command(Program& program) {
    auto words = std::make_shared<Words>();
    auto command = program.command(
        program.root(), "logs",
        "show the logs of replicas from all nodes, including replicas that no longer exist",
        [words](Context& context) { return show_logs(context, *words); },
        {.objects = Objects::Jobs});
    command.add_option(
        "NAME[.N]", words->names,
        "jobs, replicas or projects (default: the project in the current directory)");
    command
        .add_option("-p,--project-name", words->project,
                    "project that the named services belong to")
        .type_name("NAME");
    command
        .add_option("-c,--container", words->container,
                    "container of the replica, if it has several (default: the main container)")
        .type_name("NAME")
        .one_value();
    command.add_flag("-f,--follow", words->follow, "follow the log output");
    command
        .add_option("-n,--tail", words->tail,
                    "number of lines to show from the end of each replica's log, at most 10000 "
                    "(default: all)")
        .type_name("N");
    command
        .add_option("--since", words->since,
                    "show logs since a time (2026-01-31T10:00:00Z) or a duration ago (1h30m)")
        .type_name("TIME");
    command
        .add_option("--until", words->until,
                    "show logs before a time or a duration ago; --follow stops at that time")
        .type_name("TIME");
    command
        .add_option("--run", words->run,
                    "show only one run of a scheduled or manual job: last, or its time")
        .type_name("RUN");
    command.add_flag("-t,--timestamps", words->timestamps,
                     "show timestamps (accurate to about one second)");
}

}  // namespace shoal::cli
