// The commands that `shoal cp` runs: tar on this machine, and tar in a container, with sh if
// its image has one.
#pragma once

#include "cli/frame/context.h"
#include "node/os/process.h"

#include <cstdint>
#include <cstdio>
#include <ostream>
#include <string>
#include <vector>

namespace shoal::cli {

// A temporary file without a name. Child processes inherit it.
class ScratchFile {
public:
    ScratchFile() : file_(std::tmpfile()) {}

    ~ScratchFile();
    ScratchFile(const ScratchFile&) = delete;
    ScratchFile& operator=(const ScratchFile&) = delete;

    // It is -1 if the file could not be made, and then every write fails.
    [[nodiscard]] int descriptor() const;
    void copy_to(std::ostream& out) const;
    [[nodiscard]] std::string text() const;

private:
    std::FILE* file_;
};

// tar on this machine, with one end of its pipe.
class LocalTar {
public:
    enum class Direction : std::uint8_t { Pack, Unpack };

    LocalTar(const std::vector<std::string>& words, Direction direction);

    [[nodiscard]] bool started() const { return process_.has_value(); }

    // It is -1 if tar could not be started.
    [[nodiscard]] int descriptor() const { return process_ ? process_->pipe() : -1; }

    // Waits for tar, and returns false if it failed.
    bool finish();
    [[nodiscard]] std::string errors() const;

private:
    ScratchFile errors_{};
    os::Process::Started process_;
};

enum class PathKind : std::uint8_t { Missing, Folder, Other };

// Adds the cause and a hint if tar in a container has failed because a file is a mount point.
void explain_mounted_file(Failure& failure);

// Runs commands in a replica's container, as `user` or, if that is empty, as the container's user.
struct RemoteShell {
    Context& context;
    Replica replica{};
    std::string wanted{};
    std::string user{};
    std::string container{};     // empty: the main container
    mutable bool has_sh = true;  // until kinds_of() finds that the image has none

    // Fails with what the command wrote to standard error, unless its status is 0.
    Outcome<void> run(const std::vector<std::string>& command, int in, int out) const;
    // Links are followed. Without sh, each path takes a command of its own.
    [[nodiscard]] Outcome<std::vector<PathKind>> kinds_of(
        const std::vector<std::string>& paths) const;
};

}  // namespace shoal::cli
