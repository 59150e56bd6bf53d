#include "node/host/features/offers/feature.h"

#include "node/host/features/offers/offers.h"

#include <array>

namespace shoal::host {
namespace {

constexpr std::array kOfferRoutes{
    route<api::kListOffers, offers::list>(),
    route<api::kAcceptOffer, offers::accept>(),
};

}  // namespace

OffersFeature::OffersFeature() : Feature(kOfferRoutes) {}

}  // namespace shoal::host
