#include "placement/rules/released_secret.h"

#include "placement/rules/member_progress.h"
#include "placement/rules/release_record.h"

#include <algorithm>

namespace shoal::placement {
namespace {

bool gets_earlier_secret(const View& view, const SecretRecord& record, const job::Spec* version) {
    if (record.earlier.empty()) return false;
    const ReleaseResult result = view.notes.joined(record.release).outcome.result;
    if (result == ReleaseResult::Succeeded) return false;
    const ProjectRelease* release = view.project_release(record.release);
    if (release == nullptr || result == ReleaseResult::Superseded) return true;
    if (result == ReleaseResult::Failed && release->rollback) return true;
    if (secret_trial(view, record.release) == SecretTrial::Abandoned) return true;
    if (version == nullptr || version->release.id == release->info.id) return false;
    const job::ReleaseInfo& own = version->release;
    const auto member = std::ranges::find(release->members, version->name, &ReleaseMember::job);
    return member != release->members.end() && member->gen != 0 &&
           (own.restores != 0 ? own.restores : own.number) < record.number;
}

}  // namespace

SecretTrial secret_trial(const View& view, const std::string& release) {
    const ProjectRelease* record = view.project_release(release);
    if (record == nullptr || !record->info.changes_secrets) return SecretTrial::None;
    const ReleaseResult result = view.notes.joined(release).outcome.result;
    if (result == ReleaseResult::Succeeded) return SecretTrial::None;
    if (result == ReleaseResult::Failed) return SecretTrial::Failed;
    const auto is_replaced = [&](const ReleaseMember& member) {
        return member_progress(view, release, member).state == MemberState::Replaced;
    };
    return result != ReleaseResult::None || std::ranges::any_of(record->members, is_replaced)
               ? SecretTrial::Abandoned
               : SecretTrial::Open;
}

bool tries_secret(const View& view, const std::string& name) {
    const job::Spec* marked = view.marked(name);
    if (marked == nullptr || marked->marks->role != job::MemberRole::Changed ||
        job::is_batch(*marked))
        return false;
    const auto release = release_name(*marked);
    return secret_trial(view, release) == SecretTrial::Open &&
           std::ranges::any_of(marked->container.secrets, [&](const job::SecretMount& mount) {
               return std::ranges::count(view.project_release(release)->secrets, mount.source) != 0;
           });
}

bool undoes_restarts(const View& view, const std::string& release) {
    const auto allows_it = [&](const ReleaseMember& member) {
        const job::Spec* marked = view.marked(member.job);
        if (marked == nullptr || member.gen == 0) return true;
        // A trial that continues this one decides about its jobs.
        if (const auto other = release_name(*marked); other != release)
            return secret_trial(view, other) != SecretTrial::Open;
        const auto previous = job::previous_version(*marked);
        return previous && release_settings(*previous) == release_settings(*marked);
    };
    return secret_trial(view, release) == SecretTrial::Abandoned &&
           std::ranges::all_of(view.project_release(release)->members, allows_it);
}

std::optional<SecretRecord> earlier_secret(const SecretRecord& record) {
    auto out = decode_secret(record.earlier.view());
    if (!out || !is_well_formed(*out) || out->project != record.project) return std::nullopt;
    return std::move(*out);
}

SecretRecord secret_for(const View& view, SecretRecord record, const job::Spec* version) {
    if (gets_earlier_secret(view, record, version))
        record = earlier_secret(record).value_or(record);
    record.release.clear();
    record.earlier = {};
    return record;
}

const job::Spec* serving_version(const View& view, const std::string& name) {
    const job::Spec* fallback = view.release(name).fallback.get();
    if (fallback == nullptr) return view.spec(name);
    for (const auto& [slot, claims] : view.claims_of_job(name)) {
        for (const auto& [owner, claim] : claims) {
            const bool serves = claim.state == ClaimState::Healthy && view.is_present(owner.first);
            if (serves && is_of(claim, *fallback)) return fallback;
        }
    }
    return view.spec(name);
}

SecretRecord secret_in_use(const View& view, const std::string& name, const SecretRecord& record) {
    for (const auto& user : view.secrets.users(name)) {
        const job::Spec* version = serving_version(view, user);
        if (gets_earlier_secret(view, record, version)) return secret_for(view, record, version);
    }
    return secret_for(view, record, nullptr);
}

}  // namespace shoal::placement
