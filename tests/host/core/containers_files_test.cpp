// A container whose stored file has not arrived waits for it, and says so.
#include "node/host/core/containers.h"
#include "tests/agent/lone.h"

#include <gmock/gmock.h>

#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace shoal::host {
namespace {

struct RecordingRuntime : Runtime {
    void list(Listed /*done*/) override {}

    void start(const placement::StartContainer& request) override { started.push_back(request); }

    void reload(const placement::ReloadContainer& /*request*/, Checked /*done*/) override {}

    void stop(const placement::StopContainer& /*request*/) override {}

    void check(const placement::CheckContainer& /*request*/, Checked /*done*/) override {}

    std::vector<placement::StartContainer> started;
};

// The job has come without its file, which has two pieces, and its replica is to start.
struct AwaitedFile : testing::Test {
    AwaitedFile() {
        (void)lone.starts();
        containers.begin(lone.agent(), containers.open());
        auto spec = agent::job();
        spec.container.files = {{.target = "/dashboards", .content = content}};
        pieces = job::store_files(spec, signer);
        request = tests::all<agent::StartContainer>(lone.submits(spec)).at(0);
        containers.start(request);
    }

    void arrives(std::size_t index) {
        const auto& piece = pieces.at(index);
        (void)lone.synced(lone.step(agent::ClientWrite{.key = piece.key, .body = piece.bytes}));
        containers.files_changed();
    }

    [[nodiscard]] const std::vector<placement::StartContainer>& started() const {
        return static_cast<RecordingRuntime*>(containers.runtime())->started;
    }

    const Blob content = to_blob(std::string(job::kPieceBytes, 'a') + "b");
    tests::TestSigner signer{1};
    agent::Lone lone;
    asio::io_context loop;
    Containers containers{
        loop,
        {.make_runtime = [](const Runtime::Report&) -> Result<std::unique_ptr<Runtime>> {
             return std::make_unique<RecordingRuntime>();
         },
         .feed = [this](const agent::Input& input) { (void)lone.synced(lone.step(input)); },
         .ready = [] {},
         .signer = &signer}};
    std::vector<job::FilePiece> pieces;
    agent::StartContainer request;
};

TEST_F(AwaitedFile, TheContainerStartsOnceWhenAllOfItIsThere) {
    const auto claims = lone.view().claims_of(request.id.slot);
    ASSERT_EQ(claims.size(), 1U);
    EXPECT_EQ(claims.front().claim.state, placement::ClaimState::Pulling);
    EXPECT_THAT(claims.front().claim.detail,
                testing::HasSubstr("waiting for the content of file /dashboards"));
    arrives(0);
    EXPECT_TRUE(started().empty());
    arrives(1);
    containers.files_changed();
    ASSERT_EQ(started().size(), 1U);
    EXPECT_TRUE(started().front().container.files.at(0).content == content);
}

TEST_F(AwaitedFile, AContainerThatWasStoppedMeanwhileDoesNotStart) {
    containers.stop({.id = request.id});
    arrives(0);
    arrives(1);
    EXPECT_TRUE(started().empty());
}

}  // namespace
}  // namespace shoal::host
