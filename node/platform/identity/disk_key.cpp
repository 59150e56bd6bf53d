#include "node/platform/identity/disk_key.h"

#include "node/base/check.h"
#include "node/platform/sys/files.h"

#include <sodium.h>

#include <algorithm>
#include <span>
#include <utility>

namespace shoal::host {
namespace {

constexpr std::uint8_t kEncryptedFormat = 2;
constexpr std::size_t kDiskNonceBytes = crypto_aead_xchacha20poly1305_ietf_NPUBBYTES;
constexpr std::size_t kDiskKeyFileMax = 4096;

static_assert(DiskKey::kOverhead ==
              8 + kDiskNonceBytes + crypto_aead_xchacha20poly1305_ietf_ABYTES);

Secret derive_from_disk_key(const Secret& master, std::string_view purpose) {
    SHOAL_CHECK(master.size() == DiskKey::kBytes);
    Secret out{DiskKey::kBytes};
    const Bytes label = to_bytes(purpose);
    const int failed = crypto_generichash(out.writable().data(), out.size(), label.data(),
                                          label.size(), master.data(), master.size());
    SHOAL_CHECK(failed == 0);
    return out;
}

std::string encrypted_file_name(const std::string& path) {
    return path.substr(path.find_last_of('/') + 1);  // npos + 1 is 0.
}

}  // namespace

DiskKey::DiskKey(const Secret& master, std::string path)
    : path_(std::move(path)), key_(derive_from_disk_key(master, "encryption")) {
    const Secret id = derive_from_disk_key(master, "id");
    std::copy_n(id.data(), header_.size(), header_.begin());
    header_.front() = kEncryptedFormat;
}

Result<SharedDiskKey> DiskKey::read(const std::string& path) {
    auto text = read_private_file(path, kDiskKeyFileMax);
    if (!text) return fail(text.error().code, "disk key: " + text.error().detail);
    Secret master{kBytes};
    std::size_t size = 0;
    const std::size_t digits = text->find_last_not_of("\r\n") + 1;
    const int failed = sodium_hex2bin(master.writable().data(), master.size(), text->data(), digits,
                                      nullptr, &size, nullptr);
    wipe(*text);
    if (failed != 0 || size != kBytes) {
        return fail(Errc::Malformed, "the disk key " + path +
                                         " is not valid: the file must contain 64 hexadecimal "
                                         "digits. Nothing was changed");
    }
    return std::make_shared<const DiskKey>(master, path);
}

Result<SharedDiskKey> DiskKey::create(const std::string& path) {
    const Secret master = Secret::random(kBytes);
    std::string text((2 * kBytes) + 1, '\0');
    sodium_bin2hex(text.data(), text.size(), master.data(), master.size());
    text.back() = '\n';
    Bytes content = to_bytes(text);
    const auto written = write_private_file(path, content);
    wipe(text);
    wipe(content);
    if (!written) return fail(written.error().code, "disk key: " + written.error().detail);
    return std::make_shared<const DiskKey>(master, path);
}

bool DiskKey::is_encrypted(ByteView stored) {
    return stored.size() >= kOverhead && stored.front() == kEncryptedFormat;
}

bool DiskKey::matches(ByteView stored) const {
    return stored.size() >= header_.size() &&
           sodium_memcmp(stored.data(), header_.data(), header_.size()) == 0;
}

Bytes DiskKey::encrypt(std::string_view name, ByteView clear) const {
    Bytes out(clear.size() + kOverhead);
    std::copy(header_.begin(), header_.end(), out.begin());
    const auto nonce = std::span<std::uint8_t>{out}.subspan(header_.size(), kDiskNonceBytes);
    fill_random(nonce);
    const Bytes associated = to_bytes(name);
    const int failed = crypto_aead_xchacha20poly1305_ietf_encrypt(
        nonce.data() + nonce.size(), nullptr, clear.data(), clear.size(), associated.data(),
        associated.size(), nullptr, nonce.data(), key_.data());
    SHOAL_CHECK(failed == 0);
    return out;
}

Result<Bytes> DiskKey::decrypt(std::string_view name, ByteView stored) const {
    if (!matches(stored)) {
        return fail(Errc::Refused, "it was not encrypted with the disk key " + path_);
    }
    if (stored.size() < kOverhead) return fail(Errc::Malformed, "an encrypted value is truncated");
    const ByteView nonce = stored.subspan(header_.size(), kDiskNonceBytes);
    const ByteView box = stored.subspan(header_.size() + kDiskNonceBytes);
    const Bytes associated = to_bytes(name);
    Bytes clear(stored.size() - kOverhead);
    if (crypto_aead_xchacha20poly1305_ietf_decrypt(clear.data(), nullptr, nullptr, box.data(),
                                                   box.size(), associated.data(), associated.size(),
                                                   nonce.data(), key_.data()) != 0) {
        return fail(Errc::Malformed, "an encrypted value fails authentication");
    }
    return clear;
}

Result<Bytes> read_encrypted_file(const DiskKey& key, const std::string& path, std::size_t limit) {
    const auto stored = read_private_file(path, limit + DiskKey::kOverhead);
    if (!stored) return fail(stored.error());
    auto clear = key.decrypt(encrypted_file_name(path), to_bytes(*stored));
    if (clear) return clear;
    const char* what =
        clear.error().code == Errc::Malformed ? " is damaged: " : " cannot be read: ";
    return fail(clear.error().code, path + what + clear.error().detail);
}

Result<void> write_encrypted_file(const DiskKey& key, const std::string& path, ByteView content) {
    return write_private_file(path, key.encrypt(encrypted_file_name(path), content));
}

}  // namespace shoal::host
