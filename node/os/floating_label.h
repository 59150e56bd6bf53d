// The label of a floating address ends with this, so that no agent takes it for one of the host.
#pragma once

#include <string_view>

namespace shoal::os {

inline constexpr std::string_view kFloatingLabelSuffix = ":sh";

}  // namespace shoal::os
