#include "node/compat/consul/consul_registration.h"

#include "node/base/ascii.h"
#include "node/catalog/services.h"
#include "node/compat/consul/consul_words.h"
#include "node/host/router/field_reader.h"
#include "node/platform/http/text.h"

#include <algorithm>
#include <cstdint>
#include <set>
#include <utility>
#include <vector>

namespace shoal::host::consul {
namespace {

using catalog::Check;
using nlohmann::json;

constexpr std::uint32_t kUint16Max = 65'535;

// In milliseconds; `otherwise` if the field is missing or zero. A number counts nanoseconds.
std::uint32_t duration_in(FieldReader& from, std::string_view name, std::uint32_t otherwise = 0) {
    constexpr std::uint64_t kMsMax = std::uint64_t{1} << 31U;
    const auto& value = from.value(name);
    const auto text = value.is_string() ? value.get<std::string>() : std::string{};
    std::uint64_t ms = 0;
    if (value.is_number_unsigned()) {
        ms = value == 0 ? 0 : std::max<std::uint64_t>(value.get<std::uint64_t>() / 1'000'000, 1);
    } else if (const auto time = parse_wait(text)) {
        ms = static_cast<std::uint64_t>(time->count());
    } else if (!value.is_null() && !(value.is_string() && text.empty())) {
        from.refuse(name, "expected a time, as 10s or 1m30s");
    }
    return ms == 0 ? otherwise : static_cast<std::uint32_t>(std::min(ms, kMsMax));
}

void read_scope(FieldReader& from) {
    for (const auto* name : {"namespace", "partition"}) {
        if (!is_default_scope(from.text(name))) from.refuse(name, "only 'default' exists");
    }
    from.skip({"token"});
}

void set_target(std::string_view kind, const std::string& target, Check& out) {
    out.kind = kind == "http" ? Check::Kind::Http : Check::Kind::Tcp;
    out.target = kind == "http" ? target : target.substr(0, target.find('/'));
    // Of gRPC and HTTP/2 only the port is tried.
    if (kind == "grpc" || kind == "h2ping") out.protocol = kind;
}

void read_kind(FieldReader& from, Check& out) {
    from.refuse_set({"args", "scriptargs", "script", "dockercontainerid", "shell", "aliasservice",
                     "aliasnode", "udp", "osservice"},
                    "no node runs such a check; use http, tcp, grpc or ttl");
    if (const auto ttl = duration_in(from, "ttl"); ttl != 0) {
        out.kind = Check::Kind::Ttl;
        out.every_ms = ttl;
    }
    const auto interval = duration_in(from, "interval", out.every_ms);
    for (const std::string_view name : {"http", "tcp", "grpc", "h2ping"}) {
        const auto target = from.text(name);
        if (target.empty()) continue;
        if (out.kind != Check::Kind::None) {
            from.refuse(name, "a check has only one of http, tcp, grpc, h2ping and ttl");
        }
        out.every_ms = interval;
        set_target(name, target, out);
    }
    const bool is_tcp = out.kind == Check::Kind::Tcp && out.protocol.empty();
    if (from.flag("tcpusetls") && is_tcp) out.protocol = "tls";
    from.skip({"grpcusetls", "h2pingusetls"});
}

void read_request(FieldReader& from, Check& out) {
    const auto method = lower(from.text("method"));
    if (!method.empty() && method != "get" && method != "head") {
        from.refuse("method", "expected GET or HEAD");
    }
    out.head = method == "head";
    from.refuse_set({"body"}, "a check sends no body");
    from.refuse_set({"tlsservername"}, "a check sends the host of its URL; name the server there");
    auto headers = from.nested("header");
    for (const auto& name : headers.names()) {
        for (const auto& value : headers.texts(name)) {
            out.headers.push_back(std::string{name}.append(": ").append(value));
        }
    }
    out.insecure = from.flag("tlsskipverify");
    out.no_redirects = from.flag("disableredirects");
}

CheckDefinition read_check(FieldReader from) {
    CheckDefinition out{.service = from.text("serviceid")};
    Check& check = out.check;
    check.id = from.text("checkid");
    if (auto id = from.text("id"); !id.empty()) check.id = std::move(id);
    check.name = from.text("name");
    check.notes = from.text("notes");
    read_scope(from);
    read_kind(from, check);
    read_request(from, check);
    // Consul, too, takes what is beyond its limits, and keeps to them.
    check.every_ms = std::max(check.every_ms, catalog::kCheckEveryLeast);
    check.timeout_ms =
        std::min(duration_in(from, "timeout", check.timeout_ms), catalog::kCheckTimeoutMost);
    check.drop_after_ms = duration_in(from, "deregistercriticalserviceafter");
    check.pass_after = from.number("successbeforepassing", kUint16Max);
    check.warn_after = from.number("failuresbeforewarning", kUint16Max);
    check.fail_after = from.number("failuresbeforecritical", kUint16Max);
    if (check.warn_after > check.fail_after) {
        from.refuse("failuresbeforewarning", "expected at most FailuresBeforeCritical");
    }
    check.output_max = from.number("outputmaxsize", UINT32_MAX);
    const auto status = from.text("status");
    const auto health = parse_health(status.empty() ? "critical" : status);
    if (!health) from.refuse("status", "expected passing, warning or critical");
    out.initial.health = health.value_or(catalog::Health::Critical);
    from.refuse_unread();
    if (check.kind == Check::Kind::None) {
        from.refuse_set({"id", "checkid", "name", "interval", "status"},
                        "the check needs one of http, tcp, grpc and ttl");
    }
    return out;
}

void read_checks(FieldReader& from, std::string& error, catalog::Registration& out) {
    const auto& list = from.value("checks");
    if (!list.is_array() && !list.is_null()) return from.refuse("checks", "expected a list");
    if (list.size() > catalog::kChecksMax) return from.refuse("checks", "expected at most 8");
    json all = list.is_array() ? list : json::array();
    all.insert(all.begin(), from.value("check"));
    std::vector<Check> checks;
    std::vector<catalog::CheckResult> results;
    for (const auto& item : all) {
        auto one = read_check({item, error, "check: "});
        if (one.check.kind == Check::Kind::None) continue;
        if (!one.service.empty() && one.service != out.client_id()) {
            from.refuse("check: serviceid", "expected the ID of the service that it stands in");
        }
        checks.push_back(std::move(one.check));
        results.push_back(one.initial);
    }
    out.set_checks(checks, std::move(results));
    std::set<std::string> ids;
    for (std::size_t i = 0; i < checks.size(); ++i) {
        if (!ids.insert(out.check_id(i)).second) {
            from.refuse("checks", "two have the ID '" + out.check_id(i) + "'");
        }
    }
}

// The fields that are only stored and returned.
json read_further_fields(FieldReader& from) {
    json out = json::object();
    if (from.flag("enabletagoverride")) out["EnableTagOverride"] = true;
    auto addresses = from.nested("taggedaddresses");
    for (const auto& tag : addresses.names()) {
        auto one = addresses.nested(tag);
        out["TaggedAddresses"][tag] = {{"Address", one.text("address")},
                                       {"Port", one.number("port", kUint16Max)}};
        one.refuse_unread();
    }
    auto locality = from.nested("locality");
    if (!locality.unread().empty()) {
        out["Locality"] = {{"Region", locality.text("region")}, {"Zone", locality.text("zone")}};
    }
    locality.refuse_unread();
    return out;
}

}  // namespace

std::optional<catalog::Health> parse_health(std::string_view word) {
    using catalog::Health;
    for (const auto health : {Health::Passing, Health::Warning, Health::Critical}) {
        if (word == catalog::to_string(health)) return health;
    }
    return std::nullopt;
}

Result<CheckDefinition> check_in(const json& body) {
    std::string error;
    auto out = read_check({body, error, "check: "});
    if (!error.empty()) return fail(Errc::Malformed, error);
    if (out.check.kind == Check::Kind::None) {
        return fail(Errc::Malformed, "check: expected one of http, tcp, grpc and ttl");
    }
    if (out.check.id.empty()) out.check.id = out.check.name;
    return out;
}

Result<catalog::Registration> registration_in(const json& body) {
    std::string error;
    FieldReader from{body, error};
    catalog::Registration out{.address = from.text("address"),
                              .port = static_cast<std::uint16_t>(from.number("port", kUint16Max)),
                              .tags = from.texts("tags"),
                              .labels = from.text_map("meta")};
    const auto name = from.text("name");
    const auto id = from.text("id");
    if (name.empty()) from.refuse("name", "this field is required");
    out.identify(id.empty() ? name : id, name);
    auto further = read_further_fields(from);
    auto weights = from.nested("weights");
    out.weight = weights.number("passing", kUint16Max, 1);
    if (const auto warning = weights.number("warning", kUint16Max, 1); warning != 1) {
        further["Weights"] = {{"Passing", out.weight}, {"Warning", warning}};
    }
    weights.refuse_unread();
    if (!further.empty()) out.consul = text_of(further);
    read_scope(from);
    constexpr std::string_view kNoMesh = "shoal has no service mesh";
    if (const auto kind = from.text("kind"); !kind.empty() && kind != "typical") {
        from.refuse("kind", kNoMesh);
    }
    from.refuse_set({"proxy"}, kNoMesh);
    // An empty sidecar asks for one with the defaults.
    auto connect = from.nested("connect");
    if (!connect.value("sidecarservice").is_null() || !connect.unread().empty()) {
        from.refuse("connect", kNoMesh);
    }
    from.refuse_set({"socketpath", "ports"}, "a service has one address and one port");
    read_checks(from, error, out);
    from.refuse_unread();
    if (!error.empty()) return fail(Errc::Malformed, error);
    return out;
}

}  // namespace shoal::host::consul
