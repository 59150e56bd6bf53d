#include "node/host/features/values/feature.h"

#include "node/host/features/values/value_routes.h"

#include <array>

namespace shoal::host {
namespace {

constexpr std::array kValueRoutes{
    route<api::kListValues, list_values>(),        route<api::kShowValue, show_value>(),
    route<api::kShowValueHistory, show_history>(), route<api::kPutValue, put_value>(),
    route<api::kDeleteValue, delete_value>(),
};

}  // namespace

ValuesFeature::ValuesFeature() : Feature(kValueRoutes) {}

}  // namespace shoal::host
