// What a machine's runtime does: containers that run, are ill, slow or short-lived, and days on
// which it is away itself.
#include "chaos/cluster.h"

#include <algorithm>
#include <string>
#include <utility>

namespace shoal::chaos {
namespace {

using std::chrono::milliseconds;

constexpr Duration kRuntimeRetry = milliseconds{100};  // of a stop while the runtime is away
constexpr Duration kBrief = milliseconds{3'000};
constexpr Duration kSlowStart = milliseconds{7'000};  // longer than a duplicate is put up with

bool has_content(const std::vector<job::File>& files, const std::string& content) {
    return std::any_of(files.begin(), files.end(), [&](const job::File& file) {
        return to_text(file.content.view()) == content;
    });
}

// The part of a reload that follows the writing of the files.
placement::CheckOutcome check_and_signal(Container& container,
                                         const agent::ReloadContainer& request) {
    if (job::asks(request.check) && rejects(container.files, request.id.slot)) {
        return placement::CheckOutcome::Failed;
    }
    if (request.signal != 0) container.loaded = container.files;
    container.sick = container.sick || has_content(container.loaded, "sick");
    return placement::CheckOutcome::Passed;
}

}  // namespace

bool rejects(const std::vector<job::File>& files, const placement::SlotId& slot) {
    return has_content(files, "invalid in slot " + std::to_string(slot.index));
}

// Once for every process, as soon as the runtime is there: what runs at that instant, and what has
// ended since anybody looked.
void Cluster::list_containers(Host host, std::uint64_t instance) {
    at(now_ + milliseconds{20}, [this, host, instance] {
        const Machine& m = machine(host);
        if (!m.runs() || m.instance != instance) return;
        // A host without containers knows so without its runtime, as after a boot.
        if (!m.runtime_trouble.empty() && !m.containers.empty()) {
            list_containers(host, instance);
            return;
        }
        agent::RuntimeListed listed;
        for (const auto& [id, container] : m.containers) {
            listed.containers.push_back({.id = id});
        }
        for (const auto& [id, exit_code] : std::exchange(machine(host).ended, {})) {
            listed.containers.push_back(
                {.id = id, .state = placement::ContainerState::Exited, .exit_code = exit_code});
        }
        feed(host, std::move(listed));
    });
}

void Cluster::trouble_runtime(Host host, const std::string& why) {
    if (!why.empty()) ++counters_.troubles;
    machine(host).runtime_trouble = why;
    feed(host, agent::RuntimeTroubled{why});
}

// The agent's host repeats a start that waits for a volume, until the replica is stopped.
void Cluster::delay_start(const Started& event) {
    const Machine& m = machine(event.host);
    feed(m.host, agent::RuntimeReported{
                     {.id = event.request.id, .state = placement::ContainerState::Pulling}});
    at(now_ + milliseconds{2'000}, [this, &m, event, instance = m.instance] {
        if (!m.runs() || m.instance != instance) return;
        const auto* promise = m.agent->placement().ledger().find(event.request.id);
        if (promise != nullptr && !promise->draining) started(event);
    });
}

void Cluster::started(const Started& event) {
    Machine& m = machine(event.host);
    if (m.power == Power::HostDown) return;
    const auto& id = event.request.id;
    const auto& container = event.request.container;
    const auto volumes = job::volumes_of(container.mounts, id.slot.index);
    if (m.are_volumes_ready && !m.are_volumes_ready(volumes)) return delay_start(event);
    placement::ContainerReport report{.id = id};
    if (m.runtime_trouble.empty()) m.volumes.insert(volumes.begin(), volumes.end());
    if (!m.runtime_trouble.empty()) {
        report.state = placement::ContainerState::StartFailed;
        report.detail = m.runtime_trouble;
    } else if (container.image == "typo") {
        report.state = placement::ContainerState::StartFailed;
        report.detail = "there is no such program";
    } else if (container.image == "crash") {
        report.state = placement::ContainerState::Exited;
        report.exit_code = 1;
    } else if (!m.containers.contains(id)) {
        m.ended.erase(id);
        job::Spec spec;
        spec.container = container;
        m.containers[id] = {
            .need = placement::reserved(spec),
            .image = container.image,
            .volumes = volumes,
            .check = job::resolve(container.health, {}),
            .sick = container.image == "sick" || has_content(container.files, "sick"),
            .up_at = container.image == "slow" ? now_ + kSlowStart : now_,
            .deaf = random_.below(8) == 0,
            .ports = container.ports,
            .files = container.files,
            .loaded = container.files};
        if (observer_ != nullptr) observer_->container_runs(now_, m, id);
        if (container.image == "brief" || container.image == "once" || container.image == "flaky") {
            fall_over(event.host, id);
        }
    }
    feed(event.host, agent::RuntimeReported{report});
}

// It runs, and then it does not: a program that finds out late what it lacks, or one that is done.
void Cluster::fall_over(Host host, const placement::ContainerId& id) {
    const Instant began = machine(host).containers.at(id).up_at;
    at(now_ + kBrief, [this, host, id, began] {
        Machine& m = machine(host);
        const auto found = m.containers.find(id);
        if (found == m.containers.end() || found->second.up_at != began) return;
        const std::string& image = found->second.image;
        const bool succeeds = image == "once" || (image == "flaky" && random_.below(3) != 0);
        exit_container(host, id, succeeds ? 0 : 1);
    });
}

void Cluster::exit_container(Host host, const placement::ContainerId& id, std::int32_t exit_code) {
    Machine& m = machine(host);
    m.containers.erase(id);
    if (!m.runs() || m.paused) m.ended[id] = exit_code;
    feed(host, agent::RuntimeReported{
                   {.id = id, .state = placement::ContainerState::Exited, .exit_code = exit_code}});
}

// The agent carries out a reload itself, so its death can interrupt one between the two steps.
void Cluster::reload(Machine& m, const agent::ReloadContainer& request) {
    const auto find_container = [&m, instance = m.instance, id = request.id]() -> Container* {
        const auto found = m.containers.find(id);
        const bool works = m.instance == instance && m.runtime_trouble.empty();
        return works && found != m.containers.end() ? &found->second : nullptr;
    };
    Instant& last = m.runtime_busy_until[request.id];
    const Instant written = std::max(now_, last) + milliseconds{1};
    last = written + milliseconds{20 + static_cast<int>(random_.below(30))};
    at(written, [find_container, files = request.files] {
        if (Container* container = find_container()) container->files = files;
    });
    at(last, [this, &m, instance = m.instance, find_container, request] {
        placement::CheckReport report{.id = request.id, .number = request.number};
        Container* container = find_container();
        if (container != nullptr && container->files == request.files) {
            report.outcome = check_and_signal(*container, request);
        }
        if (m.instance == instance) feed(m.host, agent::CheckReported{report});
    });
}

void Cluster::stop(Machine& m, const agent::StopContainer& request) {
    ++counters_.stops;
    const auto found = m.containers.find(request.id);
    if (found != m.containers.end() && found->second.deaf && request.grace_ms != 0) {
        schedule(now_ + milliseconds{request.grace_ms},
                 Stopped{m.host, request.id, found->second.up_at});
        return;
    }
    const auto wait = milliseconds{10 + static_cast<int>(random_.below(50))};
    Instant& last = m.runtime_busy_until[request.id];
    last = std::max(now_ + wait, last + Duration{1});
    schedule(last, Stopped{m.host, request.id});
}

void Cluster::stopped(const Stopped& event) {
    Machine& m = machine(event.host);
    if (!m.runtime_trouble.empty() && m.power != Power::HostDown) {
        Instant& last = m.runtime_busy_until[event.id];
        last = std::max(now_ + kRuntimeRetry, last + Duration{1});
        schedule(last, Stopped{event});
        return;
    }
    const auto found = m.containers.find(event.id);
    const bool there = found != m.containers.end();
    if (event.of && (!there || found->second.up_at != *event.of)) return;
    if (there) m.containers.erase(found);
    feed(event.host,
         agent::RuntimeReported{{.id = event.id, .state = placement::ContainerState::Gone}});
}

void Cluster::checked(const Checked& event) {
    using placement::CheckOutcome;
    Machine& m = machine(event.host);
    placement::CheckReport report{.id = event.request.id, .number = event.request.number};
    const auto found = m.containers.find(event.request.id);
    // Now and then nobody can tell, and never while the runtime is away.
    const bool asked = m.runtime_trouble.empty() && random_.below(50) != 0;
    if (asked && (!event.request.images.empty() || !event.request.idle_ports.empty())) {
        report.outcome = CheckOutcome::Passed;
    } else if (found != m.containers.end() && asked) {
        Container& container = found->second;
        const bool is_unready =
            container.unready && event.request.check.test.at(0) == kReadinessTest;
        const bool well = !container.sick && !is_unready && container.up_at <= now_;
        report.outcome = well ? CheckOutcome::Passed : CheckOutcome::Failed;
        container.passed = container.passed || well;
        if (well && observer_ != nullptr) observer_->check_passed(now_, m, event.request.id);
    }
    if (m.instance == event.instance) feed(event.host, agent::CheckReported{report});
}

}  // namespace shoal::chaos
