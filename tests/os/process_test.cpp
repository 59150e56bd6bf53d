#include "node/os/process.h"

#include <gtest/gtest.h>

#include <cerrno>
#include <chrono>
#include <csignal>
#include <fcntl.h>
#include <string>
#include <unistd.h>
#include <utility>

namespace shoal::os {
namespace {

// Runs a shell script to its end and returns its standard output.
std::string output_of(const std::string& script, ProcessOptions options = {}) {
    const MemoryFile output;
    options.arguments = {"sh", "-c", script};
    options.output = output.get();
    auto process = Process::start(options);
    if (!process) return "not started";
    process->wait();
    return output.content();
}

TEST(Descriptor, ClosesOnceAndPreservesErrno) {
    Descriptor first{::open("/dev/null", O_RDONLY | O_CLOEXEC)};
    const int number = first.get();
    Descriptor second{std::move(first)};
    first = Descriptor{};
    EXPECT_NE(::fcntl(number, F_GETFD), -1);
    second = Descriptor{};
    EXPECT_EQ(::fcntl(number, F_GETFD), -1);
    errno = ENOSPC;
    { const Descriptor closed_already{number}; }
    EXPECT_EQ(errno, ENOSPC);
}

TEST(MemoryFile, RefusesToGrowBeyondItsFixedSize) {
    const MemoryFile file;
    ASSERT_TRUE(file.fix_size(3));
    EXPECT_TRUE(file.fill("ab"));
    EXPECT_EQ(file.content(), std::string("ab\0", 3));
    EXPECT_FALSE(file.fill("abcd"));
}

TEST(Process, GetsItsInputAndOnlyTheGivenEnvironment) {
    const MemoryFile input;
    ASSERT_TRUE(input.fill("line\n"));
    EXPECT_EQ(output_of("read a; echo $a $B $HOME; echo hidden >&2",
                        {.path = "/bin/sh",
                         .environment = Environment{{"B", "b"}},
                         .input = input.get(),
                         .errors = kDiscard}),
              "line b\n");
}

TEST(Process, ThatIsIsolatedInheritsNoDescriptorAndNoIgnoredSignal) {
    const Descriptor inherited{::open("/dev/null", O_RDONLY)};
    const auto look = "test -e /proc/$$/fd/" + std::to_string(inherited.get()) + " && echo open";
    EXPECT_EQ(output_of(look), "open\n");
    EXPECT_EQ(output_of(look, {.isolated = true}), "");

    const auto before = std::signal(SIGUSR1, SIG_IGN);
    EXPECT_EQ(output_of("kill -USR1 $$; echo alive"), "alive\n");
    EXPECT_EQ(output_of("kill -USR1 $$; echo alive", {.isolated = true}), "");
    (void)std::signal(SIGUSR1, before);
}

TEST(Process, ReportsAMissingProgram) {
    const auto process = Process::start({.arguments = {"shoal-no-such-program"}});
    ASSERT_FALSE(process.has_value());
    EXPECT_EQ(process.error(), ENOENT);
}

TEST(Process, ReadsFromAPipeThatWaitCloses) {
    auto process = Process::start({.arguments = {"sh", "-c", "exit $(cat)"}, .input = kPipe});
    ASSERT_TRUE(process.has_value());
    ASSERT_EQ(::write(process->pipe(), "3", 1), 1);
    EXPECT_EQ(describe(process->wait()), "exited with status 3");
    EXPECT_EQ(process->wait().code, 3);
}

TEST(Process, WritesToAPipe) {
    auto process = Process::start({.arguments = {"sh", "-c", "echo word"}, .output = kPipe});
    ASSERT_TRUE(process.has_value());
    std::string word;
    process->read_pipe() >> word;
    EXPECT_EQ(word, "word");
    EXPECT_FALSE(process->wait().failed());
}

TEST(Process, OutlivesATimeoutUntilItGetsASignal) {
    auto process = Process::start({.arguments = {"cat"}, .input = kPipe});
    ASSERT_TRUE(process.has_value());
    EXPECT_FALSE(process->exits_within(std::chrono::milliseconds{1}));
    process->send_signal(SIGKILL);
    EXPECT_TRUE(process->exits_within(std::chrono::minutes{1}));
    EXPECT_EQ(describe(process->wait()), "was killed by signal 9");
}

TEST(Process, IsTerminatedAndCollectedByItsDestructor) {
    pid_t pid = 0;
    {
        auto process = Process::start(
            {.arguments = {"sh", "-c", "echo $$; exec sleep 3600"}, .output = kPipe});
        ASSERT_TRUE(process.has_value());
        process->read_pipe() >> pid;
        ASSERT_GT(pid, 0);
    }
    EXPECT_EQ(::kill(pid, 0), -1);
}

TEST(Process, IsExecutedOnlyIfItsPreparationSucceeds) {
    for (const bool prepared : {true, false}) {
        auto process = Process::start_after([prepared] { return prepared; }, {"true"});
        ASSERT_TRUE(process.has_value());
        EXPECT_EQ(process->wait().code, prepared ? 0 : kNotExecuted);
    }
}

}  // namespace
}  // namespace shoal::os
