#include "chaos/scenarios/volume_run.h"

#include "chaos/narrator.h"
#include "chaos/nemesis.h"
#include "placement/model/copy_index.h"

#include <algorithm>

namespace shoal::chaos {

using placement::CopyAction;
using placement::CopyState;
using std::chrono::seconds;

namespace {

// Only a move or a takeover sets other directories aside. Beside a volume that was found or created
// after the loss of a disk, they stay in place as stale volumes.
bool is_left_stale(const placement::View& view, const job::VolumeId& volume) {
    const auto holder = view.holder(volume);
    return holder && *holder != view.self && !view.volumes.at(volume).at(*holder).promoted;
}

}  // namespace

VolumeRun::VolumeRun(Host nodes, const ScenarioOptions& options)
    : ScenarioRun{nodes, options},
      contents_{cluster(), oracles()},
      hosts_{cluster(), oracles(), contents_, random().fork()},
      narrates_{options.narrate} {
    watch(hosts_);
}

void VolumeRun::deploy() {
    start(seconds{5});
    // The volumes begin on one node, where they may be host directories.
    const Host first = any_host();
    if (random().below(3) == 0) {
        contents_.files(first).volumes[kExtraVolume] = {};
        cluster().feed(first, agent::SetVolume{kExtraVolume, "/srv/extra"});
    }
    cluster().run_for(seconds{1});
    submit_jobs(first);
    expect("D9", "the first job does not start", [&] { return !replicas("db").empty(); });
    submit_jobs(first);
}

void VolumeRun::submit_jobs(Host host) {
    const auto submit = [&](const char* name, const std::vector<job::VolumeId>& volumes) {
        job::Spec spec{.name = name, .replicas = 1};
        spec.container.image = "web";
        spec.container.need = {100, 64ULL << 20U};
        spec.standby = jobs_.standby;
        if (spec.standby.copies != 0) spec.on_volume_loss = jobs_.on_loss;
        if (spec.standby.copies == 0) spec.standby = {};
        for (const job::VolumeId& id : volumes) {
            spec.container.mounts.push_back({.source = id.name, .target = "/" + id.name});
            spec.container.mounts.back().shared = true;
        }
        workload().submit(host, std::move(spec));
    };
    std::vector volumes{kDataVolume, kLogVolume};
    if (jobs_.tied) volumes.push_back(kExtraVolume);
    submit("db", volumes);
    if (cluster().machine(holder(kExtraVolume)).volumes.contains(kExtraVolume))
        submit("worker", {kExtraVolume});
}

void VolumeRun::heal() {
    say(0, "all faults end");
    hosts_.conditions() = {};
    cluster().run_for(seconds{1});
    cluster().network().heal();
    for (const auto& m : cluster().machines()) {
        m->disk.set_full(false);
        cluster().resume(m->host);
    }
    cluster().boot_all();
}

void VolumeRun::expect_rest() {
    const std::uint32_t since = contents_.last_write();
    std::string reason;
    const auto rests = [&] {
        reason = unrest_of_records();
        for (const job::VolumeId& volume : {kDataVolume, kLogVolume, kExtraVolume}) {
            if (reason.empty()) reason = unrest(volume, since);
        }
        return reason.empty() || oracles().violation();
    };
    if (!cluster().run_until(rests, seconds{240}, seconds{1})) oracles().fail("D9", reason);
}

std::string VolumeRun::unrest(const job::VolumeId& volume, std::uint32_t since) {
    const auto is_fresh = [&](const Directories& directories) {
        const auto found = directories.find(volume);
        return found != directories.end() && !found->second.empty() && found->second.back() > since;
    };
    std::size_t holders = 0;
    std::size_t standbys = 0;
    const auto all = running();
    for (const Host host : all) {
        const HostFiles& files = contents_.files(host);
        const bool holds = files.volumes.contains(volume) && !is_left_stale(view_of(host), volume);
        if (holds && !is_fresh(files.volumes)) {
            return "nothing writes to " + to_string(volume) + " on " +
                   cluster().machine(host).facts.name;
        }
        holders += holds ? 1U : 0U;
        for (const auto& copy : placement::copy_index(view_of(host)).copies_of(volume)) {
            const auto found = files.copies.find(copy->id);
            const bool counts = copy->state == CopyState::Standby && copy->round != 0 &&
                                found != files.copies.end() && is_fresh(found->second.directories);
            standbys += static_cast<std::size_t>(counts);
        }
    }
    if (holders != 1) return std::to_string(holders) + " nodes have " + to_string(volume);
    const auto wanted = std::min<std::size_t>(jobs_.standby.copies, all.size() - 1);
    return standbys < wanted ? to_string(volume) + " lacks a standby" : "";
}

std::string VolumeRun::unrest_of_records() {
    const auto& view = view_of(running().front());
    const auto& index = placement::copy_index(view);
    for (const auto& [key, group] : index.groups()) {
        const bool is_changing =
            group.move.active || group.phase == placement::GroupPhase::Replaced;
        if (is_changing && view.is_present(key.second))
            return "a group is still moving or changing";
    }
    for (const auto& [key, copy] : index.copies()) {
        if (copy.state == CopyState::Kept || !view.is_present(key.second)) continue;
        if (copy.state != CopyState::Standby) return "a copy is still being renamed or deleted";
        if (!index.group(copy.history)) return "a standby follows no group";
    }
    if (replicas().size() != 2) return "the jobs do not have one replica each";
    return hosts_.has_unanswered_request() ? "a request has no response" : "";
}

void VolumeRun::say(Host host, const std::string& text) const {
    if (narrates_) narrate(cluster().now(), *cluster().machines()[host], "scenario: " + text);
}

void VolumeRun::move(const job::VolumeId& volume, std::optional<Host> to) {
    hosts_.request(holder(volume), {.action = CopyAction::Move,
                                    .volumes = {volume},
                                    .node = to ? cluster().machine(*to).id : NodeId{}});
}

void VolumeRun::use(Host host, placement::CopyId copy) {
    contents_.forbid_divergence(nullptr);
    hosts_.request(
        host, {.action = CopyAction::Use, .volumes = {kDataVolume}, .copy = copy, .force = true});
}

void VolumeRun::forget(Host asked, Host gone) {
    if (!cluster().machine(asked).runs()) return;
    const auto member =
        cluster().machine(asked).agent->membership().find(cluster().machine(gone).id);
    if (!member || present(member->standing)) return;
    say(gone, "is forgotten");
    contents_.forbid_divergence(nullptr);
    dig_grave(cluster(), asked, *member, ++graves_);
}

VolumeRun::DiskImage VolumeRun::take_image(Host host) {
    say(host, "an image of its disk is taken");
    cluster().machine(host).disk.keep_copy();
    return {contents_.files(host), cluster().machine(host).volumes};
}

void VolumeRun::restore_image(Host host, const DiskImage& image) {
    say(host, "its disk is rolled back");
    cluster().kill_host(host);
    if (!cluster().machine(host).disk.restore_copy()) return;
    oracles().disk_lost();
    contents_.forbid_divergence(nullptr);
    contents_.files(host) = image.files;
    cluster().machine(host).volumes = image.volumes;
    cluster().machine(host).volume_records.clear();
}

Host VolumeRun::holder(const job::VolumeId& volume) const {
    for (const auto& m : cluster().machines()) {
        if (!m->lost && m->volumes.contains(volume)) return m->host;
    }
    return 0;
}

std::vector<Host> VolumeRun::running() const {
    std::vector<Host> out;
    for (const auto& m : cluster().machines()) {
        if (m->runs()) out.push_back(m->host);
    }
    return out;
}

}  // namespace shoal::chaos
