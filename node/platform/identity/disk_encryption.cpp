#include "node/platform/identity/disk_encryption.h"

#include "node/platform/identity/cluster_file.h"
#include "node/platform/sys/files.h"

#include <spdlog/spdlog.h>

#include <array>
#include <filesystem>
#include <system_error>
#include <unistd.h>
#include <utility>

namespace shoal::host {
namespace {

constexpr std::array<const char*, 3> kEncryptedFiles{"/cluster.key", "/identity.key",
                                                     "/registry-logins"};
constexpr std::size_t kEncryptedFileMax = (1U << 20U) + DiskKey::kOverhead;
constexpr std::size_t kClearKeyBytes = 32;

// The content of a private file, encrypted or not; empty if the file does not exist.
Result<Bytes> read_stored_bytes(const std::string& path) {
    if (!exists(path)) return Bytes{};
    auto text = read_private_file(path, kEncryptedFileMax);
    if (!text) return fail(text.error());
    Bytes out = to_bytes(*text);
    wipe(*text);
    return out;
}

// The path of a private file directly in the directory that contains the key; empty if none does.
std::string find_key_copy(const std::string& directory, const DiskKey& key) {
    const Bytes sample = key.encrypt("", {});
    std::error_code error;
    std::filesystem::directory_iterator entry{directory, error};
    for (; !error && entry != std::filesystem::directory_iterator{}; entry.increment(error)) {
        std::error_code ignored;
        if (!entry->is_regular_file(ignored)) continue;
        if (entry->file_size(ignored) < 2 * DiskKey::kBytes) continue;
        const auto other = DiskKey::read(entry->path().string());
        if (other && (*other)->matches(sample)) return entry->path().string();
    }
    return {};
}

}  // namespace

Result<DiskEncryption> DiskEncryption::open(const std::string& directory,
                                            const std::string& key_file) {
    DiskEncryption out;
    out.directory_ = directory;
    if (const auto located = out.locate_key(key_file); !located) return fail(located.error());
    auto found = DiskKey::read(out.key_path_);
    if (!found && found.error().code != Errc::NotFound) return fail(found.error());
    if (found) out.key_ = std::move(*found);
    if (const auto right = out.check_key(); !right) return fail(right.error());
    if (!out.is_external()) return out;
    if (const auto made = out.key(); !made) return fail(made.error());
    if (const auto only = out.check_no_copy_remains(); !only) return fail(only.error());
    return out;
}

Result<void> DiskEncryption::locate_key(const std::string& key_file) {
    key_path_ = default_key_path();
    if (key_file.empty()) return {};
    std::error_code error;
    const auto data = std::filesystem::canonical(directory_, error);
    if (error) return fail(Errc::Io, "resolving " + directory_ + ": " + error.message());
    auto file = std::filesystem::absolute(key_file, error);
    if (!error) file = std::filesystem::weakly_canonical(file, error);
    if (error) return fail(Errc::Io, "--disk-key " + key_file + ": " + error.message());
    if (file == data / kDiskKeyFile) return {};
    if (std::filesystem::is_directory(file, error)) {
        return fail(Errc::Refused, "--disk-key " + key_file + " is a directory; specify a file");
    }
    if (file.string().starts_with(data.string() + "/")) {
        return fail(Errc::Refused, "--disk-key " + key_file + " is inside the data directory " +
                                       directory_ + "; specify a file outside it");
    }
    key_path_ = file.string();
    return {};
}

Result<void> DiskEncryption::check_key() const {
    for (const char* name : kEncryptedFiles) {
        const std::string path = directory_ + name;
        auto stored = read_stored_bytes(path);
        if (!stored) return fail(stored.error());
        const bool readable = !DiskKey::is_encrypted(*stored) || (key_ && key_->matches(*stored));
        wipe(*stored);
        if (readable) continue;
        std::string text = "the disk key " + key_path_;
        text += key_ ? " is wrong: " : " is missing: ";
        text += path;
        text += key_ ? " was encrypted with a different key" : " is encrypted with it";
        text += ". Restore the key, or specify its location with --disk-key";
        if (is_external() && exists(default_key_path())) {
            text += "; to keep the current key outside the data directory, move ";
            text += default_key_path();
            text += " there";
        }
        return fail(Errc::Refused, text + ". Nothing was changed");
    }
    return {};
}

// An external key protects nothing while the data directory contains a copy of it.
Result<void> DiskEncryption::check_no_copy_remains() const {
    const auto copy = find_key_copy(directory_, *key_);
    if (copy.empty()) return {};
    std::string text = copy + " is a copy of the disk key " + key_path_ + "; delete the copy";
    if (exists(default_key_path())) text += ", or start the agent without --disk-key";
    return fail(Errc::Refused, text);
}

Result<SharedDiskKey> DiskEncryption::key() {
    if (key_) return key_;
    auto created = DiskKey::create(key_path_);
    if (!created) return created;
    key_ = *created;
    if (is_external()) {
        spdlog::info("created the disk key {}; this node cannot start without it", key_path_);
    }
    return created;
}

Result<SharedDiskKey> DiskEncryption::existing_key() const {
    if (!key_) return fail(Errc::NotFound, "the disk key " + key_path_ + " is missing");
    return key_;
}

void DiskEncryption::forget_deleted_key() {
    if (!is_external()) key_.reset();
}

Result<void> DiskEncryption::encrypt_clear_files() {
    for (const char* name : kEncryptedFiles) {
        if (auto done = encrypt_if_clear(directory_ + name); !done) return done;
    }
    return {};
}

Result<void> DiskEncryption::encrypt_if_clear(const std::string& path) {
    // An interrupted write of an older version can have left unencrypted content in this file.
    (void)::unlink((path + ".tmp").c_str());
    auto stored = read_stored_bytes(path);
    if (!stored) return fail(stored.error());
    const bool is_clear = path.ends_with(".key") ? stored->size() == kClearKeyBytes
                                                 : !stored->empty() && stored->front() == '{';
    // A truncated encrypted file can have the size of an unencrypted key.
    if (!is_clear || (key_ && key_->matches(*stored))) return {};
    const auto made = key();
    if (!made) return fail(made.error());
    auto written = write_encrypted_file(**made, path, *stored);
    wipe(*stored);
    return written;
}

Result<void> DiskEncryption::migrate_format_1(const EncryptDatabase& encrypt_database) {
    if (!encrypt_database) return fail(Errc::Refused, "only the agent can migrate the database");
    const auto made = key();
    if (!made) return fail(made.error());
    // Without this file, the released versions also restore the backup after an interruption. With
    // it, they would read a half-encrypted directory as format 1.
    const std::string format_file = directory_ + "/" + kClusterFile;
    if (::unlink(format_file.c_str()) != 0) return fail(io_error("deleting", format_file));
    auto done = sync_directory(directory_);
    if (done) done = encrypt_database(directory_ + "/state/db", *made);
    if (done) done = encrypt_clear_files();
    return done;
}

}  // namespace shoal::host
