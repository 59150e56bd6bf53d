// The controller that notes the outcome of a project's release (project_releases.md).
#pragma once

#include "placement/controllers/controller.h"
#include "placement/controllers/note_keeper.h"
#include "placement/controllers/project_judge.h"
#include "placement/rules/rank.h"

namespace shoal::placement {

class ProjectController final : public Controller {
public:
    // `view` and `notes` must outlive the controller.
    ProjectController(const View& view, NoteKeeper& notes) : view_(view), notes_(notes) {}

    void step(Instant now, WallTime wall, const ViewChanges& changes, Effects& out) override;

    [[nodiscard]] Instant wakeup() const override;

private:
    struct Release {
        Rank rank{};
        std::optional<ProjectJudge> judge{};  // while this node is the coordinator
        Instant due{};
    };

    void follow(const std::string& name);
    void job_changed(const std::string& name);
    void judge(Instant now, const std::string& name, Release& release, Effects& out);

    const View& view_;
    NoteKeeper& notes_;
    std::map<std::string, Release> open_;
};

}  // namespace shoal::placement
