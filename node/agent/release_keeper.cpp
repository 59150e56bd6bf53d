#include "node/agent/release_keeper.h"

#include "node/agent/facts.h"
#include "node/agent/file_keeper.h"
#include "node/agent/job_writes.h"
#include "node/agent/release_records.h"
#include "node/agent/secret_content.h"
#include "node/base/hash.h"
#include "node/base/mutant.h"
#include "placement/controllers/removal.h"
#include "store/horizon.h"

#include <algorithm>

namespace shoal::agent {
namespace {

constexpr std::uint64_t kReleaseCollected = 0x72657469726564;
constexpr std::int64_t kRecordKeptMs = 3'600'000;
constexpr std::int64_t kRetiredDataKeptMs = std::int64_t{7} * 24 * 3'600'000;

std::optional<placement::ProjectRelease> stored_release(const store::Store& store,
                                                        const std::string& name) {
    const store::Version* version = store.find(name);
    if (version == nullptr || version->tombstone) return std::nullopt;
    auto record = placement::decode_project_release(version->body.view());
    if (!record) return std::nullopt;
    return std::move(*record);
}

// Whether the store has that write, or so many later ones that it would not keep it.
bool has_write(const store::Store& store, const std::string& key,
               const placement::ProjectRelease& record, std::uint64_t gen) {
    const store::Version* winner = store.find(key);
    if (winner == nullptr) {  // The key may have been deleted and forgotten.
        return store.map().all().size() >= store.config().keys_max ||
               record.info.at < store::horizon_of(store.map()).time;
    }
    return store.map().made_by(record.info.id, key) != nullptr ||
           winner->gen >= gen + store::kVersionsKeptMax;
}

bool is_named_anywhere(const store::Store& store, const placement::View& view,
                       const std::string& name) {
    const placement::ProjectRelease& record = *view.project_release(name);
    const auto job_names_it = [&](const placement::ReleaseMember& member) {
        const job::Spec* marked = view.marked(member.job);
        return marked != nullptr && placement::release_name(*marked) == name;
    };
    const auto secret_names_it = [&](const std::string& secret) {
        const auto known = find_secret(store, secret);
        return known && known->release == name;
    };
    return std::ranges::any_of(record.members, job_names_it) ||
           std::ranges::any_of(record.secrets, secret_names_it);
}

bool is_restorable(const store::Store& store, const placement::View& view, const job::Spec& retired,
                   WallTime wall) {
    const std::string project{job::project_of(retired.name)};
    const auto is_retired = [&](const std::string& name) { return view.is_retired(name); };
    if (std::ranges::all_of(view.jobs_of(project), is_retired)) return false;
    if (view.outcome_for(retired).result == placement::ReleaseResult::None) return true;
    const job::ReleaseInfo& removal = retired.marks->release;
    const bool has_old_data = std::ranges::any_of(retired.container.mounts, &job::Mount::implied) &&
                              removal.at.ms < wall.ms - kRetiredDataKeptMs;
    return !job::is_hook(retired) && !has_old_data &&
           next_release_number(store, view, project) <= removal.number + kRecordsKept;
}

store::Write deletion_of(const std::string& key, std::uint64_t gen, WallTime wall) {
    return {.key = key,
            .submission = {siphash({gen, kReleaseCollected}, to_bytes(key)), gen},
            .wall = wall};
}

}  // namespace

std::expected<store::WriteBatch, WriteDone> ReleaseKeeper::submit(Instant now,
                                                                  const ClientRelease& request) {
    const auto name = placement::release_name(request.project, request.info.id);
    WriteDone refusal{.request = request.request,
                      .outcome = store::WriteOutcome::Exists,
                      .key = name,
                      .why = "meets another one that is being written"};
    // The view shows a release only once it is on disk, so another one would ignore it until then.
    for (const auto& [id, other] : submissions_) {
        if (other.release != name && store_.find(other.release) == nullptr &&
            placement::project_of_release(other.release) == request.project) {
            return std::unexpected{refusal};
        }
    }
    auto batch = writes_of({store_, placement_, now}, request);
    if (!batch) {
        refusal.outcome = store::WriteOutcome::TooLarge;
        refusal.why = batch.error().detail;
        return std::unexpected{refusal};
    }
    const auto count = std::ranges::count(batch->writes, request.request, &store::Write::request);
    submissions_[request.request] = {name, static_cast<std::size_t>(count)};
    return std::move(*batch);
}

std::optional<WriteDone> ReleaseKeeper::written(const WriteDone& done) {
    const auto found = submissions_.find(done.request);
    if (found == submissions_.end()) return done;
    Submission& submission = found->second;
    auto answer = limited_by(done, submission.weakest.value_or(done));
    submission.weakest = answer;
    if (--submission.unanswered != 0 && is_accepted(done)) return std::nullopt;
    submissions_.erase(found);
    return answer;
}

bool ReleaseKeeper::withholds(const std::string& release, const std::string& key) {
    if (release.empty() || complete_.contains(release)) return false;
    withheld_[release].insert(key);
    return true;
}

std::optional<placement::ReleaseSeen> ReleaseKeeper::see_record(
    const store::EntryChanged& changed) {
    if (!changed.key.starts_with(placement::kReleasePrefix)) return std::nullopt;
    if (changed.winner.tombstone) {
        complete_.erase(changed.key);
        return placement::ReleaseSeen{changed.key};
    }
    auto record = stored_release(store_, changed.key);
    if (!record || withholds(changed.key, changed.key)) return std::nullopt;
    return placement::ReleaseSeen{changed.key, std::move(record)};
}

bool ReleaseKeeper::is_complete(const std::string& name,
                                const placement::ProjectRelease& record) const {
    // Some node has acted on a release that has an outcome, so its jobs count even if one is lost.
    const auto result = placement_.view().notes.joined(name).outcome.result;
    if (result != placement::ReleaseResult::None || SHOAL_MUTANT(StartOnRecordAlone)) return true;
    const auto has_job = [&](const placement::ReleaseMember& member) {
        return member.gen == 0 || has_write(store_, job::key_of(member.job), record, member.gen);
    };
    const auto has_secret = [&](const std::string& secret) {
        const store::Version* winner = store_.find(secret_key(secret));
        return has_write(store_, secret_key(secret), record, store::kGenMax) ||
               (winner != nullptr && winner->wall > record.info.at);
    };
    return std::ranges::all_of(record.members, has_job) &&
           std::ranges::all_of(record.secrets, has_secret);
}

std::vector<store::EntryChanged> ReleaseKeeper::take_complete() {
    std::vector<store::EntryChanged> out;
    const auto add = [&](const std::string& key) {
        if (const store::Version* winner = store_.find(key)) out.push_back({key, *winner});
    };
    std::erase_if(withheld_, [&](const auto& item) {
        const auto& [name, keys] = item;
        const auto record = stored_release(store_, name);
        if (!record || !is_complete(name, *record)) return false;
        complete_.insert(name);
        for (const placement::ReleaseMember& member : record->members) {
            if (keys.contains(job::key_of(member.job))) add(job::key_of(member.job));
        }
        add(name);
        return true;
    });
    return out;
}

std::vector<store::EntryChanged> ReleaseKeeper::substitutes() const {
    std::vector<store::EntryChanged> out;
    for (const auto& [name, keys] : withheld_) {
        for (const auto& key : keys) {
            const auto* held = store_.map().held(key);
            if (held == nullptr || !job::is_key(key)) continue;
            if (placement_.view().jobs.contains(key.substr(kJobPrefix.size()))) continue;
            const auto parent = held->versions.find(held->versions.at(held->winner).parent);
            if (parent != held->versions.end()) out.push_back({key, parent->second});
        }
    }
    return out;
}

std::vector<store::Write> ReleaseKeeper::collect(Instant now, WallTime wall) const {
    const auto& view = placement_.view();
    std::vector<store::Write> out;
    if (!placement_.settled() || placement::deletion_allowed_at(view) > now) return out;
    for (const auto& [name, record] : view.releases) {
        // A client may still ask for the outcome of a recent one.
        if (!record || record->info.at.ms > wall.ms - kRecordKeptMs) continue;
        if (!is_named_anywhere(store_, view, name))
            out.push_back(deletion_of(name, store_.find(name)->gen, wall));
    }
    for (const auto& [name, known] : view.jobs) {
        if (!view.is_retired(name) || is_restorable(store_, view, *known.marked, wall)) continue;
        // With the time of its removal, a rollback can tell whether its target had the job.
        const store::Version* version = store_.find(job::key_of(name));
        if (version == nullptr || version->gen != known.gen) continue;
        out.push_back(deletion_of(job::key_of(name), known.gen, known.marked->marks->release.at));
    }
    return out;
}

}  // namespace shoal::agent
