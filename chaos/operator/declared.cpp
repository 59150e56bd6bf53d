#include "chaos/operator/declared.h"

#include <algorithm>
#include <ranges>

namespace shoal::chaos::ops {
namespace {

// A replica that has crashed proves itself for a minute
// (docs/reference/releases.md#how-an-update-runs).
constexpr Duration kProvedAfter = 90s;
// A release without progress fails then (docs/reference/releases.md#the-deadline).
constexpr Duration kReleaseDeadline = 10min;

}  // namespace

Version version_of(const Container& container) {
    return {container.image, cpus_of(container)};
}

std::uint32_t DeclaredJob::least_replicas() const {
    if (!may_be_undone || earlier.empty()) return wanted.replicas;
    return std::min(wanted.replicas, std::ranges::min(earlier, {}, &Setting::replicas).replicas);
}

std::uint32_t DeclaredJob::most_replicas() const {
    if (!may_be_undone || earlier.empty()) return wanted.replicas;
    return std::max(wanted.replicas, std::ranges::max(earlier, {}, &Setting::replicas).replicas);
}

std::int64_t DeclaredJob::most_cpus() const {
    std::int64_t out = wanted.version.cpus;
    for (const Setting& setting : earlier) {
        out = std::max(out, setting.version.cpus);
    }
    return out;
}

bool DeclaredJob::allows(const Version& version) const {
    return version == wanted.version || std::ranges::contains(earlier, version, &Setting::version);
}

// A service with a volume keeps a failed image, and a first version has nothing to return to
// (docs/reference/releases.md#roll-back-by-default).
bool DeclaredJob::may_be_bad() const {
    const auto is_bad = [](const Setting& setting) { return setting.version.image == kBadImage; };
    const bool has_bad = is_bad(wanted) || (may_be_undone && std::ranges::any_of(earlier, is_bad));
    return has_bad && (!file.volume.empty() || !has_worked);
}

Declared::Declared(const World& world)
    : world_(world), knowledge_(world), nodes_(world.sequence().nodes.size()) {
    for (const Service& service : world.sequence().services) {
        jobs_.push_back({.file = service});
    }
    // A dependency precedes its dependents, and inherits from them
    // (docs/reference/priorities.md#inheritance).
    for (const DeclaredJob& job : std::views::reverse(jobs_)) {
        if (job.file.after.empty()) continue;
        auto& priority = edit(job.file.project() + "/" + job.file.after).file.priority;
        priority = std::max(priority, job.file.priority);
    }
}

const DeclaredJob& Declared::job(const std::string& name) const {
    const std::string_view service{name.data(), is_hook(name) ? name.rfind('/') : name.size()};
    const auto found = std::ranges::find_if(
        jobs_, [&](const DeclaredJob& one) { return one.file.name == service; });
    SHOAL_CHECK(found != jobs_.end());
    return *found;
}

DeclaredJob& Declared::edit(const std::string& name) {
    return jobs_.at(static_cast<std::size_t>(&job(name) - jobs_.data()));
}

std::vector<DeclaredJob*> Declared::jobs_of(const std::string& project) {
    std::vector<DeclaredJob*> out;
    for (DeclaredJob& job : jobs_) {
        if (job.file.project() == project) out.push_back(&job);
    }
    return out;
}

bool Declared::is_broken(const DeclaredJob& job) const {
    return job.may_be_bad() || world_.crashes(job.file.name);
}

bool Declared::is_known(const DeclaredJob& job, Host host) const {
    return knowledge_.is_known(job.file.project(), host);
}

bool Declared::is_open(Host host) const {
    return mode(host) == placement::NodeMode::Open && !world_.departure(host) &&
           knowledge_.is_known("node " + world_.name(host), host);
}

bool Declared::may_be_drained(Host host) const {
    return mode(host) == placement::NodeMode::Drained || nodes_.at(host).was_drained;
}

bool Declared::may_move_all_volumes(Host host) const {
    return moves_all_volumes(host) || nodes_.at(host).has_moved_all_volumes;
}

bool Declared::is_resting(bool allows_migrations) const {
    const auto is_quiet = [&](const DeclaredJob& job) {
        const bool has_hook = !world_.replicas(hook_of(job.file.name)).empty();
        return !is_broken(job) && (has_hook ? allows_migrations && !job.file.volume.empty()
                                            : world_.now() >= job.changed + 30s);
    };
    const auto members = world_.members();
    return world_.is_whole(60s) && (allows_migrations || is_all_known(members)) &&
           !world_.rounds_fail() && world_.now() >= world_.last_change() + 20s &&
           std::ranges::all_of(jobs_, is_quiet) && std::ranges::none_of(members, [&](Host host) {
               return world_.departure(host).has_value();
           });
}

void Declared::set_replicas(DeclaredJob& job, std::uint32_t replicas) {
    for (auto index = replicas; index < job.most_replicas(); ++index) {
        job.removed[index] = world_.now();
    }
    job.wanted.replicas = replicas;
    job.changed = world_.now();
    job.whole_since = kNever;
}

// No rollback takes back a count that a command has set after the release.
void Declared::fix_replicas(DeclaredJob& job, std::uint32_t replicas) {
    set_replicas(job, replicas);
    for (Setting& setting : job.earlier) {
        setting.replicas = replicas;
    }
}

void Declared::change(DeclaredJob& job, const Setting& setting) {
    // A failing version is none to return to (docs/reference/releases.md#roll-back-by-default).
    if (job.has_crashed && !runs_as_wanted(job)) job.has_worked = false;
    job.earlier.push_back(job.wanted);
    job.wanted.version = setting.version;
    set_replicas(job, setting.replicas);
}

void Declared::release(const std::map<std::string, Setting>& settings, Host via,
                       bool says_everything) {
    const auto project = job(settings.begin()->first).file.project();
    // A job that this release leaves as it is keeps the deadline of its own open release.
    const auto stays_open = [&](const DeclaredJob* known) {
        const auto setting = settings.find(known->file.name);
        return !known->earlier.empty() &&
               (setting == settings.end() || setting->second == known->wanted);
    };
    const bool is_repeated =
        open_releases_.contains(project) && std::ranges::any_of(jobs_of(project), stays_open);
    for (const auto& [name, setting] : settings) {
        DeclaredJob& job = edit(name);
        if (setting == job.wanted && job.earlier.empty()) continue;
        change(job, setting);
        if (!is_repeated) open_releases_[project] = world_.now();
    }
    for (DeclaredJob* job : jobs_of(project)) {
        if (!is_repeated) job->may_be_undone = false;
    }
    if (open_releases_.contains(project)) follow_release(project);
    knowledge_.write(project, via, says_everything);
}

void Declared::remove(const std::string& project, Host via) {
    for (DeclaredJob* job : jobs_of(project)) {
        fix_replicas(*job, 0);
        job->has_worked = false;
        job->completed.clear();
    }
    knowledge_.write(project, via, true);
}

void Declared::scale(const std::string& job, std::uint32_t replicas, Host via) {
    DeclaredJob& scaled = edit(job);
    fix_replicas(scaled, replicas);
    if (replicas == 0) scaled.has_worked = false;
    knowledge_.write(scaled.file.project(), via, false);
}

void Declared::set_mode(Host host, placement::NodeMode mode, Host via, bool with_volumes) {
    DeclaredNode& node = nodes_.at(host);
    node = {mode, may_be_drained(host), with_volumes, may_move_all_volumes(host)};
    knowledge_.write("node " + world_.name(host), via, true);
}

void Declared::note_crash(const std::string& job) {
    edit(job).has_crashed = true;
}

void Declared::note_completion(const placement::SlotId& task) {
    edit(task.job).completed.insert(task.index);
}

bool Declared::runs_as_wanted(const DeclaredJob& job) const {
    const auto running = world_.replicas(job.file.name);
    return running.size() == job.wanted.replicas && !world_.crashes(job.file.name) &&
           std::ranges::all_of(running, [&](const Replica& replica) {
               return version_of(*replica.container) == job.wanted.version;
           });
}

void Declared::follow_release(const std::string& project) {
    const auto jobs = jobs_of(project);
    const Instant proved = world_.now() - kProvedAfter;
    const auto is_proved = [&](const DeclaredJob* job) { return job->whole_since <= proved; };
    const auto fails = [&](const DeclaredJob* job) {
        return job->wanted.version.image == kBadImage || world_.crashes(job->file.name);
    };
    // Each side judges a release by itself (docs/reference/releases.md#network-partitions).
    const bool is_complete = std::ranges::all_of(jobs, is_proved) &&
                             !world_.was_cut_since(proved) && std::ranges::none_of(jobs, fails);
    const bool may_fail = std::ranges::any_of(jobs, fails) ||
                          world_.now() >= open_releases_.at(project) + kReleaseDeadline;
    for (DeclaredJob* job : jobs) {
        if (is_complete) job->earlier.clear();
        job->may_be_undone = !is_complete && (job->may_be_undone || may_fail);
    }
    if (is_complete) open_releases_.erase(project);
}

void Declared::tick() {
    knowledge_.spread();
    for (const Host host : world_.members()) {
        if (knowledge_.is_known("node " + world_.name(host), host))
            nodes_[host].was_drained = nodes_[host].has_moved_all_volumes = false;
    }
    for (DeclaredJob& job : jobs_) {
        if (job.file.is_batch()) continue;
        job.whole_since = runs_as_wanted(job) ? std::min(job.whole_since, world_.now()) : kNever;
        if (job.whole_since <= world_.now() - kProvedAfter && job.wanted.replicas != 0)
            job.has_worked = true;
    }
    for (const auto& [project, began] : auto{open_releases_}) {
        follow_release(project);
    }
}

}  // namespace shoal::chaos::ops
