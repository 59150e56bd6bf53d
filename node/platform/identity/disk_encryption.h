// The encryption of one data directory: where its disk key is, whether that key is the right one,
// and the conversion of what format 1 stored unencrypted.
#pragma once

#include "node/base/result.h"
#include "node/platform/identity/disk_key.h"

#include <functional>
#include <string>

namespace shoal::host {

inline constexpr const char* kDiskKeyFile = "disk.key";

// Rewrites the unencrypted database at `path`. This library does not link RocksDB.
using EncryptDatabase =
    std::function<Result<void>(const std::string& path, const SharedDiskKey& key)>;

struct DiskOptions {
    std::string key_file{};              // empty: disk.key in the data directory
    EncryptDatabase encrypt_database{};  // required to migrate a directory of format 1
};

class DiskEncryption {
public:
    // Reads the key and checks it against the encrypted files. It fails, without changing anything,
    // if the key is missing or wrong. If nothing is encrypted yet, it creates a missing `key_file`.
    [[nodiscard]] static Result<DiskEncryption> open(const std::string& directory,
                                                     const std::string& key_file);

    // The key. One in the data directory is created on first use, so that machines that are cloned
    // before they enter a cluster do not share it.
    [[nodiscard]] Result<SharedDiskKey> key();
    // The key, without creating it.
    [[nodiscard]] Result<SharedDiskKey> existing_key() const;
    // Called after a reset, which deletes a key in the data directory and keeps an external one.
    void forget_deleted_key();

    // Encrypts keys and registry logins that are in the form of format 1. A node in no cluster has
    // no format number but can have such files, and they can be restored from an old backup.
    [[nodiscard]] Result<void> encrypt_clear_files();
    // The migration step from format 1 to format 2.
    [[nodiscard]] Result<void> migrate_format_1(const EncryptDatabase& encrypt_database);

private:
    [[nodiscard]] Result<void> locate_key(const std::string& key_file);
    [[nodiscard]] Result<void> check_key() const;
    [[nodiscard]] Result<void> check_no_copy_remains() const;
    [[nodiscard]] Result<void> encrypt_if_clear(const std::string& path);

    [[nodiscard]] std::string default_key_path() const { return directory_ + "/" + kDiskKeyFile; }

    [[nodiscard]] bool is_external() const { return key_path_ != default_key_path(); }

    std::string directory_{};
    std::string key_path_{};
    SharedDiskKey key_{};
};

}  // namespace shoal::host
