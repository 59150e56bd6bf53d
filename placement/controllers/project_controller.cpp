#include "placement/controllers/project_controller.h"

#include "node/base/mutant.h"

#include <algorithm>

namespace shoal::placement {

void ProjectController::step(Instant now, WallTime /*wall*/, const ViewChanges& changes,
                             Effects& out) {
    for (const auto& name : changes.jobs) {
        if (name.starts_with(kReleasePrefix)) {
            follow(name);
        } else if (!open_.empty()) {
            job_changed(name);
        }
    }
    for (auto& [name, release] : open_) {
        if (changes.nodes && release.judge) release.judge->review_all();
        if (changes.nodes || release.due <= now) judge(now, name, release, out);
    }
}

Instant ProjectController::wakeup() const {
    Instant next = kNever;
    for (const auto& [name, release] : open_) {
        next = std::min(next, release.due);
    }
    return next;
}

void ProjectController::follow(const std::string& name) {
    const ProjectRelease* record = view_.project_release(name);
    if (record != nullptr && is_open(view_.notes.joined(name).outcome.result, record->rollback)) {
        open_[name].due = {};
    } else {
        open_.erase(name);
    }
}

void ProjectController::job_changed(const std::string& name) {
    const auto prefix = release_prefix(job::project_of(name));
    for (auto at = open_.lower_bound(prefix); at != open_.end() && at->first.starts_with(prefix);
         ++at) {
        Release& release = at->second;
        if (release.judge && release.judge->review(name)) release.due = {};
    }
}

void ProjectController::judge(Instant now, const std::string& name, Release& release,
                              Effects& out) {
    const ProjectRelease& record = *view_.project_release(name);
    const bool coordinates = SHOAL_MUTANT(OnlyAcceptorJudges)
                                 ? record.info.node == view_.self
                                 : notes_.is_author(name, release.rank);
    release.due = coordinates ? notes_.synced_at() : kNever;
    if (!coordinates) release.judge.reset();
    if (release.due > now) return;
    if (!release.judge) release.judge.emplace(view_, name);
    const auto judgment = release.judge->step(now, record, notes_.latest(name).outcome);
    for (const auto& [subject, addition] : judgment.notes) {
        notes_.add(subject, addition, out);
    }
    release.due = judgment.again;
}

}  // namespace shoal::placement
