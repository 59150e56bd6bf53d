// Translates an instance of Nacos to a registration of the catalog, and back.
#pragma once

#include "node/catalog/services.h"
#include "node/platform/http/message.h"

#include <compare>
#include <cstdint>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>

namespace shoal::host::nacos {

// Reads the parameters of a request, and keeps the first thing that is wrong with them.
class Parameters {
public:
    // `values` must outlive this object.
    explicit Parameters(const http::Fields& values) : values_(values) {}

    [[nodiscard]] std::string text(const std::string& name,
                                   const std::string& otherwise = "") const;
    [[nodiscard]] std::string required(const std::string& name);
    [[nodiscard]] bool flag(const std::string& name, bool otherwise);
    [[nodiscard]] std::uint32_t number(const std::string& name, std::uint32_t least,
                                       std::uint32_t most, std::uint32_t otherwise);
    void refuse(const std::string& name, const std::string& why);

    [[nodiscard]] const std::string& error() const { return error_; }

private:
    const http::Fields& values_;
    std::string error_;
};

// Instances are listed together only if all three are equal.
struct ServiceName {
    std::string space{};  // the namespace
    std::string group{};
    std::string name{};
    friend auto operator<=>(const ServiceName&, const ServiceName&) = default;

    [[nodiscard]] std::string grouped() const { return group + "@@" + name; }
};

// The name is empty if the parameters have none.
[[nodiscard]] ServiceName service_in(const Parameters& from);

// A string without its quotes, or any other value as JSON.
[[nodiscard]] std::string scalar_text(const nlohmann::json& value);

// What keeps an instance registered: HTTP beats, or a gRPC connection.
enum class Renewal : std::uint8_t { Beats, Connection };

// Malformed: names the parameter.
[[nodiscard]] Result<catalog::Registration> registration_in(const http::Fields& parameters,
                                                            Renewal renewal = Renewal::Beats);

// The health that its connection reports for the instance. Nothing: it depends on beats.
[[nodiscard]] std::optional<catalog::Health> connected_health(const catalog::Registration& what);

// The same for a beat, whose parameter `beat` describes the instance in JSON.
[[nodiscard]] Result<catalog::Registration> registration_in_beat(const http::Fields& parameters);

// The milliseconds that the client should wait between two beats.
[[nodiscard]] std::uint32_t beat_interval(const catalog::Registration& what);

// Whether the instance belongs to the namespace and the group of `name`.
[[nodiscard]] bool is_in_group(const catalog::Service& service, const catalog::Instance& instance,
                               const ServiceName& name);

// An element of "hosts" in the list of that service.
[[nodiscard]] nlohmann::json host_json(const catalog::Service& service,
                                       const catalog::Instance& instance, const ServiceName& name);

}  // namespace shoal::host::nacos
