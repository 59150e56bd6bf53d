// `shoal scale NAME=N...`, `stop`, `start`, `restart` and `rm NAME...`: how much of jobs runs, for
// several at once, and waiting.
#include "cli/jobs/scale.h"

#include "cli/data/callers.h"
#include "cli/data/volume_recovery.h"
#include "cli/frame/commands.h"
#include "cli/frame/write.h"
#include "cli/jobs/batches.h"
#include "cli/jobs/ending.h"
#include "cli/jobs/exited.h"
#include "cli/jobs/hooks.h"
#include "cli/jobs/job.h"
#include "cli/jobs/named_jobs.h"
#include "cli/jobs/release.h"
#include "cli/jobs/wait.h"
#include "cli/text/human.h"
#include "cli/text/text.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <iterator>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace shoal::cli {
namespace {

// Several writes, one after another. One that fails does not keep the others from being tried: each
// is a wish of its own.
struct Written {
    std::vector<JobWrite> answers{};
    std::vector<std::string> names{};
    std::string text{};
    std::optional<Failure> failure{};  // the first; later ones are on standard error already
};

void note_failure(Context& context, const Failure& failure, Written& out) {
    if (out.failure) {
        print(failure, context.world.err);
    } else {
        out.failure = failure;
    }
}

// `request`: of a job by its name. `what` became of it: "stopped".
void write_one(Context& context, const std::string& word, const std::string& what,
               const std::function<Request(const std::string&)>& request, Written& out) {
    std::string name;
    auto answer = ask_of_job(context, word, [&](const std::string& job) {
        name = job;
        return send_job_write(context, request(job));
    });
    if (answer) {
        out.text +=
            fmt::format("job '{}' {}: {}\n", printable(name), what, written(answer->written));
        out.names.push_back(name);
        out.answers.push_back(std::move(*answer));
    } else {
        note_failure(context, answer.error(), out);
    }
}

Outcome<Exit> answered(Context& context, const Written& done) {
    print(View{json_of(done.answers), done.names, done.text, {}}, context.flags.shape,
          context.world.out);
    if (done.failure) return failed(*done.failure);
    return Exit::Ok;
}

// Until all that was written runs as it is wanted.
Outcome<Exit> await_written(Context& context, const Written& done, bool detach, bool any_version) {
    warn_of(context, column(done.answers, &JobWrite::written));
    if (detach || done.failure) return answered(context, done);
    if (context.talkative()) context.world.err << done.text << std::flush;
    std::vector<Awaited> awaited;
    for (std::size_t i = 0; i < done.names.size(); ++i) {
        awaited.push_back({done.names[i], done.answers[i].written.generation, any_version});
    }
    return wait_until_settled(context, awaited, Ending::List);
}

Outcome<Exit> scale(Context& context, const ScaleArguments& arguments) {
    auto texts = arguments.words;
    // "web 3" says it as well.
    if (texts.size() == 2 && texts[0].find('=') == std::string::npos && parse_number(texts[1])) {
        texts = {texts[0] + "=" + texts[1]};
    }
    std::vector<ScaleWord> words;
    for (const auto& text : texts) {
        auto word = parse_scale(text);
        if (!word) return failed(word.error());
        words.push_back(std::move(*word));
    }
    Written done;
    for (const auto& word : words) {
        write_one(
            context, word.name, fmt::format("scaled to {}", word.replicas),
            [&](const std::string& job) {
                return scale_request({job, word.replicas, arguments.separate_volumes});
            },
            done);
    }
    return await_written(context, done, arguments.detach, true);
}

struct Verb {
    const api::JobAction* endpoint;
    const char* word;
    const char* done;
    const char* help = "";

    [[nodiscard]] Verb reported_as(const char* outcome) const { return {endpoint, word, outcome}; }
};

constexpr Verb kStop{&api::kStopJob, "stop", "stopped",
                     "stop all replicas of jobs and keep the jobs; 'start' runs them again"};
constexpr Verb kStart{&api::kStartJob, "start", "started",
                      "start jobs that are stopped, or whose replicas have all exited or failed"};
constexpr Verb kRestart{&api::kRestartJob, "restart", "restarting"};

// Returns the jobs that may depend on the job: those of its project, or all if it has no project.
Outcome<std::vector<Job>> possible_dependents(Context& context, const std::string& name) {
    const auto wanted = "start job '" + name + "'";
    const auto listed = fetch_jobs(context.client, wanted);
    if (!listed) return failed(listed.error());
    const auto slash = name.find('/');
    const auto prefix = slash == std::string::npos ? std::string{} : name.substr(0, slash + 1);
    std::vector<Job> out;
    for (const auto& other : column(*listed, &JobLine::name)) {
        if (!other.starts_with(prefix)) continue;
        auto job = fetch_job(context.client, other, wanted);
        if (!job) return failed(job.error());
        out.push_back(std::move(*job));
    }
    return out;
}

// False if only the job's project is among the words.
bool is_named_directly(const std::string& name, const std::vector<std::string>& words) {
    return std::any_of(words.begin(), words.end(), [&](const std::string& word) {
        return name == job_word(word) || name.ends_with("/" + job_word(word));
    });
}

bool is_stopped_job(const Job& job) {
    return !job.trigger.empty() ? job.suspended : job.replicas == 0;
}

// Returns the error for a job that neither `start` nor `restart` runs; nothing for any other job.
std::optional<Failure> refusal_to_run(const Verb& verb, const std::string& name, const Job& job) {
    if (&verb == &kStart && is_stopped_job(job)) return std::nullopt;
    const auto wanted = fmt::format("{} job '{}'", verb.word, name);
    if (!service_of_hook(job).empty()) {
        return Failure{Exit::Conflict, wanted,
                       "it is a hook job, which runs when its service is deployed", "shoal up"};
    }
    if (job.trigger.empty()) return std::nullopt;
    return Failure{Exit::Conflict, wanted, "the job runs only on its schedule or on request",
                   (is_stopped_job(job) ? "shoal start " : "shoal job run ") + name};
}

// A job whose replicas have exited is not stopped, so only a restart runs them again.
Outcome<Verb> verb_to_start(Context& context, const std::string& name, const Job& job,
                            bool is_named) {
    if (is_stopped_job(job)) return kStart;
    const bool is_finished_batch =
        is_named && has_batch_replicas(job) && std::ranges::all_of(job.slots, has_exited);
    if (is_finished_batch || has_only_exited_replicas(job)) {
        const auto others = possible_dependents(context, name);
        if (!others) return failed(others.error());
        const bool restarts =
            is_named ? !is_completed_dependency(job, *others) : is_server_job(job, *others);
        if (restarts) return kRestart.reported_as(kStart.done);
    }
    if (has_exited_replicas(job)) warn(context, rerun_hint(job));
    if (has_batch_replicas(job) && std::ranges::any_of(job.slots, has_exited)) {
        warn(context, "to run all replicas of the batch again: shoal restart " + name);
    }
    return kStart.reported_as("was not stopped");
}

// Returns the request to send for the job, and the words that report it.
Outcome<Verb> verb_for_job(Context& context, const Verb& verb, const std::string& name,
                           const std::vector<std::string>& words) {
    const bool is_start = &verb == &kStart;
    const auto answer =
        fetch_job(context.client, name, fmt::format("{} job '{}'", verb.word, name));
    if (!answer && is_start) return failed(answer.error());
    if (!answer) return verb;  // The restart reports its own error.
    const bool is_named = is_named_directly(name, words);
    if (const auto refusal = refusal_to_run(verb, name, *answer)) {
        if (is_named) return failed(*refusal);
        return verb.reported_as("was not run");
    }
    if (!is_start) return verb;
    // Its predecessor has its volumes again.
    if (!is_named && is_stopped_job(*answer) && or_empty(answer->release).retires) {
        return kStop.reported_as("stays stopped, because a rollback has taken it out");
    }
    return verb_to_start(context, name, *answer, is_named);
}

// A restart is a new version of the job, and before a promotion only the canaries get that.
void warn_of_canary_restarts(Context& context, const std::vector<std::string>& names) {
    for (const auto& name : names) {
        const auto job = fetch_job(context.client, name);
        if (!job || !has_canaries(*job)) continue;
        warn(context, name +
                          " has canaries, so only they are restarted; to restart the other "
                          "replicas, promote or roll back the release first");
    }
}

// If `release` is set, all jobs get new images in that release, which one rollback undoes.
Request request_of_verb(const Verb& verb, const Verb& action, const std::string& name,
                        const std::string& release) {
    const auto wanted = fmt::format("{} job '{}'", verb.word, name);
    if (release.empty()) return request_for(*action.endpoint, {wanted, name});
    return request_for(api::kRefreshJob,
                       {wanted, name, {.release = release, .message = "restart --pull"}});
}

// The agent refuses such a job too, but the other jobs would then run without its migration.
Outcome<void> refuse_jobs_with_hooks(Context& context, const std::vector<std::string>& names) {
    for (const auto& name : names) {
        const auto job = fetch_job(context.client, name);
        if (!job || !has_release_hooks(*job)) continue;
        return failed({Exit::Conflict, "restart job '" + name + "'",
                       "a new image would bypass the hooks of its release; no job was restarted",
                       "shoal up --pull"});
    }
    return {};
}

// A job waits for a dependency only if that one has been started or restarted before it.
std::vector<std::string> dependencies_first(Context& context,
                                            const std::vector<std::string>& names) {
    std::set<std::string> left{names.begin(), names.end()};
    std::vector<std::string> out;
    const std::function<void(const std::string&)> add = [&](const std::string& name) {
        if (left.erase(name) == 0) return;
        const Job job = left.empty() ? Job{} : fetch_job(context.client, name).value_or(Job{});
        for (const auto& after : job.after) {
            add(after.job);
        }
        out.push_back(name);
    };
    std::ranges::for_each(names, add);
    return out;
}

Outcome<Exit> stop_jobs(Context& context, const ScaleArguments& arguments) {
    auto names = jobs_to_change(context, arguments.words, kStop.word);
    if (!names) return failed(names.error());
    const bool is_ordered = !arguments.detach && names->size() > 1;
    StopOrder order{context,
                    is_ordered ? jobs_with_dependencies(context, *names) : std::vector<Job>{}};
    std::stable_sort(names->begin(), names->end(),
                     [&](const auto& a, const auto& b) { return order.precedes(a, b); });
    const auto request = [](const std::string& name) {
        return request_of_verb(kStop, kStop, name, {});
    };
    Written done;
    for (const auto& name : *names) {
        if (const auto is_due = order.await_turn(name); !is_due) {
            note_failure(context, is_due.error(), done);
            break;
        }
        write_one(context, name, kStop.done, request, done);
    }
    warn_of(context, column(done.answers, &JobWrite::written));
    auto told = answered(context, done);
    if (arguments.detach || !told) return told;
    context.world.out.flush();
    return wait_until_stopped(context, join(done.names, ", "), [&](const std::string& job) {
        return std::find(done.names.begin(), done.names.end(), job) != done.names.end();
    });
}

// `stop`, `start` and `restart`.
Outcome<Exit> turn(Context& context, const Verb& verb, const ScaleArguments& arguments) {
    if (&verb == &kStop) return stop_jobs(context, arguments);
    const auto jobs = jobs_to_change(context, arguments.words, verb.word);
    if (!jobs) return failed(jobs.error());
    const auto allowed = arguments.pull ? refuse_jobs_with_hooks(context, *jobs) : Outcome<void>{};
    if (!allowed) return failed(allowed.error());
    const auto release = arguments.pull ? context.world.draw_id() : "";
    Written done;
    for (const auto& job : dependencies_first(context, *jobs)) {
        const auto action = verb_for_job(context, verb, job, arguments.words);
        if (!action) {
            note_failure(context, action.error(), done);
            continue;
        }
        const auto request = [&](const std::string& name) {
            return request_of_verb(verb, *action, name, release);
        };
        write_one(context, job, action->done, request, done);
    }
    if (&verb == &kRestart) warn_of_canary_restarts(context, done.names);
    return await_written(context, done, arguments.detach, &verb == &kStart);
}

Outcome<Exit> remove_job(Context& context, const ScaleArguments& arguments) {
    std::vector<std::string> names;
    std::transform(arguments.words.begin(), arguments.words.end(), std::back_inserter(names),
                   job_word);
    const auto wanted =
        (names.size() == 1 ? "delete job '" : "delete the jobs '") + join(names, "', '") + "'";
    context.flags.yes = context.flags.yes || arguments.force;
    warn_of_deleted_data(context, anonymous_volumes_of(context, names));
    warn_of_callers(context, names);
    const auto sure = confirm(context, wanted, "all their replicas stop");
    if (!sure) return failed(sure.error());
    Written done;
    for (const auto& name : names) {
        write_one(context, name, "deleted", removal_request, done);
    }
    if (const auto hooks = delete_hook_jobs_of(context, done.names); !hooks) {
        note_failure(context, hooks.error(), done);
    }
    warn_of(context, column(done.answers, &JobWrite::written));
    return answered(context, done);
}

}  // namespace

Outcome<Exit> restart_jobs(Context& context, const ScaleArguments& arguments) {
    return turn(context, kRestart, arguments);
}

void add_scale_commands(Program& program) {
    auto arguments = std::make_shared<ScaleArguments>();
    auto scaling =
        program.command(program.root(), "scale",
                        "set the number of replicas of jobs and wait until they are healthy",
                        [arguments](Context& context) { return scale(context, *arguments); },
                        {.acks = true, .objects = Objects::Jobs});
    scaling.add_option("NAME=N", arguments->words, "job and its new number of replicas").required();
    scaling.add_flag("-d,--detach", arguments->detach,
                     "do not wait until the replicas are healthy");
    scaling.add_flag("--separate-volumes", arguments->separate_volumes,
                     "give each further replica a volume of its own, which is empty when new");

    for (const auto* verb : {&kStop, &kStart}) {
        auto turning = program.command(
            program.root(), verb->word, verb->help,
            [arguments, verb](Context& context) { return turn(context, *verb, *arguments); },
            {.acks = true, .objects = Objects::Jobs});
        turning.add_option("NAME", arguments->words, "job or project").required();
        turning.add_flag("-d,--detach", arguments->detach,
                         verb == &kStop
                             ? "do not wait for the replicas, and so stop all jobs at once"
                             : "do not wait for the replicas");
    }

    auto removal =
        program.command(program.root(), "rm", "delete jobs and stop their replicas",
                        [arguments](Context& context) { return remove_job(context, *arguments); },
                        {.acks = true, .objects = Objects::Jobs});
    removal.add_option("NAME", arguments->words, "name of a job").required();
    removal.add_flag("-f,--force", arguments->force, "do not prompt for confirmation (same as -y)");
}

}  // namespace shoal::cli
