// The controller for jobs with a time to live (`ttl_ms`). When the time has run out, every node
// stops its replicas, the coordinator deletes the job, and each node deletes the volumes that it
// created for such jobs.
#pragma once

#include "placement/controllers/controller.h"
#include "placement/model/agenda.h"
#include "placement/model/view.h"
#include "placement/model/volume_book.h"
#include "placement/rules/coordinator_config.h"
#include "placement/rules/rank.h"

#include <functional>
#include <set>
#include <string>
#include <utility>

namespace shoal::placement {

// What the controller does to its own node.
struct ExpiryActions {
    // Marks the job as expired in the view, and stops its replicas.
    std::function<void(Instant, const job::Spec&, Effects&)> expire_job{};
    std::function<void(const VolumeId&, WallTime, Effects&)> set_volume_expiry{};
    std::function<void(const VolumeId&, Effects&)> remove_volume{};
};

class ExpiryController final : public Controller {
public:
    // `view` and `held`, the volumes of this node, must outlive the controller.
    ExpiryController(const View& view, const VolumeBook& held, const CoordinatorConfig& config,
                     ExpiryActions actions)
        : view_(view), held_(held), retry_after_(config.retry_max), actions_(std::move(actions)) {}

    void step(Instant now, WallTime wall, const ViewChanges& changes, Effects& out) override;

    [[nodiscard]] Instant wakeup() const override;

private:
    struct Countdown {
        [[nodiscard]] Instant due() const { return check_at; }

        WallTime expires{};  // identifies the renewal that `deadline` belongs to
        Instant deadline = kNever;
        Instant check_at{};
        Rank rank{};  // of a job
    };

    void track_job(Instant now, WallTime wall, const std::string& name);
    void add_volumes_of(const std::string& name, std::set<VolumeId>& out) const;
    void track_volume(Instant now, WallTime wall, const VolumeId& id, Effects& out);
    void check_job(Instant now, const job::Spec& spec, Effects& out);
    void check_volume(Instant now, const VolumeId& id, Effects& out);

    const View& view_;
    const VolumeBook& held_;
    Duration retry_after_;
    ExpiryActions actions_;
    Instant startup_ends_ = kNever;
    Agenda<std::string, Countdown> jobs_;  // only the jobs that set ttl_ms
    Agenda<VolumeId, Countdown> volumes_;  // only this node's volumes that expire
};

}  // namespace shoal::placement
