// `shoal job apply FILE|-`: hands a job to the cluster; with --wait, watches it until it is
// healthy.
#include "cli/jobs/apply.h"

#include "cli/frame/write.h"
#include "cli/jobs/project_plan.h"
#include "cli/jobs/wait.h"
#include "cli/text/files.h"
#include "cli/text/place_in_file.h"
#include "cli/text/text.h"
#include "node/api/encoding.h"
#include "node/api/endpoints/job_writes.h"
#include "node/api/job_json.h"
#include "node/api/limits.h"
#include "node/api/marathon_group.h"
#include "node/base/ascii.h"
#include "node/job/docker_socket.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <set>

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
    std::vector<Json> jobs{};
    bool is_group = false;
};

// Marathon responds with {"app": DEFINITION}.
bool is_app_response(const Json& file) {
    return file.size() == 1 && member(file, "app").is_object();
}

bool is_app_group(const Json& file) {
    if (file.is_array()) return !file.empty() && file.front().contains("id");
    return (file.contains("apps") || file.contains("groups")) && !file.contains("container") &&
           !file.contains("image");
}

bool is_app_file(const Json& file) {
    if (file.contains("runAs") || is_app_response(file)) return true;
    return !file.contains("image") && (file.contains("id") || file.contains("apps"));
}

// As in the Marathon API, `requirePorts` changes no job that exists without published ports.
api::marathon::App app_of(Context& context, const nlohmann::json& definition) {
    auto app = api::marathon::read_app(definition);
    if (!definition.contains("requirePorts") || !app.refusals.empty()) return app;
    const auto there = fetch_job(context.client, app.spec.name, {});
    if (!there || !there->ports.empty()) return app;
    return api::marathon::read_app(definition, {.container = {.image = app.spec.container.image}});
}

Json job_of_app(Context& context, const job::Spec& spec) {
    const auto defaults = api::to_json(job::Spec{}, {});
    Json out = api::to_json(spec, {});
    for (auto at = defaults.begin(); at != defaults.end(); ++at) {
        if (out[at.key()] == *at) out.erase(at.key());
    }
    if (std::ranges::any_of(spec.container.mounts, job::is_docker_socket)) {
        const auto there = fetch_job(context.client, spec.name, {});
        if (there) keep_host_docker_socket(context, out, {*there});
    }
    return out;
}

// Adds a job for each app definition of Marathon or Swan in the file.
Outcome<JobFile> converted_apps(Context& context, JobFile file, const Json& parsed,
                                const std::string& wanted) {
    const auto whole = nlohmann::json::parse(file.text, nullptr, false);
    api::marathon::App notes;
    std::vector<api::marathon::ListedApp> apps(1, {"", whole});
    if (is_app_response(parsed)) apps.front() = {"app.", whole.at("app")};
    file.is_group = is_app_group(parsed);
    if (file.is_group) apps = api::marathon::apps_of(whole, notes);
    std::set<std::string> names;
    for (const auto& listed : apps) {
        auto app = app_of(context, listed.definition);
        if (app.refusals.empty() && !names.insert(app.spec.name).second)
            app.refusals.push_back("id: an earlier app is also the job '" + app.spec.name + "'");
        const auto with_path = [&](const std::string& note) { return listed.path + note; };
        std::ranges::transform(app.refusals, std::back_inserter(notes.refusals), with_path);
        std::ranges::transform(app.remarks, std::back_inserter(notes.remarks), with_path);
        if (!notes.refusals.empty()) break;
        file.jobs.push_back(job_of_app(context, app.spec));
    }
    for (auto& refusal : notes.refusals) {
        refusal = printable(with_place(file.name, file.text, refusal));
    }
    if (!notes.refusals.empty()) {
        return failed(
            {Exit::Failed, wanted, join(notes.refusals, "\n"), "see docs/guides/marathon.md"});
    }
    for (const auto& remark : notes.remarks) {
        warn(context, printable(with_place(file.name, file.text, remark)));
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
    if (job && (is_app_group(*job) || is_app_file(*job)))
        return converted_apps(context, {name, text}, *job, wanted);
    if (!job || !job->is_object()) {
        return failed(
            {Exit::Failed, wanted,
             job ? name + ": not a JSON object" : json_syntax_error(name, text),
             "see docs/reference/api.md, \"Jobs\"; a Compose file or manifest: shoal up " + file});
    }
    if (text_at(*job, "name").empty()) {
        return failed({Exit::Failed, wanted, "the job has no \"name\"",
                       "see docs/reference/api.md, \"Jobs\""});
    }
    return JobFile{name, text, std::vector<Json>(1, *job)};
}

Outcome<Exit> apply(Context& context, const ApplyArguments& arguments) {
    auto file = read_job(context, arguments.file);
    if (!file) return failed(file.error());
    std::vector<Awaited> accepted;
    Json answers = Json::array();
    std::vector<std::string> names;
    std::string lines;
    for (Json& job : file->jobs) {
        const auto name = text_at(job, "name");
        const auto done = write(context, api::kPutJob,
                                {.wanted = "apply job '" + name + "'",
                                 .name = name,
                                 .query = {.create = {.if_absent = arguments.if_absent}},
                                 .body = {.job = std::move(job)}});
        if (!done) {
            context.world.err << lines;  // These jobs stay.
            auto failure = done.error();
            failure.happened = with_place(file->name, file->text, failure.happened);
            return failed(std::move(failure));
        }
        warn_of_unkept(context, done->name, or_empty(done->unkept),
                       "add a volume under \"mounts\"");
        accepted.push_back({name, done->written.generation});
        answers.push_back(done->json);
        names.push_back(name);
        lines += fmt::format("job '{}' accepted: {}\n", printable(name), written(done->written));
    }
    print(View{file->is_group ? answers : answers.front(), names, lines, {}}, context.flags.shape,
          context.world.out);
    if (arguments.wait) {
        context.world.out.flush();
        return wait_until_settled(context, accepted, Ending::Remarks);
    }
    if (context.talkative()) {
        context.world.out << fmt::format(
            "next: shoal ps {0} · shoal logs {0} · shoal explain {0}\n", printable(names.front()));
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
