// The public keys with which HAProxy verifies JSON web tokens.
#include "node/api/encoding.h"
#include "node/base/ascii.h"
#include "node/host/features/gateway/credentials.h"
#include "node/host/features/gateway/keys.h"
#include "node/host/router/field_reader.h"

#include <openssl/core_names.h>
#include <openssl/err.h>
#include <openssl/param_build.h>
#include <openssl/pem.h>

namespace shoal::host::gateway {
namespace {

constexpr std::size_t kJwtKeysMax = 16;

using Parameters = Owned<OSSL_PARAM_BLD, OSSL_PARAM_BLD_free>;

Key key_from(const char* type, const Parameters& builder) {
    const Owned<OSSL_PARAM, OSSL_PARAM_free> parameters{OSSL_PARAM_BLD_to_param(builder.get())};
    const Owned<EVP_PKEY_CTX, EVP_PKEY_CTX_free> context{
        EVP_PKEY_CTX_new_from_name(nullptr, type, nullptr)};
    EVP_PKEY* key = nullptr;
    if (parameters && context && EVP_PKEY_fromdata_init(context.get()) == 1) {
        EVP_PKEY_fromdata(context.get(), &key, EVP_PKEY_PUBLIC_KEY, parameters.get());
    }
    return owned_key(key);
}

// Returns null for a key of another kind, or for encryption.
Key key_of_jwk(const nlohmann::json& jwk) {
    std::string wrong;
    FieldReader in{jwk, wrong};
    const auto bytes = [&](const char* name) {
        return to_bytes(from_base64url(in.text(name)).value_or(""));
    };
    const auto number = [&](const char* name) {
        const auto digits = bytes(name);
        return Owned<BIGNUM, BN_free>{
            BN_bin2bn(digits.data(), static_cast<int>(digits.size()), nullptr)};
    };
    const Parameters builder{OSSL_PARAM_BLD_new()};
    const auto algorithm = in.text("alg");
    if (!builder || in.text("use") == "enc" ||
        (!algorithm.empty() && algorithm != "RS256" && algorithm != "ES256")) {
        return {};
    }
    if (in.text("kty") == "RSA") {
        const auto modulus = number("n");
        const auto exponent = number("e");
        OSSL_PARAM_BLD_push_BN(builder.get(), OSSL_PKEY_PARAM_RSA_N, modulus.get());
        OSSL_PARAM_BLD_push_BN(builder.get(), OSSL_PKEY_PARAM_RSA_E, exponent.get());
        return key_from("RSA", builder);
    }
    if (in.text("crv") != "P-256") return {};
    const auto point = "\x04" + to_text(bytes("x")) + to_text(bytes("y"));
    OSSL_PARAM_BLD_push_utf8_string(builder.get(), OSSL_PKEY_PARAM_GROUP_NAME, "P-256", 0);
    OSSL_PARAM_BLD_push_octet_string(builder.get(), OSSL_PKEY_PARAM_PUB_KEY, point.data(),
                                     point.size());
    return key_from("EC", builder);
}

std::vector<Key> keys_of_json(const std::string& text) {
    const auto document = nlohmann::json::parse(text, nullptr, false);
    if (!document.is_object()) return {};
    const auto listed = document.find("keys");
    if (listed == document.end()) return {key_of_jwk(document)};
    std::vector<Key> out;
    for (const auto& jwk : *listed) {
        if (jwk.is_object()) out.push_back(key_of_jwk(jwk));
    }
    return out;
}

std::vector<Key> keys_of_pem(const std::string& text) {
    constexpr std::string_view kBegin = "-----BEGIN ";
    const auto no_password = [](char*, int, int, void*) { return -1; };
    std::vector<Key> out;
    for (auto at = text.find(kBegin); at != std::string::npos;) {
        const auto next = text.find(kBegin, at + 1);
        const auto block = text.substr(at, next - at);
        const Owned<X509, X509_free> certificate{
            PEM_read_bio_X509(Buffer{block}.get(), nullptr, no_password, nullptr)};
        out.push_back(owned_key(
            certificate ? X509_get_pubkey(certificate.get())
                        : PEM_read_bio_PUBKEY(Buffer{block}.get(), nullptr, no_password, nullptr)));
        at = next;
    }
    return out;
}

const char* algorithm_of(const Key& key) {
    if (!key) return nullptr;
    const int bits = EVP_PKEY_get_bits(key.get());
    if (EVP_PKEY_is_a(key.get(), "RSA") == 1 && bits >= 2048 && bits <= 8192) return "RS256";
    return EVP_PKEY_is_a(key.get(), "EC") == 1 && bits == 256 ? "ES256" : nullptr;
}

}  // namespace

Credentials read_jwt_keys(const std::string& text) {
    const auto plain = api::plain_text(text);
    const bool is_json = trim(plain, " \t\r\n").starts_with('{');
    Credentials out;
    for (const Key& key : is_json ? keys_of_json(plain) : keys_of_pem(plain)) {
        const char* algorithm = algorithm_of(key);
        const Buffer pem;
        if (algorithm == nullptr || PEM_write_bio_PUBKEY(pem.get(), key.get()) != 1) continue;
        out.keys.push_back({algorithm, pem.text()});
    }
    ERR_clear_error();
    if (out.keys.size() > kJwtKeysMax) return {.error = "it has more than 16 keys"};
    if (!out.keys.empty()) return out;
    return {.error =
                "it has no public key for RS256 (2048 bits or more) or ES256, as PEM or as a "
                "JSON web key set"};
}

}  // namespace shoal::host::gateway
