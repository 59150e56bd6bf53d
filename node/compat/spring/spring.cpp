#include "node/compat/spring/spring.h"

#include "node/agent/facts.h"
#include "node/base/ascii.h"
#include "node/base/utf8.h"
#include "node/compat/callers.h"
#include "node/host/router/answers.h"
#include "node/host/router/requests.h"

#include <algorithm>
#include <cstddef>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace shoal::host {
namespace spring {
namespace {

using nlohmann::json;
using Names = std::vector<std::string_view>;

constexpr std::size_t kNamesMax = 32;
constexpr const char* kMediaType = "application/vnd.spring-cloud.config-server.v2+json";
constexpr const char* kUsage = "GET /APPLICATION/PROFILE[,PROFILE][/LABEL]";

Names names_in(std::string_view list) {
    auto out = split(list, ',');
    for (auto& name : out) {
        name = trim(name, " ");
    }
    return out;
}

bool is_name_list(const Names& names) {
    return names.size() <= kNamesMax && std::find(names.begin(), names.end(), "") == names.end();
}

// A Spring server answers "/shop-prod.yml" and "/main/shop-prod.yml" with a file.
bool names_document(std::string_view path) {
    return path.ends_with(".yml") || path.ends_with(".yaml") || path.ends_with(".properties") ||
           path.ends_with(".json");
}

// Returns the key prefixes of the property sources, the strongest first.
std::vector<std::string> source_prefixes(Names applications, Names profiles) {
    std::ranges::reverse(applications);
    std::ranges::reverse(profiles);
    applications.emplace_back("application");
    profiles.emplace_back("");
    std::vector<std::string> out;
    for (const auto& profile : profiles) {
        for (const auto& name : applications) {
            std::string prefix = "config/";
            prefix.append(name).append(profile.empty() ? "" : ",").append(profile).append("/");
            if (std::find(out.begin(), out.end(), prefix) == out.end()) out.push_back(prefix);
        }
    }
    return out;
}

// A value that is not UTF-8 would arrive damaged, so its key is added to `left_out` instead.
json properties_below(const FaceCall& call, const std::string& prefix,
                      std::vector<std::string>& left_out) {
    auto out = json::object();
    const auto from = std::string{agent::kKvPrefix} + prefix;
    const auto& map = call.cluster().store().map();
    for (auto at = map.all().lower_bound(from);
         at != map.all().end() && at->first.starts_with(from); ++at) {
        const auto* version = map.find(at->first);
        // Consul's tools mark a folder with a key that ends in a slash.
        if (version == nullptr || version->tombstone || at->first.ends_with('/')) continue;
        const auto key = at->first.substr(agent::kKvPrefix.size());
        if (!call.caller.grant.covers_key(key)) continue;
        auto value = to_text(version->body.view());
        if (!is_utf8(value)) {
            left_out.push_back(key);
            continue;
        }
        auto property = at->first.substr(from.size());
        std::replace(property.begin(), property.end(), '/', '.');
        out[property] = std::move(value);
    }
    return out;
}

json property_sources(const FaceCall& call, const std::vector<std::string>& prefixes,
                      std::vector<std::string>& left_out) {
    auto out = json::array();
    for (const auto& prefix : prefixes) {
        auto properties = properties_below(call, prefix, left_out);
        if (!properties.empty())
            out.push_back({{"name", prefix}, {"source", std::move(properties)}});
    }
    return out;
}

http::Response environment_response(const FaceCall& call) {
    const auto& request = call.request;
    if (request.method != "GET" && request.method != "HEAD") {
        return http::json_error(405, "bad-method", "this API only reads",
                                "shoal kv put config/APPLICATION/KEY VALUE");
    }
    const auto path = trim(request.path, "/");
    const auto parts = split(path, '/');
    if (path == "actuator/health") return answer({{"status", "UP"}});
    if (parts.front() == "actuator" || path == "encrypt/status") {
        return http::json_error(501, "unsupported",
                                "this API has no encryption, and no actuator but /actuator/health",
                                kUsage);
    }
    if (parts.size() > 3 || (parts.size() < 3 && names_document(parts.back()))) {
        return http::json_error(501, "unsupported", "this API serves no files", kUsage);
    }
    if (parts.size() < 2) return not_found("the path names no application and profile", kUsage);
    if (call.caller.grant.has_no_keys) return error(Errc::Denied, access::kNoKeysOffered);
    const auto applications = names_in(parts[0]);
    const auto profiles = names_in(parts[1]);
    if (!is_name_list(applications) || !is_name_list(profiles)) {
        return error(Errc::Malformed,
                     "expected 1 to 32 applications and 1 to 32 profiles, none of them empty",
                     kUsage);
    }
    std::vector<std::string> left_out;
    auto sources = property_sources(call, source_prefixes(applications, profiles), left_out);
    auto response = answer({{"name", parts[0]},
                            {"profiles", profiles},
                            {"label", parts.size() == 3 ? json(parts[2]) : json(nullptr)},
                            {"version", nullptr},
                            {"propertySources", std::move(sources)}});
    const auto accept = request.headers.find("accept");
    if (accept != request.headers.end() && accept->second.find(kMediaType) != std::string::npos) {
        response.content_type = kMediaType;
    }
    return with_ignored(std::move(response), left_out);
}

// Spring's own variable would override the server that an application.yml names.
Face::Variables config_variables(const std::string& address) {
    return {{"SHOAL_SPRING_CONFIG_URI", "http://" + address}};
}

}  // namespace
}  // namespace spring

const Face kSpringConfigFace{.name = "spring-config",
                             .port = 8888,
                             .variables = spring::config_variables,
                             .answer = answer_spring_config,
                             .serves_values = true};

void answer_spring_config(const FaceCall& call) {
    call.respond(with_ignored(spring::environment_response(call), unknown_parameters(call, "")));
}

}  // namespace shoal::host
