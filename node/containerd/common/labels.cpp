#include "node/containerd/common/labels.h"

#include "node/base/ascii.h"
#include "node/runtime/host_name.h"
#include "node/runtime/oci/image.h"

#include <algorithm>
#include <string_view>

namespace shoal::host::ctrd {
namespace {

constexpr const char* kNode = "shoal.node";
constexpr const char* kJob = "shoal.job";
constexpr const char* kSlot = "shoal.slot";
constexpr const char* kEpoch = "shoal.epoch";
constexpr const char* kContainer = "shoal.container";
// A label of containerd is at most 4096 characters, key included; a longer one refuses the
// container.
constexpr std::size_t kLabelMax = 4096;
constexpr std::size_t kNameInIdMax = 32;

template <class Number>
std::optional<Number> number(const Labels& labels, const char* key) {
    const auto found = labels.find(key);
    if (found == labels.end()) return std::nullopt;
    return parse_number<Number>(found->second);
}

}  // namespace

Labels make_labels(const Identity& identity, const Labels& of_job) {
    Labels out;
    for (const auto& [key, value] : of_job) {
        if (key.empty() || key.starts_with("shoal.") || key.starts_with("containerd.io/")) continue;
        if (key.size() + value.size() <= kLabelMax) out[key] = value;
    }
    out[kNode] = to_hex(identity.node);
    out[kJob] = identity.id.slot.job;
    out[kSlot] = std::to_string(identity.id.slot.index);
    out[kEpoch] = std::to_string(identity.id.epoch);
    if (!identity.id.name.empty()) out[kContainer] = identity.id.name;
    return out;
}

std::string dependencies_label(const std::vector<std::string>& jobs) {
    const std::size_t room = kLabelMax - std::string_view{kDependenciesLabel}.size();
    std::string out;
    for (const std::string& job : jobs) {
        if (out.size() + 1 + job.size() > room) break;
        out.append(out.empty() ? "" : " ").append(job);
    }
    return out;
}

bool depends_on(const Labels& labels, const std::string& job) {
    const auto found = labels.find(kDependenciesLabel);
    return found != labels.end() &&
           (" " + found->second + " ").find(" " + job + " ") != std::string::npos;
}

std::optional<Identity> read_labels(const Labels& labels) {
    const auto node = labels.find(kNode);
    const auto job = labels.find(kJob);
    const auto slot = number<std::uint32_t>(labels, kSlot);
    const auto epoch = number<placement::Epoch>(labels, kEpoch);
    if (node == labels.end() || job == labels.end() || job->second.empty() || !slot || !epoch) {
        return std::nullopt;
    }
    const auto id = parse_id<NodeTag>(node->second);
    if (!id) return std::nullopt;
    const auto name = labels.find(kContainer);
    return Identity{*id, {{job->second, *slot}, *epoch, name == labels.end() ? "" : name->second}};
}

std::string containerd_id(const Identity& identity) {
    const auto& [slot, epoch, name] = identity.id;
    const auto numbers = std::to_string(slot.index) + "-" + std::to_string(epoch);
    const auto title = name.empty() ? slot.job : slot.job + " " + name;
    const auto all = to_hex(identity.node) + " " + title + " " + numbers;
    return dashed(title, kNameInIdMax) + "." + numbers + "-" + oci::sha256(all).substr(7, 8);
}

}  // namespace shoal::host::ctrd
