// Reads Kubernetes manifests into the same project that a Compose file becomes.
#pragma once

#include "node/compose/project.h"

#include <string>
#include <string_view>
#include <vector>

namespace shoal::manifests {

// Whether a document of the text has `apiVersion` and `kind`. A text that is not valid YAML counts
// if it has lines with both keys, so that load() reports its error.
[[nodiscard]] bool is_manifest(std::string_view text);

struct Source {
    // In order. A name is the path as users see it, and `read` accepts it. A folder with a
    // kustomization contributes only that file.
    std::vector<compose::NamedText> files{};
    std::string project{};       // from -p; it may be empty
    std::string directory{};     // of the first file, absolute; the last resort for a project name
    compose::FileReader read{};  // opens what a kustomization lists
    std::vector<compose::Path> ignored{};  // the paths of --allow-ignored
    bool priority_classes = false;         // see priority_classes.h
};

// Each workload becomes one service, whose job is valid even if there are refusals among the
// findings. The path of a finding begins with "KIND/NAME". Project::root stays null.
[[nodiscard]] std::expected<compose::Project, std::vector<compose::Problem>> load(
    const Source& source);

// Whether the finding reports a Helm hook that is left out as a whole.
[[nodiscard]] bool is_skipped_hook(const compose::Finding& finding);

[[nodiscard]] std::expected<compose::Named, std::vector<compose::Problem>> load_name(
    const Source& source);

}  // namespace shoal::manifests
