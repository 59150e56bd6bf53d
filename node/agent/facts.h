// The names of the facts a node publishes in its origin log.
#pragma once

#include <string>
#include <string_view>

namespace shoal::agent {

inline const std::string kSelfFact = "node/self";  // placement::NodeFacts
inline constexpr std::string_view kClaimPrefix = "alloc/";
// Packs of claims: node/agent/result_pack.h. They sort right after the claims, so that placement
// hears of both in one input.
inline constexpr std::string_view kPackPrefix = "allocs/";
inline constexpr std::string_view kVolumePrefix = "volume/";  // placement::VolumeRecord
inline constexpr std::string_view kJobPrefix = "job/";
inline constexpr std::string_view kKvPrefix = "kv/";
// In the shared map: which image a name means. In a log: that the node holds the image.
// node/images/records.h writes both.
inline constexpr std::string_view kImagePrefix = "image/";

// In a log: the node has a login for the registry with that host name. The login itself never
// leaves the node.
inline constexpr std::string_view kLoginPrefix = "login/";

inline constexpr std::string_view kPermitPrefix = "permit/";  // placement::Permit, for a job

// A service that was registered with the node: catalog::Registration.
inline constexpr std::string_view kServicePrefix = "service/";

// The subnet of the node and the addresses of its containers: node/agent/subnets.h.
inline constexpr std::string_view kNetworkPrefix = "net/";
// The virtual addresses of one project on the node: node/agent/address_records.h.
inline constexpr std::string_view kVirtualAddressPrefix = "net/names/";

// The size of a deleted volume that can be restored: node/host/core/volume_trash.h.
inline constexpr std::string_view kTrashPrefix = "trash/";

inline constexpr std::string_view kGravePrefix = "grave/";  // node/agent/grave.h

}  // namespace shoal::agent
