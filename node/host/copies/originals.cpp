#include "node/host/copies/originals.h"

#include "node/base/wire.h"
#include "node/platform/sys/files.h"
#include "node/volumes/directories.h"

#include <spdlog/spdlog.h>

#include <filesystem>

namespace shoal::host::copies {
namespace {

namespace fs = std::filesystem;

struct OriginalRecord {
    std::string path{};
    std::string error{};  // why `files` is unknown
    FileStamps files{};
};

auto fields(Is<OriginalRecord> auto& v) {
    return std::tie(v.path, v.error, v.files);
}

fs::path original_record_path(const std::string& root, const job::VolumeId& id) {
    return root + "/.originals/" + to_string(id);
}

Result<OriginalRecord> read_original(const std::string& root, const job::VolumeId& id) {
    const wire::Limits limits{.bytes = 128U << 20U, .items = 1U << 20U};
    const auto file = read_small_file(original_record_path(root, id), limits.bytes);
    if (!file) return fail(file.error());
    return wire::decode<OriginalRecord>(to_bytes(file->text), limits);
}

Result<void> write_original(const std::string& root, const job::VolumeId& id,
                            const OriginalRecord& record) {
    const auto path = original_record_path(root, id);
    std::error_code ignored;
    fs::create_directory(path.parent_path(), ignored);
    return write_private_file(path, wire::encode(record));
}

Result<std::string> tree_of_volume(const std::string& root, const job::VolumeId& id) {
    std::error_code error;
    const auto real = fs::canonical(root, error);
    if (error) return fail(Errc::Io, root + ": " + error.message());
    return volumes::path_of(real, id);
}

// A failure must not hold up a move, a takeover or a restore.
void record_directory(const std::string& root, const job::VolumeId& id, const std::string& path) {
    std::error_code missing;
    OriginalRecord record{fs::canonical(path, missing)};
    if (missing) return;
    if (auto files = stamp_files(record.path)) {
        record.files = std::move(*files);
    } else {
        record.error = files.error().detail;
    }
    if (const auto written = write_original(root, id, record); !written)
        spdlog::warn("edits of {} will not be noticed: {}", path, written.error().detail);
}

}  // namespace

void record_original(const std::string& root, const job::VolumeId& id) {
    const auto linked = volumes::linked_to(root, id);
    if (linked.empty()) return;
    (void)forget_original(root, id);
    record_directory(root, id, linked);
}

void adopt_original(const std::string& root, const job::VolumeId& id, const std::string& path) {
    std::error_code ignored;
    if (path.starts_with('/') && !fs::exists(original_record_path(root, id), ignored))
        record_directory(root, id, path);
}

Result<OriginalEdits> edits_of_original(const std::string& root, const job::VolumeId& id) {
    const bool is_in_use = !volumes::linked_to(root, id).empty();
    if (is_in_use || !fs::exists(original_record_path(root, id))) return OriginalEdits{};
    const auto record = read_original(root, id);
    if (!record) return fail(record.error());
    std::error_code ignored;
    if (!fs::exists(record->path, ignored) ||
        (fs::is_directory(record->path, ignored) && fs::is_empty(record->path, ignored)))
        return OriginalEdits{record->path};
    if (!record->error.empty()) return fail(Errc::Io, record->path + ": " + record->error);
    const auto files = stamp_files(record->path);
    if (!files) return fail(Errc::Io, record->path + ": " + files.error().detail);
    return OriginalEdits{record->path, edits_between(record->files, *files)};
}

Result<void> dismiss_edits(const std::string& root, const job::VolumeId& id,
                           const FileEdits& edits) {
    if (edits.empty()) return {};
    auto record = read_original(root, id);
    if (!record) return fail(record.error());
    for (const auto& edit : edits) {
        record->files.erase(edit.file);
        if (edit.after.mode != 0) record->files.emplace(edit.file, edit.after);
    }
    return write_original(root, id, *record);
}

Result<void> forget_original(const std::string& root, const job::VolumeId& id) {
    const auto path = original_record_path(root, id);
    std::error_code error;
    fs::remove(path, error);
    if (error) return fail(Errc::Io, "removing " + path.string() + ": " + error.message());
    return {};
}

Result<void> check_volume_edits(const std::string& root, const job::VolumeId& id,
                                const FileEdits& edits, bool force) {
    return tree_of_volume(root, id).and_then(
        [&](const std::string& tree) { return check_edits(tree, edits, force); });
}

Result<void> edit_volume(const std::string& root, const job::VolumeId& id, const FileEdits& edits,
                         bool force) {
    const auto tree = tree_of_volume(root, id);
    if (!tree) return fail(tree.error());
    // With this prefix, the next start of the agent removes the spool of an abandoned transfer.
    const auto spool = fs::path{*tree}.replace_filename(".new-edit-" + std::to_string(id.index));
    return apply_edits(*tree, edits, force, spool);
}

}  // namespace shoal::host::copies
