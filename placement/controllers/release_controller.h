// The controller that notes the verdict on a release, and reports each change of a release as an
// event. It changes no job: in_force() draws the consequences of a verdict on every node.
#pragma once

#include "placement/controllers/controller.h"
#include "placement/controllers/note_keeper.h"
#include "placement/model/view.h"
#include "placement/rules/rank.h"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

namespace shoal::placement {

// The verdict on an unproven release that follows from the claims; nothing if it is too early.
[[nodiscard]] std::optional<ReleaseVerdict> judge_release(const View& view, const job::Spec& spec);

class ReleaseController final : public Controller {
public:
    // `view` and `notes` must outlive the controller.
    ReleaseController(const View& view, NoteKeeper& notes) : view_(view), notes_(notes) {}

    void step(Instant now, WallTime wall, const ViewChanges& changes, Effects& out) override;

    [[nodiscard]] Instant wakeup() const override {
        return to_judge_.empty() ? kNever : notes_.synced_at();
    }

private:
    struct Release {
        std::uint64_t generation = 0;
        ReleasePhase phase = ReleasePhase::None;
        bool paused = false;
        bool has_canaries = false;
        friend bool operator==(const Release&, const Release&) = default;
    };

    void follow(const std::string& name, Effects& out);
    void judge(const std::string& name, Rank& rank, Effects& out);

    const View& view_;
    NoteKeeper& notes_;
    std::map<std::string, Release> reported_;  // the jobs that have a `before` or are paused
    std::map<std::string, Rank> unproven_;
    std::set<std::string> to_judge_;  // they wait only while a sync is pending
};

}  // namespace shoal::placement
