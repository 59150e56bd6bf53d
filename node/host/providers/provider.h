// A provider is a program that changes DNS records or floating addresses
// (docs/reference/providers.md). The functions here block; runner.h is for the loop.
#pragma once

#include "node/base/result.h"

#include <chrono>
#include <functional>
#include <string>
#include <vector>

namespace shoal::host::providers {

struct Provider {
    std::string name{};
    std::string directory{};  // replaces /etc/shoal/providers unless it is empty
    std::string credentials{};
    std::chrono::seconds timeout{30};
};

// Returns the path of the program, unless it is missing or another user could change it.
[[nodiscard]] Result<std::string> find_program(const Provider& provider);

// Returns the trimmed standard output. Neither it nor an error contains the credentials. The
// program is killed once `is_wanted` returns false. After any error it may have had its effect.
[[nodiscard]] Result<std::string> run_program(const Provider& provider,
                                              const std::vector<std::string>& arguments,
                                              const std::function<bool()>& is_wanted);

}  // namespace shoal::host::providers
