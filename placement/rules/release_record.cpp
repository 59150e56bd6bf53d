#include "placement/rules/release_record.h"

#include "node/base/mutant.h"
#include "node/job/wire_codecs.h"
#include "placement/model/in_force.h"
#include "placement/rules/member_marks.h"
#include "placement/rules/member_progress.h"

#include <algorithm>
#include <utility>

namespace shoal::placement {
namespace {

// What the release of its project says about a job that has no verdict, or that it has undone.
std::optional<RecordedOutcome> outcome_in_project(const View& view, const job::Spec& wish) {
    const job::Spec* marked = view.marked(wish.name);
    if (marked == nullptr || marked->marks->ends_job() || marked->release.id != wish.release.id)
        return std::nullopt;
    // The job may have been only scaled or restarted by that release.
    const auto previous = job::previous_version(*marked);
    if (previous && is_same_release(previous->release, wish.release)) return std::nullopt;
    const ReleaseOutcome& outcome = view.outcome_for(*marked);
    const bool is_cause = outcome.job == wish.name;
    if (is_undone(*marked, outcome.result)) {
        return is_cause ? RecordedOutcome::Failed : RecordedOutcome::RolledBack;
    }
    if (may_roll_back(view, release_name(*marked))) return RecordedOutcome::Unproven;
    if (wish.before || outcome.result == ReleaseResult::Succeeded) return std::nullopt;
    const auto progress = member_progress(view, release_name(*marked), {wish.name});
    if (progress.state == MemberState::Ready) return std::nullopt;
    if (is_cause) return RecordedOutcome::Failed;
    // Nothing is better than the first release of a project.
    return wish.release.number == 1 ? RecordedOutcome::Good : RecordedOutcome::Unproven;
}

RecordedOutcome recorded_outcome(const View& view, const job::Spec& wish) {
    if (const auto outcome = outcome_in_project(view, wish)) return *outcome;
    // `stop` and `restart` give a good release a new template, which may never get a verdict.
    if (!wish.before || wish.before->release == wish.release) return RecordedOutcome::Good;
    const ReleasePhase phase = in_force(wish, view.notes.joined(wish.name)).release.phase;
    if (phase == ReleasePhase::RolledBack) return RecordedOutcome::RolledBack;
    if (phase == ReleasePhase::Failed) return RecordedOutcome::Failed;
    return phase == ReleasePhase::Unproven ? RecordedOutcome::Unproven : RecordedOutcome::Good;
}

bool has_completed_replica(const View& view, const job::Spec& spec) {
    for (const auto& [slot, claims] : view.claims_of_job(spec.name)) {
        for (const auto& [owner, claim] : claims) {
            if (claim.state == ClaimState::Complete && is_of(claim, spec)) return true;
        }
    }
    return false;
}

}  // namespace

Bytes encode_release_record(const ReleaseRecord& record) {
    return wire::encode(record);
}

Result<ReleaseRecord> decode_release_record(ByteView bytes) {
    return wire::decode<ReleaseRecord>(bytes);
}

job::Spec release_settings(job::Spec spec) {
    spec.replicas = 1;
    spec.container.labels.erase(kStoppedJobLabel);
    spec.template_gen = 0;
    spec.template_hash = 0;
    job::set_ttl(spec, 0, WallTime{});
    spec.hold = {};
    spec.before.reset();
    spec.release = {};
    spec.marks.reset();
    spec.on_change.min_generation = 0;
    spec.trigger = {};
    spec.run = {};
    spec.route_state = {};
    job::detach_hooks(spec);
    for (job::Schedule& schedule : spec.schedule) {
        schedule.offsets = {};
    }
    return spec;
}

job::Spec without_secrets(job::Spec spec) {
    for (job::File& file : spec.container.files) {
        if (!file.secret || SHOAL_MUTANT(KeepSecrets)) continue;
        file.content = {};
        file.stored = {};
    }
    return spec;
}

bool differ_in_secrets(const job::Spec& a, const job::Spec& b) {
    for (const job::File& ours : a.container.files) {
        for (const job::File& theirs : b.container.files) {
            if (!ours.secret || ours.target != theirs.target || ours.container != theirs.container)
                continue;
            if (ours.content != theirs.content || ours.stored != theirs.stored) return true;
        }
    }
    return false;
}

ReleaseRecord record_release(const View& view, const job::Spec& wish) {
    ReleaseRecord out;
    out.spec = without_secrets(release_settings(wish));
    out.spec.release = wish.release;
    // A rollback needs the number if the job has become global since.
    out.spec.replicas = std::max(wish.replicas, 1U);
    out.outcome = recorded_outcome(view, wish);
    out.completed = has_completed_replica(view, wish);
    return out;
}

bool is_taken_out(const View& view, const std::string& name) {
    return view.is_retired(name) ||
           (view.release(name).retires && view.spec(name)->replicas != view.marked(name)->replicas);
}

ReleaseRecord newest_record(const View& view, const std::string& name) {
    if (!is_taken_out(view, name)) return record_release(view, *view.wish(name));
    const job::Spec& marked = *view.marked(name);
    ReleaseRecord out = record_release(view, marked);
    out.removed = true;
    if (marked.marks->ends_job()) {
        out.spec.release = marked.marks->release;
        out.spec.release.first = marked.release.first;
        out.outcome = RecordedOutcome::Good;
    }
    return out;
}

bool is_same_release(const job::ReleaseInfo& a, const job::ReleaseInfo& b) {
    return a.number == b.number && (a.id == b.id || a.id.is_zero() || b.id.is_zero());
}

const ReleaseRecord* version_at(const JobHistory& history, const job::ReleaseInfo& release) {
    const ReleaseRecord* spanning = nullptr;
    for (const ReleaseRecord& version : history) {
        if (is_same_release(version.spec.release, release)) return &version;
        const bool spans =
            version.spec.release.number <= release.number && release.number < version.until;
        if (spans && spanning == nullptr) spanning = &version;
    }
    return spanning;
}

std::vector<job::ReleaseInfo> releases_of(const std::vector<JobHistory>& jobs) {
    const auto is_newer = [](const job::ReleaseInfo& a, const job::ReleaseInfo& b) {
        return std::tie(a.number, a.id, a.at) > std::tie(b.number, b.id, b.at);
    };
    std::vector<job::ReleaseInfo> all;
    for (const JobHistory& history : jobs) {
        for (const ReleaseRecord& version : history) {
            const job::ReleaseInfo& release = version.spec.release;
            all.insert(std::upper_bound(all.begin(), all.end(), release, is_newer), release);
        }
    }
    std::vector<job::ReleaseInfo> out;
    for (job::ReleaseInfo& release : all) {
        if (out.empty() || !is_same_release(out.back(), release)) out.push_back(std::move(release));
    }
    return out;
}

std::string release_label(const job::ReleaseInfo& release,
                          const std::vector<job::ReleaseInfo>& all) {
    auto out = std::to_string(release.number);
    const bool has_twin = std::any_of(all.begin(), all.end(), [&](const job::ReleaseInfo& other) {
        return other.number == release.number && !is_same_release(other, release);
    });
    if (has_twin) out.append("-").append(to_hex(release.id), 0, 4);
    return out;
}

Result<job::ReleaseInfo> find_release(const std::vector<job::ReleaseInfo>& all,
                                      std::string_view label) {
    constexpr std::size_t kListedMax = 12;
    std::string known;
    for (std::size_t i = 0; i < all.size(); ++i) {
        const auto own = release_label(all[i], all);
        if (own == label) return all[i];
        if (i <= kListedMax) known.append(i == 0 ? "" : ", ").append(i < kListedMax ? own : "...");
    }
    return fail(Errc::NotFound, "the history has no release '" + std::string{label.substr(0, 32)} +
                                    "'; it has " + known);
}

}  // namespace shoal::placement
