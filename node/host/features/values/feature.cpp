#include "node/host/features/values/feature.h"

#include "node/host/features/values/value_routes.h"

#include <array>

namespace shoal::host {
namespace {

// clang-format off

constexpr auto kValueShapes = std::to_array<Shape>({
    {"ValueFacts", "key:key generation:number author:text at:text conflict:flag"},
    {"PastValue", "generation:number author:text at:text deleted:flag current:flag value?:text value_base64?:text"},
    {"ValueLine", "ValueFacts size:number"},
});

constexpr auto kValueRoutes = std::to_array<Route>({
    {"GET", "/v1/kv", Who::Member, "prefix:text", "", "[ValueLine]", "lists the keys of the key-value store", list_values},
    {"GET", "/v1/kv/{key}", Who::Member, "", "", "ValueFacts value?:text value_base64?:text", "returns a value", show_value},
    {"GET", "/v1/history/{key}", Who::Member, "", "", "[PastValue]", "returns the current and earlier versions of a value", show_history},
    {"PUT", "/v1/kv/{key}", Who::Member, "acks:number submission:text if_absent:number if_generation:number", "value?:text value_base64?:text", "Written key:text", "writes a value", put_value},
    {"DELETE", "/v1/kv/{key}", Who::Member, kOfWrite, "", "Written key:text", "removes a value", delete_value},
});

// clang-format on

}  // namespace

ValuesFeature::ValuesFeature() : Feature(kValueRoutes, kValueShapes) {}

}  // namespace shoal::host
