// The disk key, which encrypts what a node stores. It never leaves the node.
//
// An encrypted value consists of a format byte, seven bytes that identify the key, a random nonce,
// and the output of XChaCha20-Poly1305. The name under which the value is stored is authenticated
// with it, so a value cannot be moved to another name.
#pragma once

#include "node/base/bytes.h"
#include "node/base/result.h"
#include "node/platform/sys/secret.h"

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

namespace shoal::host {

class DiskKey;

// A key is immutable, so any thread may use it.
using SharedDiskKey = std::shared_ptr<const DiskKey>;

class DiskKey {
public:
    static constexpr std::size_t kBytes = 32;
    static constexpr std::size_t kOverhead = 48;  // the bytes that encryption adds to a value

    // `master` has kBytes bytes. `path` names the key in messages.
    DiskKey(const Secret& master, std::string path);

    // Reads a private file of 64 hexadecimal digits. NotFound: the file does not exist.
    [[nodiscard]] static Result<SharedDiskKey> read(const std::string& path);
    // Writes a random key to the file, and returns when it is on the disk.
    [[nodiscard]] static Result<SharedDiskKey> create(const std::string& path);

    // Whether the value has the form of an encrypted one, under any key.
    [[nodiscard]] static bool is_encrypted(ByteView stored);
    // Whether the value names this key.
    [[nodiscard]] bool matches(ByteView stored) const;

    [[nodiscard]] Bytes encrypt(std::string_view name, ByteView clear) const;
    // Refused: this key did not encrypt the value. Malformed: it did, but the value is damaged.
    [[nodiscard]] Result<Bytes> decrypt(std::string_view name, ByteView stored) const;

private:
    std::string path_;
    Secret key_;
    std::array<std::uint8_t, 8> header_{};
};

// Like read_private_file and write_private_file. The value's name is the last part of the path, and
// `limit` applies to the clear content.
[[nodiscard]] Result<Bytes> read_encrypted_file(const DiskKey& key, const std::string& path,
                                                std::size_t limit);
[[nodiscard]] Result<void> write_encrypted_file(const DiskKey& key, const std::string& path,
                                                ByteView content);

}  // namespace shoal::host
