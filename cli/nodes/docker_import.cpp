#include "cli/nodes/docker_import.h"

#include "cli/text/human.h"
#include "cli/text/text.h"
#include "node/api/image_name.h"
#include "node/api/limits.h"
#include "node/api/shell_word.h"

#include <fmt/format.h>

namespace shoal::cli {
namespace {

bool have_same_tag(const std::string& one, const std::string& other) {
    return api::parse_image_name(one).value_or(api::ImageName{}).name ==
           api::parse_image_name(other).value_or(api::ImageName{}).name;
}

// Docker's image gets the name in the file, so that name must not mean another version.
Outcome<void> check_docker_image(const compose::Project& project,
                                 const api::ImportContainer& container) {
    const auto& image = container.image;
    for (const auto& service : project.services) {
        const auto& wanted = service.job.container.image;
        if (service.name != container.service || service.build || api::is_digest(image)) continue;
        if (have_same_tag(image, wanted) && api::digest_in(image) == api::digest_in(wanted))
            continue;
        return failed({Exit::Conflict, "import " + project.name,
                       fmt::format("Docker's container {} runs {}, but the file names {}",
                                   container.name, image, wanted),
                       "name the running image in the file, and upgrade after the move"});
    }
    return {};
}

}  // namespace

Outcome<void> DockerImport::plan(const compose::Project& project, const std::vector<Step>& steps,
                                 const std::vector<HostFolder>& folders) {
    request_ = {.name = project_, .release = context_.world.draw_id()};
    for (const auto& step : steps) {
        if (step.kind == Step::Kind::Remove) continue;
        request_.jobs.push_back(step.job.json);
    }
    if (dump(Json(api::write_json(request_))).size() > api::kJobBodyMax)
        return failed({Exit::Conflict, "import " + project_, "its jobs have more than 12 MiB"});
    // The agent does not need the contents of files, which could exceed the limit of a request.
    for (auto& job : request_.jobs) {
        for (std::size_t i = 0; i < items_at(job, "files").size(); ++i) {
            job["files"][i]["content_base64"] = "";
        }
    }
    for (const auto& folder : folders) {
        request_.directories[folder.volume] = folder.path;
    }
    auto done = run("plan");
    for (const auto& container : report_.containers) {
        if (done) done = check_docker_image(project, container);
    }
    return done;
}

Outcome<void> DockerImport::run(const std::string& step) {
    return run_import_step(context_, request_, step)
        .transform([&](const api::ImportReport& report) { report_ = report; });
}

void DockerImport::show_plan() const {
    if (!report_.differences.empty()) {
        warn(context_, join(report_.differences, "; ") +
                           "; check the file's variables, which sudo does not pass on");
    }
    if (containers().empty()) {
        warn(context_,
             "Docker has no container of the project, so only named volumes are copied, and no "
             "images");
    }
    if (!context_.talkative()) return;
    auto& err = context_.world.err;
    err << "from Docker:\n";
    for (const auto& one : report_.containers) {
        err << printable(fmt::format("  container {} becomes service {}, with its image {}",
                                     one.name, one.service, one.image))
            << '\n';
    }
    for (const auto& one : report_.volumes) {
        err << printable(fmt::format("  volume {} ({}) is copied from {}", one.name,
                                     human_size(one.size), one.source))
            << '\n';
    }
    show_way_back();
}

void DockerImport::use_images(compose::Project& project) const {
    for (auto& service : project.services) {
        auto& image = service.job.container.image;
        const auto loaded = value_in(report_.images, service.name);
        if (loaded.empty()) continue;
        if (!have_same_tag(loaded, image)) {
            warn(context_, fmt::format("{}: other jobs run another version of {}, to which the "
                                       "next 'up' would change; to keep Docker's, set 'image: {}'",
                                       service.name, image, api::unpinned(loaded)));
        }
        image = loaded;
        service.build.reset();
        service.pull_policy = "never";
    }
}

void DockerImport::finish() const {
    const auto done = run_import_step(context_, {.name = project_}, "finish");
    if (done) return show_way_back();
    warn(context_,
         "Docker's containers stay stopped; repeat the command to continue, or, if shoal has no "
         "jobs of the project, run: shoal volume import --cancel " +
             project_);
}

void DockerImport::show_way_back() const {
    if (!context_.talkative()) return;
    std::map<std::string, std::string> by_policy;
    std::string running;
    for (const auto& one : report_.containers) {
        const auto name = " " + api::shell_word(one.name);
        if (one.restart != "no") by_policy[one.restart] += name;
        if (one.running) running += name;
    }
    auto line = "shoal down -y -p " + project_;
    for (const auto& [policy, names] : by_policy) {
        line += " && docker update --restart " + api::shell_word(policy) + names;
    }
    if (!running.empty()) line += " && docker start" + running;
    context_.world.err << "the way back, which loses what shoal has written to volumes, but not to "
                          "host directories unless they have moved to another node:\n  "
                       << printable(line) << '\n';
}

}  // namespace shoal::cli
