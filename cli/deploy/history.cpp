// `shoal history NAME` and `shoal diff NAME [FROM [TO]]`.
#include "cli/deploy/history.h"

#include "cli/frame/commands.h"
#include "cli/jobs/job.h"
#include "cli/jobs/named_jobs.h"
#include "cli/jobs/run_history.h"
#include "cli/text/human.h"
#include "cli/text/text.h"
#include "node/job/release.h"

#include <fmt/format.h>

#include <cstddef>
#include <memory>
#include <utility>
#include <vector>

namespace shoal::cli {
namespace {

constexpr std::size_t kChangedFieldsShownMax = 4;

struct HistoryArguments {
    std::string name{};
    bool releases = false;
    std::string run{};
    std::string from{};
    std::string to{};
    bool show_values = false;
};

// One line for each job: "web: image, environment.MODE".
std::string changed_column(const api::PastRelease& release, bool is_wide) {
    std::vector<std::string> lines;
    for (const auto& job : release.jobs) {
        auto changed = job.changed;
        if (!is_wide && changed.size() > kChangedFieldsShownMax) {
            const auto more = changed.size() - kChangedFieldsShownMax;
            changed.resize(kChangedFieldsShownMax);
            changed.push_back(fmt::format("and {} more", more));
        }
        if (job.created) changed.emplace_back("created");
        lines.push_back(fmt::format("{}{}{}", job.name.substr(job.name.find('/') + 1),
                                    changed.empty() ? "" : ": ", join(changed, ", ")));
    }
    return join(lines, "\n");
}

Cell release_state_cell(const std::string& state) {
    if (state == "failed" || state == "rolled-back") return {state, Tone::Bad};
    if (state == "replaced") return {state, Tone::Plain};
    return {state, state == "current" ? Tone::Good : Tone::Warning};
}

Outcome<Exit> show_releases(Context& context, const std::string& subject) {
    const auto releases = context.client.call(
        api::kListReleases, {"list the releases of '" + subject_name(subject) + "'", subject});
    if (!releases) return failed(releases.error());
    Table table{{"RELEASE", "AGE", "BY", "STATE", "CHANGED", "MESSAGE"}};
    table.wrap_last_column(context.width());
    bool has_newer_current = false;
    for (const auto& release : *releases) {
        auto state = release_state_cell(release.state);
        // The newer release has replaced only some of the jobs.
        if (release.state == "current" && std::exchange(has_newer_current, true))
            state = {"partly current", Tone::Plain};
        if (release.state == "rolled-back" &&
            std::ranges::contains(release.jobs, "current", &api::ReleasedJob::state)) {
            state = {"partly rolled-back", Tone::Bad};
            has_newer_current = true;
        }
        table.row(
            {{release.release},
             {age_of(release.at, context.world.wall())},
             {fmt::format("{}{}{}", release.user, release.user.empty() ? "" : "@", release.node)},
             std::move(state),
             {changed_column(release, context.wide())},
             {release.message}});
    }
    print(View{json_of(*releases),
               column(*releases, &api::PastRelease::release),
               context.printed(table),
               {}},
          context.flags.shape, context.world.out);
    return Exit::Ok;
}

Outcome<Exit> history_command(Context& context, const HistoryArguments& arguments) {
    const auto subject = release_subject(context, arguments.name, "show the history of");
    if (!subject) return failed(subject.error());
    if (!arguments.run.empty() && (arguments.releases || subject->ends_with('/'))) {
        return failed({Exit::Usage,
                       {},
                       "--run takes the last step of a chain, and excludes --releases",
                       "shoal history PROJECT/JOB --run last"});
    }
    if (!arguments.run.empty()) return show_run_steps(context, *subject, arguments.run);
    if (arguments.releases || subject->ends_with('/')) return show_releases(context, *subject);
    const auto job = fetch_job(context.client, *subject, "show the history of '" + *subject + "'");
    if (!job) return failed(job.error());
    if (!job->trigger.empty()) return show_run_history(context, *job);
    return show_releases(context, *subject);
}

Outcome<Exit> diff_command(Context& context, const HistoryArguments& arguments) {
    const auto subject = release_subject(context, arguments.name, "compare the releases of");
    if (!subject) return failed(subject.error());
    const auto wanted = "compare the releases of '" + subject_name(*subject) + "'";
    api::DiffQuery query{.show_values = arguments.show_values};
    if (!arguments.from.empty()) query.from = arguments.from;
    if (!arguments.to.empty()) query.to = arguments.to;
    const auto diff = context.client.call(api::kDiffReleases, {wanted, *subject, query});
    if (!diff) return failed(diff.error());
    auto text = printable(fmt::format("{}, from release {} to release {}", subject_name(*subject),
                                      diff->from, diff->to));
    text += diff->jobs.empty() ? ": no differences\n" : "\n";
    for (const auto& job : diff->jobs) {
        text += job_change_lines({api::RollbackStep{job}});
    }
    print(View{diff->json, column(diff->jobs, &api::JobChange::name), text, {}},
          context.flags.shape, context.world.out);
    return Exit::Ok;
}

}  // namespace

Outcome<std::string> release_subject(Context& context, const std::string& word,
                                     const std::string& verb) {
    const auto jobs = jobs_to_change(context, std::vector<std::string>(1, word), verb);
    if (!jobs) return failed(jobs.error());
    const auto& first = jobs->front();
    const bool is_project = jobs->size() > 1 || first.starts_with(job_word(word) + "/");
    return is_project ? first.substr(0, first.find('/') + 1) : first;
}

std::string subject_name(const std::string& subject) {
    return subject.ends_with('/') ? subject.substr(0, subject.size() - 1) : subject;
}

std::string job_change_lines(const std::vector<api::RollbackStep>& jobs) {
    std::string out;
    for (const auto& job : jobs) {
        if (job.action == "keep" && job.reason.empty()) continue;
        out += printable(fmt::format("  {} {}{}{}", job.action, job.name,
                                     job.reason.empty() ? "" : ": ", job.reason));
        out += '\n';
        for (const auto& change : job.changes) {
            out += fmt::format("    {}\n", printable(change.text));
        }
    }
    return out;
}

std::string releasing_user(const Context& context) {
    auto user = context.world.variable("SUDO_USER");
    if (user.empty()) user = context.world.variable("USER");
    return job::validate(job::ReleaseInfo{.user = user}) ? user : std::string{};
}

Outcome<void> check_release_message(const std::string& message) {
    const auto good = job::validate(job::ReleaseInfo{.message = message});
    if (good) return {};
    return failed({Exit::Usage, {}, "--" + good.error().detail, "-m \"new cart\""});
}

void add_history_commands(Program& program) {
    auto arguments = std::make_shared<HistoryArguments>();
    auto listing = program.command(
        program.root(), "history",
        "list the releases of a job or a project, or the runs of a scheduled job",
        [arguments](Context& context) { return history_command(context, *arguments); },
        {.objects = Objects::Jobs});
    listing.add_option("NAME", arguments->name, "job or project").required();
    listing.add_flag("--releases", arguments->releases,
                     "list the releases of a scheduled or manual job instead of its runs");
    listing
        .add_option("--run", arguments->run,
                    "show all steps of this run: its time, 'last' or 'failed'")
        .type_name("TIME");

    auto comparing = program.command(
        program.root(), "diff", "show the differences between two releases of a job or a project",
        [arguments](Context& context) { return diff_command(context, *arguments); },
        {.objects = Objects::Jobs});
    comparing.add_option("NAME", arguments->name, "job or project").required();
    comparing.add_option("FROM", arguments->from, "release number (default: the previous release)");
    comparing.add_option("TO", arguments->to, "release number (default: the newest release)");
    comparing.add_flag("--show-values", arguments->show_values,
                       "show changed variables, labels, commands and file details; never secrets");
}

}  // namespace shoal::cli
