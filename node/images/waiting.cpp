#include "node/images/waiting.h"

#include "node/api/image_name.h"
#include "node/images/records.h"
#include "node/job/pod.h"

#include <chrono>
#include <utility>
#include <vector>

namespace shoal::host::images {
namespace {

// Each word of it goes to every node.
constexpr std::chrono::seconds kEvery{5};

// Returns an empty string unless the image is being downloaded.
std::string describe_fetch(const ClusterView& cluster, const Downloads& downloads,
                           const std::string& image) {
    const std::string digest{api::digest_in(image)};
    if (digest.empty()) return {};
    const auto known = told_of(cluster, digest);
    const auto total = known ? static_cast<std::uint64_t>(known->total) : 0;
    const auto far = downloads.describe(digest, total, std::chrono::steady_clock::now());
    return far.empty() ? far : "fetching image " + image.substr(0, image.find('@')) + ": " + far;
}

}  // namespace

Waiting::Waiting(asio::io_context& loop, const ClusterView& cluster, const Downloads& downloads,
                 Tell tell)
    : cluster_(cluster), downloads_(downloads), tell_(std::move(tell)), alarm_(loop) {}

void Waiting::begin() {
    alarm_.set_in(kEvery, [this] {
        look();
        begin();
    });
}

void Waiting::look() {
    std::vector<placement::ContainerReport> news;
    for (const auto& [id, promise] : cluster_.ledger().all()) {
        const auto& claims = cluster_.view().claims_at(id.slot);
        const auto own = claims.find({cluster_.self(), id.epoch});
        if (own == claims.end() || own->second.state != placement::ClaimState::Pulling) continue;
        const auto keys = job::container_keys(promise.spec.container);
        const auto images = job::pod_images(promise.spec.container);
        for (std::size_t i = 0; i < images.size(); ++i) {
            auto detail = describe_fetch(cluster_, downloads_, images[i]);
            if (detail.empty()) continue;
            news.push_back({.id = {id.slot, id.epoch, keys[i]},
                            .state = placement::ContainerState::Pulling,
                            .detail = std::move(detail)});
        }
    }
    for (const auto& one : news) {
        tell_(one);
    }
}

}  // namespace shoal::host::images
