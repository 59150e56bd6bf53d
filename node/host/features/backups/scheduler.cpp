#include "node/host/features/backups/scheduler.h"

#include "node/agent/secret_content.h"
#include "node/host/features/backups/tasks.h"
#include "placement/model/backup_default.h"
#include "placement/model/copy_index.h"
#include "placement/model/state_backup.h"

#include <algorithm>

namespace shoal::host::backup {
namespace {

// A forgotten node takes its records with it. So each node with the volume or a copy of it repeats
// the record of the last backup, and all withdraw theirs once the volume is removed.
agent::HostFacts changed_backup_records(const placement::View& view) {
    const auto& index = placement::copy_index(view);
    const auto is_own = [&](const auto& copy) { return copy.node == view.self; };
    agent::HostFacts out;
    for (const auto& [id, records] : index.backups()) {
        if (id == placement::state_backup_id()) continue;
        const auto own = records.find(view.self);
        const auto copies = index.copies_of(id);
        if (own != records.end() && !view.holder(id) && copies.empty())
            out.facts.push_back({placement::backup_key(id), std::nullopt});
        if (view.holder(id) != view.self && std::ranges::none_of(copies, is_own)) continue;
        const auto* last = placement::backup_of(view, id);
        if (last == nullptr || (own != records.end() && own->second == *last)) continue;
        out.facts.push_back({placement::backup_key(id), Blob{placement::encode_backup(*last)}});
    }
    return out;
}

}  // namespace

void Scheduler::watch(Changes& changes) {
    changes.await({std::string{agent::kJobPrefix}, std::string{agent::kVolumePrefix},
                   std::string{placement::kBackupPrefix}, agent::secret_key(kTargetSecret),
                   std::string{placement::kBackupDefaultKey}, "node/"},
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
    auto own = is_any_job_asking() || view.backs_up_by_default ? plans(view) : std::vector<Plan>{};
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

// Updates this node's records, and removes the local copies that are not read any more.
void Scheduler::tidy(const std::vector<Plan>& own) {
    auto records = changed_backup_records(member_.cluster().view());
    if (!records.facts.empty()) member_.publish(std::move(records));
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
