// The part of `shoal up` that follows the plan: it writes the release, waits, and reports a
// failure.
#pragma once

#include "cli/deploy/canary_flags.h"
#include "cli/jobs/compose_file.h"
#include "cli/jobs/project_plan.h"

namespace shoal::cli {

struct UpArguments {
    ComposeWords words{};
    bool detach = false;
    bool pull = false;                 // ask the registries of images that are known, too
    bool build = false;                // also what some node has
    std::vector<std::string> scale{};  // SERVICE=N
    bool dry_run = false;
    bool show_values = false;
    std::string ttl{};
    bool has_ttl = false;
    std::string message{};
    bool rollback = false;
    bool no_rollback = false;
    std::string deadline{};
    bool has_deadline = false;
    std::string priority{};
    bool has_priority = false;
    bool ignore_docker = false;
    bool from_docker = false;
    std::string import_release{};  // the ID after which an import has named its anonymous volumes
    CanaryFlags canary{};
};

// The whole command.
Outcome<Exit> up(Context& context, UpArguments arguments);

[[nodiscard]] std::string bringing_up(const ComposeFile& file);

Outcome<Exit> release_steps(Context& context, const ComposeFile& file, const UpArguments& arguments,
                            const std::vector<Step>& steps);

// For a plan that changes no job: stores the secrets of its routes, which may have changed.
Outcome<void> release_route_secrets(Context& context, const ComposeFile& file,
                                    const UpArguments& arguments);

}  // namespace shoal::cli
