// Finds the edits of a directory tree, and repeats them in a copy of it. Containers write to both
// trees, so no symbolic link in them is followed. A `tree` is a canonical path, and may be a single
// file. All functions block.
#pragma once

#include "node/base/bytes.h"
#include "node/base/fields.h"
#include "node/base/result.h"

#include <cstdint>
#include <map>
#include <string>
#include <tuple>
#include <vector>

namespace shoal::host::copies {

// What a round preserves of a file. A directory has no size and no time here.
struct FileStamp {
    std::uint32_t mode = 0;  // with the type; 0 if the file does not exist
    std::uint32_t uid = 0;
    std::uint32_t gid = 0;
    std::int64_t size = 0;
    std::int64_t seconds = 0;
    std::int64_t nanoseconds = 0;
    friend bool operator==(const FileStamp&, const FileStamp&) = default;
};

auto fields(Is<FileStamp> auto& v) {
    return std::tie(v.mode, v.uid, v.gid, v.size, v.seconds, v.nanoseconds);
}

// The keys are appended to the path of the tree: "", "/conf.d", "/conf.d/a.conf".
using FileStamps = std::map<std::string, FileStamp>;

struct FileEdit {
    std::string file{};  // a key of FileStamps
    FileStamp before{};
    FileStamp after{};
    Bytes content{};          // or the target of a link
    std::int64_t offset = 0;  // of the content, because a large file takes several requests

    [[nodiscard]] bool is_unfinished() const { return offset + std::ssize(content) < after.size; }
};

auto fields(Is<FileEdit> auto& v) {
    return std::tie(v.file, v.before, v.after, v.content, v.offset);
}

using FileEdits = std::vector<FileEdit>;  // A directory precedes its files.

// Lists regular files, directories and links. A missing tree has none.
[[nodiscard]] Result<FileStamps> stamp_files(const std::string& tree);

[[nodiscard]] FileEdits edits_between(const FileStamps& before, const FileStamps& after);

// As many edits as fit into a request, with their contents. If the first one does not fit, this is
// its piece with that number.
[[nodiscard]] Result<FileEdits> first_patch(const std::string& tree, FileEdits edits,
                                            std::uint32_t piece);

// As many edits from `first` on as fit into a request, without their contents.
[[nodiscard]] FileEdits outline_of_edits(const FileEdits& edits, std::size_t first);

// Whether the edit stays inside its tree, and makes a regular file, a directory, a link or nothing.
[[nodiscard]] bool is_valid_edit(const FileEdit& edit);

// Fails as apply_edits() would before its first change. It needs no contents.
[[nodiscard]] Result<void> check_edits(const std::string& tree, const FileEdits& edits, bool force);

// Unless `force` is set, it changes nothing if the tree has a third version of one of the files.
// It can be repeated after a failure. The pieces of a large file are collected in the file `spool`,
// outside the tree, and only the last one changes the tree.
[[nodiscard]] Result<void> apply_edits(const std::string& tree, const FileEdits& edits, bool force,
                                       const std::string& spool);

}  // namespace shoal::host::copies
