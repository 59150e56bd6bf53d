#include "chaos/year/year.h"

#include "chaos/apart.h"

#include <malloc.h>

namespace shoal::chaos {
namespace {

using std::chrono::hours;
using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr std::uint32_t kDeploysPerDay = 20;
constexpr std::uint32_t kProjects = 4;
constexpr std::uint32_t kPreviewsPerDay = 10;
constexpr std::uint32_t kPreviewTtlMs = 8 * 3'600'000;
constexpr std::size_t kSchedules = 5;
constexpr std::uint32_t kRebootEveryDays = 5;
constexpr std::uint32_t kLossEveryDays = 50;
constexpr std::uint32_t kReplacedAfterDays = 8;
constexpr Host kRebootedHost = 1;
constexpr Host kReplacedHost = 2;

ClusterOptions year_options(const store::DeletionsKept& kept) {
    ClusterOptions out{.weather = {.spike_per_million = 0}, .wire = false, .hash = false};
    out.agent.deletions_kept = kept;
    // No message is lost here, and a comparison during a write reads all keys.
    out.agent.store.anti_entropy = hours{24};
    return out;
}

job::Spec service(const std::string& name, const std::string& image, std::uint32_t replicas = 1) {
    job::Spec out{.name = name, .replicas = replicas};
    out.container.image = image;
    out.container.stop_grace_ms = 500;
    return out;
}

job::Spec database(const std::string& project) {
    auto out = service(project + "/db", "db");
    out.container.mounts.push_back({.source = project + "_data", .target = "/data"});
    return out;
}

std::size_t allocated_bytes() {
    const auto heap = mallinfo2();
    return heap.uordblks + heap.hblkhd;
}

}  // namespace

Year::Year(std::uint64_t seed, const store::DeletionsKept& kept)
    : cluster_{year_options(kept), seed} {
    cluster_.set_observer(this);
    cluster_.boot(0);
    cluster_.run_for(seconds{1});
    cluster_.boot_all();
    cluster_.run_for(seconds{10});
    deploy_base();
    cluster_.run_for(seconds{30});
}

void Year::live_day() {
    for (int i = 0; i < 24 && failure_.empty(); ++i, ++hour_) {
        live_hour();
    }
    for (const auto& machine : cluster_.machines()) {
        std::erase_if(machine->runtime_busy_until,
                      [&](const auto& busy) { return busy.second < cluster_.now(); });
    }
    if (!cluster_.machine(kReplacedHost).runs()) return;
    await("the previews to be deleted with their volumes and secrets",
          [&] { return view().volumes.size() == 1 && view().secrets.all().empty(); });
}

void Year::live_hour() {
    // A message that is under way during the skip would arrive an hour late.
    for (std::uint64_t steps = 0; steps != cluster_.counters().steps;) {
        steps = cluster_.counters().steps;
        cluster_.run_for(milliseconds{10});
    }
    cluster_.skip(Instant{hours{hour_ + 1}} - cluster_.now());
    cluster_.run_for(seconds{1});
    if (hour_ % 24 < kDeploysPerDay) {
        const auto project = "app" + std::to_string(hour_ % kProjects);
        const auto image = project + ":" + std::to_string(hour_);
        release(project,
                {service(project + "/web", image, 2), service(project + "/worker", image)});
    }
    if (hour_ % 24 < kPreviewsPerDay) deploy_preview();
    cluster_.run_for(seconds{4});
    await("one run of each schedule", [&] { return counts_.runs == kSchedules * (hour_ + 1); });
    for (const auto& name : std::exchange(open_releases_, {})) {
        await(name + " to succeed", [&] {
            return view().notes.joined(name).outcome.result == placement::ReleaseResult::Succeeded;
        });
        ++counts_.releases;
    }
    if (hour_ % 24 == kPreviewsPerDay) maintain_nodes();
}

// The lost node takes the volumes of some previews with it, and no operator forgets it.
void Year::maintain_nodes() {
    const std::uint32_t day = hour_ / 24;
    Machine& replaced = cluster_.machine(kReplacedHost);
    if (day % kLossEveryDays == 0) {
        cluster_.kill_host(kReplacedHost);
    } else if (day % kLossEveryDays == kReplacedAfterDays) {
        if (!view().has_left(replaced.id)) report("the lost node was not forgotten");
        replaced.left = true;
        replaced.volumes.clear();
        if (cluster_.join_anew(kReplacedHost)) ++counts_.replaced_nodes;
    } else if (day % kRebootEveryDays == kRebootEveryDays - 1) {
        cluster_.kill_host(kRebootedHost);
        cluster_.run_for(seconds{30});
        cluster_.boot(kRebootedHost);
        ++counts_.reboots;
    } else {
        return;
    }
    cluster_.run_for(seconds{60});
}

void Year::deploy_base() {
    std::vector<job::Spec> jobs{database("base")};
    jobs.front().constraints.push_back({.attribute = "node.name", .value = "n1"});
    while (jobs.size() <= kSchedules) {
        auto task = service("base/task" + std::to_string(jobs.size()), "once");
        task.restart = job::RestartPolicy::Never;
        task.schedule.push_back({.cron = "0 * * * *"});
        jobs.push_back(std::move(task));
    }
    release("base", std::move(jobs));
    ++requests_;
    cluster_.feed(0, agent::ClientJob{.request = requests_,
                                      .spec = service("crash-loop", "crash"),
                                      .submission = {1, requests_},
                                      .wall = cluster_.wall(cluster_.machine(0))});
}

// Access tokens belong to the daemon, so this writes and later deletes their entries in its place.
void Year::deploy_preview() {
    const auto name_of = [](std::uint32_t number) { return "pr-" + std::to_string(number); };
    const auto project = name_of(++previews_);
    write("access/" + project, to_blob(std::string(256, 't')));
    if (previews_ > kPreviewsPerDay)
        write("access/" + name_of(previews_ - kPreviewsPerDay), std::nullopt);
    std::vector<job::Spec> jobs{service(project + "/web", project), database(project)};
    jobs.front().routes.push_back(
        {.port = 9000, .auth = {.bearer = "route." + project + ".users"}});
    for (job::Spec& spec : jobs) {
        job::set_ttl(spec, kPreviewTtlMs, cluster_.wall(cluster_.machine(0)));
    }
    release(project, std::move(jobs));
}

void Year::release(const std::string& project, std::vector<job::Spec> jobs) {
    ++requests_;
    agent::ClientRelease request{.request = requests_,
                                 .project = project,
                                 .info = {.id = {cluster_.random().next(), requests_}},
                                 .wall = cluster_.wall(cluster_.machine(0)),
                                 .rollback = true};
    for (job::Spec& spec : jobs) {
        for (const job::Route& route : spec.routes) {
            request.secrets[route.auth.bearer] = {.project = project, .value = to_blob("token")};
        }
        request.jobs.push_back({.spec = std::move(spec), .release = request.info});
    }
    open_releases_.push_back(placement::release_name(project, request.info.id));
    cluster_.feed(any_running_host(), std::move(request));
}

void Year::write(const std::string& key, std::optional<Blob> body) {
    ++requests_;
    cluster_.feed(any_running_host(),
                  agent::ClientWrite{.request = requests_,
                                     .key = key,
                                     .body = std::move(body),
                                     .submission = {1, requests_},
                                     .wall = cluster_.wall(cluster_.machine(0))});
}

Footprint Year::measure() {
    Machine& first = cluster_.machine(0);
    const auto& map = first.agent->store().map();
    Footprint out{map.all().size() - map.deleted(), map.deleted()};
    for (const Row& row : first.disk.written()) {
        out.state_bytes += row.key.size() + row.value.value_or(Blob{}).size();
    }
    // A copy of this process destroys the agent, after everything that shares values with it.
    const auto freed = apart([&] {
        auto agent = std::move(first.agent);
        for (const auto& machine : cluster_.machines()) {
            machine->agent.reset();
            machine->disk.wipe();
        }
        const std::size_t before = allocated_bytes();
        agent.reset();
        return before - allocated_bytes();
    });
    out.memory_bytes = freed.value_or(0);
    if (out.memory_bytes == 0) report("the memory cannot be measured");
    return out;
}

void Year::stepped(Instant /*now*/, const Machine& /*machine*/, const agent::Input& /*input*/,
                   const agent::Effects& effects) {
    for (const auto& effect : effects) {
        const auto* done = std::get_if<agent::WriteDone>(&effect);
        if (done != nullptr && done->outcome != store::WriteOutcome::Done)
            report("the write of " + done->key + " was refused: " + done->why);
        const auto* notice = std::get_if<store::Notice>(&effect);
        if (notice != nullptr && notice->kind == store::NoticeKind::OverBudget)
            report("a node's log has no room for " + notice->detail);
    }
}

void Year::container_runs(Instant /*now*/, const Machine& machine,
                          const placement::ContainerId& id) {
    if (machine.containers.at(id).image == "once") ++counts_.runs;
}

void Year::await(const std::string& what, const std::function<bool()>& holds) {
    if (!cluster_.run_until(holds, seconds{300})) report("timed out waiting for " + what);
}

void Year::report(const std::string& what) {
    if (!failure_.empty()) return;
    failure_ = "day " + std::to_string(hour_ / 24 + 1) + ", hour " + std::to_string(hour_ % 24) +
               ": " + what;
}

Host Year::any_running_host() {
    const auto host = static_cast<Host>(cluster_.random().below(cluster_.machines().size()));
    return cluster_.machine(host).runs() ? host : 0;
}

const placement::View& Year::view() const {
    return cluster_.machines().front()->agent->placement().view();
}

}  // namespace shoal::chaos
