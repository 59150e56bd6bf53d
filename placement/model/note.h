// A note is what the cluster has found out about a job. Users write the job, and nodes write its
// note, under "note/JOB" in their origin logs. See controllers/notes.md.
#pragma once

#include "node/base/bytes.h"
#include "node/base/fields.h"
#include "node/base/id.h"
#include "node/base/result.h"
#include "node/base/status_text.h"
#include "placement/model/alert.h"
#include "placement/model/claim.h"
#include "placement/model/run_record.h"

#include <cstddef>
#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

namespace shoal::placement {

inline constexpr std::string_view kNotePrefix = "note/";
inline constexpr std::size_t kVerdictsKept = 8;
inline constexpr std::size_t kVerdictReasonMax = 400;

// The outcome of the release of one template.
struct ReleaseVerdict {
    static constexpr std::size_t kReleasedFields = 9;  // see fields_in_use()
    std::uint64_t generation = 0;                      // with `hash`, the template that it is about
    std::uint64_t hash = 0;
    std::uint32_t sees = 0;  // how many members were present for the node that judged
    bool proven = false;     // false: the release failed
    std::string why{};       // of a failure: "web.0 on n2: its health check failed 2 times"
    // The replica that `why` names.
    std::uint32_t index = 0;
    Epoch epoch = 0;
    NodeId node{};
    std::string hook{};  // the job of that replica, if it is a hook job
    StatusCode why_code{};
    friend bool operator==(const ReleaseVerdict&, const ReleaseVerdict&) = default;
};

auto fields(Is<ReleaseVerdict> auto& v) {
    return std::tie(v.generation, v.hash, v.sees, v.proven, v.why, v.index, v.epoch, v.node, v.hook,
                    v.why_code);
}

// Of two results of nodes that saw equally many members, the later one in this list counts.
enum class ReleaseResult : std::uint8_t {
    None = 0,
    Dissolved = 1,  // A later write has replaced one of its jobs, and the others go on alone.
    Failed = 2,
    Superseded = 3,  // A concurrent release has won one of its jobs.
    Succeeded = 4,
};

[[nodiscard]] constexpr bool valid(ReleaseResult result) {
    return result <= ReleaseResult::Succeeded;
}

// The outcome of the release of a project.
struct ReleaseOutcome {
    std::uint32_t sees = 0;  // see ReleaseVerdict
    ReleaseResult result = ReleaseResult::None;
    std::string job{};  // the one that has failed, or that another write has replaced
    ReleaseVerdict failure{};
    std::vector<std::string> applied{};  // the deferred jobs that change even without a success
    friend bool operator==(const ReleaseOutcome&, const ReleaseOutcome&) = default;
};

auto fields(Is<ReleaseOutcome> auto& v) {
    return std::tie(v.sees, v.result, v.job, v.failure, v.applied);
}

struct Note {
    static constexpr std::size_t kReleasedFields = 5;  // see fields_in_use()
    std::vector<ReleaseVerdict> verdicts{};            // one for each template, the newest first
    std::uint64_t requested = 0;    // the generation of the last request for a run that was served
    std::vector<RunRecord> runs{};  // the newest first
    std::vector<Alert> alerts{};
    WebhookStatus webhook{};    // only in the note of a webhook
    ReleaseOutcome outcome{};   // only in the note of a project's release
    std::uint64_t stalled = 0;  // the last template whose release made no progress for long
    friend bool operator==(const Note&, const Note&) = default;
};

auto fields(Is<Note> auto& v) {
    return std::tie(v.verdicts, v.requested, v.runs, v.alerts, v.webhook, v.outcome, v.stalled);
}

// Merges two notes field by field. The result depends neither on the order of the notes nor on
// repetitions, and its size is bounded.
[[nodiscard]] Note join(const Note& a, const Note& b);

[[nodiscard]] Bytes encode_note(const Note& note);
[[nodiscard]] Result<Note> decode_note(ByteView bytes);

// An input: the copy of a note in some node's log, which may be this node's, or its removal.
struct NoteSeen {
    NodeId node{};
    std::string job{};
    std::optional<Note> note{};
};

auto fields(Is<NoteSeen> auto& v) {
    return std::tie(v.node, v.job, v.note);
}

// An effect: publish the note in this node's log. Without a note, remove it from there.
struct PublishNote {
    std::string job{};
    std::optional<Note> note{};
    friend bool operator==(const PublishNote&, const PublishNote&) = default;
};

auto fields(Is<PublishNote> auto& v) {
    return std::tie(v.job, v.note);
}

// The copies of all notes that this node knows.
class Notes {
public:
    // Returns true if the job's joined note has changed.
    bool see(const NoteSeen& seen);

    // Runs that are over five minutes ahead of this node's clock are left out of the joined notes.
    // Otherwise a node with a wrong clock could block a schedule until that time. Returns the jobs
    // whose joined note has changed.
    [[nodiscard]] std::vector<std::string> set_clock(WallTime now);
    [[nodiscard]] Note without_future_runs(Note note) const;

    // These return an empty note if there is none.
    [[nodiscard]] const Note& joined(const std::string& job) const;
    [[nodiscard]] const Note& copy(const std::string& job, const NodeId& node) const;

    [[nodiscard]] bool contains(const std::string& job) const { return jobs_.contains(job); }

private:
    struct Copies {
        std::map<NodeId, Note> by_node{};
        Note joined{};
        std::int64_t newest_run_ms = 0;  // of all copies
    };

    bool rejoin(Copies& copies) const;

    std::map<std::string, Copies> jobs_{};
    std::set<std::pair<std::int64_t, std::string>> by_newest_run_{};  // the jobs that have runs
    std::int64_t horizon_ms_ = std::numeric_limits<std::int64_t>::max();
};

}  // namespace shoal::placement
