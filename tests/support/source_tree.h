// Where tests find the fixtures and the manual.
#pragma once

#include <filesystem>

namespace shoal::tests {

// The root of the clone in which the test was built.
[[nodiscard]] std::filesystem::path source_tree();

}  // namespace shoal::tests
