// Bearer tokens, and the password hashes of htpasswd files.
#include "node/api/content.h"
#include "node/api/encoding.h"
#include "node/base/ascii.h"
#include "node/host/features/gateway/credentials.h"
#include "node/host/features/gateway/keys.h"

#include <array>
#include <cstdlib>
#include <dlfcn.h>
#include <openssl/crypto.h>
#include <openssl/evp.h>

namespace shoal::host::gateway {
namespace {

constexpr std::string_view kApacheMd5 = "$apr1$";
constexpr std::string_view kApacheSha1 = "{SHA}";

// The lines that are neither empty nor comments, by their number.
std::map<std::size_t, std::string> content_lines(const std::string& text) {
    std::map<std::size_t, std::string> out;
    std::size_t number = 0;
    const auto plain = api::plain_text(text);
    for (const auto raw : split(plain, '\n')) {
        const auto line = trim(raw, " \t\r");
        ++number;
        if (!line.empty() && !line.starts_with('#')) out.emplace(number, line);
    }
    return out;
}

// Apache's variant of the MD5 scheme of crypt(3), which is the default of htpasswd.
std::string apache_md5(const std::string& password, const std::string& salt) {
    const auto md5 = [](const std::string& text) { return digest_with(EVP_md5(), text); };
    const auto mixed = md5(password + salt + password);
    if (mixed.size() != 16) return {};
    auto text = password + std::string{kApacheMd5} + salt;
    for (std::size_t i = 0; i < password.size(); ++i) {
        text += mixed[i % 16];
    }
    for (auto bits = password.size(); bits != 0; bits >>= 1U) {
        text += (bits & 1U) != 0 ? '\0' : password.front();
    }
    auto digest = md5(text);
    for (int round = 0; round < 1000; ++round) {
        const bool is_odd = round % 2 != 0;
        text = is_odd ? password : digest;
        text.append(round % 3 != 0 ? salt : "").append(round % 7 != 0 ? password : "");
        digest = md5(text.append(is_odd ? digest : password));
    }
    return digest;
}

std::string apache_md5_hash(const std::string& password, const std::string& hash) {
    constexpr std::string_view kDigits =
        "./0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
    constexpr std::array<std::size_t, 16> kOrder{12, 6,  0, 13, 7, 1,  14, 8,
                                                 2,  15, 9, 3,  5, 10, 4,  11};
    auto out = hash.substr(0, hash.rfind('$'));
    const auto digest = apache_md5(password, out.substr(std::min(out.size(), kApacheMd5.size())));
    if (digest.empty()) return {};
    out += '$';
    unsigned bits = 0;
    unsigned count = 0;
    for (const auto index : kOrder) {
        bits |= unsigned{static_cast<unsigned char>(digest[index])} << count;
        for (count += 8; count >= 6; count -= 6) {
            out += kDigits[bits & 63U];
            bits >>= 6U;
        }
    }
    return out + kDigits[bits];
}

using CryptFunction = char* (*)(const char*, const char*, void**, int*);

// The library is loaded on demand, because distributions have it under different names.
CryptFunction system_crypt() {
    for (const char* name : {"libcrypt.so.1", "libcrypt.so.2"}) {
        void* library = ::dlopen(name, RTLD_NOW | RTLD_LOCAL);
        void* function = library == nullptr ? nullptr : ::dlsym(library, "crypt_ra");
        if (function != nullptr) return reinterpret_cast<CryptFunction>(function);
    }
    return nullptr;
}

std::string hash_like(const std::string& password, const std::string& hash) {
    if (hash.starts_with(kApacheMd5)) return apache_md5_hash(password, hash);
    if (hash.starts_with(kApacheSha1)) {
        return std::string{kApacheSha1} + api::to_base64(digest_with(EVP_sha1(), password));
    }
    static const CryptFunction kCrypt = system_crypt();
    void* memory = nullptr;
    int size = 0;
    const char* result =
        kCrypt == nullptr ? nullptr : kCrypt(password.c_str(), hash.c_str(), &memory, &size);
    std::string out = result == nullptr ? "" : result;
    std::free(memory);
    return out;
}

// All routes share one thread, so the cost of a hash is limited.
bool is_supported_hash(std::string_view hash) {
    if (hash.starts_with("$2") && hash.size() == 60) {
        return parse_number(hash.substr(4, 2)).value_or(99) <= 14;
    }
    if (hash.starts_with("$5$") || hash.starts_with("$6$")) {
        const auto rounds = split(hash, '$').at(2);
        return !rounds.starts_with("rounds=") ||
               parse_number(rounds.substr(7)).value_or(~0U) <= 1'000'000;
    }
    return (hash.starts_with(kApacheMd5) && hash.size() > 28) || hash.starts_with(kApacheSha1);
}

std::string hash_in(const std::string& line) {
    const auto fields = split(line, ':');
    return fields.size() < 2 ? std::string{} : std::string{fields[1]};
}

}  // namespace

Credentials read_users(const std::string& htpasswd) {
    const auto lines = content_lines(htpasswd);
    for (const auto& [number, line] : lines) {
        if (is_supported_hash(hash_in(line))) continue;
        return {.error = "line " + std::to_string(number) +
                         " is not USER:HASH with bcrypt (up to cost 14), apr1, SHA-1, SHA-256 or "
                         "SHA-512; make one with: htpasswd -nB USER"};
    }
    if (lines.empty()) return {.error = "it has no users"};
    return {.users = htpasswd};
}

Credentials read_tokens(const std::string& lines) {
    Credentials out;
    for (const auto& [number, token] : content_lines(lines)) {
        out.token_digests.push_back(sha256_of(token));
    }
    if (out.token_digests.empty()) out.error = "it has no tokens";
    return out;
}

bool is_valid_login(const std::string& htpasswd, std::string_view authorization) {
    constexpr std::string_view kScheme = "basic ";
    if (lower(authorization.substr(0, kScheme.size())) != kScheme) return false;
    const auto pair = api::from_base64(trim(authorization.substr(kScheme.size()))).value_or("");
    const auto colon = pair.find(':');
    const auto lines = content_lines(htpasswd);
    if (colon == std::string::npos || pair.size() > 512 || lines.empty() ||
        pair.find('\0') != std::string::npos) {
        return false;
    }
    // An unknown user takes as long as the first one.
    const auto user = std::ranges::find_if(lines, [&](const auto& line) {
        return line.second.starts_with(pair.substr(0, colon + 1));
    });
    const auto hash = hash_in((user == lines.end() ? lines.begin() : user)->second);
    if (!is_supported_hash(hash)) return false;
    const auto computed = hash_like(pair.substr(colon + 1), hash);
    return computed.size() == hash.size() &&
           CRYPTO_memcmp(computed.data(), hash.data(), hash.size()) == 0 && user != lines.end();
}

}  // namespace shoal::host::gateway
