// Judges one release of a project by the progress of its jobs. It keeps only times, which start
// again on the node that takes its place.
#pragma once

#include "placement/rules/member_progress.h"

namespace shoal::placement {

inline constexpr Duration kStalledAfter = std::chrono::minutes{10};

class ProjectJudge {
public:
    struct Judgment {
        std::map<std::string, Note> notes{};  // additions, to the release's note or to a job's
        Instant again = kNever;
    };

    // `view` must outlive the judge.
    ProjectJudge(const View& view, std::string name) : view_(view), name_(std::move(name)) {}

    // Makes the next step look at that job again. Returns false if it is no member.
    bool review(const std::string& job);
    void review_all();

    [[nodiscard]] Judgment step(Instant now, const ProjectRelease& record,
                                const ReleaseOutcome& noted);

private:
    struct Member {
        ReleaseMember listed{};
        bool is_stale = true;
        MemberProgress progress{};
        Instant proven_at = kNever;
        std::uint32_t most_ready = 0;
    };

    void update(Instant now, const ProjectRelease& record);
    [[nodiscard]] const Member* first_in(MemberState state) const;
    [[nodiscard]] bool is_resumed(const ReleaseOutcome& failed) const;
    [[nodiscard]] ReleaseOutcome outcome_of_members(Instant now, Instant& again) const;
    [[nodiscard]] ReleaseOutcome outcome_of_time(Instant now, const ProjectRelease& record,
                                                 Judgment& out) const;
    [[nodiscard]] ReleaseOutcome fail_unproven(Instant now, const StatusText& why,
                                               Judgment& out) const;
    void pause_unrestored(const ReleaseOutcome& failure, Judgment& out) const;
    [[nodiscard]] std::vector<std::string> independent_schedules(Instant now) const;

    const View& view_;
    std::string name_;
    std::map<std::string, Member> members_;
    Instant idle_since_ = kNever;  // the last progress; kNever while the time does not count
};

}  // namespace shoal::placement
