#include "node/agent/release_records.h"

#include "node/base/ascii.h"
#include "node/base/hash.h"
#include "node/job/pod.h"
#include "node/job/stored_files.h"

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <set>
#include <utility>

namespace shoal::agent {
namespace {

constexpr std::uint64_t kRecordWritten = 0x70617374;
constexpr std::uint64_t kRecordDeleted = 0x6f6c64;
// Ends the key of a record with stored files, so that only those are decoded to find their pieces.
constexpr std::string_view kHasFilesMark = "-files";

// A record under "past/JOB@NUMBER-GENERATION-ID". The generation is that of the replaced job.
struct StoredRecord {
    const std::string* key = nullptr;
    const store::Version* version = nullptr;
    std::uint64_t number = 0;
    std::uint64_t generation = 0;
};

template <class Visit>
void each_live_entry(store::StoreView store, const std::string& prefix, const Visit& visit) {
    const auto& all = store.map().all();
    for (auto at = all.lower_bound(prefix); at != all.end() && at->first.starts_with(prefix);
         ++at) {
        const store::Version& version = at->second.versions.at(at->second.winner);
        if (!version.tombstone) visit(at->first, version);
    }
}

std::string record_prefix(const std::string& name) {
    return std::string{kPastPrefix} + name + "@";
}

// Removes a number and the dash after it from the text. Returns 0 if there is none.
std::uint64_t take_key_number(std::string_view& text) {
    const auto dash = text.find('-');
    if (dash == std::string_view::npos) return 0;
    const auto number = parse_number<std::uint64_t>(text.substr(0, dash)).value_or(0);
    text.remove_prefix(dash + 1);
    return number < store::kGenMax ? number : 0;
}

// The newest first.
std::vector<StoredRecord> all_records_of(store::StoreView store, const std::string& name) {
    const auto prefix = record_prefix(name);
    std::vector<StoredRecord> out;
    each_live_entry(store, prefix, [&](const std::string& key, const store::Version& version) {
        auto rest = std::string_view{key}.substr(prefix.size());
        const auto number = take_key_number(rest);
        out.push_back({&key, &version, number, take_key_number(rest)});
    });
    std::sort(out.begin(), out.end(), [](const auto& a, const auto& b) {
        return a.generation != b.generation ? a.generation > b.generation : *a.key < *b.key;
    });
    return out;
}

// The generation of the job's last deletion. Records up to it are those of an earlier job.
std::uint64_t last_deletion_of(store::StoreView store, const std::string& name) {
    std::uint64_t out = 0;
    const auto* held = store.map().held(job::key_of(name));
    if (held == nullptr) return out;
    for (const auto& [id, version] : held->versions) {
        if (version.tombstone) out = std::max(out, version.gen);
    }
    return out;
}

std::vector<StoredRecord> current_records_of(store::StoreView store, const std::string& name) {
    auto out = all_records_of(store, name);
    if (out.empty()) return out;
    const auto deleted = last_deletion_of(store, name);
    std::erase_if(out, [&](const StoredRecord& record) { return record.generation <= deleted; });
    return out;
}

std::uint64_t highest_recorded(store::StoreView store, const std::string& name) {
    std::uint64_t out = 0;
    for (const StoredRecord& record : current_records_of(store, name)) {
        out = std::max(out, record.number);
    }
    return out;
}

// The highest number that a release has used for the job, which must be stored.
std::uint64_t last_number_of(store::StoreView store, const placement::View& view,
                             const std::string& name) {
    const job::Spec& stored = *view.stored(name);
    const bool is_removed = stored.marks && stored.marks->ends_job();
    return std::max({release_of(store, stored).number, highest_recorded(store, name),
                     is_removed ? stored.marks->release.number : 0});
}

// The number that another job got from the same command, or else the next one of the project.
std::uint64_t number_for_release(store::StoreView store, const placement::View& view,
                                 const std::string& name, const SubmissionId& id) {
    const std::string project{job::project_of(name)};
    std::uint64_t highest = 0;
    std::uint64_t own = 0;
    std::uint64_t shared = 0;
    for (const auto& other :
         project.empty() ? std::vector<std::string>(1, name) : released_jobs(view, project)) {
        const job::Spec* wish = view.stored(other);
        if (wish == nullptr) continue;
        const job::ReleaseInfo release = release_of(store, *wish);
        const auto last = last_number_of(store, view, other);
        highest = std::max(highest, last);
        if (other == name) own = last;
        if (release.id == id) shared = release.number;
    }
    return shared > own ? shared : highest + 1;
}

// A failed version that is tried again is a new release too.
bool makes_release(const job::Spec& stored, placement::RecordedOutcome outcome,
                   const job::Spec& accepted) {
    return outcome == placement::RecordedOutcome::Failed ||
           outcome == placement::RecordedOutcome::RolledBack ||
           placement::release_settings(stored) != placement::release_settings(accepted);
}

// Nodes that record the same version of a job make one write, not two that conflict.
store::Write record_write(const placement::ReleaseRecord& record, std::uint64_t generation,
                          WallTime wall) {
    const job::ReleaseInfo& release = record.spec.release;
    auto key = record_prefix(record.spec.name) + std::to_string(release.number) + "-" +
               std::to_string(generation) + "-" + to_short(release.id);
    if (placement::is_overwritten(record)) key += "-lost";
    if (!job::piece_keys(record.spec).empty()) key += kHasFilesMark;
    const SubmissionId submission{siphash({generation, kRecordWritten}, to_bytes(key)), generation};
    return {.key = std::move(key),
            .body = Blob{placement::encode_release_record(record)},
            .submission = submission,
            .wall = wall};
}

store::Write record_deletion(const StoredRecord& record, WallTime wall) {
    const auto gen = record.version->gen;
    return {.key = *record.key,
            .submission = {siphash({gen, kRecordDeleted}, to_bytes(*record.key)), gen},
            .wall = wall};
}

void begin_release(store::StoreView store, const placement::View& view, const ClientJob& request,
                   const job::Spec* stored, job::Spec& accepted) {
    job::ReleaseInfo& release = accepted.release;
    release = *request.release;
    if (release.number == 0)
        release.number = number_for_release(store, view, accepted.name, release.id);
    release.at = request.wall;
    release.node = view.self;
    release.first = stored == nullptr ? release.number : stored->release.first;
    release.template_gen = accepted.template_gen;
    if (stored != nullptr && placement::differ_in_secrets(*stored, accepted))
        release.changes_secrets = true;
    release.drops_hooks = stored != nullptr && release.restores != 0 &&
                          (job::has_pre_start(*stored) || stored->release.drops_hooks);
}

// Records that a job which returns was absent from the releases since its removal.
store::Write record_return(store::StoreView store, const placement::View& view,
                           const job::Spec& accepted) {
    auto record = placement::newest_record(view, accepted.name);
    record.until = accepted.release.number;
    return record_write(record, store.find(job::key_of(accepted.name))->gen, accepted.release.at);
}

// Whether the winning version of a job was written without knowledge of the one in the view. The
// winner can arrive before its ancestors; then the node that accepted the release assumes so.
bool may_have_lost(store::StoreView store, const placement::View& view, const job::Spec& wish) {
    const auto key = job::key_of(wish.name);
    const auto& held = *store.map().held(key);
    const auto parent = held.versions.at(held.winner).parent;
    if (parent != 0 && !held.versions.contains(parent) && wish.release.node == view.self) {
        return true;
    }
    if (!held.conflict) return false;
    const auto losing = store.map().losing(key);
    return std::any_of(losing.begin(), losing.end(), [&](const store::Version& version) {
        return version.gen == view.jobs.at(wish.name).gen;
    });
}

// The release of the project before the job's releases began to fail; 0 if none has failed since
// its last good one. Only then is a record decoded.
std::uint64_t release_before_failures(store::StoreView store, const job::Spec& spec) {
    if (!spec.before) return 0;
    const auto good = spec.before->release.number;
    bool has_failures = false;
    for (const StoredRecord& stored : current_records_of(store, spec.name)) {
        has_failures |= good < stored.number && stored.number < spec.release.number;
        if (!has_failures || stored.number != good) continue;
        const auto record = placement::decode_release_record(stored.version->body.view());
        if (record && record->until > good) return record->until - 1;
    }
    return 0;
}

// The numbers of the job's records that a rollback needs because other jobs of its project fail.
std::set<std::uint64_t> needed_by_project(store::StoreView store, const placement::View& view,
                                          const std::string& name,
                                          const std::vector<StoredRecord>& records) {
    std::set<std::uint64_t> out;
    const std::string project{job::project_of(name)};
    if (project.empty()) return out;
    for (const auto& other : released_jobs(view, project)) {
        const auto target = release_before_failures(store, *view.stored(other));
        const auto found = std::ranges::find_if(
            records, [&](const StoredRecord& record) { return record.number <= target; });
        if (found != records.end()) out.insert(found->number);
    }
    return out;
}

// Each failed `up --rollback` adds two records. Returns the number of the good version before the
// one that they restore, or 0.
std::uint64_t good_before_restored(const job::Spec& spec,
                                   const std::vector<StoredRecord>& records) {
    auto restored = spec.release.restores;
    if (restored == 0 && spec.before) restored = spec.before->release.restores;
    for (const StoredRecord& stored : records) {
        if (stored.number >= restored) continue;
        const auto record = placement::decode_release_record(stored.version->body.view());
        if (record && record->outcome == placement::RecordedOutcome::Good) return stored.number;
    }
    return 0;
}

}  // namespace

job::ReleaseInfo release_of(store::StoreView store, const job::Spec& wish) {
    const store::Version* version = store.find(job::key_of(wish.name));
    if (wish.release.number != 0 || version == nullptr) return wish.release;
    return {.number = highest_recorded(store, wish.name) + 1,
            .at = version->wall,
            .node = version->author};
}

std::vector<std::string> released_jobs(const placement::View& view, const std::string& project) {
    auto out = view.jobs_of(project);
    std::erase_if(out, [&](const std::string& name) {
        const job::Spec& stored = *view.stored(name);
        return stored.remove_after_ms != 0 || job::is_hook(stored);
    });
    return out;
}

std::uint64_t next_release_number(store::StoreView store, const placement::View& view,
                                  const std::string& project) {
    std::uint64_t highest = 0;
    for (const auto& name : released_jobs(view, project)) {
        highest = std::max(highest, last_number_of(store, view, name));
    }
    return highest + 1;
}

placement::JobHistory read_history(store::StoreView store, const placement::View& view,
                                   const std::string& name) {
    placement::JobHistory out;
    out.push_back(placement::newest_record(view, name));
    out.front().spec.release = release_of(store, out.front().spec);
    for (const StoredRecord& stored : current_records_of(store, name)) {
        auto record = placement::decode_release_record(stored.version->body.view());
        const bool is_valid = record && record->spec.name == name && job::validate(record->spec);
        if (is_valid) out.push_back(std::move(*record));
    }
    // A release that the winning side knew too was not overwritten.
    std::set<SubmissionId> known;
    for (const auto& version : out) {
        if (!placement::is_overwritten(version)) known.insert(version.spec.release.id);
    }
    std::erase_if(out, [&](const placement::ReleaseRecord& version) {
        return placement::is_overwritten(version) && known.contains(version.spec.release.id);
    });
    return out;
}

std::optional<store::Write> record_overwritten(store::StoreView store, const placement::View& view,
                                               const job::Spec& winner, WallTime wall) {
    const job::Spec* wish = view.wish(winner.name);
    if (wish == nullptr || wish->release.id.is_zero() ||
        placement::is_same_release(wish->release, winner.release) ||
        !may_have_lost(store, view, *wish)) {
        return std::nullopt;
    }
    auto record = placement::record_release(view, *wish);
    record.until = wish->release.number;
    auto write = record_write(record, view.jobs.at(winner.name).gen, wall);
    if (store.find(write.key) != nullptr) return std::nullopt;
    return write;
}

std::optional<store::Write> assign_release(store::StoreView store, const placement::View& view,
                                           const ClientJob& request, const job::Spec* stored,
                                           job::Spec& accepted) {
    std::optional<placement::ReleaseRecord> record;
    if (stored != nullptr && stored->release.number != 0) {
        record = placement::record_release(view, *stored);
    }
    // A rollback and a change of stored secrets are releases even if the job stays the same.
    const bool may_continue =
        request.release && request.release->restores == 0 && !request.release->changes_secrets;
    const bool returns = placement::is_taken_out(view, accepted.name);
    if (may_continue && !returns && record && !makes_release(*stored, record->outcome, accepted)) {
        accepted.release = stored->release;
    } else if (request.release) {
        begin_release(store, view, request, stored, accepted);
    }
    if (request.release && returns) return record_return(store, view, accepted);
    if (!record || request.only_if_absent || accepted.release == stored->release) {
        return std::nullopt;
    }
    // A change after an automatic rollback returns to a release with a lower number.
    record->until = std::max(accepted.release.number, stored->release.number + 1);
    return record_write(*record, store.find(job::key_of(accepted.name))->gen, request.wall);
}

std::optional<store::Write> record_removal(store::StoreView store, const placement::View& view,
                                           const job::Spec& member) {
    if (!member.marks->ends_job() || job::is_hook(member)) return std::nullopt;
    auto record = placement::record_release(view, member);
    record.spec.release = release_of(store, member);
    if (!view.is_retired(member.name) && placement::is_taken_out(view, member.name)) {
        record = placement::newest_record(view, member.name);
    }
    record.until = member.marks->release.number;
    return record_write(record, store.find(job::key_of(member.name))->gen,
                        member.marks->release.at);
}

std::vector<store::Write> surplus_records(store::StoreView store, const placement::View& view,
                                          const std::string& name, WallTime wall) {
    std::vector<store::Write> out;
    const auto records = all_records_of(store, name);
    const store::Version* version = store.find(job::key_of(name));
    if (records.empty() || version == nullptr) return out;  // The job may still be on its way.
    const auto deleted = last_deletion_of(store, name);
    std::set<std::uint64_t> last_good;
    if (records.size() > kRecordsKept && !version->tombstone) {
        const auto spec = job::decode(version->body.view());
        last_good = needed_by_project(store, view, name, records);
        if (spec && spec->before) last_good.insert(spec->before->release.number);
        if (spec) last_good.insert(good_before_restored(*spec, records));
    }
    for (std::size_t i = 0; i < records.size(); ++i) {
        const bool is_wanted = i < kRecordsKept || last_good.contains(records[i].number);
        if (is_wanted && records[i].generation > deleted) continue;
        out.push_back(record_deletion(records[i], wall));
    }
    return out;
}

std::vector<store::Write> surplus_records(store::StoreView store, const placement::View& view,
                                          WallTime wall) {
    std::set<std::string> names;
    const std::string prefix{kPastPrefix};
    each_live_entry(store, prefix, [&](const std::string& key, const store::Version& /*version*/) {
        names.insert(key.substr(prefix.size(), key.find('@') - prefix.size()));
    });
    std::vector<store::Write> out;
    for (const auto& name : names) {
        const auto deletions = surplus_records(store, view, name, wall);
        out.insert(out.end(), deletions.begin(), deletions.end());
    }
    return out;
}

std::vector<std::string> recorded_images(store::StoreView store) {
    std::vector<std::string> out;
    const std::string prefix{kPastPrefix};
    each_live_entry(store, prefix, [&](const std::string& /*key*/, const store::Version& version) {
        const auto record = placement::decode_release_record(version.body.view());
        if (!record) return;
        std::ranges::copy(job::pod_images(record->spec.container), std::back_inserter(out));
    });
    return out;
}

std::vector<std::string> recorded_pieces(store::StoreView store) {
    std::vector<std::string> out;
    const std::string prefix{kPastPrefix};
    each_live_entry(store, prefix, [&](const std::string& key, const store::Version& version) {
        if (!key.ends_with(kHasFilesMark)) return;
        const auto record = placement::decode_release_record(version.body.view());
        if (!record) return;
        const auto keys = job::piece_keys(record->spec);
        out.insert(out.end(), keys.begin(), keys.end());
    });
    return out;
}

}  // namespace shoal::agent
