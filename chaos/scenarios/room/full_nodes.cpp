#include "chaos/scenarios/room/full_nodes.h"

#include "chaos/narrator.h"

#include <algorithm>
#include <utility>

namespace shoal::chaos {

using std::chrono::milliseconds;

job::Spec FullNodes::service(std::string name, std::uint32_t cpu_milli, std::int32_t priority) {
    job::Spec spec{.name = std::move(name), .replicas = 1};
    spec.container.image = "web";
    spec.container.need = {cpu_milli, 64ULL << 20U};
    spec.container.stop_grace_ms = kGraceMs;
    spec.priority = priority;
    return spec;
}

const Machine& FullNodes::client() const {
    const auto& all = cluster_.machines();
    const auto found = std::ranges::find_if(all, [](const auto& m) { return m->runs(); });
    SHOAL_CHECK(found != all.end());
    return **found;
}

void FullNodes::submit(job::Spec spec) {
    workload_.submit(client().host, std::move(spec));
}

void FullNodes::pin(Host host, job::Spec spec) {
    const Machine& m = cluster_.machine(host);
    spec.constraints = {{"node.name", job::Constraint::Op::Equals, m.facts.name}};
    submit(spec);
    const auto is_of_job = [&](const auto& item) { return item.first.slot.job == spec.name; };
    const auto runs = [&] {
        return std::cmp_equal(std::ranges::count_if(m.containers, is_of_job), spec.replicas);
    };
    if (!cluster_.run_until(runs, std::chrono::seconds{30}))
        oracles_.fail("L3", spec.name + " does not start on " + m.facts.name);
}

void FullNodes::place(Host host, const job::Spec& spec) {
    pin(host, spec);
    submit(spec);
    cluster_.run_for(std::chrono::seconds{1});
}

void FullNodes::submit_tasks(const Backlog& backlog, std::uint32_t tasks) {
    const auto name = backlog.project + "/tasks-" + std::to_string(unstarted_.size());
    job::Spec spec = service(name, backlog.cpu_milli);
    spec.container.image = "once";
    spec.restart = job::RestartPolicy::Never;
    spec.batch.enabled = true;
    spec.replicas = tasks;
    for (std::uint32_t index = 0; index < tasks; ++index) {
        unstarted_[name].insert(index);
    }
    submit(std::move(spec));
}

void FullNodes::fill(const Backlog& backlog) {
    std::uint32_t tasks = 0;
    for (const auto& m : cluster_.machines()) {
        tasks += m->agent->placement().ledger().free().cpu_milli / backlog.cpu_milli;
    }
    for (std::uint32_t task = 0; task < tasks; ++task) {
        submit_tasks(backlog, 1);
        cluster_.run_for(kTaskTime / tasks);
    }
    add(backlog);
}

void FullNodes::add(const Backlog& backlog) {
    const auto& view = client().agent->placement().view();
    std::size_t waiting = 0;
    for (const auto& [name, tasks] : unstarted_) {
        // A submission can be lost with its agent.
        if (job::project_of(name) == backlog.project && view.spec(name) != nullptr)
            waiting += tasks.size();
    }
    for (; waiting < backlog.waiting; waiting += backlog.batch_size) {
        submit_tasks(backlog, backlog.batch_size);
    }
    cluster_.at(cluster_.now() + milliseconds{200}, [this, backlog] { add(backlog); });
}

void FullNodes::container_runs(Instant /*now*/, const Machine& /*m*/,
                               const placement::ContainerId& id) {
    const auto batch = unstarted_.find(id.slot.job);
    if (batch != unstarted_.end()) batch->second.erase(id.slot.index);
}

FullNodes::Usage FullNodes::measure(Duration duration) {
    Usage out;
    std::uint64_t capacity = 0;
    const Instant end = cluster_.now() + duration;
    do {
        cluster_.run_for(milliseconds{20});
        for (const auto& m : cluster_.machines()) {
            capacity += m->facts.capacity.cpu_milli;
            for (const auto& [id, container] : m->containers) {
                out.all += container.need.cpu_milli;
                out.projects[std::string{job::project_of(id.slot.job)}] += container.need.cpu_milli;
            }
        }
    } while (cluster_.now() < end);
    SHOAL_CHECK(capacity != 0);
    out.all = out.all * 1000 / capacity;
    for (auto& [project, used] : out.projects) {
        used = used * 1000 / capacity;
    }
    return out;
}

void FullNodes::expect_full(Duration duration) {
    const std::uint64_t percent = measure(duration).all / 10;
    const auto text = "the nodes are " + std::to_string(percent) + " % reserved";
    report(text);
    if (percent < 90) oracles_.fail("L61", text + " beside a backlog");
}

void FullNodes::report(const std::string& text) const {
    if (narrates_) narrate(cluster_.now(), client(), "measured: " + text);
}

void FullNodes::report(const std::string& text, Duration duration) const {
    report(text + " " + std::to_string(duration / milliseconds{1}) + " ms");
}

}  // namespace shoal::chaos
