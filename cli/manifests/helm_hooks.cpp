#include "cli/manifests/helm_hooks.h"

#include "node/api/progress.h"
#include "node/api/stopped.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <ostream>
#include <set>
#include <string>
#include <tuple>
#include <utility>

namespace shoal::cli {
namespace {

using HelmPhase = compose::HelmHook::Phase;

// Its value is "install-TIME" or "upgrade-TIME".
constexpr const char* kHelmRunLabel = "shoal.helm-run";

struct ChartJob {
    std::string name{};
    const compose::Service* service = nullptr;
    Json wanted{};
    Job stored{};
    compose::HelmHook hook{};
    bool is_hook = false;  // A hook that never ends, such as a database, does not count.
    bool changes = false;
    HelmPhase phase = HelmPhase::Never;  // in this release

    [[nodiscard]] bool exists() const { return !stored.json.is_null(); }

    [[nodiscard]] bool is_stopped() const { return stored.labels.contains(api::kStoppedLabel); }

    [[nodiscard]] bool is_unfinished_install_hook() const {
        return value_in(stored.labels, kHelmRunLabel).starts_with("install") &&
               std::ranges::any_of(stored.slots, [](const api::Slot& slot) {
                   return slot.outdated || slot.state != "complete";
               });
    }

    [[nodiscard]] bool is_still_waiting() const {
        return std::ranges::any_of(stored.slots, [](const api::Slot& slot) {
            return slot.outdated || slot.state == "waiting";
        });
    }

    void wait_for(const api::JobDependency& other) {
        Json& after = wanted["after"];
        if (after.size() == job::kAfterMax) return;
        after.push_back(
            {{"job", other.job}, {"condition", other.condition}, {"required", other.required}});
    }
};

// Whether the step deploys something new. Starting a stopped job does not, and nor does a test.
bool is_chart_change(const ChartJob& one, const Step& step) {
    if (one.service->job.manual == job::ManualStart::Only) return false;
    if (step.kind == Step::Kind::Create) return true;
    return std::ranges::any_of(step.differences, [&](const api::FieldChange& change) {
        if (change.field.ends_with(api::kStoppedLabel) || change.field == "replicas") return false;
        return change.replaces_containers || change.field == "image";
    });
}

// Helm does not wait for readiness before a later hook, so charts let pods wait for such a hook.
bool starts_without_later_hooks(const job::Spec& spec, bool is_install) {
    const auto is_init = [](const auto& one) { return one.role == job::ContainerRole::Init; };
    if (job::is_batch(spec) || std::ranges::any_of(spec.container.containers, is_init))
        return false;
    return (spec.replicas == 1 && !spec.global) || (is_install && !spec.ordered_start);
}

class ChartPlanner {
public:
    ChartPlanner(Context& context, const compose::Project& project,
                 const std::vector<Job>& existing, const Digests& digests)
        : context_(context), project_(project), existing_(existing), digests_(digests) {}

    Outcome<std::vector<Step>> plan(const std::vector<Json>& wanted) {
        read_jobs(wanted);
        auto steps = plan_project(without_new_runs(), existing_, digests_, project_.name);
        if (!steps) return steps;
        is_install_ = is_install();
        for (ChartJob& one : jobs_) {
            one.phase = phase_of(one);
            const auto step = std::ranges::find(*steps, one.name, &Step::name);
            one.changes = needs_run(one) || (step != steps->end() && is_chart_change(one, *step));
        }
        if (std::ranges::none_of(jobs_, &ChartJob::changes)) return steps;
        if (const auto idle = check_no_hook_runs(); !idle) return failed(idle.error());
        name_omitted_hooks();
        return plan_project(with_new_runs(), existing_, digests_, project_.name);
    }

private:
    void read_jobs(const std::vector<Json>& wanted) {
        std::map<std::string, const compose::Service*> services;
        for (const auto& service : project_.services) {
            services[compose::job_name(project_.name, service.name)] = &service;
        }
        for (Job& job : read_list<Job>(wanted)) {
            ChartJob one{job.name, services.at(job.name), std::move(job.json)};
            const auto stored = std::ranges::find(existing_, one.name, &Job::name);
            if (stored != existing_.end()) one.stored = *stored;
            one.hook = one.service->helm_hook.value_or(compose::HelmHook{});
            one.is_hook = one.service->helm_hook && one.service->job.schedule.empty() &&
                          one.service->job.restart != job::RestartPolicy::Always;
            jobs_.push_back(std::move(one));
        }
    }

    // The jobs with the runs and the dependencies that the last release gave them.
    [[nodiscard]] std::vector<Json> without_new_runs() const {
        std::set<std::string> remaining;
        for (const ChartJob& one : jobs_) {
            if (one.exists() && !one.is_stopped()) remaining.insert(one.name);
        }
        std::vector<Json> out;
        for (ChartJob one : jobs_) {
            if (one.is_hook && !one.exists()) continue;
            const auto run = value_in(one.stored.labels, kHelmRunLabel);
            if (!run.empty()) one.wanted["labels"][kHelmRunLabel] = run;
            for (const auto& dependency : one.stored.after) {
                if (remaining.contains(dependency.job)) one.wait_for(dependency);
            }
            out.push_back(std::move(one.wanted));
        }
        return out;
    }

    // The install lasts while its hooks hold back all workloads, even if the user has removed one.
    [[nodiscard]] bool is_install() const {
        const auto is_own = [&](const Job& job) { return belongs_to(job, project_.name); };
        const auto has_started = [](const ChartJob& one) {
            return !one.service->helm_hook && !job::has_trigger(one.service->job) &&
                   !one.stored.slots.empty() && !api::any_in_state(one.stored.slots, {"waiting"});
        };
        const auto holds_back = [&](const ChartJob& one) {
            return one.hook.install == HelmPhase::Before &&
                   (one.exists() ? one.is_unfinished_install_hook() : is_awaited(one));
        };
        if (std::ranges::any_of(jobs_, has_started)) return false;
        return std::ranges::none_of(existing_, is_own) || std::ranges::any_of(jobs_, holds_back);
    }

    [[nodiscard]] bool is_awaited(const ChartJob& hook) const {
        return std::ranges::any_of(jobs_, [&](const ChartJob& one) {
            return one.is_still_waiting() &&
                   std::ranges::count(one.stored.after, hook.name, &api::JobDependency::job) != 0;
        });
    }

    // Whether the command names some of the workloads. A hook among them always runs.
    [[nodiscard]] bool is_selection() const { return !project_.inactive.empty(); }

    [[nodiscard]] HelmPhase phase_of(const ChartJob& one) const {
        if (!one.is_hook) return HelmPhase::Never;
        const HelmPhase phase = is_install_ ? one.hook.install : one.hook.upgrade;
        if (phase != HelmPhase::Never) return phase;
        const bool runs_anyway = is_selection() || one.is_unfinished_install_hook();
        return runs_anyway ? std::max(one.hook.install, one.hook.upgrade) : phase;
    }

    // Whether the hook has to run although the files may be unchanged.
    [[nodiscard]] bool needs_run(const ChartJob& one) const {
        if (one.phase == HelmPhase::Never) return false;
        if (is_selection() || api::any_in_state(one.stored.slots, {"failed"})) return true;
        return !one.exists() && (one.hook.install != HelmPhase::Never || is_awaited(one));
    }

    // A new run would stop the one in progress, which may be a migration.
    [[nodiscard]] Outcome<void> check_no_hook_runs() const {
        const auto running = std::ranges::find_if(jobs_, [](const ChartJob& one) {
            return one.is_hook &&
                   api::any_in_state(one.stored.slots, {"starting", "healthy", "unhealthy"});
        });
        if (running == jobs_.end()) return {};
        return failed(
            {Exit::Conflict, "bring up project '" + project_.name + "'",
             "the Helm hook " + running->name + " of an earlier release is still running",
             fmt::format("again when it has ended; to interrupt it: shoal rm {}", running->name)});
    }

    [[nodiscard]] std::vector<ChartJob> hooks_in(HelmPhase phase) const {
        std::vector<ChartJob> out;
        for (const ChartJob& one : jobs_) {
            if (one.is_hook && one.phase == phase) out.push_back(one);
        }
        std::ranges::sort(out, {},
                          [](const ChartJob& one) { return std::tie(one.hook.weight, one.name); });
        return out;
    }

    // Adds the hooks of a phase, each waiting for the one before it. `awaited` is what the first
    // one waits for, and afterwards names the last one.
    void add_hooks(HelmPhase phase, std::vector<api::JobDependency>& awaited,
                   std::vector<Json>& out) const {
        for (ChartJob& one : hooks_in(phase)) {
            const bool installs = is_install_ || one.hook.upgrade == HelmPhase::Never;
            one.wanted["labels"][kHelmRunLabel] =
                fmt::format("{}-{}", installs ? "install" : "upgrade", context_.world.wall().ms);
            for (const auto& dependency : awaited) {
                one.wait_for(dependency);
            }
            awaited.assign(1, {one.name, "complete", true});
            out.push_back(std::move(one.wanted));
        }
    }

    // Each job comes after those that it waits for, so that their earlier results never count.
    [[nodiscard]] std::vector<Json> with_new_runs() const {
        std::vector<Json> out;
        std::vector<api::JobDependency> awaited;
        add_hooks(HelmPhase::Before, awaited, out);
        const bool has_earlier_hook = !awaited.empty();
        for (ChartJob one : jobs_) {
            if (one.is_hook) continue;
            const job::Spec& spec = one.service->job;
            // An unchanged workload must be able to start without the hook, which may need it.
            const bool waits = (one.changes || one.is_still_waiting()) && !one.service->helm_hook &&
                               !job::has_trigger(spec);
            if (has_earlier_hook && waits) one.wait_for(awaited.front());
            if (starts_without_later_hooks(spec, is_install_)) {
                awaited.push_back({one.name, "started", false});
            }
            out.push_back(std::move(one.wanted));
        }
        add_hooks(HelmPhase::After, awaited, out);
        return out;
    }

    void name_omitted_hooks() const {
        if (!context_.talkative()) return;
        for (const ChartJob& one : hooks_in(HelmPhase::Never)) {
            context_.world.err << path_in_file(*one.service)
                               << ": this Helm hook does not run in an "
                               << (is_install_ ? "install\n" : "upgrade\n");
        }
    }

    Context& context_;
    const compose::Project& project_;
    const std::vector<Job>& existing_;
    const Digests& digests_;
    std::vector<ChartJob> jobs_{};
    bool is_install_ = false;
};

}  // namespace

Outcome<std::vector<Step>> plan_with_helm_hooks(Context& context, const compose::Project& project,
                                                const std::vector<Json>& wanted,
                                                const std::vector<Job>& existing,
                                                const Digests& digests) {
    const auto is_hook = [](const compose::Service& one) { return one.helm_hook.has_value(); };
    if (std::ranges::none_of(project.services, is_hook)) {
        return plan_project(wanted, existing, digests, project.name);
    }
    return ChartPlanner{context, project, existing, digests}.plan(wanted);
}

}  // namespace shoal::cli
