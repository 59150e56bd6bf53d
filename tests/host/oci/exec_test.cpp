// What a command in a container shares with the container's program, and why it did not start.
#include "node/runtime/oci/exec.h"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

namespace shoal::host::oci {
namespace {

using Json = nlohmann::json;

constexpr const char* kContainer = R"({"process": {
    "args": ["sleep", "1000"], "terminal": false, "cwd": "/srv", "user": {"uid": 7, "gid": 8},
    "env": ["PATH=/bin", "A=1"], "capabilities": {"bounding": ["CAP_KILL"]}, "noNewPrivileges": true}})";

Json made(const ExecChanges& changes) {
    const auto process = exec_process(kContainer, changes);
    return process ? Json::parse(*process) : Json{};
}

TEST(ExecProcess, IsAsTheContainersOwn) {
    auto expected = Json::parse(kContainer)["process"];
    expected["args"] = {"id", "-u"};
    EXPECT_EQ(made({.command = {"id", "-u"}}), expected);
    EXPECT_FALSE(exec_process("{}", {.command = {"id"}}));
}

TEST(ExecProcess, ChangesWhatWasAskedFor) {
    const auto process = made({.command = {"sh"},
                               .user = User{.uid = 1, .gid = 2, .groups = {3}},
                               .directory = "/tmp",
                               .environment = {"A=2", "B=3"},
                               .terminal = api::TerminalSize{50, 132}});
    EXPECT_EQ(process["user"], (Json{{"uid", 1}, {"gid", 2}, {"additionalGids", {3}}}));
    EXPECT_EQ(process["cwd"], "/tmp");
    EXPECT_EQ(process["env"], (Json{"PATH=/bin", "A=2", "B=3", "TERM=xterm"}));
    EXPECT_EQ(process["terminal"], true);
    EXPECT_EQ(process["consoleSize"], (Json{{"height", 50}, {"width", 132}}));
    EXPECT_EQ(process["capabilities"], (Json{{"bounding", {"CAP_KILL"}}}));
    const auto own = made({.command = {"sh"}, .environment = {"TERM=dumb"}, .terminal = {{1, 1}}});
    EXPECT_EQ(own["env"], (Json{"PATH=/bin", "A=1", "TERM=dumb"}));
}

TEST(ExecProcess, ThatDoesNotStartSaysWhyInOneLine) {
    const std::string steps =
        "starting a process: OCI runtime exec failed: exec failed: unable to start container "
        "process: ";
    const auto why = [&](const std::string& text) {
        return why_not_started({Errc::Refused, steps + text + ": unknown"}, "nope");
    };
    const Error missing{Errc::NotFound, "the container has no program 'nope'"};
    EXPECT_EQ(why("exec: \"nope\": executable file not found in $PATH"), missing);
    EXPECT_EQ(why("exec: \"nope\": stat nope: no such file or directory"), missing);
    EXPECT_EQ(
        why("exec: \"nope\": permission denied"),
        (Error{Errc::Refused, "'nope' cannot be started: exec: \"nope\": permission denied"}));
    EXPECT_EQ(
        why("chdir to cwd (\"/x\") set in config.json failed: no such file or directory").code,
        Errc::Refused)
        << "the folder is missing, not the program";
}

}  // namespace
}  // namespace shoal::host::oci
