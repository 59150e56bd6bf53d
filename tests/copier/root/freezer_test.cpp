// A writer in a cgroup of the test's own, for each version of the freezer that the machine has.
#include "node/volumes/copier/freezer.h"

#include "tests/copier/rig.h"

#include <csignal>
#include <fcntl.h>
#include <sys/wait.h>

namespace shoal::host::copier {
namespace {

std::vector<std::string> freezer_hierarchies() {
    std::vector<std::string> out;
    for (const std::string path :
         {"/sys/fs/cgroup", "/sys/fs/cgroup/unified", "/sys/fs/cgroup/freezer"}) {
        if (std::filesystem::exists(path + "/cgroup.procs")) out.push_back(path);
    }
    return out;
}

struct Freezer : ::testing::TestWithParam<std::string>, Rig {
    void SetUp() override {
        cgroups = {GetParam() + "/" + folder.path().filename().string()};
        ASSERT_EQ(::geteuid(), 0U) << "this test needs root";
        std::filesystem::create_directory(cgroups[0]);
        const auto* script =
            "echo $$ >$1/cgroup.procs; cd $0/src; while :; do n=$((n+1)); echo $n 1<>a.0/n; echo "
            "$n 1<>b.0/n; done";
        writer = os::Process::start({{"sh", "-ec", script, home, cgroups[0]}}).value();
        await_condition([&] { return count("src/b.0") > 0; });
    }

    void TearDown() override {
        EXPECT_TRUE(thaw(cgroups[0]));
        writer.reset();
        await_condition([&] { return ::rmdir(cgroups[0].c_str()) == 0 || errno == ENOENT; });
    }

    [[nodiscard]] long count(const std::string& volume) const {
        long out = 0;
        std::ifstream{home + "/" + volume + "/n"} >> out;
        return out;
    }

    [[nodiscard]] bool frozen() const {
        return !sh("cd " + cgroups[0] +
                   "; grep -sx -e FROZEN -e 'frozen 1' freezer.state cgroup.events || true")
                    .empty();
    }

    void get_stuck_while_frozen() {
        sh("rm -f src/a.0/trap");
        sender_fault = "stuck 7777";
        before_freeze = [&] { sh("noise 7777 >src/a.0/trap"); };
    }

    void interrupt_pause(const std::function<void(Child&)>& interrupt) {
        get_stuck_while_frozen();
        after_freeze = [&](Child& sender) {
            await_condition([&] { return frozen(); });
            interrupt(sender);
        };
        EXPECT_THAT(round().sender.error, HasSubstr("was stopped"));
    }

    std::optional<os::Process> writer;
};

TEST_P(Freezer, AllVolumesShowOneInstant) {
    sender_fault = "slow 2";
    for (int i = 0; i < 5; ++i) {
        ASSERT_EQ(round().sender.error, "");
        EXPECT_THAT(count("disk/copy/volumes/a.0") - count("disk/copy/volumes/b.0"),
                    ::testing::AnyOf(0, 1));
        EXPECT_FALSE(frozen());
    }
}

TEST_P(Freezer, AStuckSenderThawsAtMaxPause) {
    get_stuck_while_frozen();
    send.max_pause_ms = 300;
    bool thawed = false;
    after_thaw = [&](Child& sender) {
        thawed = !frozen();
        sender.abort();
    };
    EXPECT_NE(round().receiver.error, "");
    EXPECT_TRUE(thawed);
}

TEST_P(Freezer, ASlowSenderFailsAtMaxPause) {
    send.max_pause_ms = 300;
    sender_fault = "slow 20";
    before_freeze = [&] { sh("noise 4M | split -b 512K - src/a.0/"); };
    EXPECT_THAT(round().receiver.error, HasSubstr("max_pause"));
    EXPECT_FALSE(frozen());
}

TEST_P(Freezer, NothingStaysFrozenWhenEitherProcessEnds) {
    interrupt_pause(
        [](Child& sender) { sender.abort(); });  // The child sees what a dead parent causes.
    EXPECT_FALSE(frozen());
    interrupt_pause([](Child& sender) { sender.process().send_signal(SIGTERM); });
    EXPECT_FALSE(frozen());
    interrupt_pause([](Child& sender) { sender.process().send_signal(SIGKILL); });
    EXPECT_TRUE(frozen());
    EXPECT_TRUE(thaw(cgroups[0]));
    EXPECT_FALSE(frozen());
}

// A lease holds the sender up when it opens the file.
TEST_P(Freezer, AThawByAnotherProgramFailsTheRound) {
    (void)std::signal(SIGIO, SIG_IGN);
    os::Descriptor file;
    before_freeze = [&] {
        file = os::Descriptor{::creat((home + "/src/a.0/leased").c_str(), 0600)};
        ASSERT_EQ(::fcntl(file.get(), F_SETLEASE, F_WRLCK), 0);
    };
    after_freeze = [&](Child&) {
        await_condition([&] { return ::fcntl(file.get(), F_GETLEASE) != F_WRLCK; });
        EXPECT_TRUE(thaw(cgroups[0]));
        await_condition([&] { return !frozen(); });
        file = {};
    };
    EXPECT_THAT(round().receiver.error, HasSubstr("something else thawed"));
}

// Starts programs for ever from processes that have several threads, as runc does.
[[noreturn]] void execute_with_threads(const std::string& cgroup) {
    std::ofstream{cgroup + "/cgroup.procs"} << ::getpid();
    for (;;) {
        if (::fork() == 0) {
            for (int i = 0; i < 8; ++i)
                std::thread{::pause}.detach();
            ::execl("/bin/true", "true", nullptr);
            ::_exit(1);
        }
        ::wait(nullptr);
    }
}

TEST_P(Freezer, AProcessThatWaitsForItsFrozenThreadsDoesNotPreventThePause) {
    const pid_t child = ::fork();
    if (child == 0) execute_with_threads(cgroups[0]);
    const auto paused = attempt([&] {
        for (int i = 0; i < 20; ++i) {
            Pause{cgroups, std::chrono::seconds{30}, [] {}}.freeze();
            const auto before = count("src/b.0");
            await_condition([&] { return count("src/b.0") != before; });
        }
    });
    ::kill(child, SIGKILL);
    ::waitpid(child, nullptr, 0);
    EXPECT_TRUE(paused);
}

INSTANTIATE_TEST_SUITE_P(Mounted, Freezer, ::testing::ValuesIn(freezer_hierarchies()));

}  // namespace
}  // namespace shoal::host::copier
