// The controller that deletes a job `remove_after_ms` after all its replicas have ended.
#pragma once

#include "placement/controllers/controller.h"
#include "placement/model/agenda.h"
#include "placement/model/view.h"
#include "placement/rules/coordinator_config.h"
#include "placement/rules/rank.h"

#include <optional>
#include <string>

namespace shoal::placement {

// From when on a controller may delete a job or a volume, if the view stays as it is. A deletion
// overrides a concurrent change, so every member must be present, and its changes must have
// arrived.
[[nodiscard]] Instant deletion_allowed_at(const View& view);

// Whether the time to live has run out for the volume, and for every job that mounts it.
[[nodiscard]] bool has_volume_expired(const View& view, const VolumeId& id,
                                      const VolumeRecord& record, WallTime wall);

struct DueDeletions {
    std::size_t expired_jobs = 0;
    std::size_t expired_volumes = 0;
    std::size_t finished_jobs = 0;  // with `remove_after_ms`
};

[[nodiscard]] DueDeletions count_due_deletions(const View& view, Instant now, WallTime wall);

// The secrets that are deleted with an expired job: those that `up` has stored for the routes of
// its project, if only expired jobs use them.
[[nodiscard]] std::vector<std::string> expired_route_secrets(const View& view,
                                                             const std::string& name);

class RemovalController final : public Controller {
public:
    // `view` must outlive the controller.
    RemovalController(const View& view, const CoordinatorConfig& config)
        : view_(view), delays_(config.delays), retry_after_(config.retry_max) {}

    void step(Instant now, WallTime wall, const ViewChanges& changes, Effects& out) override;

    [[nodiscard]] Instant wakeup() const override { return jobs_.next(); }

private:
    struct Job {
        [[nodiscard]] Instant due() const { return check_at; }

        Instant check_at{};
        std::optional<Instant> ended_at{};  // when this node saw that all replicas had ended
        Rank rank{};
    };

    void check(Instant now, const job::Spec& spec, Job& job, Effects& out) const;

    const View& view_;
    Delays delays_;
    Duration retry_after_;
    Agenda<std::string, Job> jobs_;  // only the jobs that set remove_after_ms
};

}  // namespace shoal::placement
