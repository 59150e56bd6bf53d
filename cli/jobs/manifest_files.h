// Kubernetes manifests in place of Compose files: finding them, and reading either format.
#pragma once

#include "cli/jobs/compose_place.h"
#include "node/compose/project.h"

#include <string>
#include <vector>

namespace shoal::cli {

// Returns the kustomization file of the directory, or else its YAML and JSON files in sorted order.
// The list is empty if none of them is a manifest.
[[nodiscard]] std::vector<std::string> manifest_files(const std::string& directory);

// Opens only regular files, so that a pipe can still be read afterwards.
[[nodiscard]] bool is_manifest_file(const std::string& path);

[[nodiscard]] bool has_manifests(const compose::Source& source);

// Fails if the manifests come with a Compose file, or with a flag that only those take.
Outcome<void> check_manifest_use(const ComposeWords& words, const ComposePlace& place,
                                 const compose::Source& source);

// These two read the source as manifests if it has any, and otherwise as Compose files.
[[nodiscard]] std::expected<compose::Project, std::vector<compose::Problem>> load_project(
    const compose::Source& source);
[[nodiscard]] std::expected<compose::Named, std::vector<compose::Problem>> load_project_name(
    const compose::Source& source);

}  // namespace shoal::cli
