#include "node/compat/nacos/nacos_instance.h"

#include "node/base/ascii.h"
#include "node/host/features/services/known_services.h"
#include "node/host/router/field_reader.h"
#include "node/job/words.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstddef>
#include <map>
#include <utility>

namespace shoal::host::nacos {
namespace {

using nlohmann::json;
using Labels = std::map<std::string, std::string>;

// A label that places an instance. It is left out if it has the default value.
struct PlaceLabel {
    const char* key;
    const char* otherwise;
};

constexpr PlaceLabel kNamespace{"nacos.namespace", "public"};
constexpr PlaceLabel kGroup{"nacos.group", "DEFAULT_GROUP"};
constexpr PlaceLabel kCluster{"nacos.cluster", "DEFAULT"};
constexpr std::array kPlaceLabels{kNamespace, kGroup, kCluster};

constexpr std::uint32_t kBeatMs = 5'000;
constexpr std::size_t kMetadataMax = 4096;
constexpr std::size_t kJsonMax = 8 * kMetadataMax;  // with escapes

const Labels& labels_of(const catalog::Service& service, const catalog::Instance& instance) {
    return is_registered(instance) ? instance.labels : service.labels;
}

std::string value_of(const Labels& labels, const PlaceLabel& label) {
    return Parameters{labels}.text(label.key, label.otherwise);
}

// Returns an empty object if the parameter is missing or wrong.
json object_in(Parameters& from, const std::string& name) {
    const auto text = from.text(name, "{}");
    if (text.size() > kJsonMax || !json::accept(text) || !trim(text, " \t\r\n").starts_with('{')) {
        from.refuse(name, text.size() > kJsonMax ? "too large" : "expected a JSON object");
        return json::object();
    }
    return stored_fields(text);
}

Labels metadata_in(Parameters& from) {
    const auto metadata = object_in(from, "metadata");
    Labels out;
    std::size_t bytes = 0;
    for (const auto& [key, value] : metadata.items()) {
        if (value.is_structured()) from.refuse("metadata", "expected text as the value of " + key);
        if (value.is_null()) continue;
        out[key] = scalar_text(value);
        bytes += key.size() + out[key].size();
    }
    if (bytes > kMetadataMax) from.refuse("metadata", "expected up to 4096 bytes in all");
    return out;
}

// Metadata becomes labels, which all APIs show. What does not fit a label is kept in `fields`.
void store_metadata(const Labels& metadata, catalog::Registration& out, json& fields) {
    constexpr std::size_t kLabelsMax = 64;
    for (const auto& item : metadata) {
        const bool is_reserved = std::ranges::any_of(
            kPlaceLabels, [&item](const PlaceLabel& label) { return item.first == label.key; });
        const bool fits = std::max(item.first.size(), item.second.size()) <= catalog::kTextMax;
        if (fits && !is_reserved && out.labels.size() < kLabelsMax) {
            out.labels.insert(item);
        } else {
            fields["metadata"][item.first] = item.second;
        }
    }
}

// Nacos takes the times of an instance from these keys of its metadata.
void read_times(Parameters& from, const Labels& metadata, catalog::Registration& out,
                json& fields) {
    Parameters times{metadata};
    const auto time = [&times](const char* key, std::uint32_t otherwise) {
        return times.number(key, catalog::kCheckEveryLeast, INT32_MAX, otherwise);
    };
    const auto interval = time("preserved.heart.beat.interval", kBeatMs);
    const auto unhealthy = time("preserved.heart.beat.timeout", 3 * kBeatMs);
    const auto removed = time("preserved.ip.delete.timeout", 6 * kBeatMs);
    if (std::min(unhealthy, removed) < interval) {
        times.refuse("preserved.heart.beat.interval", "expected no more than the two timeouts");
    }
    if (!times.error().empty()) from.refuse("metadata", times.error());
    out.check = {.kind = catalog::Check::Kind::Ttl,
                 .every_ms = std::min(unhealthy, removed),
                 .drop_after_ms = removed > unhealthy ? removed - unhealthy : 1};
    if (interval != kBeatMs) fields["interval"] = interval;
}

void tie_to_connection(catalog::Registration& out, json& fields) {
    // A restarted agent grants twice this time. Python's client needs up to 40 s to register again.
    constexpr std::uint32_t kLeaseMs = 22'000;
    constexpr std::uint32_t kUnhealthyKeptMs = 3'600'000;  // Its renewals leave it critical.
    const bool is_healthy = out.health == catalog::Health::Passing;
    out.check = {.kind = catalog::Check::Kind::Ttl,
                 .every_ms = kLeaseMs,
                 .drop_after_ms = is_healthy ? 3 * kBeatMs : kUnhealthyKeptMs};
    fields["grpc"] = is_healthy ? "up" : "down";
}

void read_weight_and_health(Parameters& from, catalog::Registration& out, json& fields) {
    constexpr double kWeightMax = 10'000;
    auto weight = parse_number<double>(from.text("weight", "1")).value_or(-1);
    if (std::isnan(weight) || weight < 0 || weight > kWeightMax) {
        from.refuse("weight", "expected a number from 0 to 10000");
        weight = 1;
    }
    out.weight = static_cast<std::uint32_t>(std::max(1L, std::lround(weight)));
    if (weight != out.weight) fields["weight"] = weight;
    // The other APIs have no weight of 0, and must not send traffic there either.
    out.maintenance = !from.flag("enabled", from.flag("enable", true)) || weight == 0;
    if (out.maintenance) out.reason = "disabled through Nacos";
    out.health = from.flag("healthy", true) ? catalog::Health::Passing : catalog::Health::Critical;
}

void read_identity(Parameters& from, catalog::Registration& out) {
    const auto service = service_in(from);
    if (service.name.empty()) from.refuse("serviceName", "expected NAME or GROUP@@NAME");
    out.address = from.required("ip");
    const bool is_numeric = out.address.find_first_not_of("0123456789.") == std::string::npos;
    if (!job::is_ip_address(out.address) && (is_numeric || !job::is_host_name(out.address))) {
        from.refuse("ip", "expected an address or the name of a host");
    }
    if (!from.required("port").empty()) {
        out.port = static_cast<std::uint16_t>(from.number("port", 0, UINT16_MAX, 0));
    }
    if (!from.flag("ephemeral", true)) from.refuse("ephemeral", "expected true");
    for (const auto& [label, value] :
         {std::pair{kNamespace, service.space}, std::pair{kGroup, service.group},
          std::pair{kCluster, from.text("clusterName", kCluster.otherwise)}}) {
        if (value != label.otherwise) out.labels[label.key] = value;
    }
    // Every node derives the same ID, so that any of them finds the instance.
    const auto scope = json::array({out.labels, out.address, out.port}).dump();
    out.identify(catalog::portable_name(service.name, scope), service.name);
}

}  // namespace

std::string Parameters::text(const std::string& name, const std::string& otherwise) const {
    const auto found = values_.find(name);
    return found == values_.end() || found->second.empty() ? otherwise : found->second;
}

std::string Parameters::required(const std::string& name) {
    auto out = text(name);
    if (out.empty()) refuse(name, "this parameter is required");
    return out;
}

bool Parameters::flag(const std::string& name, bool otherwise) {
    const auto value = parse_bool(text(name, otherwise ? "true" : "false"));
    if (!value) refuse(name, "expected true or false");
    return value.value_or(otherwise);
}

std::uint32_t Parameters::number(const std::string& name, std::uint32_t least, std::uint32_t most,
                                 std::uint32_t otherwise) {
    const auto value = parse_number<std::uint32_t>(text(name, std::to_string(otherwise)));
    if (value && *value >= least && *value <= most) return *value;
    refuse(name, "expected a number from " + std::to_string(least) + " to " + std::to_string(most));
    return otherwise;
}

void Parameters::refuse(const std::string& name, const std::string& why) {
    if (error_.empty()) error_ = name + ": " + why;
}

ServiceName service_in(const Parameters& from) {
    ServiceName out{.space = from.text("namespaceId", kNamespace.otherwise),
                    .group = from.text("groupName", kGroup.otherwise),
                    .name = from.text("serviceName")};
    if (const auto mark = out.name.find("@@"); mark != std::string::npos) {
        if (mark > 0) out.group = out.name.substr(0, mark);
        out.name.erase(0, mark + 2);
    }
    return out;
}

std::string scalar_text(const json& value) {
    return value.is_string() ? value.get<std::string>() : value.dump();
}

Result<catalog::Registration> registration_in(const http::Fields& parameters, Renewal renewal) {
    Parameters from{parameters};
    catalog::Registration out;
    json fields = json::object();
    read_identity(from, out);
    read_weight_and_health(from, out, fields);
    const auto metadata = metadata_in(from);
    store_metadata(metadata, out, fields);
    if (renewal == Renewal::Connection) {
        tie_to_connection(out, fields);
    } else {
        read_times(from, metadata, out, fields);
    }
    if (!from.error().empty()) return fail(Errc::Malformed, from.error());
    if (!fields.empty()) out.nacos = fields.dump();
    return out;
}

Result<catalog::Registration> registration_in_beat(const http::Fields& parameters) {
    Parameters from{parameters};
    const auto beat = object_in(from, "beat");
    if (!from.error().empty()) return fail(Errc::Malformed, from.error());
    auto all = parameters;
    for (const std::string name : {"ip", "port", "cluster", "weight", "metadata"}) {
        const auto value = beat.value(name, json{});
        if (!value.is_null()) all[name == "cluster" ? "clusterName" : name] = scalar_text(value);
    }
    return registration_in(all);
}

std::optional<catalog::Health> connected_health(const catalog::Registration& what) {
    const auto state = stored_fields(what.nacos).value("grpc", json{});
    if (state.is_null()) return std::nullopt;
    return state == "up" ? catalog::Health::Passing : catalog::Health::Critical;
}

std::uint32_t beat_interval(const catalog::Registration& what) {
    const auto interval = stored_fields(what.nacos).value("interval", json{});
    return interval.is_number_unsigned() ? interval.get<std::uint32_t>() : kBeatMs;
}

bool is_in_group(const catalog::Service& service, const catalog::Instance& instance,
                 const ServiceName& name) {
    const auto& labels = labels_of(service, instance);
    return value_of(labels, kNamespace) == name.space && value_of(labels, kGroup) == name.group;
}

json host_json(const catalog::Service& service, const catalog::Instance& instance,
               const ServiceName& name) {
    const auto& labels = labels_of(service, instance);
    const auto fields = stored_fields(instance.registration->nacos);
    json metadata = labels;
    for (const PlaceLabel& label : kPlaceLabels) {
        metadata.erase(label.key);
    }
    if (const auto more = fields.value("metadata", json{}); more.is_object()) metadata.update(more);
    const auto* door = main_door(instance);
    return {{"instanceId", listed_id(service, instance)},
            {"serviceName", name.grouped()},
            {"clusterName", value_of(labels, kCluster)},
            {"ip", instance.address},
            {"port", door == nullptr ? 0 : door->at},
            {"weight", fields.value("weight", json(instance.weight))},
            {"healthy", instance.answers},
            {"enabled", true},
            {"ephemeral", true},
            {"metadata", std::move(metadata)}};
}

}  // namespace shoal::host::nacos
