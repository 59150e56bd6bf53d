// `shoal cp FROM TO`: files into a container and out of one.
//
// tar packs on one side and unpacks on the other; what connects them is a command in the container,
// as with `shoal exec`. So it needs a tar in the image, and none of the node's files.
#include "cli/copy.h"

#include "cli/build_tool.h"
#include "cli/commands.h"
#include "cli/exec_call.h"
#include "cli/exec_talk.h"
#include "cli/text.h"

#include <fmt/format.h>

#include <array>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <memory>
#include <string_view>
#include <unistd.h>
#include <utility>

namespace shoal::cli {
namespace {

namespace fs = std::filesystem;

constexpr int kNoProgram = 127;

// tar on this machine, with one end of its pipe.
class OwnTar {
public:
    OwnTar(const std::vector<std::string>& words, const char* mode)
        : pipe_(::popen(("exec " + shell_line(words)).c_str(), mode)) {}

    ~OwnTar() { (void)finish(); }

    OwnTar(const OwnTar&) = delete;
    OwnTar& operator=(const OwnTar&) = delete;

    [[nodiscard]] int descriptor() const { return pipe_ == nullptr ? -1 : ::fileno(pipe_); }

    // False: it failed, and has said why.
    bool finish() {
        if (pipe_ != nullptr) worked_ = ::pclose(std::exchange(pipe_, nullptr)) == 0;
        return worked_;
    }

private:
    std::FILE* pipe_;
    bool worked_ = false;
};

// A folder beside the place that something gets, so that it can be moved there in one step.
class Waypoint {
public:
    explicit Waypoint(const fs::path& target) {
        auto name = (target.parent_path() / ".shoal-cp-XXXXXX").string();
        if (::mkdtemp(name.data()) != nullptr) path_ = name;
    }

    ~Waypoint() {
        std::error_code ignored;
        if (!path_.empty()) fs::remove_all(path_, ignored);
    }

    Waypoint(const Waypoint&) = delete;
    Waypoint& operator=(const Waypoint&) = delete;

    [[nodiscard]] const fs::path& path() const { return path_; }

private:
    fs::path path_{};
};

class Copy {
public:
    Copy(Context& context, CopyEnd from, CopyEnd to)
        : context_(context),
          from_(std::move(from)),
          to_(std::move(to)),
          wanted_(fmt::format("copy {} to {}", shown(from_), shown(to_))) {}

    Outcome<Exit> run() {
        const bool leaves = !from_.replica.empty();
        if (leaves != to_.replica.empty() || from_.path.empty() || to_.path.empty()) {
            return failed({Exit::Usage, wanted_, "one of the two is in a container, and one here",
                           "shoal cp web:/etc/hosts . or shoal cp ./site web:/srv"});
        }
        auto replica = replica_to_ask(context_, leaves ? from_.replica : to_.replica, wanted_);
        if (!replica) return failed(replica.error());
        replica_ = std::move(*replica);
        // Whoever is at the other end may end first, and says why.
        (void)std::signal(SIGPIPE, SIG_IGN);
        return leaves ? fetch() : bring();
    }

private:
    static std::string shown(const CopyEnd& end) {
        return end.replica.empty() ? end.path : end.replica + ":" + end.path;
    }

    // The user of `cp` has not asked for a command, so a broken connection is about the files.
    [[nodiscard]] Failure for_copying(Failure failure) const {
        if (failure != exec_connection_broke()) return failure;
        failure.wanted = wanted_;
        failure.hint = "the same again; the copy may be incomplete";
        return failure;
    }

    // The status of a command there.
    Outcome<int> ask(const std::vector<std::string>& command, int in, int out, int err) {
        const HeldSignals signals;
        Json body{{"command", command}, {"user", "0"}};
        if (in >= 0) body["input"] = true;
        const auto line = call_in(context_, replica_, wanted_, std::move(body));
        if (!line) return failed(for_copying(line.error()));
        const auto ended =
            talk(line->socket, line->first,
                 {.in = in, .out = out, .err = err, .signals = signals.descriptor()});
        if (!ended) return failed(for_copying(ended.error()));
        return static_cast<int>(*ended);
    }

    Outcome<Exit> judge(const Outcome<int>& status, bool own_worked) {
        if (!status) return failed(status.error());
        if (*status == kNoProgram) {
            return failed({Exit::Failed, wanted_, "its image has no 'tar'",
                           "shoal exec web cat FILE, or a volume"});
        }
        if (*status == 0 && own_worked) return Exit::Ok;
        return failed({Exit::Failed, wanted_, "tar failed, as it says above", {}});
    }

    Outcome<Exit> fetch() {
        const auto packed = packed_path(from_.path);
        const fs::path target{to_.path};
        if (fs::is_directory(target)) return judge_fetched(packed, target);
        const Waypoint waypoint{fs::absolute(target)};
        if (waypoint.path().empty()) {
            return failed({Exit::Failed, wanted_, "cannot write beside " + to_.path, {}});
        }
        auto fetched = judge_fetched(packed, waypoint.path());
        if (!fetched) return fetched;
        std::error_code error;
        const bool all = packed.name == ".";
        fs::rename(all ? waypoint.path() : waypoint.path() / packed.name, target, error);
        if (error) return failed({Exit::Failed, wanted_, error.message(), {}});
        return Exit::Ok;
    }

    // Only what was asked for is unpacked, whatever the container sends.
    Outcome<Exit> judge_fetched(const PackedPath& packed, const fs::path& into) {
        OwnTar tar{{"tar", "-xf", "-", "--no-same-owner", "-C", into.string(), "--", packed.name},
                   "w"};
        const auto status = ask({"tar", "-cf", "-", "-C", packed.folder, "--", packed.name}, -1,
                                tar.descriptor(), STDERR_FILENO);
        return judge(status, tar.finish());
    }

    Outcome<Exit> bring() {
        std::error_code error;
        if (!fs::exists(from_.path, error)) {
            return failed({Exit::Failed, wanted_, "there is no " + from_.path + " here", {}});
        }
        const auto packed = packed_path(fs::absolute(from_.path).string());
        auto target = packed_path(to_.path);
        auto into = to_.path;
        std::vector<std::string> pack{"tar",       "-cf",       "-",
                                      "--owner=0", "--group=0", "--numeric-owner"};
        if (!to_.path.ends_with('/')) {
            const auto is_folder = ask({"test", "-d", to_.path}, -1, STDOUT_FILENO, STDERR_FILENO);
            if (!is_folder) return failed(is_folder.error());
            if (*is_folder != 0) {
                into = target.folder;
                pack.push_back(renaming(packed.name, target.name));
            }
        }
        pack.insert(pack.end(), {"-C", packed.folder, "--", packed.name});
        OwnTar tar{pack, "r"};
        const auto status =
            ask({"tar", "-xf", "-", "-C", into}, tar.descriptor(), STDOUT_FILENO, STDERR_FILENO);
        return judge(status, tar.finish());
    }

    Context& context_;
    CopyEnd from_;
    CopyEnd to_;
    std::string wanted_;
    Json replica_{};
};

}  // namespace

CopyEnd copy_end(const std::string& text) {
    const auto colon = text.find(':');
    const bool is_here = colon == std::string::npos || text.starts_with('/') ||
                         text.starts_with('.') || text.starts_with('~');
    if (is_here) return {{}, text};
    return {text.substr(0, colon), text.substr(colon + 1)};
}

PackedPath packed_path(std::string path) {
    while (path.size() > 1 && path.ends_with('/')) {
        path.pop_back();
    }
    const auto slash = path.rfind('/');
    auto name = slash == std::string::npos ? path : path.substr(slash + 1);
    const auto folder = slash == std::string::npos ? "." : path.substr(0, slash + 1);
    if (name.empty() || name == "..") return {path, "."};
    return {folder, std::move(name)};
}

std::string renaming(const std::string& from, const std::string& to) {
    std::string pattern;
    for (const char c : from) {
        const bool special = std::string_view{"\\^$.*[/"}.find(c) != std::string_view::npos;
        pattern += special ? std::string{'\\', c} : std::string{c};
    }
    std::string name;
    for (const char c : to) {
        const bool special = std::string_view{"\\&/"}.find(c) != std::string_view::npos;
        name += special ? std::string{'\\', c} : std::string{c};
    }
    // Names alone: what links say stays as it is.
    return "--transform=flags=r;s/^" + pattern + "/" + name + "/";
}

void add_copy_command(Program& program) {
    struct Words {
        std::string from{};
        std::string to{};
    };

    auto words = std::make_shared<Words>();
    auto command =
        program.command(program.root(), "cp", "copy files into a container, or out of one",
                        [words](Context& context) {
                            return Copy{context, copy_end(words->from), copy_end(words->to)}.run();
                        },
                        {.objects = Objects::Jobs});
    command.add_option("FROM", words->from, "a path here, or NAME[.N]:PATH").required();
    command.add_option("TO", words->to, "the other of the two").required();
}

}  // namespace shoal::cli
