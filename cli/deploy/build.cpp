// `shoal build [SERVICE...]`, and what `up` has built.
#include "cli/deploy/build.h"

#include "cli/deploy/build_platforms.h"
#include "cli/deploy/build_tool.h"
#include "cli/frame/commands.h"
#include "cli/images/image_load.h"
#include "cli/text/text.h"
#include "node/api/image_name.h"
#include "node/api/nearest.h"
#include "node/compose/order.h"
#include "node/os/architecture.h"
#include "node/os/process.h"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <unistd.h>
#include <utility>

namespace shoal::cli {
namespace {

using compose::Service;

const std::string& image_of(const Service& service) {
    return service.job.container.image;
}

// As nodes list it.
std::string listed_name(const Service& service) {
    const auto name = api::parse_image_name(image_of(service));
    return name ? name->name : image_of(service);
}

void add_images_of_pod(const Service& service, std::vector<Service>& out) {
    for (const auto& container : service.job.container.containers) {
        if (container.image == image_of(service)) continue;
        Service& one = out.emplace_back();
        one.job.container.image = container.image;
        if (service.pull_policy != "build") one.pull_policy = service.pull_policy;
    }
}

// Adds a service for each image that an additional container or a pre_start hook names.
std::vector<Service> with_further_images(const std::vector<Service>& services) {
    auto out = services;
    for (const auto& service : services) {
        add_images_of_pod(service, out);
        for (const auto& hook : service.pre_start) {
            if (hook.image.empty() || hook.image == image_of(service)) continue;
            Service& one = out.emplace_back();
            one.job.container.image = hook.image;
            if (service.pull_policy == "always") one.pull_policy = "always";
        }
    }
    return out;
}

// Whether the service asks for a platform that its built image lacks.
bool lacks_platform(const Service& service, const KnownImage& image) {
    if (image.from_registry || image.platforms.empty()) return false;
    job::Architectures variants;
    for (const auto& platform : image.platforms) {
        job::add_architecture(variants, job::architecture_of_platform(platform));
    }
    return job::allowed_architectures(service.job.constraints, variants).empty();
}

bool needs_build(const Service& service, const std::map<std::string, KnownImage>& known,
                 bool build_all) {
    if (!service.build) return false;
    const auto found = known.find(listed_name(service));
    // One from a registry may be on its way.
    const bool there = found != known.end() && (found->second.held || found->second.from_registry);
    return !there || lacks_platform(service, found->second) || build_all ||
           service.pull_policy == "build";
}

// The tool gets no platform if its default is the right one and the file names none.
BuildCommands variant_commands(const std::string& tool, const Service& service,
                               const std::string& architecture, const std::string& folder) {
    auto build = *service.build;
    if (architecture != os::architecture() || !build.architectures.empty() ||
        std::ranges::any_of(service.job.constraints, job::selects_architecture)) {
        build.platform = job::platform_name(architecture);
    }
    return build_commands(tool, listed_name(service), build, folder);
}

std::string shown_call(const BuildCommands& commands) {
    return printable(shell_line(commands.build));
}

// The tool's standard error is ours, so that its messages reach the user as they come.
Result<os::Process> start_build_tool(const std::string& path,
                                     const std::vector<std::string>& arguments,
                                     const Environment& environment, const std::string& input,
                                     int output) {
    const os::MemoryFile in;
    if (!in.fill(input)) return fail(Errc::Io, std::strerror(errno));
    auto process = os::Process::start({.arguments = arguments,
                                       .path = path,
                                       .environment = environment,
                                       .input = in.get(),
                                       .output = output});
    if (!process) return fail(Errc::Io, path + ": " + std::strerror(process.error()));
    return std::move(*process);
}

class Building {
public:
    Building(Context& context, const ComposeFile& file)
        : context_(context), file_(file), tool_(find_build_tool(context.world)) {}

    // The images as the node took them in; none for a build that was done already.
    Outcome<Json> build(const Service& service) {
        const auto name = listed_name(service);
        const auto wanted = "build " + name;
        if (tool_.path.empty()) return failed(no_tool(wanted));
        const auto architectures = choose_architectures(service, wanted);
        if (!architectures) return failed(architectures.error());
        std::vector<BuildCommands> variants;
        std::vector<std::string> all_arguments;
        for (const auto& architecture : *architectures) {
            const auto& one = variants.emplace_back(
                variant_commands(tool_.name, service, architecture, file_.folder));
            all_arguments.insert(all_arguments.end(), one.build.begin(), one.build.end());
        }
        Outcome<Json> images = Json::array();
        if (!done_.insert(all_arguments).second) return images;
        for (const auto& commands : variants) {
            const auto other = images->empty() ? std::string{} : text_at(images->front(), "digest");
            images = build_variant({.file = name, .name = name, .combine_with = other}, commands);
            if (!images) return images;
        }
        if (auto good = check_built_platforms(*images, *architectures, wanted); !good)
            return failed(good.error());
        return images;
    }

private:
    Outcome<job::Architectures> choose_architectures(const Service& service,
                                                     const std::string& wanted) {
        auto nodes = architectures_of_nodes(context_);
        if (!nodes) return nodes;
        const auto out = architectures_to_build(service, *nodes, os::architecture());
        if (out.empty()) {
            return failed({Exit::Conflict, wanted,
                           "the service's platform excludes all nodes, which run " +
                               job::show_platforms(*nodes),
                           "remove 'platform' and constraints on node.platform.arch, or add a node "
                           "of that platform"});
        }
        const auto& listed = service.build->architectures;
        if (listed.empty()
                ? out.size() < job::allowed_architectures(service.job.constraints, *nodes).size()
                : out != listed) {
            warn(context_,
                 fmt::format("{} is built for {}; the nodes run {}{}", listed_name(service),
                             job::show_platforms(out), job::show_platforms(*nodes),
                             listed.empty() ? ", so list both in 'build.platforms' and run 'shoal "
                                              "up --build' to use them all"
                                            : ""));
        }
        return out;
    }

    Outcome<Json> build_variant(const LoadWords& load, const BuildCommands& commands) {
        const auto& name = load.name;
        const auto wanted = "build " + name;
        auto& err = context_.world.err;
        for (const auto& sentence : commands.left_out) {
            warn(context_, name + " is built " + sentence);
        }
        err << shown_call(commands) << '\n' << std::flush;
        auto environment = context_.world.environment;
        environment.insert(commands.variables.begin(), commands.variables.end());
        // Standard output is reserved for the result of the command.
        auto process = start_build_tool(tool_.path, commands.build, environment, commands.input,
                                        STDERR_FILENO);
        if (!process) return failed({Exit::Failed, wanted, process.error().detail, {}});
        if (const auto status = process->wait(); status.failed()) {
            const auto how = os::describe(status);
            return failed({Exit::Failed, wanted,
                           fmt::format("'{}' {}; see its output above", tool_.name, how),
                           "fix the error and run the command again; SHOAL_BUILDER=NAME selects "
                           "another build tool"});
        }
        return hand_over(load, commands);
    }

    [[nodiscard]] Failure no_tool(const std::string& wanted) const {
        const bool chosen = !context_.world.variable("SHOAL_BUILDER").empty();
        return {Exit::Failed, wanted,
                chosen ? "SHOAL_BUILDER names '" + tool_.name + "', and there is no such program"
                       : "none of " + tool_.name + " is installed here",
                "install buildah; or build the image elsewhere and import it with 'shoal "
                "image load'"};
    }

    // As it is written, so that it needs no room on a disk here.
    Outcome<Json> hand_over(const LoadWords& load, const BuildCommands& commands) {
        const auto wanted = "upload " + load.name;
        auto process =
            start_build_tool(tool_.path, commands.save, context_.world.environment, {}, os::kPipe);
        if (!process) return failed({Exit::Failed, wanted, process.error().detail, {}});
        auto archive = process->read_pipe();
        const auto is_whole = [&]() -> Outcome<void> {
            archive.close();
            const auto status = process->wait();
            if (!status.failed()) return {};
            const auto how = os::describe(status);
            return failed(
                {Exit::Failed, wanted, fmt::format("'{}' {}", shell_line(commands.save), how), {}});
        };
        return send_archive(context_, load, archive, is_whole);
    }

    Context& context_;
    const ComposeFile& file_;
    BuildTool tool_;
    std::set<std::vector<std::string>> done_{};
};

struct BuildArguments {
    ComposeWords words{};
    bool no_cache = false;
    bool pull = false;
};

Outcome<void> check_names(const ComposeFile& file, const std::vector<std::string>& names) {
    std::vector<std::string_view> known;
    for (const auto& service : file.project.services) {
        if (service.build) known.push_back(service.name);
    }
    for (const auto& name : names) {
        if (std::find(known.begin(), known.end(), name) != known.end()) continue;
        const auto near = api::nearest(name, known);
        return failed({Exit::Usage, "build " + name,
                       file.file + " has no service of that name with a 'build'" +
                           (near ? "; did you mean '" + std::string{*near} + "'?" : ""),
                       "shoal config --services"});
    }
    return {};
}

// What of the build is refused; the rest of the file matters to `up`.
Outcome<void> check_keys(const ComposeFile& file, const Service& service) {
    for (const auto& finding : file.refused) {
        if (!compose::lies_within(finding.path, {"*", service.name, "build"})) continue;
        return failed({Exit::Failed, "build " + service.name,
                       compose::to_string(finding.path) + ": " + finding.why,
                       "to ignore this key: --allow-ignored " + compose::to_string(finding.path)});
    }
    return {};
}

Outcome<Exit> build(Context& context, const BuildArguments& arguments) {
    const auto& names = arguments.words.services;
    for (const auto& name : names) {
        if (name != "." && name != ".." && name.find('/') == std::string::npos) continue;
        return failed({Exit::Usage, "build " + name,
                       "'build' takes a service of a Compose file, not a directory",
                       shell_line({"docker", "build", "-t", "NAME", name}) +
                           " && docker save NAME | shoal image load -"});
    }
    auto file = load_compose_file(context, arguments.words);
    if (!file) return failed(file.error());
    if (auto known = check_names(*file, names); !known) return failed(known.error());
    Building building{context, *file};
    auto images = Json::array();
    for (const auto* in_file : compose::in_order(file->project.services)) {
        auto service = *in_file;
        const bool named = std::find(names.begin(), names.end(), service.name) != names.end();
        if (!service.build || (!names.empty() && !named)) continue;
        if (auto allowed = check_keys(*file, service); !allowed) return failed(allowed.error());
        service.build->no_cache |= arguments.no_cache;
        service.build->pull |= arguments.pull;
        const auto built = building.build(service);
        if (!built) return failed(built.error());
        images.insert(images.end(), built->begin(), built->end());
    }
    auto view = view_of_images(images);
    if (images.empty()) view.text = file->file + " has nothing to build\n";
    print(view, context.flags.shape, context.world.out);
    return Exit::Ok;
}

}  // namespace

std::vector<WantedImage> images_to_pull(const compose::Project& project, bool anew,
                                        bool build_all) {
    // One service may run what another one's build makes.
    std::set<std::string> buildable;
    std::set<std::string> only_built;
    for (const auto& service : project.services) {
        if (!service.build) continue;
        const auto& policy = service.pull_policy;
        buildable.insert(listed_name(service));
        if (build_all || policy == "never" || policy == "build") {
            only_built.insert(listed_name(service));
        }
    }
    std::vector<WantedImage> out;
    for (const auto& service : with_further_images(project.services)) {
        const auto name = listed_name(service);
        if (service.pull_policy == "never" || only_built.contains(name)) continue;
        out.push_back({.name = image_of(service),
                       .anew = anew || service.pull_policy == "always",
                       .buildable = buildable.contains(name)});
    }
    return out;
}

std::vector<std::string> images_to_build(const compose::Project& project,
                                         const std::map<std::string, KnownImage>& known,
                                         bool build_all) {
    std::vector<std::string> out;
    for (const auto& service : project.services) {
        if (needs_build(service, known, build_all)) out.push_back(listed_name(service));
    }
    return out;
}

Outcome<void> build_images(Context& context, const ComposeFile& file, bool build_all) {
    const auto services = compose::in_order(file.project.services);
    if (std::none_of(services.begin(), services.end(),
                     [](const Service* service) { return service->build.has_value(); })) {
        return {};
    }
    auto known = known_images(context);
    if (!known) return failed(known.error());
    Building building{context, file};
    for (const auto* service : services) {
        if (!needs_build(*service, *known, build_all)) continue;
        const auto built = building.build(*service);
        if (!built) return failed(built.error());
        (*known)[listed_name(*service)] = {.held = true};
    }
    return {};
}

void tell_what_is_built(Context& context, const ComposeFile& file) {
    const auto tool = find_build_tool(context.world);
    for (const auto& service : file.project.services) {
        if (!service.build) continue;
        const auto name = listed_name(service);
        for (const auto& architecture : architectures_to_build(service, {}, os::architecture())) {
            const auto commands = variant_commands(tool.path.empty() ? "docker" : tool.name,
                                                   service, architecture, file.folder);
            context.world.err << printable("built if no node has it: " + name + ", with ")
                              << shown_call(commands) << '\n';
        }
    }
}

void add_build_command(Program& program) {
    auto arguments = std::make_shared<BuildArguments>();
    auto command =
        program.command(program.root(), "build",
                        "build the images of a Compose file and load them into the cluster",
                        [arguments](Context& context) { return build(context, *arguments); });
    command.add_option("SERVICE", arguments->words.services,
                       "services to build (default: all services with a 'build' section)");
    auto& words = arguments->words;
    add_file_options(command, words, "-f,--file");  // what stands alone is a service
    add_key_options(command, words);
    command.add_flag("--no-cache", arguments->no_cache, "do not use the build cache");
    command.add_flag("--pull", arguments->pull, "always pull newer versions of the base images");
}

}  // namespace shoal::cli
