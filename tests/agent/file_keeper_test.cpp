// When the pieces of stored files are written and deleted, and who overrules a deletion.
#include "node/agent/file_content.h"
#include "tests/agent/lone.h"

#include <gmock/gmock.h>

#include <optional>
#include <string>

namespace shoal::agent {
namespace {

using ::testing::HasSubstr;

constexpr std::size_t kFileSize = job::kPieceBytes + 10;

struct KeptFiles : testing::Test {
    explicit KeptFiles(const Config& config = {})
        : lone(std::make_unique<tests::TestSigner>(1), config) {
        (void)lone.starts();
    }

    ClientJob with_file(char byte, std::uint32_t replicas = 0, const std::string& name = "web") {
        ++requests;
        ClientJob out{.request = requests, .spec = job(replicas), .submission = {9, requests}};
        out.spec.name = name;
        out.spec.container.files = {
            {.target = "/c", .content = to_blob(std::string(kFileSize, byte))}};
        out.pieces = job::store_files(out.spec, signer);
        return out;
    }

    WriteDone submit(const ClientJob& submitted) {
        const auto answers = all<WriteDone>(lone.synced(lone.step(submitted)));
        EXPECT_EQ(answers.size(), 1U);
        return answers.at(0);
    }

    void remove(const std::string& name) {
        ++requests;
        (void)lone.synced(lone.step(ClientWrite{
            .request = requests, .key = job::key_of(name), .submission = {9, requests}}));
    }

    // Another node has written the first piece; without a body it has deleted it.
    Effects hear_of_piece(const ClientJob& of, std::uint64_t gen, const std::optional<Blob>& body) {
        const store::Version version{.gen = gen,
                                     .tombstone = !body,
                                     .author = kBob,
                                     .submission = {8, gen},
                                     .body = body.value_or(Blob{})};
        return lone.hears(kBob, store::Message{store::Entry{of.pieces.at(0).key, version}});
    }

    // The content, or why a container would wait.
    std::string content_of(const ClientJob& of) {
        auto files = of.spec.container.files;
        const auto loaded = load_files(files, lone.agent().store(), signer);
        return loaded ? to_text(files.at(0).content.view()) : loaded.error().detail;
    }

    bool is_kept(const ClientJob& of) { return content_of(of).size() == kFileSize; }

    tests::TestSigner signer{1};
    Lone lone;
    std::uint64_t requests = 100;
};

TEST_F(KeptFiles, AreStoredOnceAndSurviveARestart) {
    const auto web = with_file('a');
    EXPECT_THAT(content_of(web), HasSubstr("waiting for the content of file /c from another node"));
    const auto done = submit(web);
    EXPECT_EQ(done.outcome, store::WriteOutcome::Done);
    EXPECT_EQ(done.key, "job/web");
    (void)submit(with_file('a', 0, "other"));
    EXPECT_LT(lone.agent().store().bytes(), kFileSize + 1000);
    lone.boots_again();
    EXPECT_TRUE(content_of(web) == std::string(kFileSize, 'a'));
}

TEST_F(KeptFiles, ADamagedOneIsNotUsedAndIsRepairedByTheNextSubmission) {
    const auto web = with_file('a');
    (void)submit(web);
    (void)lone.synced(hear_of_piece(web, 50, to_blob(std::string(job::kPieceBytes, 'b'))));
    EXPECT_THAT(content_of(web), HasSubstr("does not match its digest"));
    (void)submit(with_file('a'));
    EXPECT_TRUE(is_kept(web));
}

TEST_F(KeptFiles, AreDeletedAWhileAfterTheirLastJob) {
    const auto web = with_file('a');
    (void)submit(web);
    (void)submit(with_file('a', 0, "other"));
    remove("web");
    (void)lone.waits(minutes{15});
    EXPECT_TRUE(is_kept(web));
    remove("other");
    (void)lone.waits(minutes{9});
    EXPECT_TRUE(is_kept(web));
    (void)lone.waits(minutes{4});
    EXPECT_EQ(lone.agent().store().bytes(), 0U);
    (void)submit(with_file('a'));
    EXPECT_TRUE(is_kept(web));
}

TEST_F(KeptFiles, StayWhileAReplicaOfAnOlderTemplateHasThem) {
    const auto before = with_file('a', 1);
    (void)submit(before);
    const placement::ContainerId id{{"web", 0}, 1};
    (void)lone.synced(lone.step(RuntimeReported{{id, placement::ContainerState::Running}}));
    (void)submit(with_file('b', 1));
    (void)lone.waits(minutes{15});
    ASSERT_NE(lone.agent().placement().ledger().find(id), nullptr);
    EXPECT_TRUE(is_kept(before));
}

TEST_F(KeptFiles, ADeletionIsOverruledWhereAJobNeedsThemAndNowhereElse) {
    const auto web = with_file('a');
    (void)submit(web);
    const auto effects = hear_of_piece(web, 50, std::nullopt);
    EXPECT_TRUE(is_kept(web)) << "not even until the new version is on disk";
    (void)lone.synced(effects);
    EXPECT_GT(lone.agent().store().find(web.pieces[0].key)->gen, 50U);
    (void)lone.synced(hear_of_piece(web, 50, std::nullopt));
    EXPECT_TRUE(is_kept(web));
    remove("web");
    (void)lone.synced(hear_of_piece(web, 60, std::nullopt));
    EXPECT_FALSE(is_kept(web));
}

TEST_F(KeptFiles, ADeletionDuringTheSubmissionIsOverruled) {
    const auto web = with_file('a');
    auto effects = lone.step(web);
    Lone::append(effects, hear_of_piece(web, 50, std::nullopt));
    (void)lone.synced(effects);
    EXPECT_NE(lone.view().spec("web"), nullptr);
    EXPECT_TRUE(is_kept(web));
}

TEST_F(KeptFiles, TheAnswerCountsTheCopiesOfThePieces) {
    FileKeeper keeper{{}, lone.agent().store(), lone.agent().placement()};
    const auto web = with_file('a');
    (void)keeper.submit(web);
    const WriteDone enough{.request = web.request, .acked = 3, .wanted = 3};
    auto too_few = enough;
    too_few.outcome = store::WriteOutcome::NotEnough;
    too_few.acked = 2;
    EXPECT_TRUE(std::holds_alternative<store::Write>(keeper.written(too_few)));
    EXPECT_TRUE(std::holds_alternative<ClientJob>(keeper.written(enough)));
    too_few.key = "job/web";
    EXPECT_EQ(std::get<WriteDone>(keeper.written(enough)), too_few);
}

struct KeptFilesInASmallRegistry : KeptFiles {
    KeptFilesInASmallRegistry() : KeptFiles(Config{.store = {.bytes_max = 100'000}}) {}
};

TEST_F(KeptFilesInASmallRegistry, AJobIsNotWrittenWithoutItsFiles) {
    const auto done = submit(with_file('a'));
    EXPECT_EQ(done.outcome, store::WriteOutcome::TooLarge);
    EXPECT_THAT(done.why, HasSubstr("the cluster state is full"));
    EXPECT_EQ(lone.agent().store().find("job/web"), nullptr);
}

}  // namespace
}  // namespace shoal::agent
