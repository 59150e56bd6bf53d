#include "node/images/logins.h"

#include "node/api/json.h"
#include "node/base/bytes.h"
#include "node/platform/sys/files.h"

#include <nlohmann/json.hpp>

namespace shoal::host::images {
namespace {

using nlohmann::json;

constexpr std::size_t kFileMax = 1U << 20U;

}  // namespace

Result<Logins::ByHost> Logins::all() const {
    if (!exists(path_)) return ByHost{};
    const auto read = read_encrypted_file(*key_, path_, kFileMax);
    if (!read) {
        const Errc code = read.error().code;
        const bool unusable = code == Errc::Malformed || code == Errc::Refused;
        return fail(code, read.error().detail + (unusable ? "; remove it and log in again" : ""));
    }
    const auto parsed = json::parse(to_text(*read), nullptr, false);
    if (!parsed.is_object()) {
        return fail(Errc::Malformed, path_ + " is not a JSON object; remove it and log in again");
    }
    ByHost out;
    for (const auto& [host, login] : parsed.items()) {
        if (!login.is_object()) continue;
        out[host] = {{api::text_at(login, "user"), api::text_at(login, "password"),
                      api::text_at(login, "identity_token")},
                     login.value("insecure", json{}) == json(true)};
    }
    return out;
}

Result<void> Logins::keep(const std::string& host, const KeptLogin& login) {
    auto logins = all();
    if (!logins) return fail(logins.error());
    (*logins)[host] = login;
    return write(*logins);
}

Result<void> Logins::forget(const std::string& host) {
    auto logins = all();
    if (!logins) return fail(logins.error());
    return logins->erase(host) == 0 ? Result<void>{} : write(*logins);
}

Result<void> Logins::write(const ByHost& logins) const {
    json out = json::object();
    for (const auto& [host, kept] : logins) {
        out[host] = {{"user", kept.login.user},
                     {"password", kept.login.password},
                     {"identity_token", kept.login.identity_token},
                     {"insecure", kept.insecure}};
    }
    // Passwords may be in any encoding.
    const auto content = out.dump(2, ' ', false, json::error_handler_t::replace) + "\n";
    return write_encrypted_file(*key_, path_, to_bytes(content));
}

}  // namespace shoal::host::images
