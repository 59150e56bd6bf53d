#include "cli/jobs/compose_file.h"

#include "cli/data/name_variable.h"
#include "cli/jobs/compose_place.h"
#include "cli/jobs/env_kv.h"
#include "cli/jobs/manifest_files.h"
#include "cli/jobs/project_plan.h"
#include "cli/jobs/refused_keys.h"
#include "cli/text/files.h"
#include "cli/text/text.h"
#include "node/compose/hook_jobs.h"
#include "node/compose/loader/paths.h"
#include "node/compose/render.h"
#include "node/compose/yaml/yaml.h"
#include "node/job/stored_files.h"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <iterator>
#include <sys/stat.h>
#include <system_error>
#include <unistd.h>
#include <utility>

namespace shoal::cli {
namespace {

namespace fs = std::filesystem;

fs::path full_path(const fs::path& folder) {
    std::error_code error;
    const auto out = fs::weakly_canonical(fs::absolute(folder, error), error);
    return error ? folder : out;
}

// See compose::FolderReader. More files than one job can have are too many.
Result<std::vector<std::string>> files_below(const fs::path& folder) {
    std::vector<std::string> out;
    std::size_t files = 0;
    std::error_code error;
    fs::recursive_directory_iterator at{folder, error};
    for (const fs::recursive_directory_iterator end; !error && at != end; at.increment(error)) {
        auto name = at->path().lexically_relative(folder).string();
        if (at->is_directory(error)) {
            if (at->is_symlink(error)) return fail(Errc::Refused, "a link to another directory");
            if (fs::is_empty(at->path(), error)) out.push_back(name + "/");
            continue;
        }
        if (++files > job::kFilesMax) return fail(Errc::TooLarge, "too many files");
        out.push_back(std::move(name));
    }
    if (error) return fail(Errc::Io, error.message());
    std::sort(out.begin(), out.end());
    return out;
}

std::optional<compose::FileStatus> file_status_of(const fs::path& path) {
    struct stat facts {};

    if (::stat(path.c_str(), &facts) != 0) return std::nullopt;
    return compose::FileStatus{facts.st_uid, facts.st_gid, facts.st_mode & 07777U};
}

// Only the loader reads these files, because they may be pipes.
Outcome<void> check_env_files(const ComposeWords& words) {
    for (const auto& file : words.env_files) {
        const auto wanted = "read --env-file " + file;
        if (::access(file.c_str(), R_OK) != 0) {
            return failed({Exit::Failed, wanted, std::strerror(errno), {}});
        }
        if (std::error_code ignored; fs::is_directory(file, ignored)) {
            return failed({Exit::Failed, wanted, "it is a directory", {}});
        }
    }
    return {};
}

Outcome<compose::Source> source_of(Context& context, const ComposeWords& words,
                                   const ComposePlace& place) {
    const auto folder = full_path(place.folder);
    std::vector<compose::NamedText> texts;
    for (const auto& file : place.files) {
        auto text = file == "-" ? read_all(context.world.in, compose::kStreamMax)
                                : read_file(file, compose::kStreamMax);
        if (!text) {
            return failed(
                {Exit::Failed, "read " + file, text.error().detail,
                 "a file, a directory that contains a compose.yaml or manifests, or '-'"});
        }
        texts.push_back({shown_file(file), std::move(*text)});
    }
    auto env_files = words.env_files;  // of the command line, not of the Compose file's folder
    for (auto& file : env_files) {
        file = full_path(file).string();
    }
    const auto locate = [folder, home = context.world.variable("HOME")](const std::string& path) {
        return folder / compose::expand_home(path, home);
    };
    std::vector<compose::Path> ignored;
    for (const auto& text : words.allowed) {  // judge_keys() reports a malformed one.
        if (auto path = compose::parse_path(text)) ignored.push_back(std::move(*path));
    }
    compose::Source out{
        .text = std::move(texts.front().text),
        .folder = folder.filename().string(),
        .project = words.project,
        .environment = context.world.environment,
        .env_files = std::move(env_files),
        .profiles = {words.profiles.begin(), words.profiles.end()},
        .read = [locate](const std::string& path) { return read_file(locate(path).string()); },
        .status = [locate](const std::string& path) { return file_status_of(locate(path)); },
        .list = [locate](const std::string& path) { return files_below(locate(path)); },
        .directory = folder.string(),
        .name = texts.front().name,
        .beside = place.folder == "." ? std::string{} : place.folder,
        .overrides = {std::make_move_iterator(texts.begin() + 1),
                      std::make_move_iterator(texts.end())},
        .services = words.services,
        .ignored = std::move(ignored),
        .routes_from_labels = words.routes_from_labels,
        .priority_classes = words.priority_classes};
    if (auto usable = check_manifest_use(words, place, out); !usable) return failed(usable.error());
    if (auto readable = check_env_files(words); !readable) return failed(readable.error());
    auto stored = read_kv_variables(context, words.env_kv);
    if (!stored) return failed(stored.error());
    out.environment.merge(*stored);  // The shell's variables take precedence.
    return out;
}

Failure wrong(const ComposePlace& place, const std::vector<compose::Problem>& problems) {
    std::vector<std::string> lines;
    for (const auto& problem : problems) {
        lines.push_back(compose::to_string(place.files.front(), problem));
    }
    return {Exit::Failed, "read " + place.shown(), join(lines, "\n"), {}};
}

bool mentions_name_variable(std::string_view text) {
    return text.find("COMPOSE_PROJECT_NAME") != std::string_view::npos;
}

// Sets `is_mentioned` if one of the files that the source has or reads mentions the variable.
compose::Source watching_for_name_variable(compose::Source source, bool& is_mentioned) {
    is_mentioned =
        mentions_name_variable(source.text) ||
        std::ranges::any_of(source.overrides, mentions_name_variable, &compose::NamedText::text);
    source.read = [read = source.read, &is_mentioned](const std::string& path) {
        auto text = read(path);
        is_mentioned = is_mentioned || (text && mentions_name_variable(*text));
        return text;
    };
    return source;
}

// Replaces `project` with the reading of the releases up to 0.4.0, if the project comes from that.
Outcome<void> adopt_earlier_reading(Context& context, compose::Source source,
                                    compose::Project& project) {
    // The result must not depend on the profiles of one command.
    const auto with_all_profiles = [](compose::Source all, const compose::Project& selected) {
        all.profiles = {"*"};
        return selected.inactive.empty() ? selected : load_project(all).value_or(selected);
    };
    TwoReadings readings{.current = with_all_profiles(source, project), .folder = source.directory};
    source.sets_name_variable = false;
    auto earlier = load_project(source);
    if (!earlier) return {};
    readings.earlier = with_all_profiles(source, *earlier);
    const auto jobs = jobs_of_project(context, project.name);
    if (!jobs) return failed(jobs.error());
    const auto choice = choose_reading(context, readings, *jobs);
    if (!choice) return failed(choice.error());
    if (!choice->keeps_earlier) return {};
    project = std::move(*earlier);
    label_adopted_volumes(choice->adopted, project);
    return {};
}

}  // namespace

void add_file_options(Command& command, ComposeWords& words, const char* names) {
    command
        .add_option(names, words.files,
                    "Compose file or Kubernetes manifest, directory that contains them, or '-' for "
                    "standard input "
                    "(default: the current directory); -f a -f b merges b into a")
        .type_name("FILE")
        .keep_all()
        .one_value()
        .when_given([&words] { words.has_file = true; });
    const auto add = [&command](const char* flag, auto& value, const char* help, const char* type) {
        command.add_option(flag, value, help).type_name(type).one_value();
    };
    add("-p,--project-name", words.project,
        "project name (default: 'name' in the Compose file, the namespace of the manifests, or the "
        "name of the directory)",
        "NAME");
    add("--env-file", words.env_files, "read variables from this file instead of .env; repeatable",
        "FILE");
    add("--env-kv", words.env_kv,
        "read variables from the keys below this prefix of the key-value store; repeatable",
        "PREFIX");
}

void add_key_options(Command& command, ComposeWords& words) {
    const auto add = [&command](const char* flag, auto& value, const char* help, const char* type) {
        command.add_option(flag, value, help).type_name(type).one_value();
    };
    add("--profile", words.profiles, "enable the services of this profile; repeatable", "NAME");
    add("--allow-ignored", words.allowed,
        "ignore an unsupported key, such as services.web.volumes or services.*.expose; repeatable",
        "PATH");
    command.add_flag("--routes-from-labels", words.routes_from_labels,
                     "turn labels of Traefik or Caddy, and variables of nginx-proxy, into routes");
    command.add_flag(
        "--priority-classes", words.priority_classes,
        "apply the PriorityClasses of Kubernetes manifests, which can stop other jobs");
    command.add_flag("--strict", words.strict,
                     "treat ignored keys as unsupported, and fail on them");
}

std::string typed_again(const ComposeWords& words) {
    if (words.files.size() == 1) return words.files.front();
    if (std::count(words.files.begin(), words.files.end(), "-") > 0) return "-";
    std::string out;
    for (const auto& file : words.files) {
        out += (out.empty() ? "-f " : " -f ") + file;
    }
    return out;
}

Outcome<ComposeFile> load_compose_file(Context& context, const ComposeWords& words) {
    const auto place = find_compose_files(context, words);
    if (!place) return failed(place.error());
    const auto source = source_of(context, words, *place);
    if (!source) return failed(source.error());
    bool uses_name_variable = false;
    auto project = load_project(watching_for_name_variable(*source, uses_name_variable));
    if (!project) return failed(wrong(*place, project.error()));
    if (uses_name_variable && !words.is_offline) {
        if (auto done = adopt_earlier_reading(context, *source, *project); !done)
            return failed(done.error());
    }
    for (const auto& file : place->unread) {
        project->remarks.push_back(
            {{}, "not read, because " + place->files.at(1) + " takes precedence", file});
    }
    ComposeFile out{.file = place->shown(),
                    .folder = full_path(place->folder).string(),
                    .project = std::move(*project)};
    if (auto done = judge_keys(out, words); !done) return failed(done.error());
    return out;
}

Outcome<void> validate_jobs(const ComposeFile& file) {
    std::vector<std::string> lines;
    for (const auto& service : compose::services_to_deploy(file.project)) {
        auto spec = compose::spec_of(file.project, service, {});
        for (auto& mount : spec.container.mounts) {
            // Most folders of the host become volumes before a node sees the job.
            if (mount.kind != job::MountKind::Bind) continue;
            std::erase(spec.standby.exclude, mount.source);
            std::erase(spec.backup.exclude, mount.source);
            mount.source = "/";
        }
        const auto valid = job::validate_submitted(spec);
        if (valid) continue;
        const auto& name = file.project.files.at(static_cast<std::size_t>(service.mark.file));
        lines.push_back(fmt::format("{}: {}: {}", compose::place(name, service.mark),
                                    path_in_file(service), valid.error().detail));
    }
    if (lines.empty()) return {};
    return failed({Exit::Failed, "read " + file.file, join(lines, "\n"), {}});
}

Outcome<ProjectName> project_name(Context& context, const ComposeWords& words) {
    if (!words.project.empty()) return ProjectName{words.project, {}};
    const auto place = find_compose_files(context, words);
    if (!place) return failed(place.error());
    const auto source = source_of(context, words, *place);
    if (!source) return failed(source.error());
    const auto named = load_project_name(*source);
    if (!named) return failed(wrong(*place, named.error()));
    const bool by_folder = named->named_by == compose::NamedBy::Folder;
    return ProjectName{named->name, by_folder ? full_path(place->folder).string() : std::string{},
                       *source};
}

}  // namespace shoal::cli
