// What is said of a member of a job that has the wrong kind of value.
#pragma once

#include "node/base/result.h"

#include <string>

namespace shoal::host {

[[nodiscard]] inline Result<void> expected(const std::string& member, const std::string& what) {
    return fail(Errc::Malformed, member + ": expected " + what);
}

}  // namespace shoal::host
