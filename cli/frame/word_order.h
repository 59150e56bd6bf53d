// The orders people are used to, brought into the one that is parsed.
#pragma once

#include "cli/frame/parser.h"

#include <string>
#include <vector>

namespace shoal::cli {

// `shoal -f shop.yaml up` is `shoal up -f shop.yaml`, as compose has it, and `shoal help run` is
// `shoal run --help`. All else stays as it is.
[[nodiscard]] std::vector<std::string> in_parsed_order(const CLI::App& root,
                                                       std::vector<std::string> words);

// An empty value behind a '=', as in `--entrypoint=`, as a word of its own, which it is to CLI11.
[[nodiscard]] std::vector<std::string> with_empty_values(std::vector<std::string> words);

}  // namespace shoal::cli
