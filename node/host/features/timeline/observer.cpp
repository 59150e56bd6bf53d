#include "node/host/features/timeline/observer.h"

#include "node/agent/facts.h"
#include "node/job/names.h"
#include "node/platform/sys/clock.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>

namespace shoal::host::timeline {
namespace {

constexpr std::size_t kRecorders = 5;
constexpr std::size_t kRecentIdsMax = 4096;

// All jobs of a release give the same event. `job` is any of them.
api::TimelineEvent release_event(const std::string& job, const job::ReleaseInfo& release,
                                 const std::string& code, const std::string& predicate) {
    const std::string project{job::project_of(job)};
    const std::string& subject = project.empty() ? job : project;
    return {.id = fmt::format("{}/{}/{}/{}", code, subject, release.number, release.at.ms),
            .code = code,
            .subject = subject,
            .text = fmt::format("release {} of {} {}", release.number, subject, predicate),
            .job = project.empty() ? job : "",
            .project = project};
}

api::TimelineEvent failure_event(const std::string& job, const job::ReleaseInfo& release,
                                 const placement::ReleaseVerdict& verdict, bool is_rolled_back) {
    auto event =
        release_event(job, release, "release-failed",
                      "has failed at " + job + (is_rolled_back ? ", and is rolled back" : ""));
    event.cause = to_string(verdict.why_code.cause);
    return event;
}

std::optional<api::TimelineEvent> project_outcome(const placement::View& view,
                                                  const std::string& name) {
    const auto* release = view.project_release(name);
    if (release == nullptr || release->members.empty()) return std::nullopt;
    const auto& outcome = view.notes.joined(name).outcome;
    const std::string& job = outcome.job.empty() ? release->members.front().job : outcome.job;
    if (outcome.result == placement::ReleaseResult::Failed) {
        return failure_event(job, release->info, outcome.failure, release->rollback);
    }
    const auto is_service = [&](const auto& member) {
        const job::Spec* spec = view.spec(member.job);
        return spec == nullptr || !is_task(*spec);
    };
    if (outcome.result != placement::ReleaseResult::Succeeded ||
        std::ranges::none_of(release->members, is_service))
        return std::nullopt;
    return release_event(job, release->info, "release-succeeded", "has succeeded");
}

// The outcome of a job that was released by itself.
std::optional<api::TimelineEvent> job_outcome(const placement::View& view,
                                              const std::string& name) {
    const job::Spec* wish = view.wish(name);
    const auto& verdicts = view.notes.joined(name).verdicts;
    if (wish == nullptr || verdicts.empty() || view.marked(name) != nullptr) return std::nullopt;
    const auto& verdict = verdicts.front();
    // A later release that keeps the template, such as a scaling, gets no verdict.
    if (verdict.generation != wish->template_gen) return std::nullopt;
    const bool is_rolled_back = view.release(name).phase == placement::ReleasePhase::RolledBack;
    auto event = verdict.proven
                     ? release_event(name, wish->release, "release-succeeded", "has succeeded")
                     : failure_event(name, wish->release, verdict, is_rolled_back);
    event.id = fmt::format("{}/{}/{}/{}", event.code, name, verdict.generation, verdict.hash);
    return event;
}

api::TimelineEvent absence_event(const placement::View& view,
                                 const membership::MemberChanged& change) {
    if (change.announced) return {.code = "node-stopped", .text = "has stopped, as it announced"};
    if (change.after == Standing::Unreachable) {
        return {.code = "node-unreachable",
                .text = "is unreachable from " + view.name_of(view.self)};
    }
    return {.code = "node-failed",
            .text = fmt::format("has failed, and its status is {}", to_string(change.after))};
}

}  // namespace

bool is_recorder(const placement::View& view) {
    std::size_t earlier = 0;
    for (const auto& [node, peer] : view.peers) {
        if (view.self < node) break;
        if (present(peer.standing) && ++earlier == kRecorders) return false;
    }
    return true;
}

Observer::Observer(const placement::View& view, Record record) : view_(view), replicas_(view) {
    record_ = [](const Observation& /*known*/) {};
    for (const auto& [volume, records] : view.volumes) {
        if (const auto holder = view.holder(volume)) see_volume(*holder, volume);
        see_move({}, volume);
    }
    for (const auto& [name, known] : view.jobs) {
        see_note({}, name);
    }
    for (const auto& [name, known] : view.releases) {
        see_note({}, name);
    }
    record_ = std::move(record);
}

void Observer::see(const Moment& moment, const membership::MemberChanged& change) {
    if (change.node == view_.self || !change.before) return;
    const bool is_present = present(change.after);
    api::TimelineEvent event;
    if (is_present || change.after == Standing::Left) {
        if (failed_.erase(change.node) == 0 || !is_present) return;
        event = {.code = "node-returned",
                 .text = "is reachable again from " + view_.name_of(view_.self)};
    } else {
        if (!present(*change.before)) return;
        failed_.insert(change.node);
        // The witnesses have recorded a death that this node hears of after its own start.
        if (!moment.is_settled && change.after == Standing::Dead) return;
        event = absence_event(view_, change);
    }
    event.time = show_time(moment.now);
    event.id = presence_id(to_hex(change.node), change.boot, is_present);
    event.subject = event.node = view_.name_of(change.node);
    event.text = event.node + " " + event.text;
    if (is_recorder(view_)) record_({Series::Nodes, std::move(event)});
}

void Observer::see(const Moment& moment, const store::FactChanged& change) {
    const std::string& key = change.key;
    if (key.starts_with(agent::kClaimPrefix)) {
        for (const auto& observation : replicas_.see(moment, change)) {
            record_once(change.origin, observation);
        }
    } else if (key.starts_with(placement::kAddressPrefix)) {
        see_address(change.origin, key.substr(placement::kAddressPrefix.size()));
    } else if (key.starts_with(placement::kNotePrefix)) {
        see_note(moment, key.substr(placement::kNotePrefix.size()));
    } else if (const auto volume = placement::parse_volume_key(key)) {
        see_volume(change.origin, *volume);
        see_move(moment, *volume);
    }
}

void Observer::see(const store::EntryChanged& change) {
    const store::Version& version = change.winner;
    if (!job::is_key(change.key) || version.tombstone) return;
    const auto spec = job::decode(version.body.view());
    if (!spec || spec->release.at != version.wall || is_task(*spec)) return;
    const auto node = view_.name_of(version.author);
    auto event = release_event(spec->name, spec->release, "release-started",
                               "was submitted through " + node);
    event.time = show_time(version.wall);
    event.node = node;
    record_once(version.author, {Series::Releases, std::move(event)});
}

void Observer::see_address(const NodeId& node, const std::string& address) {
    const auto found = view_.addresses.find(address);
    if (found == view_.addresses.end() || !found->second.nodes.contains(node)) return;
    const placement::AddressState& state = found->second.nodes.at(node);
    if (!state.holds) return;
    const auto name = view_.name_of(node);
    record_once(node, {Series::Nodes,
                       {.time = show_time(state.since),
                        .id = fmt::format("address/{}/{}", address, state.since.ms),
                        .code = "address-moved",
                        .subject = address,
                        .text = name + " has taken the address " + address,
                        .node = name}});
}

void Observer::see_volume(const NodeId& node, const placement::VolumeId& volume) {
    const auto found = view_.volumes.find(volume);
    if (found == view_.volumes.end() || !found->second.contains(node)) return;
    const placement::VolumeRecord& record = found->second.at(node);
    // A later move to another node keeps `since` and the ancestors.
    if (takeovers_[volume] >= record.since) return;
    const bool was_known = std::exchange(takeovers_[volume], record.since).ms != 0;
    const auto name = view_.name_of(node);
    const auto subject = to_string(volume);
    if (record.ancestors.empty()) {
        // A node that was away cannot tell this from the move of a volume that was created again.
        if (!was_known || !record.promoted || node != view_.self) return;
        return record_once(
            node, {Series::Takeovers,
                   {.time = show_time(record.since),
                    .id = fmt::format("replacement/{}/{}", subject, record.since.ms),
                    .code = "volume-replaced",
                    .subject = subject,
                    .text = fmt::format("a kept copy or a backup on {} has replaced the data of {}",
                                        name, subject),
                    .node = name,
                    .volume = volume.name}});
    }
    const placement::Ancestor& replaced = record.ancestors.back();
    const auto seconds = (record.since.ms - replaced.copied.ms + 999) / 1000;
    record_once(node, {Series::Takeovers,
                       {.time = show_time(record.since),
                        .id = fmt::format("takeover/{}/{}", subject, record.since.ms),
                        .code = "volume-taken-over",
                        .subject = subject,
                        .text = fmt::format(
                            "the standby on {} has taken over {}{}; it lacks the writes after {}, "
                            "{}s earlier",
                            name, subject, replaced.automatic ? "" : " on request",
                            show_time(replaced.copied), seconds),
                        .node = name,
                        .volume = volume.name,
                        .lost_from = show_time(replaced.copied)}});
}

// A move changes the holder and keeps `since`.
void Observer::see_move(const Moment& moment, const placement::VolumeId& volume) {
    const auto holder = view_.holder(volume);
    if (!holder) {
        holders_.erase(volume);
        return;
    }
    const placement::VolumeRecord& record = view_.volumes.at(volume).at(*holder);
    const auto [from, since] = std::exchange(holders_[volume], {*holder, record.since});
    if (from == *holder || since != record.since || !record.promoted || !moment.is_settled) return;
    const auto subject = to_string(volume);
    record_once(*holder, {Series::Takeovers,
                          {.time = show_time(moment.now),
                           .id = fmt::format("move/{}/{}/{}", subject, since.ms, record.version),
                           .code = "volume-moved",
                           .subject = subject,
                           .text = fmt::format("{} was moved from {} to {}", subject,
                                               view_.name_of(from), view_.name_of(*holder)),
                           .node = view_.name_of(*holder),
                           .volume = volume.name}});
}

void Observer::see_note(const Moment& moment, const std::string& name) {
    if (!view_.notes.contains(name)) {
        outcomes_.erase(name);
        return;
    }
    auto event = name.starts_with(placement::kReleasePrefix) ? project_outcome(view_, name)
                                                             : job_outcome(view_, name);
    if (!event || std::exchange(outcomes_[name], event->id) == event->id) return;
    if (!moment.is_settled) return;
    event->time = show_time(moment.now);
    record_once({}, {Series::Releases, std::move(*event)});
}

void Observer::record_once(const NodeId& origin, const Observation& observation) {
    if (observation.event.time.empty() || (origin != view_.self && !is_recorder(view_))) return;
    // An event that is then recorded again costs only space, because reading merges it.
    if (recent_ids_.size() >= kRecentIdsMax) recent_ids_.clear();
    if (recent_ids_.insert(observation.event.id).second) record_(observation);
}

}  // namespace shoal::host::timeline
