#include "tests/support/source_tree.h"

namespace shoal::tests {

std::filesystem::path source_tree() {
    return SHOAL_SOURCE_DIR;
}

}  // namespace shoal::tests
