// The types that the endpoints of all features share.
#pragma once

#include "node/api/endpoint.h"

namespace shoal::api {

struct ErrorDetails {
    std::string code{};
    std::string message{};
    std::string hint{};
    std::string cause{};
    std::optional<std::string> field{};
};

SHOAL_SCHEMA("Trouble", ErrorDetails, ROW(code), ROW(message), ROW(hint).if_set(),
             ROW(cause).if_set(), ROW(field));

struct ErrorResponse {
    std::optional<ErrorDetails> error{};  // missing if the response is not from a shoal agent
};

SHOAL_SCHEMA("Error", ErrorResponse, ROW(error).optional(false));

// The fields that stand beside a StatusText (fields/status_json.h).
struct StatusCause {
    std::string cause{};
    std::string output{};
    std::uint32_t output_at = 0;
};

SHOAL_SCHEMA("Cause", StatusCause, ROW(cause).if_set(), ROW(output).confidential().if_set(),
             ROW(output_at).if_set());

// The query of a write to the cluster state. write_options_of() in the router validates it.
struct WriteQuery {
    std::uint32_t acks = 0;
    std::string submission{};
};

SHOAL_FIELDS(WriteQuery, ROW(acks).tolerant(), ROW(submission));

// The query of a write that may create its object.
struct CreateQuery {
    WriteQuery write{};
    bool if_absent = false;
};

SHOAL_FIELDS(CreateQuery, FLAT(write), ROW(if_absent).spelled(Row::Flag::Number).tolerant());

// The response to a write to the cluster state has this struct as its member `written`.
struct Written {
    std::uint64_t generation = 0;
    std::uint64_t acked = 0;
    std::uint64_t wanted = 0;
    std::vector<std::string> missing{};
    std::string submission{};
};

SHOAL_SCHEMA("Written", Written, ROW(generation), ROW(acked), ROW(wanted), ROW(missing),
             ROW(submission));

struct WrittenName {
    Written written{};
    std::string name{};
};

SHOAL_FIELDS(WrittenName, FLAT(written), ROW(name));

struct WrittenId {
    Written written{};
    std::string id{};
};

SHOAL_FIELDS(WrittenId, FLAT(written), ROW(id));

struct Identifier {
    std::string id{};
};

SHOAL_FIELDS(Identifier, ROW(id));

// A body that is the definition of a job. Its handler reads it with parse_job().
struct JobBody {
    nlohmann::ordered_json job{};
};

SHOAL_FIELDS(JobBody, FLAT(job).refers_to("NewJob"));

}  // namespace shoal::api
