#include "node/host/features/offers/feature.h"

#include "node/host/features/offers/offers.h"

#include <array>

namespace shoal::host {
namespace {

// clang-format off

constexpr auto kOfferShapes = std::to_array<Shape>({
    {"Offer", "node:text zone:text labels:{text} free:Resources"},
});

constexpr auto kOfferRoutes = std::to_array<Route>({
    {"GET", "/v1/offers", Who::Member, "cpus:text memory:text", "", "[Offer]", "lists the nodes that have room for a task", offers::list},
    {"POST", "/v1/offers/{node}/accept", Who::Member, "submission:text", "NewJob", "Written name:text node:text", "creates a job with one replica on a node, or none if the node declines", offers::accept},
});

// clang-format on

}  // namespace

OffersFeature::OffersFeature() : Feature(kOfferRoutes, kOfferShapes) {}

}  // namespace shoal::host
