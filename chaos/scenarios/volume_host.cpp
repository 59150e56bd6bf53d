#include "chaos/scenarios/volume_host.h"

#include "placement/rules/copy_rules.h"
#include "placement/rules/volume_identity.h"

#include <algorithm>

namespace shoal::chaos {

using placement::CopyTaskKind;

VolumeHosts::VolumeHosts(Cluster& cluster, Oracles& oracles, VolumeOracle& contents, Random random)
    : cluster_(cluster), oracles_(oracles), contents_(contents), random_(random) {
    for (const auto& m : cluster_.machines()) {
        m->are_volumes_ready = [this, host = m->host](const auto& volumes) {
            return examine(host, volumes);
        };
    }
    keep_writing();
}

bool VolumeHosts::examine(Host host, const std::vector<job::VolumeId>& volumes, bool accepted) {
    Machine& m = cluster_.machine(host);
    if (!m.runs() || m.paused) return false;
    const HostFiles& files = contents_.files(host);
    const auto& placement = m.agent->placement();
    bool is_ready = true;
    for (const job::VolumeId& id : volumes) {
        const auto* record = placement.volumes().find(id);
        if (record == nullptr || !record->used) continue;
        agent::VolumeExamined seen{.volume = id, .version = record->version, .accepted = accepted};
        if (files.volumes.contains(id))
            seen.directory = {files.fingerprint, !files.volumes.at(id).empty()};
        if (seen.directory == record->directory) m.volume_records[id] = *record;
        cluster_.feed(host, seen);
        record = placement.volumes().find(id);
        if (record != nullptr && placement::delays_start(placement.view(), id, *record))
            is_ready = false;
    }
    return is_ready;
}

void VolumeHosts::keep_writing() {
    for (const auto& m : cluster_.machines()) {
        for (const auto& [id, container] : m->containers) {
            contents_.write(*m, container);
        }
        if (random_.below(4) == 0) examine(m->host, {m->volumes.begin(), m->volumes.end()});
    }
    cluster_.at(cluster_.now() + std::chrono::milliseconds{700}, [this] { keep_writing(); });
}

void VolumeHosts::container_runs(Instant /*now*/, const Machine& m,
                                 const placement::ContainerId& id) {
    contents_.write(m, m.containers.at(id));
}

void VolumeHosts::request(Host host, agent::CopyRequest request) {
    if (!cluster_.machine(host).runs()) return;
    request.request = ++requests_;
    unanswered_[request.request] = {host, cluster_.machine(host).instance};
    cluster_.feed(host, std::move(request));
}

bool VolumeHosts::has_unanswered_request() const {
    return std::any_of(unanswered_.begin(), unanswered_.end(), [&](const auto& item) {
        return cluster_.machine(item.second.first).instance == item.second.second;
    });
}

void VolumeHosts::register_copies(Host host) {
    auto& copies = contents_.files(host).copies;
    std::erase_if(copies, [](const auto& item) {
        return item.second.directories.empty() && item.second.staged.empty();
    });
    for (const auto& [id, copy] : copies) {
        agent::CopyRequest found{.action = placement::CopyAction::Register, .copy = id};
        Directories all = copy.directories;
        all.insert(copy.staged.begin(), copy.staged.end());
        for (const auto& [volume, writes] : all) {
            found.volumes.push_back(volume);
        }
        cluster_.at(cluster_.now(), [this, host, found] { request(host, found); });
    }
}

void VolumeHosts::stepped(Instant /*now*/, const Machine& m, const agent::Input& input,
                          const agent::Effects& effects) {
    if (std::holds_alternative<agent::Start>(input)) register_copies(m.host);
    for (const auto& effect : effects) {
        observe(m, effect);
    }
}

void VolumeHosts::observe(const Machine& m, const agent::Effect& effect) {
    if (const auto* order = std::get_if<agent::CopyTask>(&effect)) begin(m, *order);
    if (const auto* removal = std::get_if<agent::DeleteVolume>(&effect)) {
        const auto gone = contents_.files(m.host).volumes.extract(removal->volume);
        if (gone) contents_.check_survives(m, {{gone.key(), gone.mapped()}});
    }
    // A program writes once more when it gets its stop signal.
    const auto* stop = std::get_if<agent::StopContainer>(&effect);
    if (stop != nullptr && m.containers.contains(stop->id))
        contents_.write(m, m.containers.at(stop->id));
    const auto* response = std::get_if<agent::CopyResponse>(&effect);
    if (response != nullptr && response->request != 0 &&
        unanswered_.erase(response->request) == 0) {
        oracles_.fail("D9", m.facts.name + " answers a request twice");
    }
    const auto* persist = std::get_if<agent::Persist>(&effect);
    if (persist != nullptr && !persist->batch.empty() &&
        placement::is_copy_fact(persist->batch.front().key)) {
        notify({m.host});
    }
}

void VolumeHosts::notify(const Event& event) const {
    if (conditions_.on_event) conditions_.on_event(event);
}

void VolumeHosts::begin(const Machine& m, const agent::CopyTask& order) {
    auto& task = tasks_[order.copy];
    const bool is_busy = task && task->instance == m.instance;
    if (order.kind == CopyTaskKind::Abort) {
        if (is_busy) task->aborted = true;
        return;
    }
    if (is_busy) oracles_.fail("D1", m.facts.name + " runs two tasks on one copy");
    task = std::make_shared<Task>(Task{m.host, m.instance, order});
    notify({m.host, order.kind});
    schedule(task);
}

void VolumeHosts::schedule(const std::shared_ptr<Task>& task) {
    const bool transfers = task->round && !task->arrived;
    const std::chrono::milliseconds delay{5 +
                                          random_.below(transfers ? conditions_.transfer_ms : 20)};
    cluster_.at(cluster_.now() + delay, [this, task] {
        Machine& m = cluster_.machine(task->host);
        if (m.instance != task->instance) return;
        const Outcome outcome = advance(m, *task);
        if (!outcome) return schedule(task);
        tasks_.erase(task->order.copy);
        cluster_.feed(m.host, agent::CopyTaskDone{task->order.copy, *outcome});
    });
}

VolumeHosts::Outcome VolumeHosts::advance(Machine& m, Task& task) {
    if (task.aborted) return "aborted";
    if (random_.below(100) < conditions_.failure_percent) return "input/output error";
    const CopyTaskKind kind = task.order.kind;
    if (kind == CopyTaskKind::Fetch) return fetch(m, task);
    if (kind == CopyTaskKind::Verify) return verify(m, task);
    if (kind == CopyTaskKind::CheckGateway)
        return conditions_.without_gateway == m.host ? "no answer" : "";
    if (kind != CopyTaskKind::Delete) return rename_next(m, task);
    const auto gone = contents_.files(m.host).copies.extract(task.order.copy);
    if (gone && gone.mapped().complete) contents_.check_survives(m, gone.mapped().directories);
    return "";
}

VolumeHosts::Outcome VolumeHosts::read_round(const Machine& m, Task& task) {
    const auto& machines = cluster_.machines();
    const auto found = std::find_if(machines.begin(), machines.end(), [&](const auto& one) {
        return one->id == task.order.holder && one->runs() && !one->paused;
    });
    if (found == machines.end() || conditions_.rounds_fail ||
        cluster_.network().call(m.host, (*found)->host) != Call::Passes) {
        return "the holder does not answer";
    }
    const auto& holder = *found;
    const auto plan = placement::plan_round(holder->agent->placement().view(), m.id,
                                            task.order.history, task.order.round);
    if (!plan) return plan.error().detail;
    examine(holder->host, plan->volumes);
    const auto& source = holder->agent->placement();
    auto obstacle = placement::round_obstacle(source.view(), source.volumes(), task.order.history);
    if (!obstacle.empty()) return obstacle;
    const Directories& volumes = contents_.files(holder->host).volumes;
    task.round.emplace();
    for (const job::VolumeId& id : plan->volumes) {
        if (!volumes.contains(id)) return "the holder lacks a directory";
        const bool is_excluded = std::count(plan->excluded.begin(), plan->excluded.end(), id) != 0;
        task.round->emplace(id, is_excluded ? Writes{} : volumes.at(id));
    }
    return std::nullopt;
}

// Returns false if nothing is staged.
bool VolumeHosts::apply_next(const Machine& m, const Task& task) {
    CopyFiles& copy = contents_.files(m.host).copies[task.order.copy];
    if (copy.staged.empty()) return false;
    if (copy.linked) oracles_.fail("D2", m.facts.name + " overwrites a host directory");
    auto next = copy.staged.extract(copy.staged.begin());
    std::swap(copy.directories[next.key()], next.mapped());
    if (copy.complete) contents_.check_survives(m, {{next.key(), next.mapped()}});
    copy.complete = copy.complete || copy.staged.empty();
    notify({m.host, task.order.kind, true});
    return true;
}

VolumeHosts::Outcome VolumeHosts::fetch(const Machine& m, Task& task) {
    if (!task.round) return read_round(m, task);
    if (apply_next(m, task)) return std::nullopt;
    if (std::exchange(task.arrived, true)) return "";
    contents_.files(m.host).copies[task.order.copy].staged = *task.round;
    return std::nullopt;
}

VolumeHosts::Outcome VolumeHosts::verify(const Machine& m, const Task& task) {
    if (apply_next(m, task)) return std::nullopt;
    const CopyFiles& copy = contents_.files(m.host).copies[task.order.copy];
    const auto& volumes = task.order.volumes;
    const bool has_all = std::all_of(volumes.begin(), volumes.end(), [&](const job::VolumeId& id) {
        return copy.directories.contains(id);
    });
    return copy.complete && has_all ? "" : "the copy is incomplete";
}

VolumeHosts::Outcome VolumeHosts::rename_next(Machine& m, const Task& task) {
    HostFiles& files = contents_.files(m.host);
    const bool installs = task.order.kind == CopyTaskKind::Install;
    if (installs && !files.copies.contains(task.order.copy)) return "";
    CopyFiles& copy = files.copies[task.order.copy];
    if (installs && (!copy.complete || !copy.staged.empty())) {
        oracles_.fail("D1", m.facts.name + " installs a copy in the middle of a round");
    }
    copy.complete = true;
    Directories& from = installs ? copy.directories : files.volumes;
    Directories& to = installs ? files.volumes : copy.directories;
    const auto& volumes = task.order.volumes;
    const auto id = std::find_if(volumes.begin(), volumes.end(),
                                 [&](const job::VolumeId& one) { return from.contains(one); });
    if (id == volumes.end()) {
        if (installs) files.copies.erase(task.order.copy);
        return "";
    }
    if (to.contains(*id)) return "the directory exists";
    const auto mounts = [&](const auto& item) {
        return std::count(item.second.volumes.begin(), item.second.volumes.end(), *id) != 0;
    };
    if (std::any_of(m.containers.begin(), m.containers.end(), mounts)) {
        oracles_.fail("D1", m.facts.name + " renames " + to_string(*id) + " while it is mounted");
    }
    to.insert(from.extract(*id));
    m.volume_records.erase(*id);
    if (m.volumes.erase(*id) == 0) m.volumes.insert(*id);
    const auto* record = m.agent->placement().volumes().find(*id);
    copy.linked = copy.linked || (record != nullptr && !record->path.empty());
    notify({m.host, task.order.kind, true});
    return std::nullopt;
}

}  // namespace shoal::chaos
