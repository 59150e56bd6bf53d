// `shoal config [FILE]`: what a Compose file comes to, and what of it is not honoured.
//
// The answer is a Compose file again, which read again is the same; with --origin a list of where
// each value came from. What `up` would ignore and refuse stands on standard error, and the exit
// status says whether it would take the file. For Kubernetes manifests, the answer is their jobs.
#include "cli/deploy/build.h"
#include "cli/deploy/project_selection.h"
#include "cli/deploy/project_warnings.h"
#include "cli/frame/commands.h"
#include "cli/jobs/compose_file.h"
#include "cli/jobs/refused_keys.h"
#include "cli/text/table.h"
#include "cli/text/text.h"
#include "node/api/job_json.h"
#include "node/compose/origin.h"
#include "node/compose/render.h"

#include <memory>
#include <sstream>
#include <utility>

namespace shoal::cli {
namespace {

struct ConfigArguments {
    ComposeWords words{};
    bool services = false;
    bool origin = false;
};

// "compose.yaml:3:12  services.web.image  nginx", a line each.
void tell_origins(const compose::Project& project, View& view) {
    view.document = Json::array();
    Table table;
    for (const auto& one : compose::origins(project)) {
        const auto path = compose::to_string(one.path);
        view.document.push_back({{"path", path},
                                 {"value", one.value},
                                 {"file", one.file},
                                 {"line", one.mark.line},
                                 {"column", one.mark.column}});
        table.row({{printable(compose::place(one.file, one.mark))},
                   {printable(path)},
                   {printable(one.value)}});
    }
    std::ostringstream text;
    table.print(text, Table::Colour::Off);
    view.text = text.str();
}

// The jobs in the form of the API, without default values and without the contents of files.
Json jobs_of_manifests(const compose::Project& project) {
    const auto add_size = [](const job::File& file, Json& out) { out["size"] = file.size(); };
    const Json defaults = api::to_json(job::Spec{}, add_size);
    Json jobs = Json::object();
    for (const auto& service : project.services) {
        const Json all = api::to_json(compose::spec_of(project, service, {}), add_size);
        for (const auto& field : all.items()) {
            if (field.value() != member(defaults, field.key().c_str())) {
                jobs[service.name][field.key()] = field.value();
            }
        }
    }
    return {{"name", project.name}, {"jobs", std::move(jobs)}};
}

Outcome<Exit> config(Context& context, const ConfigArguments& arguments) {
    auto words = with_service_arguments(context, arguments.words);
    words.is_offline = true;
    const auto file = load_selected_services(context, words);
    if (!file) return failed(file.error());
    if (arguments.origin && file->is_from_manifests()) {
        return failed({Exit::Usage, "read " + file->file,
                       "--origin: Kubernetes manifests are not merged, so values have no origins",
                       "leave out the flag"});
    }
    if (auto valid = validate_jobs(*file); !valid) return failed(valid.error());
    const auto refused = lines_of_refused(*file);
    tell_what_is_ignored(context, *file);
    warn_of_ignored_keys(context, *file);
    warn_of_project(context, file->project);
    if (context.talkative()) tell_what_is_built(context, *file);
    for (const auto line : split(refused, '\n')) {
        if (!line.empty()) context.world.err << printable(line) << '\n';
    }
    if (!refused.empty()) {
        context.world.err << printable(advice_for_refused(*file, "to ignore these keys: ")) << '\n';
    }
    View view{.document = file->is_from_manifests() ? jobs_of_manifests(file->project)
                                                    : compose::resolved(file->project),
              .quiet = ""};
    for (const auto& service : file->project.services) {
        view.names.push_back(service.name);
    }
    view.text = arguments.services ? join(view.names, "\n") + "\n" : to_yaml(view.document) + "\n";
    if (arguments.origin) tell_origins(file->project, view);
    print(view, context.flags.shape, context.world.out);
    return refused.empty() ? Exit::Ok : Exit::Failed;
}

}  // namespace

void add_config_command(Program& program) {
    auto arguments = std::make_shared<ConfigArguments>();
    auto command = program.command(
        program.root(), "config",
        "validate and print the resolved Compose file or manifests, and report ignored and "
        "unsupported keys",
        [arguments](Context& context) { return config(context, *arguments); },
        {.local = true, .needs_node = [arguments] { return !arguments->words.env_kv.empty(); }});
    add_file_options(command, arguments->words);
    add_service_arguments(command, arguments->words);
    add_key_options(command, arguments->words);
    command.add_flag("--services", arguments->services, "print only the service names");
    command.add_flag("--origin", arguments->origin,
                     "print the file and line that each value comes from");
}

}  // namespace shoal::cli
