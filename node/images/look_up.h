// Asks a registry what a name means, and reads the image's manifest and configuration: a few small
// requests.
#pragma once

#include "node/api/image_name.h"
#include "node/images/records.h"
#include "node/images/registry/registry.h"

#include <optional>
#include <string>

namespace shoal::host::images {

// Blocks. If the name still means `known`, only its digest is asked for: registries may count
// documents as pulls. For the same reason documents stay in `folder`, where whoever fetches the
// image looks first.
[[nodiscard]] Result<ImageRecord> look_up(registry::Registry& registry, const api::ImageName& image,
                                          const std::optional<ImageRecord>& known,
                                          const registry::Asking& asking,
                                          const std::string& folder);

}  // namespace shoal::host::images
