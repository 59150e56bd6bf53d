// The features and the faces that the program has.
#pragma once

#include "node/compat/face.h"
#include "node/host/router/feature.h"

#include <asio/io_context.hpp>

#include <memory>
#include <vector>

namespace shoal::host {

// The loop and the node must outlive the result.
[[nodiscard]] std::unique_ptr<Features> make_features(asio::io_context& loop, Node& node);

[[nodiscard]] std::vector<const Face*> all_faces();

}  // namespace shoal::host
