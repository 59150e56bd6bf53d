#include "cli/deploy/dry_run.h"

#include "cli/deploy/build.h"
#include "cli/images/pull.h"
#include "cli/text/duration.h"
#include "cli/text/text.h"
#include "node/api/image_name.h"

#include <fmt/format.h>

#include <chrono>
#include <map>
#include <utility>

namespace shoal::cli {
namespace {

// One sentence for each image that `up` would build, or look up in its registry.
Outcome<std::vector<std::string>> unresolved_images(Context& context,
                                                    const compose::Project& project,
                                                    const DryRunOptions& options) {
    const auto known = known_images(context);
    if (!known) return failed(known.error());
    std::map<std::string, const char*> reasons;
    for (const auto& image : images_to_pull(project, options.pull, options.build)) {
        const auto name = api::parse_image_name(image.name);
        if (!name || !name->digest.empty()) continue;
        const auto found = known->find(name->name);
        if (found == known->end()) {
            reasons[name->name] = "exists; the cluster does not know it, and no registry was asked";
        } else if (may_have_changed(image, name->name, found->second)) {
            reasons[name->name] = "has a newer version, which would replace its containers";
        }
    }
    for (const auto& name : images_to_build(project, *known, options.build)) {
        reasons[name] = "builds, and whether the result would replace its containers";
    }
    std::vector<std::string> out;
    out.reserve(reasons.size());
    for (const auto& [name, reason] : reasons) {
        out.push_back(fmt::format("whether image {} {}", name, reason));
    }
    return out;
}

Json planned_job_json(const Step& step, bool show_values) {
    auto changes = Json::array();
    for (const auto& change : step.differences) {
        changes.push_back(api::change_json(change, show_values));
    }
    return {{"name", step.name},
            {"action", std::string{to_string(step.kind)}},
            {"replaces_containers", replaces_containers(step) || step.kind == Step::Kind::Start},
            {"reloads_containers", reloads_containers(step)},
            {"changes", std::move(changes)}};
}

}  // namespace

Outcome<Exit> print_dry_run(Context& context, const ComposeFile& file,
                            const std::vector<Step>& steps, const std::string& tree,
                            const std::vector<api::RoomRemark>& room,
                            const DryRunOptions& options) {
    auto unknown = unresolved_images(context, file.project, options);
    if (!unknown) return failed(unknown.error());
    if (changes_anything(steps)) {
        unknown->emplace_back(
            "whether the node accepts the jobs, and their replicas are placed and become healthy");
    }
    View view;
    auto jobs = Json::array();
    for (const auto& step : steps) {
        jobs.push_back(planned_job_json(step, options.show_values));
        if (step.kind != Step::Kind::Keep) view.names.push_back(step.name);
    }
    view.document = {{"project", file.project.name},
                     {"changed", changes_anything(steps)},
                     {"ttl_ms", options.ttl_ms},
                     {"jobs", std::move(jobs)},
                     {"unknown", *unknown}};
    if (!room.empty()) view.document["room"] = Json(api::write_json(room));
    view.text = tree;
    if (options.ttl_ms != 0) {
        const std::chrono::milliseconds ttl{static_cast<std::int64_t>(options.ttl_ms)};
        view.text += fmt::format("the project would expire in {}\n", time_span(ttl));
    }
    view.text += "dry run: nothing was written, built or pulled\n";
    for (const auto& sentence : *unknown) {
        view.text += fmt::format("not checked: {}\n", printable(sentence));
    }
    print(view, context.flags.shape, context.world.out);
    return Exit::Ok;
}

}  // namespace shoal::cli
