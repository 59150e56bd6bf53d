// Crashes, broken streams and malformed steps.
#include "node/volumes/copier/messages.h"
#include "tests/copier/rig.h"

namespace shoal::host::copier {
namespace {

// Plants a fault at step 1, 2 and so on, until a round gets through. Returns the number of steps.
unsigned at_every_step(const std::function<void(Rig&, unsigned)>& plant) {
    for (unsigned step = 1;; ++step) {
        SCOPED_TRACE(step);
        Rig rig;
        rig.use_mock_cgroup();
        rig.prepare_tricky_round();
        plant(rig, step);
        const auto outcome = rig.round();
        rig.expect_old_or_new(outcome);
        rig.sender_fault = rig.receiver_fault = "";
        rig.cut_at = SIZE_MAX;
        rig.sound_round();
        if (::testing::Test::HasFailure() ||
            (outcome.sender.error + outcome.receiver.error).empty())
            return step;
    }
}

TEST(EveryStep, TheReceiverIsKilled) {
    EXPECT_GT(at_every_step(
                  [](Rig& rig, unsigned n) { rig.receiver_fault = "kill " + std::to_string(n); }),
              40U);
}

TEST(EveryStep, TheReceiversDiskIsFull) {
    EXPECT_GT(at_every_step(
                  [](Rig& rig, unsigned n) { rig.receiver_fault = "full " + std::to_string(n); }),
              40U);
}

TEST(EveryStep, TheSenderIsKilledOrItsDiskIsFull) {
    EXPECT_GT(
        at_every_step([](Rig& rig, unsigned n) { rig.sender_fault = "kill " + std::to_string(n); }),
        8U);
    EXPECT_GT(
        at_every_step([](Rig& rig, unsigned n) { rig.sender_fault = "full " + std::to_string(n); }),
        4U);
}

TEST(EveryStep, TheStreamIsCut) {
    // No frame is shorter than 24 bytes.
    EXPECT_GT(at_every_step([](Rig& rig, std::size_t n) { rig.cut_at = n * 24; }), 40U);
}

struct Faults : ::testing::Test, Rig {
    // Sends these steps as a round, and returns the receiver's error.
    std::string offer(const std::vector<std::pair<Tag, Bytes>>& steps) const {
        Framing framing;
        Bytes stream;
        framing.append({Tag::Hello, kFormat, wire::encode(Hello{1, {{"a.0", {}}, {"b.0", {}}}})},
                       stream);
        for (const auto& [tag, payload] : steps) {
            framing.append({tag, 0, payload}, stream);
        }
        framing.append({Tag::End}, stream);
        framing.append({Tag::Close, 0, wire::encode(Closing{})}, stream);
        const auto ends = socket_pair();
        EXPECT_EQ(::write(ends[0].get(), stream.data(), stream.size()), std::ssize(stream));
        return await_event(start_child(receive, ends[1].get())).error;
    }

    static Bytes entry(const std::string& name, std::uint32_t type) {
        return wire::encode(Entry{name, type | 0777U, ::geteuid(), ::getegid(), 0, 0, 1, "x"});
    }
};

TEST_F(Faults, AnInterruptedFirstCopyIsIncompleteAndIsResumed) {
    sh("noise 4000000 >src/a.0/f");
    cut_at = 3'000'000;
    EXPECT_THAT(round().receiver.error, HasSubstr("was lost"));
    EXPECT_THAT(verify(), HasSubstr("incomplete"));
    cut_at = SIZE_MAX;
    EXPECT_LT(sound_round().sent, 1'100'000U);
}

TEST_F(Faults, AChangeToAHalfAppliedCopyIsRepaired) {
    sh("echo 1 >src/a.0/f");
    sound_round();
    sh("touch src/b.0/new");
    for (int step = 1; !std::filesystem::exists(home + "/disk/copy/volumes/b.0/new"); ++step) {
        receiver_fault = "kill " + std::to_string(step);
        ASSERT_NE(round().receiver.error, "");
    }
    sh("echo 2 >disk/copy/volumes/a.0/f");
    receiver_fault = "";
    sound_round();
}

TEST_F(Faults, ADamagedByteFailsTheRound) {
    sound_round();
    sh("cp -a src old; noise 2M >src/a.0/f");
    flip_at = 5000;
    EXPECT_THAT(round().sender.error, HasSubstr("wrong checksum"));
    EXPECT_EQ(differences("old"), "");
}

TEST_F(Faults, SilenceAndAStuckDiskTimeOut) {
    send.timeout_ms = receive.timeout_ms = 200;
    for (const auto& task : {Task{send}, Task{receive}}) {
        const auto ends = socket_pair();
        EXPECT_THAT(await_event(start_child(task, ends[0].get())).error, HasSubstr("no progress"));
    }
    receive.timeout_ms = 60'000;
    sh("noise 777 >src/a.0/f");
    sender_fault = "stuck 777";
    EXPECT_THAT(round().sender.error, HasSubstr("no progress"));
}

TEST_F(Faults, KeepalivesCoverLongSilentWork) {
    sh("head -c 25M /dev/zero >src/a.0/f");
    send.timeout_ms = receive.timeout_ms = 3000;
    sender_fault = "slow 20";  // 200 reads
    before_freeze = [&] { sh("rm src/a.0/f"); };
    sound_round();
}

TEST_F(Faults, MalformedStepsChangeNothing) {
    sound_round();
    const std::vector<std::pair<Tag, Bytes>> steps{
        {Tag::Enter, to_bytes("..")},
        {Tag::Remove, to_bytes("../b.0")},
        {Tag::Remove, {}},
        {Tag::Remove, Bytes{'.', '.', 0}},
        {Tag::Create, entry(home + "/f", S_IFREG)},
        {Tag::Create, entry("f", S_IFBLK)},
        {Tag::Create, to_bytes("text")},
        {Tag::Data, to_bytes("x")},
        {Tag::Link, wire::encode(HardLink{"f", {"a.0", "..", "..", "state"}})},
        {Tag::Link, wire::encode(HardLink{"f"})},
        {Tag::Leave, entry("a.0", S_IFDIR)},
        {Tag::End, {}},
        {Tag::Close, wire::encode(Closing{})},
        {Tag::State, {}}};
    for (const auto& step : steps) {
        EXPECT_THAT(
            offer({{Tag::Enter, to_bytes("a.0")}, step, {Tag::Leave, entry("a.0", S_IFDIR)}}),
            HasSubstr("malformed"));
    }
    EXPECT_THAT(offer({{Tag::Create, entry("a.0", S_IFLNK)}}), HasSubstr("invalid file type"));
    EXPECT_THAT(offer({{Tag::Remove, to_bytes("a.0")}}), HasSubstr("wrong volume"));
    EXPECT_EQ(verify(), "");
    EXPECT_EQ(differences(), "");
}

TEST_F(Faults, StepsDoNotFollowLinksAndAnImpossibleRoundIsReplaced) {
    sh("mkdir outside; echo kept >outside/f; chmod 600 outside/f; ln -s $0/outside src/a.0/d; ln "
       "-s $0/outside/f src/a.0/f");
    sound_round();
    const std::pair leave{Tag::Leave, entry("a.0", S_IFDIR)};
    const std::pair enter{Tag::Enter, to_bytes("a.0")};
    for (const auto& steps : std::vector<std::vector<std::pair<Tag, Bytes>>>{
             {enter, {Tag::Patch, entry("f", S_IFREG)}, leave},
             {enter, {Tag::Create, entry("f", S_IFREG)}, leave},
             {enter, {Tag::Link, wire::encode(HardLink{"g", {"a.0", "d", "f"}})}, leave},
             {enter, {Tag::Enter, to_bytes("d")}, {Tag::Remove, to_bytes("f")}, leave, leave}}) {
        EXPECT_NE(offer(steps), "");
        EXPECT_EQ(sh("cat outside/f; stat -c %h:%a outside/f"), "kept\n1:600\n");
        EXPECT_NE(verify(), "");
        sound_round();
    }
}

}  // namespace
}  // namespace shoal::host::copier
