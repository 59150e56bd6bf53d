#include "node/images/sources.h"

#include "node/api/image_name.h"
#include "node/base/rendezvous.h"
#include "node/images/records.h"

#include <algorithm>

namespace shoal::host::images {
namespace {

// So many are asked before this node sees to it itself: where the registry cannot be reached, each
// costs time.
constexpr std::size_t kPullersMax = 2;

// A job of an earlier release runs a single manifest on amd64, whatever its configuration says.
bool holds_variant(const ImageRecord& record, const std::string& architecture) {
    const bool is_manifest = record.media_type.ends_with("manifest.v1+json") ||
                             record.media_type.ends_with("manifest.v2+json");
    return is_manifest || job::has_architecture(record.architectures, architecture);
}

}  // namespace

std::vector<NodeId> pullers_of(const ClusterView& cluster, const std::string& image) {
    if (!is_from_registry(cluster, image)) return {};
    const auto& view = cluster.view();
    std::vector<NodeId> out;
    for (const auto& [node, facts] : view.facts) {
        if (facts.runtime && view.is_present(node)) out.push_back(node);
    }
    const auto named_by = author_of(cluster, image);
    const auto with_login = logged_in(cluster, api::place_of(image).host);
    const auto digest = api::digest_in(image);
    const auto order = [&](const NodeId& node) {
        return std::make_tuple(node != named_by, !with_login.contains(node),
                               ~rendezvous_score(digest, node), node);
    };
    std::sort(out.begin(), out.end(),
              [&](const NodeId& a, const NodeId& b) { return order(a) < order(b); });
    return out;
}

std::vector<Source> sources_of(const ClusterView& cluster, const std::string& image,
                               const std::string& architecture,
                               const std::function<void(std::vector<NodeId>&)>& shuffle) {
    std::vector<NodeId> holders;
    for (const auto& holder : holders_of(cluster, std::string{api::digest_in(image)})) {
        const bool other = holder.node != cluster.self();
        if (other && cluster.view().is_present(holder.node) &&
            holds_variant(holder.record, architecture)) {
            holders.push_back(holder.node);
        }
    }
    // A node with a crowded log publishes an image only some seconds after a job has named it.
    const auto loader = author_of(cluster, image);
    if (holders_of(cluster, std::string{api::digest_in(image)}).empty() &&
        !is_from_registry(cluster, image) && loader != cluster.self() &&
        cluster.view().is_present(loader)) {
        holders.push_back(loader);
    }
    shuffle(holders);
    std::vector<Source> out;
    for (const auto& node : holders) {
        out.push_back({.node = node});
    }
    auto pullers = pullers_of(cluster, image);
    pullers.erase(std::find(pullers.begin(), pullers.end(), cluster.self()), pullers.end());
    if (pullers.size() > kPullersMax) pullers.resize(kPullersMax);
    for (const auto& node : pullers) {
        const bool holds = std::find(holders.begin(), holders.end(), node) != holders.end();
        if (!holds) out.push_back({.node = node, .pulls = true});
    }
    return out;
}

}  // namespace shoal::host::images
