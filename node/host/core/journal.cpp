#include "node/host/core/journal.h"

#include "node/host/sys/clock.h"
#include "node/host/sys/files.h"

#include <algorithm>
#include <filesystem>
#include <system_error>
#include <utility>
#include <vector>

namespace shoal::host {
namespace {

namespace fs = std::filesystem;

constexpr const char* kDamaged = ".damaged-";

Result<Journal> read_journal(const std::string& path) {
    auto file = store::RocksJournal::open(path);
    if (!file) return fail(file.error());
    auto rows = (*file)->load();
    if (!rows) return fail(rows.error());
    return Journal{std::move(*file), std::move(*rows), {}};
}

bool is_damaged(const Result<Journal>& journal) {
    return !journal && journal.error().code == Errc::Malformed;
}

Result<std::string> set_aside(const std::string& path, WallTime now) {
    const auto first = path + kDamaged + show_time(now).substr(0, 10);
    auto to = first;
    for (unsigned i = 2; exists(to); ++i) {
        to = first + "." + std::to_string(i);
    }
    std::error_code error;
    fs::rename(path, to, error);
    if (error) return fail(Errc::Io, "it cannot be moved to " + to + ": " + error.message());
    if (const auto synced = sync_directory(fs::path{path}.parent_path()); !synced) {
        return fail(synced.error());
    }
    return to;
}

// All damaged journals that were set aside, at this start and at earlier ones.
std::vector<std::string> all_aside(const fs::path& path) {
    std::vector<std::string> out;
    std::error_code error;
    const auto prefix = path.filename().string() + kDamaged;
    for (fs::directory_iterator at{path.parent_path(), error}, end; !error && at != end;
         at.increment(error)) {
        if (at->path().filename().string().starts_with(prefix)) out.push_back(at->path());
    }
    std::sort(out.begin(), out.end());
    return out;
}

}  // namespace

Result<Journal> open_journal(const std::string& path, WallTime now) {
    auto journal = read_journal(path);
    // A disk or a memory that errs once shall not cost a good journal.
    if (is_damaged(journal)) journal = read_journal(path);
    std::string damage;
    if (is_damaged(journal)) {
        damage = journal.error().detail;
        const auto moved = set_aside(path, now);
        if (!moved) return fail(moved.error().code, damage + "; " + moved.error().detail);
        journal = read_journal(path);
    }
    if (!journal) return journal;
    for (const auto& aside : all_aside(path)) {
        journal->remarks[aside] =
            "a damaged database is kept in " + aside +
            ": it may hold data that no other node has; delete it if nothing is missing";
    }
    if (!damage.empty()) {
        journal->remarks["damage"] = damage +
                                     ". This node continues with an empty database and fetches the "
                                     "cluster state from the other nodes";
    }
    return journal;
}

}  // namespace shoal::host
