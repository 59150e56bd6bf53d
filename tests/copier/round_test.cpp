#include "tests/copier/rig.h"

#include <fcntl.h>
#include <sys/resource.h>
#include <thread>

namespace shoal::host::copier {
namespace {

struct Round : ::testing::Test, Rig {};

TEST_F(Round, SendsOnlyChangedBlocksAndDoesNotPauseWhenIdle) {
    use_mock_cgroup();
    sh("noise 2000000 >src/a.0/f");
    const auto first = sound_round();
    EXPECT_GE(first.receiver.size, 2'000'000U);
    EXPECT_GT(first.receiver.pause_ms, 0U);
    const auto idle = sound_round();
    EXPECT_FALSE(idle.asked);
    EXPECT_EQ(idle.receiver.pause_ms, 0U);
    sh("echo x 1<>src/a.0/f");
    EXPECT_THAT(differences(), HasSubstr(">fc"));
    EXPECT_LT(sound_round().sent, 18'000U);
    for (const auto* loss : {"rm index", "truncate -s 200 index", "rm disk/copy/state"}) {
        sh(loss);
        EXPECT_LT(sound_round().sent, 10'000U) << loss;
    }
}

TEST_F(Round, KeepsHolesWithoutReadingThem) {
    sh("truncate -s 1T src/a.0/f; echo end >>src/a.0/f");
    EXPECT_LT(round().receiver.size, 1'000'000U);
    EXPECT_EQ(sh("tail -c 4 disk/copy/volumes/a.0/f"), "end\n");
}

TEST_F(Round, FollowsRootsToDirectoriesAndFiles) {
    sh("rmdir src/b.0; echo 1 >src/b.0; echo 1 >src/a.0/f; ln -s src/a.0 a; ln -s src/b.0 b");
    send.roots = {{"a.0", home + "/a"}, {"b.0", home + "/b"}};
    sound_round();
    sh("echo 2 >new; mv new src/b.0");
    sound_round();
}

TEST_F(Round, AnExcludedRootArrivesEmptyAndCausesNoPause) {
    sh("echo 1 >src/b.0/f; chmod 1751 src/b.0");
    sound_round();
    send.roots[1].excluded = true;
    EXPECT_EQ(round().sender.error, "");
    EXPECT_EQ(sh("find disk/copy/volumes/b.0 -printf %m"), "1751");
    sh("echo 2 >src/b.0/g");
    EXPECT_FALSE(round().asked);
    send.roots[1].excluded = false;
    sound_round();
}

TEST_F(Round, FailsForAMissingOrReplacedRoot) {
    sh("echo 1 >src/a.0/f");
    sound_round();
    sh("cp -a src old; mv src/a.0 away");
    EXPECT_THAT(round().receiver.error, HasSubstr("a.0: No such file"));
    sh("mkdir src/a.0");
    EXPECT_THAT(round().receiver.error, HasSubstr("not the directory that was copied before"));
    send.roots.erase(send.roots.begin());
    EXPECT_THAT(round().sender.error, HasSubstr("other volumes"));
    EXPECT_EQ(differences("old"), "");
}

TEST_F(Round, NoticesAndRepairsChangesToTheCopy) {
    sh("mkdir src/a.0/d; echo 1 >src/a.0/d/f");
    sound_round();
    for (const std::string change :
         {"rm -r ../volumes", "rm -r a.0", "rm a.0/d/f", "touch b.0/x c.0", "chmod 600 a.0/d/f",
          "echo 2 >a.0/d/f; touch -r $0/src/a.0/d/f a.0/d/f"}) {
        sh("cd disk/copy/volumes; " + change);
        EXPECT_NE(verify(), "") << change;
        sound_round();
    }
    sh("touch src/b.0/x");
    before_freeze = [&] { sh("echo 2 >disk/copy/volumes/a.0/d/f"); };
    EXPECT_THAT(round().receiver.error, HasSubstr("another program changed"));
    EXPECT_THAT(verify(), HasSubstr("copy/accept"));
    sh("touch disk/copy/accept");
    EXPECT_EQ(verify(), "");
    sh("test ! -e disk/copy/accept");
    sound_round();
}

TEST_F(Round, AFirstCopyThatLostAFileIsIncomplete) {
    sh("echo 1 >src/a.0/f");
    before_freeze = [&] {
        await_condition([&] { return std::filesystem::remove(home + "/disk/copy/volumes/a.0/f"); });
    };
    EXPECT_NE(round().receiver.error, "");
    EXPECT_THAT(verify(), HasSubstr("incomplete"));
}

TEST_F(Round, NeverWritesThroughTheLinksOfAnAdoptedCopy) {
    sh("mkdir -p host disk/copy/volumes/b.0; echo host >host/f; echo new | tee src/a.0/f src/b.0/f;"
       "ln -s $0/host disk/copy/volumes/a.0; ln host/f disk/copy/volumes/b.0/f");
    EXPECT_THAT(verify(), HasSubstr("incomplete"));
    EXPECT_EQ(await_event(start_child(AdoptOptions{receive.directory})).error, "");
    EXPECT_EQ(verify(), "");
    sound_round();
    EXPECT_EQ(sh("cat host/f; stat -c %a disk/copy"), "host\n700\n");
}

TEST_F(Round, CopiesLongPathsAndRefusesEndlessNesting) {
    sh("mkdir -p src/a.0/$(seq -s / 100001 100999)");
    EXPECT_EQ(round().sender.error, "");
    sh("rm index");
    EXPECT_EQ(round().sender.error, "");
    EXPECT_EQ(sh("find disk/copy/volumes/a.0 | wc -l"), "1000\n");
    sh("mkdir -p src/b.0/$(seq -s / 3000)");
    EXPECT_THAT(round().receiver.error, HasSubstr("nested more than 1000 deep"));
    EXPECT_EQ(verify(), "");
    sh("ln -s $0/disk src/a.0/link");
    EXPECT_TRUE(remove_copy(home + "/src"));
    EXPECT_EQ(verify(), "");
    EXPECT_TRUE(remove_copy(receive.directory));
    EXPECT_TRUE(remove_copy(receive.directory));
    sh("test ! -e src; rmdir disk");
}

TEST_F(Round, SwappedLinksAndFifosLeadNowhere) {
    sh("mkdir outside; echo secret >outside/f; cd src/a.0; mkdir d; echo 1 | tee d/f f g;"
       "ln -s $0/outside D; ln -s $0/outside/f F; mkfifo G");
    const os::Descriptor root{::open(send.roots[0].path.c_str(), O_PATH | O_CLOEXEC)};
    const std::jthread swapper{[&](const std::stop_token& stop) {
        while (!stop.stop_requested()) {
            for (const auto& [one, other] : {std::pair{"d", "D"}, {"f", "F"}, {"g", "G"}}) {
                ::renameat2(root.get(), one, root.get(), other, RENAME_EXCHANGE);
            }
        }
    }};
    for (int i = 0; i < 40; ++i) {
        ASSERT_EQ(round().sender.error, "");
        ASSERT_EQ(sh("grep -r secret disk outside"), "outside/f:secret\n");
    }
}

TEST_F(Round, TheLimitsOfAPauseApplyOnlyWithCgroups) {
    use_mock_cgroup();
    send.max_spool = 1U << 20U;
    const auto write = [&] {
        sh("noise 3M >src/a.0/big; noise 999K >src/a.0/f; cp src/a.0/f src/a.0/g");
    };
    before_freeze = write;
    EXPECT_THAT(
        round().receiver.error,
        HasSubstr("1 MiB changed during the round; the largest file being written is a.0/big"));
    EXPECT_EQ(sh("cat cgroup/cgroup.freeze"), "0\n");
    send.max_pause_ms = 20;
    sh("echo frozen 0 >cgroup/cgroup.events");
    EXPECT_THAT(round().receiver.error, HasSubstr("did not freeze"));
    cgroups.clear();
    send.max_pause_ms = 0;
    before_freeze = write;
    sound_round();
}

TEST_F(Round, SkipsACgroupOnlyIfItIsGone) {
    cgroups = {home};
    EXPECT_THAT(round().sender.error, HasSubstr("cgroup.freeze"));
    cgroups = {home + "/gone"};
    sound_round();
}

TEST_F(Round, StreamsInBoundedMemory) {
    use_mock_cgroup();
    sound_round();
    sh("yes a | head -c 100M >src/a.0/f");
    before_freeze = [&] { sh("yes b | head -c 100M 1<>src/a.0/f"); };
    sound_round();
    rusage children{};
    ASSERT_EQ(::getrusage(RUSAGE_CHILDREN, &children), 0);
    EXPECT_LT(children.ru_maxrss, 64 << 10);
}

}  // namespace
}  // namespace shoal::host::copier
