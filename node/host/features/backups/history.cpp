#include "node/host/features/backups/history.h"

#include "node/host/features/backups/plan.h"

#include <fmt/format.h>

#include <algorithm>

namespace shoal::host::backup {
namespace {

// Days without an export do not count. Otherwise a clock that jumps ahead, or a long shutdown,
// would expire all earlier exports at once.
std::int64_t retention_age_ms(const std::set<std::int64_t>& export_days, WallTime made,
                              WallTime now) {
    const auto days = std::ranges::count_if(export_days, [&](std::int64_t day) {
        return day >= made.ms / kDayMs && day <= now.ms / kDayMs;
    });
    return std::min(now.ms - made.ms, days * kDayMs);
}

std::set<std::int64_t> days_with_exports(const std::vector<Snapshot>& own) {
    std::set<std::int64_t> out;
    for (const auto& one : own) {
        if (one.is_export()) out.insert(one.run().ms / kDayMs);
    }
    return out;
}

}  // namespace

std::int64_t next_order(const std::vector<Snapshot>& known, std::int64_t least) {
    return known.empty() ? least : std::max(least, known.front().order() + 1);
}

// Release 0.3.0 wrote an empty "since" after a node had rejoined. That proves no displacement.
std::set<std::string> displaced_backups(const std::vector<Snapshot>& known,
                                        const std::string& present) {
    const bool has_present =
        !present.empty() && std::ranges::any_of(known, [&](const Snapshot& one) {
            return one.value("since") == present;
        });
    std::set<std::string> out;
    std::string latest;
    for (auto i = known.size(); i > 0; --i) {
        const Snapshot& one = known[i - 1];
        const auto since = one.value("since");
        // A lineage that begins after a later backup was dated by a wrong clock.
        const bool is_outdated = since < latest && latest <= show_time(one.run());
        const bool is_beside_present = !present.empty() && present < show_time(one.run());
        if (!since.empty() && (has_present ? since != present : is_outdated || is_beside_present)) {
            out.insert(one.id);
        } else {
            latest = since;
        }
    }
    return out;
}

Words retention_command(const std::vector<Snapshot>& known, const Snapshot& made,
                        const job::BackupOptions& options) {
    // restic counts from the latest date, so backups from the future would use up the places.
    std::set<std::int64_t> future_days;
    bool can_expire = false;
    for (const auto& one : known) {
        if (one.value("since") != made.value("since")) continue;
        if (one.run() > made.run()) future_days.insert(one.run().ms / kDayMs);
        can_expire = can_expire || made.run().ms - one.run().ms >= kDayMs;
    }
    if (!can_expire) return {};
    const auto keep = [&](const char* period, std::uint32_t count) {
        return fmt::format("--keep-{}={}", period, count == 0 ? 0 : count + future_days.size());
    };
    return {"forget",
            "--prune",
            "--host=shoal",
            "--group-by=host",
            "--tag=since=" + made.value("since"),
            "--keep-tag=run=" + made.value("run"),
            "--keep-within=24h",
            keep("daily", options.keep_daily),
            keep("weekly", options.keep_weekly),
            keep("monthly", options.keep_monthly)};
}

std::string image_mark(const std::string& image) {
    return image.substr(image.rfind(':') + 1, 12);
}

Words expired_exports(const std::vector<Snapshot>& own, const std::set<std::string>& images,
                      WallTime now) {
    constexpr std::size_t kArgumentsMax = 10'000;
    Words out;
    bool is_due = false;  // Pruning locks out the other nodes, so it runs about once a week.
    const auto export_days = days_with_exports(own);
    std::set<std::int64_t> days;
    std::set<std::string> used;
    for (const auto& one : own) {
        if (!one.is_export()) continue;
        const bool is_last_of_day = days.insert(one.run().ms / kDayMs).second;
        const auto kept_ms = (is_last_of_day ? 30 : 7) * kDayMs;
        if (retention_age_ms(export_days, one.run(), now) > kept_ms) {
            is_due = is_due || now.ms - one.run().ms > kept_ms + 7 * kDayMs;
            out.push_back(one.id);
            continue;
        }
        const auto marks = one.values("uses");
        used.insert(marks.begin(), marks.end());
    }
    for (const auto& one : own) {
        const auto image = one.value("image");
        if (image.empty() || images.contains(image) || used.contains(image_mark(image))) continue;
        if (retention_age_ms(export_days, one.run(), now) > 7 * kDayMs) out.push_back(one.id);
    }
    out.resize(is_due ? std::min(out.size(), kArgumentsMax) : 0);
    return out;
}

}  // namespace shoal::host::backup
