#include "node/host/core/journal.h"

#include "node/platform/sys/clock.h"
#include "node/platform/sys/files.h"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <filesystem>
#include <future>
#include <optional>
#include <system_error>
#include <utility>
#include <vector>

namespace shoal::host {
namespace {

namespace fs = std::filesystem;

constexpr const char* kDamaged = ".damaged-";

constexpr std::size_t kRewriteBatchBytes = 4U << 20U;

store::RowCipher row_cipher(const SharedDiskKey& key) {
    const auto encrypt = [key](const std::string& name, ByteView clear) {
        return key->encrypt(name, clear);
    };
    const auto decrypt = [key](const std::string& name, ByteView stored) {
        auto clear = key->decrypt(name, stored);
        if (!clear && clear.error().code == Errc::Refused) {
            clear.error().detail +=
                ". Restore the whole data directory and its key from one backup, or move the "
                "database away to fetch the cluster state from the other nodes";
        }
        return clear;
    };
    return {encrypt, decrypt};
}

Result<Journal> read_journal(const std::string& path, const store::RowCipher& cipher) {
    auto file = store::RocksJournal::open(path, store::RocksJournal::kWipeAfter, cipher);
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

Result<void> write_and_wait(store::RocksJournal& journal, Batch batch) {
    const auto answer = std::make_shared<std::promise<std::optional<std::string>>>();
    auto future = answer->get_future();
    journal.write_synced(std::move(batch), [answer](std::optional<std::string> why) {
        answer->set_value(std::move(why));
    });
    const auto refused = future.get();
    if (refused) return fail(Errc::Io, "writing the encrypted database: " + *refused);
    return {};
}

Result<void> create_journal(const std::string& path, const SharedDiskKey& key, Snapshot rows) {
    const auto journal = read_journal(path, row_cipher(key));
    if (!journal) return fail(journal.error());
    Batch batch;
    std::size_t bytes = 0;
    for (Row& row : rows) {
        bytes += row.key.size() + (row.value ? row.value->size() : 0);
        batch.push_back(std::move(row));
        if (bytes < kRewriteBatchBytes) continue;
        if (auto done = write_and_wait(*journal->file, std::exchange(batch, {})); !done)
            return done;
        bytes = 0;
    }
    return write_and_wait(*journal->file, std::move(batch));
}

// The rows of an unencrypted database; nothing if it is missing or damaged.
Result<std::optional<Snapshot>> read_clear_rows(const std::string& path) {
    if (!exists(path)) return std::optional<Snapshot>{};
    auto journal = read_journal(path, {});
    if (is_damaged(journal)) journal = read_journal(path, {});
    if (is_damaged(journal)) {
        spdlog::warn("{}. It is kept only in the backup of format 1", journal.error().detail);
        return std::optional<Snapshot>{};
    }
    if (!journal) return fail(journal.error());
    if (journal->file->cut_short()) {
        spdlog::warn("{} was damaged and was recovered to an earlier state", path);
    }
    return std::optional<Snapshot>{std::move(journal->rows)};
}

}  // namespace

Result<void> encrypt_journal(const std::string& path, const SharedDiskKey& key) {
    const std::string parent = fs::path{path}.parent_path().string();
    if (!exists(parent)) return {};
    auto read = read_clear_rows(path);
    if (!read) return fail(read.error());
    auto unencrypted = all_aside(path);
    for (const auto& aside : unencrypted) {
        spdlog::warn("the damaged database {} is now kept only in the backup of format 1", aside);
    }
    unencrypted.push_back(path);
    for (const auto& directory : unencrypted) {
        std::error_code error;
        fs::remove_all(directory, error);
        if (error) return fail(Errc::Io, "deleting " + directory + ": " + error.message());
    }
    if (auto& rows = *read; rows) {
        if (auto created = create_journal(path, key, std::move(*rows)); !created) return created;
    }
    return sync_directory(parent);
}

Result<Journal> open_journal(const std::string& path, const SharedDiskKey& key, WallTime now) {
    const auto cipher = row_cipher(key);
    auto journal = read_journal(path, cipher);
    // A disk or a memory that errs once shall not cost a good journal.
    if (is_damaged(journal)) journal = read_journal(path, cipher);
    std::string damage;
    if (is_damaged(journal)) {
        damage = journal.error().detail;
        const auto moved = set_aside(path, now);
        if (!moved) return fail(moved.error().code, damage + "; " + moved.error().detail);
        journal = read_journal(path, cipher);
    }
    if (!journal) return journal;
    for (const auto& aside : all_aside(path)) {
        journal->remarks[aside] =
            "a damaged database is kept in " + aside +
            ": it may hold data that no other node has; delete it if nothing is missing";
    }
    if (!damage.empty()) {
        journal->remarks["damage"] =
            damage +
            ". This node continues with an empty database and fetches the "
            "cluster state from the other nodes; with a member list, it must "
            "join again first";
    }
    return journal;
}

}  // namespace shoal::host
