// `shoal cp FROM TO`: files into a container and out of one.
//
// tar packs on one side and unpacks on the other; what connects them is a command in the container,
// as with `shoal exec`. So it needs tar and sh in the image, and none of the node's files.
#include "cli/copy/copy.h"

#include "cli/copy/copy_files.h"
#include "cli/copy/copy_remote.h"
#include "cli/frame/commands.h"
#include "cli/jobs/exec_call.h"
#include "cli/text/text.h"
#include "cli/text/utf8_check.h"
#include "node/api/shell_word.h"

#include <fmt/format.h>

#include <csignal>
#include <filesystem>
#include <memory>
#include <string_view>
#include <unistd.h>
#include <utility>

namespace shoal::cli {
namespace {

namespace fs = std::filesystem;

std::string shown_end(const CopyEnd& end) {
    return end.replica.empty() ? end.path : end.replica + ":" + end.path;
}

// A file that is copied onto a link replaces the file that the link leads to.
fs::path local_target(const fs::path& copy, const fs::path& named) {
    std::error_code error;
    if (!fs::is_regular_file(fs::symlink_status(copy, error))) return named;
    auto real = fs::canonical(named, error);
    return error ? named : real;
}

class Copy {
public:
    Copy(Context& context, CopyEnd from, CopyEnd to, const std::string& container)
        : context_(context),
          from_(std::move(from)),
          to_(std::move(to)),
          shell_{.context = context,
                 .wanted = fmt::format("copy {} to {}", shown_end(from_), shown_end(to_)),
                 .user = "0",
                 .container = container} {}

    Outcome<Exit> run() {
        const bool leaves = !from_.replica.empty();
        if (auto usable = check_ends(leaves); !usable) return failed(usable.error());
        const Json remote{{"the path in the container", (leaves ? from_ : to_).path}};
        if (auto text = check_utf8(remote, shell_.wanted); !text) return failed(text.error());
        auto replica = replica_to_ask(context_, (leaves ? from_ : to_).replica, shell_.wanted);
        if (!replica) return failed(replica.error());
        shell_.replica = std::move(*replica);
        // Whoever is at the other end may end first, and says why.
        (void)std::signal(SIGPIPE, SIG_IGN);
        const auto as_root = leaves ? copy_out() : copy_in();
        if (as_root) return Exit::Ok;
        // Without capabilities, root may do less than the user that the container runs as.
        const bool denied = as_root.error().happened.find("Permission denied") != std::string::npos;
        if (!denied && !may_be_hidden_) return failed(as_root.error());
        shell_.user.clear();
        const auto as_user = leaves ? copy_out() : copy_in();
        if (as_user) return Exit::Ok;
        return failed(denied ? as_root.error() : as_user.error());
    }

private:
    [[nodiscard]] std::unexpected<Failure> refuse(std::string why, std::string hint = {},
                                                  Exit exit = Exit::Failed) const {
        return failed({exit, shell_.wanted, std::move(why), std::move(hint)});
    }

    [[nodiscard]] Outcome<void> check_ends(bool leaves) const {
        if (leaves != to_.replica.empty() || from_.path.empty() || to_.path.empty()) {
            return refuse("exactly one of the two paths must be in a container",
                          "shoal cp web:/etc/hosts . or shoal cp ./site web:/srv", Exit::Usage);
        }
        if (!leaves && from_.path == "-") {
            return refuse("cp does not read an archive from standard input",
                          "shoal exec -i " + to_.replica + " tar -xf - -C DIRECTORY", Exit::Usage);
        }
        if (leaves && (to_.path.starts_with("/dev/std") || to_.path.starts_with("/dev/fd/"))) {
            return refuse("cp does not write a file to a stream",
                          "shoal exec " + from_.replica + " cat " + api::shell_word(from_.path),
                          Exit::Usage);
        }
        if (leaves && to_.path == "-" && context_.world.out_is_terminal) {
            return refuse("'-' writes a tar archive, and standard output is a terminal",
                          "add | tar -tv, or > FILE.tar", Exit::Usage);
        }
        return {};
    }

    [[nodiscard]] Outcome<void> both_tars(Outcome<void> remote, LocalTar& local) const {
        const bool worked = local.finish();
        if (!remote && local.started()) return remote;
        const auto said = trimmed(local.errors());
        if (!worked) return refuse("tar failed on this machine\n" + said);
        if (!said.empty()) warn(context_, said);
        return {};
    }

    // ---- out of the container

    Outcome<void> copy_out() {
        const auto named = packed_path(from_.path);
        // With a '/' at its end, a link means the folder that it leads to.
        const auto packed = from_.path.ends_with('/') ? PackedPath{from_.path, "."} : named;
        const std::vector<std::string> pack{"tar",         "-cf", "-",        "-C",
                                            packed.folder, "--",  packed.name};
        if (to_.path == "-") {
            // The archive is kept until it is whole, because the first attempt may fail halfway.
            const ScratchFile archive;
            auto packed_all = shell_.run(pack, -1, archive.descriptor());
            if (packed_all) archive.copy_to(context_.world.out);
            return packed_all;
        }
        std::error_code error;
        const bool into_folder = fs::is_directory(to_.path, error);
        const auto place = into_folder ? PackedPath{to_.path, named.name} : packed_path(to_.path);
        const StagingFolder staging{place.folder};
        const auto unpacked = staging.path() / "content";
        if (staging.path().empty() || !fs::create_directory(unpacked, error)) {
            return refuse("cannot write to the directory " + place.folder);
        }
        // Only what was asked for is unpacked, whatever the container sends.
        LocalTar tar{
            {"tar", "-xf", "-", "--no-same-owner", "-C", unpacked.string(), "--", packed.name},
            LocalTar::Direction::Unpack};
        if (auto done = both_tars(shell_.run(pack, -1, tar.descriptor()), tar); !done) return done;
        const auto copy = packed.name == "." ? unpacked : unpacked / packed.name;
        const bool is_folder = fs::is_directory(fs::symlink_status(copy, error));
        if (!into_folder && !is_folder && to_.path.ends_with('/')) {
            return refuse("there is no directory " + to_.path + " on this machine");
        }
        const auto target = fs::path{place.folder} / place.name;
        const auto moved = move_into_place(copy, into_folder ? target : local_target(copy, target));
        if (!moved) return refuse(moved.error().detail);
        return {};
    }

    // ---- into the container

    Outcome<void> copy_in() {
        std::error_code error;
        const auto status = fs::symlink_status(from_.path, error);
        if (!fs::exists(status)) return refuse("there is no " + from_.path + " on this machine");
        const bool is_folder = fs::is_directory(status);
        const auto target = packed_path(to_.path);
        const auto kinds =
            shell_.kinds_of({to_.path, target.folder, target.folder + "/" + target.name});
        if (!kinds) return failed(kinds.error());
        const auto source = is_folder ? packed_path(fs::canonical(from_.path, error).string())
                                      : packed_path(from_.path);
        if (error) return refuse(from_.path + ": " + error.message());
        if (kinds->at(0) == PathKind::Folder) return copy_into_folder(source, is_folder);
        if (auto fits = check_kind(is_folder, kinds->at(2), to_.path); !fits) return fits;
        const bool wants_folder = !is_folder && (to_.path.ends_with('/') || target.name == ".");
        if (wants_folder || kinds->at(1) != PathKind::Folder) {
            may_be_hidden_ = true;
            return refuse("there is no directory " + (wants_folder ? to_.path : target.folder) +
                          " in the container");
        }
        const bool replaces = fs::is_regular_file(status) && kinds->at(2) == PathKind::Other;
        const auto real = replaces ? remote_target(target) : target;
        if (!real) return failed(real.error());
        return send(source.folder, {source.name}, real->folder, renaming(source.name, real->name));
    }

    // The same as local_target(), in the container. Without sh, a link is replaced itself.
    [[nodiscard]] Outcome<PackedPath> remote_target(const PackedPath& named) const {
        if (!shell_.has_sh) return named;
        const ScratchFile output;
        const auto ran = shell_.run({"sh", "-c", R"([ ! -L "$1" ] || readlink -f "$1")", "sh",
                                     named.folder + "/" + named.name},
                                    -1, output.descriptor());
        if (!ran) return failed(ran.error());
        auto path = output.text();
        if (path.empty()) return named;
        path.pop_back();  // the end of the line
        return packed_path(path);
    }

    // The target is a folder that exists.
    Outcome<void> copy_into_folder(const PackedPath& source, bool is_folder) {
        const auto name = packed_path(from_.path).name;
        if (name == ".") return merge_into(from_.path, to_.path);
        const auto inside = to_.path + "/" + name;
        const auto kind = shell_.kinds_of({inside});
        if (!kind) return failed(kind.error());
        if (auto fits = check_kind(is_folder, kind->front(), inside); !fits) return fits;
        if (kind->front() == PathKind::Folder) return merge_into(from_.path, inside);
        return send(source.folder, {source.name}, to_.path, renaming(source.name, name));
    }

    [[nodiscard]] Outcome<void> check_kind(bool is_folder, PathKind there,
                                           const std::string& path) const {
        if (there == PathKind::Missing || is_folder == (there == PathKind::Folder)) return {};
        return refuse(path + (is_folder ? " is not a directory" : " is a directory") +
                      " in the container");
    }

    // tar gives a folder the owner and mode of its entry, so folders that exist in the container
    // get no entry. The tree is compared one level at a time.
    Outcome<void> merge_into(const fs::path& source, const std::string& target) {
        std::vector<std::string> entries;
        for (std::vector<fs::path> existing{"."}; !existing.empty();) {
            const auto level = entries_of(source, existing);
            if (!level) return failed(level.error());
            auto folders = sort_level(source, target, *level, entries);
            if (!folders) return failed(folders.error());
            existing = std::move(*folders);
        }
        if (entries.empty()) return {};
        return send(source.string(), entries, target, {});
    }

    // Returns the entries of one level that are folders in the container, and adds all others to
    // `entries`.
    [[nodiscard]] Outcome<std::vector<fs::path>> sort_level(
        const fs::path& source, const std::string& target, const std::vector<fs::path>& level,
        std::vector<std::string>& entries) const {
        std::vector<fs::path> existing;
        std::vector<fs::path> asked;
        std::vector<std::string> paths;
        for (const auto& entry : level) {
            std::error_code error;
            // Without sh, a question about each file would take too long.
            if (shell_.has_sh || fs::is_directory(fs::symlink_status(source / entry, error))) {
                asked.push_back(entry);
                paths.push_back(target + entry.string().substr(1));
            } else {
                entries.push_back(entry.string());
            }
        }
        const auto kinds = shell_.kinds_of(paths);
        if (!kinds) return failed(kinds.error());
        for (std::size_t i = 0; i < paths.size(); ++i) {
            std::error_code error;
            const auto& entry = asked[i];
            const auto status = fs::symlink_status(source / entry, error);
            const bool is_folder = fs::is_directory(status);
            // A link to a folder looks like a folder there, and may be that of an earlier copy.
            const auto kind = fs::is_symlink(status) ? PathKind::Missing : kinds->at(i);
            if (auto fits = check_kind(is_folder, kind, paths[i]); !fits) {
                return failed(fits.error());
            }
            if (kind == PathKind::Folder) {
                existing.push_back(entry);
            } else {
                entries.push_back(entry.string());
            }
        }
        return existing;
    }

    // What is in `folders`. All paths are relative to `source`.
    [[nodiscard]] Outcome<std::vector<fs::path>> entries_of(
        const fs::path& source, const std::vector<fs::path>& folders) const {
        std::vector<fs::path> out;
        for (const auto& folder : folders) {
            std::error_code error;
            for (fs::directory_iterator at{source / folder, error}, end; !error && at != end;
                 at.increment(error)) {
                out.push_back(folder / at->path().filename());
            }
            if (error) return refuse((source / folder).string() + ": " + error.message());
        }
        return out;
    }

    Outcome<void> send(const std::string& folder, const std::vector<std::string>& entries,
                       const std::string& into, const std::string& transform) {
        const ScratchFile list;
        for (const auto& entry : entries) {
            const auto size = entry.size() + 1;  // with its NUL
            if (::write(list.descriptor(), entry.c_str(), size) != static_cast<ssize_t>(size)) {
                return refuse("cannot write a temporary file");
            }
        }
        std::vector<std::string> pack{"tar",       "-cf",       "-",
                                      "--owner=0", "--group=0", "--numeric-owner"};
        if (!transform.empty()) pack.push_back(transform);
        pack.insert(pack.end(), {"--no-unquote", "-C", folder, "--null", "-T",
                                 fmt::format("/dev/fd/{}", list.descriptor())});
        LocalTar tar{pack, LocalTar::Direction::Pack};
        auto unpacked =
            shell_.run({"tar", "-xpf", "-", "-C", into}, tar.descriptor(), STDERR_FILENO);
        if (!unpacked) explain_mounted_file(unpacked.error());
        return both_tars(std::move(unpacked), tar);
    }

    Context& context_;
    CopyEnd from_;
    CopyEnd to_;
    RemoteShell shell_;
    bool may_be_hidden_ = false;  // A folder seemed to be missing, which root may be unable to see.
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
    // Names and the targets of hard links change. What symbolic links say stays as it is.
    return "--transform=flags=rh;s/^" + pattern + "/" + name + "/";
}

void add_copy_command(Program& program) {
    struct Words {
        std::string from{};
        std::string to{};
        std::string container{};
    };

    auto words = std::make_shared<Words>();
    auto command = program.command(
        program.root(), "cp", "copy files between a container and the local filesystem",
        [words](Context& context) {
            return Copy{context, copy_end(words->from), copy_end(words->to), words->container}
                .run();
        },
        {.objects = Objects::Jobs});
    command.add_option("FROM", words->from, "source: a local path, or NAME[.N]:PATH in a container")
        .required();
    command
        .add_option(
            "TO", words->to,
            "destination: NAME[.N]:PATH, a local path, or - for a tar archive on standard output")
        .required();
    command
        .add_option("-c,--container", words->container,
                    "container of the replica, if it has several (default: the main container)")
        .type_name("NAME")
        .one_value();
}

}  // namespace shoal::cli
