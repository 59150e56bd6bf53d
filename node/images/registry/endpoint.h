// One server that may have an image: the registry itself, or a mirror of it, and how to speak to
// it.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <vector>

namespace shoal::host::registry {

// The certificates of a connection: those that the server is trusted by, and ours.
struct Identity {
    std::vector<std::string> authorities{};  // files, besides the machine's own
    std::string authorities_text{};          // what is in them
    std::string certificate{};               // ours, a file; empty: none
    std::string key{};                       // its key, if not in the same file
    bool anybody = false;                    // is trusted, and plain HTTP as good
    std::string place{};                     // where the certificate of an authority would go
    friend bool operator==(const Identity&, const Identity&) = default;
};

struct Endpoint {
    std::string scheme = "https";
    bool ambiguous = false;    // nobody said the scheme: TLS, or else without
    std::string host{};        // with the port, if it was given
    std::string path = "/v2";  // below which everything is
    bool registry = false;     // what the image is named after: has its login, and the last word
    bool pulls = true;
    bool resolves = true;  // may say what a tag means
    Identity identity{};
    std::vector<std::string> headers{};  // "Name: value"
    std::optional<std::chrono::milliseconds> connect_in{};

    [[nodiscard]] std::string url() const { return scheme + "://" + host + path; }

    friend bool operator==(const Endpoint&, const Endpoint&) = default;
};

}  // namespace shoal::host::registry
