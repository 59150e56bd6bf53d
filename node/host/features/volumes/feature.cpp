#include "node/host/features/volumes/feature.h"

#include "node/host/features/volumes/volume_routes.h"

#include <array>

namespace shoal::host {
namespace {

// clang-format off

constexpr auto kVolumeShapes = std::to_array<Shape>({
    {"Volume", "name:text volume:text index:number node:text standing:text holder:flag used:flag since:text job:text slots:[text] path?:text expires?:text size?:number size_is_whole?:flag"},
});

constexpr auto kVolumeRoutes = std::to_array<Route>({
    {"GET", "/v1/volumes", Who::Member, "", "", "[Volume]", "lists the volumes and their nodes", list_volumes},
    {"PUT", "/v1/volumes/{name}", Who::Member, "", "path:text", "name:text node:text path:text", "uses a directory of this node as a volume", link_volume},
    {"DELETE", "/v1/volumes/{name}", Who::Member, "", "", "name:text removed:flag", "removes a volume of this node and its data", delete_volume},
});

// clang-format on

}  // namespace

VolumesFeature::VolumesFeature() : Feature(kVolumeRoutes, kVolumeShapes) {}

}  // namespace shoal::host
