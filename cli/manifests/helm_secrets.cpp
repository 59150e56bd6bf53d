#include "cli/manifests/helm_secrets.h"

#include "node/api/content.h"

#include <fmt/format.h>

#include <algorithm>
#include <string>

namespace shoal::cli {
namespace {

bool outlives_replica(const job::Mount& mount) {
    using job::MountKind;
    return !mount.read_only && (mount.kind == MountKind::Volume || mount.kind == MountKind::Bind ||
                                mount.kind == MountKind::Share);
}

bool replaces_variable_with(const Step& step, const std::string& value) {
    return std::ranges::any_of(step.differences, [&](const api::FieldChange& change) {
        return change.kind == api::FieldChange::Kind::Changed &&
               change.field.find("environment.") != std::string::npos && change.after == value;
    });
}

bool replaces_file_with(const Job& stored, const job::Template& wanted, const Blob& value) {
    return std::ranges::any_of(wanted.files, [&](const job::File& file) {
        if (!file.secret || file.content != value) return false;
        return std::ranges::any_of(stored.files, [&](const api::MountedFile& old) {
            return old.target == file.target && old.container == file.container &&
                   !api::is_digest_of(old.digest, to_text(value.view()));
        });
    });
}

}  // namespace

void warn_of_helm_secrets(Context& context, const compose::Project& project,
                          const std::vector<Step>& steps) {
    for (const auto& service : project.services) {
        const job::Template& wanted = service.job.container;
        if (service.helm_secrets.empty() || std::ranges::none_of(wanted.mounts, outlives_replica)) {
            continue;
        }
        const auto step =
            std::ranges::find(steps, compose::job_name(project.name, service.name), &Step::name);
        if (step == steps.end()) continue;
        const auto is_new = [&](const Blob& value) {
            return replaces_variable_with(*step, to_text(value.view())) ||
                   replaces_file_with(step->there, wanted, value);
        };
        for (const auto& [name, values] : service.helm_secrets) {
            if (std::ranges::none_of(values, is_new)) continue;
            warn(
                context,
                fmt::format("Secret/{} changes, but the volume of {} may still need its old value. "
                            "'helm template' generates new passwords each time, so set them in "
                            "the chart's values. To undo the change: shoal rollback --secrets {}",
                            name, path_in_file(service), project.name));
        }
    }
}

}  // namespace shoal::cli
