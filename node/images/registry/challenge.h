// How a registry asks for a login: the header WWW-Authenticate (RFC 9110, 11.6.1). Pure.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::host::registry {

struct Challenge {
    std::string scheme{};                        // "bearer", "basic": in lower case
    std::map<std::string, std::string> words{};  // realm, service, scope, error: likewise

    [[nodiscard]] std::string word(const std::string& name) const {
        const auto found = words.find(name);
        return found == words.end() ? std::string{} : found->second;
    }

    friend bool operator==(const Challenge&, const Challenge&) = default;
};

// The challenges in a WWW-Authenticate header. What is none is passed over.
[[nodiscard]] std::vector<Challenge> parse_challenges(std::string_view header);

}  // namespace shoal::host::registry
