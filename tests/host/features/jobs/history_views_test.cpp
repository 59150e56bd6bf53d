// The rows of `shoal history`: their order, and the fields that each release has changed.
#include "node/host/features/jobs/history_views.h"

#include "tests/agent/lone.h"

#include <gmock/gmock.h>

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

namespace shoal::host {
namespace {

// The job has no replicas and no restart policy, so its releases get no verdicts.
struct HistoryView : testing::Test {
    HistoryView() { (void)lone.starts(); }

    // The image is the message of the release too.
    void deploy(const std::string& image) {
        ++requests;
        job::Spec spec{.name = "web", .replicas = 0, .restart = job::RestartPolicy::Never};
        spec.container.image = image;
        agent::ClientJob request{.request = requests, .spec = spec, .submission = {9, requests}};
        request.release = job::ReleaseInfo{.id = {1, requests}, .message = image};
        (void)lone.synced(lone.step(request));
    }

    agent::Lone lone;
    std::uint64_t requests = 0;
};

TEST_F(HistoryView, ListsTheReleaseThatTookEffectBeforeAConcurrentOne) {
    deploy("first");
    deploy("winner");
    auto lost = placement::record_release(lone.view(), *lone.view().wish("web"));
    lost.spec.release.id = SubmissionId{2, 1};  // By its ID alone, it would be listed first.
    lost.spec.release.message = "loser";
    lost.until = lost.spec.release.number;
    const agent::ClientWrite record{.request = 100,
                                    .key = "past/web@2-2-lost",
                                    .body = Blob{placement::encode_release_record(lost)},
                                    .submission = {9, 100}};
    (void)lone.synced(lone.step(record));

    std::vector<std::string> messages;
    for (const auto& row : view_history(lone.agent(), history_of(lone.agent(), "web").value())) {
        messages.push_back(row.message);
    }
    EXPECT_THAT(messages, testing::ElementsAre("winner", "loser", "first"));
}

TEST_F(HistoryView, ComparesAReleaseWithItsPredecessorAfterAnAutomaticRollback) {
    deploy("a");
    deploy("b");
    deploy("c");
    auto history = history_of(lone.agent(), "web").value();
    // Release 2 was rolled back to release 1, and only the restored copy of that is still kept.
    std::swap(history.jobs.at(0).at(1), history.jobs.at(0).at(2));

    std::vector<std::string> changed;
    for (const auto& row : view_history(lone.agent(), history)) {
        changed.push_back(nlohmann::json(row.jobs.at(0).changed).dump());
    }
    EXPECT_THAT(changed, testing::ElementsAre(R"(["image"])", R"(["image"])", "[]"));
}

}  // namespace
}  // namespace shoal::host
