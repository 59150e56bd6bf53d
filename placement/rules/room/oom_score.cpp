#include "placement/rules/room/oom_score.h"

#include "node/job/served_job.h"
#include "placement/rules/room/precedence.h"

#include <algorithm>
#include <optional>

namespace shoal::placement {
namespace {

bool is_writable_storage(const job::Mount& mount) {
    const bool persists = mount.kind == job::MountKind::Volume ||
                          mount.kind == job::MountKind::Bind || mount.kind == job::MountKind::Share;
    return persists && !mount.read_only && mount.container.empty();
}

std::optional<std::int32_t> stated_oom_score(const View& view, const job::Spec& spec) {
    const auto score = spec.container.process.oom_score_adj;
    // A replica outlives a change of this flag, so the job in force decides.
    const job::Spec* current = view.spec(spec.name);
    if (score != 0 || (current == nullptr ? spec : *current).zero_oom_score) return score;
    return std::nullopt;
}

std::int32_t default_oom_score(const job::Spec& spec) {
    if (work_class(spec) == WorkClass::Batch) return kBatchOomScore;
    const job::Template& container = spec.container;
    const bool is_protected = container.need.memory_bytes != 0 ||
                              container.reservation.memory_bytes != 0 ||
                              std::ranges::any_of(container.mounts, is_writable_storage);
    return is_protected ? 0 : kUnreservedOomScore;
}

}  // namespace

std::int32_t oom_score(const View& view, const job::Spec& spec) {
    if (const auto stated = stated_oom_score(view, spec)) return *stated;
    const job::Spec* service = view.spec(job::served_job(spec));
    if (service == nullptr) return default_oom_score(spec);
    return std::max(0, stated_oom_score(view, *service).value_or(default_oom_score(*service)));
}

}  // namespace shoal::placement
