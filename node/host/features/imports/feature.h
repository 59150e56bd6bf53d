// Moving in from Docker (README.md). It acts only on request, so the start of a replica never
// depends on Docker.
#pragma once

#include "node/host/features/imports/steps.h"
#include "node/host/router/feature.h"
#include "node/platform/sys/disks.h"

#include <string>

namespace shoal::host {

class ImportsFeature : public Feature {
public:
    ImportsFeature(asio::io_context& loop, const AgentOptions& options);

    ~ImportsFeature() override { ImportsFeature::end(); }

    void end() override;
    [[nodiscard]] api::Warnings warnings(const Member& member) const override;

    void check(const CallOf<api::kCheckDocker>& call);
    void start_step(const CallOf<api::kStartImportStep>& call);
    void show_step(const CallOf<api::kShowImportStep>& call) const;

private:
    std::string docker_config_;  // empty if Docker is not checked
    Disks threads_;
    std::shared_ptr<imports::Records> records_;
    std::shared_ptr<backup::Worker> worker_;
    std::vector<std::shared_ptr<imports::Task>> tasks_;  // oldest first
};

}  // namespace shoal::host
