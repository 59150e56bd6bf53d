#include "cli/deploy/share_plan.h"

#include "cli/deploy/protection_notes.h"
#include "node/job/shares.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace shoal::cli {

std::string share_protection_note(const Job& job) {
    const bool has_share = std::ranges::any_of(
        job.mounts, [](const api::JobMount& mount) { return mount.type == "share"; });
    if (!has_share || (!job_wants_standby(job) && !job_wants_backup(job))) return {};
    return "a share gets no standby or backup, so protect its data on its server";
}

std::vector<std::string> share_lines(const Job& job) {
    std::vector<std::string> out;
    bool writes = false;
    for (const auto& mount : job.mounts) {
        if (mount.type != "share") continue;
        const job::Mount share{.kind = job::MountKind::Share,
                               .read_only = mount.read_only,
                               .fs_type = mount.fs_type,
                               .device = mount.device,
                               .options = mount.options};
        writes = writes || job::is_writable_share(share);
        out.push_back(fmt::format("{} is {} ({}), the same for all replicas", mount.source,
                                  job::share_location(share), share.fs_type));
    }
    if (auto note = share_protection_note(job); !note.empty()) out.push_back(std::move(note));
    if (!writes) return out;
    out.emplace_back(
        job.update.order == "start-first"
            ? "order: start-first, so a replica and its replacement both write for a time"
            : "order: stop-first, so a replica stops before its replacement starts");
    out.emplace_back(
        job.on_partition == "keep"
            ? "on_partition: keep, so a replica is replaced only once its node is declared dead"
            : "on_partition: replace, so an unreachable replica may write beside its replacement");
    return out;
}

}  // namespace shoal::cli
