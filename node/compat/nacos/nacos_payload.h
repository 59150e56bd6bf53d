// The only protobuf message of Nacos' gRPC protocol: an envelope around a JSON object.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace shoal::host::nacos {

struct Payload {
    std::string type{};  // such as "InstanceRequest"
    std::string body{};
    std::string token{};  // the header accessToken
};

[[nodiscard]] std::optional<Payload> decode_payload(std::string_view bytes);
[[nodiscard]] std::string encode_payload(std::string_view type, std::string_view body);

}  // namespace shoal::host::nacos
