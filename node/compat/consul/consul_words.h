// What all answers in Consul's words share.
#pragma once

#include "node/compat/face.h"
#include "node/host/core/changes.h"

#include <cstdint>
#include <functional>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>

namespace shoal::host::consul {

inline constexpr const char* kDatacenter = "dc1";

// The parameters that answer_when_new() obeys.
inline constexpr const char* kReadParameters = "index wait stale consistent cached ";

using MakeResponse = std::function<void(const Directory::Respond& respond)>;

// Answers what `make` gives: at once, or, if the client names the number of what it has seen
// (`index`), as soon as something below the prefixes has changed since. `modify_index` is a second
// number that stands for the present state; 0: there is none. Without `index_of`, the index is
// the number of the last change, which a restart of the agent changes.
void answer_when_new(const FaceCall& call, const Changes::Prefixes& prefixes, MakeResponse make,
                     std::uint64_t modify_index = 0, std::function<std::uint64_t()> index_of = {});

// The value of a boolean parameter; an empty one is true. Nothing: it is none.
[[nodiscard]] std::optional<bool> parse_switch(const std::string& text);

// Whether the query has the parameter, and not as false.
[[nodiscard]] bool is_on(const FaceCall& call, const std::string& name);

// Whether a namespace or partition is the only one that exists.
[[nodiscard]] bool is_default_scope(const std::string& name);

// "a//b" -> "a/b"
[[nodiscard]] std::string single_slashes(std::string path);

[[nodiscard]] std::string text_of(const nlohmann::json& body);
[[nodiscard]] http::Response to_response(const nlohmann::json& body);

// Consul says what is wrong in plain text.
[[nodiscard]] http::Response plain(int status, std::string text);

// "30s", "120000ms", "1m30s", "1.5s"; nothing if it is none.
[[nodiscard]] std::optional<std::chrono::milliseconds> parse_wait(const std::string& text);

}  // namespace shoal::host::consul
