// Why the YAML parser gave up, in words of the file: it speaks of tokens and maps, and what people
// see is a colon, a tab or a line too far to the right.
#pragma once

#include "node/compose/yaml/problem.h"

#include <string>

namespace shoal::compose {

// `said`: by the parser, of the place `mark` in `text`. It is the answer where no cause is known.
[[nodiscard]] std::string cause_of(const std::string& text, Mark mark, const std::string& said);

}  // namespace shoal::compose
