#include "node/catalog/registration.h"

#include "node/base/rendezvous.h"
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
constexpr std::size_t kFieldsMax = 8192;
constexpr std::uint32_t kWeightMost = 65'535;

Result<void> bad(std::string_view member, std::string_view allowed) {
    return fail(Errc::Malformed, std::string{member} + ": expected " + std::string{allowed});
}

bool is_text(const std::string& text) {
    return text.size() <= kTextMax && is_utf8(text);
}

bool is_line(const std::string& text) {
    const auto is_control = [](unsigned char c) { return c < ' ' || c == 0x7F; };
    return is_text(text) && std::none_of(text.begin(), text.end(), is_control);
}

// It may stand in paths and in keys.
bool is_portable(char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' ||
           c == '_' || c == '.' || c == ':';
}

// One line of a request: a line break in it would begin another.
bool is_header(const std::string& text) {
    const auto colon = text.find(':');
    return colon != std::string::npos && is_portable_name(text.substr(0, colon)) && is_line(text);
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
    if (!is_line(check.id)) return bad("check.id", "one line of up to 512 bytes");
    if (!is_text(check.name)) return bad("check.name", "up to 512 bytes");
    if (!is_text(check.notes)) return bad("check.notes", "up to 512 bytes");
    return {};
}

Result<void> validate_names(const Registration& one) {
    constexpr std::string_view kName = "letters, digits, '-', '_', '.' and ':', up to 255";
    constexpr std::string_view kLine = "one line of up to 512 bytes";
    if (!is_portable_name(one.name)) return bad("name", kName);
    if (!is_portable_name(one.id)) return bad("id", kName);
    if (!is_line(one.sent_name)) return bad("name", kLine);
    if (!is_line(one.sent_id)) return bad("id", kLine);
    return {};
}

}  // namespace

bool is_portable_name(const std::string& text) {
    return !text.empty() && text.size() <= kServiceNameMax &&
           std::all_of(text.begin(), text.end(), is_portable);
}

std::string portable_prefix(const std::string& text) {
    constexpr std::size_t kPrefixMax = 200;
    auto out = text.substr(0, kPrefixMax);
    std::replace_if(
        out.begin(), out.end(), [](char c) { return !is_portable(c); }, '_');
    return out;
}

std::string portable_name(const std::string& text, const std::string& scope) {
    if (text.empty() || (scope.empty() && is_portable_name(text))) return text;
    return portable_prefix(text) + "-" + std::to_string(rendezvous_score(scope + '\n' + text, {}));
}

void Registration::identify(const std::string& any_id, const std::string& any_name) {
    id = portable_name(any_id);
    name = portable_name(any_name);
    sent_id = id == any_id ? "" : any_id;
    sent_name = name == any_name ? "" : any_name;
}

std::vector<Check> Registration::checks() const {
    std::vector<Check> out{check};
    out.insert(out.end(), more_checks.begin(), more_checks.end());
    return out;
}

std::vector<CheckResult> Registration::check_results() const {
    const auto count = 1 + more_checks.size();
    if (results.size() == count) return results;
    return std::vector<CheckResult>(count, CheckResult{health, output});
}

std::string Registration::check_id(std::size_t index) const {
    const Check& one = index == 0 ? check : more_checks[index - 1];
    if (!one.id.empty()) return one.id;
    if (one.kind == Check::Kind::Ttl && !one.target.empty()) return one.target;
    return "service:" + client_id() + (more_checks.empty() ? "" : ":" + std::to_string(index + 1));
}

void Registration::set_checks(std::vector<Check> all, std::vector<CheckResult> found) {
    if (all.empty()) {
        all = {Check{}};
        found = {CheckResult{.health = Health::Passing}};
    }
    check = all.front();
    more_checks.assign(all.begin() + 1, all.end());
    const auto worst = std::ranges::max_element(found, {}, &CheckResult::health);
    health = worst->health;
    output = worst->output;
    if (more_checks.empty()) found.clear();
    results = std::move(found);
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
    if (auto good = validate_names(one); !good) return good;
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
    if (one.consul.size() + one.eureka.size() + one.nacos.size() > kFieldsMax) {
        return bad("further fields", "up to 8192 bytes in all");
    }
    return {};
}

}  // namespace shoal::catalog
