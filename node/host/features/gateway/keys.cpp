#include "node/host/features/gateway/keys.h"

#include "node/api/content.h"
#include "node/base/bytes.h"

#include <algorithm>
#include <array>
#include <openssl/core_names.h>
#include <openssl/ec.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/pem.h>

namespace shoal::host::gateway {
namespace {

std::string p256_number(const BIGNUM* number) {
    std::array<std::uint8_t, 32> bytes{};
    if (number == nullptr || BN_bn2binpad(number, bytes.data(), bytes.size()) < 0) return {};
    return to_text(bytes);
}

std::string coordinate(const Key& key, const char* name) {
    BIGNUM* raw = nullptr;
    EVP_PKEY_get_bn_param(key.get(), name, &raw);
    const Owned<BIGNUM, BN_free> number{raw};
    return to_base64url(p256_number(number.get()));
}

// Without this, libcrypto would ask for a password on the terminal.
int no_password(char* /*buffer*/, int /*size*/, int /*writing*/, void* /*data*/) {
    return -1;
}

}  // namespace

Buffer::Buffer(std::string_view content) : bio_(BIO_new(BIO_s_mem()), BIO_free) {
    if (!bio_) throw std::bad_alloc{};
    BIO_set_mem_eof_return(get(), 0);
    BIO_write(get(), content.data(), static_cast<int>(content.size()));
}

std::string Buffer::text() const {
    char* data = nullptr;
    const auto size = BIO_get_mem_data(get(), &data);
    return size <= 0 ? std::string{} : std::string(data, static_cast<std::size_t>(size));
}

Key owned_key(EVP_PKEY* key) {
    return key == nullptr ? Key{} : Key{key, EVP_PKEY_free};
}

Key generate_key() {
    return owned_key(EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", "P-256"));
}

Key read_private_key(std::string_view pem) {
    return owned_key(PEM_read_bio_PrivateKey(Buffer{pem}.get(), nullptr, no_password, nullptr));
}

std::string private_pem(const Key& key) {
    const Buffer out;
    if (key) PEM_write_bio_PrivateKey(out.get(), key.get(), nullptr, nullptr, 0, nullptr, nullptr);
    return out.text();
}

nlohmann::json public_jwk(const Key& key) {
    return {{"crv", "P-256"},
            {"kty", "EC"},
            {"x", coordinate(key, OSSL_PKEY_PARAM_EC_PUB_X)},
            {"y", coordinate(key, OSSL_PKEY_PARAM_EC_PUB_Y)}};
}

std::string thumbprint_of(const Key& key) {
    return to_base64url(sha256_of(public_jwk(key).dump()));
}

std::string sign_es256(const Key& key, std::string_view message) {
    const Owned<EVP_MD_CTX, EVP_MD_CTX_free> context{EVP_MD_CTX_new()};
    const auto bytes = to_bytes(message);
    std::array<std::uint8_t, 80> der{};
    std::size_t size = der.size();
    if (!context ||
        EVP_DigestSignInit(context.get(), nullptr, EVP_sha256(), nullptr, key.get()) != 1 ||
        EVP_DigestSign(context.get(), der.data(), &size, bytes.data(), bytes.size()) != 1) {
        return {};
    }
    const std::uint8_t* at = der.data();
    const Owned<ECDSA_SIG, ECDSA_SIG_free> signature{
        d2i_ECDSA_SIG(nullptr, &at, static_cast<long>(size))};
    if (!signature) return {};
    return p256_number(ECDSA_SIG_get0_r(signature.get())) +
           p256_number(ECDSA_SIG_get0_s(signature.get()));
}

std::string sign_hs256(std::string_view key, std::string_view message) {
    std::array<unsigned char, 32> mac{};
    const bool is_signed =
        EVP_Q_mac(nullptr, "HMAC", nullptr, "SHA256", nullptr, key.data(), key.size(),
                  reinterpret_cast<const unsigned char*>(message.data()), message.size(),
                  mac.data(), mac.size(), nullptr) != nullptr;
    return is_signed ? std::string(mac.begin(), mac.end()) : "";
}

std::string digest_with(const EVP_MD* algorithm, std::string_view bytes) {
    std::array<std::uint8_t, EVP_MAX_MD_SIZE> digest{};
    unsigned size = 0;
    EVP_Digest(bytes.data(), bytes.size(), digest.data(), &size, algorithm, nullptr);
    return to_text({digest.data(), size});
}

std::string sha256_of(std::string_view bytes) {
    return digest_with(EVP_sha256(), bytes);
}

std::string to_base64url(std::string_view bytes) {
    auto out = api::to_base64(bytes);
    std::erase(out, '=');
    std::ranges::replace(out, '+', '-');
    std::ranges::replace(out, '/', '_');
    return out;
}

std::optional<std::string> from_base64url(std::string text) {
    std::ranges::replace(text, '-', '+');
    std::ranges::replace(text, '_', '/');
    text.append((4 - text.size() % 4) % 4, '=');
    return api::from_base64(text);
}

std::string crypto_error() {
    const char* reason = ERR_reason_error_string(ERR_peek_last_error());
    ERR_clear_error();
    return reason == nullptr ? "an error of libcrypto" : reason;
}

}  // namespace shoal::host::gateway
