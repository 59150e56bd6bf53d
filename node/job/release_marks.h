// What a stored job says about the release of its project that wrote it
// (placement/controllers/project_releases.md).
#pragma once

#include "node/base/bytes.h"
#include "node/job/release.h"

#include <vector>

namespace shoal::job {

inline constexpr std::size_t kReleaseMembersMax = 500;

enum class MemberRole : std::uint8_t {
    Changed = 0,
    Added = 1,
    Task = 2,     // It runs once, so it never returns to an earlier version.
    Removed = 3,  // The job is stored as it was. So is a stopped one.
    Stopped = 4,
};

[[nodiscard]] constexpr bool valid(MemberRole role) {
    return role <= MemberRole::Stopped;
}

struct ReleaseMarks {
    ReleaseInfo release{};
    MemberRole role = MemberRole::Changed;
    bool reverts = false;   // A failure of the release undoes this write.
    bool deferred = false;  // This write takes effect only when the release has succeeded.
    // The jobs from which it takes a port, a volume or room, or to which it gives them.
    std::vector<std::string> rivals{};
    Blob previous{};      // see previous_version()
    bool undone = false;  // Only the view sets this, from the outcome of the release.
    bool by_default = false;  // The release rolls back, although nobody has asked for that.
    Rest rest{};
    friend bool operator==(const ReleaseMarks&, const ReleaseMarks&) = default;

    static constexpr std::size_t kReleasedFields = 7;  // see fields_in_use()

    [[nodiscard]] bool ends_job() const { return role >= MemberRole::Removed; }
};

auto fields(Is<ReleaseMarks> auto& v) {
    return std::tie(v.release, v.role, v.reverts, v.deferred, v.rivals, v.previous, v.undone,
                    v.by_default, v.rest);
}

// The whole job as it was before that release, or nothing if the marks do not have it.
[[nodiscard]] std::optional<Spec> previous_version(const Spec& spec);

// The job must have marks, and its final template and `before`.
void set_previous_version(Spec& spec, Spec previous);

[[nodiscard]] Result<void> validate_marks(const Spec& spec);

}  // namespace shoal::job
