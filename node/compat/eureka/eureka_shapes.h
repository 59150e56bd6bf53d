// Services in the shapes that clients of Eureka read.
#pragma once

#include "node/base/result.h"
#include "node/catalog/services.h"

#include <cstdint>
#include <map>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

namespace shoal::host::eureka {

inline constexpr std::uint32_t kLeaseSeconds = 90;
inline constexpr std::uint32_t kRenewalSeconds = 30;
inline constexpr const char* kOwnDataCenter =
    "com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo";

[[nodiscard]] nlohmann::json instance_json(const catalog::Service& service,
                                           const catalog::Instance& instance);

// The instances of each application, by its name in capitals.
using Applications = std::map<std::string, std::vector<nlohmann::json>>;

// Those of all services, or of the one with that name in any case.
[[nodiscard]] Applications applications_of(const std::vector<catalog::Service>& services,
                                           const std::string& only = "");

// {"applications": {..}}
[[nodiscard]] nlohmann::json applications_json(Applications applications);

// The same as XML: the one member is the root, items of lists are repeated, "@x" is an attribute
// and "$" the text.
[[nodiscard]] std::string to_xml(const nlohmann::json& document);

// What an instance has in the fields that its client did not send.
[[nodiscard]] nlohmann::json default_fields(const std::string& name, const std::string& address,
                                            std::uint16_t port);

// The status in capitals. Malformed: lists those that exist.
[[nodiscard]] Result<std::string> parse_status(const std::string& text);

[[nodiscard]] std::string text_field(const nlohmann::json& object, const char* name,
                                     const char* otherwise);

}  // namespace shoal::host::eureka
