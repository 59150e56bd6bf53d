// The requests below /nacos/v1/cs. A configuration is the value "nacos/NAMESPACE/GROUP/DATAID" of
// the key-value store. In the group "mapping", Dubbo lists the applications that provide an
// interface. Each of those names is a key below that one, so that concurrent additions are all
// kept.
#pragma once

#include "node/compat/face.h"

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace shoal::host::nacos {

inline constexpr const char* kKeyRoot = "nacos/";
inline constexpr std::string_view kMappingGroup = "mapping";

// Returns the key of a configuration that the caller may read. A write is checked again.
[[nodiscard]] OperationResult<std::string> permitted_key(const Caller& caller,
                                                         std::string_view tenant,
                                                         std::string_view group,
                                                         std::string_view data_id);
[[nodiscard]] std::optional<std::string> content_of(const ClusterView& cluster,
                                                    const std::string& key);
// Returns an empty string for a missing configuration.
[[nodiscard]] std::string md5_of(const std::optional<std::string>& content);

// Returns a function that takes `count` responses, and then responds with a failure among them, or
// with "true". If `count` is 0, it responds at once.
[[nodiscard]] Respond after_all(std::size_t count, const Respond& respond);

void read_configuration(const FaceCall& call);
void publish_configuration(const FaceCall& call);
void add_to_mapping(const FaceCall& call);
void remove_configuration(const FaceCall& call);

// Answers with the configurations whose MD5 differs from the client's, once there are any.
void listen_to_configuration(const FaceCall& call);

}  // namespace shoal::host::nacos
