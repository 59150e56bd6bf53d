// `shoal job apply FILE|-`: hands a job to the cluster; with --wait, watches it until it is
// healthy.
#include "cli/jobs/apply.h"

#include "cli/frame/write.h"
#include "cli/jobs/job.h"
#include "cli/jobs/project_plan.h"
#include "cli/jobs/wait.h"
#include "cli/text/files.h"
#include "cli/text/place_in_file.h"
#include "cli/text/text.h"
#include "node/api/encoding.h"
#include "node/api/job_json.h"
#include "node/api/limits.h"
#include "node/api/marathon_app.h"
#include "node/base/ascii.h"
#include "node/job/docker_socket.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>

namespace shoal::cli {
namespace {

struct ApplyArguments {
    std::string file{};
    bool wait = false;
    bool if_absent = false;
};

struct JobFile {
    std::string name{};
    std::string text{};
    Json job{};
};

// Marathon responds with {"app": DEFINITION}.
bool is_app_response(const Json& file) {
    return file.size() == 1 && member(file, "app").is_object();
}

bool is_app_file(const Json& file) {
    if (file.contains("runAs") || is_app_response(file)) return true;
    return !file.contains("image") && (file.contains("id") || file.contains("apps"));
}

// Replaces the app definition of Marathon or Swan in the file by its job.
Outcome<JobFile> converted_app(Context& context, JobFile file, const std::string& wanted) {
    const auto whole = nlohmann::json::parse(file.text, nullptr, false);
    const bool is_response = is_app_response(file.job);
    auto app = api::marathon::read_app(is_response ? whole.at("app") : whole);
    const auto placed = [&](const std::string& note) {
        return printable(with_place(file.name, file.text, is_response ? "app." + note : note));
    };
    for (auto& refusal : app.refusals) {
        refusal = placed(refusal);
    }
    if (!app.refusals.empty()) {
        return failed(
            {Exit::Failed, wanted, join(app.refusals, "\n"), "see docs/guides/marathon.md"});
    }
    for (const auto& remark : app.remarks) {
        warn(context, placed(remark));
    }
    // An older agent refuses the members that it does not know, even if they are empty.
    const auto defaults = api::to_json(job::Spec{}, {});
    file.job = api::to_json(app.spec, {});
    for (auto at = defaults.begin(); at != defaults.end(); ++at) {
        if (file.job[at.key()] == *at) file.job.erase(at.key());
    }
    if (std::ranges::any_of(app.spec.container.mounts, job::is_docker_socket)) {
        const auto there = fetch_job(context.client, app.spec.name, wanted);
        if (there) keep_host_docker_socket(context, file.job, {*there});
    }
    return file;
}

Outcome<JobFile> read_job(Context& context, const std::string& file) {
    const auto wanted = "apply " + (file == "-" ? "the job on standard input" : file);
    const auto read = file == "-" ? read_all(context.world.in, api::kJobBodyMax)
                                  : read_file(file, api::kJobBodyMax);
    if (!read) return failed({Exit::Failed, wanted, read.error().detail, {}});
    const auto text = api::plain_text(*read);
    const std::string name = file == "-" ? "standard input" : file;
    auto job = parse_json(text);
    if (!job || !job->is_object()) {
        return failed(
            {Exit::Failed, wanted,
             job ? name + ": not a JSON object" : json_syntax_error(name, text),
             "see docs/reference/api.md, \"Jobs\"; a Compose file or manifest: shoal up " + file});
    }
    if (is_app_file(*job)) return converted_app(context, {name, text, std::move(*job)}, wanted);
    if (text_at(*job, "name").empty()) {
        return failed({Exit::Failed, wanted, "the job has no \"name\"",
                       "see docs/reference/api.md, \"Jobs\""});
    }
    return JobFile{name, text, std::move(*job)};
}

Outcome<Exit> apply(Context& context, const ApplyArguments& arguments) {
    auto file = read_job(context, arguments.file);
    if (!file) return failed(file.error());
    const auto name = text_at(file->job, "name");
    Request request{.wanted = "apply job '" + name + "'",
                    .method = "PUT",
                    .path = job_path(name),
                    .body = std::move(file->job)};
    if (arguments.if_absent) request.query.emplace_back("if_absent", "1");
    const auto done = write(context, std::move(request));
    if (!done) {
        auto failure = done.error();
        failure.happened = with_place(file->name, file->text, failure.happened);
        return failed(std::move(failure));
    }
    warn_of_unkept(context, *done, "add a volume under \"mounts\"");
    show_written(context, *done, name, "job '" + printable(name) + "' accepted");
    if (arguments.wait) {
        context.world.out.flush();
        return wait_until_settled(context, {{name, count_at(*done, "generation")}},
                                  Ending::Remarks);
    }
    if (context.talkative()) {
        context.world.out << fmt::format(
            "next: shoal ps {0} · shoal logs {0} · shoal explain {0}\n", printable(name));
    }
    return Exit::Ok;
}

}  // namespace

void add_apply_command(Program& program, CLI::App& group) {
    auto arguments = std::make_shared<ApplyArguments>();
    auto command = program.command(
        group, "apply", "create or update a job from a JSON file",
        [arguments](Context& context) { return apply(context, *arguments); }, {.acks = true});
    command
        .add_option("FILE", arguments->file,
                    "JSON file with the job or a Marathon or Swan app, or '-' for standard input")
        .required();
    command.add_flag("--wait", arguments->wait,
                     "wait until all replicas stay healthy, for at most --timeout (default 5m)");
    command.add_flag("--if-absent", arguments->if_absent, "fail if the job already exists");
}

}  // namespace shoal::cli
