#include "store/rocks_spares.h"

#include <cerrno>
#include <cstdio>
#include <sys/stat.h>
#include <utility>

namespace shoal::store {
namespace {

constexpr int kSpares = 32;  // Opening the database takes up to 12 files, and a flush up to 8.

}  // namespace

// The environment refers to this object without owning it.
RocksSpares::RocksSpares(std::string folder)
    : FileSystemWrapper(rocksdb::FileSystem::Default()),
      folder_(std::move(folder)),
      env_(rocksdb::NewCompositeEnv({std::shared_ptr<void>{}, this})) {}

std::string RocksSpares::path_of(int spare) const {
    return folder_ + "/spare-" + std::to_string(spare);
}

void RocksSpares::replenish() {
    const std::lock_guard lock{mutex_};
    if (is_complete_) return;
    for (int spare = 0; spare < kSpares; ++spare) {
        if (::mknod(path_of(spare).c_str(), S_IFREG | 0600, 0) != 0 && errno != EEXIST) return;
    }
    is_complete_ = true;
}

bool RocksSpares::rename_spare_to(const std::string& name) {
    const std::lock_guard lock{mutex_};
    is_complete_ = false;
    has_taken_ = true;
    for (int spare = 0; spare < kSpares; ++spare) {
        if (::rename(path_of(spare).c_str(), name.c_str()) == 0) return true;
    }
    return false;
}

rocksdb::IOStatus RocksSpares::NewWritableFile(const std::string& name,
                                               const rocksdb::FileOptions& options,
                                               std::unique_ptr<rocksdb::FSWritableFile>* file,
                                               rocksdb::IODebugContext* debug) {
    auto status = target()->NewWritableFile(name, options, file, debug);
    if (!status.IsNoSpace() || !rename_spare_to(name)) return status;
    return target()->NewWritableFile(name, options, file, debug);
}

// Whatever has filled the disk would take the freed inode too.
rocksdb::IOStatus RocksSpares::DeleteFile(const std::string& name,
                                          const rocksdb::IOOptions& options,
                                          rocksdb::IODebugContext* debug) {
    auto status = target()->DeleteFile(name, options, debug);
    if (has_taken_) replenish();
    return status;
}

}  // namespace shoal::store
