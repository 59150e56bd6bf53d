// What libcurl says of addresses and of failures, in our words.
#pragma once

#include "node/images/registry/transfer.h"

#include <curl/curl.h>
#include <string>

namespace shoal::host::registry {

struct Failure {
    std::string server{};
    std::string text{};  // libcurl's own
    const Question& question;
};

[[nodiscard]] Trouble in_words(CURL* handle, CURLcode code, const Failure& failure);

// "registry.example:5000", out of an address.
[[nodiscard]] std::string server_of(const std::string& url);

// Same scheme, host and port.
[[nodiscard]] bool is_same_server(const std::string& one, const std::string& other);

// To https always; to http only from there, or where anybody is trusted.
[[nodiscard]] bool may_follow(const std::string& from, const std::string& to, bool anybody);

[[nodiscard]] bool leads_here(const std::string& url);

// Queries of redirects are signed, and let in whoever has them.
[[nodiscard]] std::string without_query(const std::string& url);

}  // namespace shoal::host::registry
