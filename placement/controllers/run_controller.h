// The controller that starts the runs of jobs with a trigger, and records their results. It writes
// only the job's note. Between its ticks, a job costs an entry in a sorted set.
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
#include <utility>

namespace shoal::placement {

class RunController final : public Controller {
public:
    // `view` and `notes` must outlive the controller.
    RunController(const View& view, NoteKeeper& notes) : view_(view), notes_(notes) {}

    void step(Instant now, WallTime wall, const ViewChanges& changes, Effects& out) override;

    [[nodiscard]] Instant wakeup() const override { return wakeup_; }

private:
    struct Entry {
        Rank rank{};
        std::optional<std::int64_t> next_ms{};  // its key in `timers_`
    };

    void follow(const std::string& name);
    void set_timer(const std::string& name, Entry& entry, std::optional<std::int64_t> next_ms);
    void plan(const std::string& name, WallTime wall, Effects& out);

    const View& view_;
    NoteKeeper& notes_;
    std::map<std::string, Entry> jobs_;  // those with a trigger
    std::set<std::pair<std::int64_t, std::string>> timers_;
    std::set<std::string> to_plan_;  // they wait only while a sync is pending
    WallTime last_wall_{};
    Instant wakeup_ = kNever;
};

}  // namespace shoal::placement
