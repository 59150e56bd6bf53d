#include "node/compat/eureka/eureka_shapes.h"

#include "node/base/ascii.h"
#include "node/host/features/services/known_services.h"
#include "node/host/router/field_reader.h"

#include <algorithm>
#include <cctype>
#include <string_view>
#include <utility>

namespace shoal::host::eureka {
namespace {

using nlohmann::json;

std::string escaped(const std::string& text) {
    std::string out;
    for (const char c : text) {
        const auto code = static_cast<unsigned char>(c);
        if (code < 0x20 && c != '\t' && c != '\n') continue;  // XML has no way to say it
        if (c == '&') {
            out += "&amp;";
        } else if (c == '<') {
            out += "&lt;";
        } else if (c == '>') {
            out += "&gt;";
        } else if (c == '"') {
            out += "&quot;";
        } else {
            out.push_back(c);
        }
    }
    return out;
}

std::string plain(const json& value) {
    return escaped(value.is_string() ? value.get<std::string>() : value.dump());
}

bool is_xml_name(const std::string& name) {
    return !name.empty() && std::isalpha(static_cast<unsigned char>(name.front())) != 0 &&
           std::all_of(name.begin(), name.end(), [](unsigned char c) {
               return std::isalnum(c) != 0 || c == '_' || c == '-' || c == '.';
           });
}

void write(const std::string& name, const json& value, std::string& out) {
    if (!is_xml_name(name)) return;
    if (value.is_array()) {
        for (const auto& item : value) {
            write(name, item, out);
        }
        return;
    }
    out += "<" + name;
    std::string inside;
    if (value.is_object()) {
        for (const auto& [key, item] : value.items()) {
            // The keys of metadata are the clients' own.
            if (key == "@class" || key == "@enabled") {
                out += " " + key.substr(1) + "=\"" + plain(item) + "\"";
            } else if (key == "$" && name != "metadata") {
                inside += plain(item);
            } else {
                write(key, item, inside);
            }
        }
    } else if (!value.is_null()) {
        inside = plain(value);
    }
    out += ">" + inside + "</" + name + ">";
}

std::string overridden_status(const catalog::Registration& what) {
    if (!what.maintenance) return what.reason == "UP" ? "UP" : "UNKNOWN";
    const auto status = parse_status(what.reason).value_or("UP");
    return status == "UP" ? "OUT_OF_SERVICE" : status;
}

}  // namespace

json instance_json(const catalog::Service& service, const catalog::Instance& instance) {
    const auto& what = *instance.registration;
    const auto* door = main_door(instance);
    const std::uint16_t port = door == nullptr ? 0 : door->at;
    const auto name = plain_name(service);
    const auto since = instance.since.ms;
    auto out = default_fields(name, instance.address, port);
    out["lastDirtyTimestamp"] = std::to_string(since);
    if (what.eureka.empty()) {
        out["homePageUrl"] = out["statusPageUrl"] = out["healthCheckUrl"] =
            "http://" + to_string(Endpoint{instance.address, port}) + "/";
    }
    out.update(stored_fields(what.eureka));
    const auto reported = text_field(out, "status", "UP");
    out["overriddenStatus"] = overridden_status(what);
    out["status"] = what.maintenance   ? overridden_status(what)
                    : instance.answers ? "UP"
                    : reported == "UP" ? "DOWN"
                                       : reported;
    out["leaseInfo"] = {
        {"renewalIntervalInSecs", out.value("renewalIntervalInSecs", json(kRenewalSeconds))},
        {"durationInSecs", what.eureka.empty() ? kLeaseSeconds : what.check.every_ms / 1000},
        {"registrationTimestamp", since},
        {"lastRenewalTimestamp", since},
        {"evictionTimestamp", 0},
        {"serviceUpTimestamp", since}};
    out.erase("renewalIntervalInSecs");
    out["metadata"] = is_registered(instance) ? instance.labels : service.labels;
    out["metadata"].erase("@class");
    // Spring Cloud LoadBalancer reads this key, and takes 1 without it.
    if (!is_registered(instance) && instance.weight != 1) {
        out["metadata"]["weight"] = std::to_string(instance.weight);
    }
    if (out["metadata"].empty()) out["metadata"]["@class"] = "java.util.Collections$EmptyMap";
    out["instanceId"] = listed_id(service, instance);
    out["app"] = upper(name);
    out["ipAddr"] = instance.address;
    out["lastUpdatedTimestamp"] = std::to_string(since);
    out["actionType"] = "ADDED";
    return out;
}

json default_fields(const std::string& name, const std::string& address, std::uint16_t port) {
    return {{"hostName", address},
            {"status", "UP"},
            {"port", {{"$", port}, {"@enabled", port == 0 ? "false" : "true"}}},
            {"securePort", {{"$", 443}, {"@enabled", "false"}}},
            {"countryId", 1},
            {"dataCenterInfo", {{"@class", kOwnDataCenter}, {"name", "MyOwn"}}},
            {"vipAddress", name},
            {"secureVipAddress", name},
            {"isCoordinatingDiscoveryServer", "false"}};
}

Result<std::string> parse_status(const std::string& text) {
    for (const auto* status : {"UP", "DOWN", "STARTING", "OUT_OF_SERVICE", "UNKNOWN"}) {
        if (upper(text) == status) return status;
    }
    return fail(Errc::Malformed, "expected UP, DOWN, STARTING, OUT_OF_SERVICE or UNKNOWN");
}

std::string text_field(const json& object, const char* name, const char* otherwise) {
    const auto found = object.find(name);
    return found != object.end() && found->is_string() ? found->get<std::string>() : otherwise;
}

Applications applications_of(const std::vector<catalog::Service>& services,
                             const std::string& only) {
    const auto wanted = upper(only);
    Applications out;
    for (const auto& service : services) {
        const auto app = upper(plain_name(service));
        if (!wanted.empty() && app != wanted) continue;
        auto& instances = out[app];
        for (const auto* instance : listed_instances(service)) {
            instances.push_back(instance_json(service, *instance));
        }
    }
    return out;
}

json applications_json(Applications applications) {
    json list = json::array();
    std::map<std::string, std::size_t> by_status;
    for (auto& application : applications) {
        const auto& name = application.first;
        auto& instances = application.second;
        if (instances.empty()) continue;
        for (const auto& instance : instances) {
            ++by_status[text_field(instance, "status", "")];
        }
        list.push_back({{"name", name}});
        list.back()["instance"] = std::move(instances);
    }
    std::string hash;
    for (const auto& [status, count] : by_status) {
        hash.append(status).append("_").append(std::to_string(count)).append("_");
    }
    json out{{"applications", {{"versions__delta", "1"}, {"apps__hashcode", hash}}}};
    out["applications"]["application"] = std::move(list);
    return out;
}

std::string to_xml(const json& document) {
    std::string out;
    for (const auto& [name, value] : document.items()) {
        write(name, value, out);
    }
    return out;
}

}  // namespace shoal::host::eureka
