#include "node/host/features/alerts/webhook_url.h"

#include "node/base/ascii.h"
#include "node/platform/sys/address.h"

#include <sodium.h>

#include <algorithm>
#include <cstddef>

namespace shoal::host {
namespace {

constexpr std::size_t kWebhookUrlMax = 2048;
constexpr std::size_t kUrlNonceBytes = crypto_secretbox_NONCEBYTES;
constexpr std::size_t kUrlOverhead = kUrlNonceBytes + crypto_secretbox_MACBYTES;

Secret webhook_url_key(const Secret& cluster_key) {
    const Bytes purpose = to_bytes("shoal webhook url");
    Secret key{std::size_t{crypto_secretbox_KEYBYTES}};
    crypto_generichash(key.writable().data(), key.size(), purpose.data(), purpose.size(),
                       cluster_key.data(), cluster_key.size());
    return key;
}

}  // namespace

std::string webhook_address_error(const std::string& ip, bool allows_loopback) {
    const auto scope = scope_of(ip);
    if (scope == AddressScope::LinkLocal) return "webhooks do not connect to link-local addresses";
    if (scope == AddressScope::Loopback && !allows_loopback) {
        return "only a webhook that was added through a node's UNIX socket connects to loopback";
    }
    return {};
}

Result<void> validate_webhook_url(std::string_view url, bool allows_loopback) {
    if (url.size() > kWebhookUrlMax) return fail(Errc::TooLarge, "url: longer than 2048 bytes");
    const auto is_visible = [](char c) { return c > ' ' && c <= '~'; };
    if (!std::all_of(url.begin(), url.end(), is_visible)) {
        return fail(Errc::Malformed,
                    "url: expected one line; percent-encode spaces and non-ASCII characters");
    }
    const auto text = lower(url);
    const auto host = host_of_url(text);
    if ((!text.starts_with("http://") && !text.starts_with("https://")) || host.empty()) {
        return fail(Errc::Malformed, "url: expected https://HOST/PATH or http://HOST/PATH");
    }
    const auto why = webhook_address_error(host, allows_loopback);
    if (!why.empty()) return fail(Errc::Denied, "url: " + why);
    return {};
}

Bytes encrypt_webhook_url(const Secret& cluster_key, std::string_view url) {
    const Bytes plain = to_bytes(url);
    Bytes out(kUrlOverhead + plain.size());
    fill_random({out.data(), kUrlNonceBytes});
    crypto_secretbox_easy(out.data() + kUrlNonceBytes, plain.data(), plain.size(), out.data(),
                          webhook_url_key(cluster_key).data());
    return out;
}

Result<std::string> decrypt_webhook_url(const Secret& cluster_key, ByteView bytes) {
    if (bytes.size() > kUrlOverhead) {
        Bytes plain(bytes.size() - kUrlOverhead);
        const auto box = bytes.subspan(kUrlNonceBytes);
        const int status =
            crypto_secretbox_open_easy(plain.data(), box.data(), box.size(), bytes.data(),
                                       webhook_url_key(cluster_key).data());
        if (status == 0) return to_text(plain);
    }
    return fail(Errc::Malformed, "the stored URL cannot be decrypted; add the webhook again");
}

}  // namespace shoal::host
