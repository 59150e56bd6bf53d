// `shoal run IMAGE [CMD...]`: a job from the command line, waited for.
//
// It only ever makes a new job: what exists is changed by `job apply` and `scale`. A name not given
// is made from the image and the submission's id, so that a retry at another node names the same.
#include "cli/data/host_folders.h"
#include "cli/deploy/docker_guard.h"
#include "cli/deploy/flag_values.h"
#include "cli/deploy/neighbours.h"
#include "cli/deploy/protection_notes.h"
#include "cli/deploy/run_job.h"
#include "cli/deploy/run_once.h"
#include "cli/deploy/run_placement.h"
#include "cli/deploy/share_plan.h"
#include "cli/deploy/stale_folders.h"
#include "cli/deploy/up_summary.h"
#include "cli/frame/commands.h"
#include "cli/frame/write.h"
#include "cli/gateway/deployed_routes.h"
#include "cli/gateway/route_wait.h"
#include "cli/images/pull.h"
#include "cli/input/attached_input.h"
#include "cli/jobs/folder_project.h"
#include "cli/jobs/job.h"
#include "cli/jobs/wait.h"
#include "cli/text/port_text.h"
#include "cli/text/text.h"
#include "cli/text/utf8_check.h"
#include "node/api/attached.h"
#include "node/base/cause.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace shoal::cli {
namespace {

constexpr int kNamesMax = 3;  // tries, when a made-up name is taken

struct Made {
    std::string name{};
    JobWrite answer{};
};

Outcome<Made> create(Context& context, const RunWords& words, Json job) {
    for (int left = kNamesMax;; --left) {
        const auto id = words.submission.empty() ? context.world.draw_id() : words.submission;
        auto name = words.name.empty() ? derived_name(words.image, id) : words.name;
        job["name"] = name;
        auto answer = create_job(context, "run job '" + name + "'", job, id);
        if (answer) return Made{std::move(name), std::move(*answer)};
        auto failure = answer.error();
        if (failure.cause != Cause::AlreadyExists) return failed(std::move(failure));
        const bool try_another = words.name.empty() && words.submission.empty() && left > 1;
        if (try_another) continue;
        failure.hint = fmt::format(
            "choose another --name, or run 'shoal rm {0}' first; 'shoal inspect {0}' shows the "
            "existing job",
            name);
        return failed(std::move(failure));
    }
}

bool is_submission(const std::string& text) {
    return text.size() == 32 && text.find_first_not_of("0123456789abcdef") == std::string::npos;
}

void warn_of_unused_names(Context& context, const RunWords& words, const Json& job) {
    if (words.name.find('/') != std::string::npos) return;
    if (items_at(job, "aliases").empty() && member(job, "links").empty()) return;
    warn(context,
         "--link and --network-alias have no effect outside a project; "
         "with --name PROJECT/NAME the job finds that project's services by their names");
}

// Release 0.2.0 mounted the host's socket for this flag. Any node may run the job, so the remark
// does not depend on whether this machine has Docker.
void explain_docker_socket(Context& context, const RunWords& words) {
    for (const auto& word : words.flags.given("mounts")) {
        const auto mount = parse_volume_flag(word);
        if (!mount || text_at(*mount, "type") != "docker-socket") continue;
        warn(context, fmt::format("-v {} mounts shoal's read-only Docker socket; for the socket of "
                                  "a Docker on the node, use --mount type=bind,src={},dst={}",
                                  word, word.substr(0, word.find(':')), text_at(*mount, "target")));
    }
}

void warn_of_shared_ports(Context& context, const std::string& name, Json job) {
    if (items_at(job, "ports").empty()) return;
    auto answer = context.client.call(request_for(api::kListJobs, {"list the jobs"}));
    if (!answer || !answer->body.is_array()) return;
    Neighbours around;
    around.jobs = read_list<Job>(std::move(answer->body));
    job["name"] = name;
    std::vector<Step> steps(1);
    steps.front().name = name;
    steps.front().job = Job(std::move(job));
    for (const auto& warning : ports_shared_with_others(steps, around)) {
        warn(context, warning);
    }
}

Outcome<void> check_run_words(const RunWords& words) {
    if (!words.submission.empty() && !is_submission(words.submission)) {
        return failed({Exit::Usage, "run the job", "--submission: expected 32 hex digits", {}});
    }
    const auto& restart = words.flags.given("restart");
    const bool ends = restart.empty() || restart.back() == "never" || restart.back() == "no" ||
                      (words.detach && restart.back() == "on-failure");
    if (words.remove && !ends) {
        return failed({Exit::Usage, "run the job",
                       "--rm and --restart " + restart.back() + " cannot be used together",
                       "--rm without --restart: it waits for the command to exit, prints its "
                       "output and removes the job"});
    }
    if (words.input && (!words.remove || words.detach)) {
        return failed({Exit::Usage, "run the job", "-i needs --rm, and cannot be used with -d",
                       "shoal run --rm -i IMAGE CMD < FILE"});
    }
    if (words.input && std::ranges::count(words.environment_files, "-") != 0) {
        return failed({Exit::Usage,
                       "run the job",
                       "-i and --env-file - cannot both read standard input",
                       {}});
    }
    if (words.remove && !words.detach && parse_number(words.replicas) == 0U) {
        return failed({Exit::Usage, "run the job",
                       "--rm waits for the command to exit, but with --replicas 0 it never starts",
                       "--replicas 1 or more"});
    }
    return {};
}

// Assigns the job's host directories, unless Docker still writes to the job's data.
Outcome<void> claim_data(Context& context, const RunWords& words, const Json& job,
                         const std::vector<HostFolder>& folders) {
    if (!words.ignore_docker) {
        std::vector<Step> steps(1);
        steps.front().job = Job(job);
        auto safe = guard_against_docker(context, {"run the job"}, steps, folders);
        if (!safe) return safe;
    }
    return give_folders(context, folders);
}

// Returns the job as it is to be submitted, once its image is known and its folders are in place.
Outcome<Json> prepare_job(Context& context, const RunWords& words) {
    if (auto usable = check_run_words(words); !usable) return failed(usable.error());
    auto job = job_of(words, context.world);
    if (!job) return failed(job.error());
    if (auto text = check_utf8(*job, "run the job"); !text) return failed(text.error());
    if (words.input) {
        if (auto done = attach_input("run the job", *job); !done) return failed(done.error());
    }
    if (words.routes_from_labels) {
        if (auto done = add_routes_from_labels(*job); !done) return failed(done.error());
    }
    if (auto done = translate_placement(context, words.platform, *job); !done)
        return failed(done.error());
    warn_of_unused_names(context, words, *job);
    explain_docker_socket(context, words);
    for (const auto& warning : unshared_ranges(*job)) {
        warn(context, warning);
    }
    std::vector<WantedImage> images{{words.image, words.pull}};
    for (const auto& image : column(Job(*job).containers, &api::JobContainer::image)) {
        if (image != words.image) images.push_back({image, words.pull});
    }
    const auto known = know_images(context, images);
    if (!known) return failed(known.error());
    std::vector<Json> jobs{*job};
    const auto folders = settle_folders(context, jobs, {});
    if (!folders) return failed(folders.error());
    warn_of_stale_folders(context, {}, jobs, *folders);
    const auto given = claim_data(context, words, jobs.front(), *folders);
    if (!given) return failed(given.error());
    const Job settled(jobs.front());
    warn_of_unmet_protection(context, {settled});
    if (const auto note = share_protection_note(settled); !note.empty()) warn(context, note);
    return std::move(jobs.front());
}

// Says that the job was accepted, and waits for it unless it is detached.
Outcome<Exit> report_accepted(Context& context, const RunWords& words, const Made& made,
                              bool has_routes) {
    if (!words.remove) {  // Nobody expects anything to be left of that.
        warn_of_unkept(context, made.answer.name, or_empty(made.answer.unkept),
                       "use -v NAME:PATH to keep the data");
    }
    const auto sentence = fmt::format("job '{}' accepted", printable(made.name));
    if (words.detach) {
        show_written(context, made.answer.json, made.name, sentence);
        if (context.talkative()) {
            context.world.out << fmt::format(
                "next: shoal ps {0} · shoal logs {0} · shoal explain {0}\n", printable(made.name));
        }
        return Exit::Ok;
    }
    if (context.talkative()) {
        context.world.err << sentence << ": " << written(made.answer.written) << std::endl;
    }
    auto settled =
        wait_until_settled(context, {{made.name, made.answer.written.generation}}, Ending::One);
    if (!settled || *settled != Exit::Ok) return settled;
    if (context.talkative()) warn_of_placement(context, made.name);
    return has_routes ? wait_for_routes(context, {made.name}) : settled;
}

Outcome<Exit> run_job(Context& context, const RunWords& words) {
    const bool is_bare = words.image.find_first_of(":/") == std::string::npos;
    if (is_bare && is_service_of_folder(context, job_word(words.image))) {
        warn(context, fmt::format("'{0}' is taken for an image; for the service with its variables "
                                  "and volumes: shoal run-service {0} CMD",
                                  words.image));
    }
    auto job = prepare_job(context, words);
    if (!job) return failed(job.error());
    const bool waits_for_end = words.remove && !words.detach;
    std::string attached;
    if (waits_for_end && wants_exact_output(context, *job)) {
        attached = words.submission.empty() ? context.world.draw_id() : words.submission;
        (*job)["labels"][api::kAttachedLabel] = attached;
    }
    if (waits_for_end) catch_end_signals(context.world);
    const auto made = create(context, words, *job);
    if (!made) return failed(made.error());
    warn_of_shared_ports(context, made->name, *job);
    warn_if_nothing_is_protected(context, Job(*job), made->answer);
    if (waits_for_end) return run_to_its_end(context, made->name, attached, words.input);
    return report_accepted(context, words, *made, job->contains("routes"));
}

void add_options(Command& command, RunWords& words) {
    // One value a flag, so that the image after it is not taken for another.
    const auto add = [&command](const char* flag, auto& value, const char* help, const char* type) {
        return command.add_option(flag, value, help).type_name(type).one_value();
    };
    add("--name", words.name, "name of the job (default: generated from the image name)", "NAME");
    auto replicas = add("--replicas", words.replicas, "number of replicas (default 1)", "N");
    auto completions =
        add("--completions", words.completions, "run a batch of N replicas to completion", "N");
    completions.not_with(replicas);
    command
        .add_flag("--global", words.global,
                  "run one replica on every node, including nodes that join later")
        .not_with(replicas)
        .not_with(completions);
    add("-e,--env", words.environment,
        "set an environment variable; K alone copies it from the current environment; repeatable",
        "K=V");
    add("--env-file", words.environment_files,
        "read environment variables from a file, one per line; repeatable", "FILE");
    add("--submission", words.submission,
        "idempotency key (32 hex digits); repeating a run with the same ID does not create a "
        "second job",
        "ID");
    command
        .add_option("--platform", words.platform,
                    "run only on nodes of this platform: linux/amd64 or linux/arm64; default: all "
                    "that the image has")
        .type_name("PLATFORM");
    command.add_flag("--routes-from-labels", words.routes_from_labels,
                     "turn labels of Traefik or Caddy, and variables of nginx-proxy, into routes");
    command.add_flag("--pull", words.pull, "check the registry for a newer image with this tag");
    command.add_flag("--ignore-docker", words.ignore_docker, kIgnoreDockerHelp);
    command.add_flag("--rm", words.remove,
                     "run the job once: print its output, exit with its exit code and remove it; "
                     "with -d, the job is removed automatically one minute after it exits");
    command.add_flag("-i,--interactive", words.input,
                     std::string{"with --rm: "} + kInteractiveHelp);
    command.add_flag("-d,--detach", words.detach, "do not wait until the job is healthy");
    words.flags.add_to(command);
}

}  // namespace

void add_run_command(Program& program) {
    auto words = std::make_shared<RunWords>();
    auto command = program.command(program.root(), "run",
                                   "run an image as a new job and wait until it is healthy",
                                   [words](Context& context) {
                                       words->command = context.tail;
                                       return run_job(context, *words);
                                   },
                                   {.acks = true, .tail = true});
    command.add_option("IMAGE", words->image, "image to run").required();
    // Named for the help alone: these words are cut off before (cli/frame/tail.h).
    command.add_option("CMD", words->command,
                       "command and arguments for the container, after all shoal flags");
    add_options(command, *words);
}

}  // namespace shoal::cli
