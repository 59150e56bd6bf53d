#include "chaos/workload.h"

#include "chaos/ports.h"

#include <algorithm>
#include <utility>

namespace shoal::chaos {

using std::chrono::milliseconds;

namespace {

std::string name_of(std::uint64_t number) {
    return "job-" + std::to_string(number);
}

// Some jobs have volumes from their first day to their last, and two of them share one.
void add_volumes(job::Spec& spec) {
    const auto& job = spec.name;
    if (job == "job-1" || job == "job-2") {
        spec.container.need = {50, 64ULL << 20U};
        // The volume of one job is implied: only its image asks for it, and it is deleted with the
        // job.
        spec.container.mounts.push_back(
            {.source = job + "-data", .target = "/data", .implied = job == "job-2"});
    }
    if (job == "job-0" || job == "job-1") {
        spec.container.need = {50, 64ULL << 20U};
        spec.container.mounts.push_back({.source = "common", .target = "/common", .shared = true});
    }
}

// A folder of one host, which a job has to find there: an empty one elsewhere will not do.
const job::VolumeId kFolder{"folder", 0};
// What a job may have of one host; it asks for others, too.
const std::vector<std::string> kPermitted{"/dev/0"};

}  // namespace

job::HealthCheck quick_check() {
    return {.kind = job::HealthCheck::Kind::Program,
            .test = {"check"},
            .interval_ms = 1000,
            .retries = 2,
            .start_interval_ms = 300};
}

void start_slowly(job::Spec& spec) {
    spec.container.image = "slow";
    spec.container.health = quick_check();
    spec.container.health.start_period_ms = 20'000;
}

Workload::Workload(Cluster& cluster, Oracles& oracles, Random random)
    : cluster_(cluster), oracles_(oracles), random_(random) {}

void Workload::stepped(Instant now, const Machine& m, const agent::Input& input,
                       const agent::Effects& effects) {
    for (const auto& effect : effects) {
        const auto* done = std::get_if<agent::WriteDone>(&effect);
        if (done == nullptr) continue;
        const auto asked = asked_.find(done->request);
        if (asked == asked_.end()) continue;
        if (done->outcome == store::WriteOutcome::Done) {
            ++cluster_.counters().writes_acked;
            oracles_.acknowledged(
                {done->key, done->version, done->gen, done->acked, asked->second});
        }
        asked_.erase(asked);
    }
    oracles_.stepped(now, m, input, effects);
}

void Workload::run_until(Instant end) {
    next(end);
}

void Workload::fill(std::uint32_t records, Duration over) {
    const auto nodes = static_cast<Host>(cluster_.machines().size());
    const auto pause = over / std::max(1, static_cast<int>(records));
    for (Host host = 0; host < nodes; ++host) {
        for (std::uint32_t i = 0; i < records; ++i) {
            const auto when = cluster_.now() + pause * i + pause * host / nodes;
            const std::string key = "record/" + std::to_string(host) + "/" + std::to_string(i);
            cluster_.at(when, [this, host, key] { write(host, key); });
        }
    }
}

std::uint64_t Workload::total_wanted() const {
    std::uint64_t sum = 0;
    for (const auto& [name, replicas] : jobs_) {
        sum += replicas;
    }
    return sum;
}

void Workload::next(Instant end) {
    const Instant when =
        cluster_.now() + milliseconds{50 + static_cast<std::int64_t>(random_.below(400))};
    if (when >= end) return;
    cluster_.at(when, [this, end] {
        const auto nodes = static_cast<std::uint64_t>(cluster_.machines().size());
        const auto host = static_cast<Host>(random_.below(nodes));
        const auto number = random_.below(std::max<std::uint64_t>(5, nodes / 4));
        const std::string job = name_of(number);
        const auto kind = random_.below(10);
        const auto other = kind == 0 ? random_.below(3) : 2;
        if (other == 0) {
            submit(host, some_errand());
        } else if (other == 1) {
            submit(host, some_picky_job());
        } else if (kind < 6) {
            write(host, "kv/" + std::to_string(random_.below(20)));
        } else if (kind < 9) {
            // No more than fits is asked for. A lost deletion may still leave the cluster full.
            const auto replicas = static_cast<std::uint32_t>(random_.below(6));
            if (total_wanted() + replicas <= nodes * 5) submit(host, some_job(number, replicas));
        } else {
            remove(host, job);
        }
        next(end);
    });
}

// Some have a check, some come after another: of a lower number, so that none waits for itself.
job::Spec Workload::some_job(std::uint64_t number, std::uint32_t replicas) {
    job::Spec spec{.name = name_of(number), .replicas = replicas};
    spec.container.image = "web";
    spec.container.need = {400, 512ULL << 20U};
    if (random_.below(4) == 0) spec.container.command = {std::to_string(random_.below(3))};
    if (number == 3) {
        const auto& command = spec.container.command;
        const auto content = to_blob(command.empty() ? "default" : command.front());
        spec.container.files.push_back({.target = "/config", .content = content});
    }
    if (random_.below(2) == 0) spec.container.health = quick_check();
    if (number > 0 && random_.below(2) == 0) {
        spec.after.push_back({.job = name_of(random_.below(number)),
                              .condition = random_.below(2) == 0 ? job::After::Condition::Started
                                                                 : job::After::Condition::Healthy,
                              .required = random_.below(2) == 0});
    }
    if (random_.below(6) == 0) {
        start_slowly(spec);
        spec.replicas = std::min(spec.replicas, 2U);  // An update takes them one after another.
    }
    add_volumes(spec);
    const bool shares = std::any_of(spec.container.mounts.begin(), spec.container.mounts.end(),
                                    [](const job::Mount& mount) { return mount.shared; });
    if (!shares && spec.container.image != "slow" && random_.below(6) == 0) {
        spec.global = true;
        spec.container.need = {20, 16ULL << 20U};  // on every node, beside whatever is there
    }
    return spec;
}

// A job that runs to its end and is then done. No other job comes after its name, since it is
// healthy for a moment only. Some never end until they are changed.
job::Spec Workload::some_errand() {
    job::Spec spec{.name = "errand-" + std::to_string(random_.below(3)), .replicas = 1};
    spec.container.image = random_.below(3) == 0 ? "web" : "once";
    spec.container.need = {20, 16ULL << 20U};
    spec.container.command = {std::to_string(random_.below(3))};
    spec.restart =
        random_.below(2) == 0 ? job::RestartPolicy::OnFailure : job::RestartPolicy::Never;
    if (random_.below(2) == 0) spec.remove_after_ms = 2000;
    if (spec.name == "errand-1") {
        spec.container.process.devices = {"/dev/" + spec.container.command.front()};
    }
    if (spec.name == "errand-2") {
        spec.container.mounts.push_back(
            {.source = kFolder.name, .target = "/folder", .shared = true, .external = true});
    }
    return spec;
}

// It changes its mind about where it runs, and may want more replicas than have a place.
job::Spec Workload::some_picky_job() {
    using job::Constraint;
    job::Spec spec{.name = "picky-" + std::to_string(random_.below(2))};
    spec.replicas = 1 + static_cast<std::uint32_t>(random_.below(4));
    spec.container.image = "web";
    spec.container.need = {20, 16ULL << 20U};
    if (random_.below(3) == 0) spec.container.command = {"new"};
    spec.per_node_max = static_cast<std::uint32_t>(random_.below(3));
    const auto disk = random_.below(3);
    if (disk < 2) {
        spec.constraints.push_back(
            {"node.labels.disk", Constraint::Op::Equals, disk == 0 ? "ssd" : "hdd"});
    }
    return spec;
}

void Workload::write(Host host, const std::string& key) {
    const auto request = ++last_request_;
    asked_[request] = oracles_.disks_lost();
    const Machine& m = cluster_.machine(host);
    cluster_.feed(host, agent::ClientWrite{.request = request,
                                           .key = key,
                                           .body = to_blob("value " + std::to_string(++writes_)),
                                           .submission = submission(),
                                           .wall = cluster_.wall(m)});
}

void Workload::submit(Host host, const std::string& job, std::uint32_t replicas,
                      const std::string& image) {
    job::Spec spec{.name = job, .replicas = replicas};
    spec.container.image = image;
    spec.container.need = {400, 512ULL << 20U};
    if (random_.below(4) == 0) spec.container.command = {std::to_string(random_.below(3))};
    add_volumes(spec);
    submit(host, std::move(spec));
}

void Workload::submit(Host host, job::Spec spec, std::optional<job::ReleaseInfo> release) {
    const auto request = ++last_request_;
    asked_[request] = oracles_.disks_lost();
    const bool stays = spec.restart == job::RestartPolicy::Always;
    // What needs next to nothing fits beside all else.
    const bool counts = !spec.global && stays && spec.container.need.cpu_milli >= 50;
    jobs_[spec.name] = counts ? spec.replicas : 0;
    if (spec.name == "errand-2") offer_folder(host);
    if (spec.container.process.devices == kPermitted) permit(host, spec);
    const Machine& m = cluster_.machine(host);
    if (m.facts.routes) add_ports(spec);
    // Small as it is, the file is stored like one that does not fit into its job.
    auto& files = spec.container.files;
    auto pieces =
        files.empty() ? std::vector<job::FilePiece>{} : job::store_file(files.front(), m.signer);
    cluster_.feed(host, agent::ClientJob{.request = request,
                                         .spec = std::move(spec),
                                         .submission = submission(),
                                         .wall = cluster_.wall(m),
                                         .pieces = std::move(pieces),
                                         .release = std::move(release)});
}

// The job may have the device on this host, and there alone.
void Workload::permit(Host host, const job::Spec& spec) {
    if (!cluster_.machine(host).runs()) return;
    const Blob permit{placement::encode_permit({job::reach_of(spec.container.process)})};
    cluster_.feed(host,
                  agent::HostFacts{{{std::string{agent::kPermitPrefix} + spec.name, permit}}});
}

// Whoever submits the job gives it a folder of this host, unless it has one already.
void Workload::offer_folder(Host host) {
    Machine& m = cluster_.machine(host);
    if (!m.runs() || m.agent->placement().view().holder(kFolder)) return;
    m.volumes.insert(kFolder);
    cluster_.feed(host, agent::SetVolume{kFolder, "/srv/folder"});
}

void Workload::remove(Host host, const std::string& job) {
    const auto request = ++last_request_;
    asked_[request] = oracles_.disks_lost();
    jobs_.erase(job);
    const Machine& m = cluster_.machine(host);
    cluster_.feed(host, agent::ClientWrite{.request = request,
                                           .key = job::key_of(job),
                                           .submission = submission(),
                                           .wall = cluster_.wall(m)});
}

}  // namespace shoal::chaos
