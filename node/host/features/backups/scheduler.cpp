#include "node/host/features/backups/scheduler.h"

#include "node/agent/secret_content.h"
#include "node/host/features/backups/tasks.h"
#include "placement/model/copy_index.h"
#include "placement/model/state_backup.h"

#include <algorithm>

namespace shoal::host::backup {

void Scheduler::watch(Changes& changes) {
    changes.await({std::string{agent::kJobPrefix}, std::string{agent::kVolumePrefix},
                   std::string{placement::kBackupPrefix}, agent::secret_key(kTargetSecret)},
                  changes.now(), std::chrono::years{100}, [weak = weak_from_this(), &changes] {
                      if (const auto self = weak.lock()) self->watch(changes);
                  });
    check();
}

// Reads only the jobs that have changed, so that a large cluster without backups pays nothing.
bool Scheduler::is_any_job_asking() {
    const auto& view = member_.cluster().view();
    if (!view.changed_jobs.read(position_, asking_)) {
        for (const auto& [name, known] : view.jobs) {
            asking_.insert(name);
        }
    }
    std::erase_if(asking_, [&](const std::string& name) {
        const job::Spec* spec = view.spec(name);
        return spec == nullptr || !spec->backup.enabled;
    });
    return !asking_.empty();
}

void Scheduler::check() {
    constexpr std::int64_t kMinuteMs = 60'000;
    if (is_busy_) return;
    alarm_.call_off();
    const auto& view = member_.cluster().view();
    auto own = is_any_job_asking() ? plans(view) : std::vector<Plan>{};
    std::erase_if(own, [&](const Plan& plan) { return plan.holder != view.self || view.excluded; });
    const bool is_used = !own.empty() || local_copies_ || find_target(member_.cluster());
    if (!is_used) return;
    if (!member_.cluster().settled()) {
        return alarm_.set_in(std::chrono::seconds{1}, [this] { check(); });
    }
    tidy(own);
    const auto now = member_.clock().wall();
    std::map<std::int64_t, const Plan*> by_time;
    for (const auto& plan : own) {
        const auto found = failures_.find(plan.key());
        const auto failed = found == failures_.end() ? Failures{.count = 1} : found->second;
        const auto retry_ms = kMinuteMs << std::min(failed.count - 1, 8U);
        const auto last = failed.last > now ? WallTime{} : failed.last;
        by_time.emplace(due_at(view, plan, now, retry_ms, last).ms, &plan);
    }
    if (by_time.empty()) return;
    const auto wait = by_time.begin()->first - now.ms;
    if (wait <= 0) return start(*by_time.begin()->second);
    // The wall clock may be set meanwhile.
    alarm_.set_in(std::chrono::milliseconds{std::min(wait, 10 * kMinuteMs)}, [this] { check(); });
}

// Withdraws the records of removed volumes, and removes the local copies that are not read any
// more.
void Scheduler::tidy(const std::vector<Plan>& own) {
    const auto& view = member_.cluster().view();
    const auto& index = placement::copy_index(view);
    agent::HostFacts withdrawn;
    for (const auto& [id, records] : index.backups()) {
        if (id == placement::state_backup_id()) continue;
        if (records.contains(view.self) && !view.holder(id) && index.copies_of(id).empty()) {
            withdrawn.facts.push_back({placement::backup_key(id), std::nullopt});
        }
    }
    if (!withdrawn.facts.empty()) member_.publish(std::move(withdrawn));
    Words wanted;
    for (const auto& plan : own) {
        if (plan.options.from == job::BackupSource::Copy) wanted.push_back(plan.key());
    }
    if (std::exchange(local_copies_, wanted) == wanted) return;
    run_task(member_, "tidy", {.worker = worker_, .here = true}, [](const Result<json>&) {});
}

void Scheduler::start(const Plan& plan) {
    is_busy_ = true;
    Task task{.worker = worker_,
              .target = find_target(member_.cluster()).value_or(Target{}),
              .volume = job::to_string(plan.volumes.front()),
              .here = true};
    // Without a target an attempt costs nothing, so the delay does not grow.
    auto done = [weak = weak_from_this(), key = plan.key(),
                 counts = !task.target.url.empty()](const Result<json>& result) {
        const auto self = weak.lock();
        if (!self) return;
        ++self->failures_[key].count;
        self->failures_[key].last = self->member_.clock().wall();
        if (!counts) self->failures_[key].count = 1;
        if (result && result->at("problems").empty()) self->failures_.erase(key);
        // The new records reach the view once they are on disk.
        self->alarm_.set_in(std::chrono::seconds{2}, [scheduler = self.get()] {
            scheduler->is_busy_ = false;
            scheduler->check();
        });
    };
    run_task(member_, "now", std::move(task), std::move(done));
}

}  // namespace shoal::host::backup
