#include "node/catalog/registration.h"

#include "node/base/utf8.h"
#include "node/base/wire.h"
#include "node/job/words.h"

#include <algorithm>
#include <string_view>
#include <utility>

namespace shoal::catalog {
namespace {

constexpr std::size_t kListMax = 64;
constexpr std::size_t kHeadersMax = 16;
constexpr std::size_t kTextMax = 512;
constexpr std::uint32_t kWeightMost = 65'535;

Result<void> bad(std::string_view member, std::string_view allowed) {
    return fail(Errc::Malformed, std::string{member} + ": expected " + std::string{allowed});
}

bool is_text(const std::string& text) {
    return text.size() <= kTextMax && is_utf8(text);
}

// It stands in paths and in names of hosts.
bool is_name(const std::string& text) {
    return !text.empty() && text.size() <= kServiceNameMax &&
           std::all_of(text.begin(), text.end(), [](char c) {
               return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
                      c == '-' || c == '_' || c == '.' || c == ':';
           });
}

// One line of a request: a line break in it would begin another.
bool is_header(const std::string& text) {
    const auto colon = text.find(':');
    const auto is_control = [](unsigned char c) { return c < ' ' || c == 0x7F; };
    return colon != std::string::npos && is_name(text.substr(0, colon)) && is_text(text) &&
           std::none_of(text.begin(), text.end(), is_control);
}

Result<void> validate_check(const Check& check) {
    if (!is_text(check.target)) return bad("check.target", "up to 512 bytes");
    if (check.kind == Check::Kind::Http && !check.target.starts_with("http://") &&
        !check.target.starts_with("https://")) {
        return bad("check.target", "an address that begins with http:// or https://");
    }
    if (check.headers.size() > kHeadersMax ||
        !std::all_of(check.headers.begin(), check.headers.end(), is_header)) {
        return bad("check.headers", "at most 16 lines as 'Name: value', of up to 512 bytes");
    }
    if (check.every_ms < kCheckEveryLeast) return bad("check.every_ms", "at least 1000");
    if (check.timeout_ms == 0 || check.timeout_ms > kCheckTimeoutMost) {
        return bad("check.timeout_ms", "1 to 60000");
    }
    return {};
}

}  // namespace

std::vector<Check> Registration::checks() const {
    std::vector<Check> out{check};
    out.insert(out.end(), more_checks.begin(), more_checks.end());
    return out;
}

void Registration::add(Check one) {
    // Words of its own that have no name are told apart by their place.
    const auto is_replaced = [&](const Check& old) {
        return old.kind == Check::Kind::None ||
               (old.kind == one.kind && old.target == one.target && !one.target.empty());
    };
    const auto same = std::find_if(more_checks.begin(), more_checks.end(), is_replaced);
    if (is_replaced(check)) {
        check = std::move(one);
    } else if (same != more_checks.end()) {
        *same = std::move(one);
    } else {
        more_checks.push_back(std::move(one));
    }
}

Bytes encode_registration(const Registration& registration) {
    return wire::encode(registration);
}

Result<Registration> decode_registration(ByteView bytes) {
    auto out = wire::decode<Registration>(bytes);
    if (!out) return out;
    if (const auto good = validate(*out); !good) return fail(good.error());
    return out;
}

Result<void> validate(const Registration& registration) {
    const auto& one = registration;
    constexpr std::string_view kName = "letters, digits, '-', '_', '.' and ':', up to 255";
    if (!is_name(one.name)) return bad("name", kName);
    if (!is_name(one.id)) return bad("id", kName);
    if (!job::is_ip_address(one.address) && !job::is_host_name(one.address)) {
        return bad("address", "an address or the name of a host");
    }
    if (one.weight == 0 || one.weight > kWeightMost) return bad("weight", "1 to 65535");
    if (one.tags.size() > kListMax || !std::all_of(one.tags.begin(), one.tags.end(), is_text)) {
        return bad("tags", "at most 64, of up to 512 bytes");
    }
    const bool labels_fit = std::all_of(one.labels.begin(), one.labels.end(), [](const auto& item) {
        return is_text(item.first) && is_text(item.second);
    });
    if (one.labels.size() > kListMax || !labels_fit) {
        return bad("labels", "at most 64, of up to 512 bytes");
    }
    if (one.more_checks.size() >= kChecksMax) return bad("checks", "at most 8");
    for (const Check& check : one.checks()) {
        if (auto good = validate_check(check); !good) return good;
    }
    if (one.output.size() > kOutputMax) return bad("output", "up to 1024 bytes");
    return {};
}

}  // namespace shoal::catalog
