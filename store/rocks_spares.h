// Lets the database create files on a disk without free inodes, so that a user can still remove
// the job that has taken them. Empty files in its folder keep some, and are renamed when needed.
#pragma once

#include <rocksdb/env.h>
#include <rocksdb/file_system.h>

#include <atomic>
#include <memory>
#include <mutex>
#include <string>

namespace shoal::store {

class RocksSpares final : public rocksdb::FileSystemWrapper {
public:
    explicit RocksSpares(std::string folder);

    // For the options of the database, which must be closed before this object is destroyed.
    [[nodiscard]] rocksdb::Env* env() const { return env_.get(); }

    // Creates the missing spare files, as far as the disk allows. It is cheap if none is missing.
    void replenish();

    [[nodiscard]] const char* Name() const override { return "shoal"; }

    rocksdb::IOStatus NewWritableFile(const std::string& name, const rocksdb::FileOptions& options,
                                      std::unique_ptr<rocksdb::FSWritableFile>* file,
                                      rocksdb::IODebugContext* debug) override;
    rocksdb::IOStatus DeleteFile(const std::string& name, const rocksdb::IOOptions& options,
                                 rocksdb::IODebugContext* debug) override;

private:
    [[nodiscard]] std::string path_of(int spare) const;
    [[nodiscard]] bool rename_spare_to(const std::string& name);

    std::string folder_;
    std::unique_ptr<rocksdb::Env> env_;
    std::mutex mutex_;
    bool is_complete_ = false;
    std::atomic<bool> has_taken_{false};
};

}  // namespace shoal::store
