// Backups of volumes with restic (docs/decisions/backups.md).
#pragma once

#include "node/host/features/backups/scheduler.h"
#include "node/host/features/backups/state_schedule.h"
#include "node/host/router/feature.h"

#include <list>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace shoal::host {

class BackupsFeature : public Feature {
public:
    BackupsFeature(asio::io_context& loop, Node& node);

    ~BackupsFeature() override { BackupsFeature::end(); }

    void begin(Member& member) override;
    void end() override;
    [[nodiscard]] api::Warnings warnings(const Member& member) const override;

    void start_task(const Call& call, const Result<api::BackupRequest>& body);
    void show_task(const Call& call) const;

private:
    struct Started {
        std::string id{};
        access::Grant grant{};
        std::optional<Result<nlohmann::json>> result{};
        nlohmann::json saved = nlohmann::json::array();
    };

    asio::io_context& loop_;
    Node& node_;
    std::shared_ptr<backup::Worker> worker_;
    std::shared_ptr<backup::Scheduler> scheduler_;
    std::shared_ptr<backup::StateSchedule> state_schedule_;
    std::list<std::shared_ptr<Started>> tasks_;  // oldest first
};

}  // namespace shoal::host
