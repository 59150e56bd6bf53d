#include "node/host/faces/consul_registration.h"

#include "node/host/faces/consul_words.h"
#include "node/host/http/text.h"

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

namespace shoal::host::consul {
namespace {

using catalog::Check;
using nlohmann::json;

// Null: there is none.
const json& member(const json& object, std::string_view name) {
    static const json none;
    if (!object.is_object()) return none;
    for (auto at = object.begin(); at != object.end(); ++at) {
        if (http::lower(at.key()) == name) return at.value();
    }
    return none;
}

std::uint32_t number_in(const json& object, std::string_view name, std::uint32_t otherwise) {
    const auto& found = member(object, name);
    if (!found.is_number_unsigned()) return otherwise;
    return static_cast<std::uint32_t>(std::min<std::uint64_t>(found.get<std::uint64_t>(), 65'536));
}

std::vector<std::string> texts_in(const json& object, std::string_view name) {
    std::vector<std::string> out;
    const auto& found = member(object, name);
    if (!found.is_array()) return out;
    for (const auto& item : found) {
        if (item.is_string()) out.push_back(item.get<std::string>());
    }
    return out;
}

// Leaves `ms` as it is if the member is missing or zero.
Result<void> read_time(const json& object, std::string_view name, std::uint32_t& ms) {
    constexpr std::int64_t kMost = std::int64_t{1} << 31U;
    const auto text = text_in(object, name);
    if (text.empty()) return {};
    const auto time = parse_wait(text);
    if (!time) {
        return fail(Errc::Malformed,
                    "check: " + std::string{name} + ": expected a time, as 10s or 1m30s");
    }
    if (time->count() > 0) ms = static_cast<std::uint32_t>(std::min(time->count(), kMost));
    return {};
}

Result<void> read_kind(const json& from, Check& out) {
    for (const auto* name : {"args", "scriptargs", "script", "dockercontainerid", "aliasservice",
                             "aliasnode", "udp", "osservice"}) {
        const auto& said = member(from, name);
        if (said.is_string() ? text_in(from, name).empty() : said.empty()) continue;
        return fail(Errc::Malformed, std::string{"check: "} + name +
                                         ": no node runs such a check; use http, tcp, grpc or ttl");
    }
    // Of gRPC and HTTP/2 only the port is tried.
    constexpr std::array<std::pair<std::string_view, Check::Kind>, 4> kLooks{
        {{"http", Check::Kind::Http},
         {"tcp", Check::Kind::Tcp},
         {"grpc", Check::Kind::Tcp},
         {"h2ping", Check::Kind::Tcp}}};
    for (const auto& [name, kind] : kLooks) {
        const auto target = text_in(from, name);
        if (target.empty()) continue;
        out.kind = kind;
        out.target = kind == Check::Kind::Http ? target : target.substr(0, target.find('/'));
        return read_time(from, "interval", out.every_ms);
    }
    if (text_in(from, "ttl").empty()) return {};
    out.kind = Check::Kind::Ttl;
    out.target = text_in(from, "checkid");  // what the client calls it
    return read_time(from, "ttl", out.every_ms);
}

// How a check by HTTP asks. Whoever answers a HEAD answers a GET, too.
Result<void> read_request(const json& from, Check& out) {
    if (out.kind != Check::Kind::Http) return {};
    const auto method = http::lower(text_in(from, "method"));
    if (!method.empty() && method != "get" && method != "head") {
        return fail(Errc::Malformed, "check: method: expected GET or HEAD");
    }
    const auto& headers = member(from, "header");
    for (auto at = headers.begin(); headers.is_object() && at != headers.end(); ++at) {
        for (const auto& value : at.value()) {
            if (value.is_string())
                out.headers.push_back(at.key() + ": " + value.get<std::string>());
        }
    }
    out.insecure = member(from, "tlsskipverify") == true || member(from, "tls_skip_verify") == true;
    return {};
}

Result<void> read_checks(const json& body, catalog::Registration& out) {
    const auto& list = member(body, "checks");
    if (list.size() > catalog::kChecksMax)
        return fail(Errc::Malformed, "checks: expected at most 8");
    json all = list.is_array() ? list : json::array();
    all.insert(all.begin(), member(body, "check"));
    bool passing = true;
    for (const auto& one : all) {
        auto check = check_in(one);
        if (!check) return fail(check.error());
        if (check->kind == Check::Kind::None) continue;
        out.add(std::move(*check));
        passing = passing && text_in(one, "status") == "passing";
    }
    if (passing) out.health = catalog::Health::Passing;
    return {};
}

}  // namespace

std::string text_in(const json& object, std::string_view name) {
    const auto& found = member(object, name);
    return found.is_string() ? found.get<std::string>() : std::string{};
}

Result<Check> check_in(const json& from) {
    Check out;
    const auto read =
        read_kind(from, out)
            .and_then([&] { return read_request(from, out); })
            .and_then([&] { return read_time(from, "timeout", out.timeout_ms); })
            .and_then([&] {
                return read_time(from, "deregistercriticalserviceafter", out.drop_after_ms);
            });
    if (!read) return fail(read.error());
    // Consul, too, takes what is beyond its limits, and keeps to them.
    out.every_ms = std::max(out.every_ms, catalog::kCheckEveryLeast);
    out.timeout_ms = std::min(out.timeout_ms, catalog::kCheckTimeoutMost);
    return out;
}

Result<catalog::Registration> registration_in(const json& body) {
    catalog::Registration out{.id = text_in(body, "id"),
                              .name = text_in(body, "name"),
                              .address = text_in(body, "address"),
                              .port = static_cast<std::uint16_t>(
                                  std::min<std::uint32_t>(number_in(body, "port", 0), 65'535)),
                              .tags = texts_in(body, "tags"),
                              .weight = number_in(member(body, "weights"), "passing", 1)};
    const auto& meta = member(body, "meta");
    for (auto at = meta.begin(); meta.is_object() && at != meta.end(); ++at) {
        if (at.value().is_string()) out.labels[at.key()] = at.value().get<std::string>();
    }
    if (const auto read = read_checks(body, out); !read) return fail(read.error());
    return out;
}

}  // namespace shoal::host::consul
