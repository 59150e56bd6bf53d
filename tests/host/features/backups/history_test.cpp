#include "node/host/features/backups/history.h"

#include "node/host/features/backups/plan.h"

#include <gtest/gtest.h>

#include <algorithm>

namespace shoal::host::backup {
namespace {

using SnapshotIds = std::set<std::string>;

// The ID is the day. With `since` 0, that tag is empty.
Snapshot made_on(int day, int since, Words tags = {}) {
    tags.push_back("run=" + std::to_string(day * kDayMs));
    tags.push_back("since=" + show_time({since * kDayMs}));
    return {std::to_string(day), tags};
}

TEST(BackupHistory, TheLosingSideIsDisplaced) {
    EXPECT_EQ(displaced_backups({made_on(5, 1), made_on(4, 3), made_on(2, 1)}, ""),
              SnapshotIds{"5"});
    EXPECT_EQ(displaced_backups({made_on(4, 3), made_on(2, 1)}, show_time({kDayMs})),
              SnapshotIds{"4"});
}

TEST(BackupHistory, TheLosingSideIsDisplacedBeforeThePresentDataHasABackup) {
    EXPECT_EQ(displaced_backups({made_on(4, 1), made_on(2, 1)}, show_time({3 * kDayMs})),
              SnapshotIds{"4"});
}

TEST(BackupHistory, AnEmptyLineageIsNeverDisplaced) {
    for (const auto& present : {std::string{}, show_time({kDayMs})}) {
        EXPECT_EQ(displaced_backups({made_on(3, 0), made_on(2, 1)}, present), SnapshotIds{});
    }
}

TEST(BackupHistory, ALineageFromTheFutureDisplacesNothingEvenAfterItsDate) {
    EXPECT_EQ(displaced_backups({made_on(30, 2), made_on(3, 2), made_on(21, 20)}, ""),
              SnapshotIds{});
}

TEST(BackupHistory, BackupsFromTheFutureTakeNoPlaceInTheRetention) {
    const auto command = retention_command({made_on(20, 1), made_on(2, 1)}, made_on(4, 1),
                                           {.keep_daily = 2, .keep_weekly = 0});
    EXPECT_EQ(std::ranges::count(command, "--keep-daily=3"), 1);
    EXPECT_EQ(std::ranges::count(command, "--keep-weekly=0"), 1);
}

TEST(BackupHistory, TheLastExportOfEachDayStaysWithItsImages) {
    auto earlier = made_on(80, 0, {"jobs=1", "uses=bb"});
    earlier.id = "earlier";
    std::vector<Snapshot> own{made_on(80, 0, {"jobs=1", "uses=aa"}),
                              earlier,
                              made_on(69, 0, {"jobs=1"}),
                              made_on(4, 0, {"image=a@sha256:aa"}),
                              made_on(3, 0, {"image=b@sha256:bb"}),
                              made_on(2, 0, {"image=c@sha256:cc"}),
                              made_on(1, 0, {"volume=rows.0"})};
    for (int day = 70; day < 100; ++day) {
        if (day != 80) own.push_back(made_on(day, 0, {"jobs=1"}));
    }
    std::ranges::stable_sort(own, std::greater{}, &Snapshot::run);
    EXPECT_EQ(expired_exports(own, {"c@sha256:cc"}, {100 * kDayMs}), (Words{"earlier", "69", "3"}));
    EXPECT_EQ(expired_exports(own, {}, {90 * kDayMs}), Words{});
}

TEST(BackupHistory, AJumpOfTheClockCountsAsOneDay) {
    std::vector<Snapshot> own;
    for (int day = 30; day > 0; --day) {
        own.push_back(made_on(day, 0, {"jobs=1"}));
    }
    EXPECT_EQ(expired_exports(own, {}, {400 * kDayMs}), Words{});
    own.insert(own.begin(), made_on(400, 0, {"jobs=1"}));
    EXPECT_EQ(expired_exports(own, {}, {401 * kDayMs}), Words{"1"});
}

}  // namespace
}  // namespace shoal::host::backup
