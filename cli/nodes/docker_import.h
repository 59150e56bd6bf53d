// The requests and messages of `up --from-docker`. The agent does the work
// (node/host/features/imports/README.md).
#pragma once

#include "cli/data/host_folders.h"
#include "cli/data/volume_import.h"
#include "cli/jobs/project_plan.h"
#include "node/api/endpoints/imports.h"
#include "node/compose/project.h"

namespace shoal::cli {

class DockerImport {
public:
    DockerImport(Context& context, std::string project)
        : context_(context), project_(std::move(project)) {}

    // Changes nothing, and must be called first.
    Outcome<void> plan(const compose::Project& project, const std::vector<Step>& steps,
                       const std::vector<HostFolder>& folders);
    void show_plan() const;
    Outcome<void> run(const std::string& step);
    // Makes the services use the images that were loaded from Docker.
    void use_images(compose::Project& project) const;
    // Ends the import if its jobs are written, and prints the way back.
    void finish() const;

    [[nodiscard]] bool is_deployed() const { return report_.deployed; }

    [[nodiscard]] std::string release() const { return report_.release; }

    [[nodiscard]] std::vector<std::string> containers() const {
        return column(report_.containers, &api::ImportContainer::name);
    }

private:
    void show_way_back() const;

    Context& context_;
    std::string project_;
    api::NewImportStep request_;
    api::ImportReport report_;
};

}  // namespace shoal::cli
