// The command line itself: mistakes, help, completion, and the pipe behind ssh://.
#include "cli/frame/dial_stdio.h"
#include "cli/frame/habits.h"
#include "cli/text/text.h"
#include "node/base/version.h"
#include "tests/cli/cli_test.h"

#include <cctype>
#include <fcntl.h>
#include <set>

namespace shoal::cli {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

class Usage : public CliTest {
protected:
    // All that are not hidden.
    std::vector<std::string> commands() {
        const auto said = trimmed(run({"__complete", "--", ""}).out);
        std::vector<std::string> out;
        for (const auto line : split(said, '\n')) {
            out.emplace_back(line);
        }
        return out;
    }
};

TEST_F(Usage, MistakesExit2AndNameTheHelpToRead) {
    const std::vector<std::vector<std::string>> mistakes = {
        {"frobnicate"},
        {"job", "frobnicate"},
        {"job", "ls", "surplus"},
        {"job", "ls", "--frobnicate"},
        {"job", "inspect"},
        {"job", "ls", "-o", "xml"},
        {"job", "ls", "--timeout", "soon"},
        {"job", "ls", "--timeout"},
        {"job", "ls", "--acks", "3"},
        {"kv", "put", "k", "v", "--acks", "many"},
        {"kv", "put", "k", "v", "-w"},
        {"leave", "-w", "-y"},
        {"join"},
        {"completion", "tcsh"},
    };
    for (const auto& words : mistakes) {
        const auto ran = run(words);
        const auto line = ::testing::PrintToString(words);
        EXPECT_EQ(ran.exit, Exit::Usage) << line << ran.out;
        EXPECT_EQ(ran.out, "") << line;
        EXPECT_THAT(ran.err, HasSubstr("shoal: ")) << line;
        EXPECT_LE(std::count(ran.err.begin(), ran.err.end(), '\n'), 3) << line << ran.err;
    }
    EXPECT_THAT(run({"job", "inspect"}).err, HasSubstr("try: shoal job inspect --help"));
    EXPECT_THAT(node_.asked(), IsEmpty());
}

TEST_F(Usage, AGroupAloneIsAnsweredWithItsCommands) {
    for (const auto& [words, command] :
         std::vector<std::pair<std::vector<std::string>, std::string>>{{{}, ", explain,"},
                                                                       {{"job"}, "  apply "}}) {
        const auto ran = run(words);
        EXPECT_EQ(ran.exit, Exit::Usage);
        EXPECT_EQ(ran.out, "");
        EXPECT_THAT(ran.err, HasSubstr(command));
    }
}

TEST_F(Usage, AMistypedWordIsAnsweredWithTheNearestOne) {
    const struct {
        std::vector<std::string> words;
        std::string answer;
    } rows[] = {
        {{"stauts"}, "shoal: shoal has no command 'stauts'; did you mean 'status'?\n"},
        {{"job", "aply", "x"}, "shoal: shoal job has no command 'aply'; did you mean 'apply'?\n"},
        {{"frobnicate"}, "shoal: shoal has no command 'frobnicate'\n"},
        {{"run", "--replica", "3", "web"},
         "shoal: shoal run has no flag '--replica'; did you mean '--replicas'?\n"},
        {{"ps", "--wathc"}, "shoal: shoal ps has no flag '--wathc'; did you mean '--watch'?\n"},
        {{"up", "--detatch=yes"},
         "shoal: shoal up has no flag '--detatch'; did you mean '--detach'?\n"},
        {{"ps", "-x"}, "shoal: shoal ps has no flag '-x'\n"},
    };

    for (const auto& row : rows) {
        const auto ran = run(row.words);
        EXPECT_EQ(ran.exit, Exit::Usage) << row.answer;
        EXPECT_THAT(ran.err, ::testing::StartsWith(row.answer));
    }
    EXPECT_THAT(run({"dial-stdi"}).err, Not(HasSubstr("did you mean"))) << "hidden ones stay so";
}

TEST_F(Usage, NoGuessLeadsToWhatDestroys) {
    for (const auto* word : {"save", "leav", "rmm", "donw", "rset", "reste"}) {
        const auto ran = run({word});
        EXPECT_EQ(ran.exit, Exit::Usage);
        EXPECT_THAT(ran.err, Not(HasSubstr("did you mean"))) << word;
    }
    EXPECT_THAT(run({"node", "forgte"}).err, Not(HasSubstr("did you mean")));
    EXPECT_THAT(run({"rn"}).err, HasSubstr("did you mean 'run'?"));
}

TEST_F(Usage, CommandsOfOthersAreAnsweredWithOurs) {
    const struct {
        std::string word, answer;
    } rows[] = {
        {"rmi", "shoal: shoal has no command 'rmi'\n       try: shoal image rm NAME\n"},
        {"push",
         "shoal: shoal has no command 'push': images are pulled from registries or loaded from "
         "archives\n"
         "       try: docker save web:1 | shoal image load -\n"},
        {"images", "shoal: shoal has no command 'images'\n       try: shoal image ls\n"},
        {"top", "shoal: shoal has no command 'top'\n       try: shoal stats\n"},
    };

    for (const auto& row : rows) {
        const auto ran = run({row.word, "web:1"});
        EXPECT_EQ(ran.exit, Exit::Usage);
        EXPECT_EQ(ran.err, row.answer);
    }
    EXPECT_THAT(run({"container", "ls"}).err, HasSubstr("has no command 'container'"))
        << "not 'ls' with a word too many";
    EXPECT_THAT(run({"kill", "web"}).err, HasSubstr("shoal stop web (keeps the job)"));
    EXPECT_THAT(run({"kill", "-s", "HUP", "web"}).err, HasSubstr("on_change:"));
    EXPECT_THAT(
        run({"run", "-it", "web"}).err,
        AllOf(HasSubstr("shoal run has no flag '-t': a job cannot be attached to a terminal"),
              HasSubstr("shoal exec -it web sh")));
    EXPECT_THAT(run({"run", "-itd", "web"}).err, HasSubstr("shoal exec -it web sh"));
    EXPECT_THAT(run({"run", "-i", "web"}).err, HasSubstr("-i needs --rm"));
    EXPECT_THAT(run({"run", "--rm", "-i", "--replicas", "2", "web"}).err, HasSubstr("one replica"));
    EXPECT_THAT(run({"run", "--rm", "-i", "--env-file", "-", "web"}).err,
                HasSubstr("cannot both read"));
    EXPECT_THAT(run({"run-service", "-i", "-f", "-", "web"}).err, HasSubstr("cannot both read"));
    EXPECT_THAT(node_.asked(), IsEmpty());
}

TEST_F(Usage, CommandsOfTwoWordsAreAnsweredWithOurs) {
    const std::pair<std::vector<std::string>, std::string> rows[] = {
        {{"drain", "n2"}, "try: shoal node drain NAME"},
        {{"node", "rm", "n2"}, "shoal node forget NAME"},
        {{"job", "status"}, "try: shoal ps web"},
        {{"volume", "create", "data"}, "a volume is created when it is first used"},
        {{"system", "prune"}, "try: shoal image prune"},
        {{"system", "info"}, "try: shoal status"},
        {{"build", "."}, "docker save NAME | shoal image load -"}};
    for (const auto& [words, answer] : rows) {
        const auto ran = run(words);
        EXPECT_EQ(ran.exit, Exit::Usage) << answer;
        EXPECT_THAT(ran.err, HasSubstr(answer));
    }
}

TEST_F(Usage, FlagsOfOthersAreTaken) {
    node_.answers("GET /v1/jobs", "[]");
    node_.answers("GET /v1/nodes", "[]");
    node_.answers("GET /v1/slots", "[]");
    EXPECT_EQ(run({"ls", "--json"}).out, "[]\n");
    EXPECT_EQ(run({"ls", "--json", "-o", "yaml"}).exit, Exit::Usage);
    EXPECT_EQ(run({"stats", "--no-stream"}).exit, Exit::Ok);
    EXPECT_EQ(run({"-v"}).out, run({"--version"}).out);
}

// A command that shoal gets one day is no longer answered with what does the same.
TEST_F(Usage, NoHabitIsACommand) {
    EXPECT_TRUE(habit_of("push"));
    for (const auto& command : commands()) {
        EXPECT_FALSE(habit_of(command)) << command;
    }
}

TEST_F(Usage, HelpNamesAllCommandsOnOneScreen) {
    const auto help = run({"--help"}).out;
    std::set<std::string> named;
    std::string word;
    for (const char c : help) {
        if (std::isalpha(static_cast<unsigned char>(c)) != 0 || (c == '-' && !word.empty())) {
            word += c;
        } else {
            named.insert(std::exchange(word, {}));
        }
    }
    for (const auto& command : commands()) {
        EXPECT_TRUE(named.contains(command)) << command;
    }
    const auto lines = split(help, '\n');
    EXPECT_LE(lines.size(), 32U);
    for (const auto& line : lines) {
        EXPECT_LE(columns(line), 80U) << line;
    }
}

TEST_F(Usage, TwoValuesAreSaidToBeTooMany) {
    EXPECT_THAT(run({"up", "-p", "a", "-p", "b"}).err,
                HasSubstr("--project-name is given more than once"));
}

TEST_F(Usage, HelpIsACommandToo) {
    EXPECT_EQ(run({"help"}).out, run({"--help"}).out);
    const auto ran = run({"help", "run"});
    EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
    EXPECT_EQ(ran.out, run({"run", "--help"}).out);
    EXPECT_EQ(run({"help", "job", "apply"}).out, run({"job", "apply", "--help"}).out);
}

TEST_F(Usage, GlobalFlagsStandAnywhere) {
    node_.answers("GET /v1/jobs", R"([{"name": "web"}])");
    for (const std::vector<std::string>& words : {std::vector<std::string>{"-q", "job", "ls"},
                                                  {"job", "-q", "ls"},
                                                  {"job", "ls", "-q"},
                                                  {"-o", "name", "job", "ls"},
                                                  {"job", "ls", "--output=name"}}) {
        const auto ran = run(words);
        EXPECT_EQ(ran.out, "web\n") << ::testing::PrintToString(words) << ran.err;
    }
}

TEST_F(Usage, HelpIsAnAnswer) {
    const auto ran = run({"--help"});
    EXPECT_EQ(ran.exit, Exit::Ok);
    EXPECT_THAT(ran.out,
                AllOf(HasSubstr("status"), HasSubstr("SHOAL_ADDR"), HasSubstr("--timeout")));
    EXPECT_THAT(ran.out, AllOf(Not(HasSubstr("dial-stdio")), Not(HasSubstr("__complete"))));
    EXPECT_EQ(ran.err, "");
    EXPECT_THAT(run({"job", "apply", "--help"}).out, HasSubstr("--wait"));
}

TEST_F(Usage, SaysItsVersionWithoutAnAgent) {
    const auto ran = run({"--version"});
    EXPECT_EQ(ran.exit, Exit::Ok);
    EXPECT_EQ(ran.out, "shoal " + build_version() + "\n");
}

TEST_F(Usage, NamesThatAreAlsoCommandsAreNames) {
    node_.answers("GET /v1/jobs/status", R"({"name": "status"})");
    node_.answers("GET /v1/kv/ls", R"({"key": "ls", "value": "v"})");
    EXPECT_EQ(run({"job", "inspect", "status", "-q"}).out, "status\n");
    EXPECT_EQ(run({"kv", "get", "ls"}).out, "v");
}

TEST_F(Usage, TheNodeToAskIsEscaped) {
    node_.answers("GET /v1/jobs", "[]");
    EXPECT_EQ(run({"job", "ls", "--node", "b&c"}).exit, Exit::Ok);
    EXPECT_EQ(node_.lines().front(), "GET /v1/jobs?node=b%26c");
}

TEST_F(Usage, CompletionScriptsCallTheProgramBack) {
    environment_["SHOAL_ADDR"] = "not an address";  // no node is needed
    for (const auto* shell : {"bash", "zsh", "fish"}) {
        const auto ran = run({"completion", shell});
        EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
        EXPECT_THAT(ran.out, HasSubstr("shoal __complete -- ")) << shell;
    }
}

TEST_F(Usage, CompletionKnowsCommandsFlagsAndWhatIsInTheCluster) {
    node_.answers("GET /v1/jobs", R"([{"name": "web"}, {"name": "worker"}, {"name": "db"}])");
    node_.answers("GET /v1/nodes", R"([{"name": "a"}])");
    node_.answers("GET /v1/kv", R"([{"key": "app/x"}])");
    const auto complete = [&](std::vector<std::string> words) {
        words.insert(words.begin(), {"__complete", "--"});
        const auto ran = run(std::move(words));
        EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
        return ran.out;
    };
    EXPECT_EQ(complete({"jo"}), "join\njob\n");
    EXPECT_EQ(complete({"job", ""}), "apply\nrun\nls\ninspect\nscale\nrm\n");
    EXPECT_EQ(complete({"job", "inspect", "w"}), "web\nworker\n");
    EXPECT_EQ(complete({"explain", ""}), "web\nworker\ndb\n");
    EXPECT_EQ(complete({"node", "inspect", ""}), "a\n");
    EXPECT_EQ(complete({"kv", "get", "app"}), "app/x\n");
    EXPECT_EQ(complete({"job", "apply", "--w"}), "--wait\n--watch\n");
    EXPECT_EQ(complete({"job", "apply", ""}), "") << "the shell offers files";
    EXPECT_THAT(complete({""}), Not(HasSubstr("dial-stdio")));
    environment_["SHOAL_ADDR"] = "unix://" + node_.folder() + "/none";
    EXPECT_EQ(complete({"explain", ""}), "");
}

TEST_F(Usage, TheManualPageIsMadeOfTheHelp) {
    environment_["SHOAL_ADDR"] = "not an address";  // no node is needed
    const auto page = run({"__manual"}).out;
    EXPECT_TRUE(page.starts_with(".TH SHOAL 1 "));
    EXPECT_THAT(page, AllOf(HasSubstr(".SS shoal run\n"), HasSubstr(".SS shoal job apply\n"),
                            HasSubstr("\\-\\-replicas N"), HasSubstr("Exit status: 0 ok")));
    EXPECT_THAT(page, AllOf(Not(HasSubstr("__complete")), Not(HasSubstr("__manual")),
                            Not(HasSubstr("dial"))));
}

// The manual page holds the help of every command and flag, except the summaries of groups.
TEST_F(Usage, HelpUsesStandardTerms) {
    auto help = run({"__manual"}).out + run({"--help"}).out;
    for (const auto& command : commands()) {
        help += run({command, "--help"}).out;
    }
    for (const auto line : split(help, '\n')) {
        for (const auto* term : {"; else ", ", else ", "journal", "sibling", "honoured", "harmless",
                                 "folder", "standing", "who answers", "give up", "is well"}) {
            EXPECT_EQ(line.find(term), std::string_view::npos) << "'" << term << "' in: " << line;
        }
    }
}

TEST(DialStdio, CarriesBothDirectionsUntilTheOtherSideIsDone) {
    std::array<int, 2> in{};
    std::array<int, 2> out{};
    std::array<int, 2> ends{};
    ASSERT_EQ(::pipe2(in.data(), O_CLOEXEC), 0);
    ASSERT_EQ(::pipe2(out.data(), O_CLOEXEC), 0);
    ASSERT_EQ(::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()), 0);
    bool good = false;
    std::thread pumping{[&] { good = pump(in[0], out[1], ends[0]); }};

    const auto read_from = [](int from) {
        std::array<char, 64> buffer{};
        const auto count = ::read(from, buffer.data(), buffer.size());
        return std::string(buffer.data(), count > 0 ? static_cast<std::size_t>(count) : 0);
    };
    ASSERT_EQ(::write(in[1], "question", 8), 8);
    EXPECT_EQ(read_from(ends[1]), "question");
    ::close(in[1]);
    EXPECT_EQ(read_from(ends[1]), "") << "the end of the input is passed on";
    ASSERT_EQ(::write(ends[1], "answer", 6), 6);
    EXPECT_EQ(read_from(out[0]), "answer") << "and the answer still comes";
    ::close(ends[1]);
    pumping.join();
    EXPECT_TRUE(good);
    for (const int descriptor : {in[0], out[0], out[1], ends[0]}) {
        ::close(descriptor);
    }
}

}  // namespace
}  // namespace shoal::cli
