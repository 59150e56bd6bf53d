// `x-shoal.standby` and `x-shoal.backup` of the file, of services and of volumes.
#include "node/compose/hook_jobs.h"
#include "tests/compose/files.h"

#include <gmock/gmock.h>

namespace shoal::compose {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

TEST(Protection, AServiceOverridesTheFileSettingBySetting) {
    const auto services = loaded(R"(
x-shoal: {standby: {every: 10s, copies: 3}, backup: {keep: {daily: 1, weekly: 2, monthly: 3}}}
services:
  db:
    image: db
    x-shoal:
      standby: {copies: 2, max_pause: 1s, after: 2s, max_loss: 1m, unwitnessed: true}
      backup: {schedule: "@hourly", timezone: Asia/Tokyo, from: running}
  cache: {image: cache, x-shoal: {standby: false, backup: false}}
  agent: {image: agent, deploy: {mode: global}}
)")
                              .services;
    ASSERT_EQ(services.size(), 3U);
    EXPECT_EQ(services[0].job.standby, (job::StandbyOptions{2, 10'000, 1000, 2000, 60'000, true}));
    EXPECT_EQ(services[0].job.backup, (job::BackupOptions{true, "@hourly", "Asia/Tokyo", 1, 2, 3,
                                                          job::BackupSource::Running}));
    EXPECT_EQ(services[1].job.standby, job::StandbyOptions{});
    EXPECT_EQ(services[1].job.backup, job::BackupOptions{.disabled = true});
    EXPECT_EQ(services[2].job.standby, job::StandbyOptions{});
    EXPECT_TRUE(services[2].job.backup.enabled);
}

TEST(Protection, AVolumeOverridesItsServices) {
    const auto project = loaded(R"(
services:
  db:
    image: db
    volumes: ["data:/data/:rw", {type: volume, source: cache, target: /cache}, "/srv/x:/x"]
    x-shoal: {standby: true}
volumes:
  data: {x-shoal: {backup: true}}
  cache: {name: "c-{{.Task.Slot}}", x-shoal: {standby: false}}
)");
    const auto& spec = project.services.at(0).job;
    EXPECT_EQ(spec.standby, (job::StandbyOptions{.copies = 1, .exclude = {"c-slot"}}));
    EXPECT_TRUE(spec.backup.enabled);
    EXPECT_TRUE(spec.backup.exclude.empty()) << "nobody has excluded the others";
    EXPECT_THAT(lines_of(project.remarks), HasSubstr("empty after a takeover: c-slot"));
}

TEST(Protection, ATakeoverImpliesAStandbyOfTheServiceAndNotOfItsHooks) {
    const auto jobs = services_to_deploy(loaded(R"(
services:
  db: {image: db, pre_start: [{command: migrate}], x-shoal: {on_volume_node_loss: standby}}
)"));
    EXPECT_EQ(jobs.at(0).job.on_volume_loss, job::OnVolumeLoss::Wait);
    EXPECT_EQ(jobs.at(0).job.standby.copies, 0U);
    EXPECT_EQ(jobs.at(1).job.standby.copies, 1U);
}

TEST(Protection, RefusesWhatCannotTakeEffect) {
    const Files cases{{"standby: false, on_volume_node_loss: standby", "'false' contradicts"},
                      {"standby: 2", "expected true, false or a map"},
                      {"standby: {copies: 0}", "expected 1 to 4"},
                      {"standby: {every: 0s}", "expected 5s to 24h"},
                      {"standby: {after: soon}", "expected a duration"},
                      {"standby: {evry: 5s}", "did you mean 'every'?"},
                      {"backup: {keep: 7}", "keep: '7' is not valid"},
                      {"backup: {from: disk}", "expected copy or running"}};
    for (const auto& [keys, text] : cases) {
        EXPECT_THAT(complaints(("services: {db: {image: db, x-shoal: {" + keys).append("}}}")),
                    HasSubstr(text));
    }
    EXPECT_THAT(complaints("include: [db.yaml]",
                           {{"db.yaml", "x-shoal: {backup: true}\nservices: {db: {image: db}}"}}),
                HasSubstr("of an included file has no effect"));
    EXPECT_THAT(complaints(R"(
services: {db: {image: db, volumes: ["nas:/nas"]}}
volumes: {nas: {driver_opts: {type: nfs, device: "nas:/x"}, x-shoal: {backup: true}}}
)"),
                HasSubstr("share is not copied"));
}

}  // namespace
}  // namespace shoal::compose
