#include "node/host/images/waiting.h"

#include "node/api/image_name.h"
#include "node/host/images/records.h"

#include <chrono>
#include <utility>
#include <vector>

namespace shoal::host::images {
namespace {

// Each word of it goes to every node.
constexpr std::chrono::seconds kEvery{5};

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
        const auto& image = promise.spec.container.image;
        const std::string digest{api::digest_in(image)};
        if (digest.empty()) continue;
        for (const auto& held : cluster_.view().claims_of(id.slot)) {
            const bool waits = held.node == cluster_.self() && held.claim.epoch == id.epoch &&
                               held.claim.state == placement::ClaimState::Pulling;
            if (!waits) continue;
            const auto known = told_of(cluster_, digest);
            const auto total = known ? static_cast<std::uint64_t>(known->total) : 0;
            const auto far = downloads_.describe(digest, total, std::chrono::steady_clock::now());
            if (far.empty()) continue;
            news.push_back(
                {.id = id,
                 .state = placement::ContainerState::Pulling,
                 .detail = "fetching image " + image.substr(0, image.find('@')) + ": " + far});
        }
    }
    for (const auto& one : news) {
        tell_(one);
    }
}

}  // namespace shoal::host::images
