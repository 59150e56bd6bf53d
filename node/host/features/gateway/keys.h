// Keys and signatures with libcrypto, for certificates, ACME and JSON web tokens.
#pragma once

#include "node/base/result.h"

#include <memory>
#include <nlohmann/json.hpp>
#include <openssl/types.h>
#include <optional>
#include <string>
#include <string_view>

namespace shoal::host::gateway {

template <auto Free>
struct FreeWith {
    void operator()(auto* pointer) const { Free(pointer); }
};

template <class T, auto Free>
using Owned = std::unique_ptr<T, FreeWith<Free>>;

// Null stands for a failure.
using Key = std::shared_ptr<EVP_PKEY>;

// A buffer in memory, as libcrypto reads and writes it.
class Buffer {
public:
    explicit Buffer(std::string_view content = {});

    [[nodiscard]] BIO* get() const { return bio_.get(); }

    [[nodiscard]] std::string text() const;

private:
    std::shared_ptr<BIO> bio_;
};

[[nodiscard]] Key owned_key(EVP_PKEY* key);
// A P-256 key.
[[nodiscard]] Key generate_key();
// Reads the first private key of a PEM text. An encrypted key gives null.
[[nodiscard]] Key read_private_key(std::string_view pem);
[[nodiscard]] std::string private_pem(const Key& key);

// The public part of a P-256 key as a JSON web key, and its thumbprint (RFC 7638).
[[nodiscard]] nlohmann::json public_jwk(const Key& key);
[[nodiscard]] std::string thumbprint_of(const Key& key);
// Returns 64 bytes, or an empty string on failure.
[[nodiscard]] std::string sign_es256(const Key& key, std::string_view message);

[[nodiscard]] std::string sign_hs256(std::string_view key, std::string_view message);

[[nodiscard]] std::string digest_with(const EVP_MD* algorithm, std::string_view bytes);
[[nodiscard]] std::string sha256_of(std::string_view bytes);

[[nodiscard]] std::string to_base64url(std::string_view bytes);
[[nodiscard]] std::optional<std::string> from_base64url(std::string text);

// The last error of libcrypto on this thread. It clears them all.
[[nodiscard]] std::string crypto_error();

}  // namespace shoal::host::gateway
