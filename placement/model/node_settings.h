// What operators have set for one node. Any node can write it to the shared map
// (node/agent/node_settings.h), and the node itself applies it to its facts.
#pragma once

#include "node/base/bytes.h"
#include "node/base/fields.h"
#include "node/base/result.h"
#include "node/base/time.h"
#include "placement/model/availability.h"

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

namespace shoal::placement {

struct ModeSetting {
    static constexpr std::size_t kReleasedFields = 2;  // see fields_in_use()
    NodeMode value = NodeMode::Open;
    std::optional<WallTime> deadline{};  // of a drain: the remaining replicas are stopped then
    bool moves_all_volumes = false;      // The drain also moves those without a standby.
    friend bool operator==(const ModeSetting&, const ModeSetting&) = default;
};

auto fields(Is<ModeSetting> auto& v) {
    return std::tie(v.value, v.deadline, v.moves_all_volumes);
}

// These override the labels in the node's configuration.
struct LabelSettings {
    std::map<std::string, std::string> set{};
    std::vector<std::string> removed{};  // the oldest first
    friend bool operator==(const LabelSettings&, const LabelSettings&) = default;
};

auto fields(Is<LabelSettings> auto& v) {
    return std::tie(v.set, v.removed);
}

inline constexpr std::size_t kNodeLabelsMax = 64;
inline constexpr std::size_t kNodeLabelKeyMax = 128;
inline constexpr std::size_t kNodeLabelValueMax = 256;

struct NodeSettings {
    ModeSetting mode{};
    LabelSettings labels{};
    std::optional<ReplicaMove> move{};
    friend bool operator==(const NodeSettings&, const NodeSettings&) = default;
};

auto fields(Is<NodeSettings> auto& v) {
    return std::tie(v.mode, v.labels, v.move);
}

[[nodiscard]] Bytes encode_settings(const NodeSettings& settings);
[[nodiscard]] Result<NodeSettings> decode_settings(ByteView bytes);

// Checks the limits that keep the node's facts small enough to publish.
[[nodiscard]] Result<void> check_labels(const LabelSettings& labels);

[[nodiscard]] std::map<std::string, std::string> with_overrides(
    std::map<std::string, std::string> labels, const LabelSettings& overrides);

}  // namespace shoal::placement
