#include "store/rocks_journal.h"

#include "node/base/backlog.h"
#include "node/base/check.h"
#include "node/base/version.h"
#include "store/rocks_families.h"
#include "store/rocks_queue.h"
#include "store/rocks_spares.h"
#include "store/rocks_wiper.h"

#include <rocksdb/db.h>
#include <rocksdb/table.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstdarg>
#include <exception>
#include <filesystem>
#include <mutex>
#include <string_view>
#include <thread>
#include <utility>
#include <vector>

namespace shoal::store {
namespace {

namespace fs = std::filesystem;

constexpr std::chrono::seconds kBacklogRetry{1};

// RocksDB's own log file is one more thing that fails on a full disk, and its writer aborts the
// process when asked again after a failure. The status of each call says all that matters, with one
// exception that only this log mentions: that a damaged file was read up to the damage.
class Ear final : public rocksdb::Logger {
public:
    using rocksdb::Logger::Logv;

    void Logv(const char* format, va_list /*arguments*/) override {
        // RocksDB 7 and 9 share this message. Version 9 logs "Recovered to log" for intact files
        // too.
        if (std::string_view{format}.find("dropping %d bytes") != std::string_view::npos) {
            cut_short_ = true;
        }
    }

    [[nodiscard]] bool cut_short() const { return cut_short_; }

private:
    std::atomic<bool> cut_short_{false};
};

rocksdb::Options options(std::shared_ptr<Ear> ear = std::make_shared<Ear>()) {
    rocksdb::Options out;
    out.info_log = std::move(ear);
    out.create_if_missing = true;
    out.create_missing_column_families = true;
    out.paranoid_checks = true;
    // A node's whole registry is a few tens of megabytes: keep RocksDB small.
    out.write_buffer_size = 4U << 20U;
    out.max_write_buffer_number = 2;
    out.max_total_wal_size = 16U << 20U;
    out.target_file_size_base = 4U << 20U;  // what is merged to erase one row
    out.max_open_files = 64;
    out.compression = rocksdb::kNoCompression;  // Encrypted values do not compress.
    // Debian 13's RocksDB defaults to a format that a program built on Debian 12 cannot read.
    out.table_factory->GetOptions<rocksdb::BlockBasedTableOptions>()->format_version = 5;
    return out;
}

// Whether files were damaged or are missing. RocksDB also says "corruption" when the system refuses
// to read a good file, for lack of descriptors for example; that is no damage.
bool is_damage(const rocksdb::Status& status, const std::string& text) {
    if (text.find("No such file") != std::string::npos) return true;
    return status.IsCorruption() && text.find("IO error") == std::string::npos;
}

Error describe(const std::string& path, const rocksdb::Status& status) {
    const std::string text = status.ToString();
    if (status.IsNoSpace()) return {Errc::Full, path + ": no space left (" + text + ")"};
    if (status.IsIOError() && text.find("lock") != std::string::npos) {
        return {Errc::Conflict, path + " is in use by another process (" + text + ")"};
    }
    if (is_damage(status, text)) {
        return {Errc::Malformed, path + " is damaged: " + text};
    }
    return {Errc::Io, path + ": " + text};
}

// Refuses a folder with missing files. Without CURRENT, RocksDB would quietly make a new database;
// without the newest log it would go on without the last writes.
Result<void> check_complete(const std::string& path) {
    std::error_code error;
    bool current = false;
    bool log = false;
    bool others = false;
    for (fs::directory_iterator at{path, error}, end; !error && at != end; at.increment(error)) {
        const auto name = at->path().filename().string();
        current = current || name == "CURRENT";
        log = log || name.ends_with(".log");
        others = others || name.starts_with("MANIFEST") || name.ends_with(".sst");
    }
    if (error == std::errc::no_such_file_or_directory) return {};
    if (error) return fail(Errc::Io, "reading " + path + ": " + error.message());
    const char* missing = !current && (log || others) ? "the file CURRENT is missing"
                          : current && !log           ? "its newest file, *.log, is missing"
                                                      : nullptr;
    if (missing == nullptr) return {};
    return fail(describe(path, rocksdb::Status::Corruption(missing)));
}

Result<void> check_known(const std::string& path) {
    std::vector<std::string> names;
    if (!rocksdb::DB::ListColumnFamilies(options(), path, &names).ok()) return {};  // Open fails.
    for (const auto& name : names) {
        const bool known = name == rocksdb::kDefaultColumnFamilyName ||
                           std::find(kFamilies.begin(), kFamilies.end(), name) != kFamilies.end();
        if (!known) {
            return fail(Errc::Refused, path + " was written by a newer shoal (it has a table '" +
                                           name + "'); this is " + build_version() +
                                           ". Nothing was changed");
        }
    }
    return {};
}

rocksdb::Slice slice(ByteView bytes) {
    // NOLINTNEXTLINE(cppcoreguidelines-pro-type-reinterpret-cast): bytes are bytes.
    return {reinterpret_cast<const char*>(bytes.data()), bytes.size()};
}

std::string cipher_name(Table table, const std::string& key) {
    return std::string{kFamilies.at(static_cast<std::size_t>(table))} + "/" + key;
}

}  // namespace

class RocksJournal::Impl {
public:
    using Moment = std::chrono::steady_clock::time_point;

    Impl(std::string path, std::chrono::milliseconds wipe_after, RowCipher cipher)
        : path_(std::move(path)), wipe_after_(wipe_after), cipher_(std::move(cipher)) {}

    Impl(const Impl&) = delete;
    Impl& operator=(const Impl&) = delete;

    ~Impl() {
        {
            const std::lock_guard lock{mutex_};
            stopping_ = true;
        }
        wake_.notify_one();
        if (writer_.joinable()) writer_.join();
        close_files();
    }

    Result<void> open() {
        auto opened = open_files();
        if (opened) writer_ = std::thread{[this] { run(); }};
        return opened;
    }

    [[nodiscard]] bool cut_short() const { return ear_->cut_short(); }

    Result<Snapshot> load() const {
        Snapshot rows;
        for (std::size_t table = 0; table < kFamilies.size(); ++table) {
            rocksdb::ReadOptions read;
            read.verify_checksums = true;
            const std::unique_ptr<rocksdb::Iterator> at{
                db_->NewIterator(read, families_[table + 1])};
            for (at->SeekToFirst(); at->Valid(); at->Next()) {
                auto row = decrypted(static_cast<Table>(table), at->key().ToString(), at->value());
                if (!row) return fail(row.error());
                rows.push_back(std::move(*row));
            }
            if (!at->status().ok()) return fail(describe(path_, at->status()));
        }
        return rows;
    }

    void hand_over(Batch batch, Done done) {
        {
            const std::lock_guard lock{mutex_};
            queue_.push(std::move(batch), std::move(done));
        }
        wake_.notify_one();
    }

    // An empty write has its turn among the others, and the database is open after it.
    void read(Batch rows, std::function<void(Batch)> done) {
        hand_over({}, [this, rows = std::move(rows), done = std::move(done)](const auto& refused) {
            Batch out;
            for (const Row& row : refused ? Batch{} : rows) {
                if (auto found = as_it_was(row)) out.push_back(std::move(*found));
            }
            done(std::move(out));
        });
    }

    [[nodiscard]] std::optional<Moment> waiting_since() const {
        const std::lock_guard lock{mutex_};
        return queue_.waiting_since();
    }

private:
    Result<void> open_files() {
        // Open() would write and parse its file of options again for each family that it creates.
        std::error_code error;
        const bool is_new = !fs::exists(path_ + "/CURRENT", error) && !error;
        std::vector<rocksdb::ColumnFamilyDescriptor> wanted{
            {rocksdb::kDefaultColumnFamilyName, {}}};
        wanted.front().options.table_factory = options().table_factory;
        std::vector<rocksdb::ColumnFamilyDescriptor> missing;
        for (const char* name : kFamilies) {
            (is_new ? missing : wanted).emplace_back(name, rocksdb::ColumnFamilyOptions{options()});
        }
        rocksdb::DB* db = nullptr;
        auto own = options(ear_);
        own.env = spares_.env();
        auto status = rocksdb::DB::Open(own, path_, wanted, &families_, &db);
        if (!status.ok()) return fail(describe(path_, status));
        db_.reset(db);
        std::vector<rocksdb::ColumnFamilyHandle*> created;
        if (is_new) status = db_->CreateColumnFamilies(missing, &created);
        families_.insert(families_.end(), created.begin(), created.end());
        if (!status.ok()) {
            close_files();
            return fail(describe(path_, status));
        }
        wiper_ = std::make_unique<RocksWiper>(*db_, families_, wipe_after_);
        return {};
    }

    void close_files() {
        wiper_.reset();
        for (auto* family : families_) {
            (void)db_->DestroyColumnFamilyHandle(family);
        }
        families_.clear();
        if (db_ != nullptr) (void)db_->Close();
        db_.reset();
    }

    void run() {
        const auto called = [this] { return stopping_ || !queue_.empty(); };
        std::unique_lock lock{mutex_};
        while (true) {
            if (backlog_.empty()) {
                wake_.wait(lock, called);
            } else {
                wake_.wait_for(lock, kBacklogRetry, called);
            }
            const bool last = stopping_;
            const auto group = queue_.take();
            lock.unlock();
            const auto refused = write(group);
            for (const auto& one : group) {
                if (one.done) one.done(refused);
            }
            lock.lock();
            queue_.answered();
            if (last && queue_.empty()) return;
        }
    }

    // Returns why the disk refused the group, or nothing. If it refused, the rows that nobody waits
    // for go into the backlog, over the rows that take_back() has put there.
    std::optional<std::string> write(const std::vector<RocksQueue::Waiting>& group) {
        if (group.empty() && backlog_.empty()) return std::nullopt;
        std::optional<std::string> refused;
        try {
            refused = try_to_write(group);
        } catch (const std::exception& thrown) {
            refused = thrown.what();  // Out of memory: treated like a full disk.
        }
        if (!refused) {
            backlog_.clear();
            return std::nullopt;
        }
        for (const auto& one : group) {
            if (!one.done) backlog_.keep(one.batch);
        }
        return refused;
    }

    std::optional<std::string> try_to_write(const std::vector<RocksQueue::Waiting>& group) {
        // After a failed write RocksDB 7.8 never writes to that log again, whatever Resume() says.
        // Only closing and opening the database helps; that drops what was half written.
        if (broken_) close_files();
        if (db_ == nullptr) {
            if (const auto opened = open_files(); !opened) return opened.error().detail;
            broken_ = false;
        }
        rocksdb::WriteBatch all;
        rocksdb::WriteOptions how;
        how.sync = !backlog_.empty();  // The backlog may undo rows that opening has made durable.
        add(backlog_.rows(), all);
        for (const auto& one : group) {
            how.sync = how.sync || one.done != nullptr;
            add(one.batch, all);
        }
        if (all.HasDelete()) wiper_->note(all);
        const auto status = db_->Write(how, &all);
        if (status.ok()) {
            spares_.replenish();
            tell_wiper(backlog_.rows());
            for (const auto& one : group) {
                tell_wiper(one.batch);
            }
            return std::nullopt;
        }
        broken_ = true;
        take_back(group);
        return status.ToString();
    }

    void tell_wiper(const Batch& batch) const {
        for (const Row& row : batch) {
            if (!row.value) wiper_->erased(family_of(row.table), row.key);
        }
    }

    // A batch can reach the log whole and then fail to sync. It counts as refused, but the next
    // opening would read it as accepted. So the backlog gets these rows as they were before, to
    // undo it.
    void take_back(const std::vector<RocksQueue::Waiting>& group) {
        for (const auto& one : group) {
            if (!one.done) continue;
            for (const Row& row : one.batch) {
                // The backlog's row is newer than the one on disk.
                if (backlog_.holds(row)) continue;
                if (auto before = as_it_was(row)) backlog_.keep({std::move(*before)});
            }
        }
    }

    // The row as it is on disk; nothing if it cannot be read. A failed write does not show here
    // before the next opening.
    [[nodiscard]] std::optional<Row> as_it_was(const Row& row) const {
        std::string value;
        const auto status = db_->Get({}, family_of(row.table), row.key, &value);
        if (status.IsNotFound()) return Row{row.table, row.key, std::nullopt};
        if (!status.ok()) return std::nullopt;
        auto found = decrypted(row.table, row.key, value);
        if (!found) return std::nullopt;
        return std::move(*found);
    }

    [[nodiscard]] Result<Row> decrypted(Table table, const std::string& key,
                                        const rocksdb::Slice& value) const {
        Bytes stored{value.data(), value.data() + value.size()};
        if (!cipher_.decrypt) return Row{table, key, Blob{std::move(stored)}};
        auto clear = cipher_.decrypt(cipher_name(table, key), stored);
        if (clear) return Row{table, key, Blob{std::move(*clear)}};
        const Error& error = clear.error();
        const char* what = error.code == Errc::Malformed ? " is damaged: " : " cannot be read: ";
        return fail(error.code, path_ + what + error.detail);
    }

    [[nodiscard]] rocksdb::ColumnFamilyHandle* family_of(Table table) const {
        return families_.at(static_cast<std::size_t>(table) + 1);
    }

    void add(const Batch& batch, rocksdb::WriteBatch& all) const {
        for (const Row& row : batch) {
            auto* family = family_of(row.table);
            if (row.value && cipher_.encrypt) {
                const Bytes stored =
                    cipher_.encrypt(cipher_name(row.table, row.key), row.value->view());
                (void)all.Put(family, row.key, slice(stored));
            } else if (row.value) {
                (void)all.Put(family, row.key, slice(row.value->view()));
            } else {
                (void)all.Delete(family, row.key);
            }
        }
    }

    std::string path_;
    std::chrono::milliseconds wipe_after_;
    RowCipher cipher_;
    std::shared_ptr<Ear> ear_ = std::make_shared<Ear>();
    RocksSpares spares_{path_};
    std::unique_ptr<rocksdb::DB> db_;
    std::vector<rocksdb::ColumnFamilyHandle*> families_;
    std::unique_ptr<RocksWiper> wiper_;
    mutable std::mutex mutex_;
    std::condition_variable wake_;
    RocksQueue queue_;
    bool stopping_ = false;
    bool broken_ = false;  // this and backlog_: writer thread only
    Backlog backlog_;
    std::thread writer_;
};

Result<std::unique_ptr<RocksJournal>> RocksJournal::open(const std::string& path,
                                                         std::chrono::milliseconds wipe_after,
                                                         RowCipher cipher) {
    if (const auto complete = check_complete(path); !complete) return fail(complete.error());
    if (const auto known = check_known(path); !known) return fail(known.error());
    auto impl = std::make_unique<Impl>(path, wipe_after, std::move(cipher));
    if (const auto opened = impl->open(); !opened) return fail(opened.error());
    return std::unique_ptr<RocksJournal>{new RocksJournal{std::move(impl)}};
}

RocksJournal::RocksJournal(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}

RocksJournal::~RocksJournal() = default;

bool RocksJournal::cut_short() const {
    return impl_->cut_short();
}

std::optional<std::chrono::steady_clock::time_point> RocksJournal::waiting_since() const {
    return impl_->waiting_since();
}

Result<Snapshot> RocksJournal::load() const {
    return impl_->load();
}

void RocksJournal::write(Batch batch) {
    impl_->hand_over(std::move(batch), nullptr);
}

void RocksJournal::write_synced(Batch batch, Done done) {
    SHOAL_CHECK(done != nullptr);
    impl_->hand_over(std::move(batch), std::move(done));
}

void RocksJournal::read(Batch rows, std::function<void(Batch rows)> done) {
    impl_->read(std::move(rows), std::move(done));
}

}  // namespace shoal::store
