// What all answers in Consul's words share.
#pragma once

#include "node/host/daemon/changes.h"
#include "node/host/faces/faces.h"

#include <functional>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>

namespace shoal::host::consul {

// Answers what `make` gives: at once, or, if the client names the number of what it has seen
// (`index`), as soon as something below the prefixes has changed since.
void answer_when_new(const FaceCall& call, Changes::Prefixes prefixes,
                     std::function<http::Response()> make);

[[nodiscard]] std::string text_of(const nlohmann::json& body);
[[nodiscard]] http::Response to_response(const nlohmann::json& body);

// Consul says what is wrong in plain text.
[[nodiscard]] http::Response plain(int status, std::string text);

// "30s", "120000ms", "1m30s", "1.5s"; nothing if it is none.
[[nodiscard]] std::optional<std::chrono::milliseconds> parse_wait(const std::string& text);

}  // namespace shoal::host::consul
