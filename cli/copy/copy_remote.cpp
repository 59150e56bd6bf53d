#include "cli/copy/copy_remote.h"

#include "cli/jobs/exec_call.h"
#include "cli/jobs/exec_talk.h"
#include "cli/text/text.h"
#include "node/base/cause.h"

#include <fmt/format.h>

#include <array>
#include <cstring>
#include <sstream>
#include <unistd.h>
#include <utility>

namespace shoal::cli {
namespace {

constexpr std::size_t kPathsPerCommandBytes = 48U << 10U;
constexpr std::size_t kErrorTextMax = 2'000;
constexpr const char* kPrintKinds =
    R"(for p; do if [ -d "$p" ]; then echo d; elif [ -e "$p" ]; then echo f; else echo -; fi; done)";

// Reads what kPrintKinds has printed.
void add_path_kinds(const std::string& letters, std::vector<PathKind>& kinds) {
    for (const char letter : letters) {
        if (letter == 'd') kinds.push_back(PathKind::Folder);
        if (letter == 'f') kinds.push_back(PathKind::Other);
        if (letter == '-') kinds.push_back(PathKind::Missing);
    }
}

std::string lack_of(const std::string& program) {
    return "its image has no '" + program + "'";
}

// Only a directory has the entry ".", and tar says why it cannot pack that entry.
Outcome<PathKind> kind_by_tar(const RemoteShell& shell, const std::string& path) {
    const ScratchFile ignored;
    const auto ran = shell.run({"tar", "-cf", "-", "--no-recursion", "-C", path + "/.", "."}, -1,
                               ignored.descriptor());
    if (ran) return PathKind::Folder;
    const auto& said = ran.error().happened;
    if (said.find("Not a directory") != std::string::npos) return PathKind::Other;
    if (said.find("No such file or directory") != std::string::npos) return PathKind::Missing;
    return failed(ran.error());
}

Outcome<std::vector<PathKind>> kinds_by_tar(const RemoteShell& shell,
                                            const std::vector<std::string>& paths) {
    std::vector<PathKind> out;
    for (const auto& path : paths) {
        const auto kind = kind_by_tar(shell, path);
        if (!kind) return failed(kind.error());
        out.push_back(*kind);
    }
    return out;
}

}  // namespace

ScratchFile::~ScratchFile() {
    if (file_ != nullptr) (void)std::fclose(file_);
}

int ScratchFile::descriptor() const {
    return file_ == nullptr ? -1 : ::fileno(file_);
}

void ScratchFile::copy_to(std::ostream& out) const {
    std::array<char, 65536> block{};
    for (off_t at = 0;;) {
        const auto size = ::pread(descriptor(), block.data(), block.size(), at);
        if (size < 0) out.setstate(std::ios::badbit);
        if (size <= 0 || !out.write(block.data(), size)) return;
        at += size;
    }
}

std::string ScratchFile::text() const {
    std::ostringstream out;
    copy_to(out);
    return out.str();
}

LocalTar::LocalTar(const std::vector<std::string>& words, Direction direction)
    : process_(
          os::Process::start({.arguments = words,
                              .input = direction == Direction::Unpack ? os::kPipe : os::kInherit,
                              .output = direction == Direction::Pack ? os::kPipe : os::kInherit,
                              .errors = errors_.descriptor()})) {}

bool LocalTar::finish() {
    if (!process_) return false;
    const auto status = process_->wait();
    return !status.failed() && status.wait_error == 0;
}

std::string LocalTar::errors() const {
    return process_ ? errors_.text() : fmt::format("tar: {}", std::strerror(process_.error()));
}

void explain_mounted_file(Failure& failure) {
    const auto has = [&](const char* part) {
        return failure.happened.find(part) != std::string::npos;
    };
    // These are the words of BusyBox with glibc and with musl, and of GNU tar.
    if (!has("resource busy") && !has("Resource busy") && !has("Cannot open: File exists")) return;
    if (has("hosts: ")) {
        failure.hint = "extra_hosts: in the Compose file, or run --add-host NAME=ADDRESS";
    } else if (has("resolv.conf: ")) {
        failure.hint = "dns: in the Compose file, or run --dns ADDRESS";
    } else {
        failure.hint = "change the config, secret or file that is mounted there, then shoal up";
    }
    failure.happened.insert(
        0, "the node mounts that file into the container, so it cannot be replaced\n");
}

Outcome<void> RemoteShell::run(const std::vector<std::string>& command, int in, int out) const {
    // The user of `cp` has not asked for a command, so failures are about the files.
    const auto about_files = [&](Failure failure) {
        if (failure == exec_connection_broke()) {
            failure.hint = "run the command again; the copy may be incomplete";
        }
        if (failure.exit == Exit::NoProgram) {
            failure = {Exit::Failed, wanted, lack_of(command.front()),
                       "shoal exec web cat FILE, or a volume", Cause::StartFailed};
        }
        failure.wanted = wanted;
        return failed(std::move(failure));
    };
    const HeldSignals signals;
    api::ExecCommand body{.command = command,
                          .container = container,
                          .user = user,
                          .environment = {"LC_ALL=C"},
                          .input = in >= 0};
    const auto line = call_in(context, replica, wanted, std::move(body));
    if (!line) return about_files(line.error());
    const ScratchFile errors;
    const auto status =
        talk(line->socket, line->first,
             {.in = in, .out = out, .err = errors.descriptor(), .signals = signals.descriptor()});
    if (!status) return about_files(status.error());
    const auto said = trimmed(errors.text().substr(0, kErrorTextMax));
    if (*status == Exit::Ok) {
        if (!said.empty()) warn(context, said);
        return {};
    }
    return failed({Exit::Failed,
                   wanted,
                   said.empty() ? fmt::format("{} exited with status {} in the container",
                                              command.front(), static_cast<int>(*status))
                                : said,
                   {}});
}

Outcome<std::vector<PathKind>> RemoteShell::kinds_of(const std::vector<std::string>& paths) const {
    if (!has_sh) return kinds_by_tar(*this, paths);
    std::vector<PathKind> out;
    for (auto path = paths.begin(); path != paths.end();) {
        std::vector<std::string> command{"sh", "-c", kPrintKinds, "sh"};
        for (std::size_t bytes = 0; path != paths.end() && bytes < kPathsPerCommandBytes; ++path) {
            bytes += path->size();
            command.push_back(*path);
        }
        const ScratchFile kinds;
        if (auto ran = run(command, -1, kinds.descriptor()); !ran) {
            has_sh = ran.error().cause != Cause::StartFailed;
            if (has_sh) return failed(ran.error());
            return kinds_by_tar(*this, paths);
        }
        add_path_kinds(kinds.text(), out);
    }
    if (out.size() == paths.size()) return out;
    return failed(
        {Exit::Failed, wanted, "sh in the container did not report which paths exist", {}});
}

}  // namespace shoal::cli
