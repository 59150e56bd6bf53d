// The limits of a store, for readers that do not include the header of the machine.
#pragma once

#include "store/own_log.h"
#include "store/store_view.h"

namespace shoal::store {

struct Capacity {
    std::size_t keys = 0;
    OwnLog::Limits log{};
};

[[nodiscard]] Capacity capacity_of(StoreView store);

}  // namespace shoal::store
