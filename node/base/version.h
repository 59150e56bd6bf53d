// The version of this build: `0.2.0` for a release, `0.2.0+650.g1a2b3c4` for a later commit.
//
// cmake/version.cmake generates the definition into the library shoal::version, so a new commit
// compiles one small source.
#pragma once

#include <string>

namespace shoal {

std::string build_version();

}  // namespace shoal
