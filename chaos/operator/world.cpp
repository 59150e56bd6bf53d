#include "chaos/operator/world.h"

#include <algorithm>

namespace shoal::chaos::ops {
namespace {

constexpr std::string_view kHookSuffix = "/pre-1";

}  // namespace

job::VolumeId volume_of(const Service& service) {
    return {service.project() + "_" + service.volume, 0};
}

std::string hook_of(const std::string& service) {
    return service + std::string{kHookSuffix};
}

bool is_hook(const std::string& job) {
    return job.ends_with(kHookSuffix);
}

std::int64_t cpus_of(const Container& container) {
    return container.need.cpu_milli / 1000;
}

World::World(const Sequence& sequence, Cluster& cluster, VolumeOracle& contents)
    : sequence_(sequence), cluster_(cluster), contents_(contents) {}

std::vector<Host> World::members() const {
    std::vector<Host> out;
    for (const auto& m : cluster_.machines()) {
        if (!m->left && !m->lost) out.push_back(m->host);
    }
    return out;
}

std::vector<Side> World::sides() const {
    std::vector<Side> out;
    for (const Host host : members()) {
        if (!machine(host).runs()) continue;
        const auto side = std::ranges::find_if(
            out, [&](const Side& one) { return cluster_.network().reaches(one.front(), host); });
        (side == out.end() ? out.emplace_back() : *side).push_back(host);
    }
    return out;
}

std::optional<Duration> World::linked_for(Host one, Host other) const {
    if (!machine(one).runs() || !machine(other).runs() || !cluster_.network().reaches(one, other))
        return std::nullopt;
    Instant since = std::max(machine(one).steady_since, machine(other).steady_since);
    for (const Outage& outage : outages_) {
        if (outage.cause != Verb::Cut || (outage.host != one && outage.host != other)) continue;
        if (outage.ended != kNever) since = std::max(since, outage.ended);
    }
    return now() - since;
}

bool World::is_whole(Duration duration) const {
    const auto all = members();
    return std::ranges::all_of(all,
                               [&](Host host) { return linked_for(all[0], host) >= duration; });
}

std::optional<Verb> World::departure(Host host) const {
    const auto found = departures_.find(host);
    if (found == departures_.end() || found->second.second != machine(host).instance)
        return std::nullopt;
    return found->second.first;
}

const Outage* World::absence(Host host) const {
    const auto found = std::ranges::find_if(outages_, [&](const Outage& outage) {
        return outage.host == host && outage.cause != Verb::Cut && outage.ended == kNever;
    });
    return found == outages_.end() ? nullptr : &*found;
}

bool World::was_cut_since(Instant since) const {
    return std::ranges::any_of(outages_, [&](const Outage& outage) {
        return outage.cause == Verb::Cut && outage.ended >= since;
    });
}

std::vector<Replica> World::replicas(const std::string& job) const {
    std::vector<Replica> out;
    for (const auto& m : cluster_.machines()) {
        for (const auto& [id, container] : m->containers) {
            if (id.slot.job == job) out.push_back({m->host, id.slot, &container});
        }
    }
    return out;
}

std::optional<Host> World::holder(const job::VolumeId& volume) const {
    std::optional<Host> out;
    std::uint32_t latest = 0;
    for (const auto& m : cluster_.machines()) {
        const Directories& directories = files(m->host).volumes;
        const auto found = directories.find(volume);
        if (found == directories.end() || found->second.empty()) continue;
        // A node that has left keeps its directory, from which the new holder may not differ yet.
        if (found->second.back() < latest + (m->left || m->lost ? 1 : 0)) continue;
        latest = found->second.back();
        out = m->host;
    }
    const auto install = installs_.find(volume);
    return install != installs_.end() && install->second.second >= latest ? install->second.first
                                                                          : out;
}

std::vector<Round> World::standbys(const job::VolumeId& volume) const {
    std::vector<Round> out;
    const auto found = rounds_.find(volume);
    if (found == rounds_.end()) return out;
    const auto source = holder(volume);
    for (const auto& [copy, round] : found->second) {
        const Machine& m = machine(round.host);
        if (round.source == source && !m.left && !m.lost && files(m.host).copies.contains(copy))
            out.push_back(round);
    }
    return out;
}

const Move* World::last_move(const job::VolumeId& volume) const {
    const auto found = moves_.find(volume);
    return found == moves_.end() ? nullptr : &found->second;
}

const Move* World::active_move(const job::VolumeId& volume) const {
    const Move* move = last_move(volume);
    return move != nullptr && move->ended == kNever ? move : nullptr;
}

void World::begin_outage(Verb cause, Host host) {
    outages_.push_back({cause, host, now(), departure(host).has_value()});
}

void World::end_absence(Host host) {
    for (Outage& outage : outages_) {
        if (outage.host == host && outage.cause != Verb::Cut)
            outage.ended = std::min(outage.ended, now());
    }
}

void World::begin_departure(Verb kind, Host host) {
    departures_[host] = {kind, machine(host).instance};
}

void World::heal() {
    for (Outage& outage : outages_) {
        if (outage.cause == Verb::Cut) outage.ended = std::min(outage.ended, now());
    }
    crashing_.clear();
    rounds_fail_ = false;
}

void World::stepped(Instant /*now*/, const Machine& m, const agent::Input& input,
                    const agent::Effects& effects) {
    if (const auto* done = std::get_if<agent::CopyTaskDone>(&input)) note_result(*done);
    const auto* reported = std::get_if<agent::RuntimeReported>(&input);
    if (reported != nullptr && reported->report.state == placement::ContainerState::Exited)
        note_exit(m, reported->report.id.slot.job);
    for (const auto& effect : effects) {
        if (const auto* task = std::get_if<agent::CopyTask>(&effect)) note_task(m, *task);
        const auto* stop = std::get_if<agent::StopContainer>(&effect);
        if (stop != nullptr && m.containers.contains(stop->id)) note_change(stop->id.slot.job);
        const auto* fact = std::get_if<agent::FactChanged>(&effect);
        if (fact == nullptr || fact->origin != m.id || !fact->value) continue;
        const auto group = placement::decode_group(fact->value->view());
        if (group && fact->key == placement::group_key(group->history)) note_group(m, *group);
    }
}

void World::container_runs(Instant /*now*/, const Machine& /*m*/,
                           const placement::ContainerId& id) {
    note_change(id.slot.job);
}

void World::note_change(const std::string& job) {
    const Service* service = sequence_.find(job);
    if (service != nullptr && !service->is_batch() && !crashes(job)) last_change_ = now();
}

// A runtime creates the directory of a volume also for a program that exits at once.
void World::note_exit(const Machine& m, const std::string& job) {
    const Service* service = sequence_.find(job);
    if (service != nullptr && !service->volume.empty())
        contents_.files(m.host).volumes.try_emplace(volume_of(*service));
}

void World::note_task(const Machine& m, const agent::CopyTask& task) {
    if (task.kind == placement::CopyTaskKind::Abort) return;
    fetches_.erase(task.copy);
    if (task.volumes.empty()) return;
    // Each service has at most one volume, so a group has exactly one.
    const job::VolumeId& volume = task.volumes.front();
    if (task.kind == placement::CopyTaskKind::Install) {
        rounds_.erase(volume);
        installs_[volume] = {m.host, contents_.last_write()};
    }
    const auto source = host_of(task.holder);
    if (task.kind == placement::CopyTaskKind::Fetch && source)
        fetches_[task.copy] = {volume, {m.host, *source, now(), m.instance}};
}

void World::note_result(const agent::CopyTaskDone& done) {
    const auto fetch = fetches_.extract(done.copy);
    if (fetch && done.error.empty())
        rounds_[fetch.mapped().first][done.copy] = fetch.mapped().second;
}

void World::note_group(const Machine& m, const placement::GroupRecord& group) {
    const job::VolumeId& volume = group.volumes.front().id;
    const auto to = host_of(group.move.to);
    const Move* known = active_move(volume);
    if (group.move.active && to) {
        const bool continues = known != nullptr && known->from == m.host && known->to == *to;
        moves_[volume] = {m.host, *to, group.phase, continues ? known->began : now()};
    } else if (known != nullptr &&
               (m.host == known->from || (m.host == known->to && group.move.to == m.id))) {
        // A former holder that boots publishes its old record, which says nothing about this move.
        moves_[volume].ended = now();
    }
}

std::optional<Host> World::host_of(const NodeId& node) const {
    for (const auto& m : cluster_.machines()) {
        if (m->id == node) return m->host;
    }
    return std::nullopt;
}

}  // namespace shoal::chaos::ops
