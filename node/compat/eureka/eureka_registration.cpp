#include "node/compat/eureka/eureka_registration.h"

#include "node/api/quantities.h"
#include "node/base/ascii.h"
#include "node/compat/eureka/eureka_shapes.h"
#include "node/host/router/field_reader.h"
#include "node/platform/http/text.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <string_view>

namespace shoal::host::eureka {
namespace {

using nlohmann::json;

// Eureka takes numbers and booleans as strings, and the other way round.
std::string scalar_in(FieldReader& from, std::string_view name) {
    const auto& value = from.value(name);
    return value.is_number() || value.is_boolean() ? value.dump() : from.text(name);
}

std::uint64_t number_in(FieldReader& from, std::string_view name, std::uint64_t max,
                        std::uint64_t otherwise = 0) {
    const auto text = scalar_in(from, name);
    if (text.empty()) return otherwise;
    const auto number = parse_number<std::uint64_t>(text);
    if (number && *number <= max) return *number;
    from.refuse(name, "expected a number from 0 to " + std::to_string(max));
    return otherwise;
}

bool flag_in(FieldReader& from, std::string_view name, bool otherwise) {
    const auto text = scalar_in(from, name);
    if (text.empty()) return otherwise;
    const auto flag = parse_bool(text);
    if (!flag) from.refuse(name, "expected true or false");
    return flag.value_or(otherwise);
}

std::string status_in(FieldReader& from, std::string_view name, const char* otherwise) {
    const auto text = from.text(name);
    const auto status = parse_status(text.empty() ? otherwise : text);
    if (!status) from.refuse(name, status.error().detail);
    return status.value_or(otherwise);
}

// {"$": 8080, "@enabled": "true"}, or the number alone. Returns the port if it is enabled, or 0.
std::uint16_t read_port(FieldReader& from, const char* name, bool enabled, json& fields) {
    constexpr std::uint64_t kPortMax = 65'535;
    if (from.value(name).is_null()) return 0;
    std::uint64_t number = 0;
    if (from.value(name).is_object()) {
        auto port = from.nested(name);
        number = number_in(port, "$", kPortMax);
        enabled = flag_in(port, "@enabled", enabled);
        port.refuse_unread();
    } else {
        number = number_in(from, name, kPortMax);
    }
    fields[name] = {{"$", number}, {"@enabled", enabled ? "true" : "false"}};
    return enabled ? static_cast<std::uint16_t>(number) : 0;
}

std::map<std::string, std::string> metadata_in(FieldReader& from) {
    auto metadata = from.nested("metadata");
    std::map<std::string, std::string> out;
    for (const auto& key : metadata.names()) {
        // Java's clients name the class of the map in it.
        if (key != "@class") out[key] = scalar_in(metadata, key);
    }
    return out;
}

// Returns the ID that an instance at Amazon has there.
std::string read_data_center(FieldReader& from, json& fields) {
    auto center = from.nested("dataCenterInfo");
    if (center.names().empty()) return {};
    const auto name = center.text("name");
    // Java's clients could not read the list of all applications with another name in it.
    if (!name.empty() && name != "MyOwn" && name != "Amazon" && name != "Netflix") {
        center.refuse("name", "expected MyOwn, Amazon or Netflix");
    }
    const auto type = center.text("@class");
    const auto* usual = name == "Amazon" ? "com.netflix.appinfo.AmazonInfo" : kOwnDataCenter;
    auto& out = fields["dataCenterInfo"];
    out = {{"@class", type.empty() ? usual : type}, {"name", name.empty() ? "MyOwn" : name}};
    auto metadata = metadata_in(center);
    if (!metadata.empty()) out["metadata"] = metadata;
    center.refuse_unread();
    return name == "Amazon" ? metadata["instance-id"] : std::string{};
}

catalog::Check read_lease(FieldReader& from, json& fields) {
    constexpr std::uint64_t kSecondsMax = 2'000'000;  // in milliseconds, it fits into a check
    auto lease = from.nested("leaseInfo");
    auto seconds = number_in(lease, "durationInSecs", INT32_MAX,
                             number_in(lease, "evictionDurationInSecs", INT32_MAX));
    if (seconds == 0) seconds = kLeaseSeconds;
    const auto renewal = number_in(lease, "renewalIntervalInSecs", INT32_MAX);
    if (renewal != 0 && renewal != kRenewalSeconds) fields["renewalIntervalInSecs"] = renewal;
    const auto ms = static_cast<std::uint32_t>(std::min(seconds, kSecondsMax) * 1000);
    return {.kind = catalog::Check::Kind::Ttl, .every_ms = ms, .drop_after_ms = ms};
}

// The fields that are only stored and returned.
json read_plain_fields(FieldReader& from) {
    json out = json::object();
    for (const auto* name :
         {"hostName", "appGroupName", "asgName", "sid", "homePageUrl", "statusPageUrl",
          "healthCheckUrl", "secureHealthCheckUrl", "vipAddress", "secureVipAddress"}) {
        if (const auto text = scalar_in(from, name); !text.empty()) out[name] = text;
    }
    out["countryId"] = number_in(from, "countryId", INT32_MAX, 1);
    if (flag_in(from, "isCoordinatingDiscoveryServer", false)) {
        out["isCoordinatingDiscoveryServer"] = "true";
    }
    if (const auto dirty = number_in(from, "lastDirtyTimestamp", INT64_MAX); dirty != 0) {
        out["lastDirtyTimestamp"] = std::to_string(dirty);
    }
    from.skip({"lastUpdatedTimestamp", "actionType"});  // The server sets them.
    return out;
}

void read_ports_and_status(FieldReader& from, json& fields, catalog::Registration& out) {
    const auto secure = read_port(from, "securePort", false, fields);
    const auto port = read_port(from, "port", true, fields);
    out.port = port != 0 ? port : secure;
    if (secure != 0 && !fields.contains("port")) fields["port"] = {{"$", 0}, {"@enabled", "false"}};
    out.output = status_in(from, "status", "UP");
    out.health = out.output == "UP" ? catalog::Health::Passing : catalog::Health::Critical;
    fields["status"] = out.output;
    if (auto overridden = status_in(from, "overriddenStatus", "UNKNOWN"); overridden != "UNKNOWN") {
        out.maintenance = overridden != "UP";
        out.reason = std::move(overridden);
    }
}

}  // namespace

Result<catalog::Registration> registration_in(const json& body, const std::string& app,
                                              std::vector<std::string>& ignored) {
    const auto instance = body.find("instance");
    if (instance == body.end() || !instance->is_object()) {
        return fail(Errc::Malformed, "expected {\"instance\": {..}}");
    }
    std::string error;
    FieldReader from{*instance, error};
    if (const auto own = from.text("app"); !own.empty() && lower(own) != lower(app)) {
        from.refuse("app", "expected " + app + ", as in the path");
    }
    auto fields = read_plain_fields(from);
    const auto host = scalar_in(from, "hostName");
    const auto at_amazon = read_data_center(from, fields);
    auto id = scalar_in(from, "instanceId");
    if (id.empty()) id = at_amazon.empty() ? host : at_amazon;
    catalog::Registration out{.address = from.text("ipAddr"),
                              .labels = metadata_in(from),
                              .check = read_lease(from, fields)};
    if (out.address.empty()) out.address = host;
    if (out.address.empty()) from.refuse("ipAddr", "the instance needs it, or a hostName");
    // Eureka writes names in capitals; others look for them in lower case.
    out.identify(id.empty() ? lower(app) : id, lower(app));
    read_ports_and_status(from, fields, out);
    if (!error.empty()) return fail(Errc::Malformed, error);
    ignored = from.unread();
    // Every node keeps the record, so it holds only what differs from the defaults.
    const auto defaults = default_fields(out.client_name(), out.address, out.port);
    for (auto at = defaults.begin(); at != defaults.end(); ++at) {
        if (fields.value(at.key(), json{}) == *at) fields.erase(at.key());
    }
    out.eureka = fields.dump();
    return out;
}

}  // namespace shoal::host::eureka
