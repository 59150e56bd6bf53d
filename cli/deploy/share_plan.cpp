#include "cli/deploy/share_plan.h"

#include "node/job/shares.h"

#include <fmt/format.h>

namespace shoal::cli {

std::vector<std::string> share_lines(const Json& job) {
    std::vector<std::string> out;
    bool writes = false;
    for (const auto& mount : items_at(job, "mounts")) {
        if (text_at(mount, "type") != "share") continue;
        const job::Mount share{.kind = job::MountKind::Share,
                               .read_only = is_set(mount, "read_only"),
                               .fs_type = text_at(mount, "fs_type"),
                               .device = text_at(mount, "device"),
                               .options = text_at(mount, "options")};
        writes = writes || job::is_writable_share(share);
        out.push_back(fmt::format("{} is {} ({}), the same for all replicas",
                                  text_at(mount, "source"), job::share_location(share),
                                  share.fs_type));
    }
    if (!writes) return out;
    out.emplace_back(
        text_at(member(job, "update"), "order") == "start-first"
            ? "order: start-first, so a replica and its replacement both write for a time"
            : "order: stop-first, so a replica stops before its replacement starts");
    out.emplace_back(
        text_at(job, "on_partition") == "keep"
            ? "on_partition: keep, so a replica is replaced only once its node is declared dead"
            : "on_partition: replace, so an unreachable replica may write beside its replacement");
    return out;
}

}  // namespace shoal::cli
