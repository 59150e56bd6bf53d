// The side of a round that reads the volumes.
#pragma once

#include "node/volumes/copier/copier.h"

#include <functional>
#include <string>
#include <vector>

namespace shoal::host::copier {

struct Parent {
    std::function<std::vector<std::string>()> cgroups{};
    std::function<void()> thawed{};  // Another thread may call it.
};

// Returns the Done event.
[[nodiscard]] Event send_round(const SendOptions& options, int socket, const Parent& parent);

}  // namespace shoal::host::copier
