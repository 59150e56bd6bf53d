// `shoal restart [--pull] NAME...`
#include "cli/frame/commands.h"
#include "cli/images/pull.h"
#include "cli/images/replica_restart.h"
#include "cli/jobs/named_jobs.h"
#include "cli/jobs/scale.h"
#include "cli/text/text.h"
#include "node/api/image_name.h"

#include <algorithm>
#include <memory>
#include <set>

namespace shoal::cli {
namespace {

// Asks the registries for the tags of the jobs. Images that were built or loaded have no registry.
Outcome<void> pull_tags_of(Context& context, const std::vector<std::string>& words) {
    const auto names = jobs_to_change(context, words, "restart");
    if (!names) return failed(names.error());
    std::set<std::string> tags;
    for (const auto& name : *names) {
        const auto job = fetch_job(context.client, name, "restart job '" + name + "'");
        if (!job) return failed(job.error());
        tags.insert(api::unpinned(job->image));
        for (const auto& container : job->containers) {
            tags.insert(api::unpinned(container.image));
        }
    }
    const auto known = known_images(context);
    if (!known) return failed(known.error());
    std::vector<WantedImage> wanted;
    for (const auto& tag : tags) {
        if (known->contains(tag) && !known->at(tag).from_registry) {
            warn(context, printable(tag) +
                              " is not pulled, because it was built, loaded or imported; 'shoal "
                              "pull' asks its registry");
            continue;
        }
        wanted.push_back({.name = tag, .anew = true});
    }
    return know_images(context, wanted);
}

Outcome<Exit> run_restart(Context& context, const ScaleArguments& arguments, bool empty) {
    const auto& words = arguments.words;
    const auto is_replica = [&](const std::string& word) { return names_replica(context, word); };
    if (std::ranges::any_of(words, is_replica)) {
        if (words.size() == 1 && !arguments.pull)
            return restart_replica(context, {words.front(), empty, arguments.detach});
        return failed({Exit::Usage,
                       "restart a replica",
                       "a replica cannot be combined with other names or with --pull",
                       {}});
    }
    if (empty) {
        return failed({Exit::Usage, "empty '" + words.front() + "'",
                       "--empty takes one replica, such as db.0", "shoal ps"});
    }
    const auto pulled = arguments.pull ? pull_tags_of(context, arguments.words) : Outcome<void>{};
    if (!pulled) return failed(pulled.error());
    return restart_jobs(context, arguments);
}

}  // namespace

void add_restart_command(Program& program) {
    auto arguments = std::make_shared<ScaleArguments>();
    auto empty = std::make_shared<bool>(false);
    auto command = program.command(
        program.root(), "restart", "restart jobs with a rolling update, or one replica",
        [=](Context& context) { return run_restart(context, *arguments, *empty); },
        {.acks = true, .objects = Objects::Jobs});
    command
        .add_option("NAME", arguments->words, "job, project, or one replica such as db.1 or db-1")
        .required();
    command.add_flag("--empty", *empty,
                     "start the replica with empty volumes, and keep their data as a copy");
    command.add_flag("-d,--detach", arguments->detach, "do not wait for the replicas");
    command.add_flag("--pull", arguments->pull,
                     "use the images that the jobs' tags now have in their registries");
}

}  // namespace shoal::cli
