// A token for one repository, from the server that a registry names for it.
#pragma once

#include "node/images/registry/challenge.h"
#include "node/images/registry/visit.h"

#include <chrono>
#include <string>
#include <string_view>

namespace shoal::host::registry {

struct Token {
    std::string value{};
    std::chrono::seconds lasts{60};
    friend bool operator==(const Token&, const Token&) = default;
};

[[nodiscard]] Outcome<Token> ask_for_token(Transfer& transfer, const Visit& visit,
                                           const Challenge& challenge);

// Out of the answer's JSON; without a value: there is none that could be sent back.
[[nodiscard]] Token parse_token(std::string_view body);

// The login as it stands behind "Authorization: Basic".
[[nodiscard]] std::string basic(const Login& login);

}  // namespace shoal::host::registry
