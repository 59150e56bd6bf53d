// A release can move a volume between two jobs that both stay, as when a service leaves the pod of
// another one. The former writer and the new one then never run together.
#include "node/base/mutant.h"
#include "placement/executor/handover.h"
#include "placement/executor/pod.h"
#include "placement/model/image_group.h"
#include "placement/rules/upkeep.h"
#include "placement/rules/waiting.h"

#include <algorithm>
#include <chrono>
#include <utility>

namespace shoal::placement {
namespace {

constexpr Duration kFormerWriterPoll = std::chrono::milliseconds{250};

bool is_writer_of(const Template& container, const std::string& volume) {
    return std::ranges::any_of(container.mounts, [&](const Mount& mount) {
        return mount.kind == MountKind::Volume && mount.source == volume && !mount.read_only;
    });
}

// Whether the replica writes to the volume, but the version of its job that is in force does not.
bool is_former_writer(const View& view, const Promise& replica, const std::string& volume) {
    const job::Spec* spec = view.spec(replica.slot.job);
    return spec != nullptr && !job::is_batch(replica.spec) &&
           is_writer_of(replica.spec.container, volume) && !is_writer_of(spec->container, volume);
}

// Whether the replicas belong to two services of one project, and both write to the volume.
bool are_both_writers(const std::string& volume, const Promise& a, const Promise& b) {
    const auto writes = [&](const Promise& replica) {
        return !job::is_batch(replica.spec) && is_writer_of(replica.spec.container, volume);
    };
    const auto project = job::project_of(a.slot.job);
    return a.slot.job != b.slot.job && !project.empty() && project == job::project_of(b.slot.job) &&
           writes(a) && writes(b);
}

// False for a job that has shared the volume with the former writer all along.
bool has_volume_moved(const View& view, const std::string& volume, const Promise& from,
                      const Promise& to) {
    const job::Spec* taker = view.stored(to.slot.job);
    if (taker == nullptr || !are_both_writers(volume, from, to) ||
        !is_former_writer(view, from, volume) || is_former_writer(view, to, volume))
        return false;
    const auto& before = taker->before;
    if (before && before->template_gen != to.spec.template_gen &&
        is_writer_of(before->container, volume))
        return false;
    if (taker->release.id == view.stored(from.slot.job)->release.id) return true;
    // A later release has changed only one of the two jobs before the move was complete.
    return taker->release.number > from.spec.release.number && !has_been_healthy(view, to.spec);
}

// Whether the former writer's job is not updated until `taker` runs.
bool is_replaced_only_after(const View& view, const Promise& former, const std::string& taker) {
    const auto partners = turn_partners(view, *view.spec(former.slot.job));
    return std::ranges::count(dependency_names(view, former.spec), taker) != 0 ||
           std::ranges::count(partners, taker, &job::Spec::name) != 0;
}

// Two jobs that exchange volumes would wait for each other, so such a predecessor stops first.
bool has_predecessor_that_gives_up_a_volume(const View& view, const Ledger& ledger,
                                            const Promise& next) {
    const Promise* predecessor = ledger.find({next.slot, next.after});
    return predecessor != nullptr &&
           std::ranges::any_of(predecessor->spec.container.mounts, [&](const Mount& mount) {
               return is_former_writer(view, *predecessor, mount.source);
           });
}

}  // namespace

// A former writer that has not begun is no obstacle, because it waits for the new writer.
std::vector<const Promise*> Executor::Handover::former_writers() const {
    std::vector<const Promise*> out;
    for (const VolumeId& id : volumes_of(promise_.spec.container.mounts, id_.slot.index)) {
        for (const Promise* other : executor_.ledger_.with_volume(id)) {
            if (!has_volume_moved(view_, id.name, *other, promise_)) continue;
            const Run* run = executor_.runs_.find({other->slot, other->epoch});
            if (run == nullptr) continue;
            if (run->state != ClaimState::Awarded || (run->pod && run->pod->has_containers()))
                out.push_back(other);
        }
    }
    return out;
}

// A replica can get the last good version of its job, which still writes to the volume. An award
// can also arrive before its release, which alone tells whether two writers are meant to share.
const Promise* Executor::Handover::rival_writer() const {
    const auto known = view_.jobs.find(id_.slot.job);
    const bool is_early =
        known == view_.jobs.end() || known->second.gen < promise_.spec.template_gen;
    for (const VolumeId& id : volumes_of(promise_.spec.container.mounts, id_.slot.index)) {
        for (const Promise* other : executor_.ledger_.with_volume(id)) {
            if (is_early ? are_both_writers(id.name, promise_, *other)
                         : has_volume_moved(view_, id.name, promise_, *other))
                return other;
        }
    }
    return nullptr;
}

bool Executor::Handover::waits_for_former_writer() {
    const bool has_begun = run_.restarts != 0 || (run_.pod && run_.pod->has_containers());
    if (has_begun || SHOAL_MUTANT(StartBesideFormer) ||
        has_predecessor_that_gives_up_a_volume(view_, executor_.ledger_, promise_))
        return false;
    const auto former = former_writers();
    const Promise* writer = former.empty() ? rival_writer() : former.front();
    if (writer == nullptr) return false;
    auto detail =
        own_words("waits for " + to_string(writer->slot) + " to stop writing to its volume");
    if (run_.detail != detail)
        executor_.set_state(now_, id_, ClaimState::Awarded, std::move(detail), out_);
    run_.act_at = now_ + kFormerWriterPoll;
    for (const Promise* other : former) {
        if (!other->draining && is_replaced_only_after(view_, *other, id_.slot.job))
            executor_.stop(now_, {other->slot, other->epoch}, StopReason::Replaced, out_);
    }
    return true;
}

}  // namespace shoal::placement
