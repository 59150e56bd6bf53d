// Functions that the routes of the API share: reading a request, and answering a write.
#pragma once

#include "node/host/http/message.h"
#include "node/host/router/call.h"

#include <cstdint>
#include <functional>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>

namespace shoal::host {

// A number of the query; 0 if it is not there, nothing if it is no number.
[[nodiscard]] std::optional<std::uint64_t> number_of(const http::Request& request,
                                                     const std::string& name);

// The same for milliseconds, which may also be given as a duration: "1500" or "1.5s".
[[nodiscard]] std::optional<std::uint64_t> milliseconds_of(const http::Request& request,
                                                           const std::string& name);

// A boolean of the query; false if it is not there, `bare` if it has no value.
[[nodiscard]] Result<bool> flag_of(const http::Request& request, const std::string& name,
                                   bool bare = true);

// What a client may ask of a write, in the query.
struct Wishes {
    SubmissionId submission{};
    std::uint32_t acks = 0;
    bool if_absent = false;
};

[[nodiscard]] Result<Wishes> wishes_of(const http::Request& request);

// Malformed: not a JSON object.
[[nodiscard]] Result<nlohmann::json> body_of(const http::Request& request);

[[nodiscard]] http::Response not_found(const std::string& what, const std::string& hint = "");
[[nodiscard]] http::Response nothing_at(const std::string& path);
[[nodiscard]] http::Response bad_method(const http::Request& request);

// True if the write was made already: a client that got no answer sends it again and has to get the
// same answer.
[[nodiscard]] bool was_written(const ClusterView& cluster, const std::string& key,
                               const SubmissionId& submission);

// `label` is what the answer calls the thing written: "name", "key". `more`: members it has
// besides.
[[nodiscard]] http::Response answer_write(const Member& member, const SubmissionId& submission,
                                          const store::WriteDone& done, const std::string& label,
                                          const std::string& name,
                                          const nlohmann::json& more = nlohmann::json::object());

// Answers the write when it is done, by the name that the path has.
[[nodiscard]] std::function<void(const store::WriteDone&)> told_of_write(
    const Call& call, const SubmissionId& submission, const std::string& label);

}  // namespace shoal::host
